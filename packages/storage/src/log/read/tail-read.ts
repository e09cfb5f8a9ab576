/** Serves a read from cached runs as views of complete batches, and lends their memory to the reader. */
import { rangeOf } from '@kavka/kernel'
import { batchBaseOffset, batchLastOffset, nextBatchBytes } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { LogReadOutcome, LogReadRequest } from '../../partition-log.ts'
import type { CachedRun } from './tail-cache.ts'
import { SlabLease } from './tail-slabs.ts'

/** `runs` begin with the one that contains the start offset. Without `mayLend`, the reader gets a copy. */
export function readFromTail(runs: readonly CachedRun[], request: LogReadRequest, mayLend: boolean): LogReadOutcome {
  const { startOffset, endOffsetMax, bytesMax, minimum } = request
  const records: Buffer[] = []
  const memory = new SlabLease()
  let sizeBytes = 0
  let nextOffset: number = startOffset
  for (const run of runs) {
    if (run.baseOffset >= endOffsetMax) break
    const skipped = skipBelow(run, startOffset)
    const fitsWhole = sizeBytes + run.records.length - skipped <= bytesMax && run.nextOffset <= endOffsetMax
    const isFirst = sizeBytes === 0 && minimum === 'at-least-one-batch'
    const end = fitsWhole
      ? run.records.length
      : cutOff(run, skipped, { bytesMax: bytesMax - sizeBytes, endOffsetMax, isFirst })
    if (end > skipped) {
      records.push(rangeOf(run.records, skipped, end))
      if (mayLend) memory.add(run.slab)
      sizeBytes += end - skipped
      nextOffset = end === run.records.length ? run.nextOffset : batchBaseOffset(run.records, end)
    }
    if (end < run.records.length) break
  }
  const served = mayLend || sizeBytes === 0 ? records : [Buffer.concat(records)]
  return { kind: 'read', records: served, sizeBytes, nextOffset: nextOffset as Offset, memory }
}

function skipBelow(run: CachedRun, offset: number): number {
  if (run.baseOffset >= offset) return 0
  let at = 0
  while (at < run.records.length && batchLastOffset(run.records, at) < offset)
    at += nextBatchBytes(run.records, at, run.records.length)
  return at
}

/** Returns the end of the last batch that fits the size and offset limits. */
function cutOff(
  run: CachedRun,
  from: number,
  limit: { bytesMax: number; endOffsetMax: number; isFirst: boolean },
): number {
  let at = from
  while (at < run.records.length && batchBaseOffset(run.records, at) < limit.endOffsetMax) {
    const sizeBytes = nextBatchBytes(run.records, at, run.records.length)
    const isFree = limit.isFirst && at === from
    if (at + sizeBytes - from > limit.bytesMax && !isFree) break
    at += sizeBytes
  }
  return at
}
