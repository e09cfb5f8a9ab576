import type { MetadataImage } from '@kavka/controller'
import type { ClassicGroup } from './classic-group.ts'
import { decodeAssignment } from './consumer-protocol.ts'

/** The built-in assignors of Java and librdkafka. A custom one may leave partitions out on purpose. */
const COMPLETE_ASSIGNORS: ReadonlySet<string | null> = new Set(['range', 'roundrobin', 'sticky', 'cooperative-sticky'])

/** Whether a subscribed topic has a partition that should have an owner, and has none. */
export function hasUnassignedPartition(group: ClassicGroup, image: MetadataImage): boolean {
  if (group.subscribedTopics === null || !COMPLETE_ASSIGNORS.has(group.protocolName)) return false
  const counts = new Map<string, number>()
  for (const { assignment } of group.members.values()) {
    const topics = decodeAssignment(assignment)
    if (topics === null) return false
    for (const { topic, partitions } of topics) counts.set(topic, (counts.get(topic) ?? 0) + partitions.length)
  }
  return [...group.subscribedTopics].some(
    (topic) => (counts.get(topic) ?? 0) < (image.topics.byName.get(topic)?.partitions.length ?? 0),
  )
}
