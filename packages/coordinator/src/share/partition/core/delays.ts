/**
 * Tracks when delayed records become due. Records with the same due time share one lock, which belongs to no member.
 */
import type { RecordLock } from './delivery-runs.ts'

/** The limit per partition for delayed and failing records, which bounds the group's state. Later records wait. */
export const DELAYED_RECORDS_MAX = 10_000

export class Delays {
  readonly #locks = new Map<number, RecordLock>()
  #nextMs: number | null = null

  get nextMs(): number | null {
    return this.#nextMs
  }

  has(lock: RecordLock): boolean {
    return this.#locks.get(lock.deadlineMs) === lock
  }

  lockUntil(dueMs: number): RecordLock {
    const known = this.#locks.get(dueMs) ?? { memberId: '', deadlineMs: dueMs, held: 0, isOver: false }
    this.#locks.set(dueMs, known)
    this.#nextMs = Math.min(this.#nextMs ?? dueMs, dueMs)
    return known
  }

  /** Ends all delays. */
  endAll(): void {
    for (const lock of this.#locks.values()) lock.isOver = true
    this.#locks.clear()
    this.#nextMs = null
  }

  /** Ends the delays that are due. Returns false if there were none. */
  comeDue(nowMs: number): boolean {
    if (this.#nextMs === null || this.#nextMs > nowMs) return false
    for (const [dueMs, lock] of this.#locks) {
      if (dueMs > nowMs) continue
      lock.isOver = true
      this.#locks.delete(dueMs)
    }
    this.#nextMs = this.#locks.size === 0 ? null : Math.min(...this.#locks.keys())
    return true
  }
}
