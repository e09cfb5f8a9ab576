/** Obtains OAuth tokens from an externally refreshed file or from a token endpoint. */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { readFailureOf, readTextFile, systemScheduler } from '@kavka/kernel'
import type { Clock } from '@kavka/kernel'
import { fetchText, HttpStatusError, issuerFailureText, issuerTlsOf } from '@kavka/security'
import type { FetchOptions } from '@kavka/security'
import type { ClientConfig } from '../../config/client-keys.ts'
import { loginOptionsOf } from '../../config/login-options.ts'
import type { LoginOptions } from '../../config/login-options.ts'
import { ClientConfigError, ClientError } from '../../errors.ts'
import { isTlsFailure } from './client-tls.ts'

/** The token endpoint is down, overloaded or unresponsive. A later request may succeed. */
export class TokenUnavailableError extends ClientError {
  override readonly name = 'TokenUnavailableError'
}

interface Token {
  readonly value: string
  /** 0 if the endpoint does not state it. */
  readonly lifetimeMs: number
}

/** The time to wait for a new token while the previous one is still valid. */
const RENEWAL_TIMEOUT_MS = 3_000

/** Throws ClientConfigError. While the endpoint is unavailable, the last token is used until it expires. */
export function tokenSourceOf(config: ClientConfig, clock: Clock = systemScheduler): () => Promise<string> {
  const url = config.saslOauthbearerTokenEndpointUrl
  if (url === null)
    throw new ClientConfigError(
      'sasl.oauthbearer.token.endpoint.url is not set: use the URL of the token endpoint, or file:///… for a token file',
    )
  if (url.startsWith('file:')) return () => Promise.try(tokenInFile, url)
  if (!/^https?:$/.test(URL.parse(url)?.protocol ?? ''))
    throw new ClientConfigError(`sasl.oauthbearer.token.endpoint.url=${url} must be an https, http or file URL`)
  const options = loginOptionsOf(config.saslJaasConfig)
  const post = grantOf(config, options)
  let last = { value: '', expiresMs: -Infinity }
  const isValid = (): boolean => clock.wallMs() < last.expiresMs
  return async () => {
    const askedMs = clock.wallMs()
    try {
      const token = await requestToken(url, options, { post, ...(isValid() && { timeoutMs: RENEWAL_TIMEOUT_MS }) })
      last = { value: token.value, expiresMs: askedMs + token.lifetimeMs }
    } catch (error) {
      if (!(error instanceof TokenUnavailableError && isValid())) throw error
    }
    return last.value
  }
}

function tokenInFile(url: string): string {
  try {
    return readTextFile(fileURLToPath(url)).trim()
  } catch (error) {
    throw new ClientConfigError(`Failed to read the OAuth token from ${url}: ${readFailureOf(error)}`)
  }
}

/** The client credentials grant (RFC 6749, section 4.4). */
function grantOf(config: ClientConfig, options: LoginOptions): NonNullable<FetchOptions['post']> {
  const id = config.saslOauthbearerClientCredentialsClientId ?? options.get('clientId')
  const secret = config.saslOauthbearerClientCredentialsClientSecret ?? options.get('clientSecret')
  if (id === undefined || secret === undefined)
    throw new ClientConfigError('sasl.oauthbearer.client.credentials.client.id and .client.secret are not set')
  const scope = config.saslOauthbearerScope ?? options.get('scope')
  return {
    authorization: `Basic ${Buffer.from(`${encodeURIComponent(id)}:${encodeURIComponent(secret)}`).toString('base64')}`,
    form: new URLSearchParams({ grant_type: 'client_credentials', ...(scope === undefined ? {} : { scope }) }),
  }
}

async function requestToken(url: string, options: LoginOptions, request: FetchOptions): Promise<Token> {
  const tls = /^https:/i.test(url) ? await issuerTlsOf(options, { readFile: (path) => readFileSync(path) }) : null
  if (tls?.ok === false) throw new ClientConfigError(`sasl.jaas.config: ${tls.error}`)
  const text = await fetchText(url, tls?.value, request).catch((error: NodeJS.ErrnoException) => {
    const message = `Failed to get an OAuth token from ${url}: ${issuerFailureText(error)}`
    const isFinal =
      error instanceof HttpStatusError ? error.status < 500 && ![408, 429].includes(error.status) : isTlsFailure(error)
    throw new (isFinal ? ClientConfigError : TokenUnavailableError)(message, { cause: error })
  })
  const { access_token: value, expires_in: seconds } = objectIn(text)
  if (typeof value !== 'string') throw new ClientConfigError(`${url} returned no access token`)
  return { value, lifetimeMs: Number(seconds) * 1_000 || 0 }
}

function objectIn(text: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(text) as object) }
  } catch {
    return {}
  }
}
