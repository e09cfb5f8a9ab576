import { describeConfigs } from '@kavka/client'
import type { ConfigEntry, ConfigResource, KafkaClient } from '@kavka/client'
import { javaStringHash } from '@kavka/protocol'
import { inHashOrder } from '../text/java-hash-order.ts'

/** Configuration sources, indexed by their protocol value. */
export const configSources = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'DYNAMIC_CLIENT_METRICS_CONFIG',
  'DYNAMIC_GROUP_CONFIG',
] as const

/** Returns the settings of one resource, in the order of Kafka's Admin client. */
export async function configsInJavaOrder(
  client: KafkaClient,
  resource: ConfigResource,
): Promise<readonly ConfigEntry[]> {
  return inHashOrder(await describeConfigs(client, resource), ({ name }) => javaStringHash(name))
}

export function sourceOf({ configSource }: ConfigEntry): string {
  return configSources[configSource] ?? 'UNKNOWN'
}
