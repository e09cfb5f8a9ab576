import { comparePartitions } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'

export interface PartitionReplicas extends TopicPartition {
  readonly replicas: readonly number[]
}

/** Sorts by topic, then by partition number. */
export function inOrder<Item extends TopicPartition>(partitions: readonly Item[]): Item[] {
  return partitions.toSorted(comparePartitions)
}

/** Formats an assignment in the tool's file format. */
export function formatAssignment(
  partitions: readonly PartitionReplicas[],
  directoryOf: (partition: TopicPartition, broker: number) => string | undefined,
): string {
  return JSON.stringify({
    version: 1,
    partitions: inOrder(partitions).map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      replicas,
      log_dirs: replicas.map((broker) => directoryOf({ topic, partition }, broker) ?? 'any'),
    })),
  })
}
