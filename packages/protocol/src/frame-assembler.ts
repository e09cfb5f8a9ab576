/**
 * Splits a TCP stream into Kafka frames (an int32 length followed by that many bytes). The assembler is sans-IO and
 * pull-based, so a connection with enough requests in flight applies backpressure by not calling `next`.
 */
import { assert } from '@kavka/kernel'

/** The stream is unreadable, and the caller must close the connection. */
export interface FramingFailure {
  readonly reason: string
  /** The four bytes received in place of a length. They often reveal which other protocol the peer uses. */
  readonly lengthBytes: Buffer
}

export interface FrameAssemblerOptions {
  readonly frameBytesMax: number
  /** Replaces `TRUSTED_LENGTH_BYTES_MAX`. */
  readonly trustedBytesMax?: number
  /** Provides the memory of a frame that spans several chunks. */
  readonly allocate?: ((sizeBytes: number) => Buffer) | undefined
}

const LENGTH_BYTES = 4
/**
 * A frame that is contained in a single chunk is returned as a view into that chunk, unless the chunk exceeds the size
 * of the frame by more than this factor.
 */
const VIEW_RETENTION_FACTOR_MAX = 4
/**
 * The maximum number of bytes that are preallocated for a declared frame length. Beyond this size, the buffer grows as
 * data arrives.
 */
const TRUSTED_LENGTH_BYTES_MAX = 4 * 1024 * 1024

export class FrameAssembler {
  #frameBytesMax: number
  readonly #trustedBytesMax: number
  readonly #allocate: (sizeBytes: number) => Buffer
  readonly #lengthBytes = Buffer.alloc(LENGTH_BYTES)
  #lengthFilled = 0
  #chunk: Buffer | null = null
  #chunkAt = 0
  #frame: Buffer | null = null
  #frameFilled = 0
  #frameLength = 0

  constructor(options: FrameAssemblerOptions) {
    assert(options.frameBytesMax > 0, 'frameBytesMax must be positive', { ...options })
    this.#frameBytesMax = options.frameBytesMax
    this.#trustedBytesMax = options.trustedBytesMax ?? TRUSTED_LENGTH_BYTES_MAX
    this.#allocate = options.allocate ?? ((sizeBytes) => Buffer.allocUnsafeSlow(sizeBytes))
  }

  /** True while a frame is partially received. */
  get isWithinFrame(): boolean {
    return this.#lengthFilled > 0
  }

  /** Takes effect with the next frame. */
  set frameBytesMax(value: number) {
    assert(value > 0, 'frameBytesMax must be positive', { value })
    this.#frameBytesMax = value
  }

  /** True if there are received bytes that `next` has not consumed yet. */
  get hasMore(): boolean {
    return this.#chunk !== null
  }

  /**
   * Adds the next chunk of the stream. This copies the unconsumed bytes unless `next` has returned null. A destroyed
   * socket ignores `pause` and still delivers the chunks that it has buffered.
   */
  push(chunk: Buffer): void {
    if (chunk.length === 0) return
    this.#chunk = this.#chunk === null ? chunk : Buffer.concat([this.#chunk.subarray(this.#chunkAt), chunk])
    this.#chunkAt = 0
  }

  /** Returns the length of the next frame without allocating it, or 0 if the length is incomplete or invalid. */
  announcedBytes(): number {
    if (this.#chunk === null || (this.#frame === null && !this.#beginFrame())) return 0
    return this.#frameLength > 0 && this.#frameLength <= this.#frameBytesMax ? this.#frameLength : 0
  }

  /** The number of bytes that have arrived after the length of the next frame. Valid after `announcedBytes`. */
  get arrivedBytes(): number {
    return this.#frameFilled + (this.#chunk === null ? 0 : this.#chunk.length - this.#chunkAt)
  }

  /** Returns the next complete frame without its length prefix, or null if more bytes are needed. */
  next(): Buffer | FramingFailure | null {
    if (this.#chunk === null) return null
    if (this.#frame === null && !this.#beginFrame()) return null
    const failure = this.#failureOfLength()
    if (failure !== null) return failure
    const frame = this.#wholeFrameInChunk() ?? this.#fillFrame()
    if (this.#chunk !== null && this.#chunkAt === this.#chunk.length) this.#chunk = null
    return frame
  }

  /** Reads the length prefix. Returns false if it is incomplete. */
  #beginFrame(): boolean {
    const chunk = this.#chunk!
    while (this.#lengthFilled < LENGTH_BYTES && this.#chunkAt < chunk.length) {
      this.#lengthBytes[this.#lengthFilled++] = chunk[this.#chunkAt++]!
    }
    if (this.#lengthFilled < LENGTH_BYTES) {
      this.#chunk = null
      return false
    }
    this.#frameLength = this.#lengthBytes.readInt32BE(0)
    return true
  }

  #failureOfLength(): FramingFailure | null {
    const lengthBytes = this.#lengthBytes
    if (this.#frameLength < 0) return { reason: `negative frame length ${this.#frameLength}`, lengthBytes }
    if (this.#frameLength <= this.#frameBytesMax) return null
    return { reason: `frame length ${this.#frameLength} is larger than ${this.#frameBytesMax}`, lengthBytes }
  }

  #wholeFrameInChunk(): Buffer | null {
    const chunk = this.#chunk
    if (this.#frame !== null || chunk === null || chunk.length - this.#chunkAt < this.#frameLength) return null
    const view = chunk.subarray(this.#chunkAt, this.#chunkAt + this.#frameLength)
    this.#chunkAt += this.#frameLength
    this.#lengthFilled = 0
    return view.length * VIEW_RETENTION_FACTOR_MAX < chunk.length ? Buffer.from(view) : view
  }

  #fillFrame(): Buffer | null {
    const chunk = this.#chunk
    this.#frame ??= this.#allocate(Math.min(this.#frameLength, this.#trustedBytesMax))
    if (chunk === null) return null
    const count = Math.min(chunk.length - this.#chunkAt, this.#frameLength - this.#frameFilled)
    this.#ensureCapacity(this.#frameFilled + count)
    chunk.copy(this.#frame, this.#frameFilled, this.#chunkAt, this.#chunkAt + count)
    this.#chunkAt += count
    this.#frameFilled += count
    if (this.#frameFilled < this.#frameLength) return null
    return this.#endFrame()
  }

  #ensureCapacity(size: number): void {
    const frame = this.#frame!
    if (size <= frame.length) return
    const bigger = Buffer.allocUnsafeSlow(Math.min(this.#frameLength, Math.max(size, frame.length * 2)))
    frame.copy(bigger, 0, 0, this.#frameFilled)
    this.#frame = bigger
  }

  #endFrame(): Buffer {
    const frame = this.#frame!
    assert(frame.length === this.#frameLength, 'the buffer of a complete frame must match the frame length')
    this.#frame = null
    this.#frameFilled = 0
    this.#lengthFilled = 0
    return frame
  }
}
