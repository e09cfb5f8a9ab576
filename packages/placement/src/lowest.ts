/** Returns the first item with the lowest score. Scores are compared element by element. */
export function lowest<T>(items: Iterable<T>, scoreOf: (item: T) => readonly number[]): T | null {
  let best: { item: T; score: readonly number[] } | null = null
  for (const item of items) {
    const score = scoreOf(item)
    const known: readonly number[] | undefined = best?.score
    const at: number = score.findIndex((value, i) => value !== known?.[i])
    if (known === undefined || (at >= 0 && score[at]! < known[at]!)) best = { item, score }
  }
  return best === null ? null : best.item
}
