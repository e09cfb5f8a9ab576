/** The time for which a handler may run without reporting progress. */
import { invalid, isUnset, numberOf } from './arguments.ts'

/** The default of Kafka's `max.poll.interval.ms`. */
export const HANDLER_TIMEOUT_MS = 300_000
export const HANDLER_TIMEOUT_ADVICE = 'Call heartbeat() during long work, or increase handlerTimeout'
const DOUBLINGS_MAX = 4

export class HandlerTimeout {
  ms: number
  /** The default grows for slow handlers. Otherwise, their records would be redelivered forever. */
  readonly #isDefault: boolean

  constructor(option: unknown, defaultMs = HANDLER_TIMEOUT_MS) {
    this.ms = numberOf('handlerTimeout', option, defaultMs)
    this.#isDefault = isUnset(option)
    if (this.ms === 0) throw invalid('Invalid handlerTimeout: expected a number above 0, or Infinity for no limit')
  }

  /** The deliveries of a slow record may all go to different members. Their number has no limit, but the time has. */
  msFor(deliveryCount: number): number {
    return this.#isDefault ? this.ms * 2 ** Math.min(deliveryCount - 1, DOUBLINGS_MAX) : this.ms
  }

  /** Called when a handler returns after its deadline. */
  returnedAfter(durationMs: number): void {
    if (this.#isDefault) this.ms = Math.max(this.ms, Math.ceil(2 * durationMs))
  }
}
