/** Offset arithmetic for a partition that has skipped offsets after a restore or a cutover. */

/** The offsets in [endOffset, nextOffset) separate two histories and have no records. */
export interface OffsetGap {
  readonly endOffset: number
  readonly nextOffset: number
}

/** The number of offsets in [startOffset, endOffset) outside the gaps, which do not overlap. It is never negative. */
export function offsetsBetween(startOffset: number, endOffset: number, gaps: readonly OffsetGap[] = []): number {
  let count = endOffset - startOffset
  for (const gap of gaps)
    count -= Math.max(0, Math.min(endOffset, gap.nextOffset) - Math.max(startOffset, gap.endOffset))
  return Math.max(0, count)
}

/** Goes back `count` offsets from `endOffset` without counting the gaps, which are in ascending order. */
export function offsetBefore(endOffset: number, count: number, gaps: readonly OffsetGap[] = []): number {
  let offset = endOffset - count
  for (const gap of gaps.toReversed())
    if (offset < gap.nextOffset && count > 0) offset -= Math.max(0, Math.min(endOffset, gap.nextOffset) - gap.endOffset)
  return offset
}
