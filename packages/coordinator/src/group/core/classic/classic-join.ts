import { assert } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { coordinatorErrorOf } from '../../../runtime/append-errors.ts'
import type { Now } from '../../../runtime/coordinator-core.ts'
import {
  completeParkedJoin,
  completeParkedSync,
  joinError,
  MEMBER_ID_REQUIRED_FROM,
  joinSuccess,
  restartSession,
  syncError,
} from './classic-context.ts'
import type { ClassicContext } from './classic-context.ts'
import { NO_BYTES, ownedProtocols, sameProtocols } from './classic-member.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import { maybeCompleteJoin, prepareRebalance, rebalanceOrCompleteJoin } from './classic-rebalance.ts'
import type { JoinGroupResult, JoinGroupInput } from '../../group-coordinator-api.ts'
import { assignmentsOf, groupMetadataRecord } from './classic-records.ts'
import { hasUnassignedPartition } from './unassigned-partitions.ts'
import type { GroupCall } from '../operation.ts'
import { causedBy } from '../rebalance-cause.ts'
import type { RebalanceCause } from '../rebalance-cause.ts'
import type { RebalanceReason } from '../../rebalance-history.ts'
import { decodeSubscription } from './consumer-protocol.ts'
import { CONSUMER_PROTOCOL_TYPE } from './subscribed-topics.ts'

/** A JoinGroup request in progress. */
type Join = GroupCall<JoinGroupInput, JoinGroupResult>

/** From this version, a returning static leader can be asked to skip the assignment (KIP-814). */
const SKIP_ASSIGNMENT_FROM = 9

/** The limit on pending member IDs. Clients rejoin immediately, and a client whose ID was evicted gets a new one. */
export const PENDING_JOINS_MAX = 10_000

/** Handles JoinGroup for an existing group: accepts, parks or rejects the member. */
export function joinClassicGroup(context: ClassicContext, group: ClassicGroup, join: Join): void {
  const { request } = join
  const knownId = knownIdOf(group, request)
  if (!hasRoomFor(context, group, knownId)) {
    refuseForSize(context, group, join, knownId)
    return
  }
  const errorCode = joinErrorOf(group, request)
  if (errorCode !== ErrorCode.NONE) rejectJoin(context, group, join, errorCode)
  else if (request.memberId === '') joinNewMember(context, group, join)
  else joinKnownMember(context, group, join)
}

function rejectJoin(
  context: ClassicContext,
  group: ClassicGroup,
  { correlation, request }: Join,
  errorCode: number,
): void {
  context.events.memberRejected(group, request, { errorCode })
  context.outbox.reply(correlation, joinError(errorCode, request.memberId))
}

function joinCause(group: ClassicGroup, { request }: Join, memberId: string, reason: RebalanceReason): RebalanceCause {
  return causedBy(group, memberId, reason, { clientReason: request.reason })
}

/** A restarted static member has no member ID but is recognized by its instance ID. */
function knownIdOf({ staticMembers }: ClassicGroup, { memberId, groupInstanceId }: JoinGroupInput): string {
  return memberId === '' && groupInstanceId !== null ? (staticMembers.get(groupInstanceId) ?? '') : memberId
}

function joinErrorOf(group: ClassicGroup, request: JoinGroupInput): number {
  if (group.state.kind === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
  if (!group.supports(request.protocolType, request.protocols)) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
  return ErrorCode.NONE
}

/**
 * Enforces `group.max.size` (KIP-389). During a rebalance, only members that have rejoined count. After the limit is
 * lowered, the last members to rejoin are rejected.
 */
function hasRoomFor(context: ClassicContext, group: ClassicGroup, memberId: string): boolean {
  const { groupMaxSize } = context.options
  switch (group.state.kind) {
    case 'Empty':
    case 'Dead':
      return true
    case 'PreparingRebalance':
      return (group.members.get(memberId)?.awaitingJoin ?? null) !== null || group.awaitingJoinCount < groupMaxSize
    case 'CompletingRebalance':
    case 'Stable':
      return group.members.has(memberId) || group.members.size < groupMaxSize
  }
}

function refuseForSize(context: ClassicContext, group: ClassicGroup, join: Join, memberId: string): void {
  const pending = group.pendingJoin.get(memberId)
  if (pending !== undefined) context.timers.cancel(pending)
  const member = group.members.get(memberId)
  if (member !== undefined) context.timers.cancel(member.session)
  group.remove(memberId)
  context.events.memberRejected(group, { memberId }, { errorCode: ErrorCode.GROUP_MAX_SIZE_REACHED })
  context.outbox.reply(join.correlation, joinError(ErrorCode.GROUP_MAX_SIZE_REACHED, ''))
  maybeCompleteJoin(context, group, join.now)
}

function joinNewMember(context: ClassicContext, group: ClassicGroup, join: Join): void {
  const { groupInstanceId } = join.request
  const memberId = `${groupInstanceId ?? join.client.clientId}-${context.newUuid()}`
  if (groupInstanceId === null) {
    if (join.client.apiVersion >= MEMBER_ID_REQUIRED_FROM) requireMemberId(context, group, join, memberId)
    else addMember(context, group, join, memberId)
    return
  }
  const existing = group.staticMembers.get(groupInstanceId)
  if (existing === undefined) addMember(context, group, join, memberId)
  else
    replaceStaticMember(context, group, join, {
      instanceId: groupInstanceId,
      oldMemberId: existing,
      newMemberId: memberId,
    })
}

/**
 * The ID stays pending for only one session timeout, so a lost response does not leave a member that no client uses.
 */
function requireMemberId(context: ClassicContext, group: ClassicGroup, join: Join, memberId: string): void {
  const [oldest] = group.pendingJoin
  if (oldest !== undefined && group.pendingJoin.size >= PENDING_JOINS_MAX) {
    context.timers.cancel(oldest[1])
    group.remove(oldest[0])
  }
  const timer = group.newSession(memberId)
  group.pendingJoin.set(memberId, timer)
  context.timers.schedule(timer, join.now.monotonicMs + join.request.sessionTimeoutMs)
  context.outbox.reply(join.correlation, joinError(ErrorCode.MEMBER_ID_REQUIRED, memberId))
}

function addMember(context: ClassicContext, group: ClassicGroup, join: Join, memberId: string): void {
  const { request, now } = join
  if (group.state.kind === 'PreparingRebalance' && group.state.initial !== null)
    group.state.initial.newMemberAdded = true
  const member: ClassicMember = {
    memberId,
    groupInstanceId: request.groupInstanceId,
    clientId: join.client.clientId,
    clientHost: join.client.clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutOf(request),
    sessionTimeoutMs: request.sessionTimeoutMs,
    protocols: ownedProtocols(request.protocols),
    assignment: NO_BYTES,
    awaitingJoin: join.correlation,
    awaitingSync: null,
    isNew: true,
    session: group.newSession(memberId),
  }
  group.add(member, request.protocolType)
  restartSession(context, member, now)
  rebalanceOrCompleteJoin(context, group, joinCause(group, join, memberId, 'member-joined'), now)
}

function joinKnownMember(context: ClassicContext, group: ClassicGroup, join: Join): void {
  const { memberId, groupInstanceId } = join.request
  const pending = group.pendingJoin.get(memberId)
  if (pending !== undefined && groupInstanceId === null) {
    context.timers.cancel(pending)
    addMember(context, group, join, memberId)
    return
  }
  const errorCode = group.memberErrorOf(memberId, groupInstanceId)
  if (errorCode !== ErrorCode.NONE) rejectJoin(context, group, join, errorCode)
  else rejoin(context, group, join, group.member(memberId))
}

/** An existing member rejoins: to take part in a rebalance, to start one, or because a response was lost. */
function rejoin(context: ClassicContext, group: ClassicGroup, join: Join, member: ClassicMember): void {
  const unchanged = sameProtocols(member.protocols, join.request.protocols)
  switch (group.state.kind) {
    case 'PreparingRebalance':
      updateMember(context, group, join, member)
      return
    case 'CompletingRebalance':
      if (unchanged) answerCurrentGeneration(context, group, join)
      else updateMember(context, group, join, member)
      return
    case 'Stable':
      // A leader rejoins to trigger a new assignment, for example because a topic has more partitions.
      if (unchanged && !group.isLeader(member.memberId)) answerCurrentGeneration(context, group, join)
      else updateMember(context, group, join, member)
      return
    case 'Empty':
    case 'Dead':
      context.outbox.reply(join.correlation, joinError(ErrorCode.UNKNOWN_MEMBER_ID, ''))
  }
}

function answerCurrentGeneration(context: ClassicContext, group: ClassicGroup, join: Join): void {
  const { memberId } = join.request
  const view =
    group.isLeader(memberId) && group.state.kind === 'CompletingRebalance' ? 'with-members' : 'without-members'
  context.outbox.reply(join.correlation, joinSuccess(group, memberId, view))
}

function updateMember(context: ClassicContext, group: ClassicGroup, join: Join, member: ClassicMember): void {
  const cause = joinCause(group, join, member.memberId, rejoinReason(group, member, join.request))
  supersedeParkedJoin(context, group, member)
  group.update(member, {
    protocols: ownedProtocols(join.request.protocols),
    rebalanceTimeoutMs: rebalanceTimeoutOf(join.request),
    sessionTimeoutMs: join.request.sessionTimeoutMs,
    awaitingJoin: join.correlation,
  })
  rebalanceOrCompleteJoin(context, group, cause, join.now)
}

function rejoinReason(group: ClassicGroup, member: ClassicMember, { protocols }: JoinGroupInput): RebalanceReason {
  // A member that rejoins during a rebalance does not trigger another rebalance, so its subscription need not be
  // decoded.
  if (group.state.kind === 'PreparingRebalance' || sameProtocols(member.protocols, protocols)) return 'member-rejoined'
  if (group.protocolType !== CONSUMER_PROTOCOL_TYPE) return 'member-metadata-changed'
  const [before, after] = [member.protocols, protocols].map(([first]) =>
    first === undefined ? undefined : decodeSubscription(first.metadata)?.topics.toSorted().join(),
  )
  return before === after ? 'member-metadata-changed' : 'subscription-changed'
}

/**
 * A retried JoinGroup replaces the parked one. The old request still needs a response, or its connection would block.
 */
function supersedeParkedJoin(context: ClassicContext, group: ClassicGroup, member: ClassicMember): void {
  completeParkedJoin(context, group, member, joinError(ErrorCode.UNKNOWN_MEMBER_ID, member.memberId))
}

interface StaticReplacement {
  readonly instanceId: string
  readonly oldMemberId: string
  readonly newMemberId: string
}

/**
 * A restarted static member (KIP-345) gets a new ID, and the old ID is fenced. A stable group does not rebalance if its
 * protocol stays the same. The response is sent after the new ID is persisted.
 */
function replaceStaticMember(context: ClassicContext, group: ClassicGroup, join: Join, ids: StaticReplacement): void {
  fence(context, group, group.member(ids.oldMemberId))
  const leaderBefore = group.leaderId
  context.timers.cancel(group.member(ids.oldMemberId).session)
  const member = group.replaceStatic(ids.instanceId, ids.oldMemberId, ids.newMemberId)
  restartSession(context, member, join.now)
  group.update(member, {
    protocols: ownedProtocols(join.request.protocols),
    rebalanceTimeoutMs: rebalanceTimeoutOf(join.request),
    sessionTimeoutMs: join.request.sessionTimeoutMs,
    awaitingJoin: join.correlation,
  })
  const cause = joinCause(group, join, ids.newMemberId, 'static-member-replaced')
  context.events.staticMemberReplaced(group, ids.oldMemberId, cause)
  const undo = { ids, leaderBefore, generationId: group.generationId }
  const isSettled = group.state.kind === 'Stable' && group.selectProtocol() === group.protocolName
  // Only the leader watches for new partitions, and it skips the assignment after a restart.
  if (isSettled && !(group.isLeader(ids.newMemberId) && hasUnassignedPartition(group, context.image())))
    storeReplacement(context, group, join, undo)
  else rebalanceForReplacement(context, group, join, cause)
}

function rebalanceForReplacement(
  context: ClassicContext,
  group: ClassicGroup,
  join: Join,
  cause: RebalanceCause,
): void {
  switch (group.state.kind) {
    case 'Stable':
    // The leader may already have received the old member ID, so its assignment would not include the new member ID.
    case 'CompletingRebalance':
      return prepareRebalance(context, group, cause, join.now)
    case 'PreparingRebalance':
      return maybeCompleteJoin(context, group, join.now)
    case 'Empty':
    case 'Dead':
      assert(false, 'a group without members has no static member', { groupId: group.groupId })
  }
}

/** Fails the parked requests of the old member ID with FENCED_INSTANCE_ID. */
function fence(context: ClassicContext, group: ClassicGroup, member: ClassicMember): void {
  completeParkedJoin(context, group, member, joinError(ErrorCode.FENCED_INSTANCE_ID, member.memberId))
  completeParkedSync(context, member, syncError(ErrorCode.FENCED_INSTANCE_ID))
}

interface ReplacementUndo {
  readonly ids: StaticReplacement
  readonly leaderBefore: string | null
  readonly generationId: number
}

function storeReplacement(context: ClassicContext, group: ClassicGroup, join: Join, undo: ReplacementUndo): void {
  const { newMemberId } = undo.ids
  function fail(errorCode: number, now: Now): void {
    revertReplacement(context, group, undo, coordinatorErrorOf(errorCode), now)
  }
  context.outbox.append({
    payload: { kind: 'records', records: [groupMetadataRecord(group, assignmentsOf(group))] },
    committed: (now) => {
      const member = group.members.get(newMemberId)
      if (member === undefined || member.awaitingJoin === null) return
      completeParkedJoin(context, group, member, replacementResponse(group, join, undo))
      // Session expiry is ignored while a request is parked, so restart the session or the member would never expire.
      restartSession(context, member, now)
    },
    failed: fail,
    timedOut: (now) => fail(ErrorCode.REQUEST_TIMED_OUT, now),
  })
}

/**
 * Clients below v9 cannot skip the assignment. They receive the old leader ID, so a restarted leader acts as a follower
 * and only fetches its assignment.
 */
function replacementResponse(group: ClassicGroup, join: Join, undo: ReplacementUndo): JoinGroupResult {
  const { newMemberId } = undo.ids
  if (join.client.apiVersion < SKIP_ASSIGNMENT_FROM) {
    return { ...joinSuccess(group, newMemberId, 'without-members'), leader: undo.leaderBefore ?? '' }
  }
  const leads = group.isLeader(newMemberId)
  return { ...joinSuccess(group, newMemberId, leads ? 'with-members' : 'without-members'), skipAssignment: leads }
}

/**
 * Restores the old member ID. The new protocols are kept, because other members may have relied on them when joining,
 * and the group needs a common protocol. The restarted client retries with the same protocols.
 */
function revertReplacement(
  context: ClassicContext,
  group: ClassicGroup,
  undo: ReplacementUndo,
  errorCode: number,
  now: Now,
): void {
  const { ids } = undo
  const member = group.members.get(ids.newMemberId)
  // No rollback is needed if the member left, was replaced again or joined the next generation during the write.
  if (member === undefined || group.staticMembers.get(ids.instanceId) !== ids.newMemberId) return
  if (group.generationId !== undo.generationId) return
  completeParkedJoin(context, group, member, {
    ...joinSuccess(group, '', 'without-members'),
    errorCode,
    leader: undo.leaderBefore ?? '',
  })
  completeParkedSync(context, member, syncError(errorCode))
  context.timers.cancel(member.session)
  restartSession(context, group.replaceStatic(ids.instanceId, ids.newMemberId, ids.oldMemberId), now)
}

/** v0 has no rebalance timeout and uses the session timeout instead (KIP-62). */
function rebalanceTimeoutOf(request: JoinGroupInput): number {
  return request.rebalanceTimeoutMs < 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs
}
