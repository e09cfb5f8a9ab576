/** A corrupt base offset in Kafka can move a copied batch exactly to the position, which leaves a gap below it. */
import {
  batchBaseOffset,
  batchCrc,
  batchIsControl,
  batchLastOffset,
  batchMaxTimestamp,
  batchSizeBytes,
  LOG_OVERHEAD_BYTES,
} from '@kavka/protocol'
import type { Fetched, FetchedRun } from './fetched-run.ts'
import type { LedPartition, Route } from './led-partition.ts'
import { lastCopiedInSource } from './shared-history.ts'

/** Takes a run that starts at the position. */
export async function skipsLastCopied(
  led: LedPartition,
  route: Route,
  run: FetchedRun,
  fetched: Fetched,
): Promise<boolean> {
  const { logStartOffset } = fetched.data
  if (run.overlap !== null || led.position <= Math.max(led.startOffset, logStartOffset)) return false
  if (route.check === 'overlap') return true
  if (hasConfirmedOffsets(run, route, fetched) || (await isNewest(led, run.batches)) || !led.isCopying) return false
  return (await lastCopiedInSource(led, fetched.client, logStartOffset)) === null
}

/**
 * The header of a second batch confirms the offsets of the first, also if that batch is truncated. A response that has
 * room but no such header has reached the end of a segment or of the log, where only the last copied batch can be.
 */
function hasConfirmedOffsets({ batches }: FetchedRun, { lastCrc }: Route, { data, spareBytes }: Fetched): boolean {
  const [records, lastOffset] = [data.records!, batchLastOffset(batches, 0)]
  const next = batchSizeBytes(records, 0)
  if (records.length >= next + LOG_OVERHEAD_BYTES) return batchBaseOffset(records, next) > lastOffset
  return spareBytes >= LOG_OVERHEAD_BYTES && lastOffset === data.highWatermark - 1 && batchCrc(batches, 0) !== lastCrc
}

/** A batch that is newer than every copied record is no copied batch. This saves most second reads of large batches. */
async function isNewest({ view }: LedPartition, batch: Buffer): Promise<boolean> {
  const timestampMs = batchMaxTimestamp(batch, 0)
  if (timestampMs < 0 || batchIsControl(batch, 0) || view.log.sizeBytes === 0) return false
  return (await view.log.offsetForTimestamp(timestampMs)) === null
}
