/**
 * Compares the newest records that both clusters have. Leader epochs and topic IDs miss a source that was restored from
 * a backup, and a topic that Kafka before 2.8 has recreated.
 */
import { ClientError, leaderSource, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { batchLastOffset, batchMaxTimestamp, batchRecordCount, recordsOf } from '@kavka/protocol'
import type { LogRecord, Offset } from '@kavka/protocol'
import { isSameRecord } from '../same-record.ts'
import { withCurrentFormat } from '../source/legacy-messages.ts'
import type { LedPartition } from './led-partition.ts'
import { PATIENCE_MS } from './source-checks.ts'

/** A number is an offset with different records. `unknown`: no offset has a record in both clusters. */
type Verdict = 'same' | 'unreadable' | 'unknown' | number

const READ = { isolation: 'read_uncommitted', bytesMax: 256 << 10 } as const
const FIRST_WINDOW_OFFSETS = 64
/** The search is not throttled. */
const READS_MAX = 64
const BATCHES_PER_WINDOW_MAX = 256

/** `overlap` is the source's last batch below the position. Returns an offset with different records, or null. */
export async function findConflict(
  led: LedPartition,
  overlap: Buffer | null,
  source: { readonly client: KafkaClient; readonly startOffset: number },
): Promise<number | null> {
  const { topicPartition } = led.view
  const floor = Math.max(led.startOffset, source.startOffset)
  const startedMs = led.ports.scheduler.monotonicMs()
  let verdict = overlap === null ? 'unknown' : await compare(led, overlap)
  let [end, reads] = [led.position, 0]
  // Compaction has removed the last copied records, so the search goes back in growing windows.
  for (let width = FIRST_WINDOW_OFFSETS; verdict === 'unknown' && end > floor && reads < READS_MAX; width *= 2) {
    const start = Math.max(floor, end - width)
    let newest: Buffer[] = []
    for (let offset = start; offset < end && reads++ < READS_MAX && led.isCopying;) {
      const { batches, nextOffset } = await readBatches(leaderSource(source.client, topicPartition), offset, READ)
      const below = batches.filter(({ lastOffset }) => lastOffset < end).map(({ bytes }) => bytes)
      newest = [...newest, ...below].slice(-BATCHES_PER_WINDOW_MAX)
      offset = nextOffset > offset ? nextOffset : end
    }
    while (verdict === 'unknown' && newest.length > 0) verdict = await compare(led, newest.pop()!)
    end = start
  }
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
    ...READ,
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

async function compare(led: LedPartition, sourceBatch: Buffer): Promise<Verdict> {
  const converted = withCurrentFormat(sourceBatch)
  const theirs = converted.ok && converted.value.length > 0 ? recordsOf(converted.value, 0) : null
  if (theirs?.ok !== true || theirs.value.length === 0 || !led.isCopying) return 'unknown'
  const ours = await localBatch(led, theirs.value.at(-1)!.offset)
  if (ours === null) return 'unreadable'
  const byOffset = new Map(ours.map((record) => [record.offset, record]))
  const shared = theirs.value.filter(({ offset }) => byOffset.has(offset))
  if (shared.length === 0) return 'unknown'
  return shared.find((record) => !isSameRecord(record, byOffset.get(record.offset)!))?.offset ?? 'same'
}

/**
 * Kavka fills lost offsets with an empty batch that has no timestamp. Its leader epochs do not show that loss once
 * those offsets are only in tiered storage.
 */
export async function replacesRecords(led: LedPartition, overlap: Buffer): Promise<boolean> {
  if (led.view.log.cleaner.isCompacted || batchRecordCount(overlap, 0) > 0 || batchMaxTimestamp(overlap, 0) >= 0)
    return false
  const lastOffset = batchLastOffset(overlap, 0)
  return (await localBatch(led, lastOffset))?.some(({ offset }) => offset === lastOffset) === true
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
