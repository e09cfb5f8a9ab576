/** Inspects the batches that a fetch has returned for one partition, and prepares them for the local log. Pure. */
import type { KafkaClient } from '@kavka/client'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import {
  BATCH_HEADER_BYTES,
  batchAttributes,
  batchBaseOffset,
  batchExactProducerId,
  batchLastOffset,
  batchLeaderEpoch,
  batchMaxTimestamp,
  batchProducerId,
  batchRecordCount,
  batchSizeBytes,
  DELETE_HORIZON_BIT,
  isLossBatch,
  readBatchHeader,
  sealBatchCrc,
  setAttributes,
  setBaseOffsetAndLeaderEpoch,
  setProducerId,
  verifyBatchCrc,
  writeBatchHeader,
} from '@kavka/protocol'
import type { FetchResponsePartitionData } from '@kavka/protocol'
import { emptyBatches } from '@kavka/lineage'
import { withCurrentFormat } from '../source/legacy-messages.ts'
import { epochBefore, isPossibleEpoch, withEpoch } from '../source/source-epochs.ts'
import type { SourceEpochs } from '../source/source-epochs.ts'

export interface Fetched {
  readonly client: KafkaClient
  readonly data: FetchResponsePartitionData
  readonly sentMs: number
  readonly sentWallMs: number
  /** The source would have returned a batch of this partition if it had one (KIP-74). */
  readonly isExhaustive: boolean
  /** A replica's nearly full log directory. The fetch then only follows the log start offset. */
  readonly fullDirectory: string | null
  /** Kavka verifies the batches that it reads, so its gaps hide no corruption. */
  readonly isKavka: boolean
}

export interface FetchedRun {
  /** The last batch below the position, which the log should already have. */
  readonly overlap: Buffer | null
  /** The new batches. The first can start below the position. */
  readonly batches: Buffer
  readonly epochs: SourceEpochs
  /** The offsets from the position up to here include some that have no record. -1 if all have one. */
  readonly gapEnd: number
  /** False if all those offsets are in the empty batches with which Kavka fills lost offsets. */
  readonly showsCompaction: boolean
  readonly lastTimestampMs: number
}

export interface Expectation {
  readonly position: number
  readonly sourceEnd: number
  readonly epochs: SourceEpochs
  /** The current leader epoch in the source, or -1 if it is unknown. */
  readonly leaderEpoch: number
  /** A first new batch with an impossible epoch gets the one that `epochs` gives to the record before it. */
  readonly continuesEpochs: boolean
  /** If false, the run ends before a gap, so that only its first batch can follow one. */
  readonly allowsGaps: boolean
}

/** A larger gap starts a segment, whose name vouches for its first batch. */
const FILLED_OFFSETS_MAX = 2 ** 31
/** 2^53 divided by the golden ratio. It spreads the producer IDs that differ only in their highest bits. */
const PRODUCER_ID_SPREAD = 0x13_c6ef_372f_e94fn

export function inspectFetched(fetched: Buffer, expected: Expectation): Result<FetchedRun, string> {
  const converted = withCurrentFormat(fetched)
  if (!converted.ok) return converted
  const records = converted.value
  const { position, sourceEnd, epochs, allowsGaps } = expected
  const run = { overlap: null as Buffer | null, epochs, gapEnd: -1, showsCompaction: false, lastTimestampMs: -1 }
  let epoch = expected.continuesEpochs ? Math.max(-1, epochBefore(epochs, position)) : -1
  let [start, end, nextOffset] = [0, 0, position]
  // The conversion has left only whole batches.
  while (end < records.length) {
    const at = end
    const sizeBytes = batchSizeBytes(records, at)
    if (sizeBytes < BATCH_HEADER_BYTES) return failure(`the batch at offset ${nextOffset} is malformed`)
    const baseOffset = batchBaseOffset(records, at)
    const lastOffset = batchLastOffset(records, at)
    if (!allowsGaps && end > start && baseOffset > nextOffset) break
    // The checksum does not cover the base offset.
    if (baseOffset < 0 || (end > start && baseOffset < nextOffset))
      return failure(`offset ${baseOffset} follows offset ${nextOffset - 1}`)
    if (lastOffset >= sourceEnd) {
      if (end > start || position >= sourceEnd) break
      return failure(`offset ${lastOffset} is beyond the high watermark ${sourceEnd}`)
    }
    end = at + sizeBytes
    if (lastOffset < position) {
      const fault = overlapFault(records, at, run.overlap)
      if (fault !== null) return failure(fault)
      run.overlap = records.subarray(at, end)
      start = end
      continue
    }
    const followsGap = baseOffset > nextOffset
    const lacksRecords = batchRecordCount(records, at) <= lastOffset - baseOffset
    nextOffset = lastOffset + 1
    if (followsGap || lacksRecords) run.gapEnd = lacksRecords ? nextOffset : baseOffset
    run.showsCompaction ||= followsGap || (lacksRecords && !isFiller(records, at))
    const ownEpoch = batchLeaderEpoch(records, at)
    if (isPossibleEpoch(ownEpoch, expected.leaderEpoch)) epoch = ownEpoch
    run.epochs = withEpoch(run.epochs, epoch, baseOffset, lastOffset)
    run.lastTimestampMs = batchMaxTimestamp(records, at)
  }
  return success({ ...run, batches: records.subarray(start, end) })
}

/** No append checks a batch that the log seems to have, and a corrupt header can make a new batch look like one. */
function overlapFault(records: Buffer, at: number, previous: Buffer | null): string | null {
  const baseOffset = batchBaseOffset(records, at)
  if (!verifyBatchCrc(records, at)) return `the batch at offset ${baseOffset} has a checksum mismatch`
  if (batchLastOffset(records, at) < baseOffset) return `the batch at offset ${baseOffset} ends before it starts`
  const previousOffset = previous === null ? -1 : batchLastOffset(previous, 0)
  return baseOffset > previousOffset ? null : `offset ${baseOffset} follows offset ${previousOffset}`
}

/** Kavka fills lost offsets with an empty batch that has no timestamp. */
export function isFiller(batches: Buffer, at: number): boolean {
  return batchRecordCount(batches, at) === 0 && batchMaxTimestamp(batches, at) < 0
}

/**
 * Writes the local epoch into the batches. Recovery takes a gap before the last batch, or in a log without compaction,
 * for corruption, so empty batches fill such gaps.
 */
export function stamped(batches: Buffer, position: number, partitionLeaderEpoch: number, isCompacted: boolean): Buffer {
  const pieces: Buffer[] = []
  let start = 0
  for (let at = 0, nextOffset = position; at < batches.length; at += batchSizeBytes(batches, at)) {
    const baseOffset = batchBaseOffset(batches, at)
    setBaseOffsetAndLeaderEpoch(batches, at, baseOffset, partitionLeaderEpoch)
    clearDeleteHorizon(batches, at)
    clearLoss(batches, at)
    shortenProducerId(batches, at)
    const isLast = at + batchSizeBytes(batches, at) === batches.length
    if (baseOffset > nextOffset && baseOffset - nextOffset < FILLED_OFFSETS_MAX && (isLast || !isCompacted)) {
      pieces.push(
        batches.subarray(start, at),
        ...emptyBatches(nextOffset, baseOffset, { partitionLeaderEpoch, timestamp: -1 }),
      )
      start = at
    }
    nextOffset = batchLastOffset(batches, at) + 1
  }
  return pieces.length === 0 ? batches : Buffer.concat([...pieces, batches.subarray(start)])
}

/**
 * Readers of this cluster need all of `delete.retention.ms` to see a tombstone or marker, so the local cleaner sets a
 * new horizon. A corrupt batch keeps its wrong checksum.
 */
function clearDeleteHorizon(batches: Buffer, at: number): void {
  const attributes = batchAttributes(batches, at)
  if ((attributes & DELETE_HORIZON_BIT) === 0 || !verifyBatchCrc(batches, at)) return
  setAttributes(batches, at, attributes & ~DELETE_HORIZON_BIT)
  sealBatchCrc(batches, at)
}

/** The source's loss becomes an ordinary empty batch, because a new copy would not return those records. */
function clearLoss(batches: Buffer, at: number): void {
  if (!isLossBatch(batches, at) || !verifyBatchCrc(batches, at)) return
  writeBatchHeader(batches, at, { ...readBatchHeader(batches, at), baseTimestamp: -1 })
  sealBatchCrc(batches, at)
}

/** Kavka's producer IDs have 53 bits. A rounded ID would merge the transactions of neighboring producers. */
function shortenProducerId(batches: Buffer, at: number): void {
  if (batchProducerId(batches, at) <= Number.MAX_SAFE_INTEGER || !verifyBatchCrc(batches, at)) return
  const id = batchExactProducerId(batches, at)
  setProducerId(batches, at, Number(BigInt.asUintN(53, id + (id >> 53n) * PRODUCER_ID_SPREAD)))
  sealBatchCrc(batches, at)
}
