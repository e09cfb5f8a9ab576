/**
 * The receive buffers of a connection. Slabs are filled sequentially. A slab is reused after the event-loop tick in
 * which its last frame was handled, so receiving records creates no garbage. Code that holds a view of a slab must
 * finish using it by the end of the tick. The log writes its appends at that point.
 */
import { assert } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { FRAME_HEADER_BYTES } from './frame-layout.ts'
import { frameLengthAt } from './single-stream.ts'

/** Large enough for several frames, because an incomplete frame at the end of a slab is copied to the next one. */
export const SLAB_BYTES = 512 * 1024
/**
 * If a slab has less free space than this, switching to a new slab is cheaper than a small read, as long as only a few
 * bytes must be copied.
 */
const ROOM_BYTES_MIN = 32 * 1024
const MOVED_BYTES_MAX = 16 * 1024

/** A larger frame gets a slab of its own, whose size is a multiple of `SLAB_BYTES`. A stream has up to four in use. */
const FREE_LARGE_SLABS_MAX = 8

/** Handles the complete frames between two positions and returns the position of the remainder. */
export type FrameHandler = (bytes: Buffer, start: number, end: number) => number

/** The free slabs, shared by all connections. */
export class SlabPool {
  readonly #slabsMax: number
  readonly #free: Buffer[] = []
  /** Held weakly, so that a node gets the memory back after a catch-up. Oldest first. */
  #freeLarge: WeakRef<Buffer>[] = []

  constructor(options: { readonly slabsMax: number }) {
    this.#slabsMax = options.slabsMax
  }

  /** Returns a slab of at least `sizeBytes`. */
  take(sizeBytes = SLAB_BYTES): Buffer {
    if (sizeBytes <= SLAB_BYTES) return this.#free.pop() ?? Buffer.allocUnsafeSlow(SLAB_BYTES)
    const index = this.#freeLarge.findLastIndex((slab) => (slab.deref()?.length ?? 0) >= sizeBytes)
    if (index >= 0) return this.#freeLarge.splice(index, 1)[0]!.deref()!
    return Buffer.allocUnsafeSlow(Math.ceil(sizeBytes / SLAB_BYTES) * SLAB_BYTES)
  }

  give(slab: Buffer): void {
    if (slab.length > SLAB_BYTES) this.#freeLarge = [...this.#freeLarge, new WeakRef(slab)].slice(-FREE_LARGE_SLABS_MAX)
    else if (slab.length === SLAB_BYTES && this.#free.length < this.#slabsMax) this.#free.push(slab)
  }
}

export class ReceiveMemory {
  readonly #handle: FrameHandler
  readonly #pool: SlabPool
  readonly #scheduler: Scheduler
  #slab: Buffer
  /** Where reads end. A large slab takes its frame and the next header, which tells the size of the next slab. */
  #limit = SLAB_BYTES
  /** The range of received bytes that have not been handled. */
  #start = 0
  #end = 0

  constructor(handle: FrameHandler, { pool, scheduler }: { readonly pool: SlabPool; readonly scheduler: Scheduler }) {
    this.#handle = handle
    this.#pool = pool
    this.#scheduler = scheduler
    this.#slab = pool.take()
  }

  /** Returns the buffer for the next read, which is never empty. It stays the same until `filled` is called. */
  room(): Buffer {
    return this.#slab.subarray(this.#end, this.#limit)
  }

  /** Call after `count` bytes were read into `room()`. */
  filled(count: number): void {
    this.#end += count
    this.#start = this.#handle(this.#slab, this.#start, this.#end)
    assert(this.#start <= this.#end && this.#end <= this.#limit, 'frames end where bytes end', {
      start: this.#start,
      end: this.#end,
    })
    this.#makeRoom()
  }

  /** Copies in bytes that were read into another buffer. */
  copy(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const count = bytes.copy(this.room(), 0, at)
      at += count
      this.filled(count)
    }
  }

  #makeRoom(): void {
    const begun = this.#end - this.#start
    const needed =
      begun < FRAME_HEADER_BYTES ? FRAME_HEADER_BYTES : FRAME_HEADER_BYTES + frameLengthAt(this.#slab, this.#start)
    const isSpent =
      this.#slab.length === SLAB_BYTES
        ? this.#limit - this.#end < ROOM_BYTES_MIN && begun <= MOVED_BYTES_MAX
        : this.#start > 0
    if (this.#limit - this.#start < needed || isSpent) this.#move(needed)
  }

  /**
   * Frees the old slab at the end of the tick. The log's write runs first, because the log scheduled it when it
   * received the first record, and callbacks run in order. No socket is read between the two callbacks.
   */
  #move(needed: number): void {
    const left = this.#slab
    this.#limit = needed <= SLAB_BYTES ? SLAB_BYTES : needed + FRAME_HEADER_BYTES
    this.#slab = this.#pool.take(this.#limit)
    left.copy(this.#slab, 0, this.#start, this.#end)
    this.#end -= this.#start
    this.#start = 0
    this.#scheduler.soon(() => this.#pool.give(left))
  }
}
