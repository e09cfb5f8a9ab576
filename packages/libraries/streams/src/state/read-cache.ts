/** A page of a `SortedMap`. It stays decoded in memory, and is never changed in place. */
export type Page = readonly string[]

/** The value of one key on disk. Null stands for a key that is deleted or known to be absent. */
export type Cell = string | Page | null

/** Estimates of what V8 needs beside the characters. */
const ENTRY_OVERHEAD_BYTES = 128
const STRING_OVERHEAD_BYTES = 32

export function heapBytesOf(key: string, cell: Cell): number {
  let bytes = ENTRY_OVERHEAD_BYTES + key.length
  if (cell === null) return bytes
  if (typeof cell === 'string') return bytes + cell.length
  for (const item of cell) bytes += STRING_OVERHEAD_BYTES + item.length
  return bytes
}

/** Cells by store and key. Joining the two would cost a copy and a hash for each read. */
type Generation = Map<string, Map<string, Cell>>

/** Committed cells of all tasks. Two generations approximate LRU order without any work on a hit in the newer one. */
export class ReadCache {
  readonly #generationBytesMax: number
  #newer: Generation = new Map()
  #older: Generation = new Map()
  #newerBytes = 0

  constructor(bytesMax: number) {
    this.#generationBytesMax = bytesMax / 2
  }

  get(store: string, key: string): Cell | undefined {
    const recent = this.#newer.get(store)?.get(key)
    if (recent !== undefined) return recent
    const cell = this.#older.get(store)?.get(key)
    if (cell !== undefined) this.set(store, key, cell)
    return cell
  }

  set(store: string, key: string, cell: Cell): void {
    let cells = this.#newer.get(store)
    if (cells === undefined) {
      cells = new Map()
      this.#newer.set(store, cells)
    }
    const replaced = cells.get(key)
    cells.set(key, cell)
    this.#newerBytes += heapBytesOf(key, cell) - (replaced === undefined ? 0 : heapBytesOf(key, replaced))
    if (this.#newerBytes <= this.#generationBytesMax) return
    this.#older = this.#newer
    this.#newer = new Map()
    this.#newerBytes = 0
  }

  evict(store: string): void {
    this.#newer.delete(store)
    this.#older.delete(store)
  }
}
