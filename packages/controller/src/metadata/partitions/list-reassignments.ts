/** ListPartitionReassignments (46) v0 (KIP-455). Omits partitions that do not exist or are not being reassigned. */
import { ErrorCode } from '@kavka/protocol'
import type { Encodable, ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse } from '@kavka/protocol'
import type { MetadataImage, TopicImage } from '../image.ts'
import { isReassigning } from './alter-reassignments.ts'

export function listReassignments(
  { topics }: MetadataImage,
  { topics: named }: ListPartitionReassignmentsRequest,
): Encodable<ListPartitionReassignmentsResponse> {
  const listed: Iterable<Pick<TopicImage, 'name' | 'partitions'>> =
    named?.flatMap(({ name, partitionIndexes }) => {
      const all = topics.byName.get(name)?.partitions ?? []
      return { name, partitions: [...new Set(partitionIndexes)].flatMap((index) => all[index] ?? []) }
    }) ?? topics.byId.values()
  const ongoing = Array.from(listed, ({ name, partitions }) => ({
    name,
    partitions: partitions.filter(isReassigning).map(({ partition, replicas, addingReplicas, removingReplicas }) => {
      return { partitionIndex: partition, replicas, addingReplicas, removingReplicas }
    }),
  }))
  return { errorCode: ErrorCode.NONE, errorMessage: null, topics: ongoing.filter((one) => one.partitions.length > 0) }
}
