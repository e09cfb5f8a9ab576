/**
 * Stops at a gap that compaction does not explain. Kafka returns no error for a missing segment, or for a batch with a
 * corrupt length or base offset: it continues at a later offset.
 */
import type { KafkaClient } from '@kavka/client'
import { batchBaseOffset } from '@kavka/protocol'
import { settingOn } from '../source/broker-setting.ts'
import type { Fetched, FetchedRun } from './fetched-run.ts'
import type { LedPartition, Route } from './led-partition.ts'
import { skipsLastCopied } from './moved-batch.ts'
import { PATIENCE_MS } from './source-checks.ts'

export function allowsGaps({ view, record }: LedPartition, route: Route): boolean {
  return view.log.cleaner.isCompacted || route.isCompacted || record.acceptsGaps
}

/** Takes a run with new batches. Returns false if they must not be appended. */
export async function isContiguous(
  led: LedPartition,
  route: Route,
  run: FetchedRun,
  fetched: Fetched,
): Promise<boolean> {
  const { position } = led
  const baseOffset = batchBaseOffset(run.batches, 0)
  const startOffset =
    baseOffset === position && (await skipsLastCopied(led, route, run, fetched)) ? position - 1 : position
  if (!led.isCopying) return false
  if (baseOffset <= startOffset) return true
  await checkGap(led, route, fetched.client, [startOffset, baseOffset])
  return false
}

/** The source's leader has no batch in this range. The copy may not have its policy yet. */
async function checkGap(
  led: LedPartition,
  route: Route,
  client: KafkaClient,
  [startOffset, endOffset]: readonly [number, number],
): Promise<void> {
  const policy = await settingOn(client, route.brokerId, led.topic.name, 'cleanup.policy')
  route.isCompacted = policy?.includes('compact') === true
  if (route.isCompacted || !led.isCopying) return
  const offsets = endOffset - startOffset === 1 ? `offset ${startOffset}` : `offsets ${startOffset} to ${endOffset - 1}`
  await led.suspect(
    'gap',
    `Broker ${route.brokerId} of the source skips ${offsets}, but the topic is not compacted. Its log may be corrupt, so make another replica the leader and retry. If the topic was compacted earlier, choose skip`,
    PATIENCE_MS,
    endOffset,
  )
}
