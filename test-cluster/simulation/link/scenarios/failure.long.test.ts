/** Scripted scenarios of changes in the source that the standby must not follow. */
import { alterConfigs, alterReassignments, commitOffsets, deleteTopics } from '@kavka/client'
import { topicOverrides } from '@kavka/controller'
import { ConfigResourceType, nodeId } from '@kavka/protocol'
import { filesIn } from '../../operator/disk-copies.ts'
import { Position, TIERED } from '../../tiering/tiered-cluster.ts'
import { blockRoutes } from '../cluster-pair.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

async function warningsAfterLoss(source: LinkedCluster, target: LinkedCluster): Promise<string> {
  await target.sleep(SYNC_MS)
  const reconnect = target.disconnect(source)
  await target.restart('kill')
  await target.sleep(4 * SYNC_MS)
  const { warnings } = await target.link('failover', { validateOnly: true })
  reconnect()
  return warnings.join('\n')
}

test('a topic with rejected settings keeps its records and gets new partitions, and a failover names it', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders', { configs: [{ name: 'remote.storage.enable', value: 'true' }] })
    await source.configure('orders', { 'cleanup.policy': 'compact' })
    await source.succeed('CreatePartitions', 3, { topics: [{ name: 'orders', count: 2, assignments: null }] })
    expect(await warningsAfterLoss(source, target)).toMatch(/orders: .* unlimited retention/)
    expect(topicOverrides(target.hosts.image, 'orders').get('retention.ms')).toBe('-1')
    expect(target.hosts.image.topics.byName.get('orders')!.partitions).toHaveLength(2)
    const untiered = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' }
    await expect(target.configure('orders', untiered)).rejects.toThrow('Cannot disable')
    await source.configure('orders', { 'cleanup.policy': 'delete', 'retention.ms': '900000' })
    await target.until(async () => (await target.linkStatus()).sync?.problems.length === 0)
    expect(topicOverrides(target.hosts.image, 'orders').get('retention.ms')).toBe('900000')
  }))

test('a failover names a group whose offsets were rejected before the source was lost', () =>
  withTwoClusters({ target: { properties: { 'offset.metadata.max.bytes': '1' } } }, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    await commitOffsets(source.kafka, 'billing', [{ topic: 'orders', partition: 0, offset: 1, metadata: 'long' }])
    expect(await warningsAfterLoss(source, target)).toMatch(/billing: At the last contact/)
  }))

test('a stopped copy gets a shorter retention only when it continues', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1, { 'retention.ms': '1800000' })
    await target.follow(source, 'orders')
    const reconnect = target.disconnect(source)
    await source.produce('orders', 3)
    await source.trim('orders', 3)
    await source.configure('orders', { 'retention.ms': '900000' })
    reconnect()
    await target.untilStopped('orders')
    await target.sleep(SYNC_MS)
    const retention = () => topicOverrides(target.hosts.image, 'orders').get('retention.ms')
    expect(retention()).toBe('1800000')
    await target.link('resolve', { choice: 'skip' })
    await target.until(() => retention() === '900000')
  }))

test.each([100, 2_000])(
  'a reversed link stops if the source has lost records and uploaded those offsets (record size: %d)',
  (valueBytes) =>
    withTwoClusters(
      { target: { nodeCount: 3, properties: { 'fetch.max.bytes': '1024' } } },
      async (original, standby) => {
        await original.fill('orders', 1)
        await standby.follow(original, 'orders', { replicationFactor: 2 })
        await alterReassignments(standby.kafka, [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
        await standby.sleep(SYNC_MS)
        await standby.hosts.stop(nodeId(3), 'clean')
        await original.produce('orders', 3)
        await standby.link('promote')
        await standby.electUnclean('orders', 3)
        await standby.produce('orders', 2, { valueBytes })
        await standby.configure('orders', TIERED)
        await standby.until(async () => (await standby.offsetAt('orders', Position.earliestLocal)) === 6)
        await original.link('reverse', { from: standby })
        expect(await original.untilStopped('orders')).toMatchObject({ reason: 'truncated' })
        await original.link('resolve', { choice: 'rewind' })
        await original.untilEqual(standby, 'orders')
      },
    ),
)

test('a recopy of the schemas skips IDs, and a late reservation does not undo that', () =>
  withTwoClusters({}, async (source, target) => {
    const reserve = (value: string) =>
      alterConfigs(target.kafka, { type: ConfigResourceType.BROKER, name: '' }, [
        ['kavka.schema.registry.reserved.ids', value],
      ])
    await source.fill('_schemas', 1)
    await target.follow(source, '_schemas')
    await deleteTopics(source.kafka, ['_schemas'])
    await target.untilStopped('_schemas')
    await target.link('resolve', { choice: 'recopy' })
    await expect(reserve('topic:0:1000')).rejects.toThrow('has skipped the schema IDs')
    await reserve('topic:2000000:2001000')
  }))

/** Makes a cold backup of a single node. The returned function restores it. */
async function coldBackup(source: LinkedCluster): Promise<() => Promise<void>> {
  const [id, machine] = [nodeId(1), source.cluster.machine(nodeId(1))]
  await source.hosts.stop(id, 'clean')
  const metadata = new Map(machine.store.content)
  const files = Array.from(filesIn(machine.disk), (path) => [path, Buffer.from(machine.disk.peek(path))] as const)
  await source.heal()
  return async () => {
    await source.hosts.stop(id, 'clean')
    source.hosts.replaceStore(id, metadata)
    for (const path of Array.from(filesIn(machine.disk))) machine.disk.removeFile(path)
    for (const [path, content] of files) machine.disk.writeFile(path, content)
    await source.heal()
  }
}

describe('a link notices a source that was restored from a cold backup', () => {
  test('if compaction has removed the offset of the last copied record', () =>
    withTwoClusters({ source: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (source, target) => {
      await source.fill('orders', 1, { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' })
      const restore = await coldBackup(source)
      for (const key of ['undone', 'undone-too']) await source.produce('orders', 1, { key })
      await target.follow(source, 'orders')
      await target.link('pause')
      await restore()
      await source.produce('orders', 1, { key: 'cold' })
      await source.until(async () => {
        await source.produce('orders', 1, { key: 'hot' })
        return (await source.records('orders')).every(({ offset }) => offset !== 2)
      })
      await target.link('resume')
      expect((await target.untilStopped('orders')).message).toContain('different record at offset 1')
    }))

  test('if only the bucket has the copied records, and fails for a while', () =>
    withTwoClusters({}, async (source, target) => {
      await source.fill('orders', 1)
      const restore = await coldBackup(source)
      await source.produce('orders', 2, { key: 'undone' })
      await target.follow(source, 'orders')
      await target.configure('orders', { 'remote.storage.enable': 'true', 'local.retention.ms': '1' })
      await target.until(async () => (await target.offsetAt('orders', Position.earliestLocal)) === 3)
      await target.link('pause')
      await restore()
      await source.produce('orders', 4)
      target.bucket.faults.denied = true
      await target.link('resume')
      await target.sleep(SYNC_MS)
      expect((await target.partitionStatus('orders'))?.progress?.problem).toContain('from the bucket')
      target.bucket.faults.denied = false
      expect(await target.untilStopped('orders')).toMatchObject({ reason: 'recreated' })
    }))

  test('before it follows the log start offset of a partition that a full response has left out', () =>
    withTwoClusters({ source: { properties: { 'fetch.max.bytes': '1024' } } }, async (source, target) => {
      const topics = ['orders', 'payments']
      for (const topic of topics) await source.fill(topic, 1)
      const restore = await coldBackup(source)
      for (const topic of topics) await source.produce(topic, 2, { key: 'undone' })
      await target.follow(source, 'orders')
      await target.untilCopied(source, 'payments')
      await target.link('pause')
      await restore()
      for (const topic of topics) {
        await source.produce(topic, 4, { valueBytes: 700 })
        await source.trim(topic, 2)
      }
      await target.link('resume')
      for (const topic of topics) {
        await target.untilStopped(topic)
        expect(await target.consume(topic)).toEqual([0, 1, 2])
      }
    }))
})

test.each([0, 4])('a restored source needs a recopy although it looks truncated (log start offset %i)', (start) =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1)
    const restore = await coldBackup(source)
    await source.produce('orders', 5)
    await source.trim('orders', start)
    await target.follow(source, 'orders')
    await target.commit('moved', 'orders', 6)
    await target.link('pause')
    await restore()
    await source.produce('orders', 2, { key: 'new' })
    await target.link('resume')
    expect((await target.untilStopped('orders')).message).toContain('at offsets 3 to 5')
    await expect(target.link('resolve', { choice: 'rewind' })).rejects.toThrow(/below offset 3 .* Choose recopy$/)
    expect(await target.committed('moved', 'orders')).toBe(6)
    await target.link('resolve', { choice: 'recopy' })
    await target.untilEqual(source, 'orders')
  }),
)

test('the failover of an expired partition counts the records that it lacks', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    await target.link('pause')
    await source.produce('orders', 5)
    await source.trim('orders', 3)
    await target.link('resume')
    await target.untilStopped('orders')
    expect((await target.link('failover')).partitions).toMatchObject([{ missingRecords: 5 }])
  }))

test("a verification names the source's records below the start of the copy", () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 3)
    const restore = await coldBackup(source)
    await source.trim('orders', 2)
    await target.follow(source, 'orders')
    await restore()
    const message: unknown = expect.stringContaining('The copy began at offset 2, but the source now starts at 0')
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'different', message }])
  }))

test('a rewind is refused if the source has recreated the topic since the stop', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1)
    const restore = await coldBackup(source)
    await source.produce('orders', 3)
    await target.follow(source, 'orders')
    await restore()
    await target.untilStopped('orders')
    await deleteTopics(source.kafka, ['orders'])
    await source.fill('orders', 1)
    await expect(target.link('resolve', { choice: 'rewind' })).rejects.toThrow('recreated topic orders')
  }))

test('a local group continues after the records that a skip has left out', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    await target.commit('moved', 'orders', 1)
    await target.link('pause')
    await source.produce('orders', 5)
    await source.trim('orders', 3)
    await target.link('resume')
    await target.untilStopped('orders')
    await target.heartbeat('moved', 0)
    await expect(target.link('resolve', { choice: 'skip' })).rejects.toThrow(/^Stop the consumers .*: moved$/)
    await target.heartbeat('moved', -1)
    await target.link('resolve', { choice: 'skip' })
    expect(await target.committed('moved', 'orders')).toBe(3)
    await target.untilCopied(source, 'orders')
    await source.trim('orders', 4)
    while ((await target.offsetAt('orders', Position.earliest)) < 4) await target.sleep(1)
    expect(await target.committed('moved', 'orders')).toBe(4)
    await target.link('promote')
    expect(await target.committed('moved', 'orders')).toBe(4)
  }))

test('a rewound partition does not skip expired records as a first copy does', () =>
  withTwoClusters({}, async (source, target) => {
    await source.createTopic('orders', {})
    const restore = await coldBackup(source)
    await source.produce('orders', 3)
    await target.follow(source, 'orders')
    await restore()
    await target.untilStopped('orders')
    await source.produce('orders', 3)
    await source.trim('orders', 1)
    await target.link('resolve', { choice: 'rewind' })
    expect((await target.untilStopped('orders')).reason).toBe('expired')
  }))

test('a first copy continues when retention overtakes it, and stops for that only after it has caught up', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 6)
    await source.commit('billing', 'orders', 1)
    await target.link('create', { from: source, throttle: 1 })
    await target.sleep(4 * SYNC_MS)
    expect(await target.consume('orders')).toEqual([0])
    await source.trim('orders', 4)
    await target.restart('kill')
    await target.link('set', { throttle: 0 })
    await target.untilEqual(source, 'orders')
    expect(await target.committed('billing', 'orders')).toBe(4)
    await target.link('pause')
    await source.produce('orders', 3)
    await source.trim('orders', 8)
    await target.restart('kill')
    await target.link('resume')
    expect((await target.untilStopped('orders')).message).toContain('deleted offsets 6 to 7')
  }))

test('the lag in records is unknown whenever the leader does not see the end of the source', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 5)
    await source.trim('orders', 3)
    await target.follow(source, 'orders')
    const lag = async () => {
      await target.sleep(SYNC_MS)
      const { lagRecords, lagMs } = await target.linkStatus()
      return [lagRecords, lagMs && lagMs >= SYNC_MS - 1_000 ? 'growing' : lagMs]
    }
    expect(await lag()).toEqual([0, 0])
    await target.link('pause')
    expect((await target.linkStatus()).lagRecords).toBeNull()
    await source.produce('orders', 1)
    expect(await lag()).toEqual([null, 'growing'])
    await target.link('resume')
    expect(await lag()).toEqual([0, 0])
    target.disconnect(source)
    expect(await lag()).toEqual([null, 'growing'])
    await target.restart('kill')
    expect(await lag()).toEqual([null, null])
  }))

test('a skip accepts only the expired records that its stop has named', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    await target.link('pause')
    await source.produce('orders', 5)
    await source.trim('orders', 2)
    await target.link('resume')
    await target.untilStopped('orders')
    await source.trim('orders', 4)
    await target.link('resolve', { choice: 'skip' })
    expect((await target.untilStopped('orders')).message).toContain('offsets 2 to 3')
  }))

test('an empty partition that has caught up stops for expired records', () =>
  withTwoClusters({}, async (source, target) => {
    await source.createTopic('orders', { 'delete.retention.ms': '1000' })
    await target.follow(source, 'orders')
    await target.sleep(4 * SYNC_MS)
    await target.link('pause')
    await source.produce('orders', 3)
    await source.trim('orders', 1)
    await target.link('resume')
    expect((await target.untilStopped('orders')).reason).toBe('expired')
  }))

test('a failover succeeds through a runner that has lost its cluster', () =>
  withTwoClusters({ target: { nodeCount: 3, voterCount: 3 } }, async (source, target) => {
    await source.fill('orders', 2)
    await target.follow(source, 'orders', { replicationFactor: 3 })
    blockRoutes(
      target.cluster,
      [2, 3].flatMap((id) => [[1, id] as const, [id, 1] as const]),
      'cut',
    )
    await target.sleep(SYNC_MS)
    target.kafka.restrictTo(target.kafka.cluster.brokers.filter(({ nodeId }) => nodeId === 1))
    expect((await target.link('failover')).partitions).toMatchObject([{ isWritable: true, cutOffset: 2 }])
  }))
