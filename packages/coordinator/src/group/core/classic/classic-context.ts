import type { MetadataImage } from '@kavka/controller'
import type { EffectOutbox, Now } from '../../../runtime/coordinator-core.ts'
import type { DeadlineQueue } from '../../../runtime/deadline-queue.ts'
import type { NewGroups } from './new-groups.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import type { GroupTimer } from '../group-timer.ts'
import type { JoinGroupResult, SyncGroupResult } from '../../group-coordinator-api.ts'
import { NEW_MEMBER_JOIN_TIMEOUT_MS } from '../../group-options.ts'
import type { GroupOptions } from '../../group-options.ts'
import { NO_BYTES } from './classic-member.ts'
import type { GroupEvents } from '../group-events.ts'

/** From this JoinGroup version, a new dynamic member must rejoin with the ID that it receives (KIP-394). */
export const MEMBER_ID_REQUIRED_FROM = 4

/** State shared by the classic protocol handlers, one per partition of `__consumer_offsets`. */
export interface ClassicContext {
  readonly options: GroupOptions
  readonly outbox: EffectOutbox
  readonly timers: DeadlineQueue<GroupTimer>
  readonly newGroups: NewGroups
  readonly events: GroupEvents
  image(): MetadataImage
  /** A UUID in Kafka's hyphenated form; the random part of member ids. */
  newUuid(): string
}

/**
 * Restarts the member's session. A new member cannot heartbeat while its first JoinGroup is parked, so it gets a longer
 * timeout.
 */
export function restartSession(context: ClassicContext, member: ClassicMember, now: Now): void {
  context.timers.schedule(
    member.session,
    now.monotonicMs + (member.isNew ? NEW_MEMBER_JOIN_TIMEOUT_MS : member.sessionTimeoutMs),
  )
}

/** Completes the member's parked JoinGroup, if any. */
export function completeParkedJoin(
  context: ClassicContext,
  group: ClassicGroup,
  member: ClassicMember,
  answer: JoinGroupResult,
): void {
  if (member.awaitingJoin === null) return
  context.outbox.reply(member.awaitingJoin, answer)
  group.parkJoin(member, null)
}

/** Completes the member's parked SyncGroup. Returns whether there was one. */
export function completeParkedSync(context: ClassicContext, member: ClassicMember, answer: SyncGroupResult): boolean {
  if (member.awaitingSync === null) return false
  context.outbox.reply(member.awaitingSync, answer)
  member.awaitingSync = null
  return true
}

export function joinError(errorCode: number, memberId: string): JoinGroupResult {
  return {
    errorCode,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leader: '',
    skipAssignment: false,
    memberId,
    members: [],
  }
}

export function syncError(errorCode: number): SyncGroupResult {
  return { errorCode, protocolType: null, protocolName: null, assignment: NO_BYTES }
}

/** The JoinGroup response for the current generation. Only a leader that must assign receives the member list. */
export function joinSuccess(
  group: ClassicGroup,
  memberId: string,
  view: 'with-members' | 'without-members',
): JoinGroupResult {
  return {
    errorCode: 0,
    generationId: group.generationId,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    leader: group.leaderId ?? '',
    skipAssignment: false,
    memberId,
    members: view === 'with-members' ? joinedMembers(group) : [],
  }
}

function joinedMembers(group: ClassicGroup): JoinGroupResult['members'] {
  return Array.from(group.members.values(), (member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: group.metadataOf(member),
  }))
}
