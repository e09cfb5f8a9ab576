import { assert } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Now } from '../../../runtime/coordinator-core.ts'
import { coordinatorErrorOf } from '../../../runtime/append-errors.ts'
import { currentBrokerMs } from '../../../runtime/current-broker.ts'
import {
  completeParkedJoin,
  completeParkedSync,
  joinError,
  joinSuccess,
  restartSession,
  syncError,
} from './classic-context.ts'
import type { ClassicContext } from './classic-context.ts'
import { NO_BYTES } from './classic-member.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import { groupMetadataRecord } from './classic-records.ts'
import { causedBy } from '../rebalance-cause.ts'
import type { RebalanceCause } from '../rebalance-cause.ts'
import { NEW_MEMBER_JOIN_TIMEOUT_MS } from '../../group-options.ts'

/** Clients may request a rebalance timeout of 0, which would cause a busy loop without this minimum. */
const ABSENT_ROUND_MS_MIN = 1000

/** Starts a rebalance if the state allows it. Otherwise checks whether the current join phase is complete. */
export function rebalanceOrCompleteJoin(
  context: ClassicContext,
  group: ClassicGroup,
  cause: RebalanceCause,
  now: Now,
): void {
  const kind = group.state.kind
  if (kind === 'Empty' || kind === 'CompletingRebalance' || kind === 'Stable')
    prepareRebalance(context, group, cause, now)
  else maybeCompleteJoin(context, group, now)
}

/**
 * Restarts the sessions after a coordinator failover. Until now, the members either had no coordinator or were still
 * using the previous coordinator.
 */
export function resumeClassicGroup(context: ClassicContext, group: ClassicGroup, now: Now): void {
  const sinceMs = now.monotonicMs + currentBrokerMs(context.options)
  for (const { session, sessionTimeoutMs } of group.members.values())
    context.timers.schedule(session, sinceMs + sessionTimeoutMs)
  if (group.mustRejoin || group.members.size > context.options.groupMaxSize)
    prepareRebalance(context, group, { reason: group.mustRejoin ? 'protocol-migration' : 'group-max-size' }, now)
}

/** Starts a rebalance. Parked SyncGroup requests fail immediately, and other members find out from their heartbeats. */
export function prepareRebalance(context: ClassicContext, group: ClassicGroup, cause: RebalanceCause, now: Now): void {
  context.events.rebalanceStarted(group, group.generationId + 1, cause, now)
  if (group.state.kind === 'CompletingRebalance') resetAssignments(context, group, ErrorCode.REBALANCE_IN_PROGRESS, now)
  context.timers.cancel(group.syncTimer)
  if (group.state.kind === 'Empty') {
    startInitialDelay(context, group, now)
    return
  }
  group.transition({ kind: 'PreparingRebalance', initial: null }, now.wallMs)
  if (group.hasAllMembersJoined) completeJoin(context, group, now)
  else context.timers.schedule(group.joinTimer, now.monotonicMs + group.rebalanceTimeoutMs)
}

/**
 * The first rebalance of an empty group waits for more members, so that consumers starting together are assigned once
 * (KIP-134).
 */
function startInitialDelay(context: ClassicContext, group: ClassicGroup, now: Now): void {
  const delayMs = context.options.groupInitialRebalanceDelayMs
  const remainingMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0)
  group.transition({ kind: 'PreparingRebalance', initial: { delayMs, remainingMs, newMemberAdded: false } }, now.wallMs)
  context.timers.schedule(group.joinTimer, now.monotonicMs + delayMs)
}

/** Restarts the timers, which may have fired during a failed migration of the group. */
export function resumeRebalance(context: ClassicContext, group: ClassicGroup, now: Now): void {
  const endMs = now.monotonicMs + group.rebalanceTimeoutMs
  if (group.state.kind === 'PreparingRebalance') context.timers.schedule(group.joinTimer, endMs)
  else if ((group.pendingSync()?.size ?? 0) > 0) context.timers.schedule(group.syncTimer, endMs)
  for (const pending of group.pendingJoin.values())
    context.timers.schedule(pending, now.monotonicMs + context.options.groupMinSessionTimeoutMs)
}

/** Ends the join phase if all members have joined, unless the initial delay is running. */
export function maybeCompleteJoin(context: ClassicContext, group: ClassicGroup, now: Now): void {
  if (group.state.kind !== 'PreparingRebalance' || group.state.initial !== null) return
  if (group.hasAllMembersJoined) completeJoin(context, group, now)
}

/**
 * Extends the initial delay while members keep arriving. Otherwise ends the join phase with the members that have
 * joined.
 */
export function joinTimerPassed(context: ClassicContext, group: ClassicGroup, now: Now): void {
  if (group.state.kind !== 'PreparingRebalance') return
  const { initial } = group.state
  if (initial === null || !initial.newMemberAdded || initial.remainingMs === 0) {
    completeJoin(context, group, now)
    return
  }
  const passedMs = initial.delayMs
  initial.newMemberAdded = false
  initial.delayMs = Math.min(context.options.groupInitialRebalanceDelayMs, initial.remainingMs)
  initial.remainingMs = Math.max(initial.remainingMs - passedMs, 0)
  context.timers.schedule(group.joinTimer, now.monotonicMs + initial.delayMs)
}

/**
 * Ends the join phase and starts the next generation. Dynamic members that have not rejoined are removed, while static
 * members stay (KIP-345). If the only remaining members are static members that have not rejoined, the group waits
 * another round for them to rejoin or expire.
 */
function completeJoin(context: ClassicContext, group: ClassicGroup, now: Now): void {
  assert(group.state.kind === 'PreparingRebalance', 'only a running join phase can be completed', {
    groupId: group.groupId,
  })
  context.timers.cancel(group.joinTimer)
  dropAbsentDynamicMembers(context, group)
  if (!group.electJoinedLeader() && group.members.size > 0) {
    context.timers.schedule(group.joinTimer, now.monotonicMs + Math.max(group.rebalanceTimeoutMs, ABSENT_ROUND_MS_MIN))
    return
  }
  group.startGeneration(now.wallMs)
  if (group.members.size === 0) storeEmptyGeneration(context, group, now)
  else answerAllJoins(context, group, now)
}

function dropAbsentDynamicMembers(context: ClassicContext, group: ClassicGroup): void {
  for (const member of group.members.values()) {
    if (member.awaitingJoin !== null || member.groupInstanceId !== null) continue
    const timeoutMs = member.rebalanceTimeoutMs
    context.events.memberRemoved(group, causedBy(group, member.memberId, 'rebalance-timeout', { timeoutMs }))
    context.timers.cancel(member.session)
    group.remove(member.memberId)
  }
}

/** A failed write is harmless. After a failover, the previous generation is loaded and its members time out. */
function storeEmptyGeneration(context: ClassicContext, group: ClassicGroup, now: Now): void {
  context.events.rebalanceCompleted(group, now)
  context.outbox.append({
    payload: { kind: 'records', records: [groupMetadataRecord(group, new Map())] },
    committed: () => {},
    failed: () => {},
    timedOut: () => {},
  })
}

function answerAllJoins(context: ClassicContext, group: ClassicGroup, now: Now): void {
  for (const member of group.members.values()) {
    completeParkedJoin(
      context,
      group,
      member,
      joinSuccess(group, member.memberId, group.isLeader(member.memberId) ? 'with-members' : 'without-members'),
    )
    member.isNew = false
    restartSession(context, member, now)
  }
  context.timers.schedule(group.syncTimer, now.monotonicMs + group.rebalanceTimeoutMs)
}

/**
 * Removes members that did not send SyncGroup within the rebalance timeout (KAFKA-13214). One of them may have a parked
 * request: a restarted static member whose new ID is being written.
 */
export function syncTimerPassed(context: ClassicContext, group: ClassicGroup, now: Now): void {
  const pending = group.pendingSync()
  if (pending === null || pending.size === 0) return
  const timeoutMs = group.rebalanceTimeoutMs
  const causes = Array.from(pending, (memberId) => causedBy(group, memberId, 'sync-timeout', { timeoutMs }))
  for (const cause of causes) context.events.memberRemoved(group, cause)
  for (const memberId of [...pending]) dropMember(context, group, group.member(memberId))
  prepareRebalance(context, group, causes[0]!, now)
}

/**
 * Handles session expiry. A parked request counts as a heartbeat, and the session restarts when the request completes.
 * The exception is a member's first JoinGroup request, which would otherwise stay parked forever if the client is gone.
 */
export function sessionExpired(context: ClassicContext, group: ClassicGroup, memberId: string, now: Now): void {
  if (group.state.kind === 'Dead') return
  if (group.pendingJoin.has(memberId)) {
    group.remove(memberId)
    maybeCompleteJoin(context, group, now)
    return
  }
  const member = group.members.get(memberId)
  if (member === undefined || (!member.isNew && (member.awaitingJoin !== null || member.awaitingSync !== null))) return
  const timeoutMs = member.isNew ? NEW_MEMBER_JOIN_TIMEOUT_MS : member.sessionTimeoutMs
  const cause = causedBy(group, memberId, 'session-timeout', { timeoutMs })
  context.events.memberRemoved(group, cause)
  dropMember(context, group, member)
  if (group.state.kind === 'Stable' || group.state.kind === 'CompletingRebalance')
    prepareRebalance(context, group, cause, now)
  else maybeCompleteJoin(context, group, now)
}

/** Removes a member. Its parked requests fail with UNKNOWN_MEMBER_ID, which makes a live client rejoin. */
export function dropMember(context: ClassicContext, group: ClassicGroup, member: ClassicMember): void {
  context.timers.cancel(member.session)
  completeParkedJoin(context, group, member, joinError(ErrorCode.UNKNOWN_MEMBER_ID, ''))
  completeParkedSync(context, member, syncError(ErrorCode.UNKNOWN_MEMBER_ID))
  group.remove(member.memberId)
}

/** Clears the assignments, fails parked SyncGroup requests, and restarts the sessions of those members. */
export function resetAssignments(context: ClassicContext, group: ClassicGroup, errorCode: number, now: Now): void {
  assert(group.state.kind === 'CompletingRebalance', 'assignments are awaited', { groupId: group.groupId })
  for (const member of group.members.values()) {
    member.assignment = NO_BYTES
    if (completeParkedSync(context, member, syncError(errorCode))) restartSession(context, member, now)
  }
}

/** Discards a group whose first record could not be written, and fails its parked JoinGroup requests. */
export function dissolveNewGroup(context: ClassicContext, group: ClassicGroup, appendError: number, now: Now): void {
  for (const member of group.members.values()) {
    completeParkedJoin(context, group, member, joinError(coordinatorErrorOf(appendError), ''))
    context.timers.cancel(member.session)
  }
  for (const pending of group.pendingJoin.values()) context.timers.cancel(pending)
  context.timers.cancel(group.joinTimer)
  group.transition({ kind: 'Dead' }, now.wallMs)
}
