import { codeOf, produce, start, watch } from './testing/test-requests.ts'

test('a record is not committed before the leader has synced it', async () => {
  const { scheduler, cluster, leader } = await start({ brokers: 2, holdsSyncs: true })
  void leader.append(produce())
  await scheduler.advance(20)
  await cluster.sync(2)
  await scheduler.advance(20)
  expect([cluster.log(2).durableEndOffset, cluster.log(1).highWatermark]).toEqual([1, 0])
})

test('a follower does not acknowledge a record that arrived during its sync', async () => {
  const { scheduler, cluster, leader } = await start({ brokers: 2, holdsSyncs: true })
  const first = watch(leader.append(produce()))
  await scheduler.advance(20)
  await cluster.sync(1)
  const second = watch(leader.append(produce()))
  await scheduler.advance(20)
  await cluster.sync(1)
  for (const finishSync of cluster.broker(2).disk.heldSyncs!.splice(0)) finishSync()
  await scheduler.advance(20)
  expect([cluster.log(2).logEndOffset, cluster.log(2).durableEndOffset]).toEqual([2, 1])
  expect([codeOf(first), codeOf(second)]).toEqual([0, null])
})
