/** Scripted scenarios of differences between the clusters that a cutover or a reversal must repair or report. */
import { createAcls, deleteGroup, deleteTopics } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { Position } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, UNPRIVILEGED, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

/** The link has copied the log start offset 3, but the group's stored offset is still 1. */
function withOutdatedOffset(scenario: (target: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ target: { properties: { 'kavka.backup.enable': 'true' } } }, async (source, target) => {
    await source.fill('orders', 5)
    await target.follow(source, 'orders')
    await source.commit('group', 'orders', 1)
    await target.until(async () => (await target.committed('group', 'orders')) === 1)
    await source.trim('orders', 3)
    await target.until(async () => (await target.offsetAt('orders', Position.earliest)) === 3)
    target.disconnect(source)
    expect(await target.committed('group', 'orders')).toBe(3)
    await scenario(target)
  })
}

describe('committed offsets', () => {
  test('a failover leaves none below the log start offset, also after the trash', () =>
    withOutdatedOffset(async (target) => {
      await target.link('failover')
      await target.restart('kill')
      expect(await target.committed('group', 'orders')).toBe(3)
      const topicId = target.hosts.image.topics.byName.get('orders')!.id
      await deleteTopics(target.kafka, ['orders'])
      await target.succeed('RestoreTopic', 0, { topicId, name: 'orders' })
      await target.until(() => target.hosts.image.topics.byName.has('orders'))
      await target.sleep(SYNC_MS)
      expect(await target.committed('group', 'orders')).toBe(3)
    }))

  test('an offset that a failover has raised stays so after a reversal with members', () =>
    withLinkedOrders(5, async (original, standby) => {
      await original.commit('group', 'orders', 1)
      await original.trim('orders', 3)
      await standby.sleep(SYNC_MS)
      await standby.link('failover')
      await original.link('reverse', { from: standby })
      await original.link('promote')
      await standby.link('delete')
      await standby.heartbeat('group', 0)
      await standby.link('reverse', { from: original })
      expect(await standby.committed('group', 'orders')).toBe(3)
      expect((await standby.link('promote', { accepted: ['group-offsets'] })).obstacles).toEqual([])
      expect(await standby.committed('group', 'orders')).toBe(3)
    }))

  test('a return to a cluster that has deleted unread records names the group, and keeps its backlog', () =>
    withLinkedOrders(5, async (original, standby) => {
      await standby.link('failover')
      await standby.commit('group', 'orders', 1)
      await original.trim('orders', 3)
      await original.link('reverse', { from: standby })
      await original.sleep(2 * SYNC_MS)
      expect((await original.linkStatus()).sync!.groups).toMatchObject([{ state: 'review' }])
      expect(await original.committed('group', 'orders')).toBe(3)
      const { obstacles, warnings } = await original.link('promote')
      expect([obstacles, warnings]).toEqual([
        [],
        [expect.stringContaining('below the log start offset: group (orders-0)')],
      ])
      expect(await original.committed('group', 'orders')).toBe(3)
    }))

  test.each(['promote', 'failover'] as const)('%s names an excluded group that keeps copied offsets', (action) =>
    withLinkedOrders(2, async (source, target) => {
      await source.commit('group', 'orders', 2)
      await target.sleep(SYNC_MS)
      await target.commit('trial', 'orders', 1)
      await target.link('set', { groupPattern: '' })
      await target.sleep(SYNC_MS)
      const { obstacles, warnings } = await target.link(action)
      expect([...obstacles, ...warnings].join('\n')).toMatch(/--groups.*: group\b/)
    }),
  )

  test('a restore of the standby leaves none below the log start offset', () =>
    withOutdatedOffset(async (target) => {
      await target.createPoint()
      const next = await target.successor()
      await next.restore()
      expect(await next.restorer.committedOffset('group', { topic: 'orders', partition: 0 })).toBe(3)
    }))

  test('a reversal names a deleted group that still has a member here', () =>
    withLinkedOrders(2, async (original, standby) => {
      await standby.link('failover')
      await original.commit('group', 'orders', 2)
      await original.heartbeat('group', 0)
      expect((await original.link('reverse', { from: standby })).warnings.join()).toContain('keep their offsets: group')
    }))

  test('a promotion names a copied offset that the link could not delete, but no local one', () =>
    withLinkedOrders(2, async (source, target) => {
      await source.commit('group', 'orders', 2)
      await target.fill('local', 1)
      await target.commit('group', 'local', 1)
      await target.commit('trial', 'orders', 1)
      await target.sleep(SYNC_MS)
      await deleteGroup(source.kafka, 'group')
      expect((await target.link('promote')).warnings).toEqual([
        expect.stringContaining('although the source has none: group (orders)'),
      ])
    }))
})

describe('topics', () => {
  test('a topic that the source recreates after its cutover is reported, and copied once the name is free', () =>
    withLinkedOrders(2, async (source, target) => {
      await target.link('failover', { topics: ['orders'] })
      await deleteTopics(source.kafka, ['orders'])
      await source.fill('orders', 3)
      expect((await target.link('promote')).obstacles).toEqual([expect.stringContaining('has recreated this topic')])
      await deleteTopics(target.kafka, ['orders'])
      await target.untilEqual(source, 'orders')
      expect(await target.link('promote')).toMatchObject({ obstacles: [], partitions: [{ cutOffset: 3 }] })
    }))

  test('a failover names a topic that was never copied, also after a restart', () =>
    withLinkedOrders(1, async (source, target) => {
      await target.fill('payments', 1)
      await source.fill('payments', 2)
      await target.sleep(SYNC_MS)
      await target.restart('kill')
      target.disconnect(source)
      await target.sleep(6 * SYNC_MS)
      expect((await target.link('failover')).warnings.join()).toMatch(/payments: .* has not copied it/)
    }))

  test('a discarded copy of a deleted topic is no problem after the promotion', () =>
    withLinkedOrders(1, async (source, target) => {
      await deleteTopics(source.kafka, ['orders'])
      await target.untilStopped('orders')
      await target.link('resolve', { choice: 'recopy' })
      await target.link('promote')
      expect(await target.linkStatus()).toMatchObject({ state: 'ended', sync: { problems: [] } })
    }))

  test('a reversal skips a topic that the standby no longer compacts', () =>
    withTwoClusters({}, async (original, standby) => {
      await original.createTopic('orders', { 'cleanup.policy': 'compact' })
      await original.produce('orders', 2, { key: 'account' })
      await standby.follow(original, 'orders')
      await standby.link('failover')
      await standby.configure('orders', { 'cleanup.policy': 'delete' })
      expect((await original.link('reverse', { from: standby })).skippedTopics).toEqual(['orders'])
    }))
})

describe('late writes', () => {
  const LATE = [expect.stringContaining('since the cutover: orders-0 from offset 2')]

  test('the last promotion reports those of a topic that was promoted earlier', () =>
    withLinkedOrders(2, async (source, target) => {
      await target.link('promote', { topics: ['orders'] })
      await source.produce('orders', 3)
      await source.fill('jobs', 1)
      for (const validateOnly of [true, false])
        expect(await target.link('promote', { validateOnly })).toMatchObject({
          warnings: LATE,
          partitions: [
            { topic: 'jobs', missingRecords: 0 },
            { topic: 'orders', missingRecords: 3 },
          ],
        })
    }))

  test('a new topic in the source does not hide them', () =>
    withLinkedOrders(2, async (source, target) => {
      await target.link('promote')
      await source.produce('orders', 1)
      await source.fill('jobs', 1)
      expect(await target.link('promote')).toMatchObject({
        obstacles: [expect.stringContaining('jobs-0')],
        warnings: LATE,
      })
    }))

  test('records that a reversed link has copied do not count', () =>
    withLinkedOrders(2, async (original, standby) => {
      await standby.link('promote')
      await standby.produce('orders', 1)
      await original.link('reverse', { from: standby })
      await original.untilCopied(standby, 'orders')
      await original.link('promote')
      expect((await standby.link('promote')).warnings).toEqual([])
    }))

  test('a failed-over topic counts too, also after its deletion here', () =>
    withLinkedOrders(2, async (source, target) => {
      await target.link('failover', { topics: ['orders'] })
      await deleteTopics(target.kafka, ['orders'])
      await source.produce('orders', 1)
      expect((await target.link('promote')).warnings).toEqual(LATE)
    }))

  test('a topic that the source hides is reported as unchecked', () =>
    withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
      await source.fill('orders', 2)
      await target.follow(source, 'orders')
      await target.link('promote')
      const orders = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
      await createAcls(source.kafka, [
        { ...orders, principal: 'User:*', host: '*', operation: 'ALL', permission: 'DENY' },
      ])
      expect(await target.link('promote')).toMatchObject({
        warnings: [expect.stringMatching(/^Failed to check .* orders-0: .*TOPIC_AUTHORIZATION_FAILED/)],
        hasUncheckedPartitions: true,
      })
    }))

  test('an offline partition does not hide those of another', () =>
    withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
      await source.fill('orders', 2, {}, [1])
      await source.fill('jobs', 1, {}, [3])
      await target.follow(source, 'orders')
      await target.link('promote')
      await source.produce('orders', 1)
      await source.hosts.stop(nodeId(3), 'clean')
      expect(await target.link('promote')).toMatchObject({
        warnings: [...LATE, expect.stringMatching(/^Failed to check .* jobs-0: /)],
        hasUncheckedPartitions: true,
      })
    }))

  test('an empty new partition of a promoted topic does not prevent the last promotion', () =>
    withLinkedOrders(2, async (source, target) => {
      await target.link('promote', { topics: ['orders'] })
      await source.succeed('CreatePartitions', 3, {
        topics: [{ name: 'orders', count: 2, assignments: null }],
        timeoutMs: 5_000,
      })
      expect(await target.link('promote')).toMatchObject({ obstacles: [], warnings: [] })
    }))
})

test('verify names the cluster that it cannot read', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, {}, [3])
    await target.follow(source, 'orders')
    await source.hosts.stop(nodeId(3), 'clean')
    expect((await target.link('verify')).partitions).toMatchObject([
      { verdict: 'unknown', message: expect.stringMatching(/^Failed to read the source: /) },
    ])
  }))

test('a marker that is not copied yet is no difference, even while a later transaction is open', () =>
  withTwoClusters({}, async (source, target) => {
    await source.createTopic('orders', {})
    const endFirst = await source.beginTransaction('orders', 'first')
    await source.beginTransaction('orders', 'second')
    await target.link('create', { from: source })
    await target.until(async () => (await target.partitionStatus('orders'))?.progress?.endOffset === 2)
    await target.link('pause')
    await endFirst(true)
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'equal' }])
  }))
