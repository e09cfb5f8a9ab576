/** Relates the reassignments in the image to the moves that a placement operation has started. */
import type { NodeId, Uuid } from '@kavka/protocol'
import type { MetadataImage, PartitionRegistration } from './image.ts'
import { moveKey } from './placement-part.ts'
import type { StartedMove } from './placement-part.ts'

/** The replicas that the partition has once its reassignment, if any, is complete. */
export function targetReplicas({ replicas, removingReplicas }: PartitionRegistration): readonly NodeId[] {
  return removingReplicas.length === 0 ? replicas : replicas.filter((id) => !removingReplicas.includes(id))
}

/** `gone`: the topic was deleted, or a user cancelled or replaced the reassignment. */
export function stateOfMove(image: MetadataImage, move: StartedMove): 'copying' | 'done' | 'gone' {
  const partition = image.topics.byId.get(move.topicId)?.partitions[move.partition]
  if (partition === undefined || targetReplicas(partition).join() !== move.replicas.join()) return 'gone'
  if (move.rebuiltOn !== undefined) return partition.isr.includes(move.rebuiltOn) ? 'done' : 'copying'
  return partition.addingReplicas.length + partition.removingReplicas.length > 0 ? 'copying' : 'done'
}

/** The broker that an operation has told to rebuild its replica of the partition on another disk, or null. */
export function rebuiltReplicaOf({ placement }: MetadataImage, topicId: Uuid, partition: number): NodeId | null {
  return placement.moves.size === 0 ? null : (placement.moves.get(moveKey(topicId, partition))?.rebuiltOn ?? null)
}

/** Whether a placement operation, and not a user, is adding replicas to the partition. */
export function isBeingMoved(image: MetadataImage, topicId: Uuid, partition: PartitionRegistration): boolean {
  if (partition.addingReplicas.length === 0) return false
  const move = image.placement.moves.get(moveKey(topicId, partition.partition))
  return move !== undefined && stateOfMove(image, move) === 'copying'
}

/**
 * `min.insync.replicas` is capped at the number of replicas. Replicas that an operation is still copying do not count:
 * otherwise, raising the replication factor from 1 would reject writes until the copy is complete. The leader and the
 * controller must agree on the cap (KIP-966), so it applies only to moves that every node can read.
 */
export function minIsrCap(image: MetadataImage, topicId: Uuid, partition: PartitionRegistration): number {
  return isBeingMoved(image, topicId, partition)
    ? partition.replicas.length - partition.addingReplicas.length
    : Infinity
}
