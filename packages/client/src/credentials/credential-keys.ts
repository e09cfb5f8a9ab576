/** Tells which client properties hold credentials, under the names of Java, librdkafka and Confluent. */
import type { ClientProperties } from '../config/load-config.ts'

export const PASSWORD_KEYS = ['sasl.username', 'sasl.password'] as const
export const OAUTH_CLIENT_KEYS = [
  'sasl.oauthbearer.client.credentials.client.id',
  'sasl.oauthbearer.client.credentials.client.secret',
] as const
export const TOKEN_URL = 'sasl.oauthbearer.token.endpoint.url'
export const REGISTRY_URL = 'schema.registry.url'
export const CERTIFICATE_KEY = /^ssl\.(keystore\.(location|key|certificate\.chain)|(key|certificate)\.(location|pem))$/

const SASL_KEYS = new Set<string>(['sasl.jaas.config', ...PASSWORD_KEYS, ...OAUTH_CLIENT_KEYS])
const REGISTRY_KEY = /^(basic\.auth\.user\.info|bearer\.auth\.token)$/
const REGISTRY_PREFIX = 'schema.registry.'
const USER_INFO = /(?<=\/\/)[^/,]*@/g

export type Service = 'brokers' | 'registry'

/** Returns null if the property is no credential. The password of a key store only unlocks a credential. */
export function serviceOfCredential(name: string, value: ClientProperties[string]): Service | null {
  if (name === REGISTRY_URL) return withoutUserInfo(value) === String(value) ? null : 'registry'
  if (name.startsWith(REGISTRY_PREFIX))
    return serviceOfCredential(name.slice(REGISTRY_PREFIX.length), value) && 'registry'
  if (REGISTRY_KEY.test(name)) return 'registry'
  const isTokenFile = name === TOKEN_URL && String(value).startsWith('file:')
  return SASL_KEYS.has(name) || CERTIFICATE_KEY.test(name) || isTokenFile ? 'brokers' : null
}

export function hasCredentials(properties: ClientProperties, service?: Service): boolean {
  return Object.entries(properties).some(([name, value]) => {
    const found = serviceOfCredential(name, value)
    return found !== null && found === (service ?? found)
  })
}

/** Removes the credentials for `service`, or else all. */
export function withoutCredentials(properties: ClientProperties, service?: Service): ClientProperties {
  return Object.fromEntries(
    Object.entries(properties).flatMap(([name, value]) => {
      const found = serviceOfCredential(name, value) ?? serviceOfStorePassword(name)
      if (found === null || found !== (service ?? found)) return [[name, value]]
      return name === REGISTRY_URL ? [[name, withoutUserInfo(value)]] : []
    }),
  )
}

function serviceOfStorePassword(name: string): Service | null {
  if (!/(^|\.)ssl\.key(store)?\.password$/.test(name)) return null
  return name.startsWith(REGISTRY_PREFIX) ? 'registry' : 'brokers'
}

function withoutUserInfo(urls: ClientProperties[string]): string {
  return String(urls).replaceAll(USER_INFO, '')
}
