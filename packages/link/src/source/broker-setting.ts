/** Reads one setting of a topic in the source. A denial must not look like a source that lacks the setting. */
import { throwFirstError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'

/** Each broker fills in its own default. Returns null if the source does not know the setting. */
export async function settingOn(
  client: KafkaClient,
  brokerId: number,
  topic: string,
  key: string,
): Promise<string | null> {
  const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: topic, configurationKeys: [key] }
  const { results } = await client.toBroker(brokerId, 'DescribeConfigs', { resources: [resource] })
  throwFirstError(results)
  return results[0]?.configs.find(({ name }) => name === key)?.value ?? null
}
