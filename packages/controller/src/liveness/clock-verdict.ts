/** Compares one wall clock with the clocks of a majority. Pure. */

export type ClockVerdict =
  | { readonly kind: 'confirmed' }
  /** A majority is on one side of this clock. `majorityMs` is the nearest reading of that majority. */
  | { readonly kind: 'wrong'; readonly majorityMs: number }
  /** The known clocks disagree, and neither side is a majority. */
  | { readonly kind: 'disputed' }
  /** Fewer than a majority of the clocks are known. */
  | { readonly kind: 'unknown' }

/**
 * `readings` has one entry for each clock that counts, which is null if that clock is unknown. All readings refer to
 * the same instant. If an odd number of clocks is known, this compares `ownMs` with their median.
 */
export function judgeClock(ownMs: number, readings: readonly (number | null)[], skewMsMax: number): ClockVerdict {
  const majority = Math.floor(readings.length / 2) + 1
  const known = readings.filter((reading) => reading !== null).toSorted((one, other) => one - other)
  if (known.length < majority) return { kind: 'unknown' }
  const atLeastMs = known.at(-majority)!
  const atMostMs = known[majority - 1]!
  if (ownMs > atMostMs + skewMsMax) return { kind: 'wrong', majorityMs: atMostMs }
  if (ownMs < atLeastMs - skewMsMax) return { kind: 'wrong', majorityMs: atLeastMs }
  return { kind: ownMs <= atLeastMs + skewMsMax && ownMs >= atMostMs - skewMsMax ? 'confirmed' : 'disputed' }
}
