import { ErrorCode } from '@kavka/protocol'
import type { ShareGroupHeartbeatResult, ShareGroupHeartbeatInput } from '../../share-groups-api.ts'
import { found } from '../assigned/found-group.ts'
import { JOIN_EPOCH } from '../assigned/member-epochs.ts'
import { unknownMember } from '../assigned/membership.ts'
import { joiningBytes, subscribingBytes } from '../added-bytes.ts'
import type { Refusal } from '../assigned/membership.ts'
import type { GroupContext } from '../group-context.ts'
import { ShareGroup } from '../share/share-group.ts'
import { beatOfShareMember } from '../share/share-heartbeat.ts'
import { removeShareMember } from '../share/share-leave.ts'
import { shareInvalidityOf, shareMemberError } from '../share/share-membership.ts'
import type { GroupCallInBatch, GroupOperation } from '../operation.ts'
import { keepSessionAlive } from './keep-session-alive.ts'
import { causedBy } from '../rebalance-cause.ts'

type Call = GroupCallInBatch<ShareGroupHeartbeatInput, ShareGroupHeartbeatResult>

export const shareGroupHeartbeat: GroupOperation<ShareGroupHeartbeatInput, ShareGroupHeartbeatResult> = {
  errorOf: (request) => shareInvalidityOf(request)?.errorCode ?? ErrorCode.NONE,
  addedBytes: (request, table, image) =>
    request.memberEpoch === JOIN_EPOCH
      ? joiningBytes('share', request, request.subscribedTopicNames, table) +
        subscribingBytes('share', request, table, image)
      : 0,
  refused: (errorCode, request) =>
    refusal({ errorCode, errorMessage: shareInvalidityOf(request)?.errorMessage ?? null }),
  abandoned: keepSessionAlive,
  run(context, call) {
    const { correlation, request, batch } = call
    batch.reply(correlation, request.memberEpoch < JOIN_EPOCH ? leave(context, call) : stay(context, call))
  },
}

function stay(context: GroupContext, { client, request, batch, now }: Call): ShareGroupHeartbeatResult {
  const { groupId, memberId, memberEpoch } = request
  const existing = context.table.get(groupId)
  if (existing?.isDead === true)
    return refusal({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: 'The group is being deleted.' })
  // The group was deleted while the member was away, so it must rejoin. Clients treat Kafka's GROUP_ID_NOT_FOUND as
  // fatal.
  if (existing === null && memberEpoch !== JOIN_EPOCH) return refusal(unknownMember(groupId, memberId))
  if (existing !== null && existing.type !== 'share') return refusal(notShare(groupId))
  const group = existing ?? new ShareGroup(groupId)
  const refused = shareMemberError(group, request, context.options)
  if (refused !== null) {
    context.events.memberRejected(group, request, refused)
    return refusal(refused)
  }
  if (existing === null) found(context, batch, group)
  return beatOfShareMember(context, batch, group, { client, request }, now)
}

function leave(context: GroupContext, { request, batch, now }: Call): ShareGroupHeartbeatResult {
  const { groupId, memberId, memberEpoch } = request
  const group = context.table.get(groupId)
  if (group === null)
    return refusal({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: `Group ${groupId} not found.` })
  if (group.type !== 'share') return refusal(notShare(groupId))
  if (!group.members.has(memberId)) return refusal(unknownMember(groupId, memberId))
  removeShareMember(context, batch, group, memberId, causedBy(group, memberId, 'member-left'), now)
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    memberId,
    memberEpoch,
    heartbeatIntervalMs: 0,
    assignment: null,
    stateToInitialize: null,
  }
}

function notShare(groupId: string): Refusal {
  return { errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: `Group ${groupId} is not a share group.` }
}

function refusal(error: Pick<ShareGroupHeartbeatResult, 'errorCode' | 'errorMessage'>): ShareGroupHeartbeatResult {
  return { ...error, memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null, stateToInitialize: null }
}
