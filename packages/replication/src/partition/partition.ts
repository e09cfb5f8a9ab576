/** One replica on this broker: its log, its role and its waiting requests. */
import { assert } from '@kavka/kernel'
import type { PartitionRegistration } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, Offset, Uuid } from '@kavka/protocol'
import type {
  AppendOrigin,
  CheckedRecords,
  FollowerAppendOutcome,
  LeaderAppendOutcome,
  PartitionLog,
} from '@kavka/storage'
import type { PartitionView } from '../api.ts'
import { FollowerState } from '../core/follower-state.ts'
import { describeFullFollower } from '../core/full-replicas.ts'
import { inMaximalIsr } from '../core/isr-state.ts'
import type { AcknowledgedPosition, LeaderState } from '../core/leader-state.ts'
import type { IsrProposal, LeaderStep, ProposalAnswer } from '../core/leader-step.ts'
import { applyLeaderFrame } from './follow-leader.ts'
import type { FollowOutcome } from './follow-leader.ts'
import { uncleanEndOffset } from '../core/followed-log.ts'
import { leaderStateAt, NO_CHANGE } from './partition-role.ts'
import type { RoleChange } from './partition-role.ts'
import type { PartitionDependencies, PartitionOptions } from './partition-dependencies.ts'
import { PartitionRecords } from './partition-records.ts'
import { PartitionStatus } from './partition-status.ts'
import { RecordStore } from '../record-store.ts'
import { PartitionWaiters } from './partition-waiters.ts'
import type { LeaderPartitionFrame } from '../ports.ts'
import { ReplicaIntegrity } from './replica-integrity.ts'
import { TombstoneGuard } from './tombstone-guard.ts'

export class Partition extends PartitionStatus implements PartitionView {
  readonly waiters = new PartitionWaiters()
  readonly records: PartitionRecords = new PartitionRecords(this)
  readonly integrity: ReplicaIntegrity<Partition>
  readonly #options: PartitionOptions
  readonly #dependencies: PartitionDependencies<Partition>
  readonly #tombstones: TombstoneGuard
  #log: PartitionLog | null = null
  #localStore: RecordStore | null = null
  #isStandingBy = false

  constructor(
    options: PartitionOptions,
    registration: PartitionRegistration,
    dependencies: PartitionDependencies<Partition>,
  ) {
    super(options, registration)
    this.#options = options
    this.#dependencies = dependencies
    this.integrity = new ReplicaIntegrity<Partition>(this, options, dependencies)
    this.#tombstones = new TombstoneGuard({ localId: options.localId, partition: this.name }, dependencies.logger)
  }

  /** True from `standBy` until the next `follow`. The replica serves no reads, because its log awaits a rewind. */
  get isStandingBy(): boolean {
    return this.#isStandingBy
  }

  get hasLog(): boolean {
    return this.#log !== null
  }

  /** Only for partitions that are not offline. */
  get log(): PartitionLog {
    assert(this.#log !== null, 'an offline partition has no log', { partition: this.name })
    return this.#log
  }

  get store(): RecordStore {
    return this.#dependencies.storeOf?.(this) ?? (this.#localStore ??= new RecordStore(this.log))
  }

  get highWatermark(): Offset {
    return this.leaderState?.highWatermark ?? this.log.highWatermark
  }

  /** On a leader: the brokers whose replicas prevent the removal of expired tombstones and markers. */
  get tombstoneBlockers(): readonly NodeId[] {
    return this.leaderState === null ? [] : this.#tombstones.blockers(this.log, this.replicas)
  }

  /** On a leader: true if the follower is in the ELR or the last known ELR, or is in the ISR or proposed for it. */
  isElectable(follower: NodeId): boolean {
    const state = this.leaderState
    const { elr, lastKnownElr } = this.registration
    return [...elr, ...lastKnownElr].includes(follower) || (state !== null && inMaximalIsr(state.isrState, follower))
  }

  /** A throttle only limits the copy of a backlog. It must report each pause with `followerPaused`. */
  isExemptFromThrottle(follower: NodeId): boolean {
    const state = this.leaderState
    if (state === null) return this.hasBeenInIsr || this.hasReachedLeaderEnd
    const progress = state.follower(follower)
    if (progress === null) return false
    const isDemoted = this.#dependencies.isDemoted(follower) && !this.registration.addingReplicas.includes(follower)
    return isDemoted || progress.backlog === 'copied' || inMaximalIsr(state.isrState, follower)
  }

  /** Returns the offset up to which consumers can read at this isolation level. */
  visibleEnd(isolation: 'read_uncommitted' | 'read_committed'): number {
    const highWatermark = this.highWatermark
    return isolation === 'read_committed' ? Math.min(this.log.lastStableOffset, highWatermark) : highWatermark
  }

  /** `directory`: the id of the log directory that holds the log. */
  openLog(log: PartitionLog, checkpointedHighWatermark: number, directory: Uuid | null): void {
    assert(this.#log === null, 'opened twice', { partition: this.name })
    this.#log = log
    this.#dependencies.lineageRules.prepareLog(this, { kind: 'opened' })
    this.integrity.opened(log, directory)
    const known = Math.min(checkpointedHighWatermark, log.logEndOffset)
    if (known > log.highWatermark) log.updateHighWatermark(known as Offset)
    log.attachReplica({
      isLeader: () => this.leaderState !== null,
      hasFullFollower: () =>
        this.leaderState?.shortFollowers.some((one) => one.connected && one.durableEnd > log.logStartOffset) === true,
      onRetention: () => this.waiters.notifyProgress(),
      uncleanEndOffset: () => uncleanEndOffset(log, this.registration.uncleanEpoch),
    })
    log.onDurable(() => this.#madeDurable())
    log.cleaner.onCleaned(() =>
      this.role === 'follower' ? this.#dependencies.events.acknowledge(this) : this.reviewTombstones(),
    )
    log.onFailed((cause) => this.#dependencies.events.failed(this, cause))
    log.onCorrupt(() => {
      this.#dependencies.events.corruptionChanged(this)
      this.integrity.reviewRepair()
    })
  }

  /** Applies a partition registration. Stale or repeated metadata does not undo newer state. */
  follow(registration: PartitionRegistration): RoleChange {
    const wasHandingOver = this.registration.handover !== undefined
    this.#isStandingBy = false
    this.setRegistration(registration)
    if (wasHandingOver && registration.handover === undefined) this.#dependencies.events.handoverChanged(this)
    this.integrity.follow(registration)
    if (this.current.kind === 'offline') {
      if (!this.integrity.isAwaitingResync) return NO_CHANGE
      this.setRole({ kind: 'follower', state: null })
    }
    if (registration.leader !== this.#options.localId) return this.#followLeader(registration)
    if (this.log.awaitsRecovery === true) return this.takeOffline(ErrorCode.KAFKA_STORAGE_ERROR)
    const change = this.#lead(registration)
    this.integrity.reviewRepair()
    return change
  }

  /** Ends the role in the current leader epoch. The next call of `follow` starts a new one. */
  standBy(): RoleChange {
    this.#isStandingBy = true
    if (this.role === 'offline') return NO_CHANGE
    const resigned = this.leaderState?.leaderEpoch ?? null
    this.setRole({ kind: 'follower', state: null })
    this.waiters.failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER, null)
    return { elected: null, resigned }
  }

  /** Called if the log failed or could not be opened, or the replica is removed from this broker. */
  takeOffline(errorCode: number): RoleChange {
    const resigned = this.leaderState?.leaderEpoch ?? null
    this.setRole({ kind: 'offline', errorCode })
    this.#failAll(errorCode)
    if (this.registration.handover !== undefined) this.#dependencies.events.handoverChanged(this)
    return { elected: null, resigned }
  }

  /** Appends records from a client or coordinator. The caller has checked that this replica is the leader. */
  appendAsLeader(
    records: Buffer,
    origin: AppendOrigin,
    transactionVersion = 0,
    checked?: CheckedRecords,
    nowMs = this.#nowMs(),
  ): LeaderAppendOutcome {
    const state = this.leaderState
    assert(state !== null, 'append at a replica that does not lead', { partition: this.name })
    const outcome = this.log.appendAsLeader(records, state.leaderEpoch, origin, transactionVersion, checked)
    if (outcome.kind !== 'appended') return outcome
    this.#appended(state, nowMs)
    return outcome
  }

  get spaceShortage(): string | null {
    const follower = this.leaderState?.followerWithoutSpace('client') ?? null
    return this.log.spaceShortage ?? (follower === null ? null : describeFullFollower(follower))
  }

  appendCopied(batches: Buffer): FollowerAppendOutcome {
    const state = this.leaderState
    assert(state !== null, 'append at a replica that does not lead', { partition: this.name })
    const outcome = this.log.appendAsFollower(batches, state.leaderEpoch, 'cached')
    if (outcome.kind !== 'appended') return outcome
    this.#appended(state, this.#nowMs())
    return outcome
  }

  #appended(state: LeaderState, nowMs: number): void {
    state.appended(this.log.logEndOffset, nowMs)
    this.waiters.notifyData()
    this.#dependencies.events.appended(this)
  }

  /** The follower's position must have been validated in this leader epoch. */
  acknowledged(follower: NodeId, position: AcknowledgedPosition, nowMs = this.#nowMs()): void {
    const state = this.leaderState
    if (state === null) return
    this.#take(state.acknowledged(follower, position, nowMs))
    this.#completeDeletions()
  }

  followerConnected(follower: NodeId): void {
    this.leaderState?.connected(follower)
    // The follower may have reconnected with a different log.
    this.followerCleaned(follower, 0)
  }

  followerCleaned(follower: NodeId, cleanedEndOffset: number): void {
    if (this.#tombstones.report(follower, cleanedEndOffset)) this.reviewTombstones()
  }

  followerDisconnected(follower: NodeId): void {
    this.leaderState?.disconnected(follower, this.#nowMs())
  }

  followerPaused(follower: NodeId): void {
    const state = this.leaderState
    if (state !== null) this.#take(state.paused(follower, this.#nowMs()))
  }

  /** Called periodically and after changes in eligibility, configuration or liveness. */
  reviewIsr(): void {
    const state = this.leaderState
    if (state === null) return
    this.#take(state.checkIsr(this.#nowMs()))
    this.#failWaitersUnderMinIsr(state)
    this.#completeDeletions()
  }

  /** Handles the controller's response to an ISR proposal. */
  proposalAnswered(proposal: IsrProposal, answer: ProposalAnswer): 'committed' | 'reverted' | 'settled' | 'retry' {
    const state = this.leaderState
    if (state === null) return 'settled'
    const outcome = state.answered(proposal, answer, this.#nowMs())
    switch (outcome.kind) {
      case 'committed':
        this.#take(outcome.step)
        this.#failWaitersUnderMinIsr(state)
        return 'committed'
      case 'reverted':
      case 'retry':
        return outcome.kind
      case 'await-metadata':
      case 'superseded':
        return 'settled'
    }
  }

  isOpenProposal(proposal: IsrProposal): boolean {
    return this.leaderState?.pendingProposal === proposal
  }

  /** Called by the fetcher with this partition's part of a leader frame. */
  applyLeaderFrame(frame: LeaderPartitionFrame): FollowOutcome {
    const current = this.current
    if (current.kind !== 'follower' || current.state === null) return 'ignored'
    if (current.state.isAnswer(frame)) {
      if (this.integrity.isAwaitingResync) return this.integrity.truncateForResync(frame)
      if (this.log.corruption !== null) this.log.repair?.forgetMissingTail()
    }
    if (!this.hasBeenInIsr && frame.records.length > 0) this.#dependencies.events.receivedBacklog(this)
    const before = this.log.highWatermark
    const outcome = applyLeaderFrame(frame, current.state, this.log, {
      logger: this.#dependencies.logger,
      tombstones: this.#tombstones,
      store: this.store,
      isLeaderComplete: this.lineage.access !== 'read-only',
    })
    if (this.log.highWatermark !== before) this.waiters.wakeFetches()
    return outcome
  }

  /** A follower reports only a durable log start offset, and a leader can become a follower at any time. */
  deleteRecordsBefore(offset: Offset): void {
    if (!this.log.advanceLogStartOffset(offset)) return
    this.waiters.notifyProgress()
    void this.log.syncLogStartOffset().then(() => this.#dependencies.events.acknowledge(this))
  }

  recordsLoaded(): void {
    this.waiters.wakeFetches()
  }

  /** The smallest log start offset of all live replicas. */
  get lowWatermark(): number {
    let low: number = this.log.logStartOffset
    for (const follower of this.leaderState?.followers() ?? []) {
      if (this.#dependencies.isAlive(follower.id)) low = Math.min(low, follower.logStart)
    }
    return low
  }

  #lead(registration: PartitionRegistration): RoleChange {
    const current = this.leaderState
    if (current !== null && current.leaderEpoch === registration.leaderEpoch) {
      this.#take(current.registrationChanged(registration, this.#nowMs()))
      this.#failWaitersUnderMinIsr(current)
      this.reviewTombstones()
      return NO_CHANGE
    }
    this.#becomeLeader(registration)
    return { elected: registration.leaderEpoch, resigned: null }
  }

  #becomeLeader(registration: PartitionRegistration): void {
    const log = this.log
    this.#dependencies.lineageRules.prepareLog(this, { kind: 'elected' })
    log.assignEpochStart(registration.leaderEpoch)
    log.repair?.skipMissingTail(registration.leaderEpoch)
    this.store.elected()
    this.#dependencies.lineageRules.prepareLog(this, { kind: 'leading' })
    const { localId, lagMsMax } = this.#options
    const state = leaderStateAt(
      { localId, lagMsMax, nowMs: this.#nowMs(), log },
      () => this.registration,
      this.#dependencies,
    )
    this.setRole({ kind: 'leader', state })
    // A partition that has become read-only gives the offsets of pending writes to copied records.
    if (this.lineage.access === 'read-only') this.#failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    else if (registration.leaderRecovery === 'recovering') log.cleaner.electedUnclean()
    else log.cleaner.caughtUp()
    this.#tombstones.reset()
    this.reviewTombstones()
    this.#take(state.checkIsr(this.#nowMs()))
    this.waiters.wakeFetches()
  }

  #followLeader(registration: PartitionRegistration): RoleChange {
    const resigned = this.leaderState?.leaderEpoch ?? null
    const known = this.current.kind === 'follower' ? this.current.state : null
    const isSameLeader = known?.leaderId === registration.leader && known?.leaderEpoch === registration.leaderEpoch
    if (!isSameLeader) {
      const { leader, leaderEpoch } = registration
      this.setRole({ kind: 'follower', state: leader === null ? null : new FollowerState(leader, leaderEpoch) })
      this.#failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    }
    return { elected: null, resigned }
  }

  reviewTombstones(): void {
    if (this.leaderState === null) return
    const { cleanedByAllOffset } = this.log.cleaner
    this.#tombstones.review(this.log, this.replicas, this.#dependencies.tombstoneHold?.(this))
    if (this.log.cleaner.cleanedByAllOffset !== cleanedByAllOffset) this.waiters.notifyProgress()
  }

  #madeDurable(): void {
    const current = this.current
    if (current.kind === 'offline') return
    if (current.kind === 'follower') return this.#dependencies.events.acknowledge(this)
    const durableEnd = this.log.durableEndOffset
    this.waiters.madeDurable(durableEnd)
    this.#take(current.state.madeDurable(durableEnd, this.#nowMs()))
  }

  #take(step: LeaderStep): void {
    if (step.highWatermark !== null) this.#committed(step.highWatermark)
    if (step.proposal !== null) this.#dependencies.events.proposed(this, step.proposal)
    if (this.registration.handover !== undefined) this.#dependencies.events.handoverChanged(this)
    // Any step can make the ISR need a follower whose records were withheld.
    if (this.leaderState !== null && this.leaderState.shortFollowers.length > 0) this.waiters.notifyData()
  }

  #committed(highWatermark: Offset): void {
    this.log.updateHighWatermark(highWatermark)
    const errorCode = this.leaderState?.hasEnoughReplicas === true ? ErrorCode.NONE : AFTER_APPEND
    this.waiters.highWatermarkMoved(highWatermark, errorCode)
  }

  /** The high watermark does not advance under min ISR, so waiting requests fail immediately. */
  #failWaitersUnderMinIsr(state: LeaderState): void {
    if (state.isUnderMinIsr) this.waiters.failCommitWaiters(AFTER_APPEND)
  }

  /** Computing the low watermark visits every follower, so it is skipped if no request is waiting. */
  #completeDeletions(): void {
    if (this.waiters.deleted.length > 0) this.waiters.lowWatermarkMoved(this.lowWatermark)
  }

  #failAll(errorCode: number): void {
    const leader = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER ? this.currentLeader : null
    this.waiters.failAll(errorCode, leader)
  }

  #nowMs(): number {
    return this.#dependencies.scheduler.monotonicMs()
  }
}

const AFTER_APPEND = ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
