import { DEFAULT_GRACE_MS } from '../operators/windowed/default-grace.ts'
import type * as types from '../types/windows.ts'
import { integerOf, invalid, optionsOf } from './arguments.ts'

export type TimeWindows = types.TimeWindows
export type SessionWindows = types.SessionWindows
export type JoinWindows = types.JoinWindows

export const TimeWindows = {
  /**
   * Tumbling windows, or hopping windows if `advance` is less than `size`. A window accepts records until stream time
   * reaches its end plus `grace`. Without `grace`, a final result waits for 90 s, and an updating result accepts
   * records for as long as its window is stored. All durations are milliseconds.
   */
  of(size: number, options?: { readonly grace?: number; readonly advance?: number }): TimeWindows {
    const operator = 'TimeWindows.of'
    const { grace, advance = size } = optionsOf(operator, options, ['grace', 'advance'])
    const windows = {
      kind: 'time',
      size: integerOf(operator, 'size', size, 1),
      advance: integerOf(operator, 'advance', advance, 1),
      ...graceOf(operator, grace),
    } as const
    if (windows.advance > size) throw invalid(operator, 'advance', `at most the size ${size}`, advance)
    return Object.freeze(windows)
  },
}

export const SessionWindows = {
  /** A session ends when its key has no record for more than `gap` milliseconds. `grace` is as in `TimeWindows`. */
  of(gap: number, options?: { readonly grace?: number }): SessionWindows {
    const operator = 'SessionWindows.of'
    const { grace } = optionsOf(operator, options, ['grace'])
    return Object.freeze({ kind: 'session', gap: integerOf(operator, 'gap', gap, 1), ...graceOf(operator, grace) })
  },
}

export const JoinWindows = {
  /**
   * Records match if their times differ by at most `difference` milliseconds. `before` and `after` replace it for other
   * records that are earlier or later than this stream's record. `grace` is as in `TimeWindows`.
   */
  of(
    difference: number,
    options?: { readonly grace?: number; readonly before?: number; readonly after?: number },
  ): JoinWindows {
    const operator = 'JoinWindows.of'
    integerOf(operator, 'difference', difference, 0)
    const given = optionsOf(operator, options, ['grace', 'before', 'after'])
    return Object.freeze({
      kind: 'join',
      before: integerOf(operator, 'before', given.before ?? difference, 0),
      after: integerOf(operator, 'after', given.after ?? difference, 0),
      ...graceOf(operator, given.grace ?? undefined),
    })
  },
}

function graceOf(operator: string, grace: unknown): Pick<TimeWindows, 'grace' | 'hasDefaultGrace'> {
  if (grace === undefined) return { grace: DEFAULT_GRACE_MS, hasDefaultGrace: true }
  return { grace: integerOf(operator, 'grace', grace, 0) }
}

function graceOptionOf({ grace, hasDefaultGrace }: TimeWindows | SessionWindows | JoinWindows): { grace?: number } {
  return hasDefaultGrace === true && grace === DEFAULT_GRACE_MS ? {} : { grace }
}

/** Windows are plain objects, so these two functions check them again. */
export function aggregateWindowsOf(operator: string, windows: unknown): TimeWindows | SessionWindows {
  const given = windows as TimeWindows | SessionWindows | undefined
  if (given?.kind === 'time') return TimeWindows.of(given.size, { ...graceOptionOf(given), advance: given.advance })
  if (given?.kind === 'session') return SessionWindows.of(given.gap, graceOptionOf(given))
  throw invalid(operator, 'windows', 'the result of TimeWindows.of() or SessionWindows.of()', windows)
}

export function joinWindowsOf(operator: string, windows: unknown): JoinWindows {
  const given = windows as JoinWindows | undefined
  if (given?.kind === 'join')
    return JoinWindows.of(0, { ...graceOptionOf(given), before: given.before, after: given.after })
  throw invalid(operator, 'windows', 'the result of JoinWindows.of()', windows)
}
