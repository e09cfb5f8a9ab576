import { assert } from '@kavka/kernel'

import { heapBytesOf } from './cell-cache.ts'
import type { CellCache } from './cell-cache.ts'
import { byKey, isInRange } from './disk.ts'
import type { Disk, DiskEntry, DiskWrite, KeyRange } from './disk.ts'
import { hashOf } from './slot-table.ts'
import type { Cell, Page, Slot } from './slot-table.ts'
import { UndoLog } from './undo-log.ts'

/** No binary string contains it. */
const PAGE_SEPARATOR = '\u0100'

/** What the readers of one store share. */
interface Store {
  readonly disk: Disk
  readonly cache: CellCache
  readonly prefix: string
  readonly id: number
  /** The disk had no key in this range when that generation of `writtenKeys` began. */
  unused: (KeyRange & { readonly generation: number }) | null
  /** Each list has exactly the slots with that version. `open` is in the order of their first writes. */
  open: Slot[]
  staged: Slot[]
  unwritten: Slot[]
  wasScanned: boolean
}

/** Reads the cells of one store. */
export class CellReader {
  protected readonly store: Store
  readonly #seesUncommitted: boolean

  constructor(store: Store, seesUncommitted: boolean) {
    this.store = store
    this.#seesUncommitted = seesUncommitted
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
    const { disk, prefix, open, staged, unwritten } = this.store
    this.store.wasScanned = true
    const overlay = new Map<string, Cell | undefined>()
    for (const slots of this.#seesUncommitted ? [unwritten, staged, open] : [unwritten])
      for (const slot of slots) if (isInRange(slot.key, range)) overlay.set(slot.key, this.#versionIn(slot))
    const written = [...overlay].filter((entry): entry is [string, string] => typeof entry[1] === 'string')
    const remaining = written.toSorted(byKey).values()
    let next = remaining.next().value
    for await (const [diskKey, value] of disk.scan(this.diskRange(range))) {
      const key = diskKey.slice(prefix.length)
      for (; next !== undefined && next[0] < key; next = remaining.next().value) yield next
      if (!overlay.has(key)) yield [key, value]
    }
    for (; next !== undefined; next = remaining.next().value) yield next
  }

  diskRange(range: KeyRange): KeyRange {
    return { from: this.store.prefix + range.from, to: this.store.prefix + range.to }
  }

  #versionIn(slot: Slot): Cell | undefined {
    if (!this.#seesUncommitted) return slot.committed
    if (slot.open !== undefined) return slot.open
    return slot.staged === undefined ? slot.committed : slot.staged
  }

  #read(key: string, isPage: boolean): Cell {
    const { id, cache } = this.store
    const hash = hashOf(id, key)
    const slot = cache.slots.find(id, key, hash)
    if (slot === undefined) return this.#isAbsent(key, hash) ? null : this.#load(key, isPage, hash, slot)
    slot.wasRead = true
    const cell = this.#versionIn(slot)
    return cell === undefined ? this.#load(key, isPage, hash, slot) : cell
  }

  #isAbsent(key: string, hash: number): boolean {
    const { unused, cache } = this.store
    return (
      unused?.generation === cache.writtenKeys.generation && !cache.writtenKeys.mayHave(hash) && isInRange(key, unused)
    )
  }

  #load(key: string, isPage: boolean, hash: number, known: Slot | undefined): Cell {
    const { disk, cache, prefix, id } = this.store
    const stored = disk.get(prefix + key) ?? null
    const cell = isPage && stored !== null ? stored.split(PAGE_SEPARATOR) : stored
    const slot = known ?? cache.slots.add(id, key, hash)
    cache.hold(slot, cell)
    cache.release(slot)
    cache.trim()
    return cell
  }
}

/**
 * The cells of one store with its writes. A write is open until its changelog record is taken, then staged until the
 * transaction commits, then unwritten until the disk has it.
 */
export class Cells extends CellReader {
  /** Sees no open or staged write. */
  readonly committed: CellReader
  readonly #undo: UndoLog
  #openBytes = 0
  #stagedBytes = 0
  /** This store's part of the cache's `waitingBytes`. */
  #waitingBytes = 0
  #isWriting = false

  constructor(disk: Disk, cache: CellCache, prefix: string, undo = new UndoLog()) {
    const id = cache.idOf(prefix)
    super({ disk, cache, prefix, id, unused: null, open: [], staged: [], unwritten: [], wasScanned: false }, true)
    this.#undo = undo
    this.committed = new CellReader(this.store, false)
  }

  get uncommittedBytes(): number {
    return this.#openBytes + this.#stagedBytes
  }

  /** Since the last write. Each scan searches all unwritten cells, so such a store should keep few. */
  get wasScanned(): boolean {
    return this.store.wasScanned
  }

  /** `rangeOf` returns a range without a committed key. Reads of absent keys in it then skip the disk. */
  noteUnused(rangeOf: () => KeyRange): void {
    const { generation } = this.store.cache.writtenKeys
    if (this.store.unused?.generation !== generation) this.store.unused = { ...rangeOf(), generation }
  }

  set(key: string, cell: Cell): Slot {
    const { id, cache, open } = this.store
    const hash = hashOf(id, key)
    const slot = cache.slots.find(id, key, hash) ?? cache.slots.add(id, key, hash)
    const replaced = slot.open
    if (replaced === undefined) open.push(slot)
    this.#openBytes += heapBytesOf(key, cell) - (replaced === undefined ? 0 : heapBytesOf(key, replaced))
    slot.open = cell
    this.#undo.add<Slot, Cell>(this, slot, replaced)
    return slot
  }

  revert(slot: Slot, previous: Cell | undefined): void {
    const { key, open = null } = slot
    this.#openBytes += (previous === undefined ? 0 : heapBytesOf(key, previous)) - heapBytesOf(key, open)
    slot.open = previous
    if (previous !== undefined) return
    assert(this.store.open.pop() === slot, 'writes are reverted in reverse order')
    slot.logged = undefined
    this.store.cache.slots.removeIfEmpty(slot)
  }

  stage(): void {
    const { open, staged } = this.store
    if (open.length === 0) return
    for (const slot of open) {
      if (slot.staged === undefined) staged.push(slot)
      slot.staged = slot.open
      slot.open = slot.logged = undefined
    }
    this.store.open = []
    this.#stagedBytes += this.#openBytes
    this.#openBytes = 0
  }

  /** Commits the staged writes in memory. */
  commit(): void {
    assert(!this.#isWriting, 'a commit does not overlap a write')
    const { cache, staged, unwritten } = this.store
    let addedBytes = 0
    for (const slot of staged) {
      if (slot.isUnwritten) addedBytes -= slot.bytes
      else unwritten.push(slot)
      slot.isUnwritten = true
      cache.hold(slot, slot.staged!)
      slot.staged = undefined
      addedBytes += slot.bytes
    }
    this.store.staged = []
    this.#stagedBytes = 0
    this.#addWaiting(addedBytes)
    cache.trim()
  }

  /** Adds the unwritten cells to the batch. */
  beginWrite(batch: DiskWrite[]): void {
    assert(!this.#isWriting, 'one write runs at a time')
    const { prefix, unwritten, unused, cache } = this.store
    for (const { key, hash, committed: cell = null } of unwritten) {
      if (unused !== null) cache.writtenKeys.add(hash)
      batch.push([prefix + key, cell === null || typeof cell === 'string' ? cell : cell.join(PAGE_SEPARATOR)])
    }
    this.#isWriting = true
    this.#addWaiting(-this.#waitingBytes)
  }

  endWrite(): void {
    const { cache, unwritten } = this.store
    for (const slot of unwritten) cache.release(slot)
    this.store.unwritten = []
    this.store.wasScanned = false
    this.#isWriting = false
    cache.trim()
  }

  /** Returns to the last commit. */
  discard(): void {
    for (const slot of new Set([...this.store.open, ...this.store.staged])) {
      slot.open = slot.logged = slot.staged = undefined
      this.store.cache.slots.removeIfEmpty(slot)
    }
    this.store.open = []
    this.store.staged = []
    this.#openBytes = 0
    this.#stagedBytes = 0
  }

  /** Returns to the state of the disk. */
  reset(): void {
    this.discard()
    this.#addWaiting(-this.#waitingBytes)
    this.endWrite()
    this.store.cache.evict(this.store.prefix)
  }

  #addWaiting(bytes: number): void {
    this.#waitingBytes += bytes
    this.store.cache.waitingBytes += bytes
  }
}
