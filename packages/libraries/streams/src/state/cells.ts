import { assert } from '@kavka/kernel'

import { byKey, isInRange } from './disk.ts'
import type { Disk, DiskEntry, DiskWrite, KeyRange } from './disk.ts'
import { heapBytesOf } from './read-cache.ts'
import type { Cell, Page, ReadCache } from './read-cache.ts'
import { UndoLog } from './undo-log.ts'

/** No binary string contains it. */
const PAGE_SEPARATOR = '\u0100'

/** Reads the cells of one store. */
export class CellReader {
  protected readonly disk: Disk
  protected readonly cache: ReadCache
  protected readonly prefix: string
  /** Writes that hide the disk's cells, oldest first. */
  readonly #overlays: () => readonly ReadonlyMap<string, Cell>[]

  constructor(disk: Disk, cache: ReadCache, prefix: string, overlays: () => readonly ReadonlyMap<string, Cell>[]) {
    this.disk = disk
    this.cache = cache
    this.prefix = prefix
    this.#overlays = overlays
  }

  get(key: string): string | null {
    const cell = this.#read(key, false)
    assert(cell === null || typeof cell === 'string', 'a page is not read as a value')
    return cell
  }

  page(key: string): Page | null {
    const cell = this.#read(key, true)
    assert(typeof cell !== 'string', 'a value is not read as a page')
    return cell
  }

  /** Reads values in key order from a snapshot, so the caller may write while it iterates. */
  async *scan(range: KeyRange): AsyncGenerator<DiskEntry, void> {
    const overlay = new Map(this.#overlays().flatMap((cells) => [...cells].filter(([key]) => isInRange(key, range))))
    const written = [...overlay].filter((entry): entry is [string, string] => typeof entry[1] === 'string')
    const remaining = written.toSorted(byKey).values()
    let next = remaining.next().value
    for await (const [diskKey, value] of this.disk.scan(this.diskRange(range))) {
      const key = diskKey.slice(this.prefix.length)
      for (; next !== undefined && next[0] < key; next = remaining.next().value) yield next
      if (!overlay.has(key)) yield [key, value]
    }
    for (; next !== undefined; next = remaining.next().value) yield next
  }

  diskRange(range: KeyRange): KeyRange {
    return { from: this.prefix + range.from, to: this.prefix + range.to }
  }

  #read(key: string, isPage: boolean): Cell {
    const overlays = this.#overlays()
    for (let i = overlays.length - 1; i >= 0; i--) {
      const written = overlays[i]?.get(key)
      if (written !== undefined) return written
    }
    const cached = this.cache.get(this.prefix, key)
    if (cached !== undefined) return cached
    const stored = this.disk.get(this.prefix + key) ?? null
    const cell = isPage && stored !== null ? stored.split(PAGE_SEPARATOR) : stored
    this.cache.set(this.prefix, key, cell)
    return cell
  }
}

/**
 * The cells of one store with its writes. A write is open until its changelog record is taken, then staged until the
 * transaction commits, then flushing until the disk has it.
 */
export class Cells extends CellReader {
  /** Sees no open or staged write. */
  readonly committed: CellReader
  readonly #layers: [flushing: Map<string, Cell>, staged: Map<string, Cell>, open: Map<string, Cell>]
  readonly #undo: UndoLog
  #openBytes = 0
  #stagedBytes = 0

  constructor(disk: Disk, cache: ReadCache, prefix: string, undo = new UndoLog()) {
    super(disk, cache, prefix, () => this.#layers)
    this.#undo = undo
    this.#layers = [new Map(), new Map(), new Map()]
    this.committed = new CellReader(disk, cache, prefix, () => [this.#layers[0]])
  }

  get uncommittedBytes(): number {
    return this.#openBytes + this.#stagedBytes
  }

  set(key: string, cell: Cell): void {
    const open = this.#layers[2]
    const replaced = open.get(key)
    this.#openBytes += heapBytesOf(key, cell) - (replaced === undefined ? 0 : heapBytesOf(key, replaced))
    open.set(key, cell)
    this.#undo.add<string, Cell>(this, key, replaced)
  }

  revert(key: string, previous: Cell | undefined): void {
    const open = this.#layers[2]
    this.#openBytes +=
      (previous === undefined ? 0 : heapBytesOf(key, previous)) - heapBytesOf(key, open.get(key) ?? null)
    if (previous === undefined) open.delete(key)
    else open.set(key, previous)
  }

  stage(): void {
    const [, staged, open] = this.#layers
    if (open.size === 0) return
    if (staged.size === 0) this.#layers[1] = open
    else for (const [key, cell] of open) staged.set(key, cell)
    this.#layers[2] = new Map()
    this.#stagedBytes += this.#openBytes
    this.#openBytes = 0
  }

  /** Adds the staged writes to the batch. */
  beginFlush(batch: DiskWrite[]): void {
    const [flushing, staged] = this.#layers
    assert(flushing.size === 0, 'one flush runs at a time')
    for (const [key, cell] of staged) {
      batch.push([this.prefix + key, cell === null || typeof cell === 'string' ? cell : cell.join(PAGE_SEPARATOR)])
    }
    this.#layers[0] = staged
    this.#layers[1] = flushing
    this.#stagedBytes = 0
  }

  endFlush(): void {
    for (const [key, cell] of this.#layers[0]) this.cache.set(this.prefix, key, cell)
    this.#layers[0].clear()
  }

  discard(): void {
    this.#layers[1].clear()
    this.#layers[2].clear()
    this.#openBytes = 0
    this.#stagedBytes = 0
  }
}
