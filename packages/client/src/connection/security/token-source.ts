/** Obtains OAuth tokens from an externally refreshed file or from a token endpoint. */
import { fileURLToPath } from 'node:url'
import { readTextFile } from '@kavka/kernel'
import { parseLoginModules } from '@kavka/security'
import type { ClientConfig } from '../../config/client-keys.ts'
import { ClientConfigError } from '../../errors.ts'

const TIMEOUT_MS = 10_000

/** Throws ClientConfigError. */
export function tokenSourceOf(config: ClientConfig): () => Promise<string> {
  const url = config.saslOauthbearerTokenEndpointUrl
  if (url === null)
    throw new ClientConfigError(
      'sasl.oauthbearer.token.endpoint.url is not set: use the URL of the token endpoint, or file:///… for a token file',
    )
  if (url.startsWith('file:')) return () => Promise.resolve(readTextFile(fileURLToPath(url)).trim())
  const modules = parseLoginModules(config.saslJaasConfig ?? '')
  const options = modules.ok ? modules.value[0]!.options : new Map<string, string>()
  const id = config.saslOauthbearerClientCredentialsClientId ?? options.get('clientId')
  const secret = config.saslOauthbearerClientCredentialsClientSecret ?? options.get('clientSecret')
  if (id === undefined || secret === undefined)
    throw new ClientConfigError('sasl.oauthbearer.client.credentials.client.id and .client.secret are not set')
  const scope = config.saslOauthbearerScope ?? options.get('scope')
  return () => requestToken(url, { id, secret }, scope)
}

/** The client credentials grant (RFC 6749, section 4.4). */
async function requestToken(
  url: string,
  { id, secret }: { readonly id: string; readonly secret: string },
  scope: string | undefined,
): Promise<string> {
  const response = await fetch(url, {
    method: 'POST',
    headers: {
      authorization: `Basic ${Buffer.from(`${encodeURIComponent(id)}:${encodeURIComponent(secret)}`).toString('base64')}`,
    },
    body: new URLSearchParams({ grant_type: 'client_credentials', ...(scope === undefined ? {} : { scope }) }),
    redirect: 'error',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  })
  const { access_token: token } = response.ok ? ((await response.json()) as { readonly access_token?: unknown }) : {}
  if (typeof token !== 'string')
    throw new ClientConfigError(`${url} returned no access token (HTTP ${response.status})`)
  return token
}
