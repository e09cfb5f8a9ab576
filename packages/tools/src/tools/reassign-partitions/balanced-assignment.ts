import { planBrokerMoves, planned } from '@kavka/placement'

export interface UsableBroker {
  readonly id: number
  readonly rack: string | null
}

interface Assigned {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
}

/**
 * Moves the partitions to the usable brokers and evens out their replicas and leaders over all topics together, with
 * as few moves as possible. Each partition spans as many racks as possible. `hosts` groups the brokers
 * that must not hold replicas of the same partition.
 */
export function balancedAssignment(
  usable: readonly UsableBroker[],
  current: readonly Assigned[],
  hosts: readonly (readonly number[])[],
): Assigned[] {
  const tooHigh = current.find(({ replicas }) => replicas.length > usable.length)
  if (tooHigh !== undefined) {
    throw new Error(
      `The target replication factor of ${tooHigh.replicas.length} cannot be reached because only ${usable.length} broker(s) are registered ` +
        'or some brokers have all their log directories cordoned.',
    )
  }
  const others = new Set(
    current.flatMap(({ replicas }) => replicas).filter((id) => !usable.some((one) => one.id === id)),
  )
  const hostOf = (id: number): number => hosts.find((ids) => ids.includes(id))?.[0] ?? id
  const hostCount = new Set(usable.map(({ id }) => hostOf(id))).size
  // Hosts are only inferred. If they make the assignment impossible, the controller decides when it is executed.
  const usesHosts = current.every(({ replicas }) => replicas.length <= hostCount)
  const brokers = [
    ...usable.map((one) => ({ ...one, role: 'target' }) as const),
    ...[...others].map((id) => ({ id, rack: null, role: 'evicted' }) as const),
  ].map((one) => ({ ...one, host: usesHosts ? hostOf(one.id) : one.id }))
  const partitions = current.map((one) => ({
    ...one,
    replicationFactor: one.replicas.length,
    sizeBytes: 0,
    outOfSync: [],
    isPinned: false,
  }))
  const { moves } = planned(planBrokerMoves({ brokers, partitions, scope: 'balance', mayLoseRacks: true }))
  const targets = new Map(moves.map(({ topic, partition, to }) => [`${topic}-${partition}`, to]))
  return current.map(({ topic, partition, replicas }) => ({
    topic,
    partition,
    replicas: targets.get(`${topic}-${partition}`) ?? replicas,
  }))
}
