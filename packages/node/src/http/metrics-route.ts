/**
 * Serves `/metrics`. Concurrent scrapes share one response, and a large response is reused for a few seconds, so the
 * cost does not grow with the number of Prometheus servers. A response that is too large to keep is rendered at the
 * pace of its reader.
 */
import type { Metrics, Scheduler, TimerHandle } from '@kavka/kernel'
import { acceptsGzip, CompressionStalledError, gzipChunks } from '@kavka/network'
import type { HttpAnswer } from '@kavka/network'

export type Scrape = Pick<Metrics, 'chunks' | 'contentType'>

type Encoding = 'gzip' | 'identity'

const MIB = 1024 * 1024
/**
 * A response up to `freeBytes` is never reused. `msMax` is below the common scrape interval of 15 s and above half of
 * it, so one server never gets a response twice, and two servers share one whatever their phase.
 */
const REUSE = { freeBytes: 2 * MIB, msPerMib: 2_000, msMax: 9_000 } as const
/** A larger body, after compression, is streamed to one reader. */
const KEPT_BYTES_MAX = 8 * MIB
/** A further stream ends the oldest, so that stalled readers neither add up nor lock out Prometheus. */
const STREAMS_MAX = 4

interface Body {
  readonly chunks: readonly Buffer[]
  /** The chunks that are not rendered yet. Null if the body is complete. */
  readonly rest: AsyncGenerator<Buffer> | null
}

/** The body is null once the stream has ended. */
interface Stream {
  body: Body | null
}

export class MetricsRoute {
  readonly #scrape: Scrape
  readonly #scheduler: Scheduler
  /** The bodies that are being rendered or may be reused. */
  readonly #bodies = new Map<Encoding, Promise<Body>>()
  readonly #expiries = new Map<Encoding, TimerHandle>()
  /** Oldest first. */
  readonly #streams = new Set<Stream>()
  #isClosed = false

  constructor(scrape: Scrape, scheduler: Scheduler) {
    this.#scrape = scrape
    this.#scheduler = scheduler
  }

  async respond(acceptEncoding: string | null): Promise<HttpAnswer> {
    try {
      return await this.#answer(acceptsGzip(acceptEncoding ?? '') ? 'gzip' : 'identity')
    } catch (error) {
      if (error instanceof CompressionStalledError) return this.#answer('identity')
      throw error
    }
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#expiries.values()) timer.cancel()
  }

  async #answer(encoding: Encoding): Promise<HttpAnswer> {
    const isOwn = !this.#bodies.has(encoding)
    const body = await this.#bodies.getOrInsertComputed(encoding, () => this.#render(encoding))
    if (body.rest !== null && !isOwn) return this.#answer(encoding)
    const headers = {
      vary: 'accept-encoding',
      ...(body.rest === null && { 'content-length': String(body.chunks.reduce((sum, { length }) => sum + length, 0)) }),
      ...(encoding === 'gzip' && { 'content-encoding': 'gzip' }),
    }
    const chunks = body.rest === null ? paced(body.chunks) : this.#read(this.#open(body))
    return { status: 200, type: this.#scrape.contentType, headers, body: chunks }
  }

  async #render(encoding: Encoding): Promise<Body> {
    const startedMs = this.#scheduler.monotonicMs()
    const scrape = this.#scrape
    let plainBytes = 0
    async function* encoded(): AsyncGenerator<Buffer> {
      for await (const text of scrape.chunks()) {
        const chunk = Buffer.from(text)
        plainBytes += chunk.length
        yield chunk
      }
    }
    let reuseMs = 0
    try {
      const body = await beginningOf(encoding === 'gzip' ? gzipChunks(encoded()) : encoded())
      if (body.rest === null) reuseMs = Math.min(REUSE.msMax, ((plainBytes - REUSE.freeBytes) / MIB) * REUSE.msPerMib)
      return body
    } finally {
      const remainingMs = startedMs + reuseMs - this.#scheduler.monotonicMs()
      const expire = (): void => void this.#bodies.delete(encoding)
      if (remainingMs <= 0 || this.#isClosed) expire()
      else this.#expiries.set(encoding, this.#scheduler.after(remainingMs, expire))
    }
  }

  #open(body: Body): Stream {
    if (this.#streams.size >= STREAMS_MAX) this.#end(this.#streams.values().next().value!)
    const stream = { body }
    this.#streams.add(stream)
    return stream
  }

  /** Holds no reference to the body while it waits for the reader. */
  async *#read(stream: Stream): AsyncIterable<Buffer> {
    try {
      for (let index = 0; stream.body !== null; index++) {
        const chunk: Buffer | undefined = stream.body.chunks[index] ?? (await stream.body.rest!.next()).value
        if (stream.body === null) break
        if (chunk === undefined) return
        yield chunk
      }
      throw new Error(`Ended a scrape, because ${STREAMS_MAX} newer scrapes are in progress`)
    } finally {
      this.#end(stream)
    }
  }

  #end(stream: Stream): void {
    void stream.body?.rest?.return(undefined)
    stream.body = null
    this.#streams.delete(stream)
  }
}

async function beginningOf(rest: AsyncGenerator<Buffer>): Promise<Body> {
  const chunks: Buffer[] = []
  for (let bytes = 0; bytes <= KEPT_BYTES_MAX;) {
    const next = await rest.next()
    if (next.done === true) return { chunks, rest: null }
    chunks.push(next.value)
    bytes += next.value.length
  }
  return { chunks, rest }
}

/** The server writes an asynchronous iterable at the client's pace. */
async function* paced(chunks: readonly Buffer[]): AsyncIterable<Buffer> {
  yield* chunks
}
