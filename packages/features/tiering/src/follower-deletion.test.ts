import type { TierPartition } from '@kavka/controller'
import { Signal } from '@kavka/kernel'
import type { PartitionView } from '@kavka/replication'
import { VirtualScheduler } from '@kavka/testkit'
import { FollowerDeletion } from './follower-deletion.ts'

function follower(readManifest: () => Promise<boolean>) {
  const scheduler = new VirtualScheduler()
  const changes = new Signal()
  const deleted: number[] = []
  const state = { startOffset: 0, endOffset: 100 }
  const view = {
    role: 'follower',
    leaderId: 1,
    leaderEpoch: 4,
    highWatermark: 200,
    deleteRecordsBefore: (offset: number) => void deleted.push(offset),
  }
  const deletion = new FollowerDeletion({
    view: view as unknown as PartitionView,
    state: () => state as TierPartition,
    until: (condition) => changes.until(condition, scheduler, 5_000),
    readManifest,
  })
  return { scheduler, changes, deleted, state, view, deletion }
}

test('a follower keeps its records until it finds a manifest that lists them', async () => {
  let isShared = false
  const { scheduler, deleted, state, deletion } = follower(() => Promise.resolve(isShared))
  expect(deletion.mayDeleteBefore(50)).toBe(false)
  await scheduler.advance(60_000)
  expect(deleted).toEqual([])
  isShared = true
  deletion.retry()
  await scheduler.advance(1)
  expect([deleted, deletion.mayDeleteBefore(80)]).toEqual([[50], true])
  state.endOffset = 150
  expect(deletion.mayDeleteBefore(120)).toBe(false)
})

test('DeleteRecords takes effect as soon as the metadata shows it, while the bucket does not respond', async () => {
  const { scheduler, changes, deleted, state, deletion } = follower(() => new Promise(() => {}))
  expect(deletion.mayDeleteBefore(50)).toBe(false)
  state.startOffset = 50
  changes.notify()
  await scheduler.advance(1)
  expect(deleted).toEqual([50])
})

test('the start offset of an earlier leader is not applied', async () => {
  const { scheduler, deleted, view, deletion } = follower(() => Promise.resolve(true))
  deletion.mayDeleteBefore(50)
  view.leaderEpoch = 5
  await scheduler.advance(60_000)
  expect(deleted).toEqual([])
})
