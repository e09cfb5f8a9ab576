import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { text as textOf } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'

import { ADDRESS_ATTEMPTS } from '@kavka/kernel'
import { StreamsError } from '../types/errors.ts'
import type { SchemaRegistryOptions } from '../types/registry.ts'

const CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json'
const REQUEST_TIMEOUT_MS = 10_000
const RETRY_TIMEOUT_MS = 300_000
const BACKOFF_MIN_MS = 50
const BACKOFF_MAX_MS = 2_000
/** No retry repairs an untrusted certificate or a URL with the wrong scheme. */
const TLS_FAILURE = /CERT|UNABLE_TO_VERIFY|^ERR_(SSL|OSSL)|^EPROTO$/

interface Response {
  readonly status: number
  readonly body: unknown
}

/** Calls the REST API of a schema registry. It retries while the registry is unavailable. */
export class RegistryHttp {
  readonly #urls: readonly URL[]
  readonly #options: SchemaRegistryOptions
  #current = 0

  constructor(urls: readonly URL[], options: SchemaRegistryOptions) {
    this.#urls = urls
    this.#options = options
  }

  /** Sends a POST if there is a body. Returns null if the subject, version or schema does not exist. */
  async find<Body>(target: string, signal: AbortSignal | undefined, body?: object): Promise<Body | null> {
    const { retryTimeout = RETRY_TIMEOUT_MS } = this.#options
    const deadlineMs = performance.now() + retryTimeout
    for (
      let backoffMs = BACKOFF_MIN_MS, attempts = 1;
      ;
      backoffMs = Math.min(2 * backoffMs, BACKOFF_MAX_MS), attempts++
    ) {
      const index = this.#current
      const url = this.#urls[index]!
      const failed = `Request ${body ? 'POST' : 'GET'} ${target} to the schema registry at ${url.origin} failed`
      const outcome = await this.#send(url, target, signal, body).catch((error: unknown) => errorOf(error))
      signal?.throwIfAborted()
      if ('status' in outcome && outcome.status < 500 && ![408, 429].includes(outcome.status)) {
        return bodyOf(outcome, failed) as Body | null
      }
      const reason = 'status' in outcome ? reasonOf(outcome) : outcome.message || outcome.code
      if (!('status' in outcome) && TLS_FAILURE.test(outcome.code ?? '')) {
        throw new StreamsError(`${failed}: ${reason}. Check the options url and ssl.`, { cause: outcome })
      }
      if (attempts >= this.#urls.length && performance.now() + backoffMs > deadlineMs) {
        throw new StreamsError(`${failed} for ${retryTimeout} ms (retryTimeout): ${reason}`, { cause: outcome })
      }
      this.#current = (index + 1) % this.#urls.length
      await delay(backoffMs, undefined, { signal }).catch(() => signal?.throwIfAborted())
    }
  }

  async #send(url: URL, target: string, signal: AbortSignal | undefined, body?: object): Promise<Response> {
    const headers = {
      accept: `${CONTENT_TYPE}, application/json`,
      ...(body ? { 'content-type': CONTENT_TYPE } : {}),
      ...(await this.#authorization()),
    }
    const path = url.pathname.replace(/\/$/, '') + target
    const options = {
      ...this.#options.ssl,
      method: body ? 'POST' : 'GET',
      headers,
      path,
      signal,
      timeout: REQUEST_TIMEOUT_MS,
      ...ADDRESS_ATTEMPTS,
    }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options, resolve)
      request.on('timeout', () => request.destroy(new Error(`no response within ${REQUEST_TIMEOUT_MS} ms`)))
      request.on('error', reject).end(JSON.stringify(body))
    })
    return { status: response.statusCode ?? 0, body: jsonOf(await textOf(response)) }
  }

  async #authorization(): Promise<{ authorization?: string }> {
    const { auth } = this.#options
    if (auth === undefined) return {}
    if ('token' in auth) {
      return { authorization: `Bearer ${typeof auth.token === 'string' ? auth.token : await auth.token()}` }
    }
    return { authorization: `Basic ${Buffer.from(`${auth.username}:${auth.password}`).toString('base64')}` }
  }
}

function errorOf(error: unknown): Error & { readonly code: string | undefined } {
  const { message = String(error), code } = (error ?? {}) as Partial<NodeJS.ErrnoException>
  return Object.assign(new Error(message, { cause: error }), { code })
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // A proxy or another kind of server responded.
    return null
  }
}

function bodyOf(response: Response, failed: string): unknown {
  const { status, body } = response
  if (status < 300 && typeof body === 'object' && body !== null) return body
  const code = (body as { error_code?: unknown } | null)?.error_code
  // A plain 404 means that the URL is not a registry's, which must not pass for an unknown schema.
  const isRegistry = typeof code === 'number' && code !== 404
  if (status === 404 && isRegistry) return null
  if (status === 401 || status === 403) {
    throw new StreamsError(`${failed}: ${reasonOf(response)}. Check the option auth and the user's permissions.`)
  }
  throw new StreamsError(
    `${failed}: ${reasonOf(response)}${isRegistry ? '' : '. Check that url is a schema registry.'}`,
  )
}

function reasonOf({ status, body }: Response): string {
  const { message, error_code: code } = (body ?? {}) as { message?: unknown; error_code?: unknown }
  if (typeof message !== 'string') return `unexpected response with HTTP status ${status}`
  return `${message.replace(/\.$/, '')} (error ${typeof code === 'number' ? code : status})`
}
