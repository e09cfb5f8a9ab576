/**
 * Implements `auto.offset.reset`, which selects the start position if the committed offset is missing or out of range.
 */
import { parseIsoDuration } from '@kavka/kernel'
import { ClientConfigError } from '../errors.ts'

export const EARLIEST = -2
export const LATEST = -1

/** Returns the timestamp for ListOffsets, or null for `none`. Throws for an invalid value. */
export function resetTimestamp(autoOffsetReset: string, nowMs: number): number | null {
  const word = autoOffsetReset.trim().toLowerCase()
  if (word === 'earliest') return EARLIEST
  if (word === 'latest') return LATEST
  if (word === 'none') return null
  const spanMs = word.startsWith('by_duration:') ? parseIsoDuration(word.slice('by_duration:'.length)) : null
  if (spanMs !== null) return Math.max(0, nowMs - spanMs)
  throw new ClientConfigError(
    `Invalid value ${autoOffsetReset} for configuration auto.offset.reset: Invalid value \`${autoOffsetReset}\` for configuration auto.offset.reset. ` +
      "The value must be either 'earliest', 'latest', 'none' or of the format 'by_duration:<PnDTnHnMn.nS.>'.",
  )
}
