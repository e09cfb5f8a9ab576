import { assertPresent } from '@kavka/kernel'

import { delimited, int64, INT64_BYTES, readInt64 } from './binary-string.ts'
import type { CellReader, Cells } from './cells.ts'
import { foreignRecordError } from './changelog.ts'
import type { Changelog, LoggedStore } from './changelog.ts'
import { Segments, timeRange } from './segments.ts'
import { SortedMap, SortedMapView } from './sorted-map.ts'
import type { SegmentedStoreSpec } from './store-spec.ts'

export interface SessionEntry {
  readonly key: string
  readonly start: number
  readonly end: number
  readonly value: string
}

/** In a segment: a map of ends and starts for each key, and one of ends, starts and keys. */
const SESSIONS = 'v'
const TIME_INDEX = 'i'
/** The duration of the longest session that was written ahead of the watermark. */
const LONGEST = 'l'
const BOUNDS_BYTES = 2 * INT64_BYTES

function sessionsOf(segment: string, key: string): string {
  return segment + SESSIONS + delimited(key)
}

function entryOf(key: string, bounds: string, value: string): SessionEntry {
  return { key, start: readInt64(bounds, INT64_BYTES), end: readInt64(bounds, 0), value }
}

export class SessionView {
  readonly segments: Segments
  readonly #cells: CellReader

  constructor(spec: SegmentedStoreSpec, cells: CellReader) {
    this.segments = new Segments(cells, spec)
    this.#cells = cells
  }

  /** The sessions of a key that overlap the bounds, oldest first. */
  find(key: string, earliestEnd: number, latestStart: number): SessionEntry[] {
    const from = Math.max(earliestEnd, this.segments.retainedFrom)
    const found: SessionEntry[] = []
    // The store can be a whole backlog ahead of its watermark, and a search must not visit all of those segments.
    const latestEnd = Math.max(this.segments.expiryTime, latestStart + this.longestMs)
    for (const segment of this.segments.prefixes(from, latestEnd)) {
      const sessions = new SortedMapView(this.#cells, sessionsOf(segment, key))
      for (const [bounds, value] of sessions.range(timeRange(from, Infinity))) {
        // The sessions of a key do not overlap, so they are also ordered by start.
        if (readInt64(bounds, INT64_BYTES) > latestStart) return found
        found.push(entryOf(key, bounds, value))
      }
    }
    return found
  }

  async *fetch(key: string, earliestEnd = 0, latestStart = Infinity): AsyncGenerator<SessionEntry, void> {
    yield* this.find(key, earliestEnd, latestStart)
  }

  protected get longestMs(): number {
    const cell = this.#cells.get(LONGEST)
    return cell === null ? 0 : readInt64(cell, 0)
  }
}

/** A changelog key is the key, the session's end and its start. */
export class SessionStore extends SessionView implements LoggedStore {
  readonly #spec: SegmentedStoreSpec
  readonly #cells: Cells
  readonly #changelog: Changelog

  constructor(spec: SegmentedStoreSpec, cells: Cells, changelog: Changelog) {
    super(spec, cells)
    this.#spec = spec
    this.#cells = cells
    this.#changelog = changelog
  }

  /** A null value deletes the session. Only the changelog record has the timestamp. */
  put(key: string, start: number, end: number, value: string | null, timestamp: number): void {
    const changelogKey = key + int64(end) + int64(start)
    this.restore(changelogKey, value)
    this.#changelog.add(changelogKey, value, timestamp)
  }

  /** Ordered by end, start and key. Both bounds are included. Needs `indexedByTime`. */
  *endingBetween(from: number, to: number): Generator<SessionEntry, void> {
    for (const segment of this.segments.prefixes(from, to)) {
      for (const [indexKey] of new SortedMap(this.#cells, segment + TIME_INDEX).range(timeRange(from, to))) {
        const bounds = indexKey.slice(0, BOUNDS_BYTES)
        const key = indexKey.slice(BOUNDS_BYTES)
        const value = new SortedMap(this.#cells, sessionsOf(segment, key)).get(bounds)
        yield entryOf(key, bounds, assertPresent(value, 'an indexed session'))
      }
    }
  }

  restore(changelogKey: string, value: string | null): void {
    if (changelogKey.length < BOUNDS_BYTES) throw foreignRecordError(this.#spec.name, 'session')
    const key = changelogKey.slice(0, -BOUNDS_BYTES)
    const bounds = changelogKey.slice(-BOUNDS_BYTES)
    const end = readInt64(bounds, 0)
    const segment = this.segments.admit(this.#cells, end)
    if (segment === undefined) return
    const durationMs = end - readInt64(bounds, INT64_BYTES)
    if (end > this.segments.expiryTime && durationMs > this.longestMs) this.#cells.set(LONGEST, int64(durationMs))
    new SortedMap(this.#cells, sessionsOf(segment, key)).set(bounds, value)
    if (this.#spec.indexedByTime) {
      new SortedMap(this.#cells, segment + TIME_INDEX).set(bounds + key, value === null ? null : '')
    }
  }
}
