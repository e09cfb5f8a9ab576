import type { TopicPartition } from '@kavka/protocol'

/** Groups elements by `keyOf`, preserving their order. */
export function groupBy<Key, Element>(list: Iterable<Element>, keyOf: (element: Element) => Key): Map<Key, Element[]> {
  const groups = new Map<Key, Element[]>()
  for (const element of list) {
    const key = keyOf(element)
    const group = groups.get(key)
    if (group === undefined) groups.set(key, [element])
    else group.push(element)
  }
  return groups
}

/** The form in which many requests name partitions. */
export function partitionsByTopic(all: readonly TopicPartition[]): { topic: string; partitions: number[] }[] {
  return [...groupBy(all, ({ topic }) => topic)].map(([topic, ofTopic]) => ({
    topic,
    partitions: ofTopic.map(({ partition }) => partition),
  }))
}
