/**
 * A reassignment never removes the only intact replica. It completes only when a replica that stays has just read every
 * batch with a valid checksum: either as a new replica that joins the ISR, or by verifying its own log. If that log is
 * corrupt, the replicas that would leave are still there for its repair.
 */
import type { NodeId } from '@kavka/protocol'
import type { PartitionRegistration } from '../image.ts'

type Reassignment = Pick<PartitionRegistration, 'replicas' | 'addingReplicas' | 'removingReplicas' | 'isr'>

/**
 * Returns the replica whose verification the reassignment waits for. Returns null if it removes nothing, or if it still
 * waits for replicas to join the ISR.
 */
export function verifierOf({ replicas, addingReplicas, removingReplicas, isr }: Reassignment): NodeId | null {
  if (removingReplicas.length === 0) return null
  const staying = replicas.filter((id) => !removingReplicas.includes(id))
  if (staying.some((id) => addingReplicas.includes(id) && !isr.includes(id))) return null
  return staying.find((id) => isr.includes(id)) ?? null
}

/**
 * The ID of the verification in VerifyReplicas. Removing a replica bumps the leader epoch, so the next reassignment
 * gets a new result. The IDs of placement operations are not negative.
 */
export function verificationIdOf({ leaderEpoch }: PartitionRegistration): number {
  return -1 - leaderEpoch
}
