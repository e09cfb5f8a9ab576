/**
 * The memory of the tail cache. Batches are copied into slabs that are reused, so that caching creates no garbage. A
 * slab is reused only after the cache and every reader have released it. A reader that never does so costs one new
 * slab, and blocks nothing.
 */
import { assert } from '@kavka/kernel'
import { ReadMemory } from './read-memory.ts'
import type { LentMemory } from './read-memory.ts'

/** Holds the largest batch of librdkafka's defaults. */
const SLAB_BYTES_MAX = 1024 * 1024
const SLABS_MIN = 4
/** Reads are lent slabs while all slabs in use are at most this multiple of the cache's size. */
const LENT_FACTOR_MAX = 2

export class Slab {
  readonly bytes: Buffer
  readonly #memory: LentMemory | null
  /** The cached runs, the unreleased reads and the writer. Once it is zero, it never rises again. */
  #users = 1

  constructor(bytes: Buffer, memory: LentMemory | null) {
    this.bytes = bytes
    this.#memory = memory
  }

  get isInUse(): boolean {
    return this.#users > 0
  }

  retain(): this {
    assert(this.#users > 0, 'a released slab must not be used')
    this.#users++
    return this
  }

  release(): void {
    assert(this.#users > 0, 'a slab must be released only by its users')
    if (--this.#users === 0) this.#memory?.giveBack()
  }
}

/** The slabs of one read. */
export class SlabLease implements LentMemory {
  #slabs: Slab[] | null = []

  add(slab: Slab): void {
    if (this.#slabs!.at(-1) !== slab) this.#slabs!.push(slab.retain())
  }

  giveBack(): void {
    assert(this.#slabs !== null, 'the memory of a read must be released only once')
    for (const slab of this.#slabs) slab.release()
    this.#slabs = null
  }
}

export interface StoredRun {
  /** The caller must release it. */
  readonly slab: Slab
  readonly start: number
  /** The unused end of the previous slab. */
  readonly skippedBytes: number
}

export class TailSlabs {
  readonly #cacheBytes: number
  readonly #slabBytes: number
  readonly #memory: ReadMemory
  #current: Slab | null = null
  #usedBytes = 0
  /** The references are weak, because a closed connection never releases its slabs. */
  #inUse: WeakRef<Slab>[] = []

  constructor(cacheBytes: number, overwritesReleased: boolean) {
    this.#cacheBytes = cacheBytes
    this.#slabBytes = Math.min(SLAB_BYTES_MAX, Math.floor(cacheBytes / SLABS_MIN))
    this.#memory = new ReadMemory({ pieceBytes: this.#slabBytes, idlePiecesMax: Infinity, overwritesReleased })
  }

  /** False while slow readers hold too many evicted slabs. A small read can hold many, which its size does not show. */
  get mayLend(): boolean {
    return this.#inUse.length * this.#slabBytes <= LENT_FACTOR_MAX * this.#cacheBytes
  }

  /** Frees every slab that no run or reader uses. */
  freeUnused(): void {
    this.#current?.release()
    this.#current = null
    this.#memory.freeIdle()
  }

  store(records: Buffer): StoredRun {
    if (records.length > this.#slabBytes)
      return { slab: new Slab(this.#copyOf(records), null), start: 0, skippedBytes: 0 }
    let skippedBytes = 0
    if (this.#current === null || this.#usedBytes + records.length > this.#slabBytes) {
      if (this.#current !== null) skippedBytes = this.#slabBytes - this.#usedBytes
      this.#current?.release()
      const piece = this.#memory.lend(this.#slabBytes)
      this.#current = new Slab(piece.bytes, piece)
      this.#usedBytes = 0
      this.#inUse = this.#inUse.filter((slab) => slab.deref()?.isInUse)
      this.#inUse.push(new WeakRef(this.#current))
    }
    const start = this.#usedBytes
    this.#current.bytes.set(records, start)
    this.#usedBytes += records.length
    return { slab: this.#current.retain(), start, skippedBytes }
  }

  /** The caller's memory is reused. A run that exceeds the whole cache is evicted at once, and needs no copy. */
  #copyOf(records: Buffer): Buffer {
    const copy = Buffer.allocUnsafeSlow(records.length > this.#cacheBytes ? 0 : records.length)
    records.copy(copy)
    return copy
  }
}
