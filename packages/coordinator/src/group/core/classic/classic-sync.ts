import { ErrorCode, errorName } from '@kavka/protocol'
import { coordinatorErrorOf } from '../../../runtime/append-errors.ts'
import type { Correlation, Now } from '../../../runtime/coordinator-core.ts'
import { completeParkedSync, restartSession, syncError } from './classic-context.ts'
import type { ClassicContext } from './classic-context.ts'
import { NO_BYTES } from './classic-member.ts'
import type { ClassicGroup } from './classic-group.ts'
import { prepareRebalance, resetAssignments } from './classic-rebalance.ts'
import type { HeartbeatInput, SyncGroupResult, SyncGroupInput } from '../../group-coordinator-api.ts'
import { groupMetadataRecord } from './classic-records.ts'

/** Handles SyncGroup. The leader's request carries the assignment. All members receive it after it is persisted. */
export function syncClassicGroup(
  context: ClassicContext,
  group: ClassicGroup,
  correlation: Correlation<SyncGroupResult>,
  request: SyncGroupInput,
): void {
  const errorCode = syncErrorOf(group, request)
  if (errorCode !== ErrorCode.NONE) {
    context.outbox.reply(correlation, syncError(errorCode))
    return
  }
  const member = group.member(request.memberId)
  group.pendingSync()?.delete(request.memberId)
  if (group.pendingSync()?.size === 0) context.timers.cancel(group.syncTimer)
  if (group.state.kind === 'Stable') {
    context.outbox.reply(correlation, assignmentOf(group, member.assignment))
    return
  }
  completeParkedSync(context, member, syncError(ErrorCode.UNKNOWN_MEMBER_ID))
  member.awaitingSync = correlation
  if (group.isLeader(request.memberId)) storeAssignment(context, group, request)
}

function syncErrorOf(group: ClassicGroup, request: SyncGroupInput): number {
  if (group.state.kind === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
  if (group.state.kind === 'Empty') return ErrorCode.UNKNOWN_MEMBER_ID
  const memberError = group.memberErrorOf(request.memberId, request.groupInstanceId)
  if (memberError !== ErrorCode.NONE) return memberError
  if (request.generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION
  if (differs(request.protocolType, group.protocolType)) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
  if (differs(request.protocolName, group.protocolName)) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
  if (group.state.kind === 'PreparingRebalance') return ErrorCode.REBALANCE_IN_PROGRESS
  return ErrorCode.NONE
}

/** A value is not compared if the client omitted it (below v5) or if the group has no such value (KIP-559). */
function differs(requested: string | null, known: string | null): boolean {
  return requested !== null && known !== null && requested !== known
}

/**
 * Persists the leader's assignment. The result is ignored if another rebalance started during the write. Members that
 * the leader omitted get an empty assignment.
 */
function storeAssignment(context: ClassicContext, group: ClassicGroup, request: SyncGroupInput): void {
  const assignments = new Map<string, Buffer>()
  for (const { memberId, assignment } of request.assignments) assignments.set(memberId, Buffer.from(assignment))
  const { generationId } = group
  const stillAwaited = () => group.state.kind === 'CompletingRebalance' && group.generationId === generationId
  function fail(errorCode: number, now: Now): void {
    if (!stillAwaited()) return
    resetAssignments(context, group, coordinatorErrorOf(errorCode), now)
    prepareRebalance(context, group, { reason: 'assignment-not-stored', error: errorName(errorCode) }, now)
  }
  context.outbox.append({
    payload: { kind: 'records', records: [groupMetadataRecord(group, assignments)] },
    committed: (now) => {
      if (stillAwaited()) becomeStable(context, group, assignments, now)
    },
    failed: fail,
    timedOut: (now) => fail(ErrorCode.REQUEST_TIMED_OUT, now),
  })
}

function becomeStable(
  context: ClassicContext,
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Buffer>,
  now: Now,
): void {
  for (const member of group.members.values()) {
    member.assignment = assignments.get(member.memberId) ?? NO_BYTES
    // Session expiry is ignored while a request is parked, so restart the session.
    if (completeParkedSync(context, member, assignmentOf(group, member.assignment)))
      restartSession(context, member, now)
  }
  group.transition({ kind: 'Stable', pendingSync: group.pendingSync() ?? new Set() }, now.wallMs)
  context.newGroups.delete(group.groupId)
  context.events.rebalanceCompleted(group, now)
}

function assignmentOf(group: ClassicGroup, assignment: Buffer): SyncGroupResult {
  return { errorCode: ErrorCode.NONE, protocolType: group.protocolType, protocolName: group.protocolName, assignment }
}

/** Handles Heartbeat. Renews the session, and returns REBALANCE_IN_PROGRESS if the member must rejoin. */
export function beat(context: ClassicContext, group: ClassicGroup, request: HeartbeatInput, now: Now): number {
  if (group.state.kind === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
  const memberError = group.memberErrorOf(request.memberId, request.groupInstanceId)
  if (memberError !== ErrorCode.NONE) {
    context.events.memberRejected(group, request, { errorCode: memberError })
    return memberError
  }
  if (request.generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION
  restartSession(context, group.member(request.memberId), now)
  return group.state.kind === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
}
