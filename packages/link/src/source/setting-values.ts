/** Reads one setting of the source's topics. A denial must not look like a source that lacks the setting. */
import { BrokerError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { CONFIGS_DENIED } from './topic-survey.ts'

/** The value is null if the source does not know the setting. The error is a sentence. */
export type SettingValue = Result<string | null, string>

export async function settingValues(
  client: KafkaClient,
  topics: readonly string[],
  key: string,
): Promise<(topic: string) => SettingValue> {
  const resourceType = ConfigResourceType.TOPIC
  const resources = topics.map((resourceName) => ({ resourceType, resourceName, configurationKeys: [key] }))
  const { results } = await client.toAnyBroker('DescribeConfigs', { resources })
  const byTopic = new Map(results.map((result) => [result.resourceName, result]))
  return (topic) => {
    const { errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, configs = [] } = byTopic.get(topic) ?? {}
    if (errorCode === ErrorCode.NONE) return success(configs.find(({ name }) => name === key)?.value ?? null)
    const cause =
      errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED ? CONFIGS_DENIED : new BrokerError(errorCode).message
    return failure(`Failed to read ${key}: ${cause}`)
  }
}
