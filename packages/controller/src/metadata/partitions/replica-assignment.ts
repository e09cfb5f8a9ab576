/** Manual and automatic replica assignment for new partitions, and the records that create them. */
import { failure, success } from '@kavka/kernel'
import type { Random, Result } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, PartitionEpoch, Uuid } from '@kavka/protocol'
import { isBrokerCordoned } from '../cordons.ts'
import type { ApiError, DecisionContext } from '../decision.ts'
import { apiError } from '../decision.ts'
import { directoriesFor, UNASSIGNED_DIRECTORY } from '../directories.ts'
import { hostCount, hostOf } from '../hosts.ts'
import type { MetadataImage } from '../image.ts'
import { isActive, isOnFullDisk } from './partition-changes.ts'
import type { PlacementBroker, PlacementRequest } from '@kavka/placement'
import { placeReplicas, shuffled, withAddedReplicas } from '@kavka/placement'
import { modeOf } from '../placement-part.ts'
import type { PartitionRecord } from '../records.ts'
import { isAvoided } from '../degradation-part.ts'

export type Replicas = readonly NodeId[]

function locatedBroker(image: MetadataImage, id: NodeId): PlacementBroker {
  return { id, rack: image.brokers.get(id)?.rack ?? null, host: hostOf(image, id), active: isActive(image, id) }
}

/** The brokers that accept new replicas. A broker in maintenance counts as active only if no other broker is. */
function placeableBrokers(image: MetadataImage): readonly PlacementBroker[] {
  const available = [...image.brokers.keys()]
    .filter((id) => !isBrokerCordoned(image, id) && modeOf(image, id) !== 'decommissioning')
    .map((id) => locatedBroker(image, id))
  const inService = available.map((one) => ({ ...one, active: one.active && modeOf(image, one.id) !== 'maintenance' }))
  return inService.some(({ active }) => active) ? inService : available
}

/**
 * Adds replicas to a partition until it has `count`, as far as brokers are available. `random` spreads the choices for
 * many partitions. Fenced brokers come last.
 */
export function grownReplicas(
  image: MetadataImage,
  replicas: readonly number[],
  count: number,
  { random }: { readonly random?: Random },
): NodeId[] {
  const brokers = placeableBrokers(image)
  const candidates = (random === undefined ? brokers : shuffled(brokers, random)).toSorted(
    (one, other) => Number(other.active) - Number(one.active),
  )
  const existing = replicas.map((id) => locatedBroker(image, id as NodeId))
  return withAddedReplicas(existing, candidates, count).map(({ id }) => id)
}

/** The highest replication factor that a new topic can have. Brokers that are down count. */
export function placeableHostCount(image: MetadataImage): number {
  return hostCount(
    image,
    placeableBrokers(image).map(({ id }) => id),
  )
}

/** Assigns replicas automatically. */
export function placed(context: DecisionContext, request: PlacementRequest): Result<readonly Replicas[], ApiError> {
  const { image, random } = context
  const brokers = placeableBrokers(image)
  const replicas = placeReplicas(withRoom(context, brokers, request), request, random)
  if (replicas.ok) return replicas
  const { replicationFactor } = request
  const cordoned = [...image.brokers.keys()].filter((id) => isBrokerCordoned(image, id))
  const reason =
    cordoned.length > 0 && replicationFactor > brokers.length
      ? `The target replication factor of ${replicationFactor} cannot be reached because only ${brokers.length} broker(s) accept new replicas. Broker(s) ${cordoned.join(', ')} have all their log directories cordoned (cordoned.log.dirs).`
      : replicas.error
  const leaving = [...image.brokers.keys()].filter((id) => modeOf(image, id) === 'decommissioning')
  const note = leaving.length === 0 ? '' : ` Broker(s) ${leaving.join(', ')} are being decommissioned and do not count.`
  const message = `Unable to replicate the partition ${replicationFactor} time(s): ${reason}${note}`
  return failure(apiError(ErrorCode.INVALID_REPLICATION_FACTOR, message))
}

/** Leaves out the brokers whose disks are nearly full, unless that costs a partition an active replica or a rack. */
function withRoom(
  { isNearlyFull }: DecisionContext,
  brokers: readonly PlacementBroker[],
  { replicationFactor }: PlacementRequest,
): readonly PlacementBroker[] {
  const roomy = brokers.filter(({ id }) => isNearlyFull?.(id) !== true)
  const spreadOf = (among: readonly PlacementBroker[]): string => {
    const active = among.filter((one) => one.active)
    return [among, active]
      .flatMap((some) => [some.map(({ id, host }) => host ?? id), some.map(({ rack }) => rack)])
      .map((places) => Math.min(new Set<unknown>(places).size, replicationFactor))
      .join()
  }
  return spreadOf(roomy) === spreadOf(brokers) ? roomy : brokers
}

/** Validates a manual assignment: one replica list per partition, starting at `firstPartition`. */
export function assignedManually(
  { image }: DecisionContext,
  assignments: readonly (readonly number[])[],
  firstPartition: number,
  replicationFactor: number,
): Result<readonly Replicas[], ApiError> {
  for (const [i, replicas] of assignments.entries()) {
    const problem = problemOfAssignment(replicas, firstPartition + i)
    if (problem !== null) return failure(apiError(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem))
  }
  return success(assignments as readonly Replicas[])

  function problemOfAssignment(replicas: readonly number[], partition: number): string | null {
    const problem = problemOfReplicas(image, replicas)
    if (problem !== null) return problem
    if (replicas.length !== replicationFactor) {
      return (
        `The manual partition assignment includes a partition with ${replicas.length} replica(s), ` +
        `but this is not consistent with previous partitions, which have ${replicationFactor} replica(s).`
      )
    }
    if (replicas.some((id) => isActive(image, id as NodeId))) return null
    return (
      'All brokers specified in the manual partition assignment for ' +
      `partition ${partition} are fenced or in controlled shutdown.`
    )
  }
}

/**
 * Returns an error message if the replica list is invalid, otherwise null. As in Kafka, a cordon restricts only
 * automatic placement. A broker that is being decommissioned may keep an `existing` replica.
 */
export function problemOfReplicas(
  image: MetadataImage,
  replicas: readonly number[],
  existing: readonly number[] = [],
): string | null {
  if (replicas.length === 0) return 'The manual partition assignment includes an empty replica list.'
  if (new Set(replicas).size !== replicas.length) {
    return `The manual partition assignment includes a broker more than once: ${replicas.join(', ')}.`
  }
  const unregistered = replicas.find((id) => !image.brokers.has(id as NodeId))
  if (unregistered !== undefined)
    return `The manual partition assignment includes broker ${unregistered}, but no such broker is registered.`
  const leaving = replicas.find((id) => !existing.includes(id) && modeOf(image, id) === 'decommissioning')
  if (leaving !== undefined)
    return `The manual partition assignment includes broker ${leaving}, but it is being decommissioned.`
  return problemOfHosts(image, replicas, existing)
}

/** Existing replicas may keep sharing a host, so that such a partition can still be reordered or moved in steps. */
function problemOfHosts(image: MetadataImage, replicas: readonly number[], existing: readonly number[]): string | null {
  const hosts = replicas.map((id) => hostOf(image, id))
  for (const [i, id] of replicas.entries()) {
    const other = existing.includes(id) ? undefined : replicas.find((_, j) => j !== i && hosts[j] === hosts[i])
    if (other !== undefined)
      return `The manual partition assignment includes brokers ${id} and ${other}, which run on the same host. Choose at most one broker of each host.`
  }
  return null
}

/**
 * The initial state of a partition. The active replicas form the ISR, and the first suitable one leads. A full
 * broker is left out if possible, because it does not create the log until it has space.
 */
export function newPartition(
  context: DecisionContext,
  topicId: Uuid,
  partition: number,
  replicas: Replicas,
): PartitionRecord {
  const { image, reachability } = context
  const active = replicas.filter((id) => isActive(image, id))
  const writable = active.filter((id) => !isOnFullDisk(context, id, UNASSIGNED_DIRECTORY))
  const isr = writable.length > 0 ? writable : active
  const reachable = isr.filter((id) => reachability?.isHeld(image, id, isr) !== true)
  const candidates = reachable.length > 0 ? reachable : isr
  return {
    kind: 'partition',
    topicId,
    partition,
    replicas,
    directories: directoriesFor(image, replicas, null),
    isr,
    elr: [],
    lastKnownElr: [],
    addingReplicas: [],
    removingReplicas: [],
    leader: candidates.find((id) => !isAvoided(image, id)) ?? candidates[0] ?? null,
    leaderRecovery: 'recovered',
    leaderEpoch: 0 as LeaderEpoch,
    partitionEpoch: 0 as PartitionEpoch,
  }
}
