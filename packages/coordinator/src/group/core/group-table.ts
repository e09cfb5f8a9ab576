import type { MetadataImage } from '@kavka/controller'
import { assert } from '@kavka/kernel'
import type { GroupMetadataValue } from '@kavka/protocol'
import { ClassicGroup } from './classic/classic-group.ts'
import { groupBytes, groupIdBytes, topicBytes } from './group-bytes.ts'
import { GroupOffsets } from './offsets/committed-offsets.ts'
import type { CommittedOffset } from './offsets/committed-offsets.ts'
import type { Group } from './group.ts'

/** The groups and offsets of one partition of `__consumer_offsets`. */
export class GroupTable {
  readonly #groups = new Map<string, Group>()
  readonly #offsets = new Map<string, GroupOffsets>()
  /**
   * For each producer, the groups that have offsets in the producer's open transaction. A marker is then applied only
   * to those groups.
   */
  readonly #transactions = new Map<number, Set<string>>()

  get(groupId: string): Group | null {
    return this.#groups.get(groupId) ?? null
  }

  /** Returns a copy, because groups may be added or removed during iteration. */
  all(): Group[] {
    return [...this.#groups.values()]
  }

  /** The estimated heap usage. */
  memoryBytes(image: MetadataImage): number {
    let bytes = 0
    for (const group of this.#groups.values()) {
      const { groupId, type, memberCount, unusualBytes } = group
      bytes += groupBytes(type, memberCount) + groupIdBytes(groupId) + unusualBytes + consumedBytes(group, image)
    }
    for (const offsets of this.#offsets.values()) bytes += offsets.memoryBytes
    return bytes
  }

  /** Offsets need a group. Creates a simple one (empty, without a protocol type) if none exists. */
  #needGroup(groupId: string): void {
    if (!this.#groups.has(groupId)) this.create(groupId, null)
  }

  create(groupId: string, stateTimestampMs: number | null): ClassicGroup {
    assert(!this.#groups.has(groupId), 'a group must be created only once', { groupId })
    const group = new ClassicGroup(groupId, stateTimestampMs)
    this.#groups.set(groupId, group)
    return group
  }

  /** Registers the group, replacing any group with the same ID. */
  replace(group: Group): void {
    this.#groups.set(group.groupId, group)
  }

  remove(groupId: string): void {
    this.#groups.delete(groupId)
    this.forgetUnusedOffsets(groupId)
  }

  offsets(groupId: string): GroupOffsets | null {
    return this.#offsets.get(groupId) ?? null
  }

  offsetsToWrite(groupId: string): GroupOffsets {
    return this.#offsets.getOrInsertComputed(groupId, () => new GroupOffsets())
  }

  forgetUnusedOffsets(groupId: string): void {
    if (this.#offsets.get(groupId)?.isUnused === true) this.#offsets.delete(groupId)
  }

  putOffset(groupId: string, topic: string, partition: number, committed: CommittedOffset): void {
    this.#needGroup(groupId)
    this.offsetsToWrite(groupId).put(topic, partition, committed)
  }

  putPendingOffset(
    producerId: number,
    at: { readonly groupId: string; readonly topic: string; readonly partition: number },
    committed: CommittedOffset,
  ): void {
    this.#needGroup(at.groupId)
    this.offsetsToWrite(at.groupId).putPending(producerId, at.topic, at.partition, committed)
    this.#transactions.getOrInsertComputed(producerId, () => new Set()).add(at.groupId)
  }

  deleteOffset(groupId: string, topic: string, partition: number): void {
    this.#offsets.get(groupId)?.delete(topic, partition)
    this.forgetUnusedOffsets(groupId)
  }

  /** The groups that have offsets in the producer's open transaction. */
  groupsInTransaction(producerId: number): Iterable<string> {
    return this.#transactions.get(producerId) ?? []
  }

  endTransaction(producerId: number, result: 'commit' | 'abort'): void {
    for (const groupId of this.#transactions.get(producerId) ?? []) {
      this.#offsets.get(groupId)?.endTransaction(producerId, result)
      this.forgetUnusedOffsets(groupId)
    }
    this.#transactions.delete(producerId)
  }

  /** Replaces a classic group with the content of its record. Used only during loading, so no requests are parked. */
  restore(groupId: string, value: GroupMetadataValue): void {
    const stateTimestampMs = value.currentStateTimestamp < 0 ? null : value.currentStateTimestamp
    const group = new ClassicGroup(groupId, stateTimestampMs)
    group.generationId = value.generation
    group.protocolName = value.protocol
    for (const member of value.members) group.add(restoredMember(group, value, member), value.protocolType)
    group.protocolType = value.protocolType === '' ? null : value.protocolType
    group.leaderId = value.leader !== null && group.members.has(value.leader) ? value.leader : group.leaderId
    if (group.members.size > 0) group.state = { kind: 'Stable', pendingSync: new Set() }
    group.mustRejoin = group.members.size > 0 && value.leader === null
    group.refreshSubscribedTopics()
    this.#groups.set(groupId, group)
  }

  /** Applies a classic group's tombstone, unless a group of another type has already replaced it. */
  eraseClassic(groupId: string): void {
    if (this.#groups.get(groupId)?.type === 'classic') this.erase(groupId)
  }

  /** Removes the group. Any remaining offsets move to a new simple group. */
  erase(groupId: string): void {
    this.remove(groupId)
    if (this.#offsets.has(groupId)) this.create(groupId, null)
  }

  /**
   * Returns the group of the record's type, and creates it if necessary. A new group replaces a simple group that
   * earlier offset records created. Returns null for a tombstone of an unknown group.
   */
  toRestore<Restored extends Group>(
    Kind: new (groupId: string) => Restored,
    groupId: string,
    record: 'value' | 'tombstone',
  ): Restored | null {
    const existing = this.#groups.get(groupId)
    if (existing instanceof Kind) return existing
    if (record === 'tombstone') return null
    const group = new Kind(groupId)
    this.#groups.set(groupId, group)
    return group
  }
}

/** The memory for a group's topics. A share group keeps its state after its members have left. */
function consumedBytes(group: Group, { topics }: MetadataImage): number {
  let bytes = 0
  if (group.type === 'consumer') {
    for (const name of group.subscribedNames) {
      const topic = topics.byName.get(name)
      if (topic !== undefined) bytes += topicBytes('consumer', group.groupId, topic.partitions.length)
    }
  } else if (group.type === 'share') {
    for (const state of [group.state.initializing, group.state.initialized])
      for (const { partitions } of state.values()) bytes += topicBytes('share', group.groupId, partitions.length)
  }
  return bytes
}

function restoredMember(
  group: ClassicGroup,
  { protocol }: GroupMetadataValue,
  member: GroupMetadataValue['members'][number],
): Parameters<ClassicGroup['add']>[0] {
  const { memberId, groupInstanceId, clientId, clientHost, sessionTimeout, rebalanceTimeout } = member
  return {
    memberId,
    groupInstanceId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: rebalanceTimeout < 0 ? sessionTimeout : rebalanceTimeout,
    sessionTimeoutMs: sessionTimeout,
    protocols: [{ name: protocol ?? '', metadata: Buffer.from(member.subscription) }],
    assignment: Buffer.from(member.assignment),
    awaitingJoin: null,
    awaitingSync: null,
    isNew: false,
    session: group.newSession(memberId),
  }
}
