/**
 * Handles the corruption or the replaced disk of one replica: what it reports to the controller and to its leader, and
 * when its log is verified, repaired or re-replicated.
 */
import { directoryOf, LOST_DIRECTORY } from '@kavka/controller'
import type { PartitionRegistration } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, Uuid } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import type { FollowOutcome } from './follow-leader.ts'
import { unacknowledged, unacknowledgedCommitted } from '../core/followed-log.ts'
import type { FollowedLog } from '../core/followed-log.ts'
import { LeaderRepair } from './leader-repair.ts'
import { LeaderVerification } from './leader-verification.ts'
import type { VerificationState } from './leader-verification.ts'
import type { PartitionDependencies, PartitionOptions } from './partition-dependencies.ts'
import type { PartitionStatus } from './partition-status.ts'
import type { RecordStore } from '../record-store.ts'
import type { PartitionWaiters } from './partition-waiters.ts'
import type { LeaderPartitionFrame } from '../ports.ts'
import { logReportOf } from './log-report.ts'
import type { LogReport } from './log-report.ts'
import { ReplicaHealth } from './replica-health.ts'

interface HostedReplica extends PartitionStatus {
  readonly hasLog: boolean
  readonly log: PartitionLog
  readonly store: RecordStore
  readonly waiters: PartitionWaiters
  takeOffline(errorCode: number): void
}

export class ReplicaIntegrity<Replica extends HostedReplica> {
  /** The partition epoch in which this replica has verified its log for a reassignment, or -1. */
  verifiedPartitionEpoch = -1
  readonly #replica: Replica
  readonly #localId: NodeId
  readonly #dependencies: PartitionDependencies<Replica>
  readonly #health: ReplicaHealth
  readonly #verification: LeaderVerification
  #repair: LeaderRepair | null = null

  constructor(replica: Replica, options: PartitionOptions, dependencies: PartitionDependencies<Replica>) {
    this.#replica = replica
    this.#localId = options.localId
    this.#dependencies = dependencies
    this.#health = new ReplicaHealth(options.localId, replica.registration, options.isRebuilding)
    this.#verification = new LeaderVerification({
      scheduler: dependencies.scheduler,
      isCurrent: (epoch) => replica.leaderState?.leaderEpoch === epoch,
      settled: () => dependencies.events.verified(replica),
    })
  }

  get isAwaitingResync(): boolean {
    return this.#health.isAwaitingResync
  }

  /**
   * The directory to report to the controller (`LOST_DIRECTORY` for a corrupt log), or null if there is nothing to
   * report.
   */
  get directoryClaim(): Uuid | null {
    const replica = this.#replica
    // An election needs the old directory in the metadata to recognize a replaced disk.
    if (replica.leaderId === null) return null
    const claim = this.#health.claim(replica.registration, this.#followedEpoch())
    // The same request reports a verification.
    const isVerified = this.verifiedPartitionEpoch === replica.registration.partitionEpoch && this.#health.isIntact
    return claim ?? (isVerified ? this.#health.directory : null)
  }

  get logReport(): LogReport {
    const replica = this.#replica
    return logReportOf(
      replica.topicId,
      replica.registration,
      replica.role !== 'offline' && replica.hasLog ? replica.log : null,
      this.#health,
    )
  }

  /**
   * True if this leader cannot validate sequence numbers and another ISR member is about to become leader. Validation
   * is impossible when corruption may hide the latest batches of producers.
   */
  get isHandingOver(): boolean {
    return this.#replica.log.hasProducerGap && this.#replica.isr.length > 1 && this.directoryClaim === LOST_DIRECTORY
  }

  /** The log state that this replica reports to its leader. */
  get announcedLog(): FollowedLog {
    const { log } = this.#replica
    if (this.#health.isAwaitingResync) return unacknowledgedCommitted(log)
    return log.corruption?.found === 'at-start' ? unacknowledged(log) : log
  }

  /**
   * Returns whether this leader can serve the follower. If the follower is about to discard its log, the leader must
   * verify its own first.
   */
  verificationFor(follower: NodeId): VerificationState | 'not-needed' {
    const replica = this.#replica
    const isLost = directoryOf(replica.registration, follower) === LOST_DIRECTORY
    return isLost ? this.#verification.state(replica.log, replica.leaderEpoch) : 'not-needed'
  }

  opened(log: PartitionLog, directory: Uuid | null): void {
    this.#health.opened(log, directory)
  }

  /** See `ReplicaHealth.moved`. */
  movedTo(directory: Uuid): void {
    this.#health.moved(directory)
  }

  follow(registration: PartitionRegistration): void {
    this.#health.follow(registration, this.#followedEpoch())
  }

  /** Truncation is safe, because the leader verifies its own log before it responds to a replica that awaits resync. */
  truncateForResync(frame: LeaderPartitionFrame): FollowOutcome {
    const replica = this.#replica
    this.#dependencies.logger.warn(
      { partition: replica.name, leader: replica.leaderId },
      'Re-replicating a corrupt log from the leader',
    )
    const isOnLeader = frame.errorCode === ErrorCode.NONE && frame.divergingEpoch === null
    const isExpired = replica.log.highWatermark <= Math.max(frame.logStartOffset, replica.log.logStartOffset)
    if (!this.#health.empty(isOnLeader || isExpired ? 'repair' : 'divergence')) {
      replica.takeOffline(ErrorCode.KAFKA_STORAGE_ERROR)
      return 'ignored'
    }
    this.#dependencies.events.emptied(replica)
    return 'truncated'
  }

  reviewRepair(): void {
    const replica = this.#replica
    if (!replica.hasLog || replica.log.corruption === null) return
    const { scheduler, logger, events, readReplica, isRegistered } = this.#dependencies
    const { topicId, partition } = replica
    this.#repair ??= new LeaderRepair(replica.name, {
      scheduler,
      logger,
      soleLog: () => (replica.leaderState !== null && replica.isr.length === 1 ? replica.log : null),
      otherReplicas: () => replica.replicas.filter((id) => id !== this.#localId && isRegistered(id)),
      readReplica: (id, missing) => readReplica(id, { topicId, partition, ...missing }),
      readStore: (missing) => replica.store.batchesFor(missing),
      repaired: () => {
        this.#verification.reset()
        events.verified(replica)
        events.corruptionChanged(replica)
        replica.waiters.wakeFetches()
      },
    })
    this.#repair.review()
  }

  #followedEpoch(): LeaderEpoch | null {
    const { current } = this.#replica
    return current.kind === 'follower' ? (current.state?.leaderEpoch ?? null) : null
  }
}
