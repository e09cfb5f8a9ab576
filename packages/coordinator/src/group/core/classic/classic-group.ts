import { assert, assertPresent } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { CoordinatorRecord, Correlation, Now } from '../../../runtime/coordinator-core.ts'
import { newDeadline } from '../../../runtime/deadline-queue.ts'
import type { Deadline, DeadlineQueue } from '../../../runtime/deadline-queue.ts'
import type { GroupProtocol, JoinGroupResult } from '../../group-coordinator-api.ts'
import type { Committer, GroupRules } from '../group-rules.ts'
import { unusualBytes } from '../group-bytes.ts'
import { groupTombstone } from '../group-records.ts'
import type { GroupTimer } from '../group-timer.ts'
import type { CommittedOffset } from '../offsets/committed-offsets.ts'
import { NO_BYTES } from './classic-member.ts'
import type { ClassicMember, MemberChange } from './classic-member.ts'
import { ProtocolVotes } from './protocol-votes.ts'
import { CONSUMER_PROTOCOL_TYPE, subscribedTopicsOf } from './subscribed-topics.ts'

/**
 * The states of a classic group:
 *
 *            join                join window over                assignment stored
 *   Empty ─────────▶ Preparing ─────────────────▶ Completing ─────────────────────▶ Stable
 *     ▲              Rebalance ◀───────────────── Rebalance                           │
 *     │                │    ▲    join, leave, expiry                                 │
 *     │   no members   │    └────────────────────────────────────────────────────────┘
 *     └────────────────┘                     Empty ─▶ Dead while its tombstones are written
 */
export type ClassicState =
  | { readonly kind: 'Empty' }
  /** `initial` is set if the group was empty. The group then waits for more members (KIP-134). */
  | { readonly kind: 'PreparingRebalance'; readonly initial: InitialDelay | null }
  | { readonly kind: 'CompletingRebalance'; readonly pendingSync: Set<string> }
  | { readonly kind: 'Stable'; readonly pendingSync: Set<string> }
  | { readonly kind: 'Dead' }

export interface InitialDelay {
  /** The current delay. */
  delayMs: number
  /** The time by which the join window may still be extended after the current delay. */
  remainingMs: number
  newMemberAdded: boolean
}

/**
 * The state of one classic group and the transitions that keep it consistent. Responses and records are produced
 * elsewhere.
 */
export class ClassicGroup implements GroupRules {
  readonly type = 'classic'
  readonly groupId: string
  state: ClassicState = { kind: 'Empty' }
  /** Wall-clock time of the last state change. Null if an old record did not include it. */
  stateTimestampMs: number | null
  generationId = 0
  /**
   * The last epoch that this group had as a consumer group. A migration back to the consumer protocol continues from
   * this epoch, because members keep their IDs and a reused epoch would allow a late commit. The value is 0 after a
   * failover, because the classic group record has no field for it.
   */
  formerEpoch = 0
  /** Null for a simple group and for a group that no member has joined. */
  protocolType: string | null = null
  protocolName: string | null = null
  leaderId: string | null = null
  /**
   * Set if the group was restored from a record without a leader. Its assignment came from another protocol and may be
   * incomplete.
   */
  mustRejoin = false
  /**
   * The hash of the subscribed topics. It is set only while the group still uses the assignment that it had as a
   * consumer group, and is null otherwise. During that time, no member knows that it is the leader, so the coordinator
   * watches these topics for new partitions.
   */
  inheritedTopicsHash: string | null = null
  /** Topics of all members' subscriptions; null when not known. */
  subscribedTopics: ReadonlySet<string> | null = null
  readonly members = new Map<string, ClassicMember>()
  /** Instance id → member id (KIP-345). */
  readonly staticMembers = new Map<string, string>()
  /**
   * The member IDs that were returned with MEMBER_ID_REQUIRED and whose clients have not rejoined yet (KIP-394). Each
   * ID has an expiry timer.
   */
  readonly pendingJoin = new Map<string, Deadline<GroupTimer>>()
  readonly joinTimer: Deadline<GroupTimer>
  readonly syncTimer: Deadline<GroupTimer>
  readonly #votes = new ProtocolVotes()
  #awaitingJoinCount = 0
  #unusualBytes = 0

  constructor(groupId: string, stateTimestampMs: number | null) {
    this.groupId = groupId
    this.stateTimestampMs = stateTimestampMs
    this.joinTimer = newDeadline({ kind: 'join', group: this })
    this.syncTimer = newDeadline({ kind: 'sync', group: this })
  }

  /** Creates a session deadline that is not scheduled yet. */
  newSession(memberId: string): Deadline<GroupTimer> {
    return newDeadline({ kind: 'session', group: this, memberId })
  }

  get awaitingJoinCount(): number {
    return this.#awaitingJoinCount
  }

  get hasAllMembersJoined(): boolean {
    return this.members.size === this.#awaitingJoinCount && this.pendingJoin.size === 0
  }

  get rebalanceTimeoutMs(): number {
    let max = 0
    for (const member of this.members.values()) max = Math.max(max, member.rebalanceTimeoutMs)
    return max
  }

  member(memberId: string): ClassicMember {
    return assertPresent(this.members.get(memberId), `no member ${memberId} in group ${this.groupId}`)
  }

  isLeader(memberId: string): boolean {
    return this.leaderId === memberId
  }

  get stateName(): ClassicState['kind'] {
    return this.state.kind
  }

  get isDead(): boolean {
    return this.state.kind === 'Dead'
  }

  get epoch(): number {
    return this.generationId
  }

  get memberCount(): number {
    return this.members.size
  }

  get unusualBytes(): number {
    return this.#unusualBytes
  }

  isReading(topic: string): boolean {
    if (this.state.kind === 'Empty') return false
    return this.subscribedTopics === null
      ? this.protocolType === CONSUMER_PROTOCOL_TYPE
      : this.subscribedTopics.has(topic)
  }

  /** Validates the member's identity. An instance ID must map to the given member ID. */
  memberErrorOf(memberId: string, groupInstanceId: string | null): number {
    if (groupInstanceId !== null) {
      const current = this.staticMembers.get(groupInstanceId)
      if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
      if (current !== memberId) return ErrorCode.FENCED_INSTANCE_ID
    }
    return this.members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID
  }

  /**
   * In PreparingRebalance, commits from the generation that is ending are accepted, so that members can commit before
   * they revoke partitions.
   */
  commitErrorOf(committer: Committer): number {
    const { generationId, memberId, groupInstanceId } = committer
    if (this.state.kind === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
    if (generationId < 0 && this.state.kind === 'Empty') return ErrorCode.NONE
    const anonymous = generationId < 0 && memberId === '' && groupInstanceId === null
    if (anonymous) return ErrorCode.UNKNOWN_MEMBER_ID
    const memberError = this.memberErrorOf(memberId, groupInstanceId)
    if (memberError !== ErrorCode.NONE) return memberError
    if (generationId !== this.generationId) return ErrorCode.ILLEGAL_GENERATION
    return this.state.kind === 'CompletingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE
  }

  /**
   * Also accepts commits from old clients that send no member ID, and commits that arrive during CompletingRebalance
   * (KIP-447).
   */
  transactionalCommitErrorOf(committer: Committer): number {
    const { generationId, memberId, groupInstanceId } = committer
    if (this.state.kind === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE
    if (generationId < 0 && this.state.kind === 'Empty') return ErrorCode.NONE
    if (generationId < 0 && memberId === '' && groupInstanceId === null) return ErrorCode.NONE
    const memberError = this.memberErrorOf(memberId, groupInstanceId)
    if (memberError !== ErrorCode.NONE) return memberError
    return generationId === this.generationId ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION
  }

  fetchErrorOf(): number {
    return ErrorCode.NONE
  }

  offsetDeleteErrorOf(): number {
    if (this.state.kind === 'Dead') return ErrorCode.GROUP_ID_NOT_FOUND
    if (this.state.kind === 'Empty' || this.protocolType === CONSUMER_PROTOCOL_TYPE) return ErrorCode.NONE
    return ErrorCode.NON_EMPTY_GROUP
  }

  deleteErrorOf(): number {
    if (this.state.kind === 'Dead') return ErrorCode.GROUP_ID_NOT_FOUND
    return this.state.kind === 'Empty' ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP
  }

  /**
   * Returns the time at which offset retention starts (KIP-211), or null if the offset does not expire. In an empty
   * group, retention starts when the group became empty, or at a later commit by an administrator. In a simple group,
   * retention starts at the commit. The same applies to unsubscribed topics of a stable consumer group. No offset
   * expires while a member is joining.
   */
  retentionStartMs(committed: CommittedOffset): number | null {
    if (this.pendingJoin.size > 0) return null
    if (this.protocolType === null) return committed.commitTimestampMs
    if (this.state.kind === 'Empty') return Math.max(committed.commitTimestampMs, this.stateTimestampMs ?? 0)
    const known = this.protocolType === CONSUMER_PROTOCOL_TYPE && this.subscribedTopics !== null
    return known && this.state.kind === 'Stable' ? committed.commitTimestampMs : null
  }

  get isAbandoned(): boolean {
    return this.state.kind === 'Empty' && this.pendingJoin.size === 0
  }

  tombstones(): CoordinatorRecord[] {
    return [groupTombstone(this.groupId)]
  }

  /** Keeps the state timestamp, so that a failed tombstone write does not extend offset retention. */
  startErasure(_now: Now, timers: DeadlineQueue<GroupTimer>): void {
    for (const pending of this.pendingJoin.values()) timers.cancel(pending)
    this.pendingJoin.clear()
    this.transition({ kind: 'Dead' }, this.stateTimestampMs)
  }

  stopErasure(): void {
    this.transition({ kind: 'Empty' }, this.stateTimestampMs)
  }

  /** Whether a member with these protocols can join the group. */
  supports(protocolType: string, protocols: readonly GroupProtocol[]): boolean {
    if (this.state.kind === 'Empty') return protocolType !== '' && protocols.length > 0
    return protocolType === this.protocolType && this.#votes.anySupportedByAll(protocols, this.members.size)
  }

  add(member: ClassicMember, protocolType: string): void {
    assert(!this.members.has(member.memberId), 'a member is added once', { memberId: member.memberId })
    if (this.members.size === 0) this.protocolType = protocolType
    assert(this.protocolType === protocolType, 'members share the protocol type', { groupId: this.groupId })
    if (member.groupInstanceId !== null) {
      assert(!this.staticMembers.has(member.groupInstanceId), 'an instance id is held by one member')
      this.staticMembers.set(member.groupInstanceId, member.memberId)
    }
    this.leaderId ??= member.memberId
    this.members.set(member.memberId, member)
    this.#countProtocols(member)
    if (member.awaitingJoin !== null) this.#awaitingJoinCount++
    this.pendingJoin.delete(member.memberId)
  }

  /**
   * Removes a member or pending member. If it was the leader, the first remaining member leads. The caller cancels
   * timers.
   */
  remove(memberId: string): void {
    const member = this.members.get(memberId)
    if (member !== undefined) {
      assert(member.awaitingJoin === null && member.awaitingSync === null, 'a parked member is answered first')
      this.members.delete(memberId)
      this.#forgetProtocols(member)
      if (member.groupInstanceId !== null) this.staticMembers.delete(member.groupInstanceId)
    }
    if (this.leaderId === memberId) this.leaderId = firstKey(this.members)
    this.pendingJoin.delete(memberId)
    this.pendingSync()?.delete(memberId)
  }

  /** Updates the member's protocols and timeouts, and parks its JoinGroup (null unparks it). */
  update(member: ClassicMember, change: MemberChange): void {
    this.#forgetProtocols(member)
    member.protocols = change.protocols
    this.#countProtocols(member)
    member.rebalanceTimeoutMs = change.rebalanceTimeoutMs
    member.sessionTimeoutMs = change.sessionTimeoutMs
    this.parkJoin(member, change.awaitingJoin)
  }

  #countProtocols({ protocols }: ClassicMember): void {
    this.#votes.add(protocols)
    this.#unusualBytes += unusualBytes(protocols)
  }

  #forgetProtocols({ protocols }: ClassicMember): void {
    this.#votes.remove(protocols)
    this.#unusualBytes -= unusualBytes(protocols)
  }

  parkJoin(member: ClassicMember, correlation: Correlation<JoinGroupResult> | null): void {
    this.#awaitingJoinCount += Number(correlation !== null) - Number(member.awaitingJoin !== null)
    member.awaitingJoin = correlation
    assert(this.#awaitingJoinCount >= 0, 'as many joins parked as answered')
    assert(this.#awaitingJoinCount <= this.members.size, 'only members park joins')
  }

  /**
   * Gives a static member a new member ID and keeps the rest of its state. The caller must first complete the member's
   * parked requests.
   */
  replaceStatic(instanceId: string, oldMemberId: string, newMemberId: string): ClassicMember {
    const old = this.member(oldMemberId)
    assert(old.awaitingJoin === null && old.awaitingSync === null, 'a replaced member is fenced first')
    assert(this.staticMembers.get(instanceId) === oldMemberId, 'the instance id names the replaced member')
    const member: ClassicMember = { ...old, memberId: newMemberId, session: this.newSession(newMemberId) }
    this.members.delete(oldMemberId)
    this.members.set(newMemberId, member)
    this.staticMembers.set(instanceId, newMemberId)
    if (this.leaderId === oldMemberId) this.leaderId = newMemberId
    if (this.pendingSync()?.delete(oldMemberId)) this.pendingSync()?.add(newMemberId)
    return member
  }

  /** If the leader did not rejoin, elects the first member that did. Returns false if no member rejoined. */
  electJoinedLeader(): boolean {
    if (this.leaderId === null) return false
    if (this.member(this.leaderId).awaitingJoin !== null) return true
    for (const member of this.members.values()) {
      if (member.awaitingJoin === null) continue
      this.leaderId = member.memberId
      return true
    }
    return false
  }

  /**
   * Selects the most preferred protocol among those that all members support. Ties go to the earlier member's choice.
   */
  selectProtocol(): string {
    return this.#votes.select(this.members.values(), this.members.size)
  }

  /** Starts a generation. The state becomes CompletingRebalance if the group has members, and Empty otherwise. */
  startGeneration(wallMs: number): void {
    this.generationId++
    this.inheritedTopicsHash = null
    this.protocolName = this.members.size === 0 ? null : this.selectProtocol()
    this.refreshSubscribedTopics()
    this.transition(
      this.members.size === 0
        ? { kind: 'Empty' }
        : { kind: 'CompletingRebalance', pendingSync: new Set(this.members.keys()) },
      wallMs,
    )
  }

  refreshSubscribedTopics(): void {
    const subscriptions = Array.from(this.members.values(), (member) => this.metadataOf(member))
    this.subscribedTopics = subscribedTopicsOf(this.protocolType, this.protocolName, subscriptions)
  }

  transition(to: ClassicState, wallMs: number | null): void {
    assert(legalSources[to.kind].includes(this.state.kind), 'illegal change of group state', {
      groupId: this.groupId,
      from: this.state.kind,
      to: to.kind,
    })
    this.state = to
    this.stateTimestampMs = wallMs
  }

  pendingSync(): Set<string> | null {
    return this.state.kind === 'CompletingRebalance' || this.state.kind === 'Stable' ? this.state.pendingSync : null
  }

  /** Metadata of the member for the chosen protocol. */
  metadataOf(member: ClassicMember): Buffer {
    return member.protocols.find((protocol) => protocol.name === this.protocolName)?.metadata ?? NO_BYTES
  }
}

const legalSources: Record<ClassicState['kind'], readonly ClassicState['kind'][]> = {
  Empty: ['PreparingRebalance', 'Dead'],
  PreparingRebalance: ['Empty', 'CompletingRebalance', 'Stable'],
  CompletingRebalance: ['PreparingRebalance'],
  Stable: ['CompletingRebalance'],
  Dead: ['Empty', 'PreparingRebalance'],
}

function firstKey(map: ReadonlyMap<string, unknown>): string | null {
  return map.keys().next().value ?? null
}
