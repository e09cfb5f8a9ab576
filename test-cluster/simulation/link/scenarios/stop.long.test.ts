/** Each reason for which a linked partition stops, with each choice of the operator. */
import {
  alterReassignments,
  BrokerConnection,
  commitOffsets,
  createAcls,
  deleteRecords,
  deleteTopics,
  KafkaClient,
  transactionAt,
  writeAbortMarker,
} from '@kavka/client'
import { linkProblemsOf } from '@kavka/operations'
import { buildBatch, ZERO_UUID } from '@kavka/protocol'
import type { LinkChoice, LinkStopReason, NodeId } from '@kavka/protocol'
import { Position } from '../../tiering/tiered-cluster.ts'
import { SYNC_MS, UNPRIVILEGED, withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

type Scenario = (source: LinkedCluster, target: LinkedCluster) => Promise<void>

const COMPACTED = { 'cleanup.policy': 'compact', 'delete.retention.ms': '3000', 'min.cleanable.dirty.ratio': '0.01' }
const GONE = 'only-in-the-target'

/** In each case, the target has copied a record with the key `GONE`, which the source then loses. */
const causes = {
  truncated: async (source) => {
    await source.electUnclean('orders', 3)
    await source.produce('orders', 3)
  },
  recreated: async (source) => {
    await deleteTopics(source.kafka, ['orders'])
    await source.fill('orders', 5)
  },
  deleted: async (source) => {
    await deleteTopics(source.kafka, ['orders'])
  },
  expired: async (source) => {
    await source.produce('orders', 4)
    await source.trim('orders', 5)
  },
  tombstones: async (source) => {
    const timestamp = Math.floor(source.client.process.wallMs())
    const records = buildBatch([{ timestamp, key: Buffer.from(GONE), value: null }])
    const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
    await source.succeed('Produce', 12, { acks: -1, timeoutMs: 5_000, topicData })
    let count = 0
    await source.until(async () => {
      await source.produce('orders', 1, { key: `key-${count++}` })
      await source.sleep(500)
      return (await source.records('orders')).every(({ key }) => key !== GONE)
    })
  },
} satisfies Partial<Record<LinkStopReason, Scenario>>

function withStop(reason: keyof typeof causes, scenario: Scenario): Promise<void> {
  const isTruncated = reason === 'truncated'
  const options = { nodeCount: isTruncated ? 3 : 1, properties: { 'log.cleaner.backoff.ms': '500' } }
  return withTwoClusters({ source: options }, async (source, target) => {
    await source.fill('orders', 1, reason === 'tombstones' ? COMPACTED : {}, isTruncated ? [2, 3] : [1])
    if (isTruncated) await source.hosts.stop(3 as NodeId, 'clean')
    await source.produce('orders', 1, { key: GONE })
    await target.follow(source, 'orders')
    const reconnect = target.disconnect(source)
    await causes[reason](source)
    reconnect()
    expect(await target.untilStopped('orders')).toMatchObject({ reason })
    await scenario(source, target)
  })
}

describe('a failover counts the records that the source has received after the stop', () => {
  test.each<[keyof typeof causes, number]>([
    ['expired', 4],
    ['truncated', 3],
    ['recreated', 5],
  ])('%s, with %d records missing at the stop', (reason, missing) =>
    withStop(reason, async (source, target) => {
      await source.produce('orders', 50)
      await target.sleep(SYNC_MS)
      target.disconnect(source)
      await target.sleep(SYNC_MS)
      expect((await target.link('failover')).partitions).toMatchObject([{ missingRecords: missing + 50 }])
    }),
  )

  test('also if the leader has restarted since', () =>
    withStop('expired', async (source, target) => {
      await target.restart('kill')
      await source.produce('orders', 50)
      await target.sleep(SYNC_MS)
      expect((await target.link('failover')).partitions).toMatchObject([{ missingRecords: 54 }])
    }))

  test('also if the fetches are denied', () =>
    withTwoClusters({ source: UNPRIVILEGED }, async (source, target) => {
      await source.fill('orders', 1)
      await target.follow(source, 'orders', { copiesAcls: 0, copiesQuotas: 0 })
      const acl = {
        principal: 'User:*',
        host: '*',
        resourceType: 'TOPIC',
        resourceName: 'orders',
        patternType: 'LITERAL',
      } as const
      await createAcls(source.kafka, [{ ...acl, operation: 'WRITE', permission: 'ALLOW' }])
      await target.sleep(SYNC_MS)
      await source.produce('orders', 50)
      await target.sleep(SYNC_MS)
      expect((await target.link('failover')).partitions).toMatchObject([{ cutOffset: 1, missingRecords: 50 }])
    }))
})

test.each<[keyof typeof causes, LinkChoice[]]>([
  ['truncated', ['skip']],
  ['recreated', ['rewind', 'skip']],
  ['deleted', ['rewind', 'skip']],
  ['expired', ['rewind']],
  ['tombstones', ['rewind', 'retry']],
])('%s: the stop outlasts a restart and a retry, rejects %j, and permits only a failover', (reason, unfit) =>
  withStop(reason, async (_source, target) => {
    await target.restart('power')
    for (const choice of unfit) await expect(target.link('resolve', { choice })).rejects.toThrow(choice)
    if (!unfit.includes('retry')) await target.link('resolve', { choice: 'retry' })
    await target.sleep(SYNC_MS)
    expect(await target.untilStopped('orders')).toMatchObject({ reason })
    expect((await target.link('promote', { timeoutMs: 3_000 })).obstacles.join()).toContain('orders')
    await target.link('failover')
    await target.produce('orders', 1)
    expect(await target.consume('orders')).toEqual([0, 1, 2])
  }),
)

test.each(['truncated', 'recreated', 'expired', 'tombstones'] as const)(
  '%s: recopy moves the topic to the trash and copies it again',
  (reason) =>
    withStop(reason, async (source, target) => {
      await target.link('resolve', { choice: 'recopy' })
      await target.untilEqual(source, 'orders')
      expect(target.filesWith(GONE)).toEqual([expect.stringContaining('-trash/')])
    }),
)

test('deleted: recopy moves the topic to the trash, and frees its name', () =>
  withStop('deleted', async (_source, target) => {
    await target.link('resolve', { choice: 'recopy' })
    await target.until(() => !target.hosts.image.topics.byName.has('orders'))
    await target.until(() => target.filesWith(GONE).some((path) => path.includes('-trash/')))
    await target.fill('orders', 1)
  }))

test('truncated: verify finds the difference, and rewind sets it aside', () =>
  withStop('truncated', async (source, target) => {
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'different' }])
    await target.link('resolve', { choice: 'rewind' })
    await target.untilCopied(source, 'orders')
    await target.restart('power')
    await target.untilEqual(source, 'orders')
    expect(target.filesWith(GONE)).toEqual([expect.stringContaining('-aside/')])
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'equal', records: 4 }])
  }))

test('truncated: the promotion names a group whose offset refers to the lost records', () =>
  withStop('truncated', async (source, target) => {
    const committed = { topic: 'orders', partition: 0, leaderEpoch: 0 }
    await commitOffsets(source.kafka, 'before', [{ ...committed, offset: 1 }])
    await commitOffsets(source.kafka, 'beyond', [{ ...committed, offset: 2 }])
    await target.link('resolve', { choice: 'rewind' })
    await target.untilEqual(source, 'orders')
    expect((await target.link('promote')).obstacles).toEqual([expect.stringContaining('beyond (orders-0)')])
  }))

test('expired: skip continues at the log start offset of the source', () =>
  withStop('expired', async (source, target) => {
    await target.link('resolve', { choice: 'skip' })
    await target.untilEqual(source, 'orders')
  }))

test('tombstones: skip continues and keeps the deleted key', () =>
  withStop('tombstones', async (source, target) => {
    await target.link('resolve', { choice: 'skip' })
    await target.untilCopied(source, 'orders')
    const records = await target.records('orders')
    expect(records.filter(({ key }) => key === GONE)).toHaveLength(1)
    expect(records.filter(({ key }) => key !== GONE)).toEqual(await source.records('orders'))
  }))

test('tombstones: skip is not offered while the copy has an open transaction', () =>
  withTwoClusters({ source: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (source, target) => {
    await source.fill('orders', 1, COMPACTED)
    const end = await source.beginTransaction('orders', 'open')
    await target.follow(source, 'orders')
    await target.link('pause')
    await end(false)
    await causes.tombstones(source)
    await target.link('resume')
    expect(await target.untilStopped('orders')).toMatchObject({ reason: 'tombstones', choices: ['recopy'] })
  }))

test('expired: skip also deletes the uploaded records if the source is lost next', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 10)
    await target.follow(source, 'orders', { configs: [{ name: 'remote.storage.enable', value: 'true' }] })
    await target.until(async () => (await target.offsetAt('orders', Position.latestTiered)) >= 0)
    await target.link('pause')
    await source.produce('orders', 4)
    await source.trim('orders', 12)
    await target.link('resume')
    await target.untilStopped('orders')
    target.disconnect(source)
    await target.link('resolve', { choice: 'skip' })
    await target.link('failover')
    expect(await target.offsetAt('orders', Position.earliest)).toBe(12)
  }))

test('truncated: a loss of records during the stop causes another stop', () =>
  withStop('truncated', async (_source, target) => {
    await target.loseFirstRecord('orders')
    await target.restart('kill')
    await target.link('resolve', { choice: 'retry' })
    expect((await target.untilStopped('orders')).message).toContain('to corruption')
  }))

test('recreated: the offsets of the new topic are not copied to the old one', () =>
  withStop('recreated', async (source, target) => {
    await source.commit('group', 'orders', 2)
    await target.sleep(SYNC_MS)
    expect(await target.committed('group', 'orders')).toBe(-1)
  }))

test.each(['retry', 'recopy'])('unreadable: %s continues once the source returns intact records', (choice) =>
  withLinkedOrders(1, async (source, target) => {
    const { log } = source.cluster.node(1 as NodeId)!.replicas!.partition({ topic: 'orders', partition: 0 })!
    const read = log.read.bind(log)
    const corruption = jest.spyOn(log, 'read').mockImplementation(async (request) => {
      const outcome = await read(request)
      if (outcome.kind !== 'read' || outcome.nextOffset < 2) return outcome
      const bytes = Buffer.concat(outcome.records)
      return { ...outcome, records: [bytes.fill(1, bytes.length - 10, bytes.length - 9)] }
    })
    await source.produce('orders', 1)
    expect(await target.untilStopped('orders')).toMatchObject({ reason: 'unreadable' })
    expect(await target.consume('orders')).toEqual([0])
    corruption.mockRestore()
    await target.link('resolve', { choice })
    await target.untilEqual(source, 'orders')
  }),
)

describe('a source without topic IDs', () => {
  /** The metadata also stays at the first leader epoch, as it can before Kafka 2.4 (KAFKA-9212). */
  function withOldSource(scenario: Scenario): Promise<void> {
    return withTwoClusters({}, async (source, target) => {
      const { refresh } = KafkaClient.prototype
      jest.spyOn(KafkaClient.prototype, 'refresh').mockImplementation(async function (this: KafkaClient, ...args) {
        const response = await refresh.apply(this, args)
        const topics = response.topics.map((topic) => ({
          ...topic,
          topicId: ZERO_UUID,
          partitions: topic.partitions.map((one) => ({ ...one, leaderEpoch: 0 })),
        }))
        return response.clusterId === source.cluster.clusterId ? { ...response, topics } : response
      })
      await source.fill('orders', 2)
      await target.follow(source, 'orders')
      await scenario(source, target)
    })
  }

  afterEach(() => jest.restoreAllMocks())

  test('a return notices a recreation with equal offsets', () =>
    withOldSource(async (source, target) => {
      await target.link('promote')
      await deleteTopics(source.kafka, ['orders'])
      await source.fill('orders', 2)
      expect((await target.link('return', { topicPattern: 'orders' })).obstacles).toEqual([
        expect.stringContaining('reused their offsets'),
      ])
    }))

  test('the link stores the ID after an upgrade, and notices a later recreation with equal offsets', () =>
    withOldSource(async (source, target) => {
      jest.restoreAllMocks()
      await target.link('promote')
      await deleteTopics(source.kafka, ['orders'])
      await source.fill('orders', 2)
      expect((await target.link('promote')).obstacles.join()).toContain('were not copied: orders-0')
    }))

  test('the copy stops if the topic is recreated and refilled between two throttled fetches', () =>
    withOldSource(async (source, target) => {
      await target.link('set', { throttle: 100 })
      await source.produce('orders', 1)
      await target.untilEqual(source, 'orders')
      await causes.recreated(source)
      expect(await target.untilStopped('orders')).toMatchObject({ reason: 'recreated' })
      expect(await target.consume('orders')).toEqual([0, 1, 2])
    }))

  test('a topic whose name is the text of the zero ID does not supply the records of other topics', () =>
    withOldSource(async (source, target) => {
      await source.fill(ZERO_UUID, 2)
      await target.untilEqual(source, ZERO_UUID)
      await source.produce(ZERO_UUID, 3)
      await target.untilEqual(source, ZERO_UUID)
      await source.produce('orders', 1)
      await target.untilEqual(source, 'orders')
    }))

  test('the copy continues under a quota that rejects all large fetches', () =>
    withOldSource(async (source, target) => {
      const { request } = BrokerConnection.prototype
      jest.spyOn(BrokerConnection.prototype, 'request').mockImplementation(async function (
        this: BrokerConnection,
        ...args
      ) {
        const response = await request.apply(this, args)
        const isLarge = 'maxBytes' in args[1] && Number(args[1].maxBytes) > 2 << 20
        return isLarge ? { ...response, throttleTimeMs: 1_000, responses: [] } : response
      })
      await source.sleep(SYNC_MS)
      await source.produce('orders', 1)
      await target.untilCopied(source, 'orders')
      expect(await target.consume('orders')).toEqual([0, 1, 2])
    }))

  test('the status names a quota that rejects all fetches, until the quota is raised', () =>
    withOldSource(async (source, target) => {
      const problems = async () => linkProblemsOf(await target.linkStatus())
      const { request } = BrokerConnection.prototype
      const quota = jest.spyOn(BrokerConnection.prototype, 'request').mockImplementation(async function (
        this: BrokerConnection,
        ...args
      ) {
        const response = await request.apply(this, args)
        return args[0] === 'Fetch' ? { ...response, throttleTimeMs: 4_000, responses: [] } : response
      })
      await source.produce('orders', 1)
      await source.sleep(10_000)
      expect(await problems()).toEqual([])
      await source.sleep(15_000)
      expect(await problems()).toEqual([expect.stringMatching(/throttled every fetch.*consumer_byte_rate/)])
      quota.mockRestore()
      await source.sleep(SYNC_MS)
      expect(await problems()).toEqual([])
      expect(await target.consume('orders')).toEqual([0, 1, 2])
    }))

  test.each([0, 2])('the copy continues after %d restarts, and stops when the topic is recreated', (restarts) =>
    withOldSource(async (source, target) => {
      for (let count = 0; count < restarts; count++) {
        await source.restart('clean')
        await source.produce('orders', 1)
        await target.untilEqual(source, 'orders')
      }
      const reconnect = target.disconnect(source)
      await causes.recreated(source)
      reconnect()
      expect(await target.untilStopped('orders')).toMatchObject({ reason: 'recreated' })
    }),
  )
})

/** The source loses the commit marker of a transaction whose records the target has uploaded. */
function withLostMarker(scenario: Scenario): Promise<void> {
  return withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.coordinateOnFirstNode('spanning')
    await source.createTopic('orders', {}, [2, 3])
    const end = await source.beginTransaction('orders', 'spanning')
    await source.produce('orders', 9)
    await source.hosts.stop(3 as NodeId, 'clean')
    await end(true)
    const configs = [{ name: 'remote.storage.enable', value: 'true' }]
    await target.follow(source, 'orders', { replicationFactor: 1, configs })
    await target.until(async () => (await target.offsetAt('orders', Position.latestTiered)) >= 0)
    await source.electUnclean('orders', 3)
    await target.untilStopped('orders')
    await scenario(source, target)
  })
}

test('a rewind is refused if the source has aborted a transaction whose records are in a tier', () =>
  withLostMarker(async (source, target) => {
    const found = await transactionAt(source.kafka, { topic: 'orders', partition: 0 }, 0)
    expect(await writeAbortMarker(source.kafka, found!.transaction)).toBe(0)
    await expect(target.link('resolve', { choice: 'rewind' })).rejects.toThrow(
      'has uploaded records of the transaction',
    )
    expect(await target.consume('orders')).toHaveLength(10)
  }))

test('a partition stops again if a rewind reopens a transaction whose records are in a tier', () =>
  withLostMarker(async (_source, target) => {
    await target.link('resolve', { choice: 'rewind' })
    await target.sleep(SYNC_MS)
    expect(await target.untilStopped('orders')).toMatchObject({
      message: expect.stringContaining('reopened the transaction that starts at offset 0'),
      choices: ['recopy', 'retry'],
    })
  }))

test('a partition stops if a replica that has missed an expired tombstone wins an unclean election', () =>
  withTwoClusters(
    { source: { properties: { 'log.cleaner.backoff.ms': '500' } }, target: { nodeCount: 3 } },
    async (source, target) => {
      await source.fill('orders', 1, { ...COMPACTED, 'delete.retention.ms': '30000' })
      await source.produce('orders', 1, { key: GONE })
      await target.follow(source, 'orders', { replicationFactor: 2 })
      await alterReassignments(target.kafka, [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
      await target.sleep(SYNC_MS)
      await target.hosts.stop(3 as NodeId, 'clean')
      await causes.tombstones(source)
      await target.untilCopied(source, 'orders')
      await target.electUnclean('orders', 3)
      expect(await target.untilStopped('orders')).toMatchObject({ reason: 'tombstones' })
    },
  ))

test('a partition stops if the source raises delete.retention.ms after it has removed a tombstone', () =>
  withTwoClusters({ source: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (source, target) => {
    await source.fill('orders', 1, COMPACTED)
    await source.produce('orders', 1, { key: GONE })
    await target.follow(source, 'orders')
    await target.link('pause')
    await causes.tombstones(source)
    for (const valueMs of [3_600_000, 172_800_000]) {
      await source.configure('orders', { 'delete.retention.ms': String(valueMs) })
      await target.link('resume')
      await target.sleep(SYNC_MS)
    }
    expect((await target.untilStopped('orders')).message).toContain('delete.retention.ms (3000)')
  }))

test('a reversed partition stops if both clusters raise delete.retention.ms after the removal of a tombstone', () =>
  withTwoClusters({ target: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (original, standby) => {
    await original.fill('orders', 1, COMPACTED)
    await original.produce('orders', 1, { key: GONE })
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await causes.tombstones(standby)
    for (const site of [original, standby]) await site.configure('orders', { 'delete.retention.ms': '3600000' })
    await original.link('reverse', { from: standby })
    expect((await original.untilStopped('orders')).message).toContain('delete.retention.ms (3000)')
  }))

test('a reversed partition stops if its source has lowered and restored delete.retention.ms', () =>
  withTwoClusters({ target: { properties: { 'log.cleaner.backoff.ms': '500' } } }, async (original, standby) => {
    await original.fill('orders', 1, { ...COMPACTED, 'delete.retention.ms': '3600000' })
    await original.produce('orders', 1, { key: GONE })
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await standby.configure('orders', COMPACTED)
    await causes.tombstones(standby)
    await standby.configure('orders', { 'delete.retention.ms': '3600000' })
    await original.link('reverse', { from: standby })
    expect((await original.untilStopped('orders')).message).toContain('delete.retention.ms (3000)')
  }))

describe('a source that fails around a recopy', () => {
  test('before it, the choice is refused', () =>
    withStop('expired', async (source, target) => {
      target.disconnect(source)
      await expect(target.link('resolve', { choice: 'recopy' })).rejects.toThrow('source')
      expect(await target.consume('orders')).toEqual([0, 1])
    }))

  test('before the new topic exists, the status and the failover name the former copy', () =>
    withStop('expired', async (source, target) => {
      const recopy = target.link('resolve', { choice: 'recopy' })
      while (target.hosts.image.topics.byName.has('orders')) await target.sleep(0.5)
      target.disconnect(source)
      await recopy
      await target.link('pause')
      expect((await target.linkStatus()).sync!.problems).toContainEqual(expect.objectContaining({ name: 'orders' }))
      expect((await target.link('failover')).warnings.join()).toContain('orders: It is not copied again yet')
    }))

  test('before the records have arrived, the failover reports the unknown lag', () =>
    withStop('expired', async (source, target) => {
      await target.link('resolve', { choice: 'recopy' })
      target.disconnect(source)
      await target.restart('clean')
      expect((await target.link('failover')).partitions).toMatchObject([{ missingRecords: null, lagMs: null }])
    }))
})

test('retry keeps the stop while the link is paused or the source is unreachable', () =>
  withStop('recreated', async (source, target) => {
    await target.link('pause')
    for (const choice of ['retry', 'recopy'])
      await expect(target.link('resolve', { choice })).rejects.toThrow('is paused')
    await target.link('resume')
    target.disconnect(source)
    await expect(target.link('resolve', { choice: 'retry' })).rejects.toThrow()
    expect((await target.link('failover')).warnings.join()).toContain('has recreated the topic')
  }))

test('truncated: a rewind is rejected if the source has deleted the records that it would keep', () =>
  withTwoClusters({ source: { nodeCount: 3 } }, async (source, target) => {
    await source.coordinateOnFirstNode('lost')
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(3 as NodeId, 'clean')
    await source.beginTransaction('orders', 'lost')
    await source.produce('orders', 4)
    await target.follow(source, 'orders')
    const reconnect = target.disconnect(source)
    await source.electUnclean('orders', 3)
    await source.produce('orders', 8)
    await deleteRecords(source.kafka, [{ topic: 'orders', partition: 0, beforeOffset: 4 }])
    reconnect()
    await target.untilStopped('orders')
    await expect(target.link('resolve', { choice: 'rewind' })).rejects.toThrow('cannot be compared. Choose recopy')
    await target.link('resolve', { choice: 'recopy' })
    await target.untilEqual(source, 'orders')
  }))

test.each([
  ['0', [expect.stringContaining('erases the present copy permanently')]],
  ['60000', []],
])('the preview of recopy says whether a trash retention of %s ms erases the copy', (retentionMs, warnings) =>
  withTwoClusters(
    { target: { properties: { 'kavka.topic.trash.retention.ms': retentionMs } } },
    async (source, target) => {
      await source.fill('orders', 1)
      await target.follow(source, 'orders')
      await deleteTopics(source.kafka, ['orders'])
      await target.untilStopped('orders')
      expect(await target.link('resolve', { choice: 'recopy', validateOnly: true })).toMatchObject({ warnings })
    },
  ),
)

test('recopy refuses a topic that the link would not copy again', () =>
  withStop('expired', async (_source, target) => {
    await target.link('set', { topicPattern: 'payments' })
    await expect(target.link('resolve', { choice: 'recopy' })).rejects.toThrow('do not select them: orders')
    expect(await target.consume('orders')).toEqual([0, 1])
  }))
