import { int64, INT64_BYTES, readInt64 } from './binary-string.ts'
import type { CellReader, Cells } from './cells.ts'
import type { Changelog, LoggedStore } from './changelog.ts'
import { rangeOfPrefix } from './disk.ts'

export interface TimestampedValue {
  readonly value: string
  readonly timestamp: number
}

export interface KeyValueEntry extends TimestampedValue {
  readonly key: string
}

export function timestampedCell(value: string | null, timestamp: number): string | null {
  return value === null ? null : int64(timestamp) + value
}

export function timestampedValueOf(cell: string): TimestampedValue {
  return { value: cell.slice(INT64_BYTES), timestamp: readInt64(cell, 0) }
}

export class KeyValueView {
  readonly #cells: CellReader

  constructor(cells: CellReader) {
    this.#cells = cells
  }

  get(key: string): TimestampedValue | undefined {
    const cell = this.#cells.get(key)
    return cell === null ? undefined : timestampedValueOf(cell)
  }

  /** Reads a snapshot in the order of the keys' bytes. Both bounds are included, and null leaves one open. */
  async *range(from: string | null, to: string | null): AsyncGenerator<KeyValueEntry, void> {
    const all = rangeOfPrefix('')
    const range = { from: from ?? all.from, to: to === null ? all.to : `${to}\0` }
    for await (const [key, cell] of this.#cells.scan(range)) yield { key, ...timestampedValueOf(cell) }
  }

  all(): AsyncGenerator<KeyValueEntry, void> {
    return this.range(null, null)
  }
}

/** A changelog record has the key and the value as they are, and the entry's timestamp as its own. */
export class KeyValueStore extends KeyValueView implements LoggedStore {
  readonly #cells: Cells
  readonly #changelog: Changelog

  constructor(cells: Cells, changelog: Changelog) {
    super(cells)
    this.#cells = cells
    this.#changelog = changelog
  }

  /** A null value deletes the key. */
  put(key: string, value: string | null, timestamp: number): void {
    this.#changelog.addFor(this.#cells.set(key, timestampedCell(value, timestamp)), key, value, timestamp)
  }

  restore(key: string, value: string | null, timestamp: number): void {
    this.#cells.set(key, timestampedCell(value, timestamp))
  }
}
