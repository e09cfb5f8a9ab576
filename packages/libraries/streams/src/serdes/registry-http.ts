import { setTimeout as delay } from 'node:timers/promises'

import { requestRegistry } from '@kavka/client'
import type { RegistryResponse } from '@kavka/client'
import { StreamsError } from '../types/errors.ts'
import type { SchemaRegistryOptions } from '../types/registry.ts'

const REQUEST_TIMEOUT = { ms: 10_000, text: '10000 ms' }
const RETRY_TIMEOUT_MS = 300_000
const BACKOFF_MIN_MS = 50
const BACKOFF_MAX_MS = 2_000
/** No retry repairs an untrusted certificate or a URL with the wrong scheme. */
const TLS_FAILURE = /CERT|UNABLE_TO_VERIFY|^ERR_(SSL|OSSL)|^EPROTO$/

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

  async #send(url: URL, target: string, signal: AbortSignal | undefined, body?: object): Promise<RegistryResponse> {
    const authorization = await this.#authorization()
    const request = { method: body ? 'POST' : 'GET', target, body, authorization, signal }
    return requestRegistry(url, { ...request, tls: this.#options.ssl, timeout: REQUEST_TIMEOUT })
  }

  async #authorization(): Promise<string | undefined> {
    const { auth } = this.#options
    if (auth === undefined) return undefined
    if ('token' in auth) return `Bearer ${typeof auth.token === 'string' ? auth.token : await auth.token()}`
    return `Basic ${Buffer.from(`${auth.username}:${auth.password}`).toString('base64')}`
  }
}

function errorOf(error: unknown): Error & { readonly code: string | undefined } {
  const { message = String(error), code } = (error ?? {}) as Partial<NodeJS.ErrnoException>
  return Object.assign(new Error(message, { cause: error }), { code })
}

function bodyOf(response: RegistryResponse, failed: string): unknown {
  const { status, body, isRegistryError } = response
  if (status < 300 && typeof body === 'object' && body !== null) return body
  if (status === 404 && isRegistryError) return null
  if (status === 401 || status === 403) {
    throw new StreamsError(`${failed}: ${reasonOf(response)}. Check the option auth and the user's permissions.`)
  }
  throw new StreamsError(
    `${failed}: ${reasonOf(response)}${isRegistryError ? '' : '. Check that url is a schema registry.'}`,
  )
}

function reasonOf({ status, message, code }: RegistryResponse): string {
  return message === null ? `unexpected response with HTTP status ${status}` : `${message} (error ${code ?? status})`
}
