/** Scripted scenarios of unusual commits, and of groups that the source hides. */
import { commitOffsets, createAcls } from '@kavka/client'
import { AUTHORIZER } from './link-load.ts'
import { SYNC_MS, withLinkedOrders, withTwoClusters } from './linked-cluster.ts'

test.each([false, true])('a local commit with leader epoch 0 stays (reversed: %s)', (isReversed) =>
  withLinkedOrders(0, async (original, standby) => {
    if (isReversed) await standby.link('promote').then(() => original.link('reverse', { from: standby }))
    const [source, target] = isReversed ? [standby, original] : [original, standby]
    await source.produce('orders', 3)
    await source.commit('shop', 'orders', 1)
    await target.sleep(SYNC_MS)
    await commitOffsets(target.kafka, 'shop', [{ topic: 'orders', partition: 0, offset: 3, leaderEpoch: 0 }])
    await target.sleep(SYNC_MS)
    expect(await target.committed('shop', 'orders')).toBe(3)
  }),
)

test('the status and a promotion name a group whose offset is beyond the end of the source', () =>
  withLinkedOrders(2, async (source, target) => {
    await source.commit('beyond', 'orders', 3)
    await source.commit('current', 'orders', 2)
    await target.sleep(SYNC_MS)
    expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state: 'review' }, { state: 'ready' }])
    expect((await target.link('promote')).warnings).toEqual([expect.stringContaining('Group beyond has committed')])
  }))

test('a link without permissions on the source cluster can be promoted, with a warning of hidden groups', () => {
  const properties = { ...AUTHORIZER, 'super.users': 'User:admin', 'allow.everyone.if.no.acl.found': 'true' }
  return withTwoClusters({ source: { properties } }, async (source, target) => {
    await source.fill('orders', 1)
    await createAcls(source.kafka, [
      {
        principal: 'User:*',
        host: '*',
        resourceType: 'CLUSTER',
        resourceName: 'kafka-cluster',
        patternType: 'LITERAL',
        operation: 'CLUSTER_ACTION',
        permission: 'ALLOW',
      },
    ])
    const fields = { from: source, copiesAcls: 0, copiesQuotas: 0 }
    const hidden = 'lists only the groups that it may describe'
    expect(JSON.stringify(await target.link('check', fields))).toContain(hidden)
    await target.link('create', fields)
    expect((await target.linkStatus()).sync?.mayHideGroups).toBe(true)
    expect((await target.link('failover', { validateOnly: true })).warnings.join()).toContain(hidden)
    expect(await target.link('promote')).toMatchObject({ obstacles: [], warnings: [expect.stringContaining(hidden)] })
  })
})

test.each([
  [1, 3],
  [4, 4],
])('a group that runs during a reversal only moves forward (offset in the source: %d)', (offset, expected) =>
  withLinkedOrders(4, async (original, standby) => {
    await standby.link('promote')
    await standby.commit('shop', 'orders', offset)
    await commitOffsets(original.kafka, 'shop', [{ topic: 'orders', partition: 0, offset: 3, leaderEpoch: 0 }])
    await original.heartbeat('shop', 0)
    await original.link('reverse', { from: standby })
    await original.heartbeat('shop', -1)
    await original.sleep(SYNC_MS)
    expect(await original.committed('shop', 'orders')).toBe(expected)
  }),
)
