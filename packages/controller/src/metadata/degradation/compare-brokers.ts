/**
 * The rule that tells a sick broker from a busy one. It has no state.
 *
 *   A broker is demoted only if other hosts do as much work five times faster, and outnumber the slow ones.
 *
 * A fast peer with less work proves nothing, so it does not count.
 */
import type { DegradationCause, NodeId } from '@kavka/protocol'
import type { Finding, ObservedBroker, Vitals } from './observed-broker.ts'
import { replicationFindings } from './stalled-links.ts'
import { handlesWorkOf, hasSymptom, hungDisk, isStrained, LATE_LOOP, REFUSED_CLIENTS, SLOW_DISK } from './symptoms.ts'
import type { Measure } from './symptoms.ts'

const OUTLIER_RATIO = 5
/** A delay of this length that work does not explain is reported even if a demotion would not help. */
const REPORTED_DELAY_MS = 500

/** `followsLoad` is true if a demotion has already shown that the peers do no better. */
export function compareBrokers(
  brokers: readonly ObservedBroker[],
  stallMsMin: number,
  followsLoad: (cause: DegradationCause, broker: ObservedBroker) => boolean,
): Map<NodeId, Finding> {
  const measures = [hungDisk(stallMsMin), SLOW_DISK, LATE_LOOP, REFUSED_CLIENTS]
  const findings = new Map<NodeId, Finding>()
  const add = (id: NodeId, finding: Finding | null): void => {
    const first = findings.get(id)
    if (finding !== null && (first === undefined || (finding.isOutlier && !first.isOutlier))) findings.set(id, finding)
  }
  for (const broker of brokers) {
    const { id, host, vitals } = broker
    if (vitals === null) continue
    const peers = brokers.flatMap((other) => (other.host === host ? [] : (other.vitals ?? [])))
    for (const measure of measures) add(id, compare(measure, vitals, followsLoad(measure.cause, broker) ? [] : peers))
    // A wrong clock delays no request, so a demotion would cost a replica and gain nothing.
    if (vitals.clockOffsetMs !== 0)
      add(id, { cause: 'clock', value: vitals.clockOffsetMs, peers: [], isOutlier: false })
  }
  for (const [id, finding] of replicationFindings(brokers, stallMsMin)) add(id, finding)
  return findings
}

function compare(measure: Measure, own: Vitals, peers: readonly Vitals[]): Finding | null {
  if (!hasSymptom(measure, own)) return null
  const value = measure.of(own)
  const measured = peers.filter((peer) => measure.of(peer) >= 0)
  const fast = measured.filter((peer) => !hasSymptom(measure, peer) && OUTLIER_RATIO * measure.of(peer) < value)
  const better = fast.filter((peer) => handlesWorkOf(measure, peer, own))
  const isOutlier = better.length > measured.length - fast.length
  // A broker whose work explains its delay reports itself as overloaded instead.
  const pointsAtHost = better.length > 0 || !isStrained(measure, own)
  const isReported = isOutlier || measure === REFUSED_CLIENTS || (pointsAtHost && value >= REPORTED_DELAY_MS)
  return isReported ? { cause: measure.cause, value, peers: [], isOutlier } : null
}
