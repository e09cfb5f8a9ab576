/** Compare-and-set for committed offsets, so that a cluster link never undoes a commit that it has not seen. */
import { ErrorCode } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { GroupContext } from '../group-context.ts'
import { offsetsOf } from '../offsets/offsets-core.ts'
import type { GroupOperation, GroupRequest } from '../operation.ts'
import { commitOffsets } from './commit-offsets.ts'
import { deleteOffsets } from './delete-offsets.ts'

interface Expectation extends GroupRequest {
  readonly expected: readonly {
    readonly name: string
    readonly topicId: Uuid
    readonly partitions: readonly {
      readonly partitionIndex: number
      /** -1 if the partition must have no offset. */
      readonly expectedOffset: number
      readonly expectedLeaderEpoch: number
    }[]
  }[]
}

export const commitOffsetsIfUnchanged = ifUnchanged(commitOffsets)
export const deleteOffsetsIfUnchanged = ifUnchanged(deleteOffsets)

function ifUnchanged<Request extends GroupRequest, Result>(
  operation: GroupOperation<Request, Result>,
): GroupOperation<Request & Expectation, Result> {
  return {
    ...operation,
    run(context, call) {
      if (isUnchanged(context, call.request)) operation.run(context, call)
      else context.outbox.reply(call.correlation, operation.refused(ErrorCode.INVALID_UPDATE_VERSION, call.request))
    },
  }
}

/** A commit that is in flight or in an open transaction counts as a change, because the later record would win. */
function isUnchanged(context: GroupContext, { groupId, expected }: Expectation): boolean {
  if ((context.table.get(groupId)?.memberCount ?? 0) > 0) return false
  const offsets = context.table.offsets(groupId)
  return expected.every(({ name, topicId, partitions }) => {
    const topics = [{ name, topicId, partitionIndexes: partitions.map(({ partitionIndex }) => partitionIndex) }]
    const [current] = offsetsOf(offsets, { groupId, topics, stability: 'stable-only' }, context.image()).topics
    return partitions.every(({ partitionIndex, expectedOffset, expectedLeaderEpoch }, index) => {
      const { errorCode, committedOffset, committedLeaderEpoch } = current!.partitions[index]!
      if (errorCode !== ErrorCode.NONE || offsets?.isInFlight(name, partitionIndex) === true) return false
      if (committedOffset < 0) return expectedOffset < 0
      return committedOffset === expectedOffset && committedLeaderEpoch === expectedLeaderEpoch
    })
  })
}
