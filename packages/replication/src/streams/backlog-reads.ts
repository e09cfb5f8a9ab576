/**
 * Decides which partitions of a stream read their backlog next, and how much. A backlog consists of records below the
 * high watermark, for which no producer waits. Each read and each frame wakes several threads on both brokers, so the
 * partitions take turns with a few large reads. These need no credit, so a frame is ready when one returns.
 */
import { FifoQueue } from '../core/fifo-queue.ts'
import type { SendWindow } from '../core/send-window.ts'

/** The reads of one stream that are running or wait to be sent. This bounds their memory and their threads. */
export const BACKLOG_READS_MAX = 3
/** Live records would queue behind large frames, so a stream sends none for this long after a live record. */
export const LIVE_MS = 5_000
/** The leader does not know of a follower's throttle, which must be able to end a position before its frames grow. */
const LARGE_FRAMES_BEFORE_GROWTH = 3

export interface BacklogOptions {
  /** The target size of the records in one frame. A single larger batch is still sent. */
  readonly frameBytesMax: number
  /** Replaces `frameBytesMax` while a fast stream carries only a backlog. */
  readonly backlogFrameBytesMax: number
}

export interface BacklogPosition {
  /** The bytes of its current backlog that have been sent. With 0, it needs no turn and reads when a frame is built. */
  backlogBytes: number
  /** True while it has a read that is running, or that will be sent as soon as the stream allows. */
  readonly hasPendingRead: boolean
}

export class BacklogReads<Position extends BacklogPosition> {
  readonly #options: BacklogOptions
  readonly #window: Pick<SendWindow, 'wouldBeOnTime'>
  readonly #waiting = new FifoQueue<Position>()
  /** A position can lose its read in many ways, so it does not return its turn. `next` checks who still has one. */
  #admitted: Position[] = []
  #liveMs = -Infinity

  constructor(options: BacklogOptions, window: Pick<SendWindow, 'wouldBeOnTime'>) {
    this.#options = options
    this.#window = window
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0
  }

  add(position: Position): void {
    this.#waiting.push(position)
  }

  /** Returns the position that may read now, or null. The caller starts that read before the next call. */
  next(): Position | null {
    if (!this.hasWaiting) return null
    this.#admitted = this.#admitted.filter(({ hasPendingRead }) => hasPendingRead)
    if (this.#admitted.length >= BACKLOG_READS_MAX) return null
    const position = this.#waiting.shift()!
    this.#admitted.push(position)
    return position
  }

  /**
   * Call this for every read that the stream sends. A backlog ends when the rest would no longer fill a frame. The high
   * watermark of a busy partition moves during each turn, so a follower could never reach it by taking turns.
   */
  sent(
    position: Position,
    { baseOffset, highWatermark }: { readonly baseOffset: number; readonly highWatermark: number },
    { sizeBytes, nextOffset }: { readonly sizeBytes: number; readonly nextOffset: number },
    nowMs: number,
  ): void {
    if (nextOffset > highWatermark) this.#liveMs = nowMs
    const estimatedBytes = ((highWatermark - nextOffset) * sizeBytes) / (nextOffset - baseOffset)
    position.backlogBytes = estimatedBytes >= this.#options.frameBytesMax ? position.backlogBytes + sizeBytes : 0
  }

  bytesMax({ backlogBytes }: Position, nowMs: number): number {
    const { frameBytesMax, backlogFrameBytesMax } = this.#options
    const isLong = backlogBytes >= LARGE_FRAMES_BEFORE_GROWTH * backlogFrameBytesMax
    const mayGrow = isLong && nowMs - this.#liveMs >= LIVE_MS && this.#window.wouldBeOnTime(backlogFrameBytesMax)
    return mayGrow ? backlogFrameBytesMax : frameBytesMax
  }
}
