/**
 * Lets a backup find a moment at which each of this broker's transactions has all of its commit markers or none. An
 * abort is never held, because a restore aborts every transaction that lacks its marker.
 */
import { Signal } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'

export class CommitGate {
  readonly #scheduler: Scheduler
  readonly #deliveries = new Set<Promise<void>>()
  readonly #delivered = new Signal()
  #hold: { readonly ended: Promise<void>; end(): void } | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Runs the delivery of one transaction's commit markers, after the current hold. */
  pass(deliver: () => Promise<void>): Promise<void> {
    const delivery = (this.#hold?.ended.then(deliver) ?? deliver()).finally(() => {
      this.#deliveries.delete(delivery)
      this.#delivered.notify()
    })
    this.#deliveries.add(delivery)
    return delivery
  }

  /**
   * Delays the response to a commit until the current hold ends. Otherwise a restore point could have what the client
   * does next, but not the transaction.
   */
  afterHold<Response>(response: Response): Response | Promise<Response> {
    return this.#hold?.ended.then(() => response) ?? response
  }

  /** Waits for the deliveries that have been requested so far. Resolves with false after the timeout. */
  drained(timeoutMs: number): Promise<boolean> {
    const earlier = [...this.#deliveries]
    const isDrained = (): boolean => !earlier.some((delivery) => this.#deliveries.has(delivery))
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

  open(): void {
    this.#hold?.end()
    this.#hold = null
  }
}
