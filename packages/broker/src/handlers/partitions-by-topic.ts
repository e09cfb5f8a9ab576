/** Groups a request's partitions by topic. A request may list a topic more than once with different partitions. */
export function partitionsByTopic<Topic>(
  named: Iterable<readonly [Topic, readonly number[]]>,
): ReadonlyMap<Topic, ReadonlySet<number>> {
  const all = new Map<Topic, Set<number>>()
  for (const [topic, partitions] of named) {
    const known = all.getOrInsertComputed(topic, () => new Set())
    for (const partition of partitions) known.add(partition)
  }
  return all
}
