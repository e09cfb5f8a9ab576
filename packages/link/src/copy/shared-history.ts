/**
 * Compares the newest records that both clusters have. Leader epochs and topic IDs miss a source that was restored from
 * a backup, and a topic that Kafka before 2.8 has recreated.
 */
import { ClientError, leaderSource, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { batchBaseOffset, batchLastOffset, batchLeaderEpoch, recordsOf } from '@kavka/protocol'
import type { LogRecord, Offset } from '@kavka/protocol'
import { compareBatch, compareNewest } from '../source/shared-records.ts'
import { epochBefore } from '../source/source-epochs.ts'
import { isFiller } from './fetched-run.ts'
import type { FetchedRun } from './fetched-run.ts'
import type { LedPartition } from './led-partition.ts'
import { PATIENCE_MS } from './source-checks.ts'

/** `overlap` is the source's last batch below the position. Returns an offset with different records, or null. */
export async function findConflict(
  led: LedPartition,
  overlap: Buffer | null,
  source: { readonly client: KafkaClient; readonly startOffset: number },
): Promise<number | null> {
  const { topicPartition } = led.view
  const range = { startOffset: Math.max(led.startOffset, source.startOffset), endOffset: led.position }
  const copy = { batchAt: (offset: number) => localBatch(led, offset), isCurrent: () => led.isCopying }
  const startedMs = led.ports.scheduler.monotonicMs()
  let verdict = overlap === null ? 'unknown' : await compareBatch(copy, overlap)
  if (verdict === 'unknown') verdict = await compareNewest(leaderSource(source.client, topicPartition), copy, range)
  if (verdict === 'unreadable') retryOrSkip(led, startedMs)
  led.uncomparedSinceMs = null
  return typeof verdict === 'number' ? verdict : null
}

/** Reads the source's batch that ends at the position. Returns null if it has none. */
export async function lastCopiedInSource(
  { view, position, startOffset }: LedPartition,
  client: KafkaClient,
  sourceStart: number,
): Promise<Buffer | null> {
  if (position <= Math.max(startOffset, sourceStart)) return null
  const { batches } = await readBatches(leaderSource(client, view.topicPartition), position - 1, {
    isolation: 'read_uncommitted',
    bytesMax: 1,
  })
  return batches.find(({ lastOffset }) => lastOffset < position)?.bytes ?? null
}

/** A bucket that keeps failing must not end the copy, because the standby would fall behind. */
function retryOrSkip(led: LedPartition, startedMs: number): void {
  const { scheduler, logger } = led.ports
  const problem = 'Failed to read the last copied records from the bucket, to compare them with the source'
  if (scheduler.monotonicMs() - (led.uncomparedSinceMs ??= startedMs) < PATIENCE_MS) throw new ClientError(problem)
  logger.warn(
    { event: 'link-comparison-skipped', partition: led.name },
    `${problem}. Linked partition ${led.name} continues without that check. Run \`kavka link verify\` when the bucket works again`,
  )
}

/** Kavka's leader epochs do not show a loss once the filled offsets are only in tiered storage. */
export async function replacesRecords(led: LedPartition, overlap: Buffer): Promise<boolean> {
  if (led.view.log.cleaner.isCompacted || !isFiller(overlap, 0)) return false
  const lastOffset = batchLastOffset(overlap, 0)
  return (await localBatch(led, lastOffset))?.some(({ offset }) => offset === lastOffset) === true
}

/**
 * A replica that has copied a compacted log starts each leader epoch at its first remaining batch. If one gap has both
 * the last copied offset and the start of a later epoch, the source can therefore report too late an end.
 */
export function hidesEpochEnd({ record, position }: LedPartition, { overlap, batches }: FetchedRun): boolean {
  if (overlap !== null || batches.length === 0 || batchBaseOffset(batches, 0) < position) return false
  return batchLeaderEpoch(batches, 0) > epochBefore(record.sourceEpochs, position)
}

/** Returns null if the bucket fails. */
export async function localBatch(
  { view, position }: LedPartition,
  offset: number,
): Promise<readonly LogRecord[] | null> {
  const read = await view.records.readOrWait({
    startOffset: offset as Offset,
    endOffsetMax: position as Offset,
    bytesMax: 1,
    minimum: 'at-least-one-batch',
  })
  if (read.kind === 'failed' && offset < view.log.logStartOffset) return null
  if (read.kind === 'failed') throw new ClientError(`Failed to read the local log: ${read.message}`)
  if (read.kind !== 'read') return []
  const records = read.sizeBytes === 0 ? null : recordsOf(Buffer.concat(read.records), 0)
  read.memory?.giveBack()
  return records?.ok === true ? records.value : []
}
