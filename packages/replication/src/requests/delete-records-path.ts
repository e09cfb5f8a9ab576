/**
 * Handles DeleteRecords. Raises the log start offset of partitions that this broker leads, and waits until the new
 * offset is durable on every live replica. The `RecordStore` can add a step before that.
 */
import type { Scheduler } from '@kavka/kernel'
import { ErrorCode, offset } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { Purgatory } from '../core/purgatory.ts'
import type { LeaderState } from '../core/leader-state.ts'
import { findLed } from './partition-lookup.ts'
import type { PartitionDirectory } from './partition-lookup.ts'
import type { Partition } from '../partition/partition.ts'
import { PendingRequest } from './pending-request.ts'
import { PurgatoryTimer } from './purgatory-timer.ts'

export interface DeleteRecordsEntry {
  readonly topicPartition: TopicPartition
  /** -1 means the high watermark. */
  readonly offset: number
}

export interface DeleteRecordsResult {
  readonly errorCode: number
  /** The smallest log start offset of the live replicas, or -1 on error. */
  readonly lowWatermark: number
}

/** `errorCode` is the result of the step in the store. */
type LocalEntry = DeleteRecordsEntry & { readonly errorCode?: number }

type Deletion =
  | { readonly kind: 'deleted'; readonly errorCode: number; readonly partition: Partition; readonly offset: number }
  | { readonly kind: 'refused'; readonly errorCode: number }

export class DeleteRecordsPath {
  readonly purgatory: Purgatory
  readonly #timer: PurgatoryTimer
  readonly #directory: PartitionDirectory
  readonly #scheduler: Scheduler

  constructor(
    options: { readonly parkedMax: number },
    dependencies: { readonly directory: PartitionDirectory; readonly scheduler: Scheduler },
  ) {
    this.purgatory = new Purgatory(options)
    this.#timer = new PurgatoryTimer(this.purgatory, dependencies)
    this.#directory = dependencies.directory
    this.#scheduler = dependencies.scheduler
  }

  async delete(entries: readonly DeleteRecordsEntry[], timeoutMs: number): Promise<readonly DeleteRecordsResult[]> {
    const steps = entries.map((entry) => this.#deleteInStore(entry, timeoutMs))
    if (steps.every((step) => step === null)) return this.#deleteLocally(entries, timeoutMs)
    const startedMs = this.#scheduler.monotonicMs()
    const remaining = await Promise.all(steps.map((step, index) => step ?? Promise.resolve(entries[index]!)))
    return this.#deleteLocally(remaining, Math.max(0, timeoutMs - (this.#scheduler.monotonicMs() - startedMs)))
  }

  /** Returns null if the store needs no step, or if the local step refuses the entry. */
  #deleteInStore(entry: DeleteRecordsEntry, timeoutMs: number): Promise<LocalEntry> | null {
    const found = findLed(this.#directory, entry.topicPartition)
    if (found.kind === 'error' || problemWith(found.partition, found.state, entry.offset) !== null) return null
    const offset = entry.offset === -1 ? found.state.highWatermark : entry.offset
    const step = found.partition.store.raiseStartOffset(offset, timeoutMs)
    return step?.then((errorCode) => ({ ...entry, offset, errorCode })) ?? null
  }

  async #deleteLocally(entries: readonly LocalEntry[], timeoutMs: number): Promise<readonly DeleteRecordsResult[]> {
    const results: DeleteRecordsResult[] = []
    const waiting: (Partition | null)[] = []
    const replicated = new Promise<void>((resolve) => {
      const pending: PendingRequest = new PendingRequest(
        { timeoutCode: ErrorCode.REQUEST_TIMED_OUT },
        {
          settle: (index, errorCode) => {
            results[index] = { errorCode, lowWatermark: lowWatermarkFor(waiting[index]!, errorCode) }
          },
          complete: () => {
            this.purgatory.release(pending)
            resolve()
          },
        },
      )
      for (const entry of entries) {
        const outcome = this.#deleteEntry(entry)
        waiting.push(outcome.kind === 'deleted' ? outcome.partition : null)
        const { errorCode } = outcome
        results.push({
          errorCode,
          lowWatermark: outcome.kind === 'deleted' ? lowWatermarkFor(outcome.partition, errorCode) : -1,
        })
        if (outcome.kind === 'deleted' && outcome.partition.lowWatermark < outcome.offset) {
          const waiter = pending.waitFor(results.length - 1, outcome.offset)
          outcome.partition.waiters.deleted.add(waiter)
        }
      }
      if (pending.allBegun() === 'settled') resolve()
      else if (this.purgatory.isFull) pending.expire()
      else this.#timer.park(pending, timeoutMs)
    })
    const [isDurable] = await Promise.all([
      Promise.all(waiting.map(async (partition) => (await partition?.log.syncLogStartOffset()) ?? true)),
      replicated,
    ])
    return results.map((result, index) =>
      isDurable[index] === true ? result : { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, lowWatermark: -1 },
    )
  }

  stop(): void {
    this.#timer.stop()
  }

  #deleteEntry(entry: LocalEntry): Deletion {
    if (entry.errorCode !== undefined && entry.errorCode !== ErrorCode.NONE) return refusal(entry.errorCode)
    const found = findLed(this.#directory, entry.topicPartition)
    if (found.kind === 'error') return refusal(found.errorCode)
    const { partition, state } = found
    const problem = problemWith(partition, state, entry.offset)
    if (problem !== null) return refusal(problem)
    const target = entry.offset === -1 ? state.highWatermark : offset(entry.offset)
    partition.deleteRecordsBefore(target)
    return { kind: 'deleted', errorCode: ErrorCode.NONE, partition, offset: target }
  }
}

function problemWith(partition: Partition, state: LeaderState, wanted: number): number | null {
  if (partition.lineage.access === 'read-only') return ErrorCode.POLICY_VIOLATION
  const { cleanupPolicy } = partition.log.config
  // An empty cleanup policy retains everything, so DeleteRecords must be allowed to free space.
  if (cleanupPolicy.includes('compact') && !cleanupPolicy.includes('delete')) return ErrorCode.POLICY_VIOLATION
  if (wanted < -1 || wanted > state.highWatermark) return ErrorCode.OFFSET_OUT_OF_RANGE
  return null
}

/** A timed-out request still reports the low watermark that was reached. */
function lowWatermarkFor(partition: Partition, errorCode: number): number {
  if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.REQUEST_TIMED_OUT) return -1
  return Math.min(partition.lowWatermark, partition.records.startOffset)
}

function refusal(errorCode: number): Deletion {
  return { kind: 'refused', errorCode }
}
