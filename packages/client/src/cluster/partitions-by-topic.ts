import type { TopicPartition } from '@kavka/protocol'

/** The form in which many requests name partitions. */
export function partitionsByTopic(all: readonly TopicPartition[]): { topic: string; partitions: number[] }[] {
  return [...Map.groupBy(all, ({ topic }) => topic)].map(([topic, ofTopic]) => ({
    topic,
    partitions: ofTopic.map(({ partition }) => partition),
  }))
}
