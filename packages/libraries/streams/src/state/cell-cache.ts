import { SlotTable } from './slot-table.ts'
import type { Cell, Slot } from './slot-table.ts'
import { WrittenKeys } from './written-keys.ts'

/** Estimates of what V8 needs beside the characters. */
const ENTRY_OVERHEAD_BYTES = 160
const STRING_OVERHEAD_BYTES = 32
/** The rest of the cache stays available for reads. */
const UNWRITTEN_SHARE_MAX = 0.75
const FILTER_SHARE = 1 / 32

export function heapBytesOf(key: string, cell: Cell): number {
  let bytes = ENTRY_OVERHEAD_BYTES + key.length
  if (cell === null) return bytes
  if (typeof cell === 'string') return bytes + cell.length
  for (const item of cell) bytes += STRING_OVERHEAD_BYTES + item.length
  return bytes
}

/** Limits the committed cells that all tasks keep in memory. A cell that was read gets a second chance. */
export class CellCache {
  readonly slots = new SlotTable()
  readonly writtenKeys: WrittenKeys
  readonly #bytesMax: number
  /** The slots of a store outlive its task, so that a recovery starts with a warm cache. */
  readonly #ids = new Map<string, number>()
  /** A queue in two parts: `#leaving` is in reverse order. It has every slot whose committed cell is on the disk. */
  #leaving: Slot[] = []
  #arriving: Slot[] = []
  #bytes = 0
  /** The size of the committed cells whose write has not begun. */
  waitingBytes = 0

  constructor(bytesMax: number) {
    this.writtenKeys = new WrittenKeys(FILTER_SHARE * bytesMax)
    this.#bytesMax = (1 - FILTER_SHARE) * bytesMax
  }

  /** If true, a commit must not delay its write. */
  get needsWrite(): boolean {
    return this.waitingBytes > UNWRITTEN_SHARE_MAX * this.#bytesMax
  }

  idOf(store: string): number {
    return this.#ids.getOrInsert(store, this.#ids.size)
  }

  /** Sets the committed cell. Call `trim` afterwards. */
  hold(slot: Slot, cell: Cell): void {
    const bytes = heapBytesOf(slot.key, cell)
    this.#bytes += bytes - slot.bytes
    slot.bytes = bytes
    slot.committed = cell
  }

  /** Allows the eviction of a cell that the disk has. */
  release(slot: Slot): void {
    slot.isUnwritten = false
    if (slot.isQueued) return
    slot.isQueued = true
    this.#arriving.push(slot)
  }

  trim(): void {
    while (this.#bytes > this.#bytesMax) {
      if (this.#leaving.length === 0) [this.#leaving, this.#arriving] = [this.#arriving.toReversed(), []]
      const slot = this.#leaving.pop()
      if (slot === undefined) return
      slot.isQueued = false
      if (slot.isUnwritten) continue
      if (slot.wasRead) this.release(slot)
      else this.#drop(slot)
      slot.wasRead = false
    }
  }

  /** Drops the committed cells of a store, apart from those that the disk lacks. */
  evict(store: string): void {
    const id = this.idOf(store)
    for (const slot of this.slots.all()) if (slot.store === id && !slot.isUnwritten) this.#drop(slot)
    this.#leaving = this.#leaving.filter(({ isQueued }) => isQueued)
    this.#arriving = this.#arriving.filter(({ isQueued }) => isQueued)
  }

  #drop(slot: Slot): void {
    this.#bytes -= slot.bytes
    slot.bytes = 0
    slot.committed = undefined
    slot.isQueued = false
    this.slots.removeIfEmpty(slot)
  }
}
