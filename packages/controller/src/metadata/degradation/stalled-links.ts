/** Finds the brokers whose demotion takes the stalled replication streams out of the write path. It has no state. */
import type { NodeId } from '@kavka/protocol'
import type { Finding, ObservedBroker } from './observed-broker.ts'
import { hasSymptom, LATE_LOOP } from './symptoms.ts'
import { SUSPECT_STALL_MS } from './thresholds.ts'

interface Stall {
  readonly leader: ObservedBroker
  readonly follower: ObservedBroker
  readonly stallMs: number
}

interface Suspect {
  readonly broker: ObservedBroker
  /** Never empty. */
  readonly stalls: readonly Stall[]
  /** The other ends of the stalls, in ascending order. */
  readonly peers: readonly NodeId[]
}

export function* replicationFindings(
  brokers: readonly ObservedBroker[],
  stallMsMin: number,
): Iterable<[NodeId, Finding]> {
  let remaining = [...reportedStalls(brokers)].filter(({ leader, follower }) => !isBusy(leader) && !isBusy(follower))
  while (remaining.some(({ stallMs }) => stallMs >= stallMsMin)) {
    const { broker, peers, stalls } = mostIsolated(brokers.flatMap((one) => suspectOf(one, remaining) ?? []))
    const value = Math.max(...stalls.map(({ stallMs }) => stallMs))
    // Until the follower's next heartbeat arrives or is overdue, it is not known whether the follower runs.
    const isDecided = stalls.every(({ follower, stallMs }) => follower.vitals === null || follower.silentMs < stallMs)
    if (value >= stallMsMin && isDecided) yield [broker.id, { cause: 'replication', value, peers, isOutlier: true }]
    remaining = remaining.filter((stall) => !stalls.includes(stall))
  }
}

function* reportedStalls(brokers: readonly ObservedBroker[]): Iterable<Stall> {
  for (const leader of brokers) {
    for (const { brokerId, stallMs } of leader.vitals?.followers ?? []) {
      const follower = stallMs < SUSPECT_STALL_MS ? undefined : brokers.find(({ id }) => id === brokerId)
      if (follower !== undefined) yield { leader, follower, stallMs }
    }
  }
}

/** A stream that waits for a CPU or a disk says nothing about the link. `compareBrokers` judges that resource. */
function isBusy({ vitals }: ObservedBroker): boolean {
  if (vitals === null) return false
  const waitsForDisk = Math.max(vitals.diskStallMs, vitals.diskDelayMs) >= SUSPECT_STALL_MS
  return waitsForDisk || vitals.work?.isSaturated === true || hasSymptom(LATE_LOOP, vitals)
}

function suspectOf(broker: ObservedBroker, all: readonly Stall[]): Suspect | null {
  const stalls = all.filter(({ leader, follower }) => leader === broker || follower === broker)
  const peers = new Set(stalls.map(({ leader, follower }) => (leader === broker ? follower : leader).id))
  return stalls.length === 0 ? null : { broker, stalls, peers: [...peers].toSorted((a, b) => a - b) }
}

/** Returns the broker that has lost the most peers. A broker without heartbeats has lost all of them. */
function mostIsolated(suspects: readonly Suspect[]): Suspect {
  const lostPeers = ({ broker, peers }: Suspect): number => (broker.vitals === null ? Infinity : peers.length)
  const most = Math.max(...suspects.map(lostPeers))
  const ends = suspects.filter((one) => lostPeers(one) === most)
  // Demoting either end of a link helps, so the cheapest is chosen. A demoted controller would cost an election.
  const likely = [ends.filter(reachesNoFollower), ends.filter(isFollower)].find(({ length }) => length > 0) ?? ends
  return (
    ends.find(({ broker }) => broker.isDemoted) ?? likely.findLast(({ broker }) => !broker.isController) ?? likely[0]!
  )
}

/** The port of such a leader may be closed. Otherwise it is known to work, and its follower is the likelier cause. */
function reachesNoFollower({ broker, stalls }: Suspect): boolean {
  const led = stalls.filter(({ leader }) => leader === broker).length
  return led > 0 && led === broker.vitals?.followers.length
}

function isFollower({ broker, stalls }: Suspect): boolean {
  return stalls.some(({ follower }) => follower === broker)
}
