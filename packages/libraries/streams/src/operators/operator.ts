import type { TaskState } from '../state/task-state.ts'
import type { DropReason } from '../types/record.ts'

/**
 * Passes one record to an operator. An update of a table also has the key's `previous` value, or null.
 * Keys and values are never undefined. The task carries the headers, so they pass through every operator.
 */
export type Forward = (key: unknown, value: unknown, timestamp: number, previous?: unknown) => void

/** The final aggregate or an unmatched record of a closed window, with the binary strings that its store has. */
export interface WindowResult {
  readonly store: string
  readonly key: string
  readonly value: string
  readonly timestamp: number
}

/** The records that found a partner when they reached a join, and those that found none. */
export interface JoinCounts {
  matches: number
  misses: number
}

export function countsOf(joins: Map<string, JoinCounts>, join: string): JoinCounts {
  const counts = joins.get(join) ?? { matches: 0, misses: 0 }
  joins.set(join, counts)
  return counts
}

/** How an operator uses event time. It is the `timing` property of the function that creates the operator. */
export type Timing =
  | { readonly kind: 'processor' }
  /** A result can be `delayMs` older than the operator's time. */
  | { readonly kind: 'windowed'; readonly store: string; readonly delayMs: number; readonly graceMs: number }

export function withTiming<Create extends object>(timing: Timing, create: Create): Create {
  return Object.assign(create, { timing })
}

/** The time of a windowed operator. Both methods do a bounded step, and return false if more steps are needed. */
export interface WatermarkFollower {
  readonly store: string
  readonly current: number
  follow(watermark: number, readersWatermark: number): boolean
  /** Returns to following the operator's newest record. */
  unfollow(): boolean
}

export interface Watermarks {
  /** How long the state of a window stays after the watermark has closed it. */
  readonly closedRetentionMs: number
  /** The wall clock at the start of the task's current step. */
  readonly presentMs: number
  isFuture(time: number): boolean
  /** Whether a committed time is so far ahead that it must come from a wrong timestamp. */
  isImplausible(time: number): boolean
  register(store: string, time: WatermarkFollower): { readonly isLimitedToNewest: boolean }
  /** The time of the current record's source partition, for an output of the record with this timestamp. */
  sourceTimeOf(timestamp: number): number
}

/** The task, as its operators see it. */
export interface OperatorContext {
  readonly applicationId: string
  readonly state: TaskState
  /** The highest timestamp of the task's input records, including the current one, or -1. */
  readonly streamTime: number
  /** Java's processor metadata. It is committed with the offsets, and restored before operators are created. */
  readonly metadata: Map<string, number>
  /** Missing in the test driver, which keeps time as Java's driver does. */
  readonly watermarks?: Watermarks | undefined
  dropped(reason: DropReason): void
  /** A result succeeds or fails by itself. Otherwise, a bad one would fail every record that closes its window. */
  emitResult(result: WindowResult, forward: () => void): void
  joinCounts(join: string): JoinCounts
}

/** Creates an operator for one task, after the task's state is restored. */
export type Operator = (context: OperatorContext, forward: Forward) => Forward

export type JoinOperator = (context: OperatorContext, forward: Forward) => { left: Forward; right: Forward }
