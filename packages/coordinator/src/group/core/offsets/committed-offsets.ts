import { assert } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { offsetBytes, offsetTopicsBytes } from '../group-bytes.ts'
import type { StoredOffset } from '../group-records.ts'
import { trashedName } from './trashed-names.ts'

/**
 * A committed offset, together with the log offset of its record. The log offset determines the order of plain and
 * transactional commits.
 */
export interface CommittedOffset extends StoredOffset {
  readonly recordOffset: number
}

const SHARED_TOPIC_IDS_MAX = 10_000
const sharedTopicIds = new Map<Uuid, Uuid>()

/**
 * Takes the same memory whether the offset was committed or loaded from the log. A literal is smaller than a spread,
 * and each decoded record has its own copy of the topic ID.
 */
export function committedOffset(stored: StoredOffset, recordOffset: number): CommittedOffset {
  if (sharedTopicIds.size >= SHARED_TOPIC_IDS_MAX) sharedTopicIds.clear()
  const { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs } = stored
  const topicId = sharedTopicIds.getOrInsert(stored.topicId, stored.topicId)
  return { offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, topicId, recordOffset }
}

/**
 * The offsets of one group: committed, pending in open transactions, and in flight. Except for the in-flight counts,
 * they change only through committed or replayed records.
 */
export class GroupOffsets {
  readonly #topics = new Map<string, Map<number, CommittedOffset>>()
  /** Indexed by producer, topic and partition. They take effect with the transaction's commit marker. */
  readonly #pending = new Map<number, Map<string, Map<number, CommittedOffset>>>()
  readonly #inFlight = new PartitionCounts()
  #committedBytes = 0

  get(topic: string, partition: number): CommittedOffset | null {
    return this.#topics.get(topic)?.get(partition) ?? null
  }

  /** Whether the partition has a committed, transactional or in-flight offset. */
  knows(topic: string, partition: number): boolean {
    return (
      this.get(topic, partition) !== null ||
      this.hasPendingTransaction(topic, partition) ||
      this.isInFlight(topic, partition)
    )
  }

  *entries(): Iterable<readonly [topic: string, partition: number, committed: CommittedOffset]> {
    for (const [topic, partitions] of this.#topics) {
      for (const [partition, committed] of partitions) yield [topic, partition, committed]
    }
  }

  /** The offsets in the open transaction of one producer, or of all producers. */
  *pendingEntries(
    producerId?: number,
  ): Iterable<readonly [topic: string, partition: number, pending: CommittedOffset]> {
    for (const topics of producerId === undefined ? this.#pending.values() : [this.#pending.get(producerId) ?? []])
      for (const [topic, partitions] of topics)
        for (const [partition, pending] of partitions) yield [topic, partition, pending]
  }

  hasInFlight(isMeant: (topic: string) => boolean): boolean {
    return [...this.#inFlight.topics().keys()].some(isMeant)
  }

  topics(): ReadonlyMap<string, ReadonlyMap<number, CommittedOffset>> {
    return this.#topics
  }

  /** Whether there are no committed, transactional or in-flight offsets. */
  get isUnused(): boolean {
    return this.#topics.size === 0 && this.#pending.size === 0 && this.#inFlight.isEmpty
  }

  /** The estimated heap usage. */
  get memoryBytes(): number {
    let bytes = this.#committedBytes + offsetTopicsBytes(this.#topics.size)
    for (const topics of this.#pending.values()) {
      for (const partitions of topics.values())
        for (const { metadata } of partitions.values()) bytes += offsetBytes(metadata)
    }
    return bytes
  }

  put(topic: string, partition: number, committed: CommittedOffset): void {
    this.#committedBytes += offsetBytes(committed.metadata) - this.#bytesOf(topic, partition)
    putNested(this.#topics, topic, partition, committed)
  }

  putPending(producerId: number, topic: string, partition: number, committed: CommittedOffset): void {
    const topics = this.#pending.getOrInsertComputed(producerId, () => new Map())
    const earlier = topics.get(topic)?.get(partition)
    // The topic was recreated during the transaction. The earlier offset still belongs to the deleted topic.
    if (earlier !== undefined && earlier.topicId !== committed.topicId && earlier.topicId !== ZERO_UUID)
      putNested(topics, trashedName(earlier.topicId), partition, earlier)
    putNested(topics, topic, partition, committed)
  }

  /**
   * Applies a tombstone. Also drops pending transactional offsets, so that a later commit of their transaction cannot
   * restore the offset.
   */
  delete(topic: string, partition: number): void {
    this.#committedBytes -= this.#bytesOf(topic, partition)
    deleteNested(this.#topics, topic, partition)
    for (const [producerId, topics] of this.#pending) {
      deleteNested(topics, topic, partition)
      if (topics.size === 0) this.#pending.delete(producerId)
    }
  }

  /**
   * Applies a transaction marker. A commit applies the pending offsets unless a later record overrides them. An abort
   * drops them.
   */
  endTransaction(producerId: number, result: 'commit' | 'abort'): void {
    const topics = this.#pending.get(producerId)
    if (topics === undefined) return
    this.#pending.delete(producerId)
    if (result === 'abort') return
    for (const [topic, partitions] of topics) {
      for (const [partition, pending] of partitions) {
        const current = this.get(topic, partition)
        if (current === null || pending.recordOffset > current.recordOffset) this.put(topic, partition, pending)
      }
    }
  }

  hasPendingTransaction(topic: string, partition: number): boolean {
    for (const topics of this.#pending.values()) if (topics.get(topic)?.has(partition) === true) return true
    return false
  }

  /**
   * Whether a commit is in flight for the partition. The partition's offset must then not expire, and a deletion must
   * include that offset.
   */
  isInFlight(topic: string, partition: number): boolean {
    return this.#inFlight.has(topic, partition)
  }

  startCommit(topic: string, partition: number): void {
    this.#inFlight.increment(topic, partition)
  }

  endCommit(topic: string, partition: number): void {
    this.#inFlight.decrement(topic, partition)
  }

  /** Yields each partition that needs a tombstone when the selected topics are deleted. */
  *known(isMeant: (topic: string) => boolean = () => true): Iterable<readonly [topic: string, partition: number]> {
    const seen = new PartitionCounts()
    for (const [topic, partition] of this.#everyMention(isMeant)) {
      if (seen.has(topic, partition)) continue
      seen.increment(topic, partition)
      yield [topic, partition]
    }
  }

  /** Whether more than `count` partitions are known. Stops counting early. */
  knowsMoreThan(count: number): boolean {
    return Iterator.from(this.known())
      .drop(count)
      .some(() => true)
  }

  #bytesOf(topic: string, partition: number): number {
    const committed = this.get(topic, partition)
    return committed === null ? 0 : offsetBytes(committed.metadata)
  }

  *#everyMention(isMeant: (topic: string) => boolean): Iterable<readonly [string, number]> {
    for (const topics of [this.#topics, ...this.#pending.values(), this.#inFlight.topics()]) {
      for (const [topic, partitions] of topics) {
        if (isMeant(topic)) for (const partition of partitions.keys()) yield [topic, partition]
      }
    }
  }
}

/** Sparse counts per partition. */
class PartitionCounts {
  readonly #topics = new Map<string, Map<number, number>>()

  get isEmpty(): boolean {
    return this.#topics.size === 0
  }

  has(topic: string, partition: number): boolean {
    return this.#topics.get(topic)?.has(partition) === true
  }

  increment(topic: string, partition: number): void {
    putNested(this.#topics, topic, partition, (this.#topics.get(topic)?.get(partition) ?? 0) + 1)
  }

  decrement(topic: string, partition: number): void {
    const count = this.#topics.get(topic)?.get(partition) ?? 0
    assert(count > 0, 'a completed commit must have been started', { topic, partition })
    if (count === 1) deleteNested(this.#topics, topic, partition)
    else putNested(this.#topics, topic, partition, count - 1)
  }

  topics(): ReadonlyMap<string, ReadonlyMap<number, number>> {
    return this.#topics
  }
}

function putNested<V>(topics: Map<string, Map<number, V>>, topic: string, partition: number, value: V): void {
  topics.getOrInsertComputed(topic, () => new Map()).set(partition, value)
}

function deleteNested<V>(topics: Map<string, Map<number, V>>, topic: string, partition: number): void {
  const partitions = topics.get(topic)
  if (partitions === undefined) return
  partitions.delete(partition)
  if (partitions.size === 0) topics.delete(topic)
}
