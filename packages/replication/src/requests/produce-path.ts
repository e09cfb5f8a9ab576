/** Appends records for clients and coordinators, and waits until the records are durable. */
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import type { AppendEntry, AppendRequest, AppendResult, CurrentLeader } from '../api.ts'
import { accepts, describeFullFollower } from '../core/full-replicas.ts'
import type { LeaderState } from '../core/leader-state.ts'
import { Purgatory } from '../core/purgatory.ts'
import { HeldWrites } from './held-writes.ts'
import { findLed, hasOtherTopicId } from './partition-lookup.ts'
import type { PartitionDirectory } from './partition-lookup.ts'
import type { Partition } from '../partition/partition.ts'
import { PendingRequest } from './pending-request.ts'
import { PurgatoryTimer } from './purgatory-timer.ts'

/**
 * The maximum time to wait for the local sync, regardless of the request timeout. This is also the interval between
 * checks.
 */
const LOCAL_SYNC_MS_MAX = 30_000
const LOCAL_SYNC_CHECK_MS = 20

/** Validation errors from the log. Their responses include the log start offset. */
const byLog: ReadonlySet<number> = new Set([
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.INVALID_TXN_STATE,
])

const NO_RECORD_ERRORS: AppendResult['recordErrors'] = []

type DuplicateError = (log: PartitionLog, offset: Offset, batch: Buffer) => string | null

export class ProducePath {
  readonly purgatory: Purgatory
  readonly #timer: PurgatoryTimer
  readonly #directory: PartitionDirectory
  readonly #scheduler: Scheduler
  readonly #mayBeFencedEarly: () => boolean
  readonly #duplicateError: DuplicateError
  readonly #held: HeldWrites

  constructor(dependencies: {
    readonly directory: PartitionDirectory
    readonly scheduler: Scheduler
    readonly mayBeFencedEarly?: () => boolean
    readonly duplicateError?: DuplicateError
  }) {
    // The per-connection limit on in-flight requests already bounds this purgatory. Rejecting a batch here would
    // reorder records.
    this.purgatory = new Purgatory({ parkedMax: Infinity })
    this.#timer = new PurgatoryTimer(this.purgatory, dependencies)
    this.#directory = dependencies.directory
    this.#scheduler = dependencies.scheduler
    this.#mayBeFencedEarly = dependencies.mayBeFencedEarly ?? (() => false)
    this.#duplicateError = dependencies.duplicateError ?? (() => null)
    this.#held = new HeldWrites({ scheduler: this.#scheduler, mustHold: (partition) => this.#mayBeReplaced(partition) })
  }

  append(request: AppendRequest): Promise<readonly AppendResult[]> {
    const results: AppendResult[] = []
    const startedMs = this.#scheduler.monotonicMs()
    return new Promise((resolve) => {
      const pending: PendingRequest = new PendingRequest(
        { timeoutCode: ErrorCode.REQUEST_TIMED_OUT },
        {
          settle: (index, errorCode, leader) => {
            if (errorCode !== ErrorCode.NONE) results[index] = refusal(errorCode, messageOf(errorCode), leader)
          },
          complete: () => {
            this.purgatory.release(pending)
            resolve(results)
          },
          parkedAgain: () => {
            if (
              this.#isLocallyDurable(request, results) ||
              this.#scheduler.monotonicMs() - startedMs > LOCAL_SYNC_MS_MAX
            )
              return false
            this.#timer.park(pending, LOCAL_SYNC_CHECK_MS)
            return true
          },
        },
      )
      for (const entry of request.entries) {
        results.push(this.#appendEntry(request, entry, results.length, pending, startedMs))
      }
      if (pending.allBegun() === 'waits') this.#timer.park(pending, request.timeoutMs)
      else resolve(results)
    })
  }

  stop(): void {
    this.#timer.stop()
    this.#held.stop()
  }

  /**
   * The request timeout covers only the wait for followers. The same is true in Kafka, where the local append is
   * complete before the wait begins. If a slow local sync caused a timeout, a non-idempotent producer would write a
   * duplicate.
   */
  #isLocallyDurable({ entries }: AppendRequest, results: readonly AppendResult[]): boolean {
    return entries.every(({ topicPartition }, index) => {
      const found = findLed(this.#directory, topicPartition)
      return found.kind === 'error' || found.partition.log.durableEndOffset >= results[index]!.endOffset
    })
  }

  #appendEntry(
    request: AppendRequest,
    entry: AppendEntry,
    index: number,
    pending: PendingRequest,
    nowMs: number,
  ): AppendResult {
    const found = findLed(this.#directory, entry.topicPartition)
    if (found.kind === 'error') return refusal(found.errorCode, null, found.currentLeader)
    const { partition, state } = found
    if (hasOtherTopicId(partition, entry.topicId)) return refusal(ErrorCode.UNKNOWN_TOPIC_ID, null, null)
    const { readOnlyReason } = partition.lineage
    if (readOnlyReason !== null) return refusal(ErrorCode.POLICY_VIOLATION, readOnlyReason, null)
    if (request.origin === 'client' && partition.integrity.isHandingOver) {
      return refusal(
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        'The log of this leader is corrupt; leadership is moving to another in-sync replica.',
        null,
      )
    }
    if (partition.store.awaitsProducers()) {
      return refusal(
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        'This leader is loading the producer state from the bucket; retry. If this persists, see the broker log.',
        null,
      )
    }
    const shortage = spaceRefusal(partition, state, request.origin === 'client' ? 'client' : 'broker')
    if (shortage !== null) return shortage
    if (request.acks === -1 && state.isUnderMinIsr) {
      return refusal(ErrorCode.NOT_ENOUGH_REPLICAS, messageOf(ErrorCode.NOT_ENOUGH_REPLICAS), null)
    }
    return this.#write(request, entry, partition, index, pending, nowMs)
  }

  #write(
    request: AppendRequest,
    entry: AppendEntry,
    partition: Partition,
    index: number,
    pending: PendingRequest,
    nowMs: number,
  ): AppendResult {
    const { origin, transactionVersion } = request
    const outcome = partition.appendAsLeader(entry.records, origin, transactionVersion, entry.checked, nowMs)
    if (outcome.kind === 'refused') {
      const logStartOffset = byLog.has(outcome.errorCode) ? partition.records.startOffset : -1
      return {
        ...refusal(outcome.errorCode, outcome.message, null),
        logStartOffset,
        recordErrors: outcome.recordErrors,
      }
    }
    if (outcome.kind === 'duplicate') {
      const collision = this.#duplicateError(partition.log, outcome.firstOffset, entry.records)
      if (collision !== null) return refusal(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, collision, null)
    }
    const endOffset = outcome.lastOffset + 1
    this.#wait(request.acks, partition, endOffset, index, pending)
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      baseOffset: outcome.firstOffset,
      endOffset,
      logAppendTimeMs: outcome.logAppendTimeMs,
      logStartOffset: partition.records.startOffset,
      recordErrors: NO_RECORD_ERRORS,
      currentLeader: null,
    }
  }

  #wait(acks: -1 | 0 | 1, partition: Partition, endOffset: number, index: number, pending: PendingRequest): void {
    if (acks === 0) return
    if (acks === 1 && this.#mayBeReplaced(partition)) {
      if (partition.highWatermark >= endOffset) return
      this.#held.add(partition, pending.waitFor(index, endOffset))
    } else if (acks === 1) {
      if (partition.log.durableEndOffset >= endOffset) return
      partition.waiters.durable.add(pending.waitFor(index, endOffset))
    } else if (partition.highWatermark < endOffset) {
      partition.waiters.committed.add(pending.waitFor(index, endOffset))
    }
  }

  /**
   * A leader that is replaced truncates the records that only it has stored. Under min ISR nothing is committed, so
   * writes then wait only for a handover, which is short.
   */
  #mayBeReplaced({ registration, leaderState }: Partition): boolean {
    return registration.handover !== undefined || (this.#mayBeFencedEarly() && leaderState?.isUnderMinIsr === false)
  }
}

/** A coordinator takes KAFKA_STORAGE_ERROR for a write of unknown outcome, and would reload its partition. */
function spaceRefusal({ log }: Partition, state: LeaderState, origin: 'client' | 'broker'): AppendResult | null {
  if (!accepts(log.space, origin)) {
    const errorCode = origin === 'client' ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NOT_ENOUGH_REPLICAS
    return refusal(errorCode, log.spaceShortage, null)
  }
  const follower = state.followerWithoutSpace(origin)
  if (follower === null) return null
  const message = `${describeFullFollower(follower)}; the records were not written.`
  return refusal(ErrorCode.NOT_ENOUGH_REPLICAS, message, null)
}

function refusal(errorCode: number, errorMessage: string | null, currentLeader: CurrentLeader | null): AppendResult {
  return {
    errorCode,
    errorMessage,
    baseOffset: -1,
    endOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    recordErrors: NO_RECORD_ERRORS,
    currentLeader,
  }
}

function messageOf(errorCode: number): string | null {
  switch (errorCode) {
    case ErrorCode.NOT_ENOUGH_REPLICAS:
      return 'The ISR is smaller than min.insync.replicas; the records were not written.'
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
      return 'The records were written, but the ISR then shrank below min.insync.replicas.'
    case ErrorCode.REQUEST_TIMED_OUT:
      return 'The records were written, but the replicas did not acknowledge them before the timeout.'
    default:
      return null
  }
}
