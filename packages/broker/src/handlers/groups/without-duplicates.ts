/**
 * Removes duplicate partitions from an OffsetFetch request. Each duplicate takes only a few bytes in the request, but
 * can add 4 KB of offset metadata to the response.
 */
import type { OffsetFetchRequest } from '@kavka/protocol'

type RequestGroup = OffsetFetchRequest['groups'][number]

export function* withoutDuplicates(groups: readonly RequestGroup[]): Iterable<RequestGroup> {
  const withAllTopics = new Set<string>()
  const seen = new Map<string, Set<number>>()
  for (const group of groups) {
    if (group.topics === null) {
      if (isNew(withAllTopics, group.groupId)) yield group
      continue
    }
    const topics = group.topics.map((topic) => {
      const key = JSON.stringify([group.groupId, topic.name, topic.topicId])
      const partitions = seen.getOrInsertComputed(key, () => new Set())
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
