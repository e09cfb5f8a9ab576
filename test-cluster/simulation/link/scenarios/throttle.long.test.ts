/** Scripted scenarios of a link whose throttle allows fewer fetches than it has rounds. */
import { deleteGroup } from '@kavka/client'
import { SOURCE_CLIENT_ID_PREFIX } from '@kavka/protocol'
import { Position } from '../../tiering/tiered-cluster.ts'
import { LINK_NAME, SYNC_MS, withLinkedOrders } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const ONLY_ORDERS = { topics: ['orders'] }
const FETCH_INTERVAL_MS = 25_000
const VALUE_BYTES = 100_000

/** The source deletes the group of `orders` just after a fetch. Another topic uses up the throttle. */
function withDeletedGroups(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  return withLinkedOrders(2, async (source, target) => {
    await source.commit('readers', 'orders', 2)
    await source.createTopic('history', { 'segment.bytes': '10000000' })
    await target.link('set', { throttle: (1_000 * VALUE_BYTES) / FETCH_INTERVAL_MS })
    await target.sleep(SYNC_MS)
    await source.produce('history', 10, { valueBytes: VALUE_BYTES })
    await deleteGroup(source.kafka, 'readers')
    await scenario(source, target)
  })
}

async function expectNoOffsets(target: LinkedCluster): Promise<void> {
  expect(await target.committed('readers', 'orders')).toBe(-1)
}

test('a deletion of offsets is copied after the next fetch, and the groups are behind until then', () =>
  withDeletedGroups(async (_source, target) => {
    await target.sleep(SYNC_MS)
    expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state: 'behind' }])
    await target.sleep(FETCH_INTERVAL_MS)
    await expectNoOffsets(target)
    expect((await target.linkStatus()).sync?.groups).toEqual([])
  }))

test('a failover names the groups whose deletion is not copied', () =>
  withDeletedGroups(async (source, target) => {
    await target.sleep(SYNC_MS)
    target.disconnect(source)
    await target.sleep(FETCH_INTERVAL_MS)
    const { warnings } = await target.link('failover', ONLY_ORDERS)
    expect(warnings).toContainEqual(expect.stringMatching(/not completely copied: readers/))
  }))

test('a promotion waits for the fetch that confirms the last offsets and deletions', () =>
  withDeletedGroups(async (source, target) => {
    await source.commit('audit', 'orders', 1)
    expect((await target.link('promote', { ...ONLY_ORDERS, timeoutMs: 30_000 })).obstacles).toEqual([])
    await expectNoOffsets(target)
    expect(await target.committed('audit', 'orders')).toBe(1)
  }))

test('a promotion follows a deletion of records after the last fetch of its quiet period', () =>
  withDeletedGroups(async (source, target) => {
    await target.sleep(FETCH_INTERVAL_MS + SYNC_MS)
    const promotion = target.link('promote', { ...ONLY_ORDERS, quietMs: FETCH_INTERVAL_MS, timeoutMs: 30_000 })
    await source.sleep(FETCH_INTERVAL_MS - 1_000)
    await source.trim('orders', 1)
    expect((await promotion).obstacles).toEqual([])
    expect(await target.offsetAt('orders', Position.earliest)).toBe(1)
  }))

test('a refused promotion names the throttle of the link', () =>
  withDeletedGroups(async (_source, target) => {
    await expectDelay(target, 'The link has a throttle of')
  }))

test('a refused promotion names a quota of the source', () =>
  withLinkedOrders(1, async (source, target) => {
    const entity = [{ entityType: 'client-id', entityName: SOURCE_CLIENT_ID_PREFIX + LINK_NAME }]
    const ops = [{ key: 'consumer_byte_rate', value: VALUE_BYTES / 2, remove: false }]
    await source.succeed('AlterClientQuotas', 1, { entries: [{ entity, ops }] })
    await source.configure('orders', { 'segment.bytes': '10000000' })
    await source.produce('orders', 60, { valueBytes: VALUE_BYTES })
    await expectDelay(target, 'The source is throttling the link')
  }))

async function expectDelay(target: LinkedCluster, cause: string): Promise<void> {
  expect((await target.link('promote', { timeoutMs: 1_000 })).obstacles).toContainEqual(expect.stringContaining(cause))
}
