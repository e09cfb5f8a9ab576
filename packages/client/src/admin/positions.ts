/** Positions in partitions: `start`, `end`, `42`, `-10` (the last ten), `@2026-12-20T10:00`, `@-2h`, `@1700000000`. */
import type { TopicPartition } from '@kavka/protocol'
import { parseDate, parseDuration } from '@kavka/kernel'
import { offsetBefore, offsetsBetween } from '@kavka/protocol'
import { OffsetTime } from './list-offsets.ts'
import type { ListedOffset } from './list-offsets.ts'

export type Position =
  | { readonly kind: 'start' | 'end' }
  | { readonly kind: 'offset' | 'last' | 'time'; readonly value: number }

/** Runs ListOffsets for a timestamp or an `OffsetTime`, and returns one offset per partition, with its gaps. */
export type OffsetLookup = (time: number) => Promise<readonly ListedOffset[]>

export interface ResolvedPosition extends TopicPartition {
  readonly start: number
  readonly end: number
  /** Between `start` and `end`. */
  readonly offset: number
  /** The offsets from `offset` to `end`, without gaps. */
  readonly remaining: number
  readonly gaps: ListedOffset['gaps']
}

/** Smaller numbers are seconds; larger ones are milliseconds. */
const SECONDS_MAX = 100_000_000_000

/** Null if the text is not a position. */
export function positionIn(text: string, nowMs: number): Position | null {
  if (text === 'start' || text === 'earliest' || text === 'beginning') return { kind: 'start' }
  if (text === 'end' || text === 'latest') return { kind: 'end' }
  if (/^\d+$/.test(text)) return { kind: 'offset', value: Number(text) }
  if (/^-\d+$/.test(text)) return { kind: 'last', value: -Number(text) }
  const time = text.startsWith('@') ? timeOf(text.slice(1), nowMs) : Number.NaN
  // Negative timestamps have special meanings in ListOffsets.
  return Number.isSafeInteger(time) ? { kind: 'time', value: Math.max(0, time) } : null
}

function timeOf(text: string, nowMs: number): number {
  const agoMs = text.startsWith('-') ? parseDuration(text.slice(1)) : null
  if (agoMs !== null) return Math.floor(nowMs) - agoMs
  if (/^\d+$/.test(text)) return Number(text) < SECONDS_MAX ? Number(text) * 1_000 : Number(text)
  // Date.parse reads `-2` as a day in 2001.
  return /^[^-]/.test(text) && /\d{4}/.test(text) ? parseDate(text) : Number.NaN
}

export async function resolvePosition(
  partitions: readonly TopicPartition[],
  position: Position,
  lookUp: OffsetLookup,
): Promise<readonly ResolvedPosition[]> {
  const [starts, ends, byTime] = await Promise.all([
    lookUp(OffsetTime.EARLIEST),
    lookUp(OffsetTime.LATEST),
    position.kind === 'time' ? lookUp(position.value) : [],
  ])
  return partitions.map(({ topic, partition }, index) => {
    const start = starts[index]!.offset
    const { offset: end, gaps } = ends[index]!
    const offset = Math.min(Math.max(wantedOffset(position, ends[index]!, byTime[index]?.offset ?? -1), start), end)
    return { topic, partition, start, end, offset, gaps, remaining: offsetsBetween(offset, end, gaps) }
  })
}

function wantedOffset(position: Position, { offset: end, gaps }: ListedOffset, byTime: number): number {
  if (!('value' in position)) return position.kind === 'start' ? 0 : end
  if (position.kind === 'offset') return position.value
  if (position.kind === 'last') return offsetBefore(end, position.value, gaps)
  return byTime < 0 ? end : byTime
}
