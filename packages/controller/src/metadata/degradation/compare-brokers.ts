/** Combines the evidence about each broker. Only stalls and the late share call for a demotion. It has no state. */
import type { DegradationCause, NodeId } from '@kavka/protocol'
import { findStraggler } from './find-straggler.ts'
import type { LateShare } from './late-shares.ts'
import type { Finding, ObservedBroker, Vitals } from './observed-broker.ts'
import { causeOfLateness, hasSymptom, hungDisk, isOverloaded, isWarmingUp, LATE_LOOP, SLOW_DISK } from './symptoms.ts'
import { OUTLIER_RATIO } from './thresholds.ts'

/** A delay of this length that work does not explain is reported even if the peers have it too. */
const REPORTED_DELAY_MS = 500
/** These shares count as the same work. A slow disk reports its rate under strain, and a fast one its average. */
const SAME_WORK = { cpu: 0.8, disk: 0.5 }
const DISK_RATES = ['diskBytesPerSecond', 'syncsPerSecond'] as const

export function compareBrokers(
  brokers: readonly ObservedBroker[],
  shares: LateShare[],
  stallMsMin: number,
): Map<NodeId, Finding> {
  const findings = new Map<NodeId, Finding>()
  for (const broker of brokers) {
    const finding = broker.vitals && byMeters(broker.vitals, peersOf(broker, brokers), stallMsMin)
    if (finding !== null) findings.set(broker.id, finding)
  }
  const straggler = findStraggler(shares, stallMsMin, minorityOf(brokers))
  if (straggler === null || findings.get(straggler[0].id)?.kind === 'halted') return findings
  const [broker, finding] = straggler
  if (finding.kind === 'halted' || !isLateFromLoad(broker, brokers, stallMsMin)) findings.set(broker.id, finding)
  return findings
}

/**
 * The rule for overload: load explains a broker's lateness unless a peer carries that load with a fifth of the delay.
 * Without such a peer, a demotion would only move the lateness. Only the work of an overloaded resource is compared.
 */
export function isLateFromLoad(broker: ObservedBroker, all: readonly ObservedBroker[], stallMsMin: number): boolean {
  const own = broker.vitals
  if (own === null) return false
  const delayMs = (vitals: Vitals): number => causeOfLateness(vitals, stallMsMin)?.value ?? 0
  const { wasSaturated } = broker
  // The lateness is then a queue of work. The CPU shares of a burst differ by chance, or are not measured yet.
  if (wasSaturated && (delayMs(own) === 0 || isWarmingUp(own))) return true
  // A saturated event loop would do more if it could, so only a peer that does clearly more is stronger.
  const cpuShare = wasSaturated ? 1 / SAME_WORK.cpu : isOverloaded(own, LATE_LOOP) ? SAME_WORK.cpu : 0
  const diskShare = isOverloaded(own, SLOW_DISK) ? SAME_WORK.disk : 0
  const carriesLoad = (peer: Vitals): boolean =>
    peer.cpuMsPerSecond >= cpuShare * own.cpuMsPerSecond &&
    DISK_RATES.every((rate) => peer.work[rate] >= diskShare * own.work[rate])
  return !peersOf(broker, all).some((peer) => OUTLIER_RATIO * delayMs(peer) <= delayMs(own) && carriesLoad(peer))
}

/** The largest number of hosts that is less than half. */
export function minorityOf(brokers: readonly ObservedBroker[]): number {
  return (new Set(brokers.map(({ host }) => host)).size - 1) >> 1
}

function peersOf({ host }: ObservedBroker, brokers: readonly ObservedBroker[]): Vitals[] {
  return brokers.flatMap((other) => (other.host === host ? [] : (other.vitals ?? [])))
}

/** A resource that is slow without work is faulty. That is only reported, unless this broker's disk alone stalls. */
function byMeters(own: Vitals, peers: readonly Vitals[], stallMsMin: number): Finding | null {
  for (const meter of [hungDisk(stallMsMin), SLOW_DISK, LATE_LOOP]) {
    if (!hasSymptom(meter, own) || meter.isBusy(own)) continue
    const [cause, value] = [meter.cause, meter.of(own)]
    const measured = peers.filter((peer) => meter.of(peer) >= 0)
    const fast = measured.filter((peer) => !hasSymptom(meter, peer) && OUTLIER_RATIO * meter.of(peer) < value)
    const isOutlier = 2 * fast.length > measured.length
    if (isOutlier && cause === 'disk-hung') return { symptom: { cause, value, peers: [] }, kind: 'halted' }
    if (isOutlier || value >= REPORTED_DELAY_MS) return note(cause, value)
  }
  return note('connections', own.refusedConnections) ?? note('clock', own.clockOffsetMs)
}

function note(cause: DegradationCause, value: number): Finding | null {
  return value === 0 ? null : { symptom: { cause, value, peers: [] }, kind: 'note' }
}
