/** The running handlers of a share consumer and their deadlines. A late handler can outlive a membership. */
import type { Obstacle, ShareRecord } from '@kavka/client'
import { HANDLER_TIMEOUT_ADVICE } from '../base/handler-timeout.ts'
import type { HandlerTimeout } from '../base/handler-timeout.ts'
import type { Logger } from '../types/logger.ts'

export class HandlerPool {
  readonly #timeout: HandlerTimeout
  readonly #logger: Logger
  /** Both maps have the time of each handler's last progress. Invariant: no record is in both. */
  readonly #timely = new Map<ShareRecord, number>()
  readonly #late = new Map<ShareRecord, number>()

  constructor(timeout: HandlerTimeout, logger: Logger) {
    this.#timeout = timeout
    this.#logger = logger
  }

  /** Includes the late handlers, which still count against the concurrency. */
  get size(): number {
    return this.#timely.size + this.#late.size
  }

  get lateCount(): number {
    return this.#late.size
  }

  get hasTimely(): boolean {
    return this.#timely.size > 0
  }

  get obstacles(): Obstacle[] {
    return Array.from(this.#late.keys(), (record) => ({
      subject: textOf(record),
      reason: 'the handler has not returned',
    }))
  }

  start(record: ShareRecord, nowMs: number): void {
    this.#timely.set(record, nowMs)
  }

  noteProgress(record: ShareRecord, nowMs: number): void {
    if (this.#timely.has(record)) this.#timely.set(record, nowMs)
  }

  /** Returns false if the handler is late, so that its result does not count. */
  finish(record: ShareRecord, nowMs: number): boolean {
    if (this.#timely.delete(record)) return true
    this.#timeout.returnedAfter(nowMs - this.#late.get(record)!)
    this.#late.delete(record)
    return false
  }

  /** Logs and returns the records whose handlers have now missed their deadline. */
  expire(nowMs: number): ShareRecord[] {
    const expired: ShareRecord[] = []
    for (const [record, progressMs] of this.#timely) {
      const { topic, partition, offset, deliveryCount } = record
      const timeoutMs = this.#timeout.msFor(deliveryCount)
      if (nowMs - progressMs < timeoutMs) continue
      this.#timely.delete(record)
      this.#late.set(record, progressMs)
      expired.push(record)
      this.#logger.error(
        `The handler of ${textOf(record)} has made no progress for ${timeoutMs} ms, so the record is released. ${HANDLER_TIMEOUT_ADVICE}`,
        { topic, partition, offset: String(offset), deliveryCount },
      )
    }
    return expired
  }
}

function textOf({ topic, partition, offset }: ShareRecord): string {
  return `${topic}-${partition} at offset ${offset}`
}
