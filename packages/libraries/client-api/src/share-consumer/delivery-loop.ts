/** Feeds the records of a share group to a pool of handlers, and keeps their locks until the handlers have finished. */
import { AcknowledgeType } from '@kavka/client'
import type { ShareConsumer, ShareRecord } from '@kavka/client'
import { TimeSlicer } from '@kavka/kernel'
import type { TopicPartition } from '@kavka/protocol'
import type { HandlerTimeout } from '../base/handler-timeout.ts'
import { holdMsOf } from './failure-backoff.ts'
import type { HandlerPool } from './handler-pool.ts'

export interface Work {
  /** Resolves with the acknowledgment, and never rejects. */
  readonly handle: (record: ShareRecord, heartbeat: () => Promise<void>) => Promise<AcknowledgeType>
  readonly timeout: HandlerTimeout
  readonly concurrency: number
  /** The limit for records that wait for a handler. */
  readonly prefetchMax: number
  /** The time for which a record is held after its first failed delivery. */
  readonly failureBackoffMs: number
}

/** The interval of sending acknowledgments and checking locks while records are held. */
const TICK_MS = 100
const IDLE_TICK_MS = 10_000
/** A waiting record is withheld from other members, so only this much work is fetched in advance. */
const PREFETCH_MS = 100
const DURATION_WEIGHT = 0.2
/** Leaves time for a renewal that waits behind a fetch. */
const RENEW_AT_FRACTION = 1 / 3

export class DeliveryLoop {
  readonly #core: ShareConsumer
  readonly #work: Work
  readonly #slice: TimeSlicer
  /** The waiting, running and failed records whose lock is valid, with the time of their last renewal. */
  readonly #locks = new Map<ShareRecord, number>()
  /** The failed records that are held, with the time of their release. Invariant: each is in `#locks`. */
  readonly #failed = new Map<ShareRecord, number>()
  readonly #running: HandlerPool
  #waiting: ShareRecord[] = []
  /** The moving average of the handler's duration, or null before the first record. */
  #durationMs: number | null = null
  #isStopping = false

  constructor(core: ShareConsumer, work: Work, running: HandlerPool) {
    this.#running = running
    this.#core = core
    this.#work = work
    this.#slice = new TimeSlicer(core.client.scheduler)
  }

  /** Settles after `stop` or a fatal error, or when all handlers are late. Only late handlers are then running. */
  async run(): Promise<void> {
    try {
      while (!this.#isStopping || this.#running.hasTimely) {
        this.#renewLocks()
        const records = await this.#core.acquire(
          this.#locks.size + this.#running.size > 0 ? TICK_MS : IDLE_TICK_MS,
          this.#room,
        )
        for (const record of records) {
          this.#locks.set(record, this.#nowMs)
          this.#waiting.push(record)
        }
        this.#releaseLate()
        this.#releaseFailed()
        this.#dispatch()
      }
    } finally {
      this.stop()
      while (this.#running.hasTimely) {
        await this.#core.client.pause(TICK_MS)
        this.#releaseLate()
      }
    }
  }

  /** A member without a free handler must leave, because it may be the only one that is assigned its partitions. */
  #releaseLate(): void {
    for (const record of this.#running.expire(this.#nowMs))
      if (this.#locks.has(record)) this.#acknowledge(record, AcknowledgeType.RELEASE)
    if (this.#running.lateCount >= this.#work.concurrency) this.#isStopping = true
  }

  #releaseFailed(): void {
    const nowMs = this.#nowMs
    for (const [record, dueMs] of this.#failed)
      if (this.#isStopping || dueMs <= nowMs) this.#acknowledge(record, AcknowledgeType.RELEASE)
  }

  /** Starts no further handler. */
  stop(): void {
    this.#isStopping = true
    this.#releaseFailed()
    this.#dispatch()
    this.#core.wakeup()
  }

  /** Another member may now receive these records. A further renewal would fail the other acknowledgments with it. */
  forgetLocks({ topic, partition }: TopicPartition, offsets: readonly number[]): void {
    const lost = new Set(offsets)
    for (const record of this.#locks.keys())
      if (record.topic === topic && record.partition === partition && lost.has(record.offset)) {
        this.#locks.delete(record)
        this.#failed.delete(record)
      }
    this.#waiting = this.#waiting.filter((record) => this.#locks.has(record))
  }

  get #nowMs(): number {
    return this.#core.client.scheduler.monotonicMs()
  }

  get #room(): number {
    if (this.#isStopping) return 0
    const { concurrency, prefetchMax } = this.#work
    const prefetch = this.#durationMs === null ? 0 : (concurrency * PREFETCH_MS) / Math.max(this.#durationMs, 0.001)
    const wanted = concurrency + Math.min(prefetchMax, Math.floor(prefetch))
    return Math.max(0, wanted - this.#running.size - this.#waiting.length)
  }

  #renewLocks(): void {
    const nowMs = this.#nowMs
    const ageMaxMs = (this.#core.lockTimeoutMs ?? Infinity) * RENEW_AT_FRACTION
    const due = [...this.#locks].filter(([, renewedMs]) => nowMs - renewedMs >= ageMaxMs).map(([record]) => record)
    for (const record of due) this.#locks.set(record, nowMs)
    this.#core.renew(due)
  }

  #dispatch(): void {
    if (this.#isStopping)
      for (const record of this.#waiting.splice(0)) this.#acknowledge(record, AcknowledgeType.RELEASE)
    while (this.#waiting.length > 0 && this.#running.size < this.#work.concurrency) this.#start(this.#waiting.shift()!)
  }

  #start(record: ShareRecord): void {
    this.#running.start(record, this.#nowMs)
    const heartbeat = async (): Promise<void> => this.#running.noteProgress(record, this.#nowMs)
    // The handler starts after it is counted, because it may call `stop` at once.
    void Promise.resolve().then(async () => {
      if (this.#slice.isOver) await this.#slice.next()
      const startedMs = this.#nowMs
      const type = this.#isStopping ? AcknowledgeType.RELEASE : await this.#work.handle(record, heartbeat)
      const tookMs = this.#nowMs - startedMs
      this.#durationMs = (this.#durationMs ?? tookMs) * (1 - DURATION_WEIGHT) + tookMs * DURATION_WEIGHT
      if (this.#running.finish(record, startedMs + tookMs)) this.#finish(record, type)
      this.#dispatch()
      if (this.#waiting.length === 0) this.#core.wakeup()
    })
  }

  #finish(record: ShareRecord, type: AcknowledgeType): void {
    const backoffMs = type === AcknowledgeType.RELEASE ? holdMsOf(record.deliveryCount, this.#work.failureBackoffMs) : 0
    if (backoffMs > 0 && !this.#isStopping && this.#locks.has(record)) this.#failed.set(record, this.#nowMs + backoffMs)
    else this.#acknowledge(record, type)
  }

  #acknowledge(record: ShareRecord, type: AcknowledgeType): void {
    this.#failed.delete(record)
    this.#locks.delete(record)
    this.#core.acknowledge(record, type)
  }
}
