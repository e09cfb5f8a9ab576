/** Scripted scenarios of unusual commits, and of groups that the source hides. */
import {
  commitOffsets,
  createAcls,
  createPartitions,
  deleteAcls,
  deleteGroupOffsets,
  deleteTopics,
  fetchCommitted,
} from '@kavka/client'
import type { Acl } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { SYNC_MS, UNPRIVILEGED, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

function commitInFirstEpoch({ kafka }: LinkedCluster, offset: number): Promise<void> {
  return commitOffsets(kafka, 'shop', [{ topic: 'orders', partition: 0, offset, leaderEpoch: 0 }])
}

test.each([false, true])('a local commit with leader epoch 0 stays (reversed: %s)', (isReversed) =>
  withLinkedOrders(0, async (original, standby) => {
    if (isReversed) await standby.link('promote').then(() => original.link('reverse', { from: standby }))
    const [source, target] = isReversed ? [standby, original] : [original, standby]
    await source.produce('orders', 3)
    await source.commit('shop', 'orders', 1)
    await target.sleep(SYNC_MS)
    await commitInFirstEpoch(target, 3)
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
    expect((await target.link('promote')).obstacles).toEqual([
      expect.stringContaining('their offsets: beyond (orders-0).'),
    ])
  }))

test('a link without permissions on the source cluster can be promoted, with a warning of hidden groups', () => {
  return withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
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
    const hidden = 'The link can miss groups'
    expect(JSON.stringify(await target.link('check', fields))).toContain(hidden)
    await target.link('create', fields)
    expect((await target.linkStatus()).sync?.mayHideGroups).toBe(true)
    expect((await target.link('failover', { validateOnly: true })).warnings.join()).toContain(hidden)
    expect(await target.link('promote')).toMatchObject({
      obstacles: [],
      warnings: expect.arrayContaining([expect.stringContaining(hidden), expect.stringContaining('can miss topics')]),
    })
  })
})

describe.each([1, 5])('a group that was copied at offset 3 and then commits %d', (offset) => {
  test.each([
    { place: 'in the source', hasMembers: false, expected: offset },
    { place: 'in the source', hasMembers: true, expected: offset },
    { place: 'before the reversal', hasMembers: false, expected: 3 },
    { place: 'before the reversal', hasMembers: true, expected: offset },
    { place: 'after the reversal', hasMembers: false, expected: offset },
    { place: 'after the reversal', hasMembers: true, expected: offset },
  ])('$place is at $expected (members at the reversal: $hasMembers)', ({ place, hasMembers, expected }) =>
    withLinkedOrders(6, async (original, standby) => {
      await commitInFirstEpoch(original, 3)
      await original.joinAndLeave('shop')
      await standby.link('promote')
      if (place === 'in the source') await standby.commit('shop', 'orders', offset)
      if (place === 'before the reversal') await commitInFirstEpoch(original, offset)
      if (hasMembers) await original.heartbeat('shop', 0)
      const { warnings } = await original.link('reverse', { from: standby })
      expect(warnings).toHaveLength(hasMembers ? 1 : 0)
      await original.link('pause')
      if (hasMembers) await original.heartbeat('shop', -1)
      if (place === 'after the reversal') await commitInFirstEpoch(original, offset)
      await original.link('resume')
      await original.sleep(SYNC_MS)
      expect(await original.committed('shop', 'orders')).toBe(expected)
    }),
  )
})

test('a failover names the differences of groups after their partition has gone offline in the source', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 4, {}, [3])
    for (const group of ['ahead', 'reset', 'withheld']) await source.commit(group, 'orders', 2)
    await source.commit('beyond', 'orders', 9)
    await target.follow(source, 'orders')
    await target.sleep(SYNC_MS)
    await target.commit('ahead', 'orders', 3)
    await target.commit('withheld', 'orders', 1)
    await source.hosts.stop(nodeId(3), 'clean')
    await source.commit('reset', 'orders', 0)
    await target.sleep(2 * SYNC_MS)
    const warnings = (await target.link('failover')).warnings.join()
    expect(warnings).toMatch(/their own offsets here: ahead|higher offsets here than in the source: ahead/)
    expect(warnings).toMatch(/would repeat records[^:]*: withheld/)
    expect(warnings).toMatch(/the topic of their offsets: beyond/)
    expect(warnings).toMatch(/not completely copied: [^.]*reset/)
  }))

test('a group that keeps an offset which the source has deleted needs a review', () =>
  withLinkedOrders(2, async (source, target) => {
    await source.fill('jobs', 2)
    for (const topic of ['orders', 'jobs']) await source.commit('shop', topic, 2)
    await target.sleep(2 * SYNC_MS)
    await target.joinAndLeave('shop')
    for (const [cluster, state] of [
      [source, 'review'],
      [target, 'ready'],
    ] as const) {
      await deleteGroupOffsets(cluster.kafka, 'shop', [{ topic: 'jobs', partition: 0 }])
      await target.sleep(SYNC_MS)
      expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state }])
    }
  }))

const ORDERS = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
const DENIAL: Acl = { ...ORDERS, principal: 'User:*', host: '*', operation: 'ALL', permission: 'DENY' }

test('a topic that an ACL hides for a while neither loses copied offsets nor gets its local commits replaced', () =>
  withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
    for (const topic of ['orders', 'jobs']) {
      await source.fill(topic, 3)
      for (const group of ['copied', 'moved']) await source.commit(group, topic, 3)
    }
    await target.follow(source, 'orders', { copiesAcls: 0 })
    await target.sleep(SYNC_MS)
    await target.commit('moved', 'orders', 1)
    for (let hiddenMs = 500; hiddenMs <= 8_000; hiddenMs += 500) {
      await createAcls(source.kafka, [DENIAL])
      await target.sleep(hiddenMs)
      await deleteAcls(source.kafka, [DENIAL])
      await target.sleep(3_000)
      expect(await target.committed('copied', 'orders')).toBe(3)
    }
    expect(await target.committed('moved', 'orders')).toBe(1)
  }))

test('a group that goes back in the source does not move a local commit forward', () =>
  withLinkedOrders(3, async (source, target) => {
    await source.commit('shop', 'orders', 3)
    await target.sleep(SYNC_MS)
    await target.commit('shop', 'orders', 1)
    await source.commit('shop', 'orders', 2)
    await target.sleep(SYNC_MS)
    expect(await target.committed('shop', 'orders')).toBe(1)
  }))

test.each([
  ['deleted', ({ kafka }: LinkedCluster) => deleteTopics(kafka, ['orders'])],
  ['hidden', ({ kafka }: LinkedCluster) => createAcls(kafka, [DENIAL])],
  ['recreated', (source: LinkedCluster) => deleteTopics(source.kafka, ['orders']).then(() => source.fill('orders', 1))],
])('the groups of a topic that the source has %s need a review, also after a restart', (_, omit) =>
  withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
    for (const topic of ['orders', 'jobs']) {
      await source.fill(topic, 3)
      for (const group of ['both', topic]) await source.commit(group, topic, 1)
    }
    await target.follow(source, 'orders', { copiesAcls: 0 })
    await target.sleep(SYNC_MS)
    await target.commit('orders', 'orders', 3)
    await omit(source)
    await target.restart('clean')
    await target.sleep(SYNC_MS)
    expect((await target.linkStatus()).sync?.groups).toMatchObject([
      { groupId: 'both', state: 'review', topics: ['jobs', 'orders'], omittedTopics: ['orders'] },
      { groupId: 'jobs', state: 'ready', omittedTopics: [] },
      { groupId: 'orders', state: 'review', omittedTopics: ['orders'] },
    ])
    expect((await target.link('failover')).warnings).toContainEqual(
      expect.stringMatching(/the topic of their offsets: both \(orders\).* orders \(orders\)/),
    )
  }),
)

test('a group with members here is reported if it misses a reset or a deletion, but not for its own progress', () =>
  withLinkedOrders(3, async (source, target) => {
    const groups = ['deleted', 'progressed', 'reset', 'tried']
    await source.fill('jobs', 3)
    for (const group of groups) await source.commit(group, group === 'tried' ? 'jobs' : 'orders', 2)
    await target.sleep(2 * SYNC_MS)
    await target.commit('progressed', 'orders', 3)
    await target.commit('tried', 'jobs', 3)
    for (const group of groups) await target.heartbeat(group, 0)
    await source.commit('reset', 'orders', 1)
    await deleteGroupOffsets(source.kafka, 'deleted', [{ topic: 'orders', partition: 0 }])
    await target.sleep(SYNC_MS)
    expect(await target.link('promote')).toMatchObject({
      obstacles: [expect.stringMatching(/higher offsets here than in the source: reset \(orders\).* tried \(jobs\)\./)],
      warnings: [expect.stringContaining('the source has none: deleted (orders).')],
    })
  }))

test('a group that has not run here loses only the offset that the source deletes', () =>
  withLinkedOrders(3, async (source, target) => {
    await createPartitions(source.kafka, [{ name: 'orders', count: 2 }])
    const offsets = [2, 0].map((offset, partition) => ({ topic: 'orders', partition, offset }))
    await target.sleep(SYNC_MS)
    await commitOffsets(source.kafka, 'shop', offsets)
    await target.sleep(SYNC_MS)
    await deleteGroupOffsets(source.kafka, 'shop', offsets.slice(0, 1))
    await target.sleep(SYNC_MS)
    expect(await fetchCommitted(target.kafka, 'shop', null)).toMatchObject(offsets.slice(1))
    expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state: 'ready' }])
  }))

test.each([
  ['GROUP', 'app'],
  ['TOPIC', 'orders'],
] as const)('the status omits an uncommitted group if the user may not describe its %s', (resourceType, resourceName) =>
  withTwoClusters({ target: UNPRIVILEGED }, async (source, target) => {
    await source.fill('orders', 1)
    await source.commit('other', 'orders', 0)
    await source.heartbeat('app', 0)
    await target.follow(source, 'orders', { copiesAcls: 0 })
    await target.sleep(SYNC_MS)
    expect((await target.linkStatus()).sync!.uncommittedGroups).toHaveLength(1)
    const denial = { principal: 'User:*', host: '*', operation: 'ALL', permission: 'DENY' } as const
    await createAcls(target.kafka, [{ ...denial, resourceType, resourceName, patternType: 'LITERAL' }])
    expect((await target.linkStatus()).sync!.uncommittedGroups).toEqual([])
  }),
)
