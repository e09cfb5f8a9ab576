/** Scripted scenarios of a standby that follows its primary again after a drill, on the virtual clock. */
import { createAcls, deleteAcls, listAcls } from '@kavka/client'
import type { Acl } from '@kavka/client'
import type { NodeId } from '@kavka/protocol'
import { LINK_NAME, SECURED, SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

async function endDrill(standby: LinkedCluster, primary: LinkedCluster) {
  await standby.link('delete')
  return standby.link('reverse', { from: primary, accepted: ['drill'] })
}

test.each([true, false])(
  "every replica sets the drill's records aside, and the primary decides a transaction (%s)",
  (isCommitted) =>
    withTwoClusters({ target: { nodeCount: 3 } }, async (primary, standby) => {
      await primary.fill('orders', 3)
      await primary.commit('billing', 'orders', 1)
      await standby.follow(primary, 'orders', { replicationFactor: 3 })
      const end = await primary.beginTransaction('orders', 'open')
      await standby.untilCopied(primary, 'orders')
      await standby.link('failover')
      await standby.produce('orders', 2, { key: 'drill' })
      await standby.commit('billing', 'orders', 7)
      await standby.hosts.stop(3 as NodeId, 'clean')
      await end(isCommitted)
      await primary.produce('orders', 4)

      await expect(standby.link('reverse', { name: 'again', from: primary })).rejects.toThrow('add --yes')
      expect((await endDrill(standby, primary)).partitions).toMatchObject([{ offset: 4, records: 3 }])
      await standby.untilEqual(primary, 'orders')
      await standby.heal()
      await standby.sleep(SYNC_MS)
      expect(standby.filesWith('drill').map((path) => path.includes('-aside/'))).toEqual([true, true, true])
      expect(await standby.committed('billing', 'orders')).toBe(1)
      await expect(standby.produce('orders', 1)).rejects.toThrow(LINK_NAME)

      await standby.restart('power')
      await standby.untilEqual(primary, 'orders')
      await standby.link('failover')
      await standby.produce('orders', 1)
      await primary.link('reverse', { from: standby })
      await primary.untilEqual(standby, 'orders')
      expect(await standby.records('orders')).toHaveLength(isCommitted ? 9 : 8)
    }),
)

test('a compacted topic gets back the value that the drill has replaced', () =>
  withTwoClusters({ target: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (primary, standby) => {
    await primary.createTopic('orders', { 'cleanup.policy': 'compact' })
    await primary.produce('orders', 1, { key: 'account' })
    await primary.produce('orders', 1, { key: 'other' })
    await standby.follow(primary, 'orders')
    await standby.link('failover')
    await standby.produce('orders', 3, { key: 'account' })
    await standby.until(async () => !(await standby.consume('orders')).includes(0))
    await endDrill(standby, primary)
    await standby.untilEqual(primary, 'orders')
  }))

test('the new link deletes an ACL that the primary has revoked during the drill', () =>
  withTwoClusters({ source: SECURED, target: SECURED }, async (primary, standby) => {
    const orders = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
    const acl: Acl = { ...orders, principal: 'User:leaver', host: '*', operation: 'READ', permission: 'ALLOW' }
    await primary.fill('orders', 1)
    await createAcls(primary.kafka, [acl])
    await standby.follow(primary, 'orders')
    await standby.link('failover')
    await deleteAcls(primary.kafka, [acl])
    await standby.link('reverse', { name: 'again', from: primary, accepted: ['drill'] })
    expect(await listAcls(standby.kafka)).toEqual([])
  }))

test('a drill ends only when its consumers have stopped', () =>
  withLinkedOrders(3, async (primary, standby) => {
    await primary.commit('billing', 'orders', 1)
    await standby.sleep(SYNC_MS)
    await standby.link('failover')
    await standby.heartbeat('billing', 0)
    await expect(endDrill(standby, primary)).rejects.toThrow('must replace theirs: billing')
  }))

test('the new primary does not set its records aside for a cluster that follows it', () =>
  withLinkedOrders(1, async (original, standby) => {
    await standby.link('failover')
    await original.link('reverse', { from: standby, copiesAcls: 0, copiesQuotas: 0 })
    await expect(endDrill(standby, original)).rejects.toThrow('no promoted or failed-over copy')
  }))

test('a partition that was stopped at the failover needs a new copy', () =>
  withLinkedOrders(1, async (primary, standby) => {
    await standby.link('pause')
    await primary.produce('orders', 4)
    await primary.trim('orders', 3)
    await standby.link('resume')
    await standby.untilStopped('orders')
    await standby.link('failover')
    expect((await endDrill(standby, primary)).skippedTopics).toEqual(['orders'])
    expect(await standby.consume('orders')).toEqual([0])
  }))

test('a confirmed reversal with swapped addresses keeps the records of a real failover', () =>
  withLinkedOrders(3, async (primary, standby) => {
    await standby.link('failover')
    await standby.produce('orders', 2)
    await primary.produce('orders', 1)
    const reverse = () => standby.link('reverse', { name: 'again', from: primary, choice: 'rewind' })
    await expect(reverse()).rejects.toThrow('only 1 record, so this cluster may be in production')
    expect(await standby.consume('orders')).toEqual([0, 1, 2, 3, 4])
    await primary.produce('orders', 1)
    expect((await reverse()).partitions).toMatchObject([{ offset: 3, records: 2 }])
  }))
