import type { ShareStateBatch, ShareStateUpdate } from '../share-state-store.ts'
import { mergeBatches, withoutRanges } from './merge-batches.ts'

/** The immutable progress of a share group in one partition. */
export interface ShareState {
  /** Incremented with each snapshot. */
  readonly snapshotEpoch: number
  readonly stateEpoch: number
  /** The epoch of the last leader that read the state. Earlier leaders are fenced. */
  readonly leaderEpoch: number
  /** -1 if the group has not started. */
  readonly startOffset: number
  /** -1: unknown. */
  readonly deliveryCompleteCount: number
  readonly createdAtMs: number
  readonly writtenAtMs: number
  readonly batches: readonly ShareStateBatch[]
}

export const NO_OFFSET = -1
export const NO_EPOCH = -1
const UNKNOWN_COUNT = -1

/** The leader epoch that marks a deleted state. */
export const ENDED = -2

/**
 * Builds the marker of a deleted state. It keeps the state epoch for a while, to fence late requests of the deleted
 * group.
 */
export function ended(stateEpoch: number, before: ShareState | null, nowMs: number): ShareState {
  return {
    snapshotEpoch: before === null ? 0 : before.snapshotEpoch + 1,
    stateEpoch: Math.max(stateEpoch, before?.stateEpoch ?? NO_EPOCH),
    leaderEpoch: ENDED,
    startOffset: NO_OFFSET,
    deliveryCompleteCount: UNKNOWN_COUNT,
    createdAtMs: nowMs,
    writtenAtMs: nowMs,
    batches: [],
  }
}

type Progress = Pick<ShareState, 'startOffset' | 'deliveryCompleteCount' | 'batches'>

export type ShareStateChange = Omit<ShareStateUpdate, 'stateEpoch'>

/** Drops the state of the offsets in the update, which new records will reuse after a truncation. */
export function withoutLost<State extends Progress>(
  state: State,
  { startOffset, batches }: Pick<ShareStateChange, 'startOffset' | 'batches'>,
): State {
  const start = startOffset === NO_OFFSET ? state.startOffset : startOffset
  return {
    ...state,
    startOffset: start,
    deliveryCompleteCount: UNKNOWN_COUNT,
    batches: withoutRanges(state.batches, batches),
  }
}

/**
 * Keeps the start offset from decreasing, because the state below the start offset is gone. A lower start offset comes
 * from a delayed duplicate, or from a leader whose write timed out but was stored anyway. An update without a delivery
 * complete count comes from a Kafka leader and is applied as Kafka would apply it.
 */
export function withoutGoingBack<Change extends Omit<ShareStateChange, 'leaderEpoch'>>(
  state: Pick<ShareState, 'startOffset' | 'deliveryCompleteCount'>,
  change: Change,
): Change {
  const isOutdated =
    change.startOffset !== NO_OFFSET &&
    change.startOffset < state.startOffset &&
    change.deliveryCompleteCount !== UNKNOWN_COUNT
  return isOutdated
    ? { ...change, startOffset: state.startOffset, deliveryCompleteCount: state.deliveryCompleteCount }
    : change
}

export function changed(
  state: ShareState,
  { leaderEpoch, startOffset, deliveryCompleteCount, batches }: ShareStateChange,
): ShareState {
  const start = startOffset === NO_OFFSET ? state.startOffset : startOffset
  return {
    ...state,
    startOffset: start,
    deliveryCompleteCount,
    leaderEpoch: leaderEpoch === NO_EPOCH ? state.leaderEpoch : leaderEpoch,
    batches:
      batches.length === 0 && start === state.startOffset ? state.batches : mergeBatches(state.batches, batches, start),
  }
}
