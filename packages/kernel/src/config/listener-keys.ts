/** Per-listener settings (`listener.name.NAME.KEY`) and per-mechanism settings (`listener.name.NAME.MECHANISM.KEY`). */
import type { BrokerConfig } from './broker-keys.ts'
import { rowsOf } from './config-table.ts'
import type { AnyConfigKey } from './config-table.ts'
import { parseProtocolMap } from './listeners.ts'
import { networkKeys } from './network-keys.ts'
import { quotaKeys } from './quota-keys.ts'
import { saslKeys } from './sasl-keys.ts'
import { tlsKeys, tlsListenerKeys } from './tls-keys.ts'

export const LISTENER_PREFIX = 'listener.name.'
/** A listener's own limits apply in addition to the node-wide limits. */
const limitKeys = {
  maxConnections: networkKeys.maxConnections,
  maxConnectionCreationRate: quotaKeys.maxConnectionCreationRate,
}
const rows = rowsOf({ ...tlsKeys, ...tlsListenerKeys, ...saslKeys, ...limitKeys })
const rowByName: ReadonlyMap<string, AnyConfigKey> = new Map(rows.map(([, row]) => [row.name, row]))

/** Returns the declaration of a listener-prefixed key, or null for any other name. */
export function listenerKeyOf(name: string): AnyConfigKey | null {
  if (!name.startsWith(LISTENER_PREFIX)) return null
  for (let at = name.indexOf('.', LISTENER_PREFIX.length); at >= 0; at = name.indexOf('.', at + 1)) {
    const row = rowByName.get(name.slice(at + 1))
    if (row !== undefined) return row
  }
  return null
}

/**
 * Returns the effective settings of a listener. `given` holds the explicitly set keys. Precedence: mechanism prefix,
 * listener prefix, node-wide setting.
 */
export function listenerConfig(
  shared: BrokerConfig,
  given: ReadonlyMap<string, string>,
  listener: string,
  mechanism: string | null = null,
): BrokerConfig {
  // KIP-684: a SASL_SSL listener requests client certificates only if `ssl.client.auth` has the listener prefix.
  const isExempt = shared.sslClientAuth !== 'none' && protocolsOf(shared).get(listener.toUpperCase()) === 'SASL_SSL'
  const config: BrokerConfig = isExempt ? { ...shared, sslClientAuth: 'none' } : shared
  const ofListener = `${LISTENER_PREFIX}${listener.toLowerCase()}.`
  if (!given.keys().some((key) => key.startsWith(ofListener))) return config
  const prefixes = mechanism === null ? [ofListener] : [`${ofListener}${mechanism.toLowerCase()}.`, ofListener]
  const values: Record<string, unknown> = { ...config }
  for (const [property, row] of rows) {
    const text = prefixes.map((prefix) => given.get(prefix + row.name)).find((found) => found !== undefined)
    const parsed = text === undefined ? null : row.parse(text)
    if (parsed?.ok === true) values[property] = parsed.value
  }
  return values as BrokerConfig
}

/**
 * Returns the security protocols by listener name. The result is empty if the map is invalid. The node layout reports
 * that error.
 */
export function protocolsOf({ listenerSecurityProtocolMap }: BrokerConfig): ReadonlyMap<string, string> {
  const protocols = parseProtocolMap(listenerSecurityProtocolMap)
  return protocols.ok ? protocols.value : new Map()
}

/** Returns the key with the listener's prefix. */
export function listenerKeyName(listener: string, key: string): string {
  return `${LISTENER_PREFIX}${listener.toLowerCase()}.${key}`
}
