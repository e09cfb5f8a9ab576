import { emptyImage } from '@kavka/controller'
import { ClassicGroup } from '../classic/classic-group.ts'
import type { CommittedOffset, GroupOffsets } from './committed-offsets.ts'
import { expiredOffsets } from './offset-expiry.ts'

test('the progress of a redrive does not expire, unlike the other offsets of its group', () => {
  const partitions = new Map([[0, { commitTimestampMs: 0, expireTimestampMs: -1 } as CommittedOffset]])
  const topics = new Map([
    ['dlq.jobs', partitions],
    ['jobs', partitions],
  ])
  const offsets = {
    topics: () => topics,
    hasPendingTransaction: () => false,
    isInFlight: () => false,
  } as unknown as GroupOffsets
  expect(expiredOffsets(new ClassicGroup('redrive.dlq.jobs', 0), offsets, 2_000, 1_000, emptyImage)).toEqual([
    ['jobs', 0],
  ])
})
