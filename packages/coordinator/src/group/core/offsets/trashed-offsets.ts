/**
 * The committed offsets of a topic in the trash are stored under a name that no topic can have. A new topic can then
 * reuse the name. A restore moves the offsets to the name and the ID of the restored topic.
 */
import { currentTopicId, restorableTopic } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import { isTrashedName, trashedName } from './trashed-names.ts'
import type { CommittedOffset, GroupOffsets } from './committed-offsets.ts'

/** A copy to another name, or with `stored` null, a tombstone. */
export interface OffsetChange {
  readonly topic: string
  readonly partition: number
  readonly stored: CommittedOffset | null
}

export interface OffsetMoves {
  /** Each copy comes before the tombstone of its source. */
  readonly changes: readonly OffsetChange[]
  /** A commit that is in flight or in an open transaction affects a move. The plan must be repeated later. */
  readonly isUnsettled: boolean
}

/** Plans the records that put each offset under the name that its topic ID currently has. */
export function planOffsetMoves(offsets: GroupOffsets, image: MetadataImage): OffsetMoves {
  const changes: OffsetChange[] = []
  let isUnsettled = [...offsets.pendingEntries()].some(([topic, , pending]) => isMisplaced(image, topic, pending))
  const isBusy = (topic: string, partition: number): boolean =>
    offsets.isInFlight(topic, partition) || offsets.hasPendingTransaction(topic, partition)
  for (const [topic, partition, committed] of withoutLiveTopics(offsets, image)) {
    const home = homeOf(image, committed.topicId)
    if (home === null ? !isTrashedName(topic) : !isMisplaced(image, topic, committed)) continue
    // A later copy would override the commit that is under way.
    const mustWait = home !== null && isBusy(home, partition)
    if (!mustWait && home !== null && (home === topic || isNewer(image, committed, offsets.get(home, partition))))
      changes.push({ topic: home, partition, stored: asRestored(image, partition, committed) })
    // A tombstone would discard that commit.
    if (mustWait || isBusy(topic, partition)) isUnsettled = true
    else changes.push({ topic, partition, stored: null })
  }
  return { changes: withoutOverwritten(changes, image), isUnsettled }
}

/** Skips the offsets that have the name and ID of an existing topic, which nearly all do. */
function* withoutLiveTopics(offsets: GroupOffsets, image: MetadataImage): Iterable<[string, number, CommittedOffset]> {
  for (const [topic, partitions] of offsets.topics()) {
    const topicId = image.topics.byName.get(topic)?.id
    for (const [partition, committed] of partitions)
      if (committed.topicId !== topicId) yield [topic, partition, committed]
  }
}

/**
 * Plans copies of the offsets that the producer's transaction has sent for deleted topics, to be written before its
 * commit marker. Under their old name, a commit for a new topic could override them.
 */
export function planPendingCopies(offsets: GroupOffsets, producerId: number, image: MetadataImage): OffsetChange[] {
  return [...offsets.pendingEntries(producerId)].flatMap(([topic, partition, pending]) => {
    const home = homeOf(image, pending.topicId)
    if (home === null || (home === topic && !isTrashedName(topic))) return []
    if (!isNewer(image, pending, offsets.get(home, partition))) return []
    return [{ topic: home, partition, stored: asRestored(image, partition, pending) }]
  })
}

/** Whether an open transaction has an offset for the partition, possibly under a former name or ID of its topic. */
export function isUnstable(offsets: GroupOffsets, topic: string, partition: number, image: MetadataImage): boolean {
  if (image.trash.size + image.restoredTopics.byId.size === 0) return offsets.hasPendingTransaction(topic, partition)
  for (const [name, index, { topicId }] of offsets.pendingEntries())
    if (index === partition && (homeOf(image, topicId) ?? name) === topic) return true
  return false
}

/** One name can be the source of one move and the target of others. The newest copy wins. */
function withoutOverwritten(changes: readonly OffsetChange[], image: MetadataImage): readonly OffsetChange[] {
  const keyOf = ({ topic, partition }: OffsetChange): string => `${partition} ${topic}`
  const copies = new Map<string, OffsetChange>()
  for (const change of changes)
    if (change.stored !== null && isNewer(image, change.stored, copies.get(keyOf(change))?.stored ?? null))
      copies.set(keyOf(change), change)
  return [...copies.values(), ...changes.filter((change) => change.stored === null && !copies.has(keyOf(change)))]
}

/** Returns null if the topic is gone. */
export function homeOf(image: MetadataImage, topicId: Uuid): string | null {
  const id = currentTopicId(image, topicId)
  return image.topics.byId.get(id)?.name ?? (restorableTopic(image, id) && trashedName(id))
}

function isMisplaced(image: MetadataImage, topic: string, { topicId }: CommittedOffset): boolean {
  const home = homeOf(image, topicId)
  return home !== null && (home !== topic || currentTopicId(image, topicId) !== topicId)
}

function isNewer(image: MetadataImage, source: CommittedOffset, target: CommittedOffset | null): boolean {
  if (target === null || currentTopicId(image, target.topicId) !== currentTopicId(image, source.topicId)) return true
  return (source.commitTimestampMs - target.commitTimestampMs || source.offset - target.offset) > 0
}

/** An offset from before a restore must not point beyond the first new record. */
function asRestored(image: MetadataImage, partition: number, committed: CommittedOffset): CommittedOffset {
  const restored = image.restoredTopics.byFormerId.get(committed.topicId)
  if (restored === undefined) return committed
  const offset = Math.min(committed.offset, restored.partitions[partition]?.nextOffset ?? 0)
  // The log may no longer have the epoch. A consumer would report that as a truncation.
  const leaderEpoch = restored.partitions[partition]?.isComplete === true ? committed.leaderEpoch : -1
  return { ...committed, topicId: restored.topicId, offset, leaderEpoch }
}

/**
 * Returns the offset that a client sees, even if a move is not committed yet: none for a topic in the trash, and the
 * saved one for a restored topic.
 */
export function visibleOffset(
  offsets: GroupOffsets,
  topic: string,
  partition: number,
  image: MetadataImage,
): CommittedOffset | null {
  if (isTrashedName(topic)) return null
  const own = offsets.get(topic, partition)
  const topicId = image.topics.byName.get(topic)?.id
  if (own !== null && own.topicId === topicId) return own
  if (topicId === undefined || !image.restoredTopics.byId.has(topicId)) {
    // Version 0.3.0 restored a topic with the same ID.
    const saved = topicId === undefined ? null : offsets.get(trashedName(topicId), partition)
    return saved ?? (own === null || homeOf(image, own.topicId) !== null ? null : own)
  }
  let newest: CommittedOffset | null = null
  for (const partitions of offsets.topics().values()) {
    const committed = partitions.get(partition)
    if (committed === undefined || currentTopicId(image, committed.topicId) !== topicId) continue
    if (isNewer(image, committed, newest)) newest = committed
  }
  return newest && asRestored(image, partition, newest)
}
