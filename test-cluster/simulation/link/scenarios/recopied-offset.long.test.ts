/** Scripted scenarios of the committed offsets that a `recopy` or a reversal replaces. */
import {
  alterShareGroupOffsets,
  deleteGroup,
  deleteRecords,
  deleteTopics,
  describeShareGroupOffsets,
} from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const RECOPY = { choice: 'recopy' }

function withStoppedOrders(scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>): Promise<void> {
  return withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, {}, [2])
    await source.commit('readers', 'orders', 1)
    await alterShareGroupOffsets(source.kafka, 'workers', [{ topic: 'orders', partition: 0, offset: 1 }])
    await target.follow(source, 'orders')
    await target.sleep(SYNC_MS)
    await target.link('pause')
    await source.produce('orders', 5)
    await source.commit('readers', 'orders', 4)
    await alterShareGroupOffsets(source.kafka, 'workers', [{ topic: 'orders', partition: 0, offset: 4 }])
    await deleteRecords(source.kafka, [{ topic: 'orders', partition: 0, beforeOffset: 3 }])
    await target.link('resume')
    await target.untilStopped('orders')
    await scenario(source, target)
  })
}

test("a recopy ends with the source's offsets, and names a group that only this cluster has", () =>
  withStoppedOrders(async (_source, target) => {
    await target.commit('local', 'orders', 1)
    const preview = await target.link('resolve', { ...RECOPY, validateOnly: true })
    for (const id of ['local', 'readers', 'workers']) expect(preview.warnings.join()).toContain(`${id} (orders)`)
    const { warnings } = await target.link('resolve', RECOPY)
    expect(await target.committed('readers', 'orders')).toBe(4)
    expect(await describeShareGroupOffsets(target.kafka, 'workers')).toMatchObject([{ startOffset: 4 }])
    expect(warnings).toEqual([
      expect.stringContaining('lower or higher: local (offset 1 of orders-0). '),
      expect.stringContaining('has not copied again: local (orders). '),
    ])
  }))

test('a group that has committed here before a recopy keeps its offsets when the source deletes them', () =>
  withStoppedOrders(async (source, target) => {
    await target.commit('readers', 'orders', 1)
    await target.link('resolve', RECOPY)
    await deleteGroup(source.kafka, 'readers')
    await target.sleep(SYNC_MS)
    expect(await target.committed('readers', 'orders')).toBe(4)
    expect((await target.link('promote')).warnings.join()).toContain('the source has none: readers')
  }))

test('a recopy names a selected topic that has not stopped', () =>
  withStoppedOrders(async (source, target) => {
    await source.fill('jobs', 1)
    await target.untilCopied(source, 'jobs')
    const { warnings } = await target.link('resolve', { ...RECOPY, topics: ['orders', 'jobs'] })
    expect(warnings).toEqual([expect.stringMatching(/offers recopy: jobs$/)])
  }))

test("a resolve repeats the warnings for its own topic, but not another topic's", () =>
  withStoppedOrders(async (source, target) => {
    await source.fill('jobs', 1)
    await target.untilCopied(source, 'jobs')
    await deleteTopics(source.kafka, ['jobs'])
    await target.untilStopped('jobs')
    await target.commit('local', 'orders', 1)
    await target.link('resolve', { ...RECOPY, topics: ['orders'] })
    expect((await target.link('resolve', { ...RECOPY, topics: ['jobs'] })).warnings).toEqual([])
    await expect(target.link('resolve', { ...RECOPY, topics: ['orders'] })).rejects.toThrow('local (orders)')
  }))

test('a moved group is behind and is named if the source fails during a recopy', () =>
  withStoppedOrders(async (source, target) => {
    const stateOf = async () =>
      (await target.linkStatus()).sync?.groups.find(({ groupId }) => groupId === 'readers')?.state
    await target.commit('readers', 'orders', 1)
    await target.until(async () => (await stateOf()) === 'moved')
    const recopy = target.link('resolve', RECOPY)
    while (target.hosts.image.topics.byName.has('orders')) await target.sleep(0.5)
    target.disconnect(source)
    expect((await recopy).warnings.join()).toContain('readers (orders)')
    expect(await stateOf()).toBe('behind')
  }))

test('a recopy keeps the copy and its offsets while the partition is offline in the source', () =>
  withStoppedOrders(async (source, target) => {
    await source.hosts.stop(nodeId(2), 'clean')
    await expect(target.link('resolve', RECOPY)).rejects.toThrow('have an offline partition in the source')
    expect(await target.records('orders')).toHaveLength(1)
    expect(await target.committed('readers', 'orders')).toBe(1)
  }))

test('a moved group whose offset in the source is out of range continues at the log start offset', () =>
  withStoppedOrders(async (source, target) => {
    await source.commit('readers', 'orders', 0)
    await target.commit('readers', 'orders', 1)
    expect((await target.link('resolve', RECOPY)).warnings.join()).toContain('readers (offset 1 of orders-0)')
    expect(await target.committed('readers', 'orders')).toBe(3)
    await deleteRecords(source.kafka, [{ topic: 'orders', partition: 0, beforeOffset: 4 }])
    expect((await target.link('promote')).obstacles).toEqual([])
    expect(await target.committed('readers', 'orders')).toBe(4)
  }))

test.each(['rewind', 'recopy'])(
  'after %s, offsets without an epoch that are past a truncation need a review',
  (choice) =>
    withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
      await source.fill('orders', 1, {}, [2, 3])
      await alterShareGroupOffsets(source.kafka, 'slow', [{ topic: 'orders', partition: 0, offset: 1 }])
      await source.hosts.stop(nodeId(3), 'clean')
      await source.produce('orders', 2)
      await alterShareGroupOffsets(source.kafka, 'workers', [{ topic: 'orders', partition: 0, offset: 3 }])
      await source.commit('readers', 'orders', 3)
      await target.follow(source, 'orders')
      await target.sleep(SYNC_MS)
      await source.electUnclean('orders', 3)
      await source.produce('orders', 4)
      await target.untilStopped('orders')
      const { warnings } = await target.link('resolve', { choice })
      expect(warnings).toContainEqual(expect.stringContaining('lost records: workers (offset 1 of orders-0). '))
      const states = async () => {
        await target.sleep(SYNC_MS)
        return Object.fromEntries(
          (await target.linkStatus()).sync!.groups.map(({ groupId, state }) => [groupId, state]),
        )
      }
      await target.restart('kill')
      expect(await states()).toEqual({ slow: 'ready', workers: 'review', readers: 'review' })
      await source.commit('readers', 'orders', 1)
      expect(await states()).toMatchObject({ readers: 'ready' })
      await source.commit('readers', 'orders', 3)
      expect(await states()).toMatchObject({ readers: 'ready' })
      expect((await target.link('promote')).obstacles).toEqual([
        expect.stringMatching(/^These groups can skip records.*: workers \(orders-0\)/),
      ])
    }),
)

test.each(['reversed', 'copied again'])('an older offset from the standby stays in range if the topic is %s', (how) =>
  withTwoClusters({}, async (original, standby) => {
    for (const name of ['orders', 'jobs']) await original.fill(name, 5)
    await original.commit('readers', 'orders', 1)
    await standby.follow(original, 'orders')
    await standby.link('promote')
    await original.commit('readers', 'orders', 4)
    if (how === 'copied again') await deleteTopics(original.kafka, ['orders'])
    await original.link('reverse', { from: standby })
    await original.sleep(SYNC_MS)
    await standby.trim('orders', 3)
    expect((await original.link('promote')).obstacles).toEqual([])
    expect(await original.committed('readers', 'orders')).toBe(3)
    await original.trim('orders', 4)
    await original.sleep(1_000)
    expect(await original.committed('readers', 'orders')).toBe(4)
  }),
)
