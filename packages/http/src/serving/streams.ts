/**
 * Turns a route's values into a response body. The body is sent as fast as the client reads it, and stops when the
 * request ends.
 */
import { addAbortListener } from 'node:events'
import { inSlices, stringifyInSteps } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { HttpAnswer } from '@kavka/network'
import type { HttpError } from '../http-error.ts'

const JSON_TYPE = 'application/json; charset=utf-8'

export interface StreamDeps {
  readonly scheduler: Scheduler
  readonly signal: AbortSignal
  readonly errorOf: (error: unknown) => HttpError
}

/** Keeps proxies from closing a quiet stream, and detects a client that is gone. */
export const HEARTBEAT_MS = 15_000
/**
 * The response headers are delayed for up to this time while waiting for the first value, so that an early failure can
 * set its own HTTP status.
 */
const FIRST_VALUE_MS = 1_000
const PENDING = Symbol('pending')

type Pulled<Value> = IteratorResult<Value> | typeof PENDING

/** Server-sent events. Rejects if the source fails before its first value. */
export function eventStream(source: AsyncIterable<unknown>, deps: StreamDeps): Promise<AsyncIterable<string>> {
  return textEventStream(source, deps, {
    value: (value) => `data: ${jsonText(value)}\n\n`,
    failure: (error) => `event: failure\ndata: ${jsonText(error.body)}\n\n`,
  })
}

/** Like `eventStream`, for callers that format the events themselves. */
export async function textEventStream<Value>(
  source: AsyncIterable<Value>,
  deps: StreamDeps,
  format: { readonly value: (value: Value) => string; readonly failure: (error: HttpError) => string },
): Promise<AsyncIterable<string>> {
  const values = await withHeartbeats(source, deps)
  return (async function* () {
    try {
      for await (const value of values) yield value === PENDING ? ':\n\n' : format.value(value)
      yield 'event: end\ndata: {}\n\n'
    } catch (error) {
      yield format.failure(deps.errorOf(error))
    }
  })()
}

/** Rejects if the source fails before its first chunk. A later failure breaks the connection. */
export async function chunkStream<Chunk>(
  source: AsyncIterable<Chunk>,
  deps: StreamDeps,
): Promise<AsyncIterable<Chunk>> {
  const values = await withHeartbeats(source, deps)
  return (async function* () {
    try {
      for await (const chunk of values) if (chunk !== PENDING) yield chunk
    } catch (error) {
      throw deps.errorOf(error)
    }
  })()
}

export function jsonAnswer(status: number, value: unknown, headers: HttpAnswer['headers'] = {}): HttpAnswer {
  return { status, type: JSON_TYPE, body: `${jsonText(value ?? null)}\n`, headers }
}

/** For values that grow with the cluster, such as the list of groups. */
export async function slicedJsonAnswer(status: number, value: unknown, scheduler: Scheduler): Promise<HttpAnswer> {
  return { status, type: JSON_TYPE, body: `${await inSlices(scheduler, stringifyInSteps(value ?? null, jsonText))}\n` }
}

/** A bigint becomes a string, which keeps it exact. */
function jsonText(value: unknown): string {
  try {
    return JSON.stringify(value)
  } catch {
    // A replacer makes serialization several times slower, so it is only the fallback.
    return JSON.stringify(value, (_key, field: unknown) => (typeof field === 'bigint' ? String(field) : field))
  }
}

/** Waits for the first value. The result has PENDING after each period without a value. */
async function withHeartbeats<Value>(
  source: AsyncIterable<Value>,
  { scheduler, signal }: StreamDeps,
): Promise<AsyncIterable<Value | typeof PENDING>> {
  signal.throwIfAborted()
  const iterator = source[Symbol.asyncIterator]()
  signal.addEventListener('abort', () => void iterator.return?.().catch(() => {}))
  let pending: Promise<IteratorResult<Value>> | null = null
  async function next(timeoutMs: number): Promise<Pulled<Value>> {
    // A source that never waits would otherwise block the node.
    await new Promise<void>((resolve) => scheduler.soon(resolve))
    signal.throwIfAborted()
    const { promise, resolve, reject } = Promise.withResolvers<Pulled<Value>>()
    using _listener = addAbortListener(signal, () => reject(signal.reason))
    pending ??= iterator.next()
    pending.then(resolve, reject)
    const timer = scheduler.after(timeoutMs, () => resolve(PENDING))
    const pulled = await promise.finally(() => timer.cancel())
    if (pulled !== PENDING) pending = null
    return pulled
  }
  const first = await next(FIRST_VALUE_MS)
  return (async function* () {
    for (let pulled = first; pulled === PENDING || pulled.done !== true; pulled = await next(HEARTBEAT_MS))
      yield pulled === PENDING ? PENDING : pulled.value
  })()
}
