/** Scripted scenarios of restores from a bucket, on the virtual clock. */
import { ApiKey, buildBatch, ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { InitProducerIdResponse, NodeId } from '@kavka/protocol'
import { range, TIERED } from '../tiering/tiered-cluster.ts'
import { EXPIRE_AT_ONCE, withBackedUpCluster } from './backed-up-cluster.ts'
import type { BackedUpCluster } from './backed-up-cluster.ts'

const GAP = 1_000_000_000
const ORDERS = { topic: 'orders', partition: 0 }
const AS_COPY = { topics: [{ name: 'orders', newName: 'copy' }] }
const COPY_RATE = 'remote.log.manager.copy.max.bytes.per.second'
const SLOW_COPY = { properties: { [COPY_RATE]: '500' } }
const SHARE_STATE = {
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
}
const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

const offsetsOf = (committedOffset: number) => ({
  groupId: 'group',
  topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }],
})

async function commitOffsets(cluster: BackedUpCluster, offset: number): Promise<void> {
  await cluster.succeed('FindCoordinator', 3, { key: 'group', keyType: 0 })
  await cluster.succeed('OffsetCommit', 8, offsetsOf(offset))
  const topics = [{ topicName: 'orders', partitions: [{ partitionIndex: 0, startOffset: offset }] }]
  await cluster.succeed('AlterShareGroupOffsets', 0, { groupId: 'workers', topics })
}

async function expectOffsets(cluster: BackedUpCluster, offset: number): Promise<void> {
  expect(await cluster.restorer.committedOffset('group', ORDERS)).toBe(offset)
  const body = { groups: [{ groupId: 'workers', topics: null }] }
  const shared = await cluster.ask(cluster.leaderOf('__consumer_offsets'), ApiKey.DescribeShareGroupOffsets, 0, body)
  expect(shared).toMatchObject({
    groups: [{ topics: [{ topicName: 'orders', partitions: [{ startOffset: offset }] }] }],
  })
}

async function initProducer(cluster: BackedUpCluster, transactionalId: string | null) {
  if (transactionalId !== null) await cluster.succeed('FindCoordinator', 3, { key: transactionalId, keyType: 1 })
  const body = { transactionalId, transactionTimeoutMs: 60_000 }
  const { producerId, producerEpoch } = await cluster.succeed<InitProducerIdResponse>('InitProducerId', 4, body)
  return { producerId, producerEpoch }
}

function untilCopying(cluster: BackedUpCluster): Promise<void> {
  return cluster.until(async () => (await cluster.status()).restores[0]?.state === 'copying')
}

describe('a whole cluster', () => {
  test('a larger cluster gets the records, settings, ACLs, users, quotas, offsets and share state', () =>
    withBackedUpCluster({ properties: { ...AUTHORIZER, ...SHARE_STATE, 'log.retention.ms': '-1' } }, async (old) => {
      await old.fill('orders', 5, { 'max.message.bytes': '5000' })
      await old.fill('history', 4, TIERED)
      await commitOffsets(old, 3)
      await old.configure(null, { 'message.max.bytes': '7000' })
      const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
      await old.succeed('IncrementalAlterConfigs', 1, {
        resources: [{ resourceType: ConfigResourceType.GROUP, resourceName: 'workers', configs }],
      })
      await old.succeed('CreateAcls', 3, {
        creations: [
          {
            resourceType: 2,
            resourceName: 'orders',
            principal: 'User:ann',
            host: '*',
            operation: 3,
            permissionType: 3,
          },
        ],
      })
      await old.succeed('AlterUserScramCredentials', 0, {
        upsertions: [
          {
            name: 'ann',
            mechanism: 1,
            iterations: 4096,
            salt: Buffer.alloc(16, 1),
            saltedPassword: Buffer.alloc(32, 2),
          },
        ],
      })
      await old.succeed('AlterClientQuotas', 1, {
        entries: [
          { entity: [{ entityType: 'user', entityName: 'ann' }], ops: [{ key: 'producer_byte_rate', value: 1e6 }] },
        ],
      })
      const describeAll = async (cluster: BackedUpCluster) => [
        await cluster.succeed('DescribeAcls', 3, {
          resourceTypeFilter: 1,
          resourceNameFilter: null,
          patternTypeFilter: 1,
          principalFilter: null,
          hostFilter: null,
          operation: 1,
          permissionType: 1,
        }),
        await cluster.succeed('DescribeClientQuotas', 1, {}),
        cluster.hosts.image.scram.get('ann'),
        cluster.hosts.image.configs.get(`${ConfigResourceType.GROUP}:workers`),
        cluster.hosts.image.configs.get('4:')!.get('message.max.bytes'),
      ]
      const point = await old.createPoint()
      const before = await describeAll(old)
      old.hosts.crashAll('power')
      const cluster = await old.successor({ nodeCount: 3, properties: AUTHORIZER })
      await cluster.restore({ replicationFactor: 3 })
      await cluster.restorer.judgeCluster(point)
      expect(await describeAll(cluster)).toEqual(before)
      expect(Object.fromEntries(cluster.hosts.image.configs.get('2:orders')!)).toEqual({
        'max.message.bytes': '5000',
        'retention.ms': '-1',
      })
      await expectOffsets(cluster, 3)
      await cluster.produce('history', 1)
      await cluster.untilRemote('history')
      expect(await cluster.consume('history')).toEqual([...range(0, 4), 4 + GAP])
      expect((await cluster.createPoint()).backupId).not.toBe(point.backupId)
    }))

  test('the point at a given time aborts the records and offsets of a transaction that was open then', () =>
    withBackedUpCluster({ properties: SHARE_STATE }, async (old) => {
      await old.fill('orders', 1)
      await commitOffsets(old, 0)
      const producer = { ...(await initProducer(old, 'app')), transactionalId: 'app' }
      await old.produce('orders', 1, { ...producer, transactional: true, baseSequence: 0 })
      await old.succeed('TxnOffsetCommit', 5, { ...producer, ...offsetsOf(1) })
      await old.produce('orders', 1)
      const { timeMs } = await old.createPoint()
      await old.succeed('EndTxn', 5, { ...producer, committed: true })
      await old.createPoint()
      const cluster = await old.successor()
      await cluster.restore({ atMs: timeMs + 1 })
      expect(await cluster.consume('orders')).toEqual([0, 2])
      await expectOffsets(cluster, 0)
      expect((await initProducer(cluster, 'app')).producerId).toBeGreaterThan(producer.producerId)
      expect(await cluster.ask(1, ApiKey.EndTxn, 5, { ...producer, committed: true })).toMatchObject({
        errorCode: ErrorCode.INVALID_PRODUCER_ID_MAPPING,
      })
      await cluster.restore({ ...AS_COPY, backupId: old.points.backup!.backupId })
      expect(await cluster.consume('copy')).toEqual([0, 1, 2])
    }))

  test('a read-only restore sends no write, even for new and deleted records', () =>
    withBackedUpCluster({}, async (old) => {
      await old.fill('orders', 4, TIERED)
      await old.createPoint()
      const single = { readOnly: true, topics: [{ name: 'orders', newName: 'copy' }] }
      expect(await old.ask(1, ApiKey.RestoreBackup, 0, single)).toMatchObject({
        errorMessage: expect.stringContaining('only with the whole cluster') as string,
      })
      old.hosts.crashAll('power')
      const { put, delete: deletes } = old.bucket.requests
      const cluster = await old.successor()
      await cluster.restore({ readOnly: true, offsetGap: 0 })
      await cluster.produce('orders', 4)
      await cluster.trim('orders', 2)
      await cluster.sleep(3_000)
      expect(await cluster.consume('orders')).toEqual(range(2, 8))
      expect(old.bucket.requests).toMatchObject({ put, delete: deletes })
    }))

  test('the old cluster expires a point only after its restore has completed', () =>
    withBackedUpCluster({ properties: EXPIRE_AT_ONCE }, async (old) => {
      await old.fill('orders', 8, TIERED)
      const held = await old.createPoint()
      const cluster = await old.successor(SLOW_COPY)
      await cluster.beginRestore()
      await old.trim('orders', 8)
      await old.sleep(1_000)
      const newest = await old.createPoint()
      await old.until(async () => (await old.status()).problems.some(({ message }) => message.includes('/holds/')))
      expect(old.points.backup!.firstSequence).toBe(held.sequence)
      await cluster.untilRestored()
      await old.untilOldest(newest)
      expect(await cluster.consume('orders')).toEqual(range(0, 8))
    }))

  test('a cluster that is lost while it copies its tiered records can be restored in turn', () =>
    withBackedUpCluster({}, async (first) => {
      await first.fill('orders', 20, TIERED)
      await first.createPoint()
      first.hosts.crashAll('power')
      const second = await first.successor(SLOW_COPY)
      await second.beginRestore()
      await untilCopying(second)
      await second.produce('orders', 1)
      const { backupId } = await second.createPoint()
      await untilCopying(second)
      second.hosts.crashAll('power')
      const objects = first.bucket.keys()
      // The test empties the bucket under this cluster, so it must not keep a backup there.
      const third = await second.successor({ properties: { 'kavka.backup.enable': 'false' } })
      await third.restore({ backupId })
      for (const key of objects) third.bucket.remove(key)
      expect(await third.consume('orders')).toEqual([...range(0, 20), 20 + GAP])
    }))

  test.each([false, true])(
    'clients continue with their old leader epochs and sequence numbers (after a crash: %s)',
    (crashes) =>
      withBackedUpCluster({}, async (old) => {
        await old.createTopic('orders', {})
        const producer = await initProducer(old, null)
        await old.produce('orders', 1, { ...producer, baseSequence: 0 })
        await old.createPoint()
        await old.produce('orders', 1, { ...producer, baseSequence: 1 })
        const cluster = await old.successor()
        await cluster.restore()
        if (crashes) cluster.hosts.crashAll('kill')
        await cluster.heal()
        await cluster.produce('orders', 2, { ...producer, baseSequence: 2 })
        expect(await cluster.consume('orders')).toEqual([0, 1 + GAP])
        const partitions = [
          { partition: 0, leaderEpoch: 0, lastFetchedEpoch: 0, fetchOffset: 2, partitionMaxBytes: 2 ** 20 },
        ]
        const topics = [{ topic: 'orders', partitions }]
        expect(await cluster.succeed('OffsetForLeaderEpoch', 4, { topics })).toMatchObject({
          topics: [{ partitions: [{ endOffset: 1 + GAP }] }],
        })
        expect(await cluster.fetch({ orders: 2 }, { topics })).toMatchObject([
          { errorCode: ErrorCode.NONE, divergingEpoch: { endOffset: -1 } },
        ])
      }),
  )

  test('a topic that came from the trash keeps its records and offsets', () =>
    withBackedUpCluster({ properties: SHARE_STATE }, async (old) => {
      await old.fill('orders', 4, TIERED)
      await commitOffsets(old, 3)
      await old.createPoint()
      await old.succeed('DeleteTopics', 5, { topicNames: ['orders'], timeoutMs: 5_000 })
      await old.createPoint()
      await old.commands.kavka('topic restore orders')
      await old.produce('orders', 1)
      await old.createPoint()
      const cluster = await old.successor()
      await cluster.restore()
      expect(await cluster.consume('orders')).toEqual(await old.consume('orders'))
      await expectOffsets(cluster, 3)
    }))
})

describe('single topics', () => {
  test.each([
    ['load', {}, 'remote.log.manager.fetch.max.bytes.per.second', 'loading'],
    ['copy', TIERED, COPY_RATE, 'copying'],
  ])('a new leader finishes the %s of a killed one', (_, settings, rate, state) =>
    withBackedUpCluster({ nodeCount: 3, voterCount: 3 }, async (cluster) => {
      await cluster.createTopic('orders', settings, [1, 2, 3])
      for (let count = 0; count < 6; count++) {
        await cluster.produce('orders', 2)
        await cluster.createPoint()
      }
      if (settings === TIERED) await cluster.untilRemote('orders')
      await cluster.createPoint()
      await cluster.configure(null, { [rate]: '2000' })
      await cluster.beginRestore(AS_COPY)
      await cluster.sleep(2_500)
      expect((await cluster.status()).restores).toMatchObject([{ state }])
      await cluster.failOver('copy', 'kill')
      await cluster.untilRestored()
      await cluster.heal()
      expect(await cluster.consume('copy')).toEqual(range(0, 12))
    }),
  )

  test('a restore starts without waiting for the periodic round', () =>
    withBackedUpCluster({}, async (cluster) => {
      await cluster.fill('orders', 4)
      await cluster.createPoint()
      for (const newName of ['first', 'second', 'third', 'fourth']) {
        const restoreId = await cluster.beginRestore({ topics: [{ name: 'orders', newName }] })
        await cluster.sleep(100)
        expect((await cluster.status()).restores).toContainEqual(
          expect.objectContaining({ restoreId, state: 'complete' }),
        )
      }
    }))

  test('deleting a loading topic ends its restore and frees the name and the point', () =>
    withBackedUpCluster({ properties: EXPIRE_AT_ONCE }, async (cluster) => {
      await cluster.fill('orders', 4)
      await cluster.createPoint()
      cluster.bucket.faults.latencyMs = 500
      await cluster.beginRestore(AS_COPY)
      await cluster.sleep(800)
      expect(await cluster.fetch({ copy: 0 })).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }])
      await cluster.succeed('DeleteTopics', 5, { topicNames: ['copy'], timeoutMs: 5_000 })
      await cluster.fill('copy', 1)
      await cluster.untilOldest(await cluster.createPoint())
      expect([cluster.hosts.image.trash.size, cluster.hosts.image.restores.byId.size]).toEqual([0, 0])
      expect(await cluster.consume('copy')).toEqual([0])
    }))

  test('a log that starts inside a batch keeps its start on every replica and in the next point', () =>
    withBackedUpCluster({ nodeCount: 2 }, async (cluster) => {
      await cluster.createTopic('orders', {}, [1, 2])
      const timestamp = Math.floor(cluster.client.process.wallMs())
      const records = buildBatch(
        range(0, 5).map(() => ({ timestamp, key: null, value: Buffer.from('value') })),
        {},
      )
      await cluster.succeed('Produce', 12, {
        acks: -1,
        timeoutMs: 5_000,
        topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
      })
      await cluster.trim('orders', 3)
      await cluster.createPoint()
      await cluster.restore(AS_COPY)
      expect(await cluster.consume('copy')).toEqual([3, 4])
      cluster.hosts.crashAll('power')
      await cluster.heal()
      for (const { replicas } of cluster.cluster.nodes())
        expect(replicas!.partition({ topic: 'copy', partition: 0 })!.log.logStartOffset).toBe(3)
      expect((await cluster.createPoint()).logs).toMatchObject([{ startOffset: 3 }, { startOffset: 3 }])
    }))
})

test('the followers of a restored tiered topic do not wait for an upload of trimmed records', () =>
  withBackedUpCluster({ nodeCount: 2 }, async (cluster) => {
    await cluster.fill('orders', 2, {}, [1, 2])
    await cluster.trim('orders', 1)
    await cluster.createPoint()
    const configs = [
      { name: 'remote.storage.enable', value: 'true' },
      { name: 'min.insync.replicas', value: '2' },
    ]
    await cluster.beginRestore({ ...AS_COPY, configs })
    // After the restart, the follower knows the topic's tier before it announces its position.
    cluster.hosts.crashAll('power')
    const startMs = cluster.world.nowMs
    await cluster.heal()
    await cluster.untilRestored()
    expect(cluster.world.nowMs - startMs).toBeLessThan(20_000)
    expect(await cluster.consume('copy')).toEqual([1])
  }))

test('a restore waits for space on a full disk, and leaves the reserve to the node', () =>
  withBackedUpCluster({ segmentBytes: 2 ** 30, operator: { dataDirectories: ['/data'] } }, async (cluster) => {
    await cluster.createTopic('orders', {}, [1])
    await cluster.produce('orders', 60, { valueBytes: 500_000 })
    await cluster.createPoint()
    await cluster.configure(null, { 'remote.log.manager.fetch.max.bytes.per.second': '2000000' })
    await cluster.beginRestore(AS_COPY)
    const copy = () => cluster.cluster.node(1 as NodeId)?.replicas?.partition({ topic: 'copy', partition: 0 })?.log
    await cluster.until(() => (copy()?.logEndOffset ?? 0) > 0)
    const { otherProgram } = cluster.cluster.machine(1 as NodeId).disk
    otherProgram.takeAll('bytes')
    await cluster.sleep(30_000)
    expect(copy()?.space).toBe('full')
    otherProgram.returnAll()
    await cluster.untilRestored()
    expect(await cluster.consume('copy')).toEqual(range(0, 60))
  }))
