/** Evens out the number of replicas and the bytes per broker. Each function returns whether it changed anything. */
import { isNewOn, topicCount } from './layout.ts'
import type { Layout, Load, Placed } from './layout.ts'
import { lowest } from './lowest.ts'

/** Whether the replica of the partition on that broker may be moved. */
export type IsMovable = (placed: Placed, from: Load) => boolean

/** Bounds the work per move in a large cluster. */
const CANDIDATES_MAX = 200
/** Sizes count as even while they differ by at most this share of the mean, or by at most `GAP_BYTES_MIN`. */
const GAP_SHARE = 0.2
const GAP_BYTES_MIN = 16 * 2 ** 20
/** An exchange must narrow the gap by at least this share of the bytes that it copies. */
const GAIN_SHARE_MIN = 0.25

export function toleratedGapBytes(sizes: readonly number[]): number {
  return Math.max(GAP_BYTES_MIN, (GAP_SHARE * sizes.reduce((sum, size) => sum + size, 0)) / sizes.length)
}

/** Always moves from the fullest broker to the emptiest one, which needs the fewest moves. */
export function evenCounts(layout: Layout, isMovable: IsMovable): Generator<void, boolean> {
  return narrowGaps(
    layout,
    ({ partitions }) => partitions.size,
    1,
    (from, to) => {
      const idealBytes = (from.bytes - to.bytes) / (from.partitions.size - to.partitions.size)
      const placed = lowest(sampleOf(layout, from, to, isMovable), (one) => [
        Number(isNewOn(one, to)) - Number(isNewOn(one, from)),
        topicCount(to, one) - topicCount(from, one),
        Math.abs(one.source.sizeBytes - idealBytes),
      ])
      if (placed !== null) layout.move(placed, from, to)
      return placed !== null
    },
  )
}

/** Exchanges a large replica for a small one, which keeps the counts even. */
export function evenBytes(layout: Layout, isMovable: IsMovable): Generator<void, boolean> {
  const movable = (from: Load, to: Load): Placed[] =>
    [...from.partitions]
      .filter((placed) => isMovable(placed, from) && layout.canMove(placed, from, to))
      .toSorted((a, b) => sizeOf(a) - sizeOf(b))
  return narrowGaps(
    layout,
    ({ bytes }) => bytes,
    toleratedGapBytes(layout.targets.map(({ bytes }) => bytes)),
    (heavy, light) => {
      const returned = [...(heavy.partitions.size > light.partitions.size ? [null] : []), ...movable(light, heavy)]
      const exchange = bestExchange(movable(heavy, light), returned, heavy.bytes - light.bytes)
      if (exchange === null) return false
      layout.move(exchange.large, heavy, light)
      if (exchange.small !== null) layout.move(exchange.small, light, heavy)
      return true
    },
  )
}

/** Calls `narrow` for the pairs of brokers whose loads differ by more than `gapMax`, starting with the widest gap. */
function* narrowGaps(
  { targets }: Layout,
  loadOf: (load: Load) => number,
  gapMax: number,
  narrow: (high: Load, low: Load) => boolean,
): Generator<void, boolean> {
  const stuck = new Map(targets.map((load) => [load, new Set<Load>()]))
  let hasChanged = false
  for (;;) {
    const rising = targets.toSorted((a, b) => loadOf(a) - loadOf(b))
    const partnerOf = (high: Load): Load | undefined =>
      rising.find((low) => loadOf(high) - loadOf(low) > gapMax && !stuck.get(high)!.has(low))
    const high = rising.findLast((load) => partnerOf(load) !== undefined)
    if (high === undefined) return hasChanged
    const low = partnerOf(high)!
    if (narrow(high, low)) hasChanged = true
    else stuck.get(high)!.add(low)
    yield
  }
}

/** The partitions that were examined go to the back, so that the next sample has different ones. */
function sampleOf(layout: Layout, from: Load, to: Load, isMovable: IsMovable): Placed[] {
  const examined: Placed[] = []
  const sample: Placed[] = []
  for (const placed of from.partitions) {
    examined.push(placed)
    if (isMovable(placed, from) && layout.canMove(placed, from, to)) sample.push(placed)
    if (sample.length === CANDIDATES_MAX) break
  }
  if (sample.length < CANDIDATES_MAX) return sample
  for (const placed of examined) if (from.partitions.delete(placed)) from.partitions.add(placed)
  return sample
}

/** Both lists are sorted by size. Null stands for a move without a replica in return. */
function bestExchange(
  larges: readonly Placed[],
  smalls: readonly (Placed | null)[],
  gapBytes: number,
): { readonly large: Placed; readonly small: Placed | null } | null {
  let best = null
  let bestProfit = 0
  let at = 0
  for (const small of smalls) {
    while (at < larges.length && sizeOf(larges[at]!) < sizeOf(small) + gapBytes / 2) at++
    for (const large of larges.slice(Math.max(0, at - 1), at + 1)) {
      const profit = profitOf(gapBytes, sizeOf(large), sizeOf(small))
      if (profit <= bestProfit) continue
      best = { large, small }
      bestProfit = profit
    }
  }
  return best
}

/** Positive if the exchange narrows the gap enough to be worth the copying. */
export function profitOf(gapBytes: number, sentBytes: number, returnedBytes: number): number {
  const gainBytes = gapBytes - Math.abs(gapBytes - 2 * (sentBytes - returnedBytes))
  return gainBytes - GAIN_SHARE_MIN * (sentBytes + returnedBytes)
}

function sizeOf(placed: Placed | null): number {
  return placed?.source.sizeBytes ?? 0
}
