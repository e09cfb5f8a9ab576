/**
 * Lets a backup find a moment at which each of this broker's transactions has all of its commit markers or none. An
 * abort is never held, because a restore aborts every transaction that lacks its marker.
 */
import { Signal } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { TopicPartition } from '@kavka/protocol'
import type { PartitionSet } from '../core/transaction.ts'

export class CommitGate {
  readonly #scheduler: Scheduler
  /** The partitions that still lack each delivery's marker. They are unknown before its first round. */
  readonly #deliveries = new Set<{ missing: readonly TopicPartition[] | null }>()
  readonly #delivered = new Signal()
  #hold: { readonly ended: Promise<void>; end(): void } | null = null
  #delaysAcknowledgments = false

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Resolves when the current hold ends. Null unless a hold delays acknowledgments. */
  get resumed(): Promise<void> | null {
    return this.#delaysAcknowledgments ? (this.#hold?.ended ?? null) : null
  }

  /** The partitions that lack a commit marker after the first round of its delivery. */
  get undelivered(): TopicPartition[] {
    return [...this.#deliveries].flatMap(({ missing }) => missing ?? [])
  }

  /** Runs the delivery of one transaction's commit markers after the current hold. It must report each round. */
  pass(deliver: (onRound: (missing: PartitionSet) => void) => Promise<void>): Promise<void> {
    const delivery: { missing: readonly TopicPartition[] | null } = { missing: null }
    const run = (): Promise<void> =>
      deliver((missing) => {
        delivery.missing = [...missing].flatMap(([topic, indexes]) =>
          Array.from(indexes, (partition) => ({ topic, partition })),
        )
        this.#delivered.notify()
      })
    this.#deliveries.add(delivery)
    return (this.#hold?.ended.then(run) ?? run()).finally(() => {
      this.#deliveries.delete(delivery)
      this.#delivered.notify()
    })
  }

  /**
   * Delays the response to a commit until the current hold ends. Otherwise a restore point could have what the client
   * does next, but not the transaction.
   */
  afterHold<Response>(response: Response): Response | Promise<Response> {
    return this.#hold?.ended.then(() => response) ?? response
  }

  /** Waits for the markers requested so far, except in skipped partitions. Resolves with false after the timeout. */
  drained(timeoutMs: number, isSkipped: (partition: TopicPartition) => boolean = () => false): Promise<boolean> {
    const earlier = [...this.#deliveries]
    const isDrained = (): boolean =>
      earlier.every((one) => !this.#deliveries.has(one) || one.missing?.every(isSkipped) === true)
    return this.#delivered.until(isDrained, this.#scheduler, timeoutMs)
  }

  /** Delays new deliveries. The returned function ends the hold, and returns false if it had already ended. */
  hold(durationMsMax: number): () => boolean {
    this.open()
    const timer = this.#scheduler.after(durationMsMax, () => this.open())
    const signal = new Signal()
    const end = (): void => {
      timer.cancel()
      signal.notify()
    }
    const hold = { ended: signal.next(), end }
    this.#hold = hold
    return () => {
      if (this.#hold !== hold) return false
      this.open()
      return true
    }
  }

  /** Extends the current hold to the acknowledgments of all writes. */
  delayAcknowledgments(): void {
    this.#delaysAcknowledgments = true
  }

  open(): void {
    this.#delaysAcknowledgments = false
    this.#hold?.end()
    this.#hold = null
  }
}
