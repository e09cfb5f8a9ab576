/** Bitnami's variables for TLS, and the certificates that are mounted in its `certs` directory. */
import { listenerKeyName, readPemText } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'
import type { BitnamiVariables } from './bitnami-variables.ts'
import type { DeclaredListener } from './declared-listeners.ts'

const CLIENT_AUTH = 'ssl.client.auth'
/** From the least to the most restrictive. */
const CLIENT_AUTH_VALUES = ['none', 'requested', 'required']

export function withBitnamiTls(
  given: ReadonlyMap<string, string>,
  listeners: readonly DeclaredListener[],
  variables: BitnamiVariables,
): ReadonlyMap<string, string> {
  if (
    /^(no|false|0)$/i.test(variables.get('ALLOW_PLAINTEXT_LISTENER') ?? '') &&
    !listeners.some(({ usesTls, usesSasl }) => usesTls || usesSasl)
  ) {
    throw new UsageError(
      'kavka: ALLOW_PLAINTEXT_LISTENER forbids PLAINTEXT, but no listener uses TLS or SASL: change listener.security.protocol.map',
    )
  }
  if (!listeners.some(({ usesTls }) => usesTls)) return given
  const properties = new Map(given)
  const isMounted = addStores(properties, variables)
  // Bitnami requires client certificates by default.
  if (isMounted && !given.has(CLIENT_AUTH) && variables.get('KAFKA_TLS_CLIENT_AUTH') === null)
    properties.set(CLIENT_AUTH, 'required')
  for (const variable of variables.names
    .map((name) => name.replace(/_FILE$/, ''))
    .filter((name) => name.endsWith('_AUTH'))) {
    const value = variables.get(variable)?.trim().toLowerCase()
    if (value === undefined) continue
    if (!CLIENT_AUTH_VALUES.includes(value))
      throw new UsageError(`kavka: invalid value ${variable}=${value} (allowed: ${CLIENT_AUTH_VALUES.join(', ')})`)
    const key = clientAuthKeyOf(variable, listeners)
    if (key === null && value !== 'none')
      throw new UsageError(
        `kavka: ${variable}=${value} cannot be enforced, because it names no TLS listener of this node: correct or remove it`,
      )
    if (key !== null && (!given.has(key) || isStricter(value, given.get(key)!))) properties.set(key, value)
  }
  return properties
}

/** An invalid setting is kept, so that validation reports it. */
function isStricter(value: string, setting: string): boolean {
  const rank = CLIENT_AUTH_VALUES.indexOf(setting.replaceAll(/["'\s]|#.*/g, '').toLowerCase())
  return rank >= 0 && CLIENT_AUTH_VALUES.indexOf(value) > rank
}

function clientAuthKeyOf(variable: string, listeners: readonly DeclaredListener[]): string | null {
  if (variable === 'KAFKA_TLS_CLIENT_AUTH') return CLIENT_AUTH
  const listener = listeners.find(({ name, role }) => {
    return variable === 'KAFKA_TLS_INTER_BROKER_AUTH'
      ? role === 'inter-broker'
      : variable === `KAFKA_TLS_${name.replaceAll('-', '_')}_CLIENT_AUTH`
  })
  return listener?.usesTls === true ? listenerKeyName(listener.name, CLIENT_AUTH) : null
}

/**
 * Adds the stores and passwords that are missing from the properties. Returns whether the key store comes from a
 * mounted file.
 */
function addStores(properties: Map<string, string>, variables: BitnamiVariables): boolean {
  const type = variables.get('KAFKA_TLS_TYPE')?.toUpperCase() ?? 'JKS'
  if (type !== 'JKS' && type !== 'PEM')
    throw new UsageError(`kavka: invalid value KAFKA_TLS_TYPE=${type} (allowed: JKS, PEM)`)
  const addMissing = (key: string, value: string | null): void => {
    if (value !== null && !properties.has(key)) properties.set(key, value)
  }
  const mounted = (name: string): string | null => variables.configFile(`certs/${name}`)
  const password = variables.get('KAFKA_CERTIFICATE_PASSWORD')
  for (const store of type === 'PEM' ? ['key'] : ['key', 'keystore', 'truststore'])
    addMissing(`ssl.${store}.password`, password)
  if (!properties.has('ssl.truststore.certificates')) {
    addMissing(
      'ssl.truststore.location',
      variables.get('KAFKA_TLS_TRUSTSTORE_FILE') ?? mounted(`kafka.truststore.${type.toLowerCase()}`),
    )
  }
  const keyStore = mounted(`kafka.keystore.${type.toLowerCase()}`)
  if (keyStore === null || properties.has('ssl.keystore.location') || properties.has('ssl.keystore.key')) return false
  const key = type === 'PEM' ? mounted('kafka.keystore.key') : null
  if (key === null) properties.set('ssl.keystore.location', keyStore)
  else {
    properties.set('ssl.keystore.key', variables.read(key, 'KAFKA_TLS_TYPE=PEM', readPemText))
    properties.set('ssl.keystore.certificate.chain', variables.read(keyStore, 'KAFKA_TLS_TYPE=PEM', readPemText))
  }
  return true
}
