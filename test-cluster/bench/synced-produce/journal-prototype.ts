/**
 * The write path of a write-ahead journal that the logs of a directory share. It only measures the cost: nothing can
 * replay this journal, so it does not make records durable.
 */
import fs from 'node:fs'

// Read before `install-prototypes.ts` replaces them.
const { constants, fdatasync, fdatasyncSync, openSync, write, writeFileSync, writevSync } = fs
const HALF_BYTES = 64 * 1024 * 1024
const GROUP_BYTES_MAX = 32 * 1024 * 1024
const ENTRY_HEADER_BYTES = 32
const PAGE_BYTES = 4096
const SEGMENT_SYNCS_AT_ONCE = 4

export type SyncCallback = (error: NodeJS.ErrnoException | null) => void

export class JournalPrototype {
  readonly #descriptor: number
  readonly #isDirect: boolean
  #filling = alignedBuffer()
  #writing = alignedBuffer()
  #filledBytes = 0
  #position = 0
  #waiting: SyncCallback[] = []
  #inFlight: SyncCallback[] | null = null
  readonly #dirtySegments = new Set<number>()

  /** `direct` bypasses the page cache and needs one system call per group. */
  constructor(path: string, mode: 'buffered' | 'direct') {
    this.#isDirect = mode === 'direct'
    // Overwriting allocated blocks changes no file system metadata, which makes the sync cheaper.
    writeFileSync(path, Buffer.alloc(2 * HALF_BYTES))
    this.#descriptor = openSync(path, constants.O_RDWR | (this.#isDirect ? constants.O_DIRECT | constants.O_DSYNC : 0))
    fdatasyncSync(this.#descriptor)
  }

  written(segment: number, buffers: readonly Uint8Array[]): void {
    this.#dirtySegments.add(segment)
    this.#filledBytes += ENTRY_HEADER_BYTES
    for (const buffer of buffers) {
      this.#filling.set(buffer, this.#filledBytes)
      this.#filledBytes += buffer.length
    }
  }

  sync(_segment: number, callback: SyncCallback): void {
    if (this.#filledBytes > 0) {
      if (this.#waiting.push(callback) === 1) process.nextTick(() => this.#commit())
    } else if (this.#inFlight === null) callback(null)
    else this.#inFlight.push(callback)
  }

  #commit(): void {
    if (this.#inFlight !== null || this.#waiting.length === 0) return
    const buffer = this.#filling
    const group = buffer.subarray(0, Math.ceil(this.#filledBytes / PAGE_BYTES) * PAGE_BYTES)
    const callbacks = this.#waiting
    this.#filling = this.#writing
    this.#writing = buffer
    this.#filledBytes = 0
    this.#waiting = []
    this.#inFlight = callbacks
    if ((this.#position % HALF_BYTES) + group.length >= HALF_BYTES) this.#switchHalves()
    const done: SyncCallback = (error) => {
      this.#inFlight = null
      for (const callback of callbacks) callback(error)
      // The logs request their next syncs at the end of this tick.
      setImmediate(() => setImmediate(() => this.#commit()))
    }
    if (this.#isDirect) {
      write(this.#descriptor, group, 0, group.length, this.#position, done)
    } else {
      writevSync(this.#descriptor, [group], this.#position)
      fdatasync(this.#descriptor, done)
    }
    this.#position += group.length
  }

  /** The segments are synced in the background, so that the full half can be reused. */
  #switchHalves(): void {
    this.#position = this.#position < HALF_BYTES ? HALF_BYTES : 0
    const segments = [...this.#dirtySegments]
    this.#dirtySegments.clear()
    const syncNext = (): void => {
      const segment = segments.pop()
      if (segment !== undefined) fdatasync(segment, syncNext)
    }
    for (let count = 0; count < SEGMENT_SYNCS_AT_ONCE; count++) syncNext()
  }
}

/** Direct I/O needs page-aligned memory, which Node.js allocates only for WebAssembly. */
function alignedBuffer(): Buffer {
  const { WebAssembly } = globalThis as unknown as {
    WebAssembly: { Memory: new (pages: { initial: number }) => { buffer: ArrayBuffer } }
  }
  return Buffer.from(new WebAssembly.Memory({ initial: GROUP_BYTES_MAX / 65_536 }).buffer)
}
