import { UNIT_MS } from '@kavka/kernel'
import type { Duration } from '../testing.ts'
import { checkNames } from '../library/known-names.ts'

const units: Readonly<Record<keyof Duration, true>> = {
  days: true,
  hours: true,
  minutes: true,
  seconds: true,
  milliseconds: true,
}

export function durationMs(duration: Duration): number {
  checkNames('clock.advance', duration, units)
  const { days = 0, hours = 0, minutes = 0, seconds = 0, milliseconds = 0 } = duration
  const totalMs = (days * 24 + hours) * UNIT_MS.h + minutes * UNIT_MS.m + seconds * UNIT_MS.s + milliseconds
  if (!(totalMs >= 0)) throw new Error('clock.advance: the duration must be a non-negative number')
  return totalMs
}
