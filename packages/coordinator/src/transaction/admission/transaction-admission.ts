/**
 * Prevents hanging transactions by rejecting records for partitions that are not in the producer's transaction. No
 * marker would ever be written for such records, so they would block the last stable offset (LSO).
 */
import { exponentialBackoffMs, runInline, sleep, TimeSlicer } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import {
  batchBaseSequence,
  batchIsTransactional,
  batchProducerEpoch,
  batchProducerId,
  ErrorCode,
} from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { PartitionVerifier } from './partition-verifier.ts'
import { RejectedBatches } from './rejected-batches.ts'

export interface TransactionAdmissionOptions {
  /** `transaction.partition.verification.enable`. If false, writes of older clients are not verified. */
  verifies(): boolean
  /**
   * The maximum retry backoff while the producer's previous transaction is ending or while another partition is being
   * added.
   */
  readonly retryMs: number
  /** The total time allowed for those retries. */
  readonly retryMsMax: number
}

/** The initial backoff, which doubles. Both conditions usually clear within milliseconds. */
const FIRST_PAUSE_MS = 1

export interface TransactionAdmissionDependencies {
  readonly questions: PartitionVerifier
  readonly replicas: ReplicaManager
  readonly scheduler: Scheduler
}

export interface TransactionalWrite {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly topicPartition: TopicPartition
  /** For newer clients, the leader adds the partition. Older clients add it themselves. */
  readonly intent: 'add' | 'verify'
  /** Null if the batch has no sequence number. */
  readonly firstSequence: number | null
}

interface MarkerCounter {
  count: number
  watching: number
}

export class TransactionAdmission {
  readonly #options: TransactionAdmissionOptions
  readonly #deps: TransactionAdmissionDependencies
  /** The last waiting write of each connection and partition. Later writes queue behind it. */
  readonly #lastWaiting = new Map<string, Promise<void>>()
  /** Counts the markers written for each producer and partition while a verification is in progress. */
  readonly #markerCounters = new Map<string, MarkerCounter>()
  /** Markers that a group coordinator has accepted but may not have appended yet. */
  readonly #markersInFlight = new Map<string, number>()
  readonly #rejectedBatches = new RejectedBatches()

  constructor(options: TransactionAdmissionOptions, deps: TransactionAdmissionDependencies) {
    this.#options = options
    this.#deps = deps
  }

  /** Whether no write is waiting. Non-transactional writes can then bypass admission. */
  get isIdle(): boolean {
    return this.#lastWaiting.size === 0
  }

  /**
   * Calls `append` with NONE or an error code. The call is immediate if no verification is needed and no earlier write
   * of this connection to the partition is waiting. `write` is null for non-transactional records.
   */
  enter(
    connectionId: string,
    topicPartition: TopicPartition,
    write: TransactionalWrite | null,
    append: (errorCode: number) => void,
  ): void {
    const key = `${connectionId} ${topicPartition.topic}-${topicPartition.partition}`
    const before = this.#lastWaiting.get(key)
    if (before === undefined && (write === null || this.isKnown(write))) {
      append(ErrorCode.NONE)
      return
    }
    const batch = (before ?? Promise.resolve()).then(() =>
      write === null ? append(ErrorCode.NONE) : this.admit<void>(write, append),
    )
    const settled = batch.then(() => {
      if (this.#lastWaiting.get(key) === settled) this.#lastWaiting.delete(key)
    })
    this.#lastWaiting.set(key, settled)
  }

  /** Whether verification can be skipped, usually because the partition already has records of this transaction. */
  isKnown({ topicPartition, producerId, producerEpoch, intent }: TransactionalWrite): boolean {
    if (intent === 'verify' && !this.#options.verifies()) return true
    if (this.#markersInFlight.size > 0 && this.#markersInFlight.has(producerKey(topicPartition, producerId)))
      return false
    const view = this.#deps.replicas.partition(topicPartition)
    // On a non-leader, the append fails anyway.
    return view === null || view.role !== 'leader' || view.log.hasOpenTransaction(producerId, producerEpoch)
  }

  #knowsProducer({ topicPartition, producerId }: TransactionalWrite): boolean {
    return this.#deps.replicas.partition(topicPartition)?.log.knowsProducer(producerId) === true
  }

  /**
   * Verifies the write and calls `carryOut` with the result while the result is still valid. If the append is deferred,
   * check `isStillAdmitted` before appending. That function returns false once a marker of the producer has been
   * written.
   */
  async admit<Answer>(
    write: TransactionalWrite,
    carryOut: (errorCode: number, isStillAdmitted: () => boolean) => Answer | Promise<Answer>,
  ): Promise<Answer> {
    const key = producerKey(write.topicPartition, write.producerId)
    const counter = this.#markerCounters.get(key) ?? { count: 0, watching: 0 }
    this.#markerCounters.set(key, counter)
    counter.watching++
    try {
      for (;;) {
        const { errorCode, count } = await this.#answerFor(write, counter)
        if (counter.count !== count) continue
        const finish = () => this.#carryOut(write, errorCode, (code) => carryOut(code, () => counter.count === count))
        // One response of the coordinator can admit thousands of partitions, and each append can roll a segment.
        const inline = runInline(this.#deps.scheduler, () => ({ answer: finish() }))
        if (inline !== null) return await inline.answer
        const leadership = this.#leadershipOf(write.topicPartition)
        await new TimeSlicer(this.#deps.scheduler).next('urgent')
        if (counter.count === count && this.#leadershipOf(write.topicPartition) === leadership) return await finish()
      }
    } finally {
      counter.watching--
      if (counter.watching === 0) this.#markerCounters.delete(key)
    }
  }

  #carryOut<Answer>(write: TransactionalWrite, errorCode: number, carryOut: (errorCode: number) => Answer): Answer {
    const { topicPartition, producerId } = write
    const leadership = `${producerKey(topicPartition, producerId)} ${this.#leaderEpochOf(topicPartition)}`
    const nowMs = this.#deps.scheduler.monotonicMs()
    // A partition that knows the producer checks sequences itself, and a late duplicate must not block later batches.
    const isNew = !this.#knowsProducer(write)
    const resultCode = isNew ? this.#rejectedBatches.answerTo(leadership, write, errorCode, nowMs) : errorCode
    const answer = carryOut(resultCode)
    // The append failed, for example with NOT_ENOUGH_REPLICAS.
    if (isNew && resultCode === ErrorCode.NONE && !this.isKnown(write))
      this.#rejectedBatches.note(leadership, write, nowMs)
    return answer
  }

  /** The returned `count` is the marker count for which the result is valid. */
  async #answerFor(
    write: TransactionalWrite,
    counter: MarkerCounter,
  ): Promise<{ readonly errorCode: number; readonly count: number }> {
    const { scheduler } = this.#deps
    const { retryMs, retryMsMax } = this.#options
    const startedMs = scheduler.monotonicMs()
    for (let attempt = 0; ; attempt++) {
      const pauseMs = exponentialBackoffMs(attempt, FIRST_PAUSE_MS, retryMs)
      if (this.isKnown(write)) return { errorCode: ErrorCode.NONE, count: counter.count }
      const answer = await this.#askUndisturbed(write, counter)
      const waitedMs = scheduler.monotonicMs() - startedMs
      if (answer.errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS || write.intent === 'verify' || waitedMs >= retryMsMax)
        return answer
      await sleep(scheduler, pauseMs)
    }
  }

  /** Call for every appended marker. It invalidates earlier verifications. */
  markerWritten(topicPartition: TopicPartition, producerId: number): void {
    if (this.#markerCounters.size === 0) return
    const counter = this.#markerCounters.get(producerKey(topicPartition, producerId))
    if (counter !== undefined) counter.count++
  }

  /**
   * Like `markerWritten`, but for a marker that is still queued. New writes would be appended after that marker. Call
   * the returned function when the marker write completes.
   */
  markerTaken(topicPartition: TopicPartition, producerId: number): () => void {
    this.markerWritten(topicPartition, producerId)
    const key = producerKey(topicPartition, producerId)
    this.#markersInFlight.set(key, (this.#markersInFlight.get(key) ?? 0) + 1)
    return () => {
      const left = this.#markersInFlight.get(key)! - 1
      if (left === 0) this.#markersInFlight.delete(key)
      else this.#markersInFlight.set(key, left)
    }
  }

  /** Repeats a verification that raced with a marker, a leader change or the recreation of the topic. */
  async #askUndisturbed(
    write: TransactionalWrite,
    counter: MarkerCounter,
  ): Promise<{ readonly errorCode: number; readonly count: number }> {
    const { topicPartition, intent } = write
    for (;;) {
      const { count } = counter
      const leaderEpoch = this.#leaderEpochOf(topicPartition)
      const topicId = this.#deps.replicas.partition(topicPartition)?.topicId
      const errorCode = await this.#deps.questions.ask({ producer: write, ...topicPartition, intent })
      if (this.#deps.replicas.partition(topicPartition)?.topicId !== topicId) continue
      if (counter.count === count && this.#leaderEpochOf(topicPartition) === leaderEpoch) return { errorCode, count }
    }
  }

  #leadershipOf(topicPartition: TopicPartition): string {
    return `${this.#deps.replicas.partition(topicPartition)?.topicId} ${this.#leaderEpochOf(topicPartition)}`
  }

  #leaderEpochOf(topicPartition: TopicPartition): number {
    return this.#deps.replicas.partition(topicPartition)?.leaderEpoch ?? -1
  }
}

/** Null for a batch outside any transaction. */
export function transactionalWriteOf(
  records: Buffer,
  topicPartition: TopicPartition,
  transactionalId: string,
  intent: 'add' | 'verify',
): TransactionalWrite | null {
  if (!batchIsTransactional(records, 0)) return null
  const [producerId, producerEpoch, firstSequence] = [
    batchProducerId(records, 0),
    batchProducerEpoch(records, 0),
    batchBaseSequence(records, 0),
  ]
  return { transactionalId, topicPartition, intent, producerId, producerEpoch, firstSequence }
}

function producerKey({ topic, partition }: TopicPartition, producerId: number): string {
  return `${topic}-${partition} ${producerId}`
}
