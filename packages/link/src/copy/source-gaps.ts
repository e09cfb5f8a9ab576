/**
 * Stops at a gap that compaction does not explain. Kafka returns no error for a missing segment, or for a batch with a
 * corrupt length or base offset: it continues at a later offset.
 */
import { throwUnlessNone } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import type { LedPartition, Route } from './led-partition.ts'
import { PATIENCE_MS } from './source-checks.ts'

export function allowsGaps({ view, record }: LedPartition, route: Route): boolean {
  return view.log.cleaner.isCompacted || route.isCompacted || record.acceptsGaps
}

/** The source's leader has no batch from the position up to `endOffset`. The copy may not have its policy yet. */
export async function checkGap(led: LedPartition, route: Route, client: KafkaClient, endOffset: number): Promise<void> {
  const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: led.topic.name }
  const { results } = await client.toBroker(route.brokerId, 'DescribeConfigs', {
    resources: [{ ...resource, configurationKeys: ['cleanup.policy'] }],
  })
  for (const { errorCode } of results) throwUnlessNone(errorCode)
  route.isCompacted = results.some(({ configs }) => configs.some(({ value }) => value?.includes('compact')))
  if (route.isCompacted || !led.isCopying) return
  await led.suspect(
    'gap',
    `Broker ${route.brokerId} of the source skips offsets ${led.position} to ${endOffset - 1}, but the topic is not compacted. Its log may be corrupt, so make another replica the leader and retry. If the topic was compacted earlier, choose skip`,
    PATIENCE_MS,
    endOffset,
  )
}
