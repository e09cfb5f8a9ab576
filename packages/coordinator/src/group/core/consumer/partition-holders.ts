import type { Uuid } from '@kavka/protocol'
import type { HeldPartitions } from '../assigned/partitions.ts'

interface TopicHolders {
  /** Indexed by partition. An array is compact for large partition counts. */
  readonly members: (string | undefined)[]
  count: number
}

/**
 * The owner of each partition, including partitions that are pending revocation. A partition is reassigned only after
 * its owner has released it.
 */
export class PartitionHolders {
  readonly #topics = new Map<Uuid, TopicHolders>()

  holderOf(topicId: Uuid, partition: number): string | null {
    return this.#topics.get(topicId)?.members[partition] ?? null
  }

  take(memberId: string, held: HeldPartitions): void {
    for (const [topicId, partitions] of held) {
      const topic = this.#topics.getOrInsertComputed(topicId, () => ({ members: [], count: 0 }))
      const { members } = topic
      for (const partition of partitions.keys()) {
        if (members[partition] === undefined) topic.count++
        members[partition] = memberId
      }
    }
  }

  /** Skips partitions that have a new owner, because in a compacted log the release can follow the new assignment. */
  release(memberId: string, held: HeldPartitions): void {
    for (const [topicId, partitions] of held) {
      const topic = this.#topics.get(topicId)
      if (topic === undefined) continue
      for (const partition of partitions.keys()) {
        if (topic.members[partition] !== memberId) continue
        topic.members[partition] = undefined
        topic.count--
      }
      if (topic.count === 0) this.#topics.delete(topicId)
    }
  }
}
