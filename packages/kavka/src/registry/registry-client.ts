/** A client for the REST API of Kavka's schema registry, or of any registry that implements Confluent's API. */
import { setTimeout as delay } from 'node:timers/promises'
import { requestRegistry } from '@kavka/client'
import type { RegistryResponse } from '@kavka/client'
import type { SchemaType } from '@kavka/schemas'
import { certificateProblem } from '@kavka/security'
import { asUsageError } from '../session/failures.ts'
import { UsageError } from '../usage-error.ts'
import type { RegistryEndpoint } from './registry-access.ts'

export interface Reference {
  readonly name: string
  readonly subject: string
  readonly version: number
}

export interface SchemaBody {
  /** Absent for Avro. */
  readonly schemaType?: SchemaType
  readonly schema: string
  readonly references?: readonly Reference[]
  readonly metadata?: unknown
  readonly ruleSet?: unknown
}

export interface Version extends SchemaBody {
  readonly subject: string
  readonly version: number
  readonly id: number
}

export class RegistryFailure extends UsageError {
  /** Confluent's `error_code`, or the HTTP status if the response has none. */
  readonly code: number

  constructor(code: number, message: string) {
    super(message)
    this.code = code
  }

  get status(): number {
    return Number(String(this.code).slice(0, 3))
  }
}

type Method = 'GET' | 'POST' | 'PUT' | 'DELETE'

const TIMEOUT = { ms: 30_000, text: '30 s' }
/** Together, these outlast a failover of the registry's writer. */
const BACKOFFS_MS = [100, 400, 1_500, 3_000]
const CONCURRENT_REQUESTS = 4
const PAGE_SIZE = 1_000

/** Builds a request path. Each inserted value is escaped. */
export function path(parts: TemplateStringsArray, ...values: readonly (string | number | boolean)[]): string {
  return String.raw({ raw: parts }, ...values.map((value) => encodeURIComponent(value)))
}

/** Like `Promise.all` over `items`, with few requests in flight. */
export async function inBatches<Item, Value>(
  items: readonly Item[],
  work: (item: Item) => Promise<Value>,
): Promise<Value[]> {
  const values: Value[] = []
  for (let start = 0; start < items.length; start += CONCURRENT_REQUESTS) {
    values.push(...(await Promise.all(items.slice(start, start + CONCURRENT_REQUESTS).map(work))))
  }
  return values
}

export class RegistryClient {
  readonly #endpoints: readonly RegistryEndpoint[]
  readonly #credentialsAdvice: string
  #current = 0

  constructor(endpoints: readonly RegistryEndpoint[], configOption = '--command-config') {
    this.#endpoints = endpoints
    this.#credentialsAdvice = `pass ${configOption} with basic.auth.user.info=NAME:PASSWORD, or with your SASL properties and an https URL`
  }

  get url(): string {
    return this.#endpoints[this.#current]!.url.href.replace(/\/$/, '')
  }

  /** Tries the other URLs if one is unreachable, and retries server errors. A delete is sent at most once. */
  async call<Body>(method: Method, target: string, body?: unknown): Promise<Body> {
    for (let [unreachable, retries] = [0, 0]; ;) {
      const index = this.#current
      const outcome = await this.#send(this.#endpoints[index]!, method, target, body)
      const isUnreachable = outcome instanceof Error
      if (!isUnreachable && outcome.status < 300) return this.#bodyOf(outcome) as Body
      const mayRepeat = method !== 'DELETE' || (isUnreachable && outcome.code === 'ECONNREFUSED')
      if (isUnreachable) {
        if (!mayRepeat || ++unreachable >= this.#endpoints.length) throw this.#unreachable(outcome)
      } else {
        const backoffMs =
          mayRepeat && (outcome.status >= 500 || outcome.status === 429) ? BACKOFFS_MS[retries++] : undefined
        if (backoffMs === undefined) throw this.#failure(outcome)
        await delay(backoffMs)
      }
      this.#current = (index + 1) % this.#endpoints.length
    }
  }

  /** Returns null if the subject, version, schema or setting does not exist. */
  async find<Body>(method: Method, target: string, body?: unknown): Promise<Body | null> {
    try {
      return await this.call<Body>(method, target, body)
    } catch (error) {
      // A plain 404 means that the URL is not a registry's, which must not pass for "no such subject".
      if (error instanceof RegistryFailure && error.status === 404 && error.code !== 404) return null
      throw error
    }
  }

  /** Reads all pages. `target` must have a query. A registry without paging returns the same items again. */
  async list<Item>(target: string, keyOf: (item: Item) => unknown = (item) => item): Promise<Item[]> {
    const items = new Map<unknown, Item>()
    for (let offset = 0; ; offset += PAGE_SIZE) {
      const page = (await this.find<Item[]>('GET', `${target}&offset=${offset}&limit=${PAGE_SIZE}`)) ?? []
      const known = items.size
      for (const item of page) items.set(keyOf(item), item)
      if (page.length < PAGE_SIZE || items.size === known) return [...items.values()]
    }
  }

  version(subject: string, version: number | string, deleted = false): Promise<Version> {
    return this.call('GET', path`/subjects/${subject}/versions/${version}?deleted=${deleted}`)
  }

  /** Empty if the subject does not exist. */
  versions(subject: string, deleted = false): Promise<number[]> {
    return this.list(path`/subjects/${subject}/versions?deleted=${deleted}`)
  }

  async #send(
    { url, tls, authorization }: RegistryEndpoint,
    method: Method,
    target: string,
    body: unknown,
  ): Promise<RegistryResponse | NodeJS.ErrnoException> {
    const credentials = await authorization?.().catch((error: Error) => {
      throw asUsageError(error) instanceof UsageError
        ? asUsageError(error)
        : new UsageError(`kavka: cannot get a token: ${error.message}`)
    })
    const request = { method, target, body, authorization: credentials, tls, timeout: TIMEOUT }
    return requestRegistry(url, request).catch((error: NodeJS.ErrnoException) => error)
  }

  #bodyOf({ body }: RegistryResponse): unknown {
    if (body !== undefined) return body
    throw new UsageError(`kavka: ${this.url} is not a schema registry: its response is not JSON`)
  }

  #failure({ status, message, code, isRegistryError }: RegistryResponse): RegistryFailure {
    const reason = message ?? `HTTP ${status}`
    if (status === 401) return new RegistryFailure(status, `kavka: ${this.url}: ${reason}; ${this.#credentialsAdvice}`)
    if (isRegistryError) return new RegistryFailure(code!, `kavka: ${reason} (error ${code})`)
    return new RegistryFailure(status, `kavka: ${this.url}: ${reason}; check that this is the URL of a schema registry`)
  }

  #unreachable({ code = '', message }: NodeJS.ErrnoException): UsageError {
    const certificate = certificateProblem(code)
    const advice =
      certificate === null
        ? 'Check the URL, and that the node has kavka.schema.registry.enable=true'
        : 'Set ssl.truststore.location in the client properties'
    return new UsageError(
      `kavka: cannot reach the schema registry at ${this.url}: ${certificate ?? (message.trim() || code)}. ${advice}.`,
    )
  }
}
