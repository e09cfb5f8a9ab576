import { assert, assertPresent } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, PartitionEpoch, Uuid } from '@kavka/protocol'
import type { PartitionRegistration, TopicImage, TopicsImage } from '../image.ts'
import type { PartitionIndex } from '../partition-index.ts'
import { PartitionIndexDelta } from '../partition-index.ts'
import type { PersistentMap } from '../persistent-map.ts'
import type { PartitionChangeRecord, PartitionRecord, RemoveTopicRecord, TopicRecord } from '../records.ts'

type OpenTopic = Omit<TopicImage, 'partitions'> & { readonly partitions: PartitionRegistration[] }

/** Replays topic and partition records. Each modified topic is copied only once. */
export class TopicsDelta {
  readonly #base: TopicsImage
  readonly #index: PartitionIndexDelta
  #byId: PersistentMap<Uuid, TopicImage>
  #byName: PersistentMap<string, TopicImage>
  readonly #open = new Map<Uuid, OpenTopic>()
  readonly #deleted = new Map<Uuid, TopicImage>()

  constructor(base: TopicsImage, index: PartitionIndex) {
    this.#base = base
    this.#index = new PartitionIndexDelta(index)
    this.#byId = base.byId as PersistentMap<Uuid, TopicImage>
    this.#byName = base.byName as PersistentMap<string, TopicImage>
  }

  replayTopic({ topicId, name }: TopicRecord): void {
    assert(!this.#byId.has(topicId) && !this.#open.has(topicId), 'a topic id is used twice', { topicId })
    assert(!this.#byName.has(name), 'a topic name is used twice', { name })
    const topic = { id: topicId, name, partitions: [] }
    this.#open.set(topicId, topic)
    this.#byName = this.#byName.set(name, topic)
    this.#index.topicAdded(name)
  }

  replayPartition(record: PartitionRecord): void {
    const { topicId } = record
    const registration = createdPartition(record)
    const topic = this.#openTopic(topicId)
    const before = topic.partitions[registration.partition]
    const isNext =
      before === undefined
        ? registration.partition === topic.partitions.length
        : registration.leaderEpoch > before.leaderEpoch
    assert(isNext, 'partitions come in order', { topicId })
    checkPartition(registration)
    topic.partitions[registration.partition] = registration
    if (before === undefined) this.#index.added(topicId, registration)
    else this.#index.changed(topicId, before, registration)
  }

  replayPartitionChange(record: PartitionChangeRecord): void {
    const topic = this.#openTopic(record.topicId)
    const before = assertPresent(topic.partitions[record.partition], 'a change record for an unknown partition')
    const after = changedPartition(before, record)
    checkPartition(after)
    topic.partitions[record.partition] = after
    this.#index.changed(record.topicId, before, after)
  }

  /** Returns the topic name, so that the caller can remove its configs. */
  replayRemove({ topicId }: RemoveTopicRecord): string {
    const topic = this.#openTopic(topicId)
    this.#open.delete(topicId)
    this.#byId = this.#byId.delete(topicId)
    this.#byName = this.#byName.delete(topic.name)
    this.#index.topicRemoved(topic)
    const original = this.#base.byId.get(topicId)
    if (original !== undefined) this.#deleted.set(topicId, original)
    return topic.name
  }

  finish(): {
    topics: TopicsImage
    index: PartitionIndex
    changed: ReadonlySet<Uuid>
    deleted: ReadonlyMap<Uuid, TopicImage>
  } {
    for (const topic of this.#open.values()) {
      this.#byId = this.#byId.set(topic.id, topic)
      this.#byName = this.#byName.set(topic.name, topic)
    }
    return {
      topics: { byId: this.#byId, byName: this.#byName },
      index: this.#index.finish(),
      changed: new Set(this.#open.keys()),
      deleted: this.#deleted,
    }
  }

  #openTopic(topicId: Uuid): OpenTopic {
    const open = this.#open.get(topicId)
    if (open !== undefined) return open
    const topic = assertPresent(this.#byId.get(topicId), `a record for an unknown topic: ${topicId}`)
    const copy = { ...topic, partitions: [...topic.partitions] }
    this.#open.set(topicId, copy)
    return copy
  }
}

const NO_REPLICAS: readonly NodeId[] = []

/** Equal lists share one array, because an image can hold millions of partitions. */
function createdPartition(record: PartitionRecord): PartitionRegistration {
  const { replicas, isr } = record
  const isFullIsr = isr.length === replicas.length && isr.every((id, index) => id === replicas[index])
  return {
    partition: record.partition,
    replicas,
    directories: record.directories,
    isr: isFullIsr ? replicas : isr,
    elr: shared(record.elr),
    lastKnownElr: shared(record.lastKnownElr),
    addingReplicas: shared(record.addingReplicas),
    removingReplicas: shared(record.removingReplicas),
    leader: record.leader,
    leaderRecovery: record.leaderRecovery,
    leaderEpoch: record.leaderEpoch,
    partitionEpoch: record.partitionEpoch,
    ...(record.uncleanEpoch !== undefined && { uncleanEpoch: record.uncleanEpoch }),
    ...(record.lossyEpoch !== undefined && { lossyEpoch: record.lossyEpoch }),
    ...(record.handover !== undefined && { handover: record.handover }),
  }
}

function shared(ids: readonly NodeId[]): readonly NodeId[] {
  return ids.length === 0 ? NO_REPLICAS : ids
}

/** Applies a change record to a partition. The new epochs are derived, because the record does not contain them. */
export function changedPartition(before: PartitionRegistration, record: PartitionChangeRecord): PartitionRegistration {
  const elects = record.leader !== 'unchanged'
  const leaderEpoch = (before.leaderEpoch + (elects ? 1 : 0)) as LeaderEpoch
  const isUnclean = elects && record.leaderRecovery === 'recovering'
  const uncleanEpoch = isUnclean ? leaderEpoch : before.uncleanEpoch
  const lossyEpoch = isUnclean && record.isLossless !== true ? leaderEpoch : before.lossyEpoch
  const leader = leaderAfter(before, record)
  const handover = record.handover ?? (leader === before.leader ? before.handover : undefined) ?? 'none'
  return {
    partition: before.partition,
    replicas: record.replicas ?? before.replicas,
    directories: record.directories ?? before.directories,
    isr: record.isr ?? before.isr,
    elr: record.elr ?? before.elr,
    lastKnownElr: record.lastKnownElr ?? before.lastKnownElr,
    addingReplicas: record.addingReplicas ?? before.addingReplicas,
    removingReplicas: record.removingReplicas ?? before.removingReplicas,
    leader,
    leaderRecovery: record.leaderRecovery ?? before.leaderRecovery,
    leaderEpoch,
    partitionEpoch: (before.partitionEpoch + 1) as PartitionEpoch,
    ...(uncleanEpoch !== undefined && { uncleanEpoch }),
    ...(lossyEpoch !== undefined && { lossyEpoch }),
    ...(handover !== 'none' && { handover }),
  }
}

function leaderAfter(before: PartitionRegistration, { leader }: PartitionChangeRecord): NodeId | null {
  if (leader === 'unchanged') return before.leader
  return leader === 'none' ? null : leader
}

/** Asserts invariants C1 and C2 for one partition. A violation means a bug in a decision. */
function checkPartition(partition: PartitionRegistration): void {
  const { replicas, directories, isr, elr, leader } = partition
  assert(replicas.length > 0, 'a partition without replicas')
  assert(directories.length === replicas.length, 'a directory for each replica', { directories, replicas })
  assert(
    isr.every((id) => replicas.includes(id)),
    'in-sync replicas that are not replicas',
    { isr, replicas },
  )
  assert(
    elr.every((id) => replicas.includes(id)),
    'eligible leaders that are not replicas',
    { elr, replicas },
  )
  assert(!elr.some((id) => isr.includes(id)), 'the ELR overlaps the ISR', { elr, isr })
  assert(leader === null || isr.includes(leader), 'the leader is not in the ISR', { leader, isr })
}
