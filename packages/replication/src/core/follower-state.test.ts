import { ErrorCode, leaderEpoch, nodeId, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { LeaderPartitionFrame } from '../ports.ts'
import { encodeBatch } from '../testing/simulation/model-batch.ts'
import { isUnverifiable, validatePosition, truncationPoint } from './divergence.ts'
import { FollowerState } from './follower-state.ts'
import type { FollowerLog } from './follower-state.ts'

/** A log described only by its `[epoch, startOffset]` entries. */
function log(epochs: readonly (readonly [number, number])[], end: number, start = 0, highWatermark = 0): FollowerLog {
  return {
    logStartOffset: start,
    logEndOffset: end,
    highWatermark,
    latestEpoch: epochs.at(-1)?.[0] ?? null,
    endOffsetForEpoch: (epoch) => {
      if (epoch > (epochs.at(-1)?.[0] ?? -1)) return null
      const next = epochs.findIndex(([other]) => other > epoch)
      if (next === 0) return { epoch, endOffset: epochs[0]![1] } as never
      const known = next === -1 ? epochs.at(-1) : epochs[next - 1]
      return known === undefined
        ? null
        : ({ epoch: known[0], endOffset: next === -1 ? end : epochs[next]![1] } as never)
    },
  }
}

function frame(change: Partial<LeaderPartitionFrame> = {}): LeaderPartitionFrame {
  return {
    topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid,
    partition: 0,
    leaderEpoch: leaderEpoch(5),
    errorCode: ErrorCode.NONE,
    baseOffset: 10,
    highWatermark: 8,
    logStartOffset: 0,
    logEndOffset: 20,
    divergingEpoch: null,
    records: [],
    ...change,
  }
}

function batchAt(baseOffset: number): Buffer {
  const bytes = encodeBatch(1)
  setBaseOffsetAndLeaderEpoch(bytes, 0, baseOffset, 5)
  return bytes
}

function follower(of: FollowerLog): FollowerState {
  const state = new FollowerState(nodeId(1), leaderEpoch(5))
  state.announce(of)
  return state
}

const mine = log([[4, 0]], 10)

describe('a follower', () => {
  test('ignores frames until it has announced its position in this epoch', () => {
    const state = new FollowerState(nodeId(1), leaderEpoch(5))
    expect(state.decide(frame({ records: [batchAt(10)] }), mine).kind).toBe('ignore')
  })

  test('announces its log end offset and last epoch, or epoch -1 for an empty log', () => {
    expect(new FollowerState(nodeId(1), leaderEpoch(5)).announce(mine)).toEqual({
      fetchOffset: 10,
      lastFetchedEpoch: 4,
    })
    expect(new FollowerState(nodeId(1), leaderEpoch(5)).announce(log([], 0)).lastFetchedEpoch).toBe(-1)
  })

  test('appends contiguous records once the leader accepts its position', () => {
    const state = follower(mine)
    expect(state.phase).toBe('reconciling')
    expect(state.decide(frame({ records: [batchAt(10)] }), mine).kind).toBe('append')
    expect(state.phase).toBe('fetching')
  })

  test('ignores frames of another epoch', () => {
    expect(follower(mine).decide(frame({ leaderEpoch: leaderEpoch(4), records: [batchAt(10)] }), mine).kind).toBe(
      'ignore',
    )
  })

  test('ignores frames from before a new announcement, and restarts after a later gap', () => {
    const state = follower(mine)
    const ahead = frame({ baseOffset: 15, records: [batchAt(15)] })
    expect(state.decide(ahead, mine).kind).toBe('ignore')
    state.decide(frame(), mine)
    expect(state.decide(ahead, mine).kind).toBe('restart')
    expect(state.decide(frame({ baseOffset: 15 }), mine).kind).toBe('ignore')
  })

  test('caps the high watermark at its log end offset and never lowers it', () => {
    const state = follower(mine)
    expect(state.highWatermarkAfter(frame({ highWatermark: 30 }), mine)).toBe(10)
    expect(state.highWatermarkAfter(frame({ highWatermark: 3 }), log([[4, 0]], 10, 0, 5))).toBeNull()
  })

  test('raises its log start offset, but not beyond its high watermark', () => {
    const state = follower(mine)
    expect(state.logStartAfter(frame({ logStartOffset: 6 }), log([[4, 0]], 10, 0, 8))).toBe(6)
    expect(state.logStartAfter(frame({ logStartOffset: 6 }), log([[4, 0]], 10, 0, 2))).toBe(2)
    expect(state.logStartAfter(frame({ logStartOffset: 0 }), log([[4, 0]], 10, 0, 2))).toBeNull()
  })

  test('moves the start of an empty log back to the batch boundary', () => {
    const empty = log([], 10, 10)
    const action = follower(empty).decide(frame({ records: [batchAt(7)] }), empty)
    expect(action).toMatchObject({ kind: 'start-at-batch', startOffset: 7 })
  })

  test.each([
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ErrorCode.FENCED_LEADER_EPOCH,
    ErrorCode.UNKNOWN_LEADER_EPOCH,
    ErrorCode.UNKNOWN_TOPIC_ID,
    ErrorCode.KAFKA_STORAGE_ERROR,
  ])('backs off on error %d', (errorCode) => {
    expect(follower(mine).decide(frame({ errorCode }), mine)).toEqual({ kind: 'back-off', errorCode })
  })
})

describe('out of range', () => {
  const outOfRange = (change: Partial<LeaderPartitionFrame>): LeaderPartitionFrame =>
    frame({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, ...change })

  test("behind the leader's log start offset: restarts the log at that offset", () => {
    const action = follower(mine).decide(outOfRange({ logStartOffset: 12 }), mine)
    expect(action).toEqual({ kind: 'start-over', startOffset: 12 })
  })

  test("ahead of the leader: truncates to the leader's log end offset", () => {
    expect(follower(mine).decide(outOfRange({ logEndOffset: 7 }), mine)).toMatchObject({
      kind: 'truncate',
      endOffset: 7,
    })
  })

  test('entirely ahead of the leader: restarts the log', () => {
    const late = log([[4, 8]], 10, 8)
    expect(follower(late).decide(outOfRange({ logEndOffset: 7 }), late)).toEqual({ kind: 'start-over', startOffset: 0 })
  })

  test("the leader has deleted all of the follower's records: restarts the log at the leader's start", () => {
    const action = follower(mine).decide(outOfRange({ logStartOffset: 10 }), mine)
    expect(action).toEqual({ kind: 'start-over', startOffset: 10 })
  })

  test("empty at the leader's log start offset: resends the position", () => {
    const empty = log([], 10, 10)
    expect(follower(empty).decide(outOfRange({ logStartOffset: 10 }), empty).kind).toBe('restart')
  })

  test('already in range again: resends the position', () => {
    expect(follower(mine).decide(outOfRange({}), mine).kind).toBe('restart')
  })
})

describe('divergence', () => {
  test("KIP-101: truncates to the leader's end offset for the epoch", () => {
    expect(
      truncationPoint(
        log(
          [
            [1, 0],
            [2, 5],
          ],
          10,
        ),
        { epoch: 2, endOffset: 7 },
      ),
    ).toBe(7)
    expect(
      truncationPoint(
        log(
          [
            [1, 0],
            [2, 5],
          ],
          10,
        ),
        { epoch: 1, endOffset: 7 },
      ),
    ).toBe(5)
  })

  test('KIP-279: for an unknown epoch, truncates to the end of the previous epoch', () => {
    expect(
      truncationPoint(
        log(
          [
            [1, 0],
            [4, 6],
          ],
          10,
        ),
        { epoch: 3, endOffset: 8 },
      ),
    ).toBe(6)
  })

  test("without epochs, truncates to the leader's end offset", () => {
    expect(truncationPoint(log([], 10), { epoch: 3, endOffset: 8 })).toBe(8)
    expect(truncationPoint(log([], 6), { epoch: 3, endOffset: 8 })).toBe(6)
  })

  test('never truncates below the log start offset', () => {
    const late = log([[3, 4]], 10, 4)
    const action = follower(late).decide(frame({ divergingEpoch: { epoch: 2, endOffset: 1 } }), late)
    expect(action).toMatchObject({ kind: 'truncate', endOffset: 4 })
  })

  test('the leader detects a mismatch of epoch or end offset', () => {
    const leaders = log(
      [
        [1, 0],
        [3, 5],
      ],
      10,
    )
    expect(validatePosition(leaders, 10, 3)).toEqual({ kind: 'consistent' })
    expect(validatePosition(leaders, 5, 1)).toEqual({ kind: 'consistent' })
    expect(validatePosition(leaders, 6, 1)).toEqual({ kind: 'diverging', epoch: 1, endOffset: 5 })
    expect(validatePosition(leaders, 5, 2)).toEqual({ kind: 'diverging', epoch: 1, endOffset: 5 })
    expect(validatePosition(leaders, 12, 3)).toEqual({ kind: 'diverging', epoch: 3, endOffset: 10 })
    expect(validatePosition(leaders, 12, 4)).toEqual({ kind: 'out-of-range' })
  })

  test('a position below the log start offset or without a comparable epoch is out of range', () => {
    expect(validatePosition(log([[1, 4]], 10, 4), 3, 1)).toEqual({ kind: 'out-of-range' })
    expect(validatePosition(log([], 10), 10, 3)).toEqual({ kind: 'out-of-range' })
    expect(validatePosition(log([[1, 0]], 10), 11, -1)).toEqual({ kind: 'out-of-range' })
    expect(validatePosition(log([[1, 0]], 10), 10, -1)).toEqual({ kind: 'consistent' })
  })

  test("a log that ends at the leader's log start offset in a discarded epoch cannot be verified", () => {
    const leaders = log(
      [
        [4, 10],
        [5, 12],
      ],
      20,
      10,
    )
    const at = (fetchOffset: number, lastFetchedEpoch: number, logStartOffset = 0): boolean =>
      isUnverifiable(leaders, { fetchOffset, lastFetchedEpoch, logStartOffset })
    expect(at(10, 3)).toBe(true)
    // The leader still knows the epoch that spans its log start offset, and equal epochs imply equal history.
    expect(at(10, 4)).toBe(false)
    expect(at(12, 4)).toBe(false)
    // The follower has no records to verify.
    expect(at(10, 3, 10)).toBe(false)
    expect(at(10, -1)).toBe(false)
  })

  test('the end of an emptied log in the same epoch can be verified', () => {
    expect(isUnverifiable(log([[4, 10]], 10, 10), { fetchOffset: 10, lastFetchedEpoch: 4, logStartOffset: 0 })).toBe(
      false,
    )
  })
})
