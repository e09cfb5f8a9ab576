/** Scripted scenarios of ACLs that the source revokes while the link cannot follow it. */
import { createAcls, deleteAcls, deleteTopics, listAcls } from '@kavka/client'
import type { Acl } from '@kavka/client'
import { SECURED, SYNC_MS, withTwoClusters } from './linked-cluster.ts'
import type { LinkedCluster } from './linked-cluster.ts'

const ORDERS = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
const ALLOWANCE: Acl = { ...ORDERS, principal: 'User:ann', host: '*', operation: 'READ', permission: 'ALLOW' }

function withCopiedAcl(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ source: SECURED, target: SECURED }, async (source, target) => {
    await source.fill('orders', 2)
    await createAcls(source.kafka, [ALLOWANCE])
    await target.follow(source, 'orders')
    await scenario(source, target)
  })
}

/** Runs the command, but ends the contact with the source at the moment when records could begin to arrive. */
async function untilCopying(target: LinkedCluster, source: LinkedCluster, command: Promise<unknown>): Promise<void> {
  const isCopying = (): boolean => {
    const { topics, byId } = target.hosts.image.links
    return topics.size > 0 && [...byId.values()].some(({ state }) => state === 'active')
  }
  while (!isCopying()) await target.sleep(1)
  target.disconnect(source)
  await command
}

test('a reversal revokes an ACL before it copies records', () =>
  withCopiedAcl(async (original, standby) => {
    await standby.link('failover')
    await deleteAcls(standby.kafka, [ALLOWANCE])
    await untilCopying(original, standby, original.link('reverse', { from: standby }))
    expect(await listAcls(original.kafka)).toEqual([])
  }))

test('a resumed link revokes an ACL before it copies records', () =>
  withCopiedAcl(async (source, target) => {
    await target.link('pause')
    await deleteAcls(source.kafka, [ALLOWANCE])
    await untilCopying(target, source, target.link('resume'))
    expect(await listAcls(target.kafka)).toEqual([])
  }))

test('an ACL that is revoked during a reversal is deleted', () =>
  withCopiedAcl(async (original, standby) => {
    await standby.link('failover')
    const reversal = original.link('reverse', { from: standby, quietMs: 4_000 })
    await standby.sleep(2_000)
    await deleteAcls(standby.kafka, [ALLOWANCE])
    expect((await reversal).warnings).toEqual([])
    expect(await listAcls(original.kafka)).toEqual([])
  }))

test('a failover reports that revocations were not copied', () =>
  withCopiedAcl(async (source, target) => {
    await deleteTopics(source.kafka, ['orders'])
    await deleteAcls(source.kafka, [ALLOWANCE])
    await target.sleep(SYNC_MS)
    target.disconnect(source)
    await target.sleep(6 * SYNC_MS)
    expect((await target.link('failover')).warnings.join()).toContain('Failed to copy the ACLs')
  }))
