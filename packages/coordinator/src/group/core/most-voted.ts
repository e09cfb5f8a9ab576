/** The first candidate wins a tie. Returns null if there are no votes. */
export function mostVoted(votes: Iterable<string>): string | null {
  let most: readonly string[] = []
  for (const same of Map.groupBy(votes, (vote) => vote).values()) if (same.length > most.length) most = same
  return most[0] ?? null
}
