/**
 * The rule for choosing a partition's next replica. Two replicas never share a host, and the rack with the fewest
 * replicas of the partition comes first. Callers decide only which brokers are candidates and how ties are broken.
 */
import { lowest } from './lowest.ts'

export interface BrokerLocation {
  readonly id: number
  /** Brokers without a rack are treated as one rack. */
  readonly rack: string | null
  /** Brokers of one host (`kavka.processes`) have the same value. Default: `id`. */
  readonly host?: number
}

export function hostOf({ id, host = id }: BrokerLocation): number {
  return host
}

/** Ties go to the lowest `scoreOf`, and then to the first candidate. Returns null if every host has a replica. */
export function nextReplica<Broker extends BrokerLocation>(
  replicas: readonly BrokerLocation[],
  candidates: readonly Broker[],
  scoreOf?: (broker: Broker) => readonly number[],
): Broker | null {
  let fewest = Infinity
  let best: Broker[] = []
  for (const broker of candidates) {
    if (replicas.some((replica) => hostOf(replica) === hostOf(broker))) continue
    const inRack = replicas.reduce((count, { rack }) => count + Number(rack === broker.rack), 0)
    // The controller places thousands of partitions in one tick, so the search ends as early as it can.
    if (inRack === 0 && scoreOf === undefined) return broker
    if (inRack < fewest) best = []
    fewest = Math.min(fewest, inRack)
    if (inRack === fewest) best.push(broker)
  }
  return scoreOf === undefined ? (best[0] ?? null) : lowest(best, scoreOf)
}

/** Keeps the existing replicas, and adds others until there are `count` or no candidate is left. */
export function withAddedReplicas<Broker extends BrokerLocation>(
  existing: readonly Broker[],
  candidates: readonly Broker[],
  count: number,
): Broker[] {
  const replicas = [...existing]
  while (replicas.length < count) {
    const next = nextReplica(replicas, candidates)
    if (next === null) break
    replicas.push(next)
  }
  return replicas
}
