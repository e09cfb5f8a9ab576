/**
 * Stops at a gap that compaction does not explain. Kafka returns no error for a missing segment, or for a batch with a
 * corrupt length or base offset: it continues at a later offset.
 */
import type { KafkaClient } from '@kavka/client'
import { settingOn } from '../source/broker-setting.ts'
import type { LedPartition, Route } from './led-partition.ts'
import { PATIENCE_MS } from './source-checks.ts'

export function allowsGaps({ view, record }: LedPartition, route: Route): boolean {
  return view.log.cleaner.isCompacted || route.isCompacted || record.acceptsGaps
}

/** The source's leader has no batch from the position up to `endOffset`. The copy may not have its policy yet. */
export async function checkGap(led: LedPartition, route: Route, client: KafkaClient, endOffset: number): Promise<void> {
  const policy = await settingOn(client, route.brokerId, led.topic.name, 'cleanup.policy')
  route.isCompacted = policy?.includes('compact') === true
  if (route.isCompacted || !led.isCopying) return
  await led.suspect(
    'gap',
    `Broker ${route.brokerId} of the source skips offsets ${led.position} to ${endOffset - 1}, but the topic is not compacted. Its log may be corrupt, so make another replica the leader and retry. If the topic was compacted earlier, choose skip`,
    PATIENCE_MS,
    endOffset,
  )
}
