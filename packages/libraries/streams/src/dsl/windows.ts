import type * as types from '../types/windows.ts'
import { integerOf, invalid, optionsOf } from './arguments.ts'

export type TimeWindows = types.TimeWindows
export type SessionWindows = types.SessionWindows
export type JoinWindows = types.JoinWindows

export const TimeWindows = {
  /**
   * Tumbling windows, or hopping windows if `advance` is less than `size`. A window accepts records until stream time
   * reaches its end plus `grace`, which defaults to 0. All durations are milliseconds.
   */
  of(size: number, options?: { readonly grace?: number; readonly advance?: number }): TimeWindows {
    const operator = 'TimeWindows.of'
    const { grace = 0, advance = size } = optionsOf(operator, options, ['grace', 'advance'])
    const windows = {
      kind: 'time',
      size: integerOf(operator, 'size', size, 1),
      advance: integerOf(operator, 'advance', advance, 1),
      grace: integerOf(operator, 'grace', grace, 0),
    } as const
    if (windows.advance > size) throw invalid(operator, 'advance', `at most the size ${size}`, advance)
    return Object.freeze(windows)
  },
}

export const SessionWindows = {
  /** A session ends when its key has no record for more than `gap` milliseconds. `grace` defaults to 0. */
  of(gap: number, options?: { readonly grace?: number }): SessionWindows {
    const operator = 'SessionWindows.of'
    const { grace = 0 } = optionsOf(operator, options, ['grace'])
    return Object.freeze({
      kind: 'session',
      gap: integerOf(operator, 'gap', gap, 1),
      grace: integerOf(operator, 'grace', grace, 0),
    })
  },
}

export const JoinWindows = {
  /**
   * Records match if their times differ by at most `difference` milliseconds. `before` and `after` replace it for other
   * records that are earlier or later than this stream's record. `grace` defaults to 0.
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
      grace: integerOf(operator, 'grace', given.grace ?? 0, 0),
    })
  },
}

/** Windows are plain objects, so these two functions check them again. */
export function aggregateWindowsOf(operator: string, windows: unknown): TimeWindows | SessionWindows {
  const given = windows as TimeWindows | SessionWindows | undefined
  if (given?.kind === 'time') return TimeWindows.of(given.size, { grace: given.grace, advance: given.advance })
  if (given?.kind === 'session') return SessionWindows.of(given.gap, { grace: given.grace })
  throw invalid(operator, 'windows', 'the result of TimeWindows.of() or SessionWindows.of()', windows)
}

export function joinWindowsOf(operator: string, windows: unknown): JoinWindows {
  const given = windows as JoinWindows | undefined
  if (given?.kind === 'join') return JoinWindows.of(0, { grace: given.grace, before: given.before, after: given.after })
  throw invalid(operator, 'windows', 'the result of JoinWindows.of()', windows)
}
