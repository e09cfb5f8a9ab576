/** Caches the public keys (JWKS) that verify tokens, loaded from a file or from the issuer. */
import { fileURLToPath } from 'node:url'
import { decodeText } from '@kavka/kernel'
import type { Clock, FileSystem } from '@kavka/kernel'
import type { JSONWebKeySet } from 'jose'
import type { Net } from '../../sockets/net.ts'
import { issuerTlsOf } from './issuer-tls.ts'

export interface PublicKeysOptions {
  /** `sasl.oauthbearer.jwks.endpoint.url` */
  readonly url: string
  /** The options of OAuthBearerLoginModule. */
  readonly loginOptions: ReadonlyMap<string, string>
  /** `sasl.oauthbearer.jwks.endpoint.refresh.ms` */
  readonly refreshMs: number
}

export interface PublicKeysDeps {
  readonly clock: Clock
  readonly fs: Pick<FileSystem, 'readFile'>
  readonly net: Pick<Net, 'fetchText'>
}

/** Rate-limits downloads that are triggered by tokens with unknown keys. */
const REFETCH_MS_MIN = 10_000

export class PublicKeys {
  readonly #options: PublicKeysOptions
  readonly #deps: PublicKeysDeps
  #current: Promise<JSONWebKeySet> | null = null
  #askedMs = -Infinity

  constructor(options: PublicKeysOptions, deps: PublicKeysDeps) {
    this.#options = options
    this.#deps = deps
  }

  /** Rejects if the keys cannot be loaded. The next call retries. */
  current(): Promise<JSONWebKeySet> {
    if (this.#current !== null && this.#ageMs < this.#options.refreshMs) return this.#current
    return this.#ask()
  }

  /** Reloads the keys for a token with an unknown key. Returns null if they were loaded recently. */
  newer(): Promise<JSONWebKeySet> | null {
    return this.#ageMs < REFETCH_MS_MIN ? null : this.#ask()
  }

  get #ageMs(): number {
    return this.#deps.clock.monotonicMs() - this.#askedMs
  }

  #ask(): Promise<JSONWebKeySet> {
    const former = this.#current
    this.#askedMs = this.#deps.clock.monotonicMs()
    const asked = this.#read()
      .then(keySetOf)
      .catch((error: NodeJS.ErrnoException) => {
        throw new Error(`Failed to load the JWKS from ${this.#options.url}: ${causeOf(error)}`)
      })
    // Keep the previous keys if the issuer is temporarily unavailable.
    const kept = former === null ? asked : asked.catch(() => former)
    this.#current = kept
    kept.catch(() => {
      if (this.#current === kept) this.#current = null
    })
    return kept
  }

  async #read(): Promise<string> {
    const { url, loginOptions } = this.#options
    if (url.startsWith('file:')) return decodeText(this.#deps.fs.readFile(fileURLToPath(url)), url)
    const { fetchText } = this.#deps.net
    if (fetchText === undefined) throw new Error('this network does not support HTTP requests')
    if (!url.startsWith('https:')) return fetchText(url)
    // The stores are read for each download, so that a replaced trust store takes effect.
    const tls = await issuerTlsOf(loginOptions, this.#deps.fs)
    if (!tls.ok) throw new Error(tls.error)
    return fetchText(url, tls.value)
  }
}

function causeOf({ code, message }: NodeJS.ErrnoException): string {
  // A failed connection to a host with several addresses has a code but no message.
  if (code === undefined || !/SELF_SIGNED|^UNABLE_TO/.test(code)) return message || String(code)
  return `${message}; set ssl.truststore.location as an option of OAuthBearerLoginModule in sasl.jaas.config`
}

function keySetOf(text: string): JSONWebKeySet {
  const parsed = JSON.parse(text) as Partial<JSONWebKeySet>
  if (!Array.isArray(parsed.keys)) throw new Error('the document has no "keys" array')
  return { keys: parsed.keys }
}
