/** One replica on this broker: its log, its role and its waiting requests. */
import { assert } from '@kavka/kernel'
import { directoryOf, LOST_DIRECTORY } from '@kavka/controller'
import type { PartitionRegistration } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, Offset, Uuid } from '@kavka/protocol'
import type {
  AppendOrigin,
  CheckedRecords,
  FollowerAppendOutcome,
  LeaderAppendOutcome,
  PartitionLog,
} from '@kavka/storage'
import type { PartitionView } from '../api.ts'
import { FollowerState } from '../core/follower-state.ts'
import { inMaximalIsr } from '../core/isr-state.ts'
import type { IsrProposal, LeaderState, LeaderStep, ProposalAnswer } from '../core/leader-state.ts'
import { applyLeaderFrame } from './follow-leader.ts'
import type { FollowOutcome } from './follow-leader.ts'
import { unacknowledgedCommitted, uncleanEndOffset } from '../core/followed-log.ts'
import type { FollowedLog } from '../core/followed-log.ts'
import { LeaderRepair } from './leader-repair.ts'
import { LeaderVerification } from './leader-verification.ts'
import type { VerificationState } from './leader-verification.ts'
import { leaderStateAt, NO_CHANGE } from './partition-role.ts'
import type { RoleChange } from './partition-role.ts'
import type { PartitionDependencies, PartitionOptions } from './partition-dependencies.ts'
import { PartitionRecords } from './partition-records.ts'
import { PartitionStatus } from './partition-status.ts'
import { RecordStore } from '../record-store.ts'
import { PartitionWaiters } from './partition-waiters.ts'
import type { LeaderPartitionFrame } from '../ports.ts'
import type { NewDirectoryAction } from './legacy-new-disk.ts'
import { logReportOf } from './log-report.ts'
import type { LogReport } from './log-report.ts'
import { ReplicaHealth } from './replica-health.ts'
import { TombstoneGuard } from './tombstone-guard.ts'

export class Partition extends PartitionStatus implements PartitionView {
  readonly waiters = new PartitionWaiters()
  readonly records: PartitionRecords = new PartitionRecords(this)
  /** The partition epoch in which this replica has verified its log for a reassignment, or -1. */
  verifiedPartitionEpoch = -1
  readonly #options: PartitionOptions
  readonly #dependencies: PartitionDependencies<Partition>
  readonly #health: ReplicaHealth
  readonly #verification: LeaderVerification
  readonly #tombstones: TombstoneGuard
  #repair: LeaderRepair | null = null
  #log: PartitionLog | null = null
  #localStore: RecordStore | null = null

  constructor(
    options: PartitionOptions,
    registration: PartitionRegistration,
    dependencies: PartitionDependencies<Partition>,
  ) {
    super(options, registration)
    this.#options = options
    this.#dependencies = dependencies
    this.#health = new ReplicaHealth(options.localId, registration, options.isRebuilding)
    this.#tombstones = new TombstoneGuard({ localId: options.localId, partition: this.name }, dependencies.logger)
    this.#verification = new LeaderVerification({
      scheduler: dependencies.scheduler,
      isCurrent: (epoch) => this.leaderState?.leaderEpoch === epoch,
      settled: () => dependencies.events.verified(this),
    })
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

  /**
   * The directory to report to the controller (`LOST_DIRECTORY` for a corrupt log), or null if there is nothing to
   * report.
   */
  get directoryClaim(): Uuid | null {
    // An election needs the old directory in the metadata to recognize a replaced disk.
    if (this.leaderId === null && this.#dependencies.controllersCompareLogs()) return null
    if (this.newDirectoryAction !== 'tell') return null
    const claim = this.#health.claim(this.registration, this.#followedEpoch())
    // The same request reports a verification.
    const isVerified = this.verifiedPartitionEpoch === this.registration.partitionEpoch && this.#health.isIntact
    return claim ?? (isVerified ? this.#health.directory : null)
  }

  get newDirectoryAction(): NewDirectoryAction {
    if (this.leaderId !== null || this.#dependencies.controllersCompareLogs()) return 'tell'
    return this.#health.newDirectoryAction(this.registration, this.#dependencies)
  }

  get logReport(): LogReport {
    return logReportOf(this.topicId, this.registration, this.role === 'offline' ? null : this.#log, this.#health)
  }

  /**
   * True if this leader cannot validate sequence numbers and another ISR member is about to become leader. Validation
   * is impossible when corruption may hide the latest batches of producers.
   */
  get isHandingOver(): boolean {
    return this.log.hasProducerGap && this.isr.length > 1 && this.directoryClaim === LOST_DIRECTORY
  }

  /** On a leader: the brokers whose replicas prevent the removal of expired tombstones and markers. */
  get tombstoneBlockers(): readonly NodeId[] {
    return this.leaderState === null ? [] : this.#tombstones.blockers(this.log, this.replicas)
  }

  /** The log state that this replica reports to its leader. */
  get announcedLog(): FollowedLog {
    return this.#health.isAwaitingResync ? unacknowledgedCommitted(this.log) : this.log
  }

  /**
   * Returns whether this leader can serve the follower. If the follower is about to discard its log, the leader must
   * verify its own first.
   */
  verificationFor(follower: NodeId): VerificationState | 'not-needed' {
    const isLost = directoryOf(this.registration, follower) === LOST_DIRECTORY
    return isLost ? this.#verification.state(this.log, this.leaderEpoch) : 'not-needed'
  }

  /** On a leader: true if the follower is in the ELR or the last known ELR, or is in the ISR or proposed for it. */
  isElectable(follower: NodeId): boolean {
    const state = this.leaderState
    const { elr, lastKnownElr } = this.registration
    return [...elr, ...lastKnownElr].includes(follower) || (state !== null && inMaximalIsr(state.isrState, follower))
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
    this.#health.opened(log, directory)
    const known = Math.min(checkpointedHighWatermark, log.logEndOffset)
    if (known > log.highWatermark) log.updateHighWatermark(known as Offset)
    log.attachReplica({
      isLeader: () => this.leaderState !== null,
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
      this.#reviewRepair()
    })
  }

  /** See `ReplicaHealth.moved`. */
  movedTo(directory: Uuid): void {
    this.#health.moved(directory)
  }

  /** Applies a partition registration. Stale or repeated metadata does not undo newer state. */
  follow(registration: PartitionRegistration): RoleChange {
    this.setRegistration(registration)
    this.#health.follow(registration, this.#followedEpoch())
    if (this.current.kind === 'offline') {
      if (!this.#health.isAwaitingResync) return NO_CHANGE
      this.setRole({ kind: 'follower', state: null })
    }
    if (registration.leader !== this.#options.localId) return this.#followLeader(registration)
    const change = this.#lead(registration)
    this.#reviewRepair()
    return change
  }

  /** Called if the log failed or could not be opened, or the replica is removed from this broker. */
  takeOffline(errorCode: number): RoleChange {
    const resigned = this.leaderState?.leaderEpoch ?? null
    this.setRole({ kind: 'offline', errorCode })
    this.#failAll(errorCode)
    return { elected: null, resigned }
  }

  /** Appends records from a client or coordinator. The caller has checked that this replica is the leader. */
  appendAsLeader(
    records: Buffer,
    origin: AppendOrigin,
    transactionVersion = 0,
    checked?: CheckedRecords,
  ): LeaderAppendOutcome {
    const state = this.leaderState
    assert(state !== null, 'append at a replica that does not lead', { partition: this.name })
    const outcome = this.log.appendAsLeader(records, state.leaderEpoch, origin, transactionVersion, checked)
    if (outcome.kind !== 'appended') return outcome
    this.#appended(state)
    return outcome
  }

  appendCopied(batches: Buffer): FollowerAppendOutcome {
    const state = this.leaderState
    assert(state !== null, 'append at a replica that does not lead', { partition: this.name })
    const outcome = this.log.appendAsFollower(batches, state.leaderEpoch, 'cached')
    if (outcome.kind !== 'appended') return outcome
    this.#appended(state)
    return outcome
  }

  #appended(state: LeaderState): void {
    state.appended(this.log.logEndOffset, this.#nowMs())
    this.waiters.notifyData()
    this.#dependencies.events.appended(this)
  }

  /** The follower's position must have been validated in this leader epoch. */
  acknowledged(
    follower: NodeId,
    position: { readonly durableEndOffset: number; readonly logStartOffset: number; readonly brokerEpoch: number },
    nowMs = this.#nowMs(),
  ): void {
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
      if (this.#health.isAwaitingResync) return this.#truncateForResync(frame)
      if (this.log.corruption !== null) this.log.repair?.forgetMissingTail()
    }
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

  /** Truncation is safe, because the leader verifies its own log before it responds to a replica that awaits resync. */
  #truncateForResync(frame: LeaderPartitionFrame): FollowOutcome {
    this.#dependencies.logger.warn(
      { partition: this.name, leader: this.leaderId },
      'Re-replicating a corrupt log from the leader',
    )
    const isOnLeader = frame.errorCode === ErrorCode.NONE && frame.divergingEpoch === null
    const isExpired = this.log.highWatermark <= Math.max(frame.logStartOffset, this.log.logStartOffset)
    if (!this.#health.empty(isOnLeader || isExpired ? 'repair' : 'divergence')) {
      this.takeOffline(ErrorCode.KAFKA_STORAGE_ERROR)
      return 'ignored'
    }
    this.#dependencies.events.emptied(this)
    return 'restarted'
  }

  #reviewRepair(): void {
    if (this.#log === null || this.#log.corruption === null) return
    const { scheduler, logger, events, readReplica, isRegistered } = this.#dependencies
    const { topicId, partition } = this
    this.#repair ??= new LeaderRepair(this.name, {
      scheduler,
      logger,
      soleLog: () => (this.leaderState !== null && this.isr.length === 1 ? this.log : null),
      otherReplicas: () => this.replicas.filter((id) => id !== this.#options.localId && isRegistered(id)),
      readReplica: (replica, missing) => readReplica(replica, { topicId, partition, ...missing }),
      readStore: (missing) => this.store.batchesFor(missing),
      repaired: () => {
        this.#verification.reset()
        events.verified(this)
        events.corruptionChanged(this)
        this.waiters.wakeFetches()
      },
    })
    this.#repair.review()
  }

  #followedEpoch(): LeaderEpoch | null {
    return this.current.kind === 'follower' ? (this.current.state?.leaderEpoch ?? null) : null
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
