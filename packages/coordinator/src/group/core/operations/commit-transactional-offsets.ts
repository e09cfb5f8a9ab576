import { ErrorCode } from '@kavka/protocol'
import type { OffsetCommitResult, TransactionalOffsetCommitInput } from '../../group-coordinator-api.ts'
import { committedBytes } from '../added-bytes.ts'
import type { GroupContext } from '../group-context.ts'
import { appendCommit, commitRefused, planCommit } from '../offsets/offsets-core.ts'
import { commitLimits } from '../offsets/committed-topic.ts'
import { missingGroupId } from '../operation.ts'
import type { GroupOperation } from '../operation.ts'

/** The version with topic IDs, whose clients also handle the errors of the newer group protocols (KIP-1319). */
const TOPIC_IDS_FROM = 6

/** TxnOffsetCommit: the offsets stay pending until the transaction's marker is written to this group's partition. */
export const commitTransactionalOffsets: GroupOperation<TransactionalOffsetCommitInput, OffsetCommitResult> = {
  errorOf: missingGroupId,
  addedBytes: committedBytes,
  refused: (errorCode, { topics }) => commitRefused(topics, errorCode),
  run(context, { correlation, client, request, now }) {
    const { groupId, topics, producerId, producerEpoch } = request
    const errorCode = errorOf(context, request, client.apiVersion)
    if (errorCode !== ErrorCode.NONE) {
      context.outbox.reply(correlation, commitRefused(topics, errorCode))
      return
    }
    const unknown =
      client.apiVersion >= TOPIC_IDS_FROM ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const limits = commitLimits(context, unknown, request)
    const plan = planCommit(topics, limits, { commitTimestampMs: now.wallMs, expireTimestampMs: -1 })
    appendCommit(
      context.outbox,
      { groupId, correlation, plan, target: { kind: 'transactional', producerId, producerEpoch } },
      context.table,
    )
  },
}

function errorOf({ table }: GroupContext, request: TransactionalOffsetCommitInput, apiVersion: number): number {
  // The request may have been queued for a long time. The client retries and then learns the state of its transaction.
  if (!request.isStillAdmitted()) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  const group = table.get(request.groupId)
  const missing = request.generationId < 0 ? ErrorCode.NONE : ErrorCode.GROUP_ID_NOT_FOUND
  const errorCode = group?.transactionalCommitErrorOf({ ...request, apiVersion }) ?? missing
  // Older producers treat these errors as fatal. With ILLEGAL_GENERATION, they only abort the transaction.
  const isNewer = errorCode === ErrorCode.STALE_MEMBER_EPOCH || errorCode === ErrorCode.GROUP_ID_NOT_FOUND
  return isNewer && apiVersion < TOPIC_IDS_FROM ? ErrorCode.ILLEGAL_GENERATION : errorCode
}
