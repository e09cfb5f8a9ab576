/** Scripted scenarios of a link that loses a permission on one topic of its source. */
import { createAcls, deleteAcls } from '@kavka/client'
import type { Acl } from '@kavka/client'
import { SYNC_MS, UNPRIVILEGED, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const ORDERS = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
const ALLOWANCE: Acl = { ...ORDERS, principal: 'User:*', host: '*', operation: 'ALL', permission: 'ALLOW' }
const NO_ACLS = { copiesAcls: 0 }

/** The returned function grants the permission again. */
async function deny(cluster: LinkedCluster, operation: Acl['operation']): Promise<() => Promise<unknown>> {
  const denial: Acl = { ...ALLOWANCE, operation, permission: 'DENY' }
  await createAcls(cluster.kafka, [ALLOWANCE, denial])
  return () => deleteAcls(cluster.kafka, [denial])
}

function withExpiredOrders(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders', NO_ACLS)
    await target.link('pause')
    await source.produce('orders', 4)
    await source.trim('orders', 3)
    await target.link('resume')
    await target.untilStopped('orders')
    await scenario(source, target)
  })
}

test.each(['ALL', 'READ', 'DESCRIBE_CONFIGS'] as const)('a recopy keeps the copy if %s is denied', (operation) =>
  withExpiredOrders(async (source, target) => {
    await deny(source, operation)
    await expect(target.link('resolve', { choice: 'recopy' })).rejects.toThrow('could not copy them again: orders')
    expect(await target.records('orders')).toHaveLength(1)
  }),
)

test('a topic that is hidden during its recopy fails the verification and the promotion until it is copied', () =>
  withExpiredOrders(async (source, target) => {
    const recopy = target.link('resolve', { choice: 'recopy' })
    while (target.hosts.image.topics.byName.has('orders')) await target.sleep(0.5)
    const reconnect = target.disconnect(source)
    await recopy
    const grant = await deny(source, 'ALL')
    reconnect()
    await target.sleep(2 * SYNC_MS)
    expect((await target.link('verify')).partitions).toMatchObject([{ topic: 'orders', verdict: 'different' }])
    expect((await target.link('promote')).obstacles).toEqual([
      expect.stringMatching(/^Topic orders: .*lacks Describe /),
    ])
    await grant()
    await target.untilEqual(source, 'orders')
  }))

test.each([
  ['ALL', 'lacks Describe on these topics'],
  ['READ', 'lacks Read or DescribeConfigs on these topics'],
  ['DESCRIBE_CONFIGS', 'lacks Read or DescribeConfigs on these topics'],
] as const)('a reversal keeps the topic as it is if %s is denied', (operation, message) =>
  withTwoClusters({ target: UNPRIVILEGED }, async (original, standby) => {
    await original.fill('orders', 2)
    await standby.follow(original, 'orders', NO_ACLS)
    await standby.link('promote')
    await original.produce('orders', 1)
    await deny(standby, operation)
    await expect(original.link('reverse', { ...NO_ACLS, from: standby })).rejects.toThrow(message)
    expect(await original.records('orders')).toHaveLength(3)
  }),
)

test.each(['paused', 'throttled'])('a %s copy stops at a gap if delete.retention.ms is unknown', (delay) =>
  withTwoClusters(
    { source: { properties: { ...UNPRIVILEGED.properties, 'log.cleaner.backoff.ms': '500' } } },
    async (source, target) => {
      await source.fill('orders', 1, { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' })
      await target.follow(source, 'orders', { ...NO_ACLS, throttle: delay === 'throttled' ? 10 : 0 })
      if (delay === 'paused') await target.link('pause')
      await source.produce('orders', 1, { key: 'first' })
      await source.sleep(SYNC_MS)
      await deny(source, 'DESCRIBE_CONFIGS')
      await source.produce('orders', 8, { key: 'replaced' })
      await source.sleep(4 * SYNC_MS)
      if (delay === 'paused') await target.link('resume')
      const stop = async () => (await target.partitionStatus('orders'))!.stop
      for (let waits = 0; waits < 100 && (await stop()) === null; waits++) await target.sleep(SYNC_MS)
      expect(await stop()).toMatchObject({
        reason: 'tombstones',
        message: expect.stringContaining('lacks DescribeConfigs'),
      })
      await target.link('set', { throttle: 0 })
      await target.link('resolve', { choice: 'skip' })
      await target.untilCopied(source, 'orders')
    },
  ),
)

test('a promotion names the permission that the link has lost on a copied topic', () =>
  withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
    await source.fill('orders', 2)
    await target.follow(source, 'orders', NO_ACLS)
    await deny(source, 'ALL')
    expect((await target.link('promote')).obstacles).toEqual([
      expect.stringContaining("The link's principal lacks Describe on these topics in the source: orders"),
    ])
  }))

test.each([
  ['LITERAL', 'payments', 'payments'],
  ['PREFIXED', 'pay', 'pay*'],
] as const)('the commands warn of a topic that a %s ACL has always hidden', (patternType, resourceName, name) =>
  withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders', NO_ACLS)
    await target.sleep(SYNC_MS)
    expect((await target.linkStatus()).sync?.hiddenTopicNames).toEqual([])
    const reconnect = target.disconnect(source)
    await source.fill('payments', 1)
    await createAcls(source.kafka, [{ ...ALLOWANCE, patternType, resourceName, principal: 'User:ann' }])
    // This ACL matches no topic.
    await createAcls(source.kafka, [{ ...ALLOWANCE, resourceName: 'pay*' }])
    reconnect()
    await target.sleep(2 * SYNC_MS)
    const message = expect.stringContaining(`any text: ${name}. `)
    expect((await target.linkStatus()).sync?.hiddenTopicNames).toEqual([name])
    const { findings } = await target.link('check', { ...NO_ACLS, from: source })
    expect(findings).toContainEqual(expect.objectContaining({ code: 'not-checked', subject: 'topics', message }))
    expect((await target.link('promote', { validateOnly: true })).warnings).toContainEqual(message)
    target.disconnect(source)
    await target.restart('kill')
    expect((await target.link('failover')).warnings).toContainEqual(message)
  }),
)
