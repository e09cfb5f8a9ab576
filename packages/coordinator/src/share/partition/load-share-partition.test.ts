import { ErrorCode } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import { VirtualScheduler } from '@kavka/testkit'
import { loadSharePartition } from './load-share-partition.ts'
import type { LoadDependencies } from './load-share-partition.ts'
import type { SharePartitionKey } from '../state/share-state-store.ts'
import { MemoryStateStore } from './testing/memory-state-store.ts'

const KEY = { groupId: 'g', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 } as SharePartitionKey
const settled = { stateEpoch: 0, leaderEpoch: 1, startOffset: 9, deliveryCompleteCount: 0, batches: [] }

function leader(leaderEpoch: number, logEndOffset: number): PartitionView {
  return {
    role: 'leader',
    leaderEpoch,
    topicPartition: { topic: 't', partition: 0 },
    log: { logEndOffset },
    records: { startOffset: 0 },
  } as never
}

function dependenciesOn(store: MemoryStateStore): LoadDependencies {
  const scheduler = { wallMs: () => 0, monotonicMs: () => 0, soon: () => {} }
  return {
    store,
    scheduler,
    losses: { deleted: () => {}, writeFailed: () => {} },
    config: () => ({ deliveryCountMax: 5, recordLocksMax: 10 }),
  } as never
}

test('offsets reused after an unclean election are delivered by all later leaders', async () => {
  const store = new MemoryStateStore()
  const dependencies = dependenciesOn(store)
  expect([await store.read(KEY, 1), await store.write(KEY, settled)]).toMatchObject([
    { startOffset: -1 },
    ErrorCode.NONE,
  ])
  const second = await loadSharePartition(KEY, leader(2, 5), dependencies)
  const third = await loadSharePartition(KEY, leader(3, 20), dependencies)
  expect([second, third].map((loaded) => 'core' in loaded && loaded.core.startOffset)).toEqual([5, 5])
})

test('reused offsets start with a delivery count of zero', async () => {
  const store = new MemoryStateStore()
  const dependencies = dependenciesOn(store)
  const lost = { firstOffset: 6, lastOffset: 8, deliveryState: 0, deliveryCount: 4 } as const
  await store.write(KEY, { ...settled, startOffset: 6, batches: [lost] })
  await loadSharePartition(KEY, leader(2, 6), dependencies)
  const accepted = { firstOffset: 7, lastOffset: 7, deliveryState: 2, deliveryCount: 1 } as const
  await store.write(KEY, { ...settled, leaderEpoch: 2, startOffset: 6, batches: [accepted] })
  expect(await store.read(KEY, 3)).toMatchObject({ batches: [accepted] })
  const third = await loadSharePartition(KEY, leader(3, 20), dependencies)
  expect('core' in third && third.nextOffset(0, Infinity)).toBe(6)
})

test('a leader that is replaced while it reads the state does not change it', async () => {
  const store = new MemoryStateStore()
  const dependencies = dependenciesOn(store)
  expect([await store.read(KEY, 1), await store.write(KEY, settled)]).toMatchObject([
    { startOffset: -1 },
    ErrorCode.NONE,
  ])
  const view = leader(2, 9)
  const loading = loadSharePartition(KEY, view, dependencies)
  Object.assign(view, { role: 'follower', leaderEpoch: 3, log: { logEndOffset: 5 } })
  expect(await loading).toEqual({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  expect(await store.read(KEY, 3)).toMatchObject({ startOffset: 9 })
})

test('an initial offset that failed to be stored does not affect a later load', async () => {
  const store = new MemoryStateStore()
  const scheduler = new VirtualScheduler()
  const load = async (autoOffsetReset: string) => {
    const replicas = {
      listOffset: ({ timestamp }: { timestamp: number }) =>
        Promise.resolve({ errorCode: ErrorCode.NONE, offset: timestamp === -1 ? 7 : 0 }),
    }
    const config = () => ({ deliveryCountMax: 5, autoOffsetReset })
    const loading = loadSharePartition(KEY, leader(1, 7), {
      ...dependenciesOn(store),
      scheduler,
      replicas,
      config,
    } as never)
    await scheduler.advance(10)
    return loading
  }
  store.writeError = ErrorCode.COORDINATOR_NOT_AVAILABLE
  expect(await load('latest')).toEqual({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE })
  store.writeError = ErrorCode.NONE
  await load('earliest')
  await scheduler.advance(5_000)
  expect(await store.read(KEY, 1)).toMatchObject({ startOffset: 0 })
})

test('a start offset that follows the log start offset is stored without a delivery', async () => {
  const store = new MemoryStateStore()
  const scheduler = new VirtualScheduler()
  await store.write(KEY, settled)
  const loaded = await loadSharePartition(KEY, leader(2, 20), { ...dependenciesOn(store), scheduler })
  await scheduler.advance(1)
  expect('core' in loaded && loaded.nextOffset(20, Infinity)).toBe(20)
  await scheduler.advance(1)
  expect(await store.read(KEY, 2)).toMatchObject({ startOffset: 20 })
})
