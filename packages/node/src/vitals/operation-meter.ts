/** Times the asynchronous operations of one kind on one disk, and counts their work. */
import { SLOW_SYNC_MS, SUSPECT_STALL_MS, TICKS_PER_SYNC, VITALS_INTERVAL_MS } from '@kavka/controller'
import type { Clock } from '@kavka/kernel'
import { RecentSamples, WINDOW_MS } from './recent-samples.ts'
import { WorkRate } from './work-rate.ts'

/** A few slow syncs on an idle disk do not make it a slow disk. */
const SLOW_SAMPLES_MIN = 12
/** The page cache may have served a faster operation, so its bytes say nothing about the disk. */
const CACHED_MS_MAX = 10

export class OperationMeter {
  /** How long operations have been pending without any completing. */
  stallMs = 0
  readonly #clock: Clock
  readonly #delays = new RecentSamples()
  readonly #byteRate = new WorkRate()
  readonly #operationRate = new WorkRate()
  #pending = 0
  #pendingBytes = 0
  /** The bytes that were pending when the current stall began. */
  #stalledBytes = 0
  #completed = 0
  #completedMs = 0
  #completedBytes = 0
  #busySinceMs = 0
  #lastDelayMs = 0
  #sampledMs: number

  constructor(clock: Clock) {
    this.#clock = clock
    this.#sampledMs = clock.monotonicMs()
  }

  get delayMs(): number {
    const { count, median } = this.#delays
    return count < SLOW_SAMPLES_MIN ? Math.min(median, SLOW_SYNC_MS - 1) : median
  }

  get isStalled(): boolean {
    return this.stallMs >= SUSPECT_STALL_MS
  }

  get isSlow(): boolean {
    return this.isStalled || this.delayMs >= SLOW_SYNC_MS
  }

  /** During a stall, this is the highest speed at which the disk can still be working on the pending operations. */
  get bytesPerSecond(): number {
    return this.isStalled ? (1000 * this.#stalledBytes) / this.stallMs : this.#byteRate.perSecond(this.isSlow)
  }

  get operationsPerSecond(): number {
    return this.#operationRate.perSecond(this.isSlow)
  }

  track<T>(operation: Promise<T>, bytes = 0): Promise<T> {
    const startMs = this.#clock.monotonicMs()
    if (this.#pending++ === 0) this.#busySinceMs = startMs
    this.#pendingBytes += bytes
    const end = (): void => {
      this.#busySinceMs = this.#clock.monotonicMs()
      const elapsedMs = this.#busySinceMs - startMs
      this.#pending--
      this.#pendingBytes -= bytes
      this.#completed++
      this.#completedMs += elapsedMs
      if (elapsedMs > CACHED_MS_MAX) this.#completedBytes += bytes
    }
    operation.then(end, end)
    return operation
  }

  /** A stall grows by one interval per call, so that a pause of the process is not blamed on the disk. */
  sample(nowMs: number, tickMs: number): void {
    const isWaiting = this.#pending > 0 && this.#completed === 0
    // The samples of a long hang would make the disk look slow after it has recovered.
    if (!isWaiting && this.stallMs >= WINDOW_MS / 2) this.#delays.clear()
    if (this.stallMs === 0) this.#stalledBytes = this.#pendingBytes
    this.stallMs = isWaiting ? this.stallMs + VITALS_INTERVAL_MS : 0
    if (this.#completed > 0) this.#lastDelayMs = this.#completedMs / this.#completed
    const isUsed = this.#pending + this.#completed > 0
    const delayMs = Math.max(this.#lastDelayMs, isWaiting ? nowMs - this.#busySinceMs : 0)
    const wasSlow = isUsed && delayMs >= SLOW_SYNC_MS
    const waitedForLoop = wasSlow && delayMs < TICKS_PER_SYNC * tickMs
    this.#delays.add(isUsed && !waitedForLoop ? delayMs : null, nowMs)
    this.#byteRate.add(this.#completedBytes, nowMs - this.#sampledMs, wasSlow, nowMs)
    this.#operationRate.add(this.#completed, nowMs - this.#sampledMs, wasSlow, nowMs)
    this.#completed = this.#completedMs = this.#completedBytes = 0
    this.#sampledMs = nowMs
  }
}
