import { comparePartitions } from '@kavka/protocol'
export interface PartitionName {
  readonly topic: string
  readonly partition: number
}

export interface PartitionReplicas extends PartitionName {
  readonly replicas: readonly number[]
}

export function partitionName({ topic, partition }: PartitionName): string {
  return `${topic}-${partition}`
}

/** Sorts by topic, then by partition number. */
export function inOrder<Item extends PartitionName>(partitions: readonly Item[]): Item[] {
  return partitions.toSorted(comparePartitions)
}

/** Formats an assignment in the tool's file format. */
export function formatAssignment(
  partitions: readonly PartitionReplicas[],
  directoryOf: (partition: PartitionName, broker: number) => string | undefined,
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
