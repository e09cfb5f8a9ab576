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
  if (bytes === null || bytes === undefined) return MISSING
  const power = Math.min(5, Math.floor(Math.log10(Math.max(1, bytes)) / 3))
  const value = bytes / 1000 ** power
  return `${Number(value.toFixed(power > 0 && value < 100 ? 1 : 0))} ${['B', 'kB', 'MB', 'GB', 'TB', 'PB'][power]}`
}

export function formatByteRate(perSecond: Maybe<number>): string {
  return perSecond === null || perSecond === undefined ? MISSING : `${formatBytes(perSecond)}/s`
}

export function formatDuration(ms: Maybe<number>): string {
  if (ms === null || ms === undefined) return MISSING
  if (ms <= 0) return '0 s'
  if (ms < 1000) return `${Math.round(ms)} ms`
  const seconds = ms / 1000
  if (seconds < 120) return `${Number(seconds.toFixed(seconds < 10 ? 1 : 0))} s`
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`
}

export function plural(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`
}

export function formatSeconds(seconds: Maybe<number>): string {
  return seconds === null || seconds === undefined ? MISSING : formatDuration(seconds * 1000)
}

export function formatLag(
  { uncommittedPartitions }: { readonly uncommittedPartitions: number },
  value: number | null,
  format: (value: number | null) => string = formatCount,
): string {
  return `${value !== null && uncommittedPartitions > 0 ? '≥ ' : ''}${format(value)}`
}
