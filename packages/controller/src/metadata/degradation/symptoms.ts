/** The symptoms that a broker measures itself, each with the work that can cause it on a healthy host. */
import type { DegradationCause } from '@kavka/protocol'
import type { Vitals } from './observed-broker.ts'
import { SLOW_LOOP_MS, SLOW_SYNC_MS, TICKS_PER_SYNC } from './thresholds.ts'

interface Work {
  of(vitals: Vitals): number
  /** Every healthy host handles this much. */
  readonly light: number
  /** Returns the most work that a peer has shown to be feasible. */
  provenBy(peerWork: number): number
}

export interface Measure {
  readonly cause: DegradationCause
  /** Negative if it is not measured. */
  of(vitals: Vitals): number
  /** The value from which a broker has the symptom. */
  readonly threshold: number
  readonly work: readonly Work[]
}

/** Saturated hosts of equal capacity all reach the same limit, so a peer must be clearly beyond that limit. */
const withHeadroom = (peerWork: number): number => peerWork / 1.5

const DISK_BYTES: Work = {
  of: (vitals) => vitals.work?.diskBytesPerSecond ?? vitals.diskBytesPerSecond,
  light: 1024 * 1024,
  // A disk with a high latency still writes the same bytes as its peers. The factor allows for measurement error.
  provenBy: (peerWork) => 1.2 * peerWork,
}
const DISK_SYNCS: Work = { of: ({ work }) => work?.syncsPerSecond ?? 0, light: 25, provenBy: withHeadroom }
/** An event loop cannot use more than one core. */
const CPU: Work = { of: ({ cpuMsPerSecond }) => Math.min(1_000, cpuMsPerSecond), light: 75, provenBy: withHeadroom }
/** A broker that refuses clients holds as many connections as it can. An unknown limit fails every comparison. */
const CONNECTIONS: Work = { of: ({ work }) => work?.connectionsMax ?? NaN, light: 0, provenBy: withHeadroom }

export const SLOW_DISK: Measure = {
  cause: 'disk-slow',
  of: ({ diskDelayMs, loopDelayMs }) =>
    diskDelayMs < SLOW_SYNC_MS || diskDelayMs >= TICKS_PER_SYNC * loopDelayMs ? diskDelayMs : -1,
  threshold: SLOW_SYNC_MS,
  work: [DISK_BYTES, DISK_SYNCS],
}

export const LATE_LOOP: Measure = {
  cause: 'event-loop',
  of: ({ loopDelayMs }) => loopDelayMs,
  threshold: SLOW_LOOP_MS,
  work: [CPU],
}

export const REFUSED_CLIENTS: Measure = {
  cause: 'connections',
  of: ({ refusedConnections }) => refusedConnections,
  threshold: 1,
  work: [CONNECTIONS],
}

/** Short of a hang, the value is the usual delay, so that a hung disk is also compared with slow ones. */
export function hungDisk(stallMsMin: number): Measure {
  return {
    cause: 'disk-hung',
    of: ({ diskStallMs, diskDelayMs }) => Math.max(diskStallMs, Math.min(diskDelayMs, stallMsMin - 1)),
    threshold: stallMsMin,
    work: [DISK_BYTES],
  }
}

/** The measure of a symptom that can move to another broker with the load. */
export function movableMeasure(cause: DegradationCause): Measure | null {
  return [SLOW_DISK, LATE_LOOP, REFUSED_CLIENTS].find((measure) => measure.cause === cause) ?? null
}

export function hasSymptom(measure: Measure, vitals: Vitals): boolean {
  return measure.of(vitals) >= measure.threshold
}

/** Whether the broker has the symptom, and enough work to be its cause. */
export function isStrained(measure: Measure, vitals: Vitals): boolean {
  return hasSymptom(measure, vitals) && measure.work.some((work) => work.of(vitals) > work.light)
}

export function handlesWorkOf(measure: Measure, peer: Vitals, own: Vitals): boolean {
  // A broker of 0.5.0 reports only one figure for its disks, which must be compared with the same figure.
  const [a, b] =
    own.work && peer.work
      ? [own, peer]
      : [
          { ...own, work: null },
          { ...peer, work: null },
        ]
  return measure.work.every((work) => work.of(a) <= Math.max(work.light, work.provenBy(work.of(b))))
}
