/**
 * Covers a producer's retry after one failover. A request to an unresponsive leader times out after 30 s in Java and
 * after 60 s in librdkafka.
 */
export const DEFAULT_GRACE_MS = 90_000

interface Graced {
  readonly grace: number
  readonly hasDefaultGrace?: boolean
}

/** The grace that a store's layout and its changelog's settings include. The default changes neither. */
export function statedGraceOf({ grace, hasDefaultGrace }: Graced): number {
  return hasDefaultGrace === true ? 0 : grace
}

export function defaultGraceOf({ grace, hasDefaultGrace }: Graced): number {
  return hasDefaultGrace === true ? grace : 0
}
