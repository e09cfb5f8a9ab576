/** Scripted scenarios of changes in the source that the rounds have not copied when a cutover begins. */
import { alterConfigs, createAcls, deleteAcls, deleteGroup, listAcls } from '@kavka/client'
import type { Acl } from '@kavka/client'
import { topicOverrides } from '@kavka/controller'
import { ConfigResourceType } from '@kavka/protocol'
import { SECURED, SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const ORDERS = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
const ALLOWANCE: Acl = { ...ORDERS, principal: 'User:bob', host: '*', operation: 'READ', permission: 'ALLOW' }

function withAllowance(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ source: SECURED, target: SECURED }, async (source, target) => {
    await source.fill('orders', 1)
    await createAcls(source.kafka, [ALLOWANCE])
    await target.follow(source, 'orders')
    await scenario(source, target)
  })
}

test('a promotion copies the ACLs and settings that change during its quiet period', () =>
  withAllowance(async (source, target) => {
    const promotion = target.link('promote', { quietMs: 2_000 })
    await source.sleep(1_000)
    await deleteAcls(source.kafka, [ALLOWANCE])
    await alterConfigs(source.kafka, { type: ConfigResourceType.TOPIC, name: 'orders' }, [
      ['max.message.bytes', '5000'],
    ])
    expect((await promotion).obstacles).toEqual([])
    expect(await listAcls(target.kafka)).toEqual([])
    expect(topicOverrides(target.hosts.image, 'orders').get('max.message.bytes')).toBe('5000')
  }))

test('a promotion warns if another link copies the ACLs', () =>
  withAllowance(async (source, target) => {
    await target.link('set', { copiesAcls: 0 })
    await target.link('create', { name: 'other', from: source, topicPattern: 'payments' })
    expect((await target.link('promote')).warnings).toEqual([expect.stringContaining('ACLs come from link other')])
  }))

test('a failover warns of outdated ACLs only if the link is not reading them', () =>
  withAllowance(async (_source, target) => {
    await target.sleep(SYNC_MS)
    expect((await target.link('failover', { validateOnly: true })).warnings.join()).not.toContain('ACLs')
    await target.link('pause')
    expect((await target.link('failover')).warnings.join()).toContain('not reading the ACLs')
  }))

test('a failover names a deleted group that keeps its offsets because of a local topic', () =>
  withLinkedOrders(2, async (source, target) => {
    await target.fill('local', 1)
    await target.commit('shop', 'local', 1)
    for (const group of ['shop', 'audit']) await source.commit(group, 'orders', 2)
    await target.sleep(SYNC_MS)
    await deleteGroup(source.kafka, 'shop')
    await target.sleep(SYNC_MS)
    expect((await target.link('failover')).warnings.join()).toContain('the source has none: shop (orders).')
  }))

test('a promotion names a deleted group that has had members since before the reversal', () =>
  withLinkedOrders(2, async (original, standby) => {
    await original.commit('shop', 'orders', 2)
    await standby.link('promote')
    await original.heartbeat('shop', 0)
    await original.link('reverse', { from: standby })
    await deleteGroup(standby.kafka, 'shop')
    expect((await original.link('promote')).warnings.join()).toContain('the source has none: shop')
  }))
