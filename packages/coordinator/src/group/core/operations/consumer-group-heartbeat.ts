import { ErrorCode } from '@kavka/protocol'
import type { Now } from '../../../runtime/coordinator-core.ts'
import type { ConsumerGroupHeartbeatResult, ConsumerGroupHeartbeatInput } from '../../group-coordinator-api.ts'
import { AWAY_EPOCH, JOIN_EPOCH } from '../assigned/member-epochs.ts'
import { identityError } from '../assigned/membership.ts'
import { beat } from '../consumer/heartbeat.ts'
import { leaveResponse, refusal } from '../consumer/heartbeat-responses.ts'
import { groupToJoin } from '../consumer/joined-group.ts'
import { removeMembers } from '../consumer/leave.ts'
import { namesUnknownTopics, usesCustomAssignor } from '../consumer/upgrade.ts'
import { invalidityOf } from '../consumer/validate-heartbeat.ts'
import { joiningBytes, subscribingBytes } from '../added-bytes.ts'
import type { GroupContext } from '../group-context.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import type { GroupOperation } from '../operation.ts'
import { keepSessionAlive } from './keep-session-alive.ts'
import { causedBy } from '../rebalance-cause.ts'

export const consumerGroupHeartbeat: GroupOperation<ConsumerGroupHeartbeatInput, ConsumerGroupHeartbeatResult> = {
  mustBeCurrent: true,
  errorOf: (request) => invalidityOf(request)?.errorCode ?? ErrorCode.NONE,
  addedBytes: (request, table, image) =>
    request.memberEpoch === JOIN_EPOCH
      ? joiningBytes('consumer', request, request.subscribedTopicNames, table) +
        subscribingBytes('consumer', request, table, image)
      : 0,
  refused: (errorCode, request) => refusal(errorCode, invalidityOf(request)?.errorMessage ?? null),
  abandoned: keepSessionAlive,
  run(context, call) {
    const { correlation, client, now, batch } = call
    const request = call.request.memberId === '' ? { ...call.request, memberId: context.newUuid() } : call.request
    batch.reply(
      correlation,
      request.memberEpoch < JOIN_EPOCH
        ? leave(context, batch, request, now)
        : stay(context, batch, { client, request }, now),
    )
  },
}

function stay(
  context: GroupContext,
  batch: WriteBatch,
  call: Parameters<typeof beat>[3],
  now: Now,
): ConsumerGroupHeartbeatResult {
  const { groupId, memberEpoch } = call.request
  const existing = context.table.get(groupId)
  if (existing?.isDead === true) return refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'The group is being deleted.')
  // The group was migrated or deleted while the member was away, so it must rejoin. Clients treat Kafka's
  // GROUP_ID_NOT_FOUND as fatal.
  if (memberEpoch !== JOIN_EPOCH && existing?.type !== 'consumer')
    return refusal(ErrorCode.UNKNOWN_MEMBER_ID, notFound(groupId).errorMessage)
  if (existing?.type === 'classic' && usesCustomAssignor(existing)) {
    const cause = 'because an unsupported custom assignor is in use. Switch its members to a default assignor first.'
    return refusal(ErrorCode.GROUP_ID_NOT_FOUND, `Cannot upgrade classic group ${groupId} to consumer group ${cause}`)
  }
  if (existing?.type === 'classic' && !call.request.knowsAllTopics && namesUnknownTopics(existing, context.image())) {
    return refusal(
      ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
      'The coordinator does not have metadata yet for all topics that the group consumes; retry.',
    )
  }
  const joined = groupToJoin(context, groupId)
  return joined === null ? notFound(groupId) : beat(context, batch, joined, call, now)
}

function leave(
  context: GroupContext,
  batch: WriteBatch,
  request: ConsumerGroupHeartbeatInput,
  now: Now,
): ConsumerGroupHeartbeatResult {
  const { groupId, memberId, memberEpoch, instanceId } = request
  const group = context.table.get(groupId)
  if (group?.type !== 'consumer') return notFound(groupId)
  const memberError = identityError(group, memberId, instanceId)
  if (memberError !== null) return refusal(memberError.errorCode, memberError.errorMessage)
  if (memberEpoch === AWAY_EPOCH) group.markTemporarilyLeft(batch, memberId)
  else removeMembers(context, batch, group, new Map([[memberId, causedBy(group, memberId, 'member-left')]]), now)
  return leaveResponse(memberId, memberEpoch)
}

function notFound(groupId: string): ConsumerGroupHeartbeatResult {
  return refusal(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a consumer group.`)
}
