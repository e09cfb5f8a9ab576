/** A binary search. `isReached` must hold for every item after the first one for which it holds. */
export function firstIndex<Item>(sorted: readonly Item[], isReached: (item: Item) => boolean): number {
  let [low, high] = [0, sorted.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isReached(sorted[middle]!)) high = middle
    else low = middle + 1
  }
  return low
}
