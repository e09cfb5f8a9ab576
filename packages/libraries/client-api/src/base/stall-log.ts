/** Logs why a consumer makes no progress, once an obstacle has lasted for some time, and then every minute. */
import type { Obstacle } from '@kavka/client'
import type { Logger } from '../types/logger.ts'

const REPEAT_MS = 60_000
/** One broker can stall thousands of partitions. */
const SUBJECTS_MAX = 5

export class StallLog {
  readonly #logger: Pick<Logger, 'warn'>
  readonly #afterMs: number
  /** The time of the next warning for each current subject. */
  #dueMs = new Map<string, number>()

  constructor(logger: Pick<Logger, 'warn'>, afterMs = 30_000) {
    this.#logger = logger
    this.#afterMs = afterMs
  }

  /** Call this regularly with all current obstacles. */
  update(obstacles: readonly Obstacle[], nowMs: number): void {
    this.#dueMs = new Map(obstacles.map(({ subject }) => [subject, this.#dueMs.get(subject) ?? nowMs + this.#afterMs]))
    const byReason = new Map<string, string[]>()
    for (const { subject, reason } of obstacles) {
      if (this.#dueMs.get(subject)! > nowMs) continue
      this.#dueMs.set(subject, nowMs + REPEAT_MS)
      byReason.getOrInsert(reason, []).push(subject)
    }
    for (const [reason, subjects] of byReason) {
      const more = subjects.length > SUBJECTS_MAX ? ` and ${subjects.length - SUBJECTS_MAX} more` : ''
      this.#logger.warn(`No progress on ${subjects.slice(0, SUBJECTS_MAX).join(', ')}${more}: ${reason}`)
    }
  }
}
