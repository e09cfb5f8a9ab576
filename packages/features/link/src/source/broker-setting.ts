/** Reads one setting of a topic in the source. A denial must not look like a source that lacks the setting. */
import { describeManyConfigs, throwFirstError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { TOPIC_OVERRIDE } from './topic-settings.ts'

/** Each broker fills in its own default. Returns null if the source does not know the setting. */
export async function settingOn(
  client: KafkaClient,
  brokerId: number,
  topic: string,
  key: string,
): Promise<string | null> {
  return (await entryOn(client, brokerId, topic, key))?.value ?? null
}

/** Any broker can have hosted the topic with its own default. Only the leader must respond. */
export async function lowestSetting(
  client: KafkaClient,
  leaderId: number,
  topic: string,
  key: string,
): Promise<number> {
  const entry = await entryOn(client, leaderId, topic, key)
  const isInherited = entry !== undefined && entry.configSource !== TOPIC_OVERRIDE
  const others = isInherited ? client.cluster.brokers.filter(({ nodeId }) => nodeId !== leaderId) : []
  const results = await attemptEach(others, ({ nodeId }) => settingOn(client, nodeId, topic, key))
  const values = [entry?.value, ...results.map(([, result]) => (result.ok ? result.value : null))]
  return Math.min(...values.map((value) => Number(value ?? Infinity)))
}

async function entryOn(client: KafkaClient, brokerId: number, topic: string, key: string) {
  const resource = { type: ConfigResourceType.TOPIC, name: topic, keys: [key] }
  const results = await describeManyConfigs(client, [resource], { broker: brokerId })
  throwFirstError(results)
  return results[0]?.configs.find(({ name }) => name === key)
}
