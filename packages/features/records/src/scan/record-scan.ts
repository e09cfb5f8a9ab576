/** Merges the partitions of a topic by timestamp and filters them, in time slices that leave the event loop free. */
import { memoryOf } from '@kavka/client'
import type { ConsumerRecord, KafkaClient } from '@kavka/client'
import { BinaryHeap, TimeSlicer } from '@kavka/kernel'
import type { RecordPredicate } from '../filter/filter.ts'
import { RangeReader, sizeOf } from './range-reader.ts'
import type { OffsetRange, ReadOptions } from './range-reader.ts'

/** The scan's part of a node's read budget: the `memory` of an HTTP request. */
export interface ScanMemory {
  readonly recordBytesMax: number
  reserve(bytes: number, signal: AbortSignal): Promise<void>
  resize(bytes: number): void
}

export interface ScanPlan extends Pick<ReadOptions, 'includesSuccessors' | 'onMissed'> {
  readonly ranges: readonly OffsetRange[]
  readonly isBackward: boolean
  readonly isolation: ReadOptions['isolation']
  readonly matches: RecordPredicate
  readonly limit: number
  /** Fails if a log ends before its range. Otherwise the range ends with the log. */
  readonly isWhole?: boolean
  /** Every scan that runs in a node needs it. Scans that share it must run one at a time. */
  readonly memory?: ScanMemory | undefined
  /** With a decoder, `matches` sees the decoded keys and values. */
  readonly decoder?: { decode(record: ConsumerRecord): ConsumerRecord | Promise<ConsumerRecord> } | undefined
}

export interface ScanProgress {
  readonly scannedRecords: number
  readonly scannedBytes: number
  readonly matched: number
  readonly fraction: number
}

const REPORT_INTERVAL_MS = 200
const CHUNK_RECORDS = 100
const CHUNK_BYTES = 262_144
/** The partitions of a scan share this buffer size. */
const BUFFER_BYTES = 16 * 1024 * 1024
const PARTITION_BUFFER_BYTES_MAX = 4 * 1024 * 1024
const FETCH_BYTES_MAX = 524_288
/** The memory of a chunk, as a multiple of its records. The caller turns them into objects and text. */
const CHUNK_FACTOR = 4
/** A match keeps its batch in memory, so the records after it also count toward the size of its chunk. */
const SKIPPED_WEIGHT = 1 / 16
/** The clock is read after this many bytes of records. */
const CLOCK_BYTES = 16_384

export class RecordScan {
  readonly #kafka: KafkaClient
  readonly #plan: ScanPlan
  readonly #signal: AbortSignal
  readonly #readers: readonly RangeReader[]
  readonly #counts = { scannedRecords: 0, scannedBytes: 0, matched: 0 }
  readonly #slicer: TimeSlicer
  /** The size of all buffers. */
  readonly #bufferBytes: number

  constructor(kafka: KafkaClient, plan: ScanPlan, signal: AbortSignal) {
    this.#kafka = kafka
    this.#plan = plan
    this.#signal = signal
    this.#slicer = new TimeSlicer(kafka.scheduler)
    const count = plan.ranges.filter(({ start, end }) => start < end).length
    const bufferBytes = Math.min(PARTITION_BUFFER_BYTES_MAX, Math.floor(BUFFER_BYTES / count))
    const fetchBytes = Math.min(FETCH_BYTES_MAX, Math.ceil(bufferBytes / 2))
    const recordBytesMax = plan.memory?.recordBytesMax ?? Infinity
    const options = { ...plan, fetchBytes, bufferBytes, recordBytesMax, pace: () => this.#pace() }
    this.#bufferBytes = count * bufferBytes
    this.#readers = plan.ranges.map((range) => new RangeReader(kafka, range, options))
  }

  get progress(): ScanProgress {
    const total = this.#plan.ranges.reduce((sum, { start, end }) => sum + Math.max(0, end - start), 0)
    const remaining = this.#readers.reduce((sum, reader) => sum + reader.remaining, 0)
    return { ...this.#counts, fraction: total === 0 ? 1 : Math.max(0, 1 - remaining / total) }
  }

  /** The offset at which each partition continues. Null if all partitions have been read completely. */
  get positions(): ReadonlyMap<number, number> | null {
    const open = this.#readers.filter(({ remaining }) => remaining > 0)
    return open.length === 0 ? null : new Map(open.map(({ range, position }) => [range.partition, position]))
  }

  /**
   * Yields the matching records. While nothing matches, it periodically yields an empty chunk. A caller that stops
   * early can continue at `positions`.
   */
  async *chunks(): AsyncGenerator<readonly ConsumerRecord[]> {
    const { memory } = this.#plan
    const reservedBytes = this.#bufferBytes + CHUNK_FACTOR * CHUNK_BYTES
    await memory?.reserve(reservedBytes, this.#signal)
    try {
      for await (const chunk of this.#chunks()) {
        const bytes = CHUNK_FACTOR * chunk.reduce((sum, record) => sum + memoryOf(record), 0)
        memory?.resize(Math.max(reservedBytes, this.#bufferBytes + bytes))
        yield chunk
      }
    } finally {
      memory?.resize(0)
    }
  }

  async *#chunks(): AsyncGenerator<readonly ConsumerRecord[]> {
    const { scheduler } = this.#kafka
    const { matches, limit, decoder } = this.#plan
    const heap = await this.#open()
    let [chunk, chunkBytes, reportMs] = [[] as ConsumerRecord[], 0, scheduler.monotonicMs() + REPORT_INTERVAL_MS]
    let unclockedBytes = 0
    for (let reader = heap.pop(); reader !== undefined; reader = this.#next(reader, heap)) {
      if (reader.head === undefined) await reader.fill()
      if (reader.head === undefined) continue
      const record = reader.take()
      const bytes = memoryOf(record)
      this.#counts.scannedRecords++
      this.#counts.scannedBytes += sizeOf(record)
      const view = decoder?.decode(record) ?? record
      if (matches(view instanceof Promise ? await view : view)) {
        chunk.push(record)
        chunkBytes += bytes
        if (++this.#counts.matched === limit) break
      } else if (chunk.length > 0) chunkBytes += bytes * SKIPPED_WEIGHT
      const isClocked = (unclockedBytes += bytes) >= CLOCK_BYTES
      if (isClocked) unclockedBytes = 0
      const isDue = isClocked && scheduler.monotonicMs() >= reportMs
      if (chunk.length >= CHUNK_RECORDS || chunkBytes >= CHUNK_BYTES || isDue) {
        yield chunk
        ;[chunk, chunkBytes, reportMs] = [[], 0, scheduler.monotonicMs() + REPORT_INTERVAL_MS]
      }
      if (isClocked && this.#slicer.isOver) await this.#pace()
      if (reader.head === undefined) await reader.fill()
    }
    if (chunk.length > 0) yield chunk
  }

  #next(reader: RangeReader, heap: BinaryHeap<RangeReader>): RangeReader | undefined {
    if (reader.head === undefined) return heap.pop()
    const other = heap.peek()
    if (other === undefined || this.#isBefore(reader, other)) return reader
    reader.dropIfOversized()
    heap.push(reader)
    return heap.pop()
  }

  #isBefore(one: RangeReader, other: RangeReader): boolean {
    const order = one.timestamp - other.timestamp || one.range.partition - other.range.partition
    return this.#plan.isBackward ? order > 0 : order < 0
  }

  async #open(): Promise<BinaryHeap<RangeReader>> {
    const heap = new BinaryHeap<RangeReader>((one, other) => this.#isBefore(one, other))
    for (const reader of this.#readers) {
      await reader.fill()
      if (reader.head === undefined) continue
      if (this.#readers.length > 1) reader.dropIfOversized()
      heap.push(reader)
    }
    return heap
  }

  async #pace(): Promise<void> {
    this.#signal.throwIfAborted()
    await this.#slicer.yieldIfExpired()
  }
}
