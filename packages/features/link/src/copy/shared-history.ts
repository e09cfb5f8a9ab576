/**
 * Compares the newest records that both clusters have. Leader epochs and topic IDs miss a source that was restored from
 * a backup, and a topic that Kafka before 2.8 has recreated.
 */
import { ClientError, leaderSource, readBatches } from '@kavka/client'
import { batchBaseOffset, batchLastOffset, recordsOf } from '@kavka/protocol'
import type { LogRecord, Offset } from '@kavka/protocol'
import { recordsEndOf } from '../source/range-probe.ts'
import { compareBatch, compareNewest } from '../source/shared-records.ts'
import { hasOtherEpoch } from '../source/source-epochs.ts'
import { isFiller } from './fetched-run.ts'
import type { Fetched } from './fetched-run.ts'
import type { LedPartition } from './led-partition.ts'
import { stopTruncated } from './source-checks.ts'

/** `overlap` is the source's last batch below the position. Stops the partition if the records differ. */
export async function hasSameHistory(led: LedPartition, overlap: Buffer | null, fetched: Fetched): Promise<boolean> {
  if (overlap !== null && (await replacesRecords(led, overlap)) && led.isCopying)
    return stopTruncated(led, batchBaseOffset(overlap, 0)).then(() => false)
  const copy = { batchAt: (offset: number) => localBatch(led, offset), isCurrent: () => led.isCopying }
  let verdict = overlap === null ? 'unknown' : await compareBatch(copy, overlap)
  if (verdict === 'unknown' && led.isCopying) {
    const startOffset = Math.max(led.startOffset, fetched.data.logStartOffset)
    const range = { startOffset, endOffset: recordsEndOf(led.record.sourceEpochs, led.position) }
    verdict = await compareNewest(leaderSource(fetched.client, led.view.topicPartition), copy, range)
  }
  if (!led.isCopying) return false
  if (typeof verdict === 'number')
    await led.stop(
      'recreated',
      `The source has a different record at offset ${verdict}. It has recreated the topic or lost records, or its leader has a batch with a corrupt base offset`,
    )
  else if (fetched.isKavka && overlap !== null && hasOtherEpoch(led.record, overlap))
    await led.stop(
      'recreated',
      `The source's record at offset ${batchBaseOffset(overlap, 0)} has another leader epoch than the copied one. An unclean leader election can have replaced it and earlier records`,
    )
  else return true
  return false
}

/** Reads the source's batch that ends at the position. Returns null if it has none. */
export async function lastCopiedInSource(led: LedPartition, { client, data }: Fetched): Promise<Buffer | null> {
  const { view, position } = led
  if (position <= Math.max(led.startOffset, data.logStartOffset)) return null
  const read = { isolation: 'read_uncommitted', bytesMax: 1 } as const
  const { batches } = await readBatches(leaderSource(client, view.topicPartition), position - 1, read)
  return batches.find(({ lastOffset }) => lastOffset < position)?.bytes ?? null
}

/** Kavka's leader epochs do not show a loss once the filled offsets are only in tiered storage. */
async function replacesRecords(led: LedPartition, overlap: Buffer): Promise<boolean> {
  if (led.view.log.cleaner.isCompacted || !isFiller(overlap, 0)) return false
  const lastOffset = batchLastOffset(overlap, 0)
  return (await localBatch(led, lastOffset)).some(({ offset }) => offset === lastOffset)
}

async function localBatch({ view, position }: LedPartition, offset: number): Promise<readonly LogRecord[]> {
  const read = await view.records.readOrWait({
    startOffset: offset as Offset,
    endOffsetMax: position as Offset,
    bytesMax: 1,
    minimum: 'at-least-one-batch',
  })
  const place = offset < view.log.logStartOffset ? 'the bucket' : 'the disk'
  if (read.kind === 'failed')
    throw new ClientError(
      `Failed to read the last copied records from ${place}, to compare them with the source: ${read.message}`,
    )
  if (read.kind !== 'read') return []
  const records = read.sizeBytes === 0 ? null : recordsOf(Buffer.concat(read.records), 0)
  read.memory?.giveBack()
  return records?.ok === true ? records.value : []
}
