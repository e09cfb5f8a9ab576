import { assertPresent } from '@kavka/kernel'

import { delimited, int32, INT32_BYTES, int64, INT64_BYTES, readInt64 } from './binary-string.ts'
import type { CellReader, Cells } from './cells.ts'
import { foreignRecordError } from './changelog.ts'
import type { Changelog, LoggedStore } from './changelog.ts'
import { rangeOfPrefix } from './disk.ts'
import type { KeyRange } from './disk.ts'
import { timestampedCell, timestampedValueOf } from './key-value-store.ts'
import type { KeyValueEntry, TimestampedValue } from './key-value-store.ts'
import { Segments, timeRange } from './segments.ts'
import type { Slot } from './slot-table.ts'
import { SortedMap } from './sorted-map.ts'
import type { SegmentedStoreSpec } from './store-spec.ts'

export interface WindowEntry extends KeyValueEntry {
  readonly start: number
}

/** In a segment: a cell for each key and start, and a map of starts and keys. */
const VALUES = 'v'
const TIME_INDEX = 'i'
const NO_SEQUENCE = int32(0)

function valuesOf(segment: string, key: string): string {
  return segment + VALUES + delimited(key)
}

/** Bounds are window starts, and both are included. */
export class WindowView {
  readonly segments: Segments
  readonly #cells: CellReader
  /** A write follows the read of the same window, and a new string would be copied and hashed again. */
  readonly #last = { key: '', start: NaN, cellKey: '' }

  constructor(spec: SegmentedStoreSpec, cells: CellReader) {
    this.segments = new Segments(cells, spec)
    this.#cells = cells
  }

  get(key: string, start: number): TimestampedValue | undefined {
    if (start < this.segments.retainedFrom) return undefined
    const cell = this.#cells.get(this.cellKeyOf(key, start))
    return cell === null ? undefined : timestampedValueOf(cell)
  }

  /** The windows of one key, oldest first. */
  fetch(key: string, from: number, to: number): AsyncGenerator<WindowEntry, void> {
    const starts = timeRange(from, to)
    return this.#scan(from, to, (segment) => {
      const values = valuesOf(segment, key)
      return { from: values + starts.from, to: values + starts.to }
    })
  }

  /** The windows of all keys. Those of one key come oldest first. */
  fetchAll(from: number, to: number): AsyncGenerator<WindowEntry, void> {
    return this.#scan(from, to, (segment) => rangeOfPrefix(segment + VALUES))
  }

  protected cellKeyOf(key: string, start: number): string {
    const last = this.#last
    if (last.start === start && last.key === key) return last.cellKey
    last.key = key
    last.start = start
    return (last.cellKey = valuesOf(this.segments.prefixOf(start), key) + int64(start))
  }

  async *#scan(from: number, to: number, rangeOf: (segment: string) => KeyRange): AsyncGenerator<WindowEntry, void> {
    const first = Math.max(from, this.segments.retainedFrom)
    for (const segment of this.segments.prefixes(first, to)) {
      for await (const [cellKey, cell] of this.#cells.scan(rangeOf(segment))) {
        const start = readInt64(cellKey, cellKey.length - INT64_BYTES)
        if (start < first || start > to) continue
        const key = cellKey.slice(segment.length + VALUES.length + INT32_BYTES, -INT64_BYTES)
        yield { key, start, ...timestampedValueOf(cell) }
      }
    }
  }
}

/** A changelog key is the key, the window's start and a sequence number of zero. */
export class WindowStore extends WindowView implements LoggedStore {
  readonly #spec: SegmentedStoreSpec
  readonly #cells: Cells
  readonly #changelog: Changelog

  constructor(spec: SegmentedStoreSpec, cells: Cells, changelog: Changelog) {
    super(spec, cells)
    this.#spec = spec
    this.#cells = cells
    this.#changelog = changelog
  }

  /** A null value deletes the window. */
  put(key: string, start: number, value: string | null, timestamp: number): void {
    const slot = this.#apply(key, start, timestampedCell(value, timestamp))
    const changelogKey = slot?.logged?.key ?? key + (int64(start) + NO_SEQUENCE)
    if (slot === undefined) this.#changelog.add(changelogKey, value, timestamp)
    else this.#changelog.addFor(slot, changelogKey, value, timestamp)
  }

  /** Ordered by start, then by key. Needs `indexedByTime`. */
  *startingBetween(from: number, to: number): Generator<WindowEntry, void> {
    for (const segment of this.segments.prefixes(from, to)) {
      for (const [indexKey] of new SortedMap(this.#cells, segment + TIME_INDEX).range(timeRange(from, to))) {
        const key = indexKey.slice(INT64_BYTES)
        const start = readInt64(indexKey, 0)
        const cell = assertPresent(this.#cells.get(valuesOf(segment, key) + int64(start)), 'an indexed window')
        yield { key, start, ...timestampedValueOf(cell) }
      }
    }
  }

  restore(key: string, value: string | null, timestamp: number): void {
    const keyBytes = key.length - INT64_BYTES - INT32_BYTES
    if (keyBytes < 0 || !key.endsWith(NO_SEQUENCE)) throw foreignRecordError(this.#spec.name, 'window')
    this.#apply(key.slice(0, keyBytes), readInt64(key, keyBytes), timestampedCell(value, timestamp))
  }

  /** Returns nothing if the window has expired. */
  #apply(key: string, start: number, cell: string | null): Slot | undefined {
    const segment = this.segments.admit(this.#cells, start)
    if (segment === undefined) return undefined
    const cellKey = this.cellKeyOf(key, start)
    if (this.#spec.indexedByTime && (cell === null || this.#cells.get(cellKey) === null)) {
      new SortedMap(this.#cells, segment + TIME_INDEX).set(int64(start) + key, cell === null ? null : '')
    }
    return this.#cells.set(cellKey, cell)
  }
}
