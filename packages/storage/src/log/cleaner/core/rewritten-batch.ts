/** Rewrites a batch with fewer or no records. All header fields that consumers and producers rely on are preserved. */
import { assert } from '@kavka/kernel'
import {
  BATCH_HEADER_BYTES,
  batchExactBaseTimestamp,
  buildBatch,
  codecOfId,
  compress,
  DELETE_HORIZON_BIT,
  LOG_OVERHEAD_BYTES,
  readBatchHeader,
  sealBatchCrc,
  setBaseTimestamp,
  writeBatchHeader,
} from '@kavka/protocol'
import type { RecordCursor } from '@kavka/protocol'
import type { BatchView } from '../../batches/batch-view.ts'

/** A changed timestamp delta can take nine more bytes, and the record length one more. */
const TIMESTAMP_GROWTH_MAX = 10

/** Which records of a batch stay. */
export interface KeptRecords {
  readonly count: number
  readonly maxTimestampMs: number
  /** Start and end positions in the cursor's buffer. Adjacent records are merged into one range. */
  readonly pieces: readonly number[]
}

/** Returns the batch without records, which preserves its offsets and sequence numbers. */
export function emptiedBatch(batch: BatchView): Buffer {
  const { hasLogAppendTime, maxTimestampMs } = batch
  return buildBatch([], {
    baseOffset: batch.baseOffset,
    lastOffsetDelta: batch.lastOffsetDelta,
    partitionLeaderEpoch: batch.leaderEpoch,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    baseSequence: batch.baseSequence,
    transactional: batch.isTransactional,
    control: batch.isControl,
    ...(hasLogAppendTime ? { logAppendTime: maxTimestampMs } : { maxTimestamp: maxTimestampMs }),
  })
}

/**
 * Returns the batch with only the kept records. A non-null `deleteHorizonMs` is the time from which its tombstones and
 * markers can be removed. It replaces the base timestamp (KIP-534).
 */
export function batchWithRecords(
  batch: BatchView,
  cursor: RecordCursor,
  kept: KeptRecords,
  deleteHorizonMs: number | null,
): Buffer {
  const header = readBatchHeader(batch.buffer, batch.position)
  const records =
    deleteHorizonMs === null ? piecesOf(cursor.bytes, kept.pieces) : [retimed(cursor, kept, deleteHorizonMs)]
  const codec = codecOfId(batch.codecId)
  assert(codec !== null, 'a decompressed batch must have a known codec')
  const content = codec === 'none' ? records : [compress(codec, Buffer.concat(records))]
  const rewritten = Buffer.concat([
    batch.buffer.subarray(batch.position, batch.position + BATCH_HEADER_BYTES),
    ...content,
  ])
  writeBatchHeader(rewritten, 0, {
    ...header,
    batchLength: rewritten.length - LOG_OVERHEAD_BYTES,
    attributes: deleteHorizonMs === null ? header.attributes : header.attributes | DELETE_HORIZON_BIT,
    baseTimestamp: deleteHorizonMs ?? header.baseTimestamp,
    maxTimestamp: batch.hasLogAppendTime ? header.maxTimestamp : kept.maxTimestampMs,
    recordCount: kept.count,
  })
  // The header has rounded a base timestamp above 2^53, which would shift the timestamps of all records.
  if (deleteHorizonMs === null) setBaseTimestamp(rewritten, 0, batchExactBaseTimestamp(batch.buffer, batch.position))
  sealBatchCrc(rewritten, 0)
  return rewritten
}

function piecesOf(bytes: Buffer, pieces: readonly number[]): Buffer[] {
  const found: Buffer[] = []
  for (let index = 0; index < pieces.length; index += 2) found.push(bytes.subarray(pieces[index], pieces[index + 1]))
  return found
}

/** Copies the kept records with timestamp deltas that are relative to `baseMs`. */
function retimed(cursor: RecordCursor, { pieces, count }: KeptRecords, baseMs: number): Buffer {
  const bytes = pieces.reduce((sum, position, index) => sum + (index % 2 === 0 ? -position : position), 0)
  const target = Buffer.allocUnsafe(bytes + count * TIMESTAMP_GROWTH_MAX)
  const again = cursor.fromStart()
  let piece = 0
  let at = 0
  while (piece < pieces.length && again.next()) {
    const end = again.recordEnd
    if (end <= pieces[piece]!) continue
    at = again.copyWithBaseTimestamp(baseMs, target, at)
    if (end === pieces[piece + 1]) piece += 2
  }
  return target.subarray(0, at)
}
