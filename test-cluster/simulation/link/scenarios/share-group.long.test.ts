/** Scripted scenarios of share groups that the source changes while the link does not see it. */
import {
  alterConfigs,
  alterShareGroupOffsets,
  BrokerConnection,
  createPartitions,
  deleteGroup,
  deleteShareGroupOffsets,
  deleteTopics,
  describeConfigs,
  describeShareGroupOffsets,
} from '@kavka/client'
import { buildBatch, ConfigResourceType } from '@kavka/protocol'
import { SYNC_MS, withLinkedOrders, withTwoSources } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const GROUP = { type: ConfigResourceType.GROUP, name: 'workers' }
const ISOLATION = 'share.isolation.level'
const DIFFERENT = expect.stringContaining(`in the source: workers (${ISOLATION})`) as unknown

async function isolationOf({ kafka }: LinkedCluster) {
  return (await describeConfigs(kafka, GROUP)).find(({ name }) => name === ISOLATION)?.value
}

function seek({ kafka }: LinkedCluster, partition: number, offset: number): Promise<void> {
  return alterShareGroupOffsets(kafka, GROUP.name, [{ topic: 'orders', partition, offset }])
}

test('a source that has lost its topics deletes no setting until the operator follows it', () =>
  withLinkedOrders(2, async (source, target) => {
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, 'read_uncommitted']])
    await alterConfigs(source.kafka, GROUP, [['share.auto.offset.reset', 'latest']])
    await target.sleep(SYNC_MS)
    await deleteTopics(source.kafka, ['orders'])
    await alterConfigs(source.kafka, GROUP, [['share.auto.offset.reset', null]])
    await target.sleep(SYNC_MS)
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, null]])
    await source.fill('orders', 3)
    await target.untilStopped('orders')
    await target.sleep(SYNC_MS)
    expect(await isolationOf(target)).toBe('read_uncommitted')
    await target.link('pause')
    expect((await target.link('failover', { validateOnly: true })).warnings.join()).toContain(`deleted ${ISOLATION}`)
    await target.link('resume')
    await target.link('resolve', { choice: 'recopy' })
    await target.sleep(SYNC_MS)
    expect(await isolationOf(target)).toBe('read_committed')
  }))

test('a failover names a setting that the link has withheld for only one round', () =>
  withLinkedOrders(2, async (source, target) => {
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, 'read_committed']])
    await target.sleep(SYNC_MS)
    await deleteTopics(source.kafka, ['orders'])
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, null]])
    await target.sleep(SYNC_MS)
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, 'read_uncommitted']])
    await target.until(async () => JSON.stringify(await target.linkStatus()).includes('=read_uncommitted'))
    await target.link('pause')
    expect((await target.link('failover')).warnings.join()).toContain(`set ${ISOLATION}=read_uncommitted`)
  }))

test('a reversal without diverged records rewrites the start offset, which drops the acknowledgments above it', () =>
  withLinkedOrders(2, async (original, standby) => {
    await seek(original, 0, 1)
    await standby.link('promote')
    const requests = jest.spyOn(BrokerConnection.prototype, 'request')
    await original.link('reverse', { from: standby })
    const writes = requests.mock.calls.flatMap(([api, body]) => (api === 'CopyOffsets' ? [body] : []))
    requests.mockRestore()
    expect(writes).toMatchObject([{ groupId: GROUP.name, topics: [{ partitions: [{ committedOffset: 1 }] }] }])
  }))

test('a group with another local setting needs a review', () =>
  withLinkedOrders(2, async (source, target) => {
    await seek(source, 0, 1)
    await alterConfigs(target.kafka, GROUP, [[ISOLATION, 'read_uncommitted']])
    await target.sleep(SYNC_MS)
    expect((await target.linkStatus()).sync).toMatchObject({
      groups: [{ state: 'review' }],
      differentSettings: [{ groupId: GROUP.name, names: [ISOLATION] }],
    })
  }))

test('a promotion names settings that were all deleted before the reversal', () =>
  withLinkedOrders(2, async (original, standby) => {
    await alterConfigs(original.kafka, GROUP, [[ISOLATION, 'read_uncommitted']])
    await standby.link('promote')
    await alterConfigs(standby.kafka, GROUP, [[ISOLATION, null]])
    await original.link('reverse', { from: standby })
    expect((await original.link('promote')).warnings).toEqual([DIFFERENT])
  }))

test.each([
  ['names and replaces', 'orders', 'read_committed'],
  ['keeps', 'local', 'read_uncommitted'],
])('a reversal %s the setting of a group that reads the topic %s', (_effect, topic, isolation) =>
  withLinkedOrders(2, async (original, standby) => {
    await standby.link('promote')
    await seek(standby, 0, 1)
    await original.fill('local', 1)
    await alterShareGroupOffsets(original.kafka, GROUP.name, [{ topic, partition: 0, offset: 1 }])
    await alterConfigs(original.kafka, GROUP, [[ISOLATION, 'read_uncommitted']])
    const { warnings } = await original.link('reverse', { from: standby, topicPattern: 'orders' })
    expect(warnings.join().includes(`workers (${ISOLATION}=read_uncommitted)`)).toBe(topic === 'orders')
    await original.sleep(SYNC_MS)
    expect(await isolationOf(original)).toBe(isolation)
  }),
)

test('a group with offsets in a writable topic keeps a setting that the source deletes', () =>
  withLinkedOrders(2, async (source, target) => {
    await seek(source, 0, 1)
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, 'read_uncommitted']])
    await target.sleep(SYNC_MS)
    await target.fill('local', 1)
    await alterShareGroupOffsets(target.kafka, GROUP.name, [{ topic: 'local', partition: 0, offset: 1 }])
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, null]])
    await target.sleep(SYNC_MS)
    expect(await isolationOf(target)).toBe('read_uncommitted')
    expect((await target.link('promote')).warnings).toContainEqual(DIFFERENT)
  }))

test('a repeated reversal rejects another pattern for groups', () =>
  withLinkedOrders(2, async (original, standby) => {
    await standby.link('promote')
    await original.link('reverse', { from: standby })
    await expect(original.link('reverse', { from: standby, groupPattern: '' })).rejects.toThrow('(--groups)')
  }))

test('a start offset that a recreated group lacks needs a review, and a deleted group leaves the status', () =>
  withLinkedOrders(2, async (source, target) => {
    await createPartitions(source.kafka, [{ name: 'orders', count: 2 }])
    await seek(source, 0, 2)
    await target.sleep(SYNC_MS)
    await target.link('pause')
    await deleteGroup(source.kafka, GROUP.name)
    await seek(source, 1, 0)
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, 'read_uncommitted']])
    await target.link('resume')
    const { obstacles } = await target.link('promote', { validateOnly: true })
    expect(obstacles).toEqual([expect.stringContaining('higher offsets here than in the source: workers')])
    expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state: 'review', aheadTopics: ['orders'] }])
    await deleteShareGroupOffsets(target.kafka, GROUP.name, ['orders'])
    await target.sleep(SYNC_MS)
    expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state: 'ready' }])
    expect(await isolationOf(target)).toBe('read_uncommitted')
    await deleteGroup(source.kafka, GROUP.name)
    await target.sleep(2 * SYNC_MS)
    expect((await target.linkStatus()).sync?.groups).toEqual([])
  }))

test('a partition without a start offset needs a review, and does not count as an added one', () =>
  withLinkedOrders(2, async (source, target) => {
    await addFilledPartition(source)
    await joinAndLeave(source)
    await target.sleep(SYNC_MS)
    await seek(source, 0, 1)
    await target.sleep(2 * SYNC_MS)
    const unsetPartitions = [{ topic: 'orders', partition: 1 }]
    expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state: 'review', unsetPartitions }])
    expect((await target.link('promote')).obstacles).toEqual([expect.stringContaining('workers (orders-1)')])
    await target.link('promote', { accepted: ['group-offsets'] })
    await joinAndLeave(target)
    const offsets = await describeShareGroupOffsets(target.kafka, GROUP.name)
    expect(offsets).toMatchObject([{ startOffset: 1 }, { startOffset: null }])
  }))

test('the link keeps a start offset that is set here while the source has none', () =>
  withLinkedOrders(2, async (source, target) => {
    await joinAndLeave(source)
    await target.sleep(2 * SYNC_MS)
    await seek(target, 0, 1)
    await target.sleep(2 * SYNC_MS)
    expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state: 'review', aheadTopics: [] }])
    expect((await target.link('promote')).obstacles).toEqual([expect.stringContaining('workers (orders-0)')])
    expect(await describeShareGroupOffsets(target.kafka, GROUP.name)).toMatchObject([{ startOffset: 1 }])
  }))

test('a group keeps the start offsets that the source deletes, and needs a review', () =>
  withLinkedOrders(2, async (source, target) => {
    await seek(source, 0, 1)
    await target.sleep(SYNC_MS)
    await deleteShareGroupOffsets(source.kafka, GROUP.name, ['orders'])
    await target.sleep(SYNC_MS)
    expect((await target.linkStatus()).sync?.groups).toMatchObject([{ state: 'review', keptTopics: ['orders'] }])
    expect(await describeShareGroupOffsets(target.kafka, GROUP.name)).toMatchObject([{ startOffset: 1 }])
  }))

test('a promotion does not advise a seek to the start for a group that has moved', () =>
  withLinkedOrders(2, async (source, target) => {
    await joinAndLeave(source)
    await target.sleep(2 * SYNC_MS)
    await seek(target, 0, 1)
    await joinAndLeave(target)
    const warnings = (await target.link('promote')).warnings.join()
    expect(warnings).toContain('their own offsets here: workers')
    expect(warnings).not.toContain('--to start')
  }))

test('a promotion names a partition that the source does not list for the group', () =>
  withLinkedOrders(2, async (source, target) => {
    await addFilledPartition(source)
    await seek(source, 0, 1)
    await createPartitions(source.kafka, [{ name: 'orders', count: 3 }])
    await target.sleep(SYNC_MS)
    expect((await target.link('promote')).obstacles).toEqual([expect.stringMatching(/workers \(orders-1.* orders-2\)/)])
  }))

async function addFilledPartition(source: LinkedCluster): Promise<void> {
  await createPartitions(source.kafka, [{ name: 'orders', count: 2 }])
  await source.sleep(1_000)
  const records = buildBatch([{ timestamp: Math.floor(source.client.process.wallMs()), key: null, value: null }])
  const topicData = [{ name: 'orders', partitionData: [{ index: 1, records }] }]
  await source.succeed('Produce', 12, { acks: -1, timeoutMs: 5_000, topicData })
}

/** The member fetches nothing. */
async function joinAndLeave(cluster: LinkedCluster): Promise<void> {
  for (const memberEpoch of [0, -1]) {
    const request = { groupId: GROUP.name, memberId: 'worker', memberEpoch, subscribedTopicNames: ['orders'] }
    await cluster.kafka.toCoordinator({ type: 'group', key: GROUP.name }, 'ShareGroupHeartbeat', request)
    await cluster.sleep(3_000)
  }
}

test('a group that reads the copy from another source keeps a setting that the source deletes', () =>
  withTwoSources(async (source, other, target) => {
    await source.fill('orders', 2)
    await other.fill('jobs', 1)
    await seek(source, 0, 1)
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, 'read_uncommitted']])
    await target.follow(source, 'orders')
    await target.link('create', { name: 'other', from: other, groupPattern: '' })
    await target.sleep(SYNC_MS)
    await alterShareGroupOffsets(target.kafka, GROUP.name, [{ topic: 'jobs', partition: 0, offset: 1 }])
    await alterConfigs(source.kafka, GROUP, [[ISOLATION, null]])
    await target.sleep(SYNC_MS)
    expect(await isolationOf(target)).toBe('read_uncommitted')
  }))

test('a promotion names a group that has run here and keeps offsets that the source has deleted', () =>
  withLinkedOrders(2, async (source, target) => {
    const member = { groupId: GROUP.name, memberId: 'member', subscribedTopicNames: ['absent'] }
    await target.succeed('FindCoordinator', 3, { key: GROUP.name, keyType: 0 })
    for (const memberEpoch of [0, -1]) await target.succeed('ShareGroupHeartbeat', 1, { ...member, memberEpoch })
    await seek(source, 0, 1)
    await target.sleep(SYNC_MS)
    await deleteGroup(source.kafka, GROUP.name)
    expect((await target.link('promote')).warnings).toEqual([expect.stringContaining('the source has none: workers')])
  }))
