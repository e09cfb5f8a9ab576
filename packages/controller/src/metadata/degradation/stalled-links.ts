/** Finds the brokers whose demotion takes the stalled replication streams out of the write path. It has no state. */
import type { NodeId } from '@kavka/protocol'
import type { Finding, ObservedBroker } from './observed-broker.ts'
import { hasSymptom, LATE_LOOP } from './symptoms.ts'
import { SUSPECT_STALL_MS } from './thresholds.ts'

interface Stall {
  readonly leader: ObservedBroker
  readonly follower: ObservedBroker
  readonly stallMs: number
  readonly reporter: 'leader' | 'follower'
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
  remaining.push(...stallsOfUnreachableLeaders(brokers))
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
      if (follower !== undefined) yield { leader, follower, stallMs, reporter: 'leader' }
    }
  }
}

/**
 * A leader behind a closed port receives no records, so it notices no stall. Its followers report it instead. If one of
 * them still reaches it, clients can too, and their first write reveals any broken link.
 */
function stallsOfUnreachableLeaders(brokers: readonly ObservedBroker[]): Stall[] {
  const reports = brokers.flatMap((follower) => (follower.vitals?.leaders ?? []).map((one) => ({ ...one, follower })))
  const reached = new Set(reports.filter(({ stallMs }) => stallMs < SUSPECT_STALL_MS).map(({ brokerId }) => brokerId))
  return reports.flatMap(({ brokerId, follower, stallMs }): Stall[] => {
    const leader = reached.has(brokerId) ? undefined : brokers.find(({ id }) => id === brokerId)
    if (leader === undefined || isBusy(leader)) return []
    // A leader whose heartbeats stopped with its streams cannot give up its lease, so only fencing helps. A controller
    // that became active during the stall may just not have received one yet.
    const mayBeRunning = leader.vitals !== null || leader.silentMs < stallMs
    return mayBeRunning ? [{ leader, follower, stallMs, reporter: 'follower' }] : []
  })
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
  const demoted = ends.find(({ broker }) => broker.isDemoted)
  if (demoted !== undefined) return demoted
  const likely = likelyCauses(ends)
  return likely.findLast(({ broker }) => !broker.isController) ?? likely[0]!
}

function likelyCauses(ends: readonly Suspect[]): readonly Suspect[] {
  if (ends.some(reachesNoFollower)) return ends.filter(reachesNoFollower)
  return ends.some(isFollower) ? ends.filter(isFollower) : ends
}

/** The port of such a leader may be closed. Otherwise it is known to work, and its follower is the likelier cause. */
function reachesNoFollower({ broker, stalls }: Suspect): boolean {
  const led = stalls.filter(({ leader }) => leader === broker)
  if (led.some(({ reporter }) => reporter === 'follower')) return true
  return led.length > 0 && led.length === broker.vitals?.followers.length
}

function isFollower({ broker, stalls }: Suspect): boolean {
  return stalls.some(({ follower }) => follower === broker)
}
