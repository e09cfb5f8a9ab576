/**
 * Schedules preferred leader elections for brokers that have rejoined. Kafka waits for its periodic check (5 minutes by
 * default). Kavka runs the election within seconds after the broker rejoins the ISR, so that the broker is not left
 * idle. The delay doubles with each recent failure, up to the check interval, so that a flapping broker does not cause
 * constant leader changes.
 */
import { exponentialBackoffMs } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'

export interface HandbackOptions {
  /** The delay from the time a broker rejoins an ISR until the election. The delay lets more partitions catch up. */
  readonly delayMs: number
  /** The maximum delay. It is also the time for which a broker's failure is remembered. */
  readonly delayMsMax: number
}

export class HandbackSchedule {
  readonly #options: HandbackOptions
  readonly #dueMs = new Map<NodeId, number>()
  readonly #fencedMs = new Map<NodeId, readonly number[]>()

  constructor(options: HandbackOptions) {
    this.#options = options
  }

  /** Records that the broker was fenced, and cancels its pending election. */
  fenced(brokerId: NodeId, nowMs: number): void {
    this.#dueMs.delete(brokerId)
    this.#fencedMs.set(brokerId, [...this.#recentFencings(brokerId, nowMs), nowMs])
  }

  /** Call when the broker rejoins the ISR of a partition for which it is the preferred leader. */
  rejoined(brokerId: NodeId, nowMs: number): void {
    if (!this.#dueMs.has(brokerId)) this.#dueMs.set(brokerId, nowMs + this.#delayMs(brokerId, nowMs))
  }

  isScheduled(brokerId: NodeId): boolean {
    return this.#dueMs.has(brokerId)
  }

  /** Returns null if no election is scheduled. */
  nextDueMs(): number | null {
    return this.#dueMs.size === 0 ? null : Math.min(...this.#dueMs.values())
  }

  /** Removes and returns the brokers whose election is due. */
  takeDue(nowMs: number): ReadonlySet<NodeId> {
    const due = new Set([...this.#dueMs].filter(([, dueMs]) => dueMs <= nowMs).map(([brokerId]) => brokerId))
    for (const brokerId of due) this.#dueMs.delete(brokerId)
    return due
  }

  clear(): void {
    this.#dueMs.clear()
    this.#fencedMs.clear()
  }

  #delayMs(brokerId: NodeId, nowMs: number): number {
    const failures = this.#recentFencings(brokerId, nowMs).length
    return exponentialBackoffMs(failures - 1, this.#options.delayMs, this.#options.delayMsMax)
  }

  #recentFencings(brokerId: NodeId, nowMs: number): readonly number[] {
    return (this.#fencedMs.get(brokerId) ?? []).filter((atMs) => nowMs - atMs < this.#options.delayMsMax)
  }
}
