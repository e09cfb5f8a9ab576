/**
 * Serves `/metrics`. Concurrent scrapes share one response, and a large response is reused for a few seconds, so the
 * cost does not grow with the number of Prometheus servers.
 */
import type { Metrics, Scheduler, TimerHandle } from '@kavka/kernel'
import { acceptsGzip, gzipChunks } from '@kavka/network'
import type { HttpAnswer } from '@kavka/network'

export type Scrape = Pick<Metrics, 'chunks' | 'contentType'>

type Encoding = 'gzip' | 'identity'

const MIB = 1024 * 1024
/**
 * A response up to `freeBytes` is never reused. `msMax` is below the common scrape interval of 15 s and above half of
 * it, so one server never gets a response twice, and two servers share one whatever their phase.
 */
const REUSE = { freeBytes: 2 * MIB, msPerMib: 2_000, msMax: 9_000 } as const

export class MetricsRoute {
  readonly #scrape: Scrape
  readonly #scheduler: Scheduler
  /** The bodies that are being rendered or may be reused. A body is null if the compression stalled. */
  readonly #bodies = new Map<Encoding, Promise<readonly Buffer[] | null>>()
  readonly #expiries = new Map<Encoding, TimerHandle>()
  #isClosed = false

  constructor(scrape: Scrape, scheduler: Scheduler) {
    this.#scrape = scrape
    this.#scheduler = scheduler
  }

  async respond(acceptEncoding: string | null): Promise<HttpAnswer> {
    const compressed = acceptsGzip(acceptEncoding ?? '') ? await this.#body('gzip') : null
    const chunks = compressed ?? (await this.#body('identity'))!
    const headers = {
      vary: 'accept-encoding',
      'content-length': String(chunks.reduce((sum, { length }) => sum + length, 0)),
      ...(compressed !== null && { 'content-encoding': 'gzip' }),
    }
    return { status: 200, type: this.#scrape.contentType, headers, body: streamed(chunks) }
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#expiries.values()) timer.cancel()
  }

  #body(encoding: Encoding): Promise<readonly Buffer[] | null> {
    return this.#bodies.getOrInsertComputed(encoding, () => this.#render(encoding))
  }

  async #render(encoding: Encoding): Promise<readonly Buffer[] | null> {
    const startedMs = this.#scheduler.monotonicMs()
    const scrape = this.#scrape
    let plainBytes = 0
    async function* encoded(): AsyncIterable<Buffer> {
      for await (const text of scrape.chunks()) {
        const chunk = Buffer.from(text)
        plainBytes += chunk.length
        yield chunk
      }
    }
    let reuseMs = 0
    try {
      const body = await (encoding === 'gzip' ? gzipChunks(encoded()) : Array.fromAsync(encoded()))
      reuseMs = Math.min(REUSE.msMax, ((plainBytes - REUSE.freeBytes) / MIB) * REUSE.msPerMib)
      return body
    } finally {
      const remainingMs = startedMs + reuseMs - this.#scheduler.monotonicMs()
      const expire = (): void => void this.#bodies.delete(encoding)
      if (remainingMs <= 0 || this.#isClosed) expire()
      else this.#expiries.set(encoding, this.#scheduler.after(remainingMs, expire))
    }
  }
}

/** The server writes an asynchronous iterable at the client's pace. */
async function* streamed(chunks: readonly Buffer[]): AsyncIterable<Buffer> {
  yield* chunks
}
