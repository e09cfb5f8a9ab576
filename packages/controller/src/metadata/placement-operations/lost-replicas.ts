/** The two decisions that give up a replica before another one has replaced it. */
import type { NodeId, PlacementCommand, Uuid } from '@kavka/protocol'
import { lostSchemasGap } from '../configs/schema-id-gap.ts'
import type { DecisionContext } from '../decision.ts'
import { directoriesFor, directoryOf, LOST_DIRECTORY } from '../directories.ts'
import type { MetadataImage, PartitionRegistration } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import { removeLostReplica } from '../partitions/assign-replicas-to-dirs.ts'
import { decidePartition } from '../partitions/election.ts'
import { canServe, isActive, partitionDecision } from '../partitions/partition-changes.ts'
import { problemOfReplicas } from '../partitions/replica-assignment.ts'
import { modeOf } from '../placement-part.ts'
import type { MetadataRecord, PartitionChangeRecord } from '../records.ts'
import { accepted, rejected } from './outcome.ts'
import type { Outcome } from './outcome.ts'

/** Whether the broker is active but cannot use the log directory that the metadata has for its replica. */
export function isDirectoryOffline(image: MetadataImage, registration: PartitionRegistration, id: NodeId): boolean {
  return isActive(image, id) && !canServe(image, registration, id)
}

/**
 * Assigns the replica of a failed disk to another directory of its broker, where it starts empty. Without a leader,
 * the failed disk may hold the only complete replica, so the result is null.
 */
export function rebuildRecord(
  context: DecisionContext,
  located: LocatedPartition,
  { broker, directory }: { readonly broker: number; readonly directory: Uuid },
): PartitionChangeRecord | null {
  const { image } = context
  const { registration } = located
  const { leader, replicas, isr, directories } = registration
  const id = broker as NodeId
  if (leader === null || isr.includes(id) || !replicas.includes(id)) return null
  if (!isDirectoryOffline(image, registration, id)) return null
  if (!image.brokers.get(id)!.logDirs.includes(directory)) return null
  const decision = {
    ...partitionDecision(context, located),
    directories: directories.with(replicas.indexOf(id), directory),
  }
  const change = removeLostReplica(context, decision, id)
  return change === 'no-other-leader' ? null : change
}

/** Whether every replica is on a broker that is down or on a failed disk. A corrupt replica can still be elected. */
export function hasNoReachableReplica(image: MetadataImage, registration: PartitionRegistration): boolean {
  const isOutOfReach = (id: NodeId): boolean =>
    !isActive(image, id) || (!canServe(image, registration, id) && directoryOf(registration, id) !== LOST_DIRECTORY)
  return registration.leader === null && registration.replicas.every(isOutOfReach)
}

/**
 * Restarts partitions empty on other brokers. The operator's consent covers only the listed partitions, and only while
 * their replicas are out of reach, so it is not stored with the operation.
 */
export function abandonPartitions(
  context: DecisionContext,
  { partitions }: PlacementCommand & { readonly kind: 'abandon' },
): Outcome {
  const { image } = context
  const records = new Map<PartitionRegistration, MetadataRecord[]>()
  for (const { topicId, partition, from, to } of partitions) {
    const topic = image.topics.byId.get(topicId)
    const registration = topic?.partitions[partition]
    // The broker may have returned since the plan was made, or the command is being repeated.
    if (registration?.replicas.join() !== from.join() || !hasNoReachableReplica(image, registration)) continue
    const failure = `Failed to restart ${topic!.name}-${partition} on broker ${to.join(', ')}`
    const staying = from.find((id) => modeOf(image, id) !== 'decommissioning')
    if (staying !== undefined) return rejected(`${failure}: broker ${staying} is not being decommissioned.`)
    const replicas = to as readonly NodeId[]
    const problem = problemOfReplicas(image, replicas)
    if (problem !== null) return rejected(`${failure}: ${problem}`)
    const uncleanLeader = replicas.find((id) => isActive(image, id))
    if (uncleanLeader === undefined) return rejected(`${failure}: it is down. Repeat the command.`)
    const change = decidePartition({
      ...partitionDecision(context, { topic: topic!, registration }),
      isActive: (id) => isActive(image, id),
      assignment: { replicas, adding: [], removing: [] },
      directories: directoriesFor(image, replicas, null),
      uncleanLeader,
    })
    records.set(registration, [...lostSchemasGap(context, topic!.name), change!])
  }
  return accepted([...records.values()].flat())
}
