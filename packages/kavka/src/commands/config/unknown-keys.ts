import type { KafkaClient } from '@kavka/client'
import { brokerConfigKeys, rowsOf, similarNames } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import { describedConfigs } from './described-configs.ts'

/** As in `listener.name.clients.ssl.keystore.location`. A SASL mechanism may follow the listener name. */
const LISTENER_PREFIX = /^listener\.name\.[^.]+(?=\.)/

/** Brokers store unknown keys, because Kafka's plug-ins may read them. Returns one message for each unknown key. */
export async function unknownBrokerKeys(client: KafkaClient, keys: readonly string[]): Promise<readonly string[]> {
  const [broker] = client.cluster.brokers
  const described =
    broker === undefined
      ? []
      : await describedConfigs(client, ConfigResourceType.BROKER, String(broker.nodeId)).catch(() => [])
  // The broker may be newer than this command, or it may be Apache Kafka. The broker also lists unknown keys that it
  // has stored, with their values hidden.
  const ofBroker = described.filter(({ value, isDefault }) => value !== null || isDefault).map(({ name }) => name)
  const known = [...new Set([...rowsOf(brokerConfigKeys).map(([, { name }]) => name), ...ofBroker])]
  return keys.flatMap((key) => {
    const rest = key.replace(LISTENER_PREFIX, '')
    if (known.some((name) => name === key || (rest !== key && rest.endsWith(`.${name}`)))) return []
    const near = similarNames(rest.replace(/^\./, ''), known)
    return `unknown broker setting ${key}${near.length > 0 ? ` (did you mean ${near.join(' or ')}?)` : ''}`
  })
}
