import { seededRandom, systemScheduler } from '@kavka/kernel'
import { objectStoreConformance } from './conformance/object-store.ts'
import { MemoryObjectStore } from './memory-object-store.ts'
import type { ObjectStoreFaults } from './memory-object-store.ts'
import { VirtualScheduler } from './virtual-scheduler.ts'

objectStoreConformance('MemoryObjectStore', async () => ({
  store: new MemoryObjectStore({ pageSize: 3 }, { scheduler: systemScheduler, random: seededRandom(1) }),
  pageSize: 3,
}))

function storeWith(faults: Partial<ObjectStoreFaults>) {
  const scheduler = new VirtualScheduler()
  const store = new MemoryObjectStore({ faults }, { scheduler, random: seededRandom(1) })
  const within = async <T>(ms: number, call: Promise<T>): Promise<T | 'pending'> => {
    await scheduler.advance(ms)
    return Promise.race([call, Promise.resolve('pending' as const)])
  }
  return { scheduler, store, within }
}

const UNAVAILABLE = { ok: false, error: { kind: 'unavailable' } }

test.each([
  [{ outage: true }, [], []],
  [{ failureRate: 1 }, [], []],
  [{ lostResponseRate: 1 }, ['a'], ['a']],
  [{ lateWriteRate: 1 }, [], ['a']],
])('with %j a put fails and leaves %j, later %j', async (faults, now, later) => {
  const { scheduler, store, within } = storeWith(faults)
  expect(await within(1, store.put('a', []))).toMatchObject(UNAVAILABLE)
  expect(store.keys()).toEqual(now)
  await scheduler.advance(60_000)
  expect(store.keys()).toEqual(later)
  expect(store.requests).toEqual({ put: 1, get: 0, delete: 0, list: 0 })
})

test('a write takes effect after its client has closed, and other clients stay open', async () => {
  const { store, within } = storeWith({ latencyMs: 100 })
  const client = store.connect()
  const put = client.put('a', [Buffer.of(2)])
  client.close()
  expect(await put).toMatchObject(UNAVAILABLE)
  const get = store.get('a')
  expect(await within(99, get)).toBe('pending')
  expect(await within(1, get)).toEqual({ ok: true, value: Buffer.of(2) })
  store.corrupt('a')
  expect(store.peek('a')).toEqual(Buffer.of(3))
})

test('a stale listing shows an earlier state', async () => {
  const { store, within } = storeWith({ staleListingMs: 1000 })
  await within(2000, store.put('old', []))
  await within(1, Promise.all([store.put('new', []), store.delete(['old'])]))
  expect(await within(2000, store.list(''))).toMatchObject({ value: { objects: [{ key: 'old' }] } })
  expect(await within(1, store.list(''))).toMatchObject({ value: { objects: [{ key: 'new' }] } })
})
