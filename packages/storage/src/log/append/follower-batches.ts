/** Selects and validates the replicated batches that a follower appends. Pure. */
import { BATCH_HEADER_BYTES, batchStep, ErrorCode, nextBatchBytes } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import type { FollowerAppendOutcome } from '../../partition-log.ts'
import { BatchView } from '../batches/batch-view.ts'
import { verifiedEnd } from '../read/verify-batches.ts'

/** The offset range of the follower's log. */
export interface FollowerPosition {
  readonly name: string
  readonly logStartOffset: number
  readonly logEndOffset: number
}

type Refusal = FollowerAppendOutcome & { readonly kind: 'refused' }

export type FollowerSelection = { readonly kind: 'selected'; readonly batches: readonly BatchView[] } | Refusal

export function selectForFollower(
  records: Buffer,
  leaderEpochMax: LeaderEpoch,
  log: FollowerPosition,
): FollowerSelection {
  const batches: BatchView[] = []
  let refusal: Refusal | null = null
  let previousEnd = -1
  /** The end of the batches to verify. A mismatch explains any other fault of a header, so it is reported first. */
  let end = 0
  while (end < records.length) {
    const sizeBytes = nextBatchBytes(records, end, records.length)
    if (sizeBytes <= 0) {
      refusal = refuseMalformed(records, end)
      break
    }
    const batch = new BatchView(records, end)
    refusal = checkFormat(batch, log.name)
    if (refusal !== null) break
    end += sizeBytes
    refusal = checkOrder(batch, previousEnd, log.name)
    // A later epoch is a stale response after a leader change. Such batches may not belong to the history that this
    // replica follows.
    if (refusal !== null || batch.leaderEpoch > leaderEpochMax) break
    previousEnd = batch.lastOffset + 1
    if (previousEnd > log.logEndOffset) batches.push(batch)
  }
  const intactEnd = verifiedEnd(records, 0, end)
  if (intactEnd < end) return refuseCorrupt(new BatchView(records, intactEnd), log.name)
  if (refusal !== null) return refusal
  const first = batches[0]
  if (first !== undefined && first.baseOffset < log.logEndOffset && log.logEndOffset > log.logStartOffset) {
    return refuse(
      ErrorCode.UNKNOWN_SERVER_ERROR,
      `Unexpected offset in append to ${log.name}. First offset ${first.baseOffset} is less than the next offset ${log.logEndOffset}`,
    )
  }
  return { kind: 'selected', batches }
}

/** Returns null for a partial batch, which is normal at the end of a fetch response. */
function refuseMalformed(records: Buffer, at: number): Refusal | null {
  const step = batchStep(records, at, records.length)
  return step.kind === 'corrupt' ? refuse(step.fault.errorCode, step.fault.message) : null
}

function checkFormat(batch: BatchView, name: string): Refusal | null {
  if (batch.magic !== 2)
    return refuse(ErrorCode.INVALID_RECORD, `Record batch of magic ${batch.magic} in append to ${name}`)
  return batch.sizeBytes < BATCH_HEADER_BYTES ? refuseCorrupt(batch, name) : null
}

function refuseCorrupt({ crc }: BatchView, name: string): Refusal {
  return refuse(ErrorCode.CORRUPT_MESSAGE, `Record is corrupt (stored crc = ${crc}) in topic partition ${name}.`)
}

function checkOrder(batch: BatchView, previousEnd: number, name: string): Refusal | null {
  const isInOrder = batch.lastOffsetDelta >= 0 && batch.baseOffset >= 0 && batch.baseOffset >= previousEnd
  return isInOrder
    ? null
    : refuse(ErrorCode.UNKNOWN_SERVER_ERROR, `Out of order offsets found in append to ${name}: ${batch.baseOffset}`)
}

function refuse(errorCode: number, message: string): Refusal {
  return { kind: 'refused', errorCode, message }
}
