import { BrokerError, createTopics } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'

/** The cluster's defaults must not compact or expire records, which would look like loss. */
const KEEP_RECORDS = { 'cleanup.policy': 'delete', 'retention.ms': '604800000', 'retention.bytes': '-1' }

export async function createTestTopic(
  admin: KafkaClient,
  topic: Parameters<typeof createTopics>[1][number],
): Promise<void> {
  const { errorCode, errorMessage } = (
    await createTopics(admin, [{ ...topic, configs: { ...KEEP_RECORDS, ...topic.configs } }])
  )[0]!
  // A retried request finds the topic that its first attempt has created.
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return
  throw new Error(`Cannot create topic ${topic.name}: ${new BrokerError(errorCode, errorMessage).message}`)
}
