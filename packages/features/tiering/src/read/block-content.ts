/** Reads and searches the verified batches of a downloaded block. */
import { batchBaseOffset, batchLastOffset, batchSizeBytes, DECOMPRESSED_BYTES_MAX } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import { BatchView, searchBatch } from '@kavka/storage'
import type { BatchWorkers, LogReadOutcome, LogReadRequest, TimestampedOffset } from '@kavka/storage'
import type { AbortedContent } from '../manifest/manifest.ts'

export interface BlockContent extends AbortedContent {
  readonly batches: Buffer
}

export type RecordsRead = LogReadOutcome & { readonly kind: 'read' }

/** Follows the rules of `PartitionLog.read`. */
export function readBlock({ batches, aborted }: BlockContent, request: LogReadRequest): RecordsRead {
  const { startOffset, endOffsetMax, bytesMax, minimum, isolation } = request
  let start = 0
  while (start < batches.length && batchLastOffset(batches, start) < startOffset)
    start += batchSizeBytes(batches, start)
  let end = start
  let nextOffset = startOffset
  while (end < batches.length && batchBaseOffset(batches, end) < endOffsetMax) {
    const batchEnd = end + batchSizeBytes(batches, end)
    if (batchEnd - start > bytesMax && !(end === start && minimum === 'at-least-one-batch')) break
    nextOffset = (batchLastOffset(batches, end) + 1) as Offset
    end = batchEnd
  }
  if (end === start) return { kind: 'read', records: [], sizeBytes: 0, nextOffset }
  const read = { kind: 'read', records: [batches.subarray(start, end)], sizeBytes: end - start, nextOffset } as const
  if (isolation !== 'read_committed') return read
  // A transaction whose marker precedes the records would hide the producer's later, committed records.
  const overlapping = aborted.filter(([, first, marker]) => marker >= startOffset && first < nextOffset)
  return { ...read, aborted: overlapping.map(([producerId, first]) => ({ producerId, firstOffset: first as Offset })) }
}

/** Finds the first record at or after `offsetMin` that has at least the timestamp `fromMs`. */
export async function searchBlock(
  { batches }: BlockContent,
  wanted: { readonly fromMs: number; readonly offsetMin: number },
  workers: BatchWorkers,
): Promise<TimestampedOffset | null> {
  const query = { ...wanted, toMs: Infinity, decompressedBytesMax: DECOMPRESSED_BYTES_MAX }
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position)) {
    const batch = new BatchView(batches, position)
    if (batch.maxTimestampMs < wanted.fromMs || batch.lastOffset < wanted.offsetMin) continue
    let match = searchBatch(batch, { ...query, decompressedBytesMax: workers.inlineBytesMax })
    if (match.kind === 'too-large') {
      const job = { batch: Buffer.from(batch.bytes), owner: 'timestamp lookups', weightBytes: batch.sizeBytes }
      match = (await workers.run({ ...job, task: { kind: 'search', query } }))?.result ?? match
    }
    if (match.kind === 'found') return match.record
  }
  return null
}
