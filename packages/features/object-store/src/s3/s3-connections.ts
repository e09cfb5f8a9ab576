/** Sends one HTTP request at a time per connection, and ends it when it stalls. */
import { readFile } from 'node:fs/promises'
import type { Agent, ClientRequest, IncomingHttpHeaders, IncomingMessage, request } from 'node:http'
import type { LookupFunction } from 'node:net'
import { ADDRESS_ATTEMPTS, OBJECT_BYTES_MAX } from '@kavka/kernel'
import type { ObjectRange, Random, Scheduler, TimerHandle } from '@kavka/kernel'
import { closedFailure, codeOf, StoreFailure } from '../backend.ts'

export interface S3Dependencies {
  readonly scheduler: Scheduler
  readonly random: Random
  /** Replaces the system's name resolution. */
  readonly lookup?: LookupFunction
}

export interface HttpRequest {
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: readonly Uint8Array[]
  /** For the body of the response. */
  readonly allocate: ObjectRange['allocate']
}

export interface HttpResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}

interface Pool {
  readonly agent: Agent
  readonly request: typeof request
}

/** Hashing or encrypting this much takes well under a millisecond. */
const SLICE_BYTES = 256 * 1024
/** Amazon S3 closes idle connections after about 20 s. Closing them first avoids a reset on reuse. */
const IDLE_MS = 10_000

export class S3Connections {
  readonly #origin: URL
  readonly #caFile: string | null
  readonly #stallMs: number
  readonly #dependencies: S3Dependencies
  #pool: Pool | undefined
  #isClosed = false

  constructor(origin: URL, options: { caFile: string | null; stallMs: number }, dependencies: S3Dependencies) {
    this.#origin = origin
    this.#caFile = options.caFile
    this.#stallMs = options.stallMs
    this.#dependencies = dependencies
  }

  /** Resolves with any complete response. Rejects with a `StoreFailure` or with the error of the socket. */
  async exchange({ method, path, headers, body, allocate }: HttpRequest): Promise<HttpResponse> {
    const { agent, request } = this.#pool ?? (await this.#createPool())
    if (this.#isClosed) throw closedFailure()
    const outgoing = request(this.#origin, { agent, method, path, headers })
    const watch = this.#watchForStall()
    try {
      const response = await new Promise<HttpResponse>((resolve, reject) => {
        watch.stalled.catch(reject)
        outgoing.on('error', reject)
        outgoing.on(
          'response',
          (incoming) => void readResponse(incoming, watch.progress, allocate).then(resolve, reject),
        )
        writeBody(outgoing, slicesOf(body), watch.progress)
      })
      // A store can reject an upload before it has read the body. The connection is then unusable.
      if (body.length > 0 && !outgoing.writableFinished) outgoing.destroy()
      return response
    } catch (error) {
      outgoing.destroy()
      throw error
    } finally {
      watch.cancel()
    }
  }

  close(): void {
    this.#isClosed = true
    this.#pool?.agent.destroy()
  }

  #watchForStall(): TimerHandle & { readonly stalled: Promise<never>; readonly progress: () => void } {
    const { scheduler } = this.#dependencies
    let progressMs = scheduler.monotonicMs()
    let timer: TimerHandle
    const stalled = new Promise<never>((_, reject) => {
      const check = (): void => {
        const leftMs = progressMs + this.#stallMs - scheduler.monotonicMs()
        if (leftMs > 0) timer = scheduler.after(leftMs, check)
        else reject(new StoreFailure('unavailable', `${this.#origin.host} did not respond for ${this.#stallMs} ms`))
      }
      timer = scheduler.after(this.#stallMs, check)
    })
    return { stalled, progress: () => void (progressMs = scheduler.monotonicMs()), cancel: () => timer.cancel() }
  }

  async #createPool(): Promise<Pool> {
    const isTls = this.#origin.protocol === 'https:'
    const { Agent, request } = isTls ? await import('node:https') : await import('node:http')
    const { lookup } = this.#dependencies
    const trust = isTls && this.#caFile !== null ? { ca: await readCertificates(this.#caFile) } : {}
    const options = {
      keepAlive: true,
      timeout: IDLE_MS,
      ...ADDRESS_ATTEMPTS,
      ...trust,
      ...(lookup === undefined ? {} : { lookup }),
    }
    return (this.#pool ??= { agent: new Agent(options), request })
  }
}

export function* slicesOf(parts: readonly Uint8Array[]): Generator<Uint8Array, void> {
  for (const part of parts)
    for (let at = 0; at < part.length; at += SLICE_BYTES) yield part.subarray(at, at + SLICE_BYTES)
}

/** Writes with backpressure, so that a slow upload shows progress and TLS never encrypts a whole object in one tick. */
function writeBody(outgoing: ClientRequest, slices: Iterator<Uint8Array, void>, progress: () => void): void {
  progress()
  for (let next = slices.next(); next.done !== true; next = slices.next())
    if (!outgoing.write(next.value)) return void outgoing.once('drain', () => writeBody(outgoing, slices, progress))
  outgoing.end()
}

/**
 * Copies each chunk as it arrives, because concatenating a large body at its end would block the event loop. Node.js
 * reports a body that is shorter than its Content-Length as an error.
 */
function readResponse(
  incoming: IncomingMessage,
  progress: () => void,
  allocate: HttpRequest['allocate'],
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const { statusCode: status = 0, headers } = incoming
    const announcedBytes = Math.min(Number(headers['content-length'] ?? 0), OBJECT_BYTES_MAX)
    let body = allocate?.(announcedBytes) ?? Buffer.allocUnsafe(announcedBytes)
    let size = 0
    progress()
    incoming.on('error', reject)
    incoming.on('data', (chunk: Buffer) => {
      progress()
      const end = size + chunk.length
      if (end > OBJECT_BYTES_MAX)
        return reject(new StoreFailure('misconfigured', `the response exceeds the limit of ${OBJECT_BYTES_MAX} bytes`))
      if (end > body.length) body = Buffer.concat([body], Math.min(2 * end, OBJECT_BYTES_MAX))
      size += chunk.copy(body, size)
    })
    incoming.on('end', () => resolve({ status, headers, body: body.subarray(0, size) }))
  })
}

async function readCertificates(path: string): Promise<string> {
  const text = await readFile(path, 'utf8').catch((error: unknown) => {
    throw new StoreFailure('misconfigured', `cannot read kavka.bucket.ca.file=${path} (${codeOf(error)})`)
  })
  if (text.includes('-----BEGIN CERTIFICATE-----')) return text
  throw new StoreFailure('misconfigured', `kavka.bucket.ca.file=${path} contains no PEM certificate`)
}
