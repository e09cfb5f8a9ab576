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

/** Returns how far a clock that is wrong or disputed is ahead of the majority or of the most distant clock. */
export function skewOf(
  ownMs: number,
  readings: readonly (number | null)[],
  skewMsMax: number,
): { readonly reason: 'wrong' | 'disputed'; readonly offsetMs: number } | null {
  const verdict = judgeClock(ownMs, readings, skewMsMax)
  if (verdict.kind === 'wrong') return { reason: 'wrong', offsetMs: Math.round(ownMs - verdict.majorityMs) }
  if (verdict.kind !== 'disputed') return null
  const offsetsMs = readings.map((reading) => Math.round(ownMs - (reading ?? ownMs)))
  return { reason: 'disputed', offsetMs: offsetsMs.toSorted((a, b) => Math.abs(b) - Math.abs(a))[0]! }
}
