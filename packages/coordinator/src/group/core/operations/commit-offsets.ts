import { ErrorCode } from '@kavka/protocol'
import type { Now } from '../../../runtime/coordinator-core.ts'
import type { OffsetCommitResult, OffsetCommitInput } from '../../group-coordinator-api.ts'
import { restartSession } from '../classic/classic-context.ts'
import { committedBytes } from '../added-bytes.ts'
import type { GroupContext } from '../group-context.ts'
import { commitLimits } from '../offsets/committed-topic.ts'
import { appendCommit, commitRefused, expireTimestampOf, planCommit } from '../offsets/offsets-core.ts'
import type { GroupOperation } from '../operation.ts'

/** The first version with GROUP_ID_NOT_FOUND (KIP-848). Older versions get ILLEGAL_GENERATION. */
const GROUP_ID_NOT_FOUND_FROM = 9
const TOPIC_IDS_FROM = 10

export const commitOffsets: GroupOperation<OffsetCommitInput, OffsetCommitResult> = {
  addedBytes: (request, table) =>
    committedBytes({ ...request, generationId: request.generationIdOrMemberEpoch }, table),
  refused: (errorCode, { topics }) => commitRefused(topics, errorCode),
  run(context, { correlation, client, request, now }) {
    const { groupId, topics } = request
    const errorCode = commitErrorOf(context, request, client.apiVersion)
    if (errorCode !== ErrorCode.NONE) {
      context.outbox.reply(correlation, commitRefused(topics, errorCode))
      return
    }
    countAsHeartbeat(context, request, now)
    const expireTimestampMs = expireTimestampOf(request.retentionTimeMs, now)
    const unknown =
      client.apiVersion >= TOPIC_IDS_FROM ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const plan = planCommit(topics, commitLimits(context, unknown, request), {
      commitTimestampMs: now.wallMs,
      expireTimestampMs,
    })
    appendCommit(context.outbox, { groupId, correlation, plan, target: { kind: 'plain' } }, context.table)
  },
}

function commitErrorOf({ table }: GroupContext, request: OffsetCommitInput, apiVersion: number): number {
  const { groupId, generationIdOrMemberEpoch: generationId, memberId, groupInstanceId } = request
  const group = table.get(groupId)
  if (group !== null)
    return group.commitErrorOf({ generationId, memberId, groupInstanceId, apiVersion, topics: request.topics })
  // A commit for an unknown group creates a simple group, unless it has a generation.
  if (generationId < 0) return ErrorCode.NONE
  return apiVersion >= GROUP_ID_NOT_FOUND_FROM ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION
}

/** A commit renews the member's session. */
function countAsHeartbeat(
  context: GroupContext,
  { groupId, memberId, generationIdOrMemberEpoch }: OffsetCommitInput,
  now: Now,
): void {
  const group = context.table.get(groupId)
  // Consumer protocol members heartbeat independently of commits.
  if (generationIdOrMemberEpoch < 0 || group?.type !== 'classic') return
  const member = group.members.get(memberId)
  if (member !== undefined) restartSession(context, member, now)
}
