/**
 * Applies the frames of one stream in order, in time slices. A frame can have thousands of partitions, and each can
 * roll a segment. A frame that waits here has not returned its credit, so flow control bounds the queue.
 */
import { inNextSlice, runInline } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { FifoQueue } from '../core/fifo-queue.ts'
import type { LeaderFrame, LeaderPartitionFrame } from '../ports.ts'

/** A frame with up to this many partitions needs no time slice, so it is not copied on a busy node. */
const SMALL_FRAME_ENTRIES = 8

export interface FrameQueueDependencies {
  readonly scheduler: Scheduler
  readonly apply: (entry: LeaderPartitionFrame) => void
  /** Called after the last entry of a frame. */
  readonly applied: (entries: readonly LeaderPartitionFrame[]) => void
}

interface WaitingFrame {
  entries: readonly LeaderPartitionFrame[]
  next: number
}

export class FrameQueue {
  readonly #dependencies: FrameQueueDependencies
  /** Invariant: while it has frames, a call of `#resume` waits for a time slice. */
  readonly #waiting = new FifoQueue<WaitingFrame>()
  #isResuming = false

  constructor(dependencies: FrameQueueDependencies) {
    this.#dependencies = dependencies
  }

  add({ partitions: entries }: LeaderFrame): void {
    const { scheduler, apply, applied } = this.#dependencies
    if (entries.length <= SMALL_FRAME_ENTRIES && this.#waiting.length === 0) {
      for (const entry of entries) apply(entry)
      return applied(entries)
    }
    const frame: WaitingFrame = { entries, next: 0 }
    this.#waiting.push(frame)
    runInline(scheduler, this.#applyUntil)
    if (this.#waiting.length === 0) return
    // The transport reuses the memory of the records after this tick.
    frame.entries = entries.map((entry, index) => (index < frame.next ? entry : withOwnRecords(entry)))
    this.#resumeLater()
  }

  /** Drops the frames of a closed stream. The leader repeats them on the next stream. */
  clear(): void {
    this.#waiting.clear()
  }

  #resumeLater(): void {
    if (this.#isResuming || this.#waiting.length === 0) return
    this.#isResuming = true
    inNextSlice(this.#dependencies.scheduler, this.#resume)
  }

  readonly #resume = (endMs: number): void => {
    this.#isResuming = false
    // Writes to all partitions of the stream wait for the queue, so it also takes what is left of the inline time.
    this.#applyUntil(endMs)
    runInline(this.#dependencies.scheduler, this.#applyUntil)
    this.#resumeLater()
  }

  /** An entry can close the stream, which clears the queue. */
  readonly #applyUntil = (endMs: number): void => {
    const { scheduler, apply, applied } = this.#dependencies
    for (let frame = this.#waiting.peek(); frame !== undefined; frame = this.#waiting.peek()) {
      const entry = frame.entries[frame.next++]
      const isLast = frame.next >= frame.entries.length
      if (isLast) this.#waiting.shift()
      if (entry !== undefined) apply(entry)
      if (isLast) applied(frame.entries)
      if (scheduler.monotonicMs() >= endMs) return
    }
  }
}

function withOwnRecords(entry: LeaderPartitionFrame): LeaderPartitionFrame {
  return { ...entry, records: entry.records.map((piece) => Buffer.from(piece)) }
}
