/**
 * Writes log lines to a file or pipe that may be full or closed, without ever stopping the node. Lines are buffered for
 * a slow reader. Dropped lines are counted and reported when writing succeeds again.
 */
import { writeSync } from 'node:fs'
import type { Scheduler, TimerHandle } from '@kavka/kernel'

/** Buffered output, and the number of lines that are lost if it is dropped. */
interface WaitingText {
  readonly bytes: Buffer
  readonly lines: number
  written: number
}

const WAITING_BYTES_MAX = 4 * 1024 * 1024
const RETRY_MS = 5
/**
 * Limits consecutive retries to 10 s, so that a stalled reader cannot prevent process exit. The next line triggers a
 * new attempt.
 */
const RETRIES_MAX = 2_000
const LAST_RETRIES_MAX = 100
/** The pino level number. */
const WARN = 40

/** A pino destination. */
export class LogOutput {
  readonly #descriptor: number
  readonly #scheduler: Pick<Scheduler, 'wallMs' | 'after'>
  readonly #writeBytes: typeof writeSync
  readonly #format: (line: string) => string
  #waiting: WaitingText[] = []
  #waitingBytes = 0
  #retry: TimerHandle | null = null
  #retries = 0
  #linesLost = 0
  #isTorn = false

  /** `format` converts each JSON line before it is written. */
  constructor(
    descriptor: number,
    scheduler: Pick<Scheduler, 'wallMs' | 'after'>,
    writeBytes: typeof writeSync = writeSync,
    format = (line: string): string => line,
  ) {
    this.#format = format
    this.#descriptor = descriptor
    this.#scheduler = scheduler
    this.#writeBytes = writeBytes
  }

  write(line: string): void {
    this.writeFormatted(this.#format(line))
  }

  /** Writes a line as it is. */
  writeFormatted(line: string): void {
    // The reader may have recovered since the retries ended.
    if (this.#waitingBytes >= WAITING_BYTES_MAX && this.#retry === null) this.flush()
    const lines = this.#linesLost + 1
    if (this.#waitingBytes >= WAITING_BYTES_MAX) {
      this.#linesLost = lines
      return
    }
    const bytes = Buffer.from(
      this.#linesLost === 0 ? line : `${this.#isTorn ? '\n' : ''}${this.#format(`${this.#lossReport()}\n`)}${line}`,
    )
    this.#waiting.push({ bytes, lines, written: 0 })
    this.#waitingBytes += bytes.length
    this.#linesLost = 0
    if (this.#retry === null) this.flush()
  }

  /** Writes as much buffered output as the destination accepts. */
  flush(): void {
    try {
      while (this.#waiting.length > 0) this.#writeFirst(this.#waiting[0]!)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') this.#retryLater()
      else this.#loseWaiting()
    }
  }

  /** Flushes at process exit, when timers cannot run. Blocks briefly for a slow reader. */
  flushLast(): void {
    const clock = new Int32Array(new SharedArrayBuffer(4))
    for (let attempt = 0; attempt < LAST_RETRIES_MAX; attempt++) {
      this.flush()
      if (this.#waiting.length === 0) return
      Atomics.wait(clock, 0, 0, RETRY_MS)
    }
  }

  #writeFirst(first: WaitingText): void {
    const { bytes, written } = first
    first.written += this.#writeBytes(this.#descriptor, bytes, written, bytes.length - written)
    this.#retries = 0
    if (first.written < bytes.length) return
    this.#waiting.shift()
    this.#waitingBytes -= bytes.length
    this.#isTorn = false
  }

  #retryLater(): void {
    if (this.#retries++ >= RETRIES_MAX) return
    this.#retry = this.#scheduler.after(RETRY_MS, () => {
      this.#retry = null
      this.flush()
    })
  }

  #loseWaiting(): void {
    this.#isTorn ||= this.#waiting[0]!.written > 0
    for (const { lines } of this.#waiting) this.#linesLost += lines
    this.#waiting = []
    this.#waitingBytes = 0
  }

  #lossReport(): string {
    const time = new Date(this.#scheduler.wallMs()).toISOString()
    return JSON.stringify({
      level: WARN,
      time,
      linesLost: this.#linesLost,
      msg: 'Dropped log lines that could not be written',
    })
  }
}
