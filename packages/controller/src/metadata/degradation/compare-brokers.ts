/** The rule that compares the brokers' measurements and names those that are unwell. It has no state. */
import type { BrokerHeartbeatRequest, DegradationCause, NodeId, Symptom } from '@kavka/protocol'
import { SLOW_LOOP_MS, SLOW_SYNC_MS, SUSPECT_STALL_MS } from './thresholds.ts'

export type Vitals = NonNullable<BrokerHeartbeatRequest['vitals']>

/** An outlier is this many times slower than its peers. */
const OUTLIER_RATIO = 5
/** A broker that does this many times the work of its peers is busy and not sick, as during a catch-up. */
const BUSY_RATIO = 1.5
const IDLE_DISK_BYTES_PER_SECOND = 2 * 1024 * 1024
const IDLE_CPU_MS_PER_SECOND = 50
/** A delay of this length is reported even if the peers are no faster. */
const ALWAYS_SLOW_MS = 500

export interface ObservedBroker {
  readonly id: NodeId
  /** The processes of one host share its faults, so they are not each other's peers. */
  readonly host: number
  /** Null if its heartbeat is overdue. */
  readonly vitals: Vitals | null
  /** The time since its last heartbeat. */
  readonly silentMs: number
  readonly isDemoted: boolean
  readonly isController: boolean
}

export interface Finding extends Symptom {
  /** The peers are better, so a demotion would help. */
  readonly isOutlier: boolean
}

export function compareBrokers(brokers: readonly ObservedBroker[], stallMsMin: number): Map<NodeId, Finding> {
  const findings = new Map<NodeId, Finding>()
  for (const { id, host, vitals } of brokers) {
    const peers = brokers.flatMap((other) => (other.host === host ? [] : (other.vitals ?? [])))
    const own = vitals === null ? [] : [...ownFindings(vitals, peers, stallMsMin)]
    const finding = own.find(({ isOutlier }) => isOutlier) ?? own[0]
    if (finding !== undefined) findings.set(id, finding)
  }
  for (const [id, finding] of replicationFindings(brokers, stallMsMin))
    if (findings.get(id)?.isOutlier !== true) findings.set(id, finding)
  return findings
}

function* ownFindings(own: Vitals, peers: readonly Vitals[], stallMsMin: number): Iterable<Finding> {
  const { diskStallMs, diskDelayMs, loopDelayMs, clockOffsetMs, refusedConnections } = own
  const isBusy = (work: 'diskBytesPerSecond' | 'cpuMsPerSecond', idle: number): boolean =>
    own[work] > idle + BUSY_RATIO * Math.max(0, ...peers.map((peer) => peer[work]))
  const usual = (valueOf: (peer: Vitals) => number): number => medianOfMeasured(peers.map(valueOf))
  if (diskStallMs >= stallMsMin) {
    const isAlone = diskStallMs > OUTLIER_RATIO * usual((peer) => Math.max(peer.diskStallMs, peer.diskDelayMs))
    yield found('disk-hung', diskStallMs, isAlone && !isBusy('diskBytesPerSecond', IDLE_DISK_BYTES_PER_SECOND))
  }
  if (clockOffsetMs !== 0) yield found('clock', clockOffsetMs, true)
  // A late event loop also notices its completed syncs late.
  if (diskDelayMs >= Math.max(SLOW_SYNC_MS, OUTLIER_RATIO * loopDelayMs)) {
    const usualMs = usual((peer) => peer.diskDelayMs)
    if (!isBusy('diskBytesPerSecond', IDLE_DISK_BYTES_PER_SECOND)) yield* slow('disk-slow', diskDelayMs, usualMs)
  }
  if (loopDelayMs >= SLOW_LOOP_MS && !isBusy('cpuMsPerSecond', IDLE_CPU_MS_PER_SECOND)) {
    const usualMs = usual((peer) => peer.loopDelayMs)
    yield* slow('event-loop', loopDelayMs, usualMs)
  }
  if (refusedConnections > 0)
    yield found('connections', refusedConnections, usual((peer) => peer.refusedConnections) === 0)
}

function found(cause: DegradationCause, value: number, isOutlier: boolean): Finding {
  return { cause, value, peers: [], isOutlier }
}

function slow(cause: DegradationCause, delayMs: number, usualMs: number): Finding[] {
  const isOutlier = delayMs > OUTLIER_RATIO * usualMs
  return isOutlier || delayMs >= ALWAYS_SLOW_MS ? [found(cause, delayMs, isOutlier)] : []
}

/** Of two values, the worse one counts. Without any, no broker can be an outlier. */
function medianOfMeasured(values: readonly number[]): number {
  const measured = values.filter((value) => value >= 0).toSorted((a, b) => a - b)
  return measured[measured.length >> 1] ?? Infinity
}

interface Stall {
  readonly leader: ObservedBroker
  readonly follower: ObservedBroker
  readonly stallMs: number
}

/** A stalled stream has two ends. The most suspect broker is named, until all stalls are accounted for. */
function* replicationFindings(brokers: readonly ObservedBroker[], stallMsMin: number): Iterable<[NodeId, Finding]> {
  let stalls = [...unexplainedStalls(brokers)]
  while (stalls.some(({ stallMs }) => stallMs >= stallMsMin)) {
    const suspects = brokers.map((broker) => suspect(broker, stalls)).filter(({ peers }) => peers.length > 0)
    const { id, peers, own } = suspects.reduce((a, b) => (outranks(b.rank, a.rank) ? b : a))
    const value = Math.max(...own.map(({ stallMs }) => stallMs))
    // Until the follower's next heartbeat arrives or is overdue, it is not known whether the follower runs.
    const isDecided = own.every(({ follower, stallMs }) => follower.vitals === null || follower.silentMs < stallMs)
    if (value >= stallMsMin && isDecided) yield [id, { cause: 'replication', value, peers, isOutlier: true }]
    stalls = stalls.filter((stall) => !own.includes(stall))
  }
}

function* unexplainedStalls(brokers: readonly ObservedBroker[]): Iterable<Stall> {
  for (const leader of brokers) {
    for (const { brokerId, stallMs } of leader.vitals?.followers ?? []) {
      if (stallMs < SUSPECT_STALL_MS) continue
      const follower = brokers.find(({ id }) => id === brokerId)
      if (follower !== undefined && !waitsForDisk(leader) && !waitsForDisk(follower))
        yield { leader, follower, stallMs }
    }
  }
}

function waitsForDisk({ vitals }: ObservedBroker): boolean {
  return vitals !== null && Math.max(vitals.diskStallMs, vitals.diskDelayMs) >= SUSPECT_STALL_MS
}

function suspect({ id, vitals, isDemoted, isController }: ObservedBroker, stalls: readonly Stall[]) {
  const own = stalls.filter(({ leader, follower }) => leader.id === id || follower.id === id)
  const peers = [...new Set(own.map(({ leader, follower }) => (leader.id === id ? follower : leader).id))]
  const led = own.filter(({ leader }) => leader.id === id).length
  const hasLostAllFollowers = led > 0 && led === vitals?.followers.length
  const isFollower = led < own.length
  const rank = [vitals === null, peers.length, isDemoted, hasLostAllFollowers, isFollower, !isController, id]
  return { id, own, peers: peers.toSorted((a, b) => a - b), rank: rank.map(Number) }
}

function outranks(first: readonly number[], second: readonly number[]): boolean {
  const at = first.findIndex((value, index) => value !== second[index])
  return at >= 0 && first[at]! > second[at]!
}
