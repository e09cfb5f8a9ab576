/** Brokers store unknown keys, because Kafka's plug-ins may read them. */
import { brokerConfigKeys, rowsOf, similarNames } from '@kavka/kernel'
import type { Refusal } from '../plan.ts'
import { SOURCE } from './setting-changes.ts'
import type { Setting } from './setting-changes.ts'

/** As in `listener.name.clients.ssl.keystore.location`. A SASL mechanism may follow the listener name. */
const LISTENER_PREFIX = /^listener\.name\.[^.]+(?=\.)/

export function unknownKeyRefusals(keys: readonly string[], described: readonly Setting[]): readonly Refusal[] {
  // The broker may be newer than this program, or it may be Apache Kafka. The broker also lists unknown keys that it
  // has stored, with their values hidden.
  const ofBroker = described.filter(({ value, configSource }) => value !== null || configSource === SOURCE.default)
  const known = [...new Set([...rowsOf(brokerConfigKeys).map(([, row]) => row), ...ofBroker].map(({ name }) => name))]
  return keys.flatMap((key): readonly Refusal[] => {
    const rest = key.replace(LISTENER_PREFIX, '')
    if (known.some((name) => name === key || (rest !== key && rest.endsWith(`.${name}`)))) return []
    const near = similarNames(rest.replace(/^\./, ''), known)
    const hint = near.length > 0 ? ` (did you mean ${near.join(' or ')}?)` : ''
    const text = `Unknown broker setting ${key}${hint}. Only a plug-in would read it.`
    return [{ code: 'INVALID_CONFIG', text, allowedBy: 'force' }]
  })
}

/** As in Kafka, the value of an unknown broker setting counts as a secret. */
export function isSecretBrokerKey(key: string): boolean {
  return !rowsOf(brokerConfigKeys).some(([, { name, type }]) => name === key && type !== 'PASSWORD')
}
