/** The in-flight requests of one connection. Responses arrive in request order. */
import type { Scheduler, TimerHandle } from '@kavka/kernel'

export interface RequestTimes {
  readonly timeoutMs: number
  /** On the monotonic clock. */
  readonly sentMs: number
  /** How long a healthy broker may hold the request. */
  readonly heldMs: number
}

interface Waiting {
  readonly correlationId: number
  readonly times: RequestTimes
  readonly late: () => void
  timer: TimerHandle
  readonly resolve: (frame: Buffer) => void
  readonly reject: (error: Error) => void
}

const CORRELATION_ID_MAX = 2 ** 31 - 1

export class ResponseQueue {
  readonly #scheduler: Scheduler
  #waiting: Waiting[] = []
  #correlationId = 0

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  get length(): number {
    return this.#waiting.length
  }

  get oldest(): RequestTimes | null {
    return this.#waiting[0]?.times ?? null
  }

  nextCorrelationId(): number {
    this.#correlationId = this.#correlationId === CORRELATION_ID_MAX ? 1 : this.#correlationId + 1
    return this.#correlationId
  }

  /** Resolves with the response frame. Calls `late` on timeout. */
  wait(correlationId: number, times: RequestTimes, late: () => void): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const timer = this.#scheduler.after(times.timeoutMs, late)
      this.#waiting.push({ correlationId, times, late, timer, resolve, reject })
    })
  }

  /** Starts the timeouts of the in-flight requests again after `delayMs`. */
  postponeTimeouts(delayMs: number): void {
    for (const waiting of this.#waiting) {
      waiting.timer.cancel()
      waiting.timer = this.#scheduler.after(delayMs + waiting.times.timeoutMs, waiting.late)
    }
  }

  /**
   * Completes the oldest request with the frame. Returns an error message if the frame does not match it, otherwise
   * null.
   */
  settle(frame: Buffer): string | null {
    if (frame.length < 4) return 'the response is too short to contain a correlation ID'
    const waiting = this.#waiting[0]
    if (waiting === undefined) return 'received a response without a pending request'
    if (waiting.correlationId !== frame.readInt32BE(0))
      return `received correlation ID ${frame.readInt32BE(0)}, expected ${waiting.correlationId}`
    this.#waiting.shift()
    waiting.timer.cancel()
    waiting.resolve(frame)
    return null
  }

  rejectAll(error: Error): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const { timer, reject } of waiting) {
      timer.cancel()
      reject(error)
    }
  }
}
