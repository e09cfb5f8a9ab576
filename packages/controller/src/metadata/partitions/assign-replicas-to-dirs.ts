/**
 * AssignReplicasToDirs (73) v0. A broker reports which log directory holds each replica (KIP-858). As in Kafka, an
 * offline directory removes the replica from the ISR.
 *
 * In Kavka, the LOST directory ID also means that the broker found the replica's log corrupt. The replica leaves the
 * ISR and the ELR, but only if another replica can lead: a corrupt log can still serve its intact records, whereas an
 * offline partition serves nothing. Otherwise the response is ELIGIBLE_LEADERS_NOT_AVAILABLE, nothing changes, and the
 * broker retries. Kafka would leave the partition without a leader.
 *
 * The request also carries the reports for unclean recovery (`../unclean-recovery`), and the verification
 * that completes a reassignment (`reassignment-verifier.ts`).
 *
 * Races:
 * - Two replicas find corruption at the same time. Decisions are serialized, so the second replica leaves only if a
 *   third, intact replica exists. A replica that reported corruption stays out of the ISR and ELR until it is
 *   re-replicated and added back by AlterPartition. Leadership therefore never alternates between corrupt replicas, and
 *   the last replica stays whatever it reports later.
 * - An AlterPartition request is in flight. If it is decided first, this decision starts from its ISR. If it is decided
 *   later, it is fenced, because every LOST assignment bumps the leader epoch, even if the leader stays the same.
 * - The epoch bump also makes it safe to empty the log. The leader tracks followers by their acknowledgments in the
 *   current epoch, and the corrupt replica joins that epoch only after it is empty. Without the bump, the leader could
 *   trust an old acknowledgment and add the empty replica to the ISR as soon as it has a directory again.
 * - A delayed request arrives after a newer one. The newer one used another connection or another controller, so the
 *   delayed one is rejected before it gets here (see `newest-connections.ts` in the transport, and the request's
 *   `leaderEpoch`). A directory reported as offline stays offline until the broker registers again.
 */
import { ErrorCode } from '@kavka/protocol'
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
  Encodable,
  NodeId,
  Uuid,
} from '@kavka/protocol'
import type { Decision, DecisionContext } from '../decision.ts'
import { decided, decidedInParts } from '../decision.ts'
import { directoryOf, hasOnlineDirectory, LOST_DIRECTORY } from '../directories.ts'
import type { BrokerRegistration, PartitionRegistration } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import type { MetadataRecord, PartitionChangeRecord } from '../records.ts'
import { partitionChange } from '../records.ts'
import { changedPartition } from './topics-delta.ts'
import type { PartitionDecision } from './election.ts'
import { decidePartition } from './election.ts'
import { canServe, partitionDecision } from './partition-changes.ts'

export function decideAssignReplicasToDirs(
  context: DecisionContext,
  request: AssignReplicasToDirsRequest,
): Decision<Encodable<AssignReplicasToDirsResponse>> {
  const broker = context.image.brokers.get(request.brokerId as NodeId)
  if (broker?.epoch !== request.brokerEpoch) return decided([], { errorCode: ErrorCode.STALE_BROKER_EPOCH })
  const records: MetadataRecord[] = []
  /** The partitions as updated by this request so far. A partition may appear twice, under two directories. */
  const assigned = new Map<PartitionRegistration, PartitionRegistration>()
  const directories = request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex, verifiedPartitionEpoch }) => {
        return { partitionIndex, errorCode: assignOne(topicId, partitionIndex, id, verifiedPartitionEpoch) }
      }),
    })),
  }))
  return decidedInParts(records, { errorCode: ErrorCode.NONE, directories })

  function assignOne(topicId: Uuid, partition: number, directory: Uuid, verifiedEpoch: number): number {
    const topic = context.image.topics.byId.get(topicId)
    if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID
    const original = topic.partitions[partition]
    if (original === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    if (!original.replicas.includes(broker!.id)) return ErrorCode.NOT_LEADER_OR_FOLLOWER
    const registration = assigned.get(original) ?? original
    const change = assignmentOf(context, { topic, registration }, broker!, directory, verifiedEpoch)
    if (change === 'no-other-leader') return ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE
    if (change === null) return ErrorCode.NONE
    records.push(change)
    assigned.set(original, changedPartition(registration, change))
    return ErrorCode.NONE
  }
}

function assignmentOf(
  context: DecisionContext,
  located: LocatedPartition,
  broker: BrokerRegistration,
  directory: Uuid,
  verifiedEpoch: number,
): PartitionChangeRecord | null | 'no-other-leader' {
  const { registration } = located
  const { replicas, directories } = registration
  const decision = {
    ...partitionDecision(context, located),
    directories: directories.with(replicas.indexOf(broker.id), directory),
  }
  if (directory === LOST_DIRECTORY) return removeLostReplica(context, decision, broker.id)
  const isr = registration.isr.filter((id) => id !== broker.id)
  if (!hasOnlineDirectory(broker, directory)) return decidePartition({ ...decision, isr })
  // The replica's previous directory is gone, so it starts empty and must leave the ELR and the last known ELR.
  const isNew = !hasOnlineDirectory(broker, directoryOf(registration, broker.id))
  if (isNew) return decidePartition({ ...decision, lost: broker.id })
  const isVerified = verifiedEpoch === registration.partitionEpoch
  return decidePartition(isVerified ? { ...decision, verified: broker.id } : decision)
}

/** Removes a replica whose log will be emptied from the ISR and ELR, if another replica can lead. */
export function removeLostReplica(
  context: DecisionContext,
  decision: PartitionDecision,
  replica: NodeId,
): PartitionChangeRecord | 'no-other-leader' {
  const { topicId, partition } = decision
  const { isr, elr, leader } = partition
  const change = decidePartition({ ...decision, lost: replica, isr: isr.filter((id) => id !== replica) })
  const after = change === null ? partition : changedPartition(partition, change)
  const isTrusted = isr.includes(replica) || elr.includes(replica)
  const isCleanLeader = after.leader !== null && (isr.includes(after.leader) || elr.includes(after.leader))
  if (isTrusted && !(isCleanLeader && canServe(context.image, partition, after.leader))) return 'no-other-leader'
  // Re-electing the same leader bumps the leader epoch.
  const reelected =
    change?.leader === undefined || change.leader === 'unchanged' ? (leader ?? 'unchanged') : change.leader
  return { ...(change ?? partitionChange(topicId, partition.partition, {})), leader: reelected }
}
