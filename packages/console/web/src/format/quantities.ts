import * as units from '@kavka/kernel/units'

const MISSING = '–'
const exact = new Intl.NumberFormat('en-US')
const compact = new Intl.NumberFormat('en-US', { notation: 'compact', maximumSignificantDigits: 3 })

type Maybe<T> = T | null | undefined

/** Accepts decimal strings, which keep 64-bit values exact. */
export function formatCount(value: Maybe<number | string>): string {
  if (value === null || value === undefined) return MISSING
  return exact.format(typeof value === 'string' ? BigInt(value) : value)
}

export function formatCompact(value: Maybe<number>): string {
  if (value === null || value === undefined) return MISSING
  return compact.format(value < 100 ? Math.round(value * 10) / 10 : value)
}

export function formatRate(perSecond: Maybe<number>): string {
  return perSecond === null || perSecond === undefined ? MISSING : `${formatCompact(perSecond)}/s`
}

export function formatBytes(bytes: Maybe<number>): string {
  return bytes === null || bytes === undefined ? MISSING : units.formatBytes(bytes)
}

export function formatByteRate(perSecond: Maybe<number>): string {
  return perSecond === null || perSecond === undefined ? MISSING : `${formatBytes(perSecond)}/s`
}

export function formatDuration(ms: Maybe<number>): string {
  return ms === null || ms === undefined ? MISSING : units.formatDuration(ms)
}

export function plural(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`
}

export function formatSeconds(seconds: Maybe<number>): string {
  return seconds === null || seconds === undefined ? MISSING : formatDuration(seconds * 1000)
}

/** A group without topics has no lag. A lower bound of 0 says nothing about the lag. */
export function formatLag(
  { uncommittedPartitions, topics }: { readonly uncommittedPartitions: number; readonly topics?: readonly string[] },
  value: number | null,
  format: (value: number | null) => string = formatCount,
): string {
  if (topics?.length === 0) return MISSING
  if (value === null || (value === 0 && uncommittedPartitions > 0)) return 'Unknown'
  return `${uncommittedPartitions > 0 ? '≥ ' : ''}${format(value)}`
}

export function formatTopicLag({
  lag,
  isLagUnknown,
}: {
  readonly lag: number | null
  readonly isLagUnknown: boolean
}): string {
  return isLagUnknown ? 'Unknown' : formatCount(lag)
}
