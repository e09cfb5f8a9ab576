/** Enforces `buffer.memory`. Records that do not fit wait in order, each for at most `max.block.ms`. */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { ClientClosedError, ClientError } from '../errors.ts'
import type { ProducerConfig } from './producer-keys.ts'

type Limits = Pick<ProducerConfig, 'bufferMemory' | 'maxBlockMs'>

interface WaitingRecord {
  readonly bytes: number
  readonly deadlineMs: number
  /** The bytes are reserved if the error is null. */
  readonly done: (error: Error | null) => void
  next: WaitingRecord | null
}

export class BufferMemory {
  readonly #limits: Limits
  readonly #scheduler: Scheduler
  #usedBytes = 0
  #first: WaitingRecord | null = null
  #last: WaitingRecord | null = null
  /** Callers that hold a record back until it fits. They have no deadline. */
  #callers: { readonly bytes: number; readonly resolve: () => void }[] = []
  #timer: TimerHandle | null = null
  #isAdmissionDue = false

  constructor(limits: Limits, scheduler: Scheduler) {
    this.#limits = limits
    this.#scheduler = scheduler
  }

  get isExhausted(): boolean {
    return this.#first !== null || this.#callers.length > 0
  }

  hasRoomFor(bytes: number): boolean {
    return this.#first === null && this.#fits(bytes)
  }

  roomFor(bytes: number): Promise<void> {
    if (this.hasRoomFor(bytes)) return Promise.resolve()
    return new Promise((resolve) => {
      this.#callers.push({ bytes, resolve })
    })
  }

  /** Calls `done` immediately if there is room. */
  reserve(bytes: number, done: WaitingRecord['done']): void {
    if (this.hasRoomFor(bytes)) {
      this.#usedBytes += bytes
      return done(null)
    }
    const waiting = { bytes, deadlineMs: this.#scheduler.monotonicMs() + this.#limits.maxBlockMs, done, next: null }
    if (this.#last === null) this.#first = waiting
    else this.#last.next = waiting
    this.#last = waiting
    if (this.#first === waiting) this.#watchDeadline()
  }

  /** Reserves the bytes even if they do not fit. The caller waits for room before its next record. */
  take(bytes: number): void {
    this.#usedBytes += bytes
  }

  release(bytes: number): void {
    this.#usedBytes -= bytes
    this.#wakeCallers()
    if (this.#first === null || this.#isAdmissionDue) return
    // Deferred, so that a waiting record cannot overtake earlier records that have just received their metadata.
    this.#isAdmissionDue = true
    this.#scheduler.soon(() => {
      this.#isAdmissionDue = false
      this.#admit()
    })
  }

  close(): void {
    this.#timer?.cancel()
    while (this.#first !== null) this.#shift().done(new ClientClosedError())
    for (const { resolve } of this.#callers.splice(0)) resolve()
  }

  /** An empty buffer takes any record. The producer decides which records are too large. */
  #fits(bytes: number): boolean {
    return this.#usedBytes === 0 || this.#usedBytes + bytes <= this.#limits.bufferMemory
  }

  #admit(): void {
    const nowMs = this.#scheduler.monotonicMs()
    while (this.#first !== null) {
      const { bytes, deadlineMs } = this.#first
      const fits = this.#fits(bytes)
      if (!fits && deadlineMs > nowMs) break
      if (fits) this.#usedBytes += bytes
      this.#shift().done(fits ? null : this.#timeoutError(bytes))
    }
    this.#watchDeadline()
    this.#wakeCallers()
  }

  #shift(): WaitingRecord {
    const first = this.#first!
    this.#first = first.next
    if (this.#first === null) this.#last = null
    return first
  }

  #watchDeadline(): void {
    this.#timer?.cancel()
    if (this.#first === null) return
    const delayMs = Math.max(0, this.#first.deadlineMs - this.#scheduler.monotonicMs())
    this.#timer = this.#scheduler.after(delayMs, () => this.#admit())
  }

  #wakeCallers(): void {
    if (this.#callers.length === 0) return
    for (const { bytes, resolve } of this.#callers) if (this.hasRoomFor(bytes)) resolve()
    this.#callers = this.#callers.filter(({ bytes }) => !this.hasRoomFor(bytes))
  }

  #timeoutError(bytes: number): ClientError {
    const { bufferMemory, maxBlockMs } = this.#limits
    return new ClientError(
      `Failed to allocate ${bytes} bytes within the configured max blocking time ${maxBlockMs} ms (max.block.ms). ` +
        `Unacknowledged records use ${this.#usedBytes} of ${bufferMemory} bytes. Send more slowly or increase buffer.memory.`,
    )
  }
}
