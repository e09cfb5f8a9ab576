import type { MetadataImage } from '@kavka/controller'
import type { ClassicGroup } from './classic-group.ts'
import { decodeAssignment, hasUserData } from './consumer-protocol.ts'

/**
 * Whether a subscribed topic has a partition that no member owns. Returns false if a custom assignor has made the
 * assignment, because it may leave partitions out on purpose.
 */
export function hasUnassignedPartition(group: ClassicGroup, image: MetadataImage): boolean {
  if (group.subscribedTopics === null) return false
  const counts = new Map<string, number>()
  for (const { assignment } of group.members.values()) {
    const topics = decodeAssignment(assignment)
    if (topics === null || hasUserData(assignment)) return false
    for (const { topic, partitions } of topics) counts.set(topic, (counts.get(topic) ?? 0) + partitions.length)
  }
  return [...group.subscribedTopics].some(
    (topic) => (counts.get(topic) ?? 0) < (image.topics.byName.get(topic)?.partitions.length ?? 0),
  )
}
