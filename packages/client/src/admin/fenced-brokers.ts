import type { KafkaClient } from '../cluster/kafka-client.ts'
import { UnsupportedVersionError } from '../errors.ts'

const FENCED_SINCE = 2

/** Returns the registered brokers that are fenced, with or without replicas. Older clusters do not report them. */
export async function fencedBrokers(client: KafkaClient): Promise<readonly number[]> {
  try {
    const { brokers } = await client.toAnyBroker('DescribeCluster', (version) =>
      version < FENCED_SINCE ? {} : { includeFencedBrokers: true },
    )
    return brokers.filter(({ isFenced }) => isFenced).map(({ brokerId }) => brokerId)
  } catch (error) {
    if (error instanceof UnsupportedVersionError) return []
    throw error
  }
}
