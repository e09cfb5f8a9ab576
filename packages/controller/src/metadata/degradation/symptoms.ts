/** What a broker's own meters show. */
import type { DegradationCause, Symptom } from '@kavka/protocol'
import type { Vitals } from './observed-broker.ts'
import { LATE_MS, SLOW_SYNC_MS, TICKS_PER_SYNC } from './thresholds.ts'

export interface Meter {
  readonly cause: DegradationCause
  /** Negative if it is not measured. */
  of(vitals: Vitals): number
  /** The value from which a broker has the symptom. */
  readonly threshold: number
  /** Whether the resource has real work. A slow resource with work is overloaded, and one without work is faulty. */
  isBusy(vitals: Vitals): boolean
}

const movesBytes = (vitals: Vitals): boolean => vitals.diskBytesPerSecond > 1024 * 1024

export const SLOW_DISK: Meter = {
  cause: 'disk-slow',
  of: ({ diskDelayMs, loopDelayMs }) =>
    diskDelayMs < SLOW_SYNC_MS || diskDelayMs >= TICKS_PER_SYNC * loopDelayMs ? diskDelayMs : -1,
  threshold: SLOW_SYNC_MS,
  isBusy: (vitals) => movesBytes(vitals) || vitals.work.syncsPerSecond > 25,
}

export const LATE_LOOP: Meter = {
  cause: 'event-loop',
  of: ({ loopDelayMs }) => loopDelayMs,
  threshold: LATE_MS,
  isBusy: ({ cpuMsPerSecond }) => cpuMsPerSecond > 75,
}

/** Short of a hang, the value is the usual delay, so that a hung disk is also compared with slow ones. */
export function hungDisk(stallMsMin: number): Meter {
  const of = ({ diskStallMs, diskDelayMs }: Vitals) => Math.max(diskStallMs, Math.min(diskDelayMs, stallMsMin - 1))
  return { cause: 'disk-hung', of, threshold: stallMsMin, isBusy: movesBytes }
}

export function hasSymptom(meter: Meter, vitals: Vitals): boolean {
  return meter.of(vitals) >= meter.threshold
}

export function isOverloaded(vitals: Vitals, meter: Meter): boolean {
  return hasSymptom(meter, vitals) && meter.isBusy(vitals)
}

/** A new process does not report the delay and the work of its event loop yet. */
export function isWarmingUp(vitals: Vitals): boolean {
  return LATE_LOOP.of(vitals) < 0
}

/** A starved event loop is saturated too, but without work. */
export function isSaturatedByWork(vitals: Vitals): boolean {
  return vitals.work.isSaturated && (isWarmingUp(vitals) || LATE_LOOP.isBusy(vitals))
}

/** Names the resource that makes a broker late. Null if its meters show nothing. */
export function causeOfLateness(vitals: Vitals | null, stallMsMin: number): Symptom | null {
  if (vitals === null) return null
  const { diskStallMs, diskPauseMs, loopPauseMs } = vitals
  if (diskStallMs >= stallMsMin) return { cause: 'disk-hung', value: diskStallMs, peers: [] }
  if (diskPauseMs > 2 * loopPauseMs) return { cause: 'disk-slow', value: diskPauseMs, peers: [] }
  return loopPauseMs > 0 ? { cause: 'event-loop', value: loopPauseMs, peers: [] } : null
}
