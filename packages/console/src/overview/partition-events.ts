/** Derives timeline events from two consecutive metadata images. */
import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { TimelineEvent } from '../contracts/overview.ts'

/** Partition counts by topic, so that each principal sees only the topics that it may describe. */
export type PartitionCounts = Map<string, number>

export interface RecordedEvent extends Pick<TimelineEvent, 'timeMs' | 'kind' | 'nodeId'> {
  /** Null for an event of a node. */
  readonly topics: PartitionCounts | null
}

type Partition = TopicImage['partitions'][number]

export function eventsBetween(before: MetadataImage, after: MetadataImage, timeMs: number): RecordedEvent[] {
  const events = new Map<string, RecordedEvent>()
  for (const { id, fenced } of after.brokers.values()) {
    if (fenced !== (before.brokers.get(id)?.fenced ?? true))
      events.set(String(id), { timeMs, kind: fenced ? 'node-down' : 'node-up', nodeId: id, topics: null })
  }
  if (before.topics === after.topics) return [...events.values()]
  for (const topic of after.topics.byId.values()) {
    const old = before.topics.byId.get(topic.id)
    if (old === undefined || old === topic) continue
    for (const [kind, nodeId] of old.partitions.flatMap((one, index) => changesOf(one, topic.partitions[index]!))) {
      const key = `${kind} ${nodeId}`
      const topics = events.getOrInsertComputed(key, () => ({ timeMs, kind, nodeId, topics: new Map() })).topics!
      topics.set(topic.name, (topics.get(topic.name) ?? 0) + 1)
    }
  }
  return [...events.values()]
}

function changesOf(before: Partition, after: Partition): (readonly [TimelineEvent['kind'], number | null])[] {
  if (before === after) return []
  const leaderChange =
    after.leader === null ? (['partition-offline', before.leader] as const) : (['leader-change', after.leader] as const)
  return [
    ...(before.leader === after.leader ? [] : [leaderChange]),
    ...before.isr.filter((id) => !after.isr.includes(id)).map((id) => ['isr-shrink', id] as const),
    ...after.isr.filter((id) => !before.isr.includes(id)).map((id) => ['isr-expand', id] as const),
  ]
}
