/**
 * Stops at a gap that compaction does not explain. Kafka returns no error for a missing segment, or for a batch with a
 * corrupt length or base offset: it continues at a later offset.
 */
import type { KafkaClient } from '@kavka/client'
import { batchBaseOffset, batchCrc, batchLastOffset, batchSizeBytes, LOG_OVERHEAD_BYTES } from '@kavka/protocol'
import { settingOn } from '../source/broker-setting.ts'
import type { Fetched, FetchedRun } from './fetched-run.ts'
import type { LedPartition, Route } from './led-partition.ts'
import { lastCopiedInSource } from './shared-history.ts'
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

/** A corrupt base offset can move a copied batch exactly to the position. The gap is then below the position. */
async function skipsLastCopied(
  led: LedPartition,
  route: Route,
  run: FetchedRun,
  { client, data }: Fetched,
): Promise<boolean> {
  if (run.overlap !== null || led.position <= Math.max(led.startOffset, data.logStartOffset)) return false
  if (route.check === 'overlap') return true
  // Producers can also send equal batches, so only the source's log can decide.
  return mayBeMoved(run, data.records!, route) && (await lastCopiedInSource(led, client, data.logStartOffset)) === null
}

/** A second batch confirms the offsets of the first, and so does the header of a truncated one. */
function mayBeMoved({ batches }: FetchedRun, fetched: Buffer, { lastCrc }: Route): boolean {
  const next = batchSizeBytes(fetched, 0)
  if (fetched.length >= next + LOG_OVERHEAD_BYTES) return batchBaseOffset(fetched, next) <= batchLastOffset(batches, 0)
  return batchCrc(batches, 0) === lastCrc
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
