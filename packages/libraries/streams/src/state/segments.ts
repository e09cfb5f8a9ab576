import { int64, INT64_BYTES, readInt64 } from './binary-string.ts'
import type { CellReader, Cells } from './cells.ts'
import { rangeOfPrefix } from './disk.ts'
import type { KeyRange } from './disk.ts'
import { SortedMap, SortedMapView } from './sorted-map.ts'
import type { SegmentedStoreSpec } from './store-spec.ts'

/** The store's time, followed by its watermark if it has one. */
const STORE_TIME = 't'
/** A map of the starts of the segments after the watermark's. They can be years apart. */
const AHEAD = 'a'
const SEGMENT = 's'
const SEGMENT_MS_MIN = 60_000
/** A search of this many segments is faster without the map of the segments after the watermark. */
const NEAR_SEGMENTS = 3

function segmentMsOf(retentionMs: number): number {
  return Math.max(Math.ceil(retentionMs / 2), SEGMENT_MS_MIN)
}

interface Times {
  readonly cell: string | null
  readonly storeTime: number
  readonly watermark: number | undefined
  readonly expiryTime: number
}

function timesOf(cell: string | null): Times {
  const storeTime = cell === null ? -1 : readInt64(cell, 0)
  const watermark = cell !== null && cell.length > INT64_BYTES ? readInt64(cell, INT64_BYTES) : undefined
  return { cell, storeTime, watermark, expiryTime: Math.min(storeTime, watermark ?? Infinity) }
}

/** The keys that begin with a time between the bounds, which are both included. */
export function timeRange(from: number, to: number): KeyRange {
  const clamped = (time: number): string => int64(Math.min(Math.max(time, 0), Number.MAX_SAFE_INTEGER))
  return { from: clamped(from), to: clamped(to + 1) }
}

/** Groups the cells of a store by time, so that a single range deletion removes expired entries and their indexes. */
export class Segments {
  readonly #cells: CellReader
  readonly #retentionMs: number
  readonly #segmentMs: number
  /** The last cell that was read or written. Each record needs it several times. */
  #decoded = timesOf(null)
  #last = { segment: NaN, prefix: '' }

  constructor(cells: CellReader, { retentionMs, extraRetentionMs = 0 }: SegmentedStoreSpec) {
    this.#cells = cells
    this.#retentionMs = retentionMs + extraRetentionMs
    this.#segmentMs = segmentMsOf(retentionMs)
  }

  /** The highest time that was written, or -1. */
  get storeTime(): number {
    return this.#times.storeTime
  }

  /** If set, writes after this time expire nothing. */
  get watermark(): number | undefined {
    return this.#times.watermark
  }

  /** The time from which the retention is measured. Only `rewind` lowers it. */
  get expiryTime(): number {
    return this.#times.expiryTime
  }

  /** The lowest time that a read by key returns. As in Java, it does not depend on when a segment is deleted. */
  get retainedFrom(): number {
    const { expiryTime, watermark } = this.#times
    // Java omits the oldest millisecond, which a record at the watermark can still need.
    return expiryTime - this.#retentionMs + (watermark === undefined ? 1 : 0)
  }

  prefixOf(time: number): string {
    const segment = Math.floor(time / this.#segmentMs)
    if (segment !== this.#last.segment) this.#last = { segment, prefix: SEGMENT + int64(segment) }
    return this.#last.prefix
  }

  /** The live segments that overlap the bounds, oldest first. */
  prefixes(from: number, to: number): string[] {
    const { expiryTime, storeTime } = this.#times
    const first = Math.max(from, expiryTime - this.#retentionMs, 0)
    const newest = Math.min(to, storeTime)
    const last = newest - first < NEAR_SEGMENTS * this.#segmentMs ? newest : Math.min(to, expiryTime)
    const prefixes: string[] = []
    for (let time = this.#startOf(first); time <= last; time += this.#segmentMs) {
      prefixes.push(this.prefixOf(time))
    }
    if (last < this.#startOf(newest)) {
      for (const start of this.#startsAhead(this.#startOf(first), to)) prefixes.push(this.prefixOf(start))
    }
    return prefixes
  }

  /** The start of the next segment that was written ahead of the watermark, or Infinity. */
  nextStartAfter(time: number): number {
    return this.#startsAhead(time + 1, Infinity).next().value ?? Infinity
  }

  /** Undefined removes the watermark. */
  setWatermark(cells: Cells, time: number | undefined): void {
    const { storeTime, watermark: previous } = this.#times
    const watermark = time === undefined ? undefined : Math.max(time, previous ?? storeTime)
    if (watermark === previous) return
    this.#write(cells, storeTime, watermark)
    if (watermark !== undefined && previous !== undefined && watermark < this.#startOf(previous) + this.#segmentMs)
      return
    for (const start of this.#startsAhead(0, watermark ?? Infinity)) new SortedMap(cells, AHEAD).set(int64(start), null)
  }

  /** Lowers the watermark. The deletion of expired segments must be complete, because they can be written again. */
  rewind(cells: Cells, watermark: number): void {
    const { storeTime, expiryTime } = this.#times
    this.#write(cells, storeTime, watermark)
    const oldest = this.#startOf(Math.max(expiryTime - this.#retentionMs, 0))
    for (let start = oldest; start <= expiryTime; start += this.#segmentMs)
      if (start > watermark) new SortedMap(cells, AHEAD).set(int64(start), '')
  }

  /** Advances the store's time. Returns the segment for a write, or nothing if that time has expired. */
  admit(cells: Cells, time: number): string | undefined {
    const { storeTime, watermark, expiryTime } = this.#times
    if (time > storeTime) this.#write(cells, time, watermark)
    // The segment of the newest entry is already in the map.
    const isListed = this.#startOf(time) === this.#startOf(storeTime)
    if (watermark !== undefined && !isListed && this.#startOf(time) > watermark) {
      const ahead = new SortedMap(cells, AHEAD)
      const start = int64(this.#startOf(time))
      if (ahead.get(start) === undefined) ahead.set(start, '')
    }
    return time < expiryTime - this.#retentionMs ? undefined : this.prefixOf(time)
  }

  /** The segments after the newest entry. */
  unused(): KeyRange {
    return { from: this.prefixOf(this.#startOf(this.storeTime) + this.#segmentMs), to: rangeOfPrefix(SEGMENT).to }
  }

  expired(): KeyRange {
    return { from: SEGMENT, to: this.prefixOf(Math.max(this.expiryTime - this.#retentionMs, 0)) }
  }

  get #times(): Times {
    const cell = this.#cells.get(STORE_TIME)
    if (cell !== this.#decoded.cell) this.#decoded = timesOf(cell)
    return this.#decoded
  }

  #write(cells: Cells, storeTime: number, watermark: number | undefined): void {
    const cell = watermark === undefined ? int64(storeTime) : int64(storeTime) + int64(watermark)
    this.#decoded = { cell, storeTime, watermark, expiryTime: Math.min(storeTime, watermark ?? Infinity) }
    cells.set(STORE_TIME, cell)
  }

  #startOf(time: number): number {
    return Math.floor(time / this.#segmentMs) * this.#segmentMs
  }

  *#startsAhead(from: number, to: number): Generator<number, undefined> {
    for (const [start] of new SortedMapView(this.#cells, AHEAD).range(timeRange(from, to))) yield readInt64(start, 0)
  }
}
