/** Merges the partitions of a topic by timestamp and filters them, in time slices that leave the event loop free. */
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

export interface ScanPlan {
  readonly ranges: readonly OffsetRange[]
  readonly isBackward: boolean
  readonly isolation: ReadOptions['isolation']
  readonly matches: RecordPredicate
  readonly limit: number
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
/** The partitions of a scan share this buffer size. Each partition buffers at least one record. */
const BUFFER_BYTES = 33_554_432
const FETCH_BYTES_MAX = 262_144

export class RecordScan {
  readonly #kafka: KafkaClient
  readonly #plan: ScanPlan
  readonly #signal: AbortSignal
  readonly #readers: readonly RangeReader[]
  readonly #counts = { scannedRecords: 0, scannedBytes: 0, matched: 0 }
  readonly #slicer: TimeSlicer

  constructor(kafka: KafkaClient, plan: ScanPlan, signal: AbortSignal) {
    this.#kafka = kafka
    this.#plan = plan
    this.#signal = signal
    this.#slicer = new TimeSlicer(kafka.scheduler)
    const bufferBytes = Math.ceil(BUFFER_BYTES / plan.ranges.length)
    const fetchBytes = Math.min(FETCH_BYTES_MAX, bufferBytes)
    const options = { ...plan, fetchBytes, bufferBytes, pace: () => this.#pace() }
    this.#readers = plan.ranges.map((range) => new RangeReader(kafka, range, options))
  }

  get progress(): ScanProgress {
    const total = this.#plan.ranges.reduce((sum, { start, end }) => sum + Math.max(0, end - start), 0)
    const remaining = this.#readers.reduce((sum, reader) => sum + reader.remaining, 0)
    return { ...this.#counts, fraction: total === 0 ? 1 : 1 - remaining / total }
  }

  /** The offset at which each partition continues. Null if all partitions have been read completely. */
  get positions(): ReadonlyMap<number, number> | null {
    const open = this.#readers.filter(({ remaining }) => remaining > 0)
    return open.length === 0 ? null : new Map(open.map(({ range, position }) => [range.partition, position]))
  }

  /** Yields the matching records. While nothing matches, it periodically yields an empty chunk. */
  async *chunks(): AsyncGenerator<readonly ConsumerRecord[]> {
    const { scheduler } = this.#kafka
    const { matches, limit, decoder } = this.#plan
    const heap = await this.#open()
    let [chunk, chunkBytes, reportMs] = [[] as ConsumerRecord[], 0, scheduler.monotonicMs() + REPORT_INTERVAL_MS]
    for (let reader = heap.pop(); reader !== undefined; reader = heap.pop()) {
      const record = reader.take()
      const bytes = sizeOf(record)
      this.#counts.scannedRecords++
      this.#counts.scannedBytes += bytes
      const view = decoder?.decode(record) ?? record
      if (matches(view instanceof Promise ? await view : view)) {
        chunk.push(record)
        chunkBytes += bytes
        if (++this.#counts.matched === limit) break
      }
      const nowMs = scheduler.monotonicMs()
      if (chunk.length >= CHUNK_RECORDS || chunkBytes >= CHUNK_BYTES || nowMs >= reportMs) {
        yield chunk
        ;[chunk, chunkBytes, reportMs] = [[], 0, nowMs + REPORT_INTERVAL_MS]
      }
      if (this.#slicer.isOver) await this.#pace()
      if (reader.head === undefined) await reader.fill()
      if (reader.head !== undefined) heap.push(reader)
    }
    if (chunk.length > 0) yield chunk
  }

  async #open(): Promise<BinaryHeap<RangeReader>> {
    const sign = this.#plan.isBackward ? -1 : 1
    const heap = new BinaryHeap<RangeReader>(
      (a, b) => sign * (a.head!.timestamp - b.head!.timestamp || a.range.partition - b.range.partition) < 0,
    )
    for (const reader of this.#readers) {
      await reader.fill()
      if (reader.head !== undefined) heap.push(reader)
    }
    return heap
  }

  async #pace(): Promise<void> {
    this.#signal.throwIfAborted()
    await this.#slicer.yieldIfExpired()
  }
}
