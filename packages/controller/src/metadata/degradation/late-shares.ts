/** Turns the brokers' reports into the late share of each replication link. It has no state. */
import type { ObservedBroker } from './observed-broker.ts'
import { causeOfLateness, hasSymptom, LATE_LOOP } from './symptoms.ts'
import { SUSPECT_STALL_MS } from './thresholds.ts'

export interface LateShare {
  readonly leader: ObservedBroker
  /** A follower, or the leader itself. */
  readonly replica: ObservedBroker
  /** The end that is the likelier cause. */
  readonly suspect: ObservedBroker
  /** The suspect, and also the other end if the meters of the suspect show nothing. */
  readonly causes: readonly ObservedBroker[]
  readonly latePercent: number
  /** Positive if the link has stalled, which counts as being late all the time. */
  readonly stallMs: number
}

export function* lateShares(brokers: readonly ObservedBroker[], stallMsMin: number): Iterable<LateShare> {
  const byId = new Map<number, ObservedBroker>(brokers.map((broker) => [broker.id, broker]))
  const pings = brokers.flatMap(({ vitals }) => vitals?.leaders ?? [])
  const reached = new Set(pings.flatMap(({ brokerId, stallMs }) => (stallMs < SUSPECT_STALL_MS ? brokerId : [])))
  const explained = new Set(brokers.filter(({ vitals }) => causeOfLateness(vitals, stallMsMin) !== null))
  const share = (link: Omit<LateShare, 'causes'>): LateShare => {
    const { leader, replica, suspect } = link
    // A follower that does not report to the controller either says nothing about its leader.
    const isSilentFollower = suspect === replica && replica.vitals === null
    const isClear = explained.has(suspect) || isSilentFollower || leader === replica
    return { ...link, causes: isClear ? [suspect] : [leader, replica] }
  }
  for (const reporter of brokers) {
    const { replicas = [], followers = [], leaders = [] } = reporter.vitals ?? {}
    for (const { brokerId, latePercent, isAlwaysLate } of replicas) {
      const replica = byId.get(brokerId)
      // A follower that is always late without a cause is distant. A proxy can hide that from the probes.
      if (replica === undefined || (isAlwaysLate && !explained.has(replica))) continue
      // A broker that copies a backlog gets more bytes than its peers, so only its stalls count.
      if (latePercent > 0 && replica.vitals?.isCatchingUp !== true)
        yield share({ leader: reporter, replica, suspect: replica, latePercent, stallMs: 0 })
    }
    for (const { brokerId, stallMs } of followers) {
      const replica = stallMs < SUSPECT_STALL_MS ? undefined : byId.get(brokerId)
      if (replica !== undefined && !isBusy(reporter) && !isBusy(replica))
        yield share({ leader: reporter, replica, suspect: replica, latePercent: 100, stallMs })
    }
    // A leader behind a closed port receives no records, so only its followers notice. If its heartbeats stopped with
    // its streams, it cannot give up its lease, and only fencing helps.
    for (const { brokerId, stallMs } of leaders) {
      const leader = reached.has(brokerId) ? undefined : byId.get(brokerId)
      if (leader !== undefined && !isBusy(leader) && (leader.vitals !== null || leader.silentMs < stallMs))
        yield share({ leader, replica: reporter, suspect: leader, latePercent: 100, stallMs })
    }
  }
}

/** A stream that waits for a CPU or a disk says nothing about the link. */
function isBusy({ vitals }: ObservedBroker): boolean {
  if (vitals === null) return false
  const waitsForDisk = Math.max(vitals.diskStallMs, vitals.diskDelayMs, vitals.diskPauseMs) >= SUSPECT_STALL_MS
  return waitsForDisk || vitals.work.isSaturated || hasSymptom(LATE_LOOP, vitals)
}
