/** Looks up aborted transactions in the transaction indexes. */
import type { Offset } from '@kavka/protocol'
import type { AbortedRange, AbortedTransaction } from '../../partition-log.ts'
import { completeAbortedIn } from '../recovery/aborted-rebuild.ts'
import type { AbortedTransactionEntry } from '../index/transaction-index.ts'
import type { LogState } from '../log-state.ts'

/** Returns the aborted transactions that overlap [start, end), or null if corruption may hide one. */
export function abortedBetween(log: LogState, start: number, end: number): readonly AbortedTransaction[] | null {
  return abortedRanges(log, start, end)?.map(({ producerId, firstOffset }) => ({ producerId, firstOffset })) ?? null
}

/** Like `abortedBetween`, with the offsets of the markers. */
export function abortedRanges(log: LogState, start: number, end: number): readonly AbortedRange[] | null {
  const found: AbortedRange[] = []
  const segments = log.segments.all
  for (let i = log.segments.indexFor(start); i < segments.length; i++) {
    const entries = completeAbortedIn(log, segments[i]!)
    if (entries === null) return null
    for (let index = countBelow(entries, start); index < entries.length; index++) {
      const entry = entries[index]!
      if (entry.firstOffset < end) {
        found.push({
          producerId: entry.producerId,
          firstOffset: entry.firstOffset as Offset,
          lastOffset: entry.lastOffset,
        })
      }
      if (entry.lastStableOffset >= end) return found
    }
  }
  return found
}

/** Counts the markers below `offset` with a binary search, because a segment can have millions of them. */
function countBelow(entries: readonly AbortedTransactionEntry[], offset: number): number {
  let [low, high] = [0, entries.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (entries[middle]!.lastOffset < offset) low = middle + 1
    else high = middle
  }
  return low
}
