/** Caches the public keys (JWKS) that verify tokens, loaded from a file or from the issuer. */
import { fileURLToPath } from 'node:url'
import { decodeText } from '@kavka/kernel'
import type { Clock, FileSystem, Logger } from '@kavka/kernel'
import { issuerFailureText, issuerTlsOf } from '@kavka/security'
import type { JSONWebKeySet, JWK } from 'jose'
import type { Net } from '../../sockets/net.ts'
import type { StoredKeys } from './stored-keys.ts'

export interface PublicKeysOptions {
  /** `sasl.oauthbearer.jwks.endpoint.url` */
  readonly url: string
  /** The options of OAuthBearerLoginModule. */
  readonly loginOptions: ReadonlyMap<string, string>
  /** `sasl.oauthbearer.jwks.endpoint.refresh.ms` */
  readonly refreshMs: number
  /** The listener's keys before a reload of its settings. They stay in use if the URL is the same. */
  readonly previous?: PublicKeys | undefined
}

export interface PublicKeysDeps {
  readonly clock: Clock
  readonly logger: Logger
  readonly fs: Pick<FileSystem, 'readFile'>
  readonly net: Pick<Net, 'fetchText'>
  readonly storedKeys?: StoredKeys
}

/** Rate-limits downloads that are triggered by tokens with unknown keys. */
const REFETCH_MS_MIN = 10_000
/** Rate-limits downloads after a failure. */
const RETRY_MS_MIN = 1_000

export class PublicKeys {
  readonly #options: Omit<PublicKeysOptions, 'previous'>
  readonly #deps: PublicKeysDeps
  /** The keys of the last successful download, even from before a restart. A failed download never removes them. */
  #set: JSONWebKeySet | null
  #problem: string | null = null
  /** The download in flight. It never rejects. */
  #download: Promise<void> | null = null
  #downloadedMs = -Infinity

  constructor({ previous, ...options }: PublicKeysOptions, deps: PublicKeysDeps) {
    this.#options = options
    this.#deps = deps
    this.#set = previous !== undefined && previous.#options.url === options.url ? previous.#set : this.#readStored()
  }

  /** Why the last download failed, or null if it succeeded. */
  get problem(): string | null {
    return this.#problem
  }

  /** Starts a download in the background if one is due. */
  refresh(): void {
    void this.#downloadAfter(this.#options.refreshMs)
  }

  /** Waits for the issuer only if there are no keys. Returns null if they cannot be loaded. */
  async current(): Promise<JSONWebKeySet | null> {
    this.refresh()
    if (this.#set === null) await this.#download
    return this.#set
  }

  /** Reloads the keys for a token that none of them verifies, unless they were loaded recently. */
  async newest(): Promise<JSONWebKeySet | null> {
    await this.#downloadAfter(REFETCH_MS_MIN)
    return this.#set
  }

  #downloadAfter(ageMs: number): Promise<void> | null {
    const { clock } = this.#deps
    if (clock.monotonicMs() - this.#downloadedMs >= (this.#problem === null ? ageMs : RETRY_MS_MIN))
      this.#download ??= this.#load().finally(() => {
        this.#download = null
        this.#downloadedMs = clock.monotonicMs()
      })
    return this.#download
  }

  async #load(): Promise<void> {
    const { url } = this.#options
    const { logger } = this.#deps
    try {
      this.#set = keySetOf(await this.#read())
      // A key file is local already, and its removal must take effect at the next start.
      if (!url.startsWith('file:')) this.#deps.storedKeys?.write(url, JSON.stringify(this.#set))
      if (this.#problem !== null) logger.info(`Loaded the JWKS from ${url}`)
      this.#problem = null
    } catch (error) {
      const problem = `Failed to load the JWKS from ${url}: ${issuerFailureText(error as NodeJS.ErrnoException)}`
      const effect = this.#set === null ? 'OAUTHBEARER clients cannot connect yet' : 'The previous keys stay in use'
      if (problem !== this.#problem) logger.warn(`${problem}. ${effect}; retrying`)
      this.#problem = problem
    }
  }

  #readStored(): JSONWebKeySet | null {
    const { url } = this.#options
    const document = this.#deps.storedKeys?.read(url) ?? null
    try {
      return document === null ? null : keySetOf(document)
    } catch (error) {
      this.#deps.logger.warn(`Ignoring the stored JWKS of ${url}, which is corrupt: ${(error as Error).message}`)
      return null
    }
  }

  async #read(): Promise<string> {
    const { url, loginOptions } = this.#options
    if (url.startsWith('file:')) return decodeText(this.#deps.fs.readFile(fileURLToPath(url)), 'the file')
    const { fetchText } = this.#deps.net
    if (fetchText === undefined) throw new Error('this network does not support HTTP requests')
    if (!url.startsWith('https:')) return fetchText(url)
    // The stores are read for each download, so that a replaced trust store takes effect.
    const tls = await issuerTlsOf(loginOptions, this.#deps.fs)
    if (!tls.ok) throw new Error(tls.error)
    return fetchText(url, tls.value)
  }
}

/** RFC 7517, section 5: entries that are not understood are ignored. */
function keySetOf(text: string): JSONWebKeySet {
  const { keys } = JSON.parse(text) as { readonly keys?: unknown }
  if (!Array.isArray(keys)) throw new Error('the document has no "keys" array')
  return { keys: keys.filter((key: JWK | null) => typeof key?.kty === 'string').map(forVerification) }
}

/** Web Crypto refuses to import a public key that also lists `sign`. */
function forVerification(key: JWK): JWK {
  return Array.isArray(key.key_ops) && key.key_ops.includes('verify') ? { ...key, key_ops: ['verify'] } : key
}
