/**
 * Removes duplicate partitions from an OffsetFetch request. Each duplicate takes only a few bytes in the request, but
 * can add 4 KB of offset metadata to the response.
 */
import type { OffsetFetchRequest } from '@kavka/protocol'

type RequestGroup = OffsetFetchRequest['groups'][number]

export function* withoutDuplicates(groups: readonly RequestGroup[]): Iterable<RequestGroup> {
  const withAllTopics = new Set<string>()
  /** The partitions by group and topic. A request has either topic names or topic IDs. */
  const seen = new Map<string, Map<string, Set<number>>>()
  for (const group of groups) {
    if (group.topics === null) {
      if (isNew(withAllTopics, group.groupId)) yield group
      continue
    }
    const ofGroup = seen.getOrInsertComputed(group.groupId, () => new Map())
    const topics = group.topics.map((topic) => {
      const partitions = ofGroup.getOrInsertComputed(topic.name || topic.topicId, () => new Set())
      return { ...topic, partitionIndexes: topic.partitionIndexes.filter((index) => isNew(partitions, index)) }
    })
    yield { ...group, topics }
  }
}

function isNew<Item>(seen: Set<Item>, item: Item): boolean {
  if (seen.has(item)) return false
  seen.add(item)
  return true
}
