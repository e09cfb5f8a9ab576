/** The pauses and seeks that the application has requested. They outlive rebalances and restarts. */
import type { TopicPartition } from '../types/consumer.ts'
import type { Selection } from './partition-arguments.ts'

export const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export class Controls {
  readonly #pausedTopics = new Set<string>()
  /** Single partitions, which override the state of their topic. */
  readonly #pausedPartitions = new Map<string, Map<number, boolean>>()
  readonly #seeks = new Map<string, number>()

  setPaused(selections: readonly Selection[], isPaused: boolean): void {
    for (const { topic, partitions } of selections) {
      if (partitions === undefined) {
        this.#pausedPartitions.delete(topic)
        if (isPaused) this.#pausedTopics.add(topic)
        else this.#pausedTopics.delete(topic)
      } else {
        const ofTopic = this.#pausedPartitions.getOrInsertComputed(topic, () => new Map())
        for (const partition of partitions) ofTopic.set(partition, isPaused)
      }
    }
  }

  isPaused({ topic, partition }: TopicPartition): boolean {
    return this.#pausedPartitions.get(topic)?.get(partition) ?? this.#pausedTopics.has(topic)
  }

  /** The seek waits until the partition is assigned. */
  seek(partition: TopicPartition, offset: number): void {
    this.#seeks.set(keyOf(partition), offset)
  }

  takeSeek(partition: TopicPartition): number | undefined {
    const offset = this.#seeks.get(keyOf(partition))
    this.#seeks.delete(keyOf(partition))
    return offset
  }
}
