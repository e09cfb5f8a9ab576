import { delimited, int32, INT32_BYTES, int64, INT64_BYTES, readInt32, readInt64 } from './binary-string.ts'
import type { Cells } from './cells.ts'
import { foreignRecordError } from './changelog.ts'
import type { Changelog, LoggedStore } from './changelog.ts'
import type { TimestampedValue } from './key-value-store.ts'
import { Segments, timeRange } from './segments.ts'
import { SortedMap } from './sorted-map.ts'
import type { SegmentedStoreSpec } from './store-spec.ts'

const LAST_SEQUENCE = 'n'
const SEQUENCE_MASK = 0x7f_ff_ff_ff
const POSITION_BYTES = INT64_BYTES + INT32_BYTES

/**
 * The records of one side of a stream-stream join. A changelog key is the key, the timestamp and a sequence number,
 * which keeps duplicates apart. A segment has a map of timestamps and sequence numbers for each key.
 */
export class JoinStore implements LoggedStore {
  readonly segments: Segments
  readonly #name: string
  readonly #cells: Cells
  readonly #changelog: Changelog

  constructor(spec: SegmentedStoreSpec, cells: Cells, changelog: Changelog) {
    this.segments = new Segments(cells, spec)
    this.#name = spec.name
    this.#cells = cells
    this.#changelog = changelog
  }

  /** As in Java, a null value is logged under a sequence number of its own, and deletes nothing. */
  add(key: string, value: string | null, timestamp: number): void {
    const records = this.#recordsOf(this.segments.prefixOf(timestamp), key)
    let sequence = this.#lastSequence()
    let position: string
    // A number can only be in use after the counter has wrapped around.
    do {
      sequence = (sequence + 1) & SEQUENCE_MASK
      position = int64(timestamp) + int32(sequence)
    } while (records.get(position) !== undefined)
    this.#cells.set(LAST_SEQUENCE, int32(sequence))
    if (value !== null && this.segments.admit(this.#cells, timestamp)) records.set(position, value)
    this.#changelog.append(key + position, value, timestamp)
  }

  /** Ordered by timestamp, then by arrival. Both bounds are included. */
  *fetch(key: string, from: number, to: number): Generator<TimestampedValue, void> {
    const first = Math.max(from, this.segments.retainedFrom)
    for (const segment of this.segments.prefixes(first, to)) {
      for (const [position, value] of this.#recordsOf(segment, key).range(timeRange(first, to))) {
        yield { value, timestamp: readInt64(position, 0) }
      }
    }
  }

  restore(changelogKey: string, value: string | null): void {
    if (changelogKey.length < POSITION_BYTES) throw foreignRecordError(this.#name, 'join')
    const position = changelogKey.slice(-POSITION_BYTES)
    const sequence = readInt32(position, INT64_BYTES)
    if (sequence > this.#lastSequence()) this.#cells.set(LAST_SEQUENCE, int32(sequence))
    // A Java instance counts from 1 again after a restart, so its null value may repeat the key of a live record.
    if (value === null) return
    const segment = this.segments.admit(this.#cells, readInt64(position, 0))
    if (segment !== undefined) this.#recordsOf(segment, changelogKey.slice(0, -POSITION_BYTES)).set(position, value)
  }

  #lastSequence(): number {
    const cell = this.#cells.get(LAST_SEQUENCE)
    return cell === null ? 0 : readInt32(cell, 0)
  }

  #recordsOf(segment: string, key: string): SortedMap {
    return new SortedMap(this.#cells, segment + delimited(key))
  }
}
