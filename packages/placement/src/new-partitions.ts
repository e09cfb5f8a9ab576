/**
 * Replica placement for new partitions, following Kafka's striped placer. A partition's replicas alternate between
 * racks. Leaders are spread evenly over racks and brokers. Fenced brokers are never the first replica and come last in
 * their rack. In addition, followers are shifted in each round, so the partitions of a failed leader move to different
 * brokers. Brokers that share a host count as one broker, and take the host's replicas in rotation.
 */
import { assert } from '@kavka/kernel'
import type { Random, Result } from '@kavka/kernel'
import { failure, success } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { hostOf, withAddedReplicas } from './replica-rule.ts'
import type { BrokerLocation } from './replica-rule.ts'

export interface PlacementBroker extends BrokerLocation {
  readonly id: NodeId
  /** Unfenced and not shutting down. */
  readonly active: boolean
}

export interface PlacementRequest {
  readonly partitionCount: number
  readonly replicationFactor: number
}

interface Rack {
  readonly active: readonly PlacementBroker[]
  readonly fenced: readonly PlacementBroker[]
}

/** Returns one replica list per partition, or an error message if placement is impossible. */
export function placeReplicas(
  brokers: readonly PlacementBroker[],
  { partitionCount, replicationFactor }: PlacementRequest,
  random: Random,
): Result<NodeId[][], string> {
  assert(replicationFactor > 0, 'a replication factor is positive', { replicationFactor })
  const active = brokers.filter((broker) => broker.active).length
  if (active === 0) return failure('All brokers are currently fenced or in controlled shutdown.')
  if (replicationFactor > brokers.length) {
    return failure(
      `The target replication factor of ${replicationFactor} cannot be reached because only ${brokers.length} broker(s) are registered.`,
    )
  }
  const hosts = hostsOf(brokers)
  if (replicationFactor > hosts.length) {
    return failure(
      `The target replication factor of ${replicationFactor} cannot be reached because the ${brokers.length} brokers run on only ${hosts.length} host(s), and the replicas of a partition never share a host.`,
    )
  }
  // Each request starts at the beginning of a random broker order, so every full pass over the brokers gives all
  // brokers the same number of replicas.
  const representatives = hosts.map(([first]) => first!)
  const racks = shuffled(racksOf(representatives, random), random)
  const onHosts = Array.from({ length: partitionCount }, (_, index) => placePartition(racks, index, replicationFactor))
  return success(hosts.length === brokers.length ? onHosts : spreadWithinHosts(onHosts, hosts, random))
}

/** The candidates of each host: its active brokers, or all of them if none is active. */
function hostsOf(brokers: readonly PlacementBroker[]): PlacementBroker[][] {
  const byHost = Map.groupBy(brokers, hostOf)
  return [...byHost.values()].map((all) =>
    all.some(({ active }) => active) ? all.filter(({ active }) => active) : all,
  )
}

/**
 * `assignment` names each host by its first candidate. Leaders and followers rotate in opposite directions, so that
 * both the leader counts and the replica counts are even.
 */
function spreadWithinHosts(
  assignment: readonly NodeId[][],
  hosts: readonly PlacementBroker[][],
  random: Random,
): NodeId[][] {
  const rotations = new Map(hosts.map((all) => [all[0]!.id, { all: shuffled(all, random), leaders: 0, followers: 0 }]))
  return assignment.map((replicas) =>
    replicas.map((first, position) => {
      const host = rotations.get(first)!
      const count = host.all.length
      return host.all.at(position === 0 ? host.leaders++ % count : -1 - (host.followers++ % count))!.id
    }),
  )
}

function racksOf(brokers: readonly PlacementBroker[], random: Random): Rack[] {
  const byRack = Map.groupBy(shuffled(brokers, random), ({ rack }) => rack)
  return [...byRack.values()].map((members) => ({
    active: members.filter((broker) => broker.active),
    fenced: members.filter((broker) => !broker.active),
  }))
}

/** The partition number selects the leader's rack. Each round over the racks uses the next broker of each rack. */
function placePartition(racks: readonly Rack[], partition: number, replicationFactor: number): NodeId[] {
  const leading = racks.filter((rack) => rack.active.length > 0)
  const round = Math.floor(partition / leading.length)
  const leaderRack = racks.indexOf(leading[partition % leading.length]!)
  const candidates: PlacementBroker[] = []
  for (const distance of racks.keys())
    candidates.push(
      ...brokersInOrder(racks[(leaderRack + distance) % racks.length]!, round, distance, replicationFactor),
    )
  return withAddedReplicas([], candidates, replicationFactor).map(({ id }) => id)
}

function brokersInOrder(
  { active, fenced }: Rack,
  round: number,
  distance: number,
  countMax: number,
): PlacementBroker[] {
  return [...rotated(active, round, distance, countMax), ...rotated(fenced, round, distance, countMax)]
}

/**
 * Orders the brokers of a rack round-robin. The brokers after the first one are rotated with each full pass over the
 * rack.
 */
function rotated<T>(brokers: readonly T[], round: number, distance: number, countMax: number): T[] {
  if (brokers.length <= 1) return [...brokers]
  const lap = Math.floor(round / brokers.length)
  const first = round + distance * lap
  const ordered = [brokers[first % brokers.length]!]
  for (let index = 0; ordered.length < Math.min(brokers.length, countMax); index++)
    ordered.push(brokers[(first + 1 + ((lap + index) % (brokers.length - 1))) % brokers.length]!)
  return ordered
}

/** Fisher–Yates shuffle. */
export function shuffled<T>(items: readonly T[], random: Random): T[] {
  const result = [...items]
  for (let i = result.length - 1; i > 0; i--) {
    const j = random.below(i + 1)
    const swapped = result[i]!
    result[i] = result[j]!
    result[j] = swapped
  }
  return result
}
