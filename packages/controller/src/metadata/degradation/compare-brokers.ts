/** Combines the evidence about each broker: its late share and its own meters. It has no state. */
import type { NodeId } from '@kavka/protocol'
import { findStraggler } from './find-straggler.ts'
import type { LateShare } from './late-shares.ts'
import type { Finding, ObservedBroker, Vitals } from './observed-broker.ts'
import { causeOfLateness, hasSymptom, hungDisk, isOverloaded, LATE_LOOP, SLOW_DISK } from './symptoms.ts'
import type { Meter } from './symptoms.ts'
import { LATE_PERCENT, OUTLIER_RATIO } from './thresholds.ts'

/** A delay of this length that work does not explain is reported even if a demotion would not help. */
const REPORTED_DELAY_MS = 500

export function compareBrokers(
  brokers: readonly ObservedBroker[],
  shares: readonly LateShare[],
  stallMsMin: number,
): Map<NodeId, Finding> {
  const findings = new Map<NodeId, Finding>()
  const add = (id: NodeId, finding: Finding | null): void => {
    const first = findings.get(id)
    if (finding !== null && (first === undefined || (first.kind === 'note' && finding.kind !== 'note')))
      findings.set(id, finding)
  }
  // A leader cannot vouch for itself, because its own pauses stop its measurement too.
  const reports = brokers.flatMap(({ id, vitals }) => vitals?.replicas.filter(({ brokerId }) => brokerId !== id) ?? [])
  const keepingUp = new Set(reports.flatMap(({ brokerId, busyPercent }) => (busyPercent >= 50 ? brokerId : [])))
  for (const { brokerId, latePercent } of reports) if (latePercent >= LATE_PERCENT) keepingUp.delete(brokerId)
  for (const { id, host, vitals } of brokers) {
    if (vitals === null) continue
    const peers = brokers.flatMap((other) => (other.host === host ? [] : (other.vitals ?? [])))
    add(id, byMeter(hungDisk(stallMsMin), vitals, peers))
    for (const meter of [SLOW_DISK, LATE_LOOP]) add(id, byMeter(meter, vitals, keepingUp.has(id) ? [] : peers))
    add(id, byConnections(vitals, peers))
    // A wrong clock delays no request, so a demotion would cost a replica and gain nothing.
    if (vitals.clockOffsetMs !== 0)
      add(id, { symptom: { cause: 'clock', value: vitals.clockOffsetMs, peers: [] }, kind: 'note' })
  }
  const straggler = findStraggler(shares, stallMsMin, minorityOf(brokers))
  if (straggler !== null && (straggler[1].kind === 'halted' || !sharesSlowness(straggler[0], brokers, stallMsMin)))
    add(...straggler)
  return findings
}

/** Whether load explains the delays of this broker. On saturated hosts, any of them can fall behind. */
export function sharesSlowness(id: NodeId, brokers: readonly ObservedBroker[], stallMsMin: number): boolean {
  const delayMs = (one?: ObservedBroker): number => causeOfLateness(one?.vitals ?? null, stallMsMin)?.value ?? 0
  const own = brokers.find((one) => one.id === id)
  if (hasQueuedSyncs(own?.vitals ?? null, stallMsMin)) return true
  const peers = brokers.flatMap((one) => (one.id === id ? [] : (one.vitals ?? [])))
  if (hasBusiestDisk(own?.vitals ?? null, peers)) return true
  return brokers.every((one) => one.id === id || 2 * delayMs(one) > delayMs(own))
}

/** The callback of a sync waits for a saturated event loop, so short delays do not prove that the disk is slow. */
function hasQueuedSyncs(vitals: Vitals | null, stallMsMin: number): boolean {
  if (vitals?.work?.isSaturated !== true || hasSymptom(SLOW_DISK, vitals)) return false
  return causeOfLateness(vitals, stallMsMin)?.cause === 'disk-slow' && vitals.diskPauseMs < REPORTED_DELAY_MS
}

/** If most disks have a queue, the one that completes the most syncs has the longest queue without being faulty. */
function hasBusiestDisk(own: Vitals | null, peers: readonly Vitals[]): boolean {
  if (own === null || own.work === null || !isOverloaded(own, [SLOW_DISK])) return false
  const syncsOf = ({ work }: Vitals): number => work?.syncsPerSecond ?? Infinity
  const alike = peers.filter(
    (peer) => OUTLIER_RATIO * peer.diskDelayMs > own.diskDelayMs && syncsOf(peer) <= syncsOf(own),
  )
  return 2 * alike.length > peers.length
}

/** The largest number of hosts that is less than half. */
export function minorityOf(brokers: readonly ObservedBroker[]): number {
  return (new Set(brokers.map(({ host }) => host)).size - 1) >> 1
}

/** A resource that is slow without work is faulty. A demotion helps if most peers are five times faster. */
function byMeter(meter: Meter, own: Vitals, peers: readonly Vitals[]): Finding | null {
  if (!hasSymptom(meter, own) || meter.isBusy(own)) return null
  const symptom = { cause: meter.cause, value: meter.of(own), peers: [] }
  const measured = peers.filter((peer) => meter.of(peer) >= 0)
  const fast = measured.filter((peer) => !hasSymptom(meter, peer) && OUTLIER_RATIO * meter.of(peer) < symptom.value)
  if (2 * fast.length > measured.length) return { symptom, kind: meter.cause === 'disk-hung' ? 'halted' : 'slow' }
  return symptom.value >= REPORTED_DELAY_MS ? { symptom, kind: 'note' } : null
}

/** Rejected clients delay no replica. A demotion helps them only if most peers have a clearly higher limit. */
function byConnections({ refusedConnections: value, work }: Vitals, peers: readonly Vitals[]): Finding | null {
  if (value === 0) return null
  const limit = work?.connectionsMax ?? Infinity
  const roomy = peers.filter((peer) => peer.refusedConnections === 0 && (peer.work?.connectionsMax ?? 0) >= 1.5 * limit)
  return {
    symptom: { cause: 'connections', value, peers: [] },
    kind: 2 * roomy.length > peers.length ? 'slow' : 'note',
  }
}
