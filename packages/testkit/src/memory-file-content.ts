import type { Random } from '@kavka/kernel'

type Change =
  | { readonly kind: 'write'; readonly position: number; readonly bytes: Buffer }
  | { readonly kind: 'truncate'; readonly sizeBytes: number }

/** The content of one file: the page cache version, the durable version, and the unsynced changes between them. */
export class MemoryFileContent {
  #cached = new GrowingBuffer()
  #durable = new GrowingBuffer()
  #unsynced: Change[] = []
  #changes = 0
  /** True if the two versions may differ even after all changes are synced. */
  #hasDiverged = false
  /** The modification time, according to the writer's clock. */
  modifiedMs: number
  /** The positions of bad sectors. */
  unreadable: readonly number[] = []

  constructor(modifiedMs = 0) {
    this.modifiedMs = modifiedMs
  }

  get sizeBytes(): number {
    return this.#cached.size
  }

  copy(): Buffer {
    return Buffer.from(this.#cached.bytes())
  }

  copyDurable(): Buffer {
    return Buffer.from(this.#durable.bytes())
  }

  /** The content that a successful sync would make durable. */
  copyWrittenBack(): Buffer {
    const written = this.#durable.clone()
    for (const change of this.#unsynced) written.apply(change)
    return written.bytes()
  }

  read(target: Buffer, targetOffset: number, length: number, position: number): number {
    const end = Math.min(position + length, this.#cached.size)
    if (position >= end) return 0
    return this.#cached.copyTo(target, targetOffset, position, end)
  }

  write(bytes: Uint8Array, position: number): void {
    if (bytes.length > 0) this.#change({ kind: 'write', position, bytes: Buffer.from(bytes) })
  }

  truncate(sizeBytes: number): void {
    this.unreadable = this.unreadable.filter((position) => position < sizeBytes)
    this.#change({ kind: 'truncate', sizeBytes })
  }

  corrupt(position: number, bytes: Uint8Array): void {
    this.#hasDiverged = true
    this.#cached.write(bytes, position)
    this.#durable.write(bytes, position)
  }

  /** Returns a marker for the changes made so far, for use with `sync` and `forget`. */
  mark(): number {
    return this.#changes
  }

  /** Makes the changes up to the mark durable. */
  sync(mark: number): void {
    for (const change of this.#takeUpTo(mark)) this.#durable.apply(change)
  }

  /** Makes the changes up to the last truncation durable. */
  syncTruncations(): void {
    const last = this.#unsynced.findLastIndex(({ kind }) => kind === 'truncate')
    for (const change of this.#unsynced.splice(0, last + 1)) this.#durable.apply(change)
  }

  /**
   * Discards the writes up to the mark: they stay visible in the page cache but never become durable. Truncations are
   * metadata and remain pending in the file system journal.
   */
  forget(mark: number): void {
    this.#hasDiverged = true
    const truncations = this.#takeUpTo(mark).filter(({ kind }) => kind === 'truncate')
    this.#unsynced = [...truncations, ...this.#unsynced]
  }

  /** Makes the entire cached content durable, including discarded writes. */
  catchUp(): void {
    this.#hasDiverged = false
    this.#unsynced = []
    this.#durable = this.#cached.clone()
  }

  crash(random: Random | undefined): void {
    if (this.#unsynced.length === 0 && !this.#hasDiverged) return
    if (random !== undefined) {
      for (const change of this.#unsynced) this.#survive(change, random)
    }
    this.#unsynced = []
    this.#hasDiverged = false
    this.#cached = this.#durable.clone()
  }

  #survive(change: Change, random: Random): void {
    const fate = random.below(3)
    if (fate === 0) return
    if (fate === 1 || change.kind === 'truncate') return this.#durable.apply(change)
    this.#durable.apply({ ...change, bytes: change.bytes.subarray(0, random.below(change.bytes.length + 1)) })
  }

  #change(change: Change): void {
    this.#unsynced.push(change)
    this.#changes++
    this.#cached.apply(change)
  }

  #takeUpTo(mark: number): Change[] {
    const later = Math.min(this.#changes - mark, this.#unsynced.length)
    if (later === 0) {
      const all = this.#unsynced
      this.#unsynced = []
      return all
    }
    const taken = this.#unsynced.slice(0, this.#unsynced.length - later)
    this.#unsynced = this.#unsynced.slice(taken.length)
    return taken
  }
}

const NO_MEMORY = Buffer.alloc(0)

class GrowingBuffer {
  #memory: Buffer = NO_MEMORY
  /** True while the memory is that of a change, which the other version of the file may also use. */
  #isBorrowed = false
  size = 0

  bytes(): Buffer {
    return this.#memory.subarray(0, this.size)
  }

  copyTo(target: Buffer, targetOffset: number, from: number, to: number): number {
    return this.#memory.copy(target, targetOffset, from, to)
  }

  clone(): GrowingBuffer {
    const copy = new GrowingBuffer()
    copy.write(this.bytes(), 0)
    return copy
  }

  /** An empty file borrows the bytes, because large files such as the space reserve are written only once. */
  apply(change: Change): void {
    if (change.kind === 'truncate') return this.resize(change.sizeBytes)
    if (this.size > 0 || change.position > 0) return this.write(change.bytes, change.position)
    this.#memory = change.bytes
    this.#isBorrowed = true
    this.size = change.bytes.length
  }

  write(bytes: Uint8Array, position: number): void {
    if (bytes.length === 0) return
    const end = position + bytes.length
    this.#reserve(end)
    if (position > this.size) this.#memory.fill(0, this.size, position)
    this.size = Math.max(this.size, end)
    this.#memory.set(bytes, position)
  }

  /** Zero-fills new bytes, including when a truncated file grows again. */
  resize(size: number): void {
    this.#reserve(size)
    if (size > this.size) this.#memory.fill(0, this.size, size)
    this.size = size
  }

  /**
   * Allocates from the Node.js buffer pool, because most files are small. Bytes past the end of the file are
   * uninitialized.
   */
  #reserve(size: number): void {
    if (size <= this.#memory.length && !this.#isBorrowed) return
    this.#isBorrowed = false
    const grown = Buffer.allocUnsafe(Math.max(size, this.#memory.length * 2, 512))
    this.#memory.copy(grown, 0, 0, this.size)
    this.#memory = grown
  }
}
