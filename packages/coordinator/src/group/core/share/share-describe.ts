import { ErrorCode } from '@kavka/protocol'
import type { DescribedShareGroup } from '../../share-groups-api.ts'
import { named } from '../assigned/described-assignment.ts'
import type { GroupContext } from '../group-context.ts'
import type { ShareGroup } from './share-group.ts'

const SHARE_ASSIGNOR = 'simple'

export function describeShareGroupState(context: GroupContext, group: ShareGroup): DescribedShareGroup {
  const image = context.image()
  const members = Array.from(group.members, ([memberId, { rackId, clientId, clientHost, topicNames }]) => {
    const { memberEpoch, assigned } = group.currentOf(memberId)
    return {
      memberId,
      rackId,
      memberEpoch,
      clientId,
      clientHost,
      subscribedTopicNames: [...topicNames],
      assignment: named(assigned, image),
    }
  })
  const { groupId, stateName: groupState, epoch: groupEpoch, target } = group
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState,
    groupEpoch,
    assignmentEpoch: target.epoch,
    assignorName: SHARE_ASSIGNOR,
    members,
  }
}
