/**
 * Limits the total producer state of a node. Without a limit, a client that uses a new producer ID for every request
 * would exhaust memory before the IDs expire. Producers are evicted first from the partitions that have the most
 * producers, so other partitions keep their state.
 */
import { EXCESS_SHARE } from '../log/producers/producer-state.ts'
import type { ProducerLimit } from '../log/producers/producer-state.ts'

export interface RemembersProducers {
  readonly producerCount: number
  /** Evicts the least recently active producers until `count` remain. */
  keepProducers(count: number): void
}

/** Eviction reduces the count to this fraction of the limit, because each eviction scans all producers. */
const KEPT_SHARE = 0.9

export function boundProducers(partitions: Iterable<RemembersProducers>, producersMax: number): void {
  const all = [...partitions]
  const counts = all.map(({ producerCount }) => producerCount)
  if (counts.reduce((sum, count) => sum + count, 0) <= producersMax) return
  const each = shareOf(counts, producersMax * KEPT_SHARE)
  for (const partition of all) if (partition.producerCount > each) partition.keepProducers(each)
}

/** Enforces the limit while producers are added faster than a timer could notice, as in a replay or a catch-up. */
export function nodeProducerLimit(partitions: () => Iterable<RemembersProducers>, countMax: number): ProducerLimit {
  let addedCount = 0
  return {
    countMax,
    onAdded(count) {
      if ((addedCount += count) <= countMax * EXCESS_SHARE) return
      addedCount = 0
      boundProducers(partitions(), countMax)
    },
  }
}

/** Returns the per-partition cap at which the total equals `sum`. */
function shareOf(counts: readonly number[], sum: number): number {
  let left = sum
  for (const [index, count] of counts.toSorted((one, other) => one - other).entries()) {
    const share = left / (counts.length - index)
    if (count > share) return Math.floor(share)
    left -= count
  }
  return Infinity
}
