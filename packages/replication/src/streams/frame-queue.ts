/**
 * Applies the frames of one stream in time slices. A frame can have thousands of partitions, and each can roll a
 * segment. The entries of a topic keep their order, and topics take turns, so the backlog of one does not stop another.
 * A truncation waits for dozens of syncs, so it ends the slice, also in a small frame.
 */
import { LATE_MS } from '@kavka/controller'
import { inNextSlice, runInline } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { FifoQueue } from '../core/fifo-queue.ts'
import type { LeaderFrame, LeaderPartitionFrame } from '../ports.ts'

/** A frame with up to this many partitions needs no time slice, so it is not copied on a busy node. */
const SMALL_FRAME_ENTRIES = 8
/** Above this backlog, only an applied frame returns its credit, so flow control bounds the queue. */
const CREDITED_BYTES_MAX = 4 * 1024 * 1024
const ENTRY_OVERHEAD_BYTES = 256

export interface FrameQueueDependencies {
  readonly scheduler: Scheduler
  /** Returns true if it truncated a log. */
  readonly apply: (entry: LeaderPartitionFrame) => boolean
  /** Called once for each frame, in the order of arrival. */
  readonly returnCredit: (entries: readonly LeaderPartitionFrame[]) => void
}

interface WaitingFrame {
  readonly entries: readonly LeaderPartitionFrame[]
  readonly receivedMs: number
  unapplied: number
}

interface WaitingEntry {
  readonly entry: LeaderPartitionFrame
  readonly frame: WaitingFrame
}

export class FrameQueue {
  readonly #dependencies: FrameQueueDependencies
  /** In the order of their turns. Invariant: no queue is empty, and while there is one, `#resume` is scheduled. */
  readonly #topics = new Map<Uuid, FifoQueue<WaitingEntry>>()
  readonly #uncredited = new FifoQueue<WaitingFrame>()
  #waitingBytes = 0
  #isResuming = false
  /** True from a truncation until the next slice. No entry is applied meanwhile. */
  #hasTruncated = false
  /** Counts the calls of `clear`, because applying an entry can close the stream. */
  #generation = 0

  constructor(dependencies: FrameQueueDependencies) {
    this.#dependencies = dependencies
  }

  add({ partitions: entries }: LeaderFrame): void {
    const { scheduler, apply, returnCredit } = this.#dependencies
    const generation = this.#generation
    let count = 0
    if (this.#topics.size === 0 && entries.length <= SMALL_FRAME_ENTRIES) {
      while (count < entries.length && !this.#hasTruncated) this.#hasTruncated = apply(entries[count++]!)
      if (count === entries.length) return returnCredit(entries)
    } else if (this.#topics.size === 0) count = this.#applyInline(entries)
    if (generation !== this.#generation) return
    const rest = entries.slice(count)
    const frame = { entries, receivedMs: scheduler.monotonicMs(), unapplied: rest.length }
    this.#uncredited.push(frame)
    for (const entry of rest) {
      // The transport reuses the memory of the records after this tick.
      const records = entry.records.map((piece) => Buffer.from(piece))
      this.#topics
        .getOrInsertComputed(entry.topicId, () => new FifoQueue())
        .push({ entry: { ...entry, records }, frame })
      this.#waitingBytes += sizeOf(entry)
    }
    this.#returnCredits()
    this.#resumeLater()
  }

  /** Drops the frames of a closed stream. The leader repeats them on the next stream. */
  clear(): void {
    this.#generation++
    this.#topics.clear()
    this.#uncredited.clear()
    this.#waitingBytes = 0
  }

  /** Returns the number of entries that it applied. */
  #applyInline(entries: readonly LeaderPartitionFrame[]): number {
    const { scheduler, apply } = this.#dependencies
    const generation = this.#generation
    let count = 0
    runInline(scheduler, (endMs) => {
      while (count < entries.length && generation === this.#generation && !this.#hasTruncated) {
        this.#hasTruncated = apply(entries[count++]!)
        if (scheduler.monotonicMs() >= endMs) return
      }
    })
    return count
  }

  #resumeLater(): void {
    if (this.#isResuming || this.#topics.size === 0) return
    this.#isResuming = true
    inNextSlice(this.#dependencies.scheduler, this.#resume, 'urgent')
  }

  readonly #resume = (endMs: number): void => {
    this.#isResuming = false
    this.#hasTruncated = false
    // Writes wait for the queue, so it also takes what is left of the inline time.
    this.#applyUntil(endMs)
    runInline(this.#dependencies.scheduler, this.#applyUntil)
    this.#returnCredits()
    this.#resumeLater()
  }

  readonly #applyUntil = (endMs: number): void => {
    const { scheduler, apply } = this.#dependencies
    // The iterator also visits a topic that is added again at the end.
    for (const [topicId, queue] of this.#topics) {
      if (this.#hasTruncated) return
      const { entry, frame } = queue.shift()!
      this.#topics.delete(topicId)
      if (queue.length > 0) this.#topics.set(topicId, queue)
      this.#waitingBytes -= sizeOf(entry)
      frame.unapplied--
      this.#hasTruncated = apply(entry)
      if (scheduler.monotonicMs() >= endMs) return
    }
  }

  /**
   * The leader needs a credit to send the records of other topics, so a frame that is late returns its credit before it
   * is applied. A shorter wait keeps the frames of a busy follower large.
   */
  #returnCredits(): void {
    const { scheduler, returnCredit } = this.#dependencies
    const lateMs = this.#waitingBytes <= CREDITED_BYTES_MAX ? scheduler.monotonicMs() - LATE_MS : -Infinity
    for (let frame = this.#uncredited.peek(); frame !== undefined; frame = this.#uncredited.peek()) {
      if (frame.unapplied > 0 && frame.receivedMs > lateMs) return
      this.#uncredited.shift()
      returnCredit(frame.entries)
    }
  }
}

function sizeOf({ records }: LeaderPartitionFrame): number {
  return records.reduce((bytes, { length }) => bytes + length, ENTRY_OVERHEAD_BYTES)
}
