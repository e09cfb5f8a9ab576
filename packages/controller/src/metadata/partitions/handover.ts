/**
 * A planned leader change has two steps, so that it loses no record that was acknowledged with `acks=1`:
 *
 * 1. Whenever `decidePartition` would replace a live leader, it keeps the leader and records the successor. From then
 *    on, the leader acknowledges only committed records. It reports in a heartbeat when the successor has the rest.
 * 2. `endHandovers` elects the successor. If that one is late, it elects another follower that has caught up.
 *
 * Every other decision on the partition reconsiders the successor, and a leader that fails is replaced at once.
 */
import type { NodeId } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import { isDemoted } from '../degradation-part.ts'
import type { MetadataImage, PartitionRegistration } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import type { PartitionChangeRecord } from '../records.ts'
import type { HandoverOutcome } from './election.ts'
import { decidePartition } from './election.ts'
import { afterTransition, PartitionDecisions } from './partition-changes.ts'
import { verifierOf } from './reassignment-verifier.ts'

/** Long enough for a successor that has failed to be fenced or demoted, so that another one is chosen. */
export const HANDOVER_MS_MAX = 5_000
/** Writes are already waiting for a demoted leader, which may never respond. */
const DEMOTED_HANDOVER_MS_MAX = 1_000

export function handoverTimeoutMs(image: MetadataImage, { leader }: PartitionRegistration): number {
  return isDemoted(image, leader!) ? DEMOTED_HANDOVER_MS_MAX : HANDOVER_MS_MAX
}

/** A leader that is stopping or demoted cannot wait for followers that make no progress. Any other leader can. */
export function mustLeave(image: MetadataImage, leader: NodeId): boolean {
  return isDemoted(image, leader) || image.brokers.get(leader)?.inControlledShutdown === true
}

export interface PendingHandover extends LocatedPartition {
  /** As reported by the leader for this partition epoch. */
  readonly caughtUp?: readonly number[] | undefined
}

/** Each of the partitions has a pending handover. */
export function endHandovers(
  context: DecisionContext,
  partitions: readonly PendingHandover[],
  handoverOutcome: HandoverOutcome,
): PartitionChangeRecord[] {
  const decisions = new PartitionDecisions(context)
  return partitions.flatMap((located) => {
    const { leader, handover } = located.registration
    const verified = handover!.completesReassignment ? verifierOf(located.registration) : null
    const { caughtUp } = located
    const decision = { ...decisions.of(located), handoverOutcome, caughtUp, ...(verified !== null && { verified }) }
    if (context.image.brokers.get(leader!)?.inControlledShutdown !== true) return decidePartition(decision) ?? []
    return decidePartition(afterTransition(context, decision, { brokerId: leader!, transition: 'shuts-down' })) ?? []
  })
}
