import { delimited, int32, INT32_BYTES, int64, INT64_BYTES, readInt32, readInt64 } from './binary-string.ts'
import type { Cells } from './cells.ts'
import { foreignRecordError } from './changelog.ts'
import type { Changelog, LoggedStore } from './changelog.ts'
import type { KeyValueEntry } from './key-value-store.ts'
import { timeRange } from './segments.ts'
import { SortedMap } from './sorted-map.ts'

const LEFT_SIDE = '\u0001'
const RIGHT_SIDE = '\u0000'
/** A list begins with this flag and the number of its items. Each item is its length, its side and its value. */
const VARIABLE_SIZE_ITEMS = '\u0001'
const LIST_HEADER_BYTES = 1 + INT32_BYTES

interface UnmatchedRecord extends KeyValueEntry {
  readonly isLeft: boolean
}

function valuesOf(items: string): string[] {
  const values: string[] = []
  for (let at = 0; at < items.length;) {
    const end = at + INT32_BYTES + (readInt32(items, at) >>> 0)
    values.push(items.slice(at + INT32_BYTES + LEFT_SIDE.length, end))
    at = end
  }
  return values
}

/** The header is added when the changelog is taken, so that adding an item does not copy the list. */
export function encodeUnmatchedList(items: string): string {
  return VARIABLE_SIZE_ITEMS + int32(valuesOf(items).length) + items
}

/**
 * The records of a left or outer join that have no match yet. A changelog key is the timestamp, the side and the key.
 * Its value lists all such records. `now` is the timestamp of the record in process, which the changelog carries.
 */
export class UnmatchedStore implements LoggedStore {
  readonly name: string
  readonly #lists: SortedMap
  readonly #changelog: Changelog

  constructor(name: string, cells: Cells, changelog: Changelog) {
    this.name = name
    this.#lists = new SortedMap(cells, '')
    this.#changelog = changelog
  }

  get newestTimestamp(): number | undefined {
    const newest = this.#lists.lastKey()
    return newest === undefined ? undefined : readInt64(newest, 0)
  }

  /** The timestamp of the list that follows the first open list of each side, or else the newest timestamp. */
  timestampAfterOpen(leftFrom: number, rightFrom: number): number | undefined {
    const openSides = new Set<boolean>()
    for (const [listKey] of this.#lists.range(timeRange(Math.min(leftFrom, rightFrom), Infinity))) {
      const timestamp = readInt64(listKey, 0)
      if (openSides.size === 2) return timestamp
      const isLeft = listKey[INT64_BYTES] === LEFT_SIDE
      if (timestamp >= (isLeft ? leftFrom : rightFrom)) openSides.add(isLeft)
    }
    return this.newestTimestamp
  }

  add(key: string, value: string, timestamp: number, isLeft = true): void {
    const side = isLeft ? LEFT_SIDE : RIGHT_SIDE
    const listKey = int64(timestamp) + side + key
    this.#write(listKey, (this.#lists.get(listKey) ?? '') + delimited(side + value), timestamp)
  }

  remove(key: string, timestamp: number, now: number, isLeft = true): void {
    const listKey = int64(timestamp) + (isLeft ? LEFT_SIDE : RIGHT_SIDE) + key
    if (this.#lists.get(listKey) !== undefined) this.#write(listKey, null, now)
  }

  /** Yields and removes the records before the time of their side, ordered by timestamp, side, key and arrival. */
  *takeBefore(leftTime: number, now: number, rightTime = leftTime): Generator<UnmatchedRecord, void> {
    for (const [listKey, items] of this.#lists.range(timeRange(0, Math.max(leftTime, rightTime) - 1))) {
      const timestamp = readInt64(listKey, 0)
      const isLeft = listKey[INT64_BYTES] === LEFT_SIDE
      if (timestamp >= (isLeft ? leftTime : rightTime)) continue
      const key = listKey.slice(INT64_BYTES + LEFT_SIDE.length)
      this.#write(listKey, null, now)
      for (const value of valuesOf(items)) yield { key, value, timestamp, isLeft }
    }
  }

  restore(listKey: string, list: string | null): void {
    const side = listKey[INT64_BYTES]
    if ((side !== LEFT_SIDE && side !== RIGHT_SIDE) || list?.startsWith(VARIABLE_SIZE_ITEMS) === false) {
      throw foreignRecordError(this.name, 'left or outer join')
    }
    this.#lists.set(listKey, list?.slice(LIST_HEADER_BYTES) ?? null)
  }

  #write(listKey: string, items: string | null, now: number): void {
    this.#lists.set(listKey, items)
    this.#changelog.add(listKey, items, now)
  }
}
