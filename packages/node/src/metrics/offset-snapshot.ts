/** The groups and committed offsets of one scrape. A large coordinator's offsets are not copied. */
import type { GroupView } from '@kavka/coordinator'

/** The committed offsets of one group on one topic. Parallel arrays avoid an object per offset. */
export interface TopicOffsets {
  readonly groupId: string
  readonly topic: string
  readonly partitions: number[]
  readonly offsets: number[]
}

export interface OffsetSnapshot {
  /** Skips the groups that are gone. */
  groups(): Iterable<GroupView>
  committed(): Iterable<TopicOffsets>
  readonly offsetCount: number
  /** The partitions that have a committed offset, by topic. */
  readonly partitions: ReadonlyMap<string, ReadonlySet<number>>
}

export interface GroupSource {
  groups(): Iterable<GroupView>
  group(groupId: string): GroupView | null
}

export const NO_OFFSETS: OffsetSnapshot = {
  groups: () => [],
  committed: () => [],
  offsetCount: 0,
  partitions: new Map(),
}

/** Up to this many offsets are copied, so that all families agree. More are read again for each family. */
const COPIED_MAX = 20_000

/** Pauses after each topic of a group. */
export function* snapshotOffsets(source: GroupSource): Generator<void, OffsetSnapshot> {
  // A group that is created again during a pause must not appear twice.
  const ids = Array.from(source.groups(), ({ groupId }) => groupId)
  function* groups(): Iterable<GroupView> {
    for (const id of ids) {
      const view = source.group(id)
      if (view !== null) yield view
    }
  }
  function* current(): Iterable<TopicOffsets> {
    for (const view of groups()) yield* offsetsByTopic(view)
  }
  const partitions = new Map<string, Set<number>>()
  let copy: TopicOffsets[] | null = []
  let offsetCount = 0
  for (const one of current()) {
    const ofTopic = partitions.getOrInsertComputed(one.topic, () => new Set())
    for (const partition of one.partitions) ofTopic.add(partition)
    if ((offsetCount += one.partitions.length) > COPIED_MAX) copy = null
    copy?.push(one)
    yield
  }
  return { groups, committed: () => copy ?? current(), offsetCount, partitions }
}

function offsetsByTopic(view: GroupView): readonly TopicOffsets[] {
  return view.offsets().map(([topic, committed]) => {
    const offsets: number[] = []
    for (const { offset } of committed.values()) offsets.push(offset)
    return { groupId: view.groupId, topic, partitions: [...committed.keys()], offsets }
  })
}
