import { ErrorCode } from '@kavka/protocol'
import { mergeBatches } from '../../state/core/merge-batches.ts'
import type { ShareStateBatch } from '../../state/share-state-store.ts'
import { AcknowledgeType } from './acknowledge-type.ts'
import type { AcquireRequest } from './acquisition.ts'
import type { LogRange } from './log-ranges.ts'
import { SharePartitionCore } from './share-partition-core.ts'
import type { AcknowledgeOutcome } from './share-partition-core.ts'

const SETTINGS = { deliveryCountMax: 5, recordLocksMax: 100, lockDurationMs: 1000 }
const { accept, release, reject, renew, gap } = AcknowledgeType

function batches(
  ...ranges: readonly (readonly [first: number, last: number, delivery?: LogRange['delivery']])[]
): LogRange[] {
  return ranges.map(([firstOffset, lastOffset, delivery = 'now']) => ({ firstOffset, lastOffset, delivery }))
}

class Partition {
  readonly core = new SharePartitionCore({ storedStart: 0, startOffset: 0, batches: [] })
  settings = SETTINGS

  take(memberId: string, read: readonly LogRange[], request: Partial<AcquireRequest> = {}, nowMs = 0): string {
    const fromOffset = this.core.nextOffset(this.settings)
    if (fromOffset === null) return 'full'
    const all = { memberId, fromOffset, read, recordsMax: 500, rangeRecords: 500, unit: 'batches', ...request } as const
    const ranges = this.core.acquire(all, this.settings, nowMs)
    return ranges
      .map(({ firstOffset, lastOffset, deliveryCount }) => `${firstOffset}-${lastOffset} #${deliveryCount}`)
      .join(', ')
  }

  say(memberId: string, firstOffset: number, lastOffset: number, ...types: readonly number[]): AcknowledgeOutcome {
    return this.core.acknowledge(memberId, [{ firstOffset, lastOffset, types }], this.settings, 0, false)
  }

  /** Takes the pending state update and confirms it as stored. */
  store(): string {
    const update = this.core.takeUpdate()
    if (update === null) return 'nothing'
    this.core.stored()
    const told = update.batches.map(
      ({ firstOffset, lastOffset, deliveryState, deliveryCount }) =>
        `${firstOffset}-${lastOffset} ${deliveryState} #${deliveryCount}`,
    )
    return [`from ${update.startOffset}`, `complete ${update.deliveryCompleteCount}`, ...told].join(', ')
  }
}

test('records are delivered once, redelivered after release, and advance the start offset when accepted', () => {
  const partition = new Partition()
  const read = batches([0, 4], [5, 9])
  expect(partition.take('a', read, { recordsMax: 3 })).toBe('0-4 #1')
  expect(partition.take('b', read)).toBe('5-9 #1')
  expect(partition.say('a', 0, 4, accept, accept, release, reject, gap).errorCode).toBe(ErrorCode.NONE)
  expect(partition.store()).toBe('from 2, complete 2, 2-2 0 #1, 3-4 4 #1')
  expect(partition.take('b', read)).toBe('2-2 #2')
  partition.say('b', 2, 2, accept)
  partition.say('b', 5, 9, accept)
  expect(partition.store()).toBe('from 10, complete 0')
  expect(partition.store()).toBe('nothing')
  expect([partition.core.startOffset, partition.core.endOffset]).toEqual([10, 10])
})

test('only the lock holder can acknowledge a record, and an acknowledgment is atomic', () => {
  const partition = new Partition()
  expect(partition.say('a', 0, 1, accept).errorCode).toBe(ErrorCode.INVALID_RECORD_STATE)
  partition.take('a', batches([0, 4]))
  expect(partition.say('b', 0, 1, accept).errorCode).toBe(ErrorCode.INVALID_RECORD_STATE)
  expect(partition.say('a', 3, 5, accept).errorCode).toBe(ErrorCode.INVALID_REQUEST)
  expect(partition.say('a', 0, 1, accept).errorCode).toBe(ErrorCode.NONE)
  expect(partition.say('a', 1, 3, accept).errorCode).toBe(ErrorCode.INVALID_RECORD_STATE)
  expect(partition.store()).toBe('from 2, complete 0')
  // A retry for settled records, as after a lost response, succeeds.
  expect(partition.say('a', 0, 1, accept).errorCode).toBe(ErrorCode.NONE)
})

test('a lock expires unless it is renewed', () => {
  const partition = new Partition()
  partition.take('a', batches([0, 1]))
  expect(partition.core.nextExpiryMs()).toBe(1000)
  partition.core.acknowledge('a', [{ firstOffset: 1, lastOffset: 1, types: [renew] }], SETTINGS, 900, false)
  partition.core.expire(1000, SETTINGS)
  expect(partition.take('b', batches([0, 1]))).toBe('0-0 #2')
  expect(partition.core.nextExpiryMs()).toBe(1000)
  partition.core.expire(1900, SETTINGS)
  expect(partition.take('c', batches([0, 1]))).toBe('0-0 #3, 1-1 #2')
})

test('repeatedly failing records are isolated, delivered alone, and then archived', () => {
  const partition = new Partition()
  const read = batches([0, 7])
  const deliveries = Array.from({ length: 7 }, () => {
    const taken = partition.take('a', read)
    partition.core.release('a', SETTINGS, 0)
    return taken
  })
  expect(deliveries).toEqual(['0-7 #1', '0-7 #2', '0-7 #3', '0-3 #4', '0-0 #5', '1-1 #5', '2-2 #5'])
  const core = new SharePartitionCore({
    storedStart: 0,
    startOffset: 0,
    batches: [{ firstOffset: 0, lastOffset: 0, deliveryState: 0, deliveryCount: 5 }],
  })
  expect(core.archiveOverdue(SETTINGS)).toEqual([
    { firstOffset: 0, lastOffset: 0, deliveryCount: 5, reason: 'delivered-too-often' },
  ])
})

test('only a record limit splits batches, and the lock limit stops new acquisitions', () => {
  const partition = new Partition()
  partition.settings = { ...SETTINGS, recordLocksMax: 12 }
  const read = batches([0, 9], [10, 19])
  expect(partition.take('a', read, { recordsMax: 3, unit: 'records' })).toBe('0-2 #1')
  expect(partition.take('a', read, { recordsMax: 3 })).toBe('3-9 #1')
  expect(partition.take('a', read, { recordsMax: 5, unit: 'records' })).toBe('10-11 #1')
  expect(partition.take('a', read)).toBe('full')
  partition.say('a', 5, 5, accept)
  expect(partition.take('a', read, { unit: 'records' })).toBe('12-12 #1')
  partition.say('a', 0, 0, release)
  expect(partition.take('b', read)).toBe('0-0 #2')
})

test('acquired ranges follow the batch boundaries of the log', () => {
  const partition = new Partition()
  expect(partition.take('a', batches([0, 2], [3, 5], [6, 6], [7, 8]), { rangeRecords: 4 })).toBe('0-5 #1, 6-8 #1')
})

test('compacted and undeliverable offsets are skipped', () => {
  const partition = new Partition()
  expect(partition.take('a', batches([2, 3], [4, 4, 'never'], [8, 8]))).toBe('2-3 #1, 8-8 #1')
  expect(partition.store()).toBe('from 2, complete 4')
  partition.say('a', 2, 3, accept)
  expect(partition.store()).toBe('from 8, complete 0')
})

test('the start offset follows the log start offset', () => {
  const partition = new Partition()
  partition.take('a', batches([0, 9]))
  partition.core.advanceStart(5)
  expect(partition.say('a', 0, 6, accept).errorCode).toBe(ErrorCode.NONE)
  expect(partition.store()).toBe('from 7, complete 0')
  partition.core.advanceStart(20)
  expect([
    partition.core.startOffset,
    partition.core.endOffset,
    partition.core.unsettled,
    partition.core.nextExpiryMs(),
  ]).toEqual([20, 20, 0, null])
})

test('a failed state write returns the records to their member', () => {
  const partition = new Partition()
  partition.take('a', batches([0, 3]))
  partition.say('a', 0, 1, accept)
  expect(partition.core.takeUpdate()).toMatchObject({ startOffset: 2 })
  partition.say('a', 2, 2, release)
  expect(partition.core.takeUpdate()).toBeNull()
  expect(partition.core.refused(SETTINGS)).toEqual([])
  expect(partition.core.startOffset).toBe(0)
  expect(partition.take('b', batches([0, 3]))).toBe('2-2 #2')
  expect(partition.say('a', 0, 1, accept).errorCode).toBe(ErrorCode.NONE)
  expect(partition.store()).toBe('from 2, complete 0, 2-2 0 #2')
})

test('a record is archived if the acceptance of its last delivery fails to be stored after the member left', () => {
  const partition = new Partition()
  partition.settings = { ...SETTINGS, deliveryCountMax: 1 }
  partition.take('a', batches([0, 1]))
  partition.say('a', 0, 0, accept)
  expect(partition.core.takeUpdate()).toMatchObject({ startOffset: 1 })
  expect(partition.core.release('a', partition.settings, 0)).toMatchObject([{ firstOffset: 1, lastOffset: 1 }])
  expect(partition.core.refused(partition.settings)).toEqual([
    { firstOffset: 0, lastOffset: 0, deliveryCount: 1, reason: 'delivered-too-often' },
  ])
})

test('a new leader resumes from the stored state', () => {
  const core = new SharePartitionCore({
    storedStart: 3,
    startOffset: 3,
    batches: [
      { firstOffset: 4, lastOffset: 5, deliveryState: 2, deliveryCount: 1 },
      { firstOffset: 8, lastOffset: 8, deliveryState: 0, deliveryCount: 2 },
    ],
  })
  const request = {
    memberId: 'a',
    fromOffset: 3,
    read: batches([0, 9]),
    recordsMax: 10,
    rangeRecords: 10,
    unit: 'batches',
  } as const
  expect(core.acquire(request, SETTINGS, 0)).toEqual([
    { firstOffset: 3, lastOffset: 3, deliveryCount: 1 },
    { firstOffset: 6, lastOffset: 7, deliveryCount: 1 },
    { firstOffset: 8, lastOffset: 8, deliveryCount: 3 },
    { firstOffset: 9, lastOffset: 9, deliveryCount: 1 },
  ])
})

test('delayed records do not block later ones and are delivered when due', () => {
  const partition = new Partition()
  partition.settings = { ...SETTINGS, recordLocksMax: 2 }
  const later = (dueMs: number): LogRange[] => [
    { firstOffset: 0, lastOffset: 4, delivery: 'later', dueMs },
    { firstOffset: 5, lastOffset: 5, delivery: 'now' },
  ]
  expect(partition.take('a', later(500))).toBe('5-5 #1')
  partition.say('a', 5, 5, accept)
  expect(partition.store()).toBe('from 0, complete 1, 5-5 2 #1')
  expect([partition.core.nextExpiryMs(), partition.core.nextOffset(SETTINGS)]).toEqual([500, 6])
  partition.core.expire(499, SETTINGS)
  expect(partition.core.nextOffset(SETTINGS)).toBe(6)
  partition.core.expire(500, SETTINGS)
  expect(partition.take('a', batches([0, 4]))).toBe('0-4 #1')
  expect(partition.core.nextExpiryMs()).toBe(1000)
})

test('a late response omits records whose lock the member has lost', () => {
  const partition = new Partition()
  partition.take('a', batches([0, 4]))
  partition.say('a', 1, 1, release)
  expect(partition.take('b', batches([0, 4]))).toBe('1-1 #2')
  const given = [{ firstOffset: 0, lastOffset: 4, deliveryCount: 1 }]
  expect(partition.core.stillHeld('a', given)).toEqual([
    { firstOffset: 0, lastOffset: 0, deliveryCount: 1 },
    { firstOffset: 2, lastOffset: 4, deliveryCount: 1 },
  ])
  partition.core.expire(1000, SETTINGS)
  expect(partition.core.stillHeld('a', given)).toEqual([])
})

test('accepted records are redelivered immediately if the write fails after the member left', () => {
  const partition = new Partition()
  partition.take('a', batches([0, 4]))
  partition.say('a', 0, 4, accept)
  partition.core.takeUpdate()
  partition.core.release('a', SETTINGS, 0)
  expect(partition.core.refused(SETTINGS)).toEqual([])
  expect(partition.take('b', batches([0, 4]))).toBe('0-4 #2')
})

test('redeliveries of a failing batch shrink by halves, as in Kafka', () => {
  const partition = new Partition()
  partition.settings = { ...SETTINGS, deliveryCountMax: 10, recordLocksMax: 2_000 }
  const sizes = Array.from({ length: 10 }, () => {
    const lastOffset = Number(/^0-(\d+)/.exec(partition.take('a', batches([0, 511])))![1])
    partition.say('a', 0, lastOffset, release)
    return lastOffset + 1
  })
  expect(sizes).toEqual([512, 512, 512, 512, 512, 256, 128, 64, 32, 1])
})

test('the state stays bounded while a delayed record pins the start offset', () => {
  const { core } = new Partition()
  const take = (fromOffset: number, read: readonly LogRange[]) => {
    return core.acquire(
      { memberId: 'a', fromOffset, read, recordsMax: 100, rangeRecords: 100, unit: 'batches' },
      SETTINGS,
      0,
    )
  }
  take(0, [{ firstOffset: 0, lastOffset: 0, delivery: 'later', dueMs: 5 }])
  const types = Array.from({ length: 100 }, (_, index) => (index % 2 === 0 ? accept : reject))
  let stored: readonly ShareStateBatch[] = []
  for (let firstOffset = 1; firstOffset < 10_000; firstOffset += 100) {
    take(firstOffset, batches([firstOffset, firstOffset + 99]))
    core.acknowledge('a', [{ firstOffset, lastOffset: firstOffset + 99, types }], SETTINGS, 0, false)
    stored = mergeBatches(stored, core.takeUpdate()!.batches, 0)
    core.stored()
    expect(Math.max(core.runCount, stored.length)).toBeLessThan(1_200)
  }
  const next = new SharePartitionCore({ storedStart: 0, startOffset: 0, batches: stored })
  expect([next.unsettled, next.nextOffset(SETTINGS), next.endOffset]).toEqual([1, 0, 10_001])
})

test('records that retention deletes before their delivery are counted', () => {
  const partition = new Partition()
  partition.take('a', [{ firstOffset: 0, lastOffset: 1, delivery: 'later', dueMs: 5 }, ...batches([2, 4])])
  partition.say('a', 2, 4, accept)
  expect([partition.core.advanceStart(8), partition.core.advanceStart(8)]).toEqual([5, 0])
})
