/** Scripted scenarios in which a copy could delete records or offsets that its source keeps. */
import { alterConfigs, deleteTopics } from '@kavka/client'
import { topicOverrides } from '@kavka/controller'
import { ConfigResourceType, nodeId } from '@kavka/protocol'
import { Position } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const EXPIRING = { 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '1000' }

test('a topic gets the defaults of its replicas, and deletes only what all of them would', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    const broker = (name: string) => ({ type: ConfigResourceType.BROKER, name })
    await alterConfigs(source.kafka, broker('2'), [['log.retention.ms', '900000000']])
    await alterConfigs(source.kafka, broker('3'), [['log.cleanup.policy', 'compact']])
    const replicas = { first: [1], second: [2], third: [3], longer: [1, 2], mixed: [1, 3] }
    for (const [name, nodeIds] of Object.entries(replicas)) await source.fill(name, 1, {}, nodeIds)
    await source.fill('with-own-settings', 1, { 'cleanup.policy': 'delete', 'retention.ms': '-1' })
    const { findings } = await target.link('check', { from: source })
    expect(JSON.stringify(findings)).toContain('Topic longer: Its brokers have different defaults for retention.ms')
    await target.follow(source, 'first')
    const settings = Object.keys(replicas).map((name) => Object.fromEntries(topicOverrides(target.hosts.image, name)))
    expect(settings).toMatchObject([
      { 'cleanup.policy': 'delete', 'retention.ms': '604800000' },
      { 'cleanup.policy': 'delete', 'retention.ms': '900000000' },
      { 'cleanup.policy': 'compact' },
      { 'cleanup.policy': 'delete', 'retention.ms': '900000000' },
      { 'cleanup.policy': 'delete', 'retention.ms': '-1' },
    ])
  }))

test('the defaults of other brokers do not apply while a replica is down', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await alterConfigs(source.kafka, { type: ConfigResourceType.BROKER, name: '1' }, [
      ['log.cleanup.policy', 'compact'],
    ])
    const names = ['early', 'late']
    const policies = () => names.map((name) => topicOverrides(target.hosts.image, name).get('cleanup.policy'))
    for (const name of names) await source.fill(name, 1, {}, [1, 2])
    await target.follow(source, 'early', { topicPattern: 'early' })
    await source.hosts.stop(nodeId(2), 'clean')
    await target.link('set', { topicPattern: '.*', configs: [{ name: 'remote.storage.enable', value: 'true' }] })
    await target.sleep(SYNC_MS)
    expect(policies()).toEqual(['delete', 'delete'])
    expect((await target.link('promote')).obstacles.join()).toContain('once all replicas of the topic respond')
    for (const name of names) await source.configure(name, { 'cleanup.policy': 'compact' })
    await target.sleep(SYNC_MS)
    expect(policies()).toEqual(['compact', 'compact'])
  }))

test('the retention of copied offsets counts from the restore point of a standby', () =>
  withTwoClusters({ target: { properties: { 'kavka.backup.enable': 'true' } } }, async (source, target) => {
    await source.fill('orders', 2)
    await source.commit('group', 'orders', 1)
    await target.follow(source, 'orders')
    await target.sleep(70_000)
    await target.createPoint()
    const next = await target.successor({ properties: EXPIRING })
    await next.restore()
    await next.sleep(SYNC_MS)
    expect(await next.restorer.committedOffset('group', { topic: 'orders', partition: 0 })).toBe(1)
  }))

test.each(['promote', 'failover'] as const)('%s names a partition that exceeds retention.bytes', (action) =>
  withLinkedOrders(2, async (source, target) => {
    const warningsAt = async (limit: string): Promise<string> => {
      await source.configure('orders', { 'retention.bytes': limit })
      await target.sleep(SYNC_MS)
      return (await target.link(action, { validateOnly: true })).warnings.join()
    }
    expect(await warningsAt('3000')).not.toContain('retention.bytes')
    expect(await warningsAt('2000')).toContain('retention.bytes: orders-0')
  }),
)

test.each(['promote', 'failover'] as const)('offsets follow the log start offset before and after %s', (action) =>
  withLinkedOrders(6, async (source, target) => {
    const offsetsAfterTrim = async (offset: number): Promise<number[]> => {
      await target.trim('orders', offset)
      await target.sleep(1_000)
      return Promise.all(['copied', 'moved', 'abandoned'].map((group) => target.committed(group, 'orders')))
    }
    for (const group of ['copied', 'moved']) await source.commit(group, 'orders', 2)
    await source.commit('abandoned', 'orders', 0)
    await source.trim('orders', 1)
    await target.sleep(SYNC_MS)
    expect(await target.committed('abandoned', 'orders')).toBe(1)
    expect((await target.link(action)).warnings.join()).toContain('below the log start offset: abandoned (orders-0)')
    await target.commit('moved', 'orders', 3)
    await target.produce('orders', 2)
    expect(await offsetsAfterTrim(4)).toEqual([4, 4, 4])
    await target.link('delete')
    await target.restart('kill')
    expect((await offsetsAfterTrim(7))[0]).toBe(6)
  }),
)

test('a former copy keeps offsets that point into its tier, and their retention counts from the restore', () =>
  withTwoClusters({ target: { properties: EXPIRING } }, async (source, target) => {
    await source.fill('orders', 12)
    await source.commit('group', 'orders', 1)
    await target.follow(source, 'orders')
    await target.configure('orders', { 'remote.storage.enable': 'true', 'local.retention.ms': '1' })
    await target.untilRemote('orders')
    await target.sleep(40_000)
    await restoreFormerCopy(source, target)
    expect(await target.committed('group', 'former')).toBe(1)
    await target.sleep(60_000)
    expect(await target.committed('group', 'former')).toBe(-1)
  }))

test('a former copy leaves the trash as after a failover, without waiting for its open transaction', () =>
  withLinkedOrders(5, async (source, target) => {
    await source.commit('group', 'orders', 1)
    await source.beginTransaction('orders', 'open')
    await source.trim('orders', 3)
    await target.sleep(SYNC_MS)
    await restoreFormerCopy(source, target)
    expect(await target.offsetAt('former', Position.latest)).toBe(7)
    expect(await target.committed('group', 'former')).toBe(3)
  }))

async function restoreFormerCopy(source: LinkedCluster, target: LinkedCluster): Promise<void> {
  const topicId = target.hosts.image.topics.byName.get('orders')!.id
  await deleteTopics(source.kafka, ['orders'])
  await target.untilStopped('orders')
  await target.link('resolve', { choice: 'recopy' })
  await target.succeed('RestoreTopic', 0, { topicId, name: 'former' })
  await target.sleep(SYNC_MS)
}

test.each([
  ['local', {}],
  ['tiered', { 'remote.storage.enable': 'true', 'local.retention.ms': '1' }],
])('%s records without timestamps do not expire with an older record', (_, settings) =>
  withTwoClusters({}, async (source, target) => {
    await source.createTopic('orders', { 'retention.ms': '-1' })
    for (const timestamp of [1, -1]) await source.produce('orders', 1, { timestamp })
    await target.follow(source, 'orders')
    await target.link('promote')
    await target.configure('orders', { ...settings, 'retention.ms': '40000' })
    await target.sleep(10_000)
    expect(await target.consume('orders')).toEqual([0, 1])
    await target.until(async () => (await target.offsetAt('orders', Position.earliest)) === 2)
  }),
)
