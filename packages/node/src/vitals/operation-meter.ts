/** Times the asynchronous operations of one kind on one disk, and counts their work. */
import { LATE_MS, RecentSamples, SLOW_SYNC_MS, TICKS_PER_SYNC, VITALS_INTERVAL_MS, WINDOW_MS } from '@kavka/controller'
import type { Clock } from '@kavka/kernel'
import { WorkRate } from './work-rate.ts'

/** A few slow syncs on an idle disk do not make it a slow disk. */
const SLOW_SAMPLES_MIN = 12

export class OperationMeter {
  /** How long operations have been pending without any completing. */
  stallMs = 0
  readonly delays = new RecentSamples()
  readonly #clock: Clock
  readonly #bytes = new WorkRate()
  readonly #operations = new WorkRate()
  #pending = 0
  #pendingBytes = 0
  #completed = { count: 0, ms: 0, bytes: 0 }
  #busySinceMs = 0
  #lastDelayMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get delayMs(): number {
    const { count, median } = this.delays
    return count < SLOW_SAMPLES_MIN ? Math.min(median, SLOW_SYNC_MS - 1) : median
  }

  /** During a stall, the disk may still be working on the pending bytes. */
  get bytesPerSecond(): number {
    return Math.max(this.stallMs && Math.round((1000 * this.#pendingBytes) / this.stallMs), this.#bytes.perSecond)
  }

  get operationsPerSecond(): number {
    return this.#operations.perSecondOrAverage
  }

  track<T>(operation: Promise<T>, bytes = 0): Promise<T> {
    const startMs = this.#clock.monotonicMs()
    if (this.#pending++ === 0) this.#busySinceMs = startMs
    this.#pendingBytes += bytes
    const end = (): void => {
      this.#busySinceMs = this.#clock.monotonicMs()
      this.#pending--
      this.#pendingBytes -= bytes
      this.#completed.count++
      this.#completed.ms += this.#busySinceMs - startMs
      this.#completed.bytes += bytes
    }
    operation.then(end, end)
    return operation
  }

  /** A stall grows by one interval per call, so that a pause of the process is not blamed on the disk. */
  sample(nowMs: number, tickMs: number): void {
    const { count, ms, bytes } = this.#completed
    const isWaiting = this.#pending > 0 && count === 0
    // The samples of a long hang would make the disk look slow after it has recovered.
    if (!isWaiting && this.stallMs >= WINDOW_MS / 2) this.delays.clear()
    this.stallMs = isWaiting ? this.stallMs + VITALS_INTERVAL_MS : 0
    if (count > 0) this.#lastDelayMs = ms / count
    const isUsed = this.#pending + count > 0
    const delayMs = Math.max(this.#lastDelayMs, isWaiting ? nowMs - this.#busySinceMs : 0)
    const waitedForLoop = delayMs >= SLOW_SYNC_MS && delayMs < TICKS_PER_SYNC * tickMs
    this.delays.add(isUsed && !waitedForLoop ? delayMs : null, nowMs)
    this.#bytes.add(bytes, isUsed && delayMs >= LATE_MS, nowMs)
    this.#operations.add(count, isUsed && delayMs >= LATE_MS, nowMs)
    this.#completed = { count: 0, ms: 0, bytes: 0 }
  }
}
