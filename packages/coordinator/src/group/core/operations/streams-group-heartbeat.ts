import { ErrorCode } from '@kavka/protocol'
import type { StreamsGroupHeartbeatResult, StreamsGroupHeartbeatInput } from '../../streams-groups-api.ts'
import { AWAY_EPOCH, JOIN_EPOCH } from '../assigned/member-epochs.ts'
import { identityError } from '../assigned/membership.ts'
import { beatStreams } from '../streams/heartbeat.ts'
import { streamsLeaveResponse, streamsErrorResponse } from '../streams/heartbeat-responses.ts'
import { streamsGroupToJoin } from '../streams/joined-group.ts'
import { removeStreamsMember } from '../streams/leave.ts'
import { streamsInvalidityOf } from '../streams/validate-heartbeat.ts'
import { joiningBytes } from '../added-bytes.ts'
import type { GroupContext } from '../group-context.ts'
import type { GroupCallInBatch, GroupOperation } from '../operation.ts'
import { keepSessionAlive } from './keep-session-alive.ts'
import { causedBy } from '../rebalance-cause.ts'

type Call = GroupCallInBatch<StreamsGroupHeartbeatInput, StreamsGroupHeartbeatResult>

export const streamsGroupHeartbeat: GroupOperation<StreamsGroupHeartbeatInput, StreamsGroupHeartbeatResult> = {
  mustBeCurrent: true,
  errorOf: (request) => streamsInvalidityOf(request)?.errorCode ?? ErrorCode.NONE,
  addedBytes: (request, table) =>
    request.memberEpoch === JOIN_EPOCH ? joiningBytes('streams', request, request.clientTags, table) : 0,
  refused: (errorCode, request) => streamsErrorResponse(errorCode, streamsInvalidityOf(request)?.errorMessage ?? null),
  abandoned: keepSessionAlive,
  run: (context, call) =>
    call.batch.reply(
      call.correlation,
      call.request.memberEpoch < JOIN_EPOCH ? leave(context, call) : stay(context, call),
    ),
}

function stay(context: GroupContext, { client, request, batch, now }: Call): StreamsGroupHeartbeatResult {
  const { groupId, memberEpoch } = request
  const existing = context.table.get(groupId)
  if (existing?.isDead === true)
    return streamsErrorResponse(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'The group is being deleted.')
  // The group was deleted while the member was away, so it must rejoin. Clients treat Kafka's GROUP_ID_NOT_FOUND as
  // fatal.
  if (memberEpoch !== JOIN_EPOCH && existing?.type !== 'streams')
    return streamsErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID, notStreams(groupId))
  const joined = streamsGroupToJoin(context, groupId)
  return joined === null
    ? streamsErrorResponse(ErrorCode.GROUP_ID_NOT_FOUND, notStreams(groupId))
    : beatStreams(context, batch, joined, { client, request }, now)
}

function leave(context: GroupContext, { request, batch, now }: Call): StreamsGroupHeartbeatResult {
  const { groupId, memberId, memberEpoch, instanceId, shutdownApplication } = request
  const group = context.table.get(groupId)
  if (group?.type !== 'streams') return streamsErrorResponse(ErrorCode.GROUP_ID_NOT_FOUND, notStreams(groupId))
  const memberError = identityError(group, memberId, instanceId)
  if (memberError !== null) return streamsErrorResponse(memberError.errorCode, memberError.errorMessage)
  if (shutdownApplication) group.shutdownBy ??= memberId
  if (memberEpoch === AWAY_EPOCH) group.markTemporarilyLeft(batch, memberId)
  else removeStreamsMember(context, batch, group, memberId, causedBy(group, memberId, 'member-left'), now)
  return streamsLeaveResponse(memberId, memberEpoch)
}

function notStreams(groupId: string): string {
  return `Group ${groupId} is not a streams group.`
}
