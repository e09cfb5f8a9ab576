/**
 * The ordered queue of one partition's waiting and in-flight batches. Several batches can be in flight. When a batch
 * must be retried, the queue first waits for the later batches to complete, and then resends that batch alone. This
 * preserves record order under any failure.
 */
import type { Scheduler } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, sequenceAfter } from '@kavka/protocol'
import type { RecordToWrite, TopicPartition } from '@kavka/protocol'
import { isSameOptions } from './producer-options.ts'
import type { SendOptions } from './producer-options.ts'
import { RecordBatch, recordBytes } from './record-batch.ts'
import type { Receiver, StreamSource } from './record-batch.ts'

/**
 * The producer ID and epoch that the broker uses for deduplication. Each partition has its own identity, so a sequence
 * gap in one partition does not affect the others.
 */
export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

/**
 * Brokers remember the last five batches of a producer. A batch with an unknown outcome must stay within that window to
 * be deduplicated.
 */
const IN_FLIGHT_MAX = 5
const PRODUCER_EPOCH_MAX = 32_767
/** After the cluster has rejected idempotent writes, they are tried again this often, as permissions can change. */
const PLAIN_MS = 60_000
/** A batch that starts within this time of the previous one is expected to be about as large. */
const SIMILAR_BATCH_MS = 1_000
const SIMILAR_BATCH_MARGIN = 1.25

interface QueueOptions {
  readonly clock: Pick<Scheduler, 'monotonicMs'>
  readonly batchBytesMax: number
  readonly isIdempotent: boolean
  /** Only one batch is in flight at a time. */
  readonly isSerial: boolean
}

export class PartitionQueue {
  readonly partition: TopicPartition
  identity: ProducerIdentity | null = null
  /** Unsent batches need a new identity, because a batch failed or there is no identity yet. */
  #mustResetIdentity: boolean
  /**
   * True if the broker rejected the oldest unacknowledged batch. The broker then has none of the later batches either.
   */
  #isNothingInDoubt = false
  /** True if the broker has seen a newer epoch of this producer ID from another producer. */
  #isFenced = false
  readonly #clock: QueueOptions['clock']
  readonly #batchBytesMax: number
  readonly #isSerial: boolean
  #waiting: RecordBatch[] = []
  readonly #inFlight = new Set<RecordBatch>()
  #recordCount = 0
  /** The creation time and the record bytes of the latest batch. */
  #latestMs = -Infinity
  #latestBytes = 0
  #begunCount = 0
  #nextSequence = 0
  /**
   * True once the broker has accepted a batch with this identity. Until then, the broker accepts any sequence number,
   * so only one batch may be in flight.
   */
  #isKnown = false
  /** The end of the retry backoff. */
  #pausedUntilMs = -Infinity
  #plainUntilMs = -Infinity

  constructor(partition: TopicPartition, options: QueueOptions) {
    this.partition = partition
    this.#clock = options.clock
    this.#batchBytesMax = options.batchBytesMax
    this.#isSerial = options.isSerial
    this.#mustResetIdentity = options.isIdempotent
  }

  /**
   * Whether the next batch needs a new identity. If the broker may already have a batch, that batch is always retried
   * with its old identity, so that the broker can deduplicate it.
   */
  get needsIdentity(): boolean {
    const first = this.#waiting[0]
    if (first?.isPlain === true) return false
    return this.#mustResetIdentity && (this.#isNothingInDoubt || first === undefined || first.baseSequence < 0)
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0 && this.#inFlight.size === 0
  }

  get isIdle(): boolean {
    return this.#inFlight.size === 0
  }

  /** The creation time of the oldest waiting batch, or Infinity if there is none. */
  get oldestWaitingMs(): number {
    return this.#waiting[0]?.createdMs ?? Infinity
  }

  /** The batches that are not in flight, oldest first. */
  get waiting(): readonly RecordBatch[] {
    return this.#waiting
  }

  /** The records get into one batch whatever their size. `bytes` is their `totalBytes`. */
  add(records: readonly RecordToWrite[], bytes: number, options: SendOptions | null, receiver: Receiver): RecordBatch {
    let batch = this.#waiting.at(-1)
    if (batch?.stream !== null || !isSameOptions(batch.options, options) || !this.#isOpenFor(batch, bytes))
      batch = this.#newBatch(bytes, options)
    batch.add(records, bytes, receiver)
    this.#recordCount += records.length
    this.#latestBytes += bytes
    return batch
  }

  /** As `add`, but a batch that is too large waits for the `CallSplitter`. */
  addWhole(records: readonly RecordToWrite[], bytes: number, options: SendOptions, receiver: Receiver): void {
    const batch = this.add(records, bytes, options, receiver)
    if (records.length > 1 && batch.bytes > this.#batchBytesMax) batch.size = 'large'
  }

  /** Records that fit into one batch get into the same batch, which the broker writes atomically. */
  addInBatches(records: readonly RecordToWrite[], options: SendOptions, receiver: Receiver): void {
    for (let start = 0, end = 0; start < records.length; start = end) {
      let bytes = recordBytes(records[end++]!)
      for (; end < records.length; end++) {
        const more = recordBytes(records[end]!)
        if (BATCH_HEADER_BYTES + bytes + more > this.#batchBytesMax) break
        bytes += more
      }
      this.add(records.slice(start, end), bytes, options, receiver)
    }
  }

  /** Makes room for one record of a stream. The caller must append the record to the result. */
  batchOfStream(bytes: number, source: StreamSource): RecordBatch {
    let batch = this.#waiting.at(-1)
    if (batch?.stream?.source !== source || !this.#isOpenFor(batch, bytes)) {
      batch = this.#newBatch(bytes, null)
      batch.openFor(source.open(this.partition.partition, batch.position))
    }
    this.#recordCount++
    this.#latestBytes += bytes
    return batch
  }

  #isOpenFor(batch: RecordBatch, bytes: number): boolean {
    const isUnsent = batch.attempts === 0 && batch.failures === 0
    return isUnsent && batch.call === null && batch.bytes + bytes <= this.#batchBytesMax
  }

  #newBatch(bytes: number, options: SendOptions | null): RecordBatch {
    const createdMs = this.#clock.monotonicMs()
    const similarBytes = createdMs - this.#latestMs < SIMILAR_BATCH_MS ? this.#latestBytes * SIMILAR_BATCH_MARGIN : 0
    const expectedBytes = Math.max(bytes, Math.min(Math.ceil(similarBytes), this.#batchBytesMax))
    this.#latestMs = createdMs
    this.#latestBytes = 0
    const batch = new RecordBatch({ createdMs, position: this.#recordCount, options, expectedBytes })
    this.#waiting.push(batch)
    return batch
  }

  /**
   * Returns the milliseconds until the first waiting batch can be sent (0 or less: now). Returns null if there is no
   * batch or it is blocked by in-flight batches.
   */
  dueInMs(nowMs: number, lingerMs: number): number | null {
    const first = this.#waiting[0]
    if (first === undefined || first.size === 'checking' || (this.#inFlight.size > 0 && this.#mustWait(first)))
      return null
    const isFull = this.#waiting.length > 1 || first.attempts > 0 || first.bytes >= this.#batchBytesMax
    return Math.max(this.#pausedUntilMs - nowMs, isFull ? 0 : first.createdMs + lingerMs - nowMs)
  }

  /** Called when the cluster has rejected a producer ID or an idempotent batch. */
  suspendIdempotence(nowMs: number): void {
    this.#mustResetIdentity = true
    this.#plainUntilMs = nowMs + PLAIN_MS
  }

  /** Makes the first waiting batch plain if it cannot be idempotent. */
  fallBackIfNeeded(nowMs: number): void {
    const first = this.#waiting[0]
    if (first === undefined || ((first.options?.acks ?? -1) === -1 && nowMs >= this.#plainUntilMs)) return
    first.isPlain = true
    first.baseSequence = -1
  }

  /** Whether the batch must wait for those in flight. */
  #mustWait(batch: RecordBatch): boolean {
    const oldest = this.#inFlight.values().next().value!
    if (this.#begunCount - oldest.sendIndex >= IN_FLIGHT_MAX) return true
    const mustBeAlone = batch.attempts > 0 || this.needsIdentity || (this.identity !== null && !this.#isKnown)
    // Without sequence numbers, only one batch at a time keeps the order across retries.
    return mustBeAlone || batch.call !== null || this.#isSerial || batch.isPlain || oldest.isPlain
  }

  /** Removes the first waiting batch and marks it as in flight. */
  take(): RecordBatch {
    const batch = this.#waiting.shift()!
    batch.attempts++
    if (batch.baseSequence < 0) {
      batch.sendIndex = this.#begunCount++
      if (this.identity !== null && !batch.isPlain) this.#assignSequence(batch)
    }
    this.#inFlight.add(batch)
    return batch
  }

  #assignSequence(batch: RecordBatch): void {
    batch.baseSequence = this.#nextSequence
    this.#nextSequence = sequenceAfter(this.#nextSequence, batch.count)
  }

  /** Whether no earlier batch is in flight or awaiting a retry. */
  isFirst(batch: RecordBatch): boolean {
    const isEarlier = (one: RecordBatch): boolean => one.attempts > 0 && one.position < batch.position
    return !this.#waiting.some(isEarlier) && ![...this.#inFlight].some(isEarlier)
  }

  /** Marks the batch as acknowledged. */
  settle(batch: RecordBatch): void {
    this.#inFlight.delete(batch)
    this.#isKnown ||= !batch.isPlain
  }

  /** Requeues a batch at its original position. If the batch was split, its parts are requeued instead. */
  putBack(batch: RecordBatch, replacements: readonly RecordBatch[], pausedUntilMs: number): void {
    this.#inFlight.delete(batch)
    const at = this.#waiting.findIndex((one) => one.position > batch.position)
    this.#waiting.splice(at < 0 ? this.#waiting.length : at, 0, ...replacements)
    this.#pausedUntilMs = pausedUntilMs
  }

  /** Does nothing if the batch has expired. */
  replace(batch: RecordBatch, parts: readonly RecordBatch[]): void {
    this.#waiting = this.#waiting.flatMap((one) => (one === batch ? parts : one))
  }

  pauseUntil(untilMs: number): void {
    this.#pausedUntilMs = untilMs
  }

  /** Drops a failed batch. It leaves a sequence gap, so later batches need a new identity. */
  giveUp(batch: RecordBatch): void {
    this.#inFlight.delete(batch)
    if (batch.baseSequence >= 0) this.#mustResetIdentity = true
  }

  /** Makes unsent batches use a new identity. */
  requireIdentity(): void {
    this.#mustResetIdentity = true
  }

  /**
   * Called when the broker rejects the sequence or epoch of the oldest batch. All batches are resent with a new
   * identity once none is in flight.
   */
  rejected(why: 'gap' | 'fenced'): void {
    this.#mustResetIdentity = true
    this.#isNothingInDoubt = true
    this.#isFenced = why === 'fenced'
  }

  /**
   * Bumps the epoch, which fences delayed requests that contain earlier batches. Returns false if the epoch cannot be
   * bumped.
   */
  startNextEpoch(): boolean {
    if (this.identity === null || this.#isFenced || this.identity.producerEpoch >= PRODUCER_EPOCH_MAX) return false
    this.resetIdentity({ ...this.identity, producerEpoch: this.identity.producerEpoch + 1 })
    return true
  }

  resetIdentity(identity: ProducerIdentity): void {
    this.identity = identity
    this.#mustResetIdentity = false
    this.#isNothingInDoubt = false
    this.#isFenced = false
    this.#nextSequence = 0
    this.#isKnown = false
    for (const batch of this.#waiting) batch.baseSequence = -1
  }

  /** Removes and returns the waiting batches that have expired. */
  takeExpired(hasExpired: (batch: RecordBatch) => boolean): readonly RecordBatch[] {
    const expired = this.#waiting.filter(hasExpired)
    if (expired.length === 0) return expired
    this.#waiting = this.#waiting.filter((batch) => !hasExpired(batch))
    if (expired.some(({ baseSequence }) => baseSequence >= 0)) this.#mustResetIdentity = true
    return expired
  }

  takeAll(): readonly RecordBatch[] {
    const all = [...this.#inFlight, ...this.#waiting]
    this.#inFlight.clear()
    this.#waiting = []
    return all
  }
}
