/** Scripted scenarios of a link that copies, on the virtual clock. */
import { createAcls, createPartitions, deleteTopics } from '@kavka/client'
import { ApiKey, batchDeleteHorizonMs, buildBatch, ErrorCode } from '@kavka/protocol'
import { runEmbedded } from '@kavka/kavka/embedded-commands'
import { Position, range, TIERED } from '../../tiering/tiered-cluster.ts'
import { LINK_NAME, SECURED, SYNC_MS, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const BACKED_UP = { properties: { 'kavka.backup.enable': 'true' } }

async function produceBatch(cluster: LinkedCluster, values: readonly (string | null)[]): Promise<void> {
  const [timestamp, key] = [Math.floor(cluster.client.process.wallMs()), Buffer.from('key')]
  const records = buildBatch(
    values.map((value) => ({ timestamp, key, value: value === null ? null : Buffer.from(value) })),
  )
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
  await cluster.succeed('Produce', 12, { acks: -1, timeoutMs: 5_000, topicData })
}

describe('records', () => {
  test('transactions keep their outcomes, also when the leader of the target fails', () =>
    withTwoClusters({ target: { nodeCount: 3, voterCount: 3 } }, async (source, target) => {
      await source.fill('orders', 1)
      const endFirst = await source.beginTransaction('orders', 'first')
      const endSecond = await source.beginTransaction('orders', 'second')
      await target.follow(source, 'orders', { replicationFactor: 3 })
      expect(await target.consume('orders')).toEqual([0])
      await target.failOver('orders', 'kill')
      await endFirst(false)
      await endSecond(true)
      await target.untilCopied(source, 'orders')
      expect(await target.consume('orders')).toEqual([0, 2])
    }))

  test('the link follows new topics, partitions, settings and the log start offset', () =>
    withLinkedOrders(5, async (source, target) => {
      await source.fill('jobs', 2)
      await createPartitions(source.kafka, [{ name: 'orders', count: 2 }])
      await source.configure('orders', { 'max.message.bytes': '5000' })
      await source.trim('orders', 3)
      await target.sleep(SYNC_MS)
      expect(await target.consume('jobs')).toEqual([0, 1])
      expect(await target.consume('orders')).toEqual([3, 4])
      const { topics, configs } = target.hosts.image
      expect(topics.byName.get('orders')!.partitions).toHaveLength(2)
      expect(configs.get('2:orders')!.get('max.message.bytes')).toBe('5000')
    }))

  test.each(['log start offset', 'gap'])('a %s above 2^32 survives replication and a power loss', (kind) =>
    withTwoClusters({ source: BACKED_UP, target: { nodeCount: 2 } }, async (source, target) => {
      await source.fill('old', 2)
      await source.createPoint()
      await source.restore({ topics: [{ name: 'old', newName: 'orders' }], offsetGap: 2 ** 33 })
      const end = await source.offsetAt('orders', Position.latest)
      expect(end).toBeGreaterThan(2 ** 32)
      await source.produce('orders', 3)
      if (kind !== 'gap') await source.trim('orders', end + 1)
      await target.follow(source, 'orders', { replicationFactor: 2 })
      await target.restart('power')
      await source.produce('orders', 1)
      await target.untilEqual(source, 'orders')
    }),
  )

  test('a linked topic can be tiered, backed up and restored as a writable topic', () =>
    withTwoClusters({ target: BACKED_UP }, async (source, target) => {
      await source.fill('orders', 8)
      await source.trim('orders', 3)
      const configs = (['remote.storage.enable', 'local.retention.ms'] as const).map((name) => ({
        name,
        value: TIERED[name],
      }))
      await target.follow(source, 'orders', { configs })
      await target.untilRemote('orders')
      await target.restart('kill')
      await source.produce('orders', 1)
      await target.untilEqual(source, 'orders')
      await target.createPoint()
      await target.restore({ topics: [{ name: 'orders', newName: 'copy' }], offsetGap: 0 })
      await target.produce('copy', 1)
      expect(await target.consume('copy')).toEqual(range(3, 10))
      await source.trim('orders', 5)
      await target.until(async () => (await target.offsetAt('orders', Position.earliest)) === 5)
    }))

  test('the throttle limits the rate', () =>
    withTwoClusters({}, async (source, target) => {
      await source.createTopic('orders', { 'segment.bytes': '10000000' })
      await source.produce('orders', 40, { valueBytes: 100_000 })
      const { elapsedMs } = await target.timed(target.follow(source, 'orders', { throttle: 400_000 }))
      expect(elapsedMs).toBeGreaterThan(6_000)
      expect(elapsedMs).toBeLessThan(14_000)
    }))

  test('committed offsets are copied while the throttle allows only rare fetches', () =>
    withTwoClusters({}, async (source, target) => {
      await source.createTopic('orders', { 'segment.bytes': '10000000' })
      await source.produce('orders', 20, { valueBytes: 100_000 })
      await target.link('create', { from: source, throttle: 7_100 })
      await target.sleep(SYNC_MS)
      for (const offset of [1, 2, 3]) {
        await source.commit('group', 'orders', offset)
        await target.sleep(45_000)
        expect(await target.committed('group', 'orders')).toBe(offset)
      }
    }))

  test('a paused link copies nothing, also after a restart', () =>
    withLinkedOrders(2, async (source, target) => {
      await target.link('pause')
      await source.produce('orders', 2)
      await target.restart('kill')
      await target.sleep(SYNC_MS)
      expect(await target.consume('orders')).toEqual([0, 1])
      await target.link('resume')
      await target.untilEqual(source, 'orders')
    }))
})

test('a linked topic rejects changes with an error that names the link', () =>
  withLinkedOrders(2, async (source, target) => {
    const errorCode = ErrorCode.POLICY_VIOLATION
    const rejection = new RegExp(`"errorCode":${errorCode}.*${LINK_NAME}`)
    await expect(target.produce('orders', 1)).rejects.toThrow(rejection)
    await expect(target.beginTransaction('orders', 'local')).rejects.toThrow(rejection)
    await expect(target.configure('orders', { 'cleanup.policy': 'compact' })).rejects.toThrow(rejection)
    expect(JSON.stringify(await createPartitions(target.kafka, [{ name: 'orders', count: 2 }]))).toMatch(rejection)
    expect(JSON.stringify(await deleteTopics(target.kafka, ['orders']))).toMatch(rejection)
    await expect(runEmbedded('topic trim orders --before 1 --yes'.split(' '), target.kafka)).rejects.toThrow(LINK_NAME)
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: 1 }] }]
    expect(await target.ask(1, ApiKey.DeleteRecords, 2, { topics, timeoutMs: 1_000 })).toMatchObject({
      topics: [{ partitions: [{ errorCode }] }],
    })
    await expect(target.link('delete')).rejects.toThrow(LINK_NAME)
    // This aborts the local transaction, which must leave no marker in the topic.
    await target.initProducer('local')
    await source.produce('orders', 1)
    await target.untilEqual(source, 'orders')
  }))

describe('committed offsets', () => {
  test('they follow the source in both directions', () =>
    withLinkedOrders(5, async (source, target) => {
      for (const offset of [4, 1]) {
        await source.commit('group', 'orders', offset)
        await target.sleep(SYNC_MS)
        expect(await target.committed('group', 'orders')).toBe(offset)
      }
    }))

  test('they are clamped to the records that have arrived', () =>
    withLinkedOrders(2, async (source, target) => {
      await source.commit('group', 'orders', 4)
      await target.sleep(SYNC_MS)
      expect(await target.committed('group', 'orders')).toBe(2)
      await source.produce('orders', 3)
      await target.sleep(SYNC_MS)
      expect(await target.committed('group', 'orders')).toBe(4)
    }))

  test('a local commit stays until the group advances past it in the source', () =>
    withLinkedOrders(5, async (source, target) => {
      await target.commit('group', 'orders', 3)
      await source.commit('group', 'orders', 2)
      await target.sleep(SYNC_MS)
      expect(await target.committed('group', 'orders')).toBe(3)
      await source.commit('group', 'orders', 4)
      await target.sleep(SYNC_MS)
      expect(await target.committed('group', 'orders')).toBe(4)
    }))

  test('a group with a local member gets none', () =>
    withLinkedOrders(5, async (source, target) => {
      await target.succeed('FindCoordinator', 3, { key: 'group', keyType: 0 })
      const member = { groupId: 'group', memberId: 'member', memberEpoch: 0, rebalanceTimeoutMs: 60_000 }
      await target.succeed('ConsumerGroupHeartbeat', 1, {
        ...member,
        subscribedTopicNames: ['orders'],
        topicPartitions: [],
      })
      await source.commit('group', 'orders', 4)
      await target.sleep(SYNC_MS)
      expect(await target.committed('group', 'orders')).toBe(-1)
      expect((await target.linkStatus()).sync!.groups).toMatchObject([{ groupId: 'group', state: 'moved' }])
    }))
})

test('the records of an idle topic leave the disk when the source has deleted all of them', () =>
  withTwoClusters({}, async (source, target) => {
    await source.createTopic('orders', {})
    await source.produce('orders', 1, { key: 'expired' })
    await target.follow(source, 'orders')
    expect(target.filesWith('expired')).toHaveLength(1)
    await source.trim('orders', 1)
    await target.sleep(60_000)
    await target.until(() => target.filesWith('expired').length === 0)
    await target.restart('power')
    await source.produce('orders', 1)
    await target.untilEqual(source, 'orders')
  }))

test('a new topic arrives after the ACL that denies access to it', () =>
  withTwoClusters({ source: SECURED, target: SECURED }, async (source, target) => {
    await target.link('create', { from: source })
    const resource = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
    await createAcls(source.kafka, [
      { ...resource, principal: 'User:ann', host: '*', operation: 'READ', permission: 'DENY' },
    ])
    await source.fill('orders', 1)
    while (!target.hosts.image.topics.byName.has('orders')) await target.sleep(0.1)
    expect(target.hosts.image.acls.byId.size).toBe(1)
  }))

test('a log start offset inside a batch survives a crash after the failover', () =>
  withTwoClusters({}, async (source, target) => {
    await source.createTopic('orders', {})
    await produceBatch(source, ['first', 'second', 'third'])
    await source.trim('orders', 2)
    await target.follow(source, 'orders')
    await target.link('failover')
    await target.restart('kill')
    expect(await target.offsetAt('orders', Position.earliest)).toBe(2)
  }))

test('a copied tombstone does not expire at the time that the source has set', () =>
  withTwoClusters({ source: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (source, target) => {
    const horizonIn = async (cluster: LinkedCluster) =>
      batchDeleteHorizonMs((await cluster.fetch({ orders: 0 }))[0]!.records!, 0)
    await source.createTopic('orders', { 'cleanup.policy': 'compact' })
    await produceBatch(source, [null])
    await source.produce('orders', 6, { key: 'other' })
    await source.until(async () => (await horizonIn(source)) !== null)
    await target.follow(source, 'orders')
    expect(await horizonIn(target)).toBeNull()
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'equal' }])
  }))
