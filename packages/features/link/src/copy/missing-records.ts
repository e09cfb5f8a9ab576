/** Counts the source's records that a linked partition lacks. Pure. */
import { storedStop } from '@kavka/controller'
import type { LinkedPartition } from '@kavka/controller'

/** The offset from which the source has other records than the copy, or null if the source continues the copy. */
export function divergenceOffset(record: LinkedPartition): number | null {
  const stop = storedStop(record)
  if (stop?.reason === 'recreated' || stop?.reason === 'deleted') return 0
  return stop?.reason === 'truncated' ? stop.offset : null
}

export function countMissing(record: LinkedPartition, cutOffset: number, sourceEndOffset: number): number {
  return Math.max(0, sourceEndOffset - Math.min(cutOffset, divergenceOffset(record) ?? Infinity))
}
