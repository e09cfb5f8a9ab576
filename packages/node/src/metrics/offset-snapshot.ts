/** The committed offsets of one scrape. All families read it, so their values agree with each other. */
import type { GroupView } from '@kavka/coordinator'

/** The committed offsets of one group on one topic. Parallel arrays avoid an object per offset. */
export interface TopicOffsets {
  readonly groupId: string
  readonly topic: string
  readonly partitions: number[]
  readonly offsets: number[]
}

export interface OffsetSnapshot {
  readonly committed: readonly TopicOffsets[]
  /** The partitions that have a committed offset, by topic. */
  readonly partitions: ReadonlyMap<string, ReadonlySet<number>>
}

export const NO_OFFSETS: OffsetSnapshot = { committed: [], partitions: new Map() }

/** Pauses after each group. The coordinator lists the offsets of a topic together. */
export function* snapshotOffsets(views: Iterable<GroupView>): Generator<void, OffsetSnapshot> {
  const committed: TopicOffsets[] = []
  const partitions = new Map<string, Set<number>>()
  for (const { groupId, offsets } of Array.from(views)) {
    let current: TopicOffsets | undefined
    let ofTopic: Set<number> | undefined
    for (const { topic, partition, committedOffset } of offsets) {
      if (current?.topic !== topic) {
        committed.push((current = { groupId, topic, partitions: [], offsets: [] }))
        ofTopic = partitions.getOrInsertComputed(topic, () => new Set())
      }
      current.partitions.push(partition)
      current.offsets.push(committedOffset)
      ofTopic!.add(partition)
    }
    yield
  }
  return { committed, partitions }
}
