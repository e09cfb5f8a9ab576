/** Interprets the metadata changes that take a log away from this broker. */
import { directoryOf, isActive, modeOf, rebuiltReplicaOf } from '@kavka/controller'
import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import type { NodeId, Uuid } from '@kavka/protocol'

export interface ReplicaChange {
  readonly image: MetadataImage
  readonly localId: NodeId
  readonly topicId: Uuid
  readonly before: PartitionRegistration
  readonly after: PartitionRegistration
}

/** Whether the controller has assigned this replica of a failed disk to another directory. */
export function isRebuildRequested({ image, localId, topicId, before, after }: ReplicaChange): boolean {
  if (rebuiltReplicaOf(image, topicId, after.partition) !== localId) return false
  return directoryOf(before, localId) !== directoryOf(after, localId)
}

/** Whether other brokers have the records of a replica that is no longer assigned to this broker. */
export function isReassigned({ image, localId, before, after }: ReplicaChange): boolean {
  // Only a newer partition epoch proves a reassignment. An older metadata log may not know this replica yet.
  if (after.partitionEpoch <= before.partitionEpoch) return false
  if (after.replicas.some((id) => before.replicas.includes(id))) return true
  // A decommission that accepts data loss replaces all replicas at once, and copies nothing.
  // A recommission clears the mode, but a leader that has served a copy would have seen the new replicas before.
  if (before.leader === null || before.leader === localId) return false
  return isActive(image, localId) && modeOf(image, localId) !== 'decommissioning'
}
