/** Scripted scenarios of restore points beside unavailable or excluded partitions, and of the order of writes. */
import { ApiKey } from '@kavka/protocol'
import type { InitProducerIdResponse, NodeId } from '@kavka/protocol'
import { Client } from '../clients/client.ts'
import { range, TIERED } from '../tiering/tiered-cluster.ts'
import { EXPIRE_AT_ONCE, recordsIn, withBackedUpCluster } from './backed-up-cluster.ts'
import { CHAIN_TOPIC } from './backup-load.ts'
import { ChainWriter } from './chain-writer.ts'

const SECOND = 2 as NodeId

test.each([-1, 1] as const)('a point never has a write without the writes acknowledged before it (acks=%d)', (acks) =>
  withBackedUpCluster({ nodeCount: 3, segmentBytes: 2 ** 20 }, async (cluster) => {
    const assignments = range(0, 3).map((index) => ({
      partitionIndex: index,
      brokerIds: [1 + index, 1 + ((index + 1) % 3)],
    }))
    const topics = [{ name: CHAIN_TOPIC, numPartitions: -1, replicationFactor: -1, assignments }]
    await cluster.succeed('CreateTopics', 7, { topics, timeoutMs: 5_000 })
    await cluster.heal()
    await cluster.createPoint()
    // The runner's requests reach this broker later than the others, so it pins last.
    const late = cluster.cluster.node(SECOND)!.backup!
    const step = late.step.bind(late)
    late.step = (request) => cluster.sleep(request.step === 'pin' ? 30 : 0).then(() => step(request))
    const chain = new ChainWriter(new Client('chain-writer', 93, cluster.cluster), acks)
    let isOver = false
    const writing = chain.run(0, () => isOver)
    await cluster.sleep(50)
    for (let count = 0; count < 4; count++) await cluster.createPoint()
    isOver = true
    await writing
    expect(recordsIn(cluster.points.published.at(-1)!, CHAIN_TOPIC)).not.toEqual([])
    for (const point of cluster.points.published) chain.judge(point)
    expect(cluster.world.violation).toBeNull()
  }),
)

test('an offline partition keeps its last state after the earlier points expire, and the restore says so', () =>
  withBackedUpCluster({ nodeCount: 2, properties: EXPIRE_AT_ONCE }, async (old) => {
    await old.fill('orders', 1)
    await old.fill('scratch', 2, {}, [2])
    const { timeMs } = await old.createPoint()
    await old.fill('unseen', 1, {}, [2])
    await old.hosts.stop(SECOND, 'clean')
    await old.produce('orders', 2)
    await old.createPoint()
    await old.untilOldest(await old.createPoint(true))
    const scratch = { topic: 'scratch', partition: 0, cause: 'offline', timeMs }
    const stale = {
      count: 2,
      partitions: expect.arrayContaining([scratch, { ...scratch, topic: 'unseen', timeMs: -1 }]) as unknown,
    }
    expect((await old.status()).backups[0]!.points).toMatchObject([{ stale }])
    const cluster = await old.successor()
    expect(await cluster.succeed('RestoreBackup', 0, cluster.restorer.newRequest({}))).toMatchObject({ stale })
    await cluster.untilRestored()
    expect([await cluster.consume('orders'), await cluster.consume('scratch')]).toEqual([range(0, 3), range(0, 2)])
    await old.heal()
    const whole = await old.createPoint()
    expect([whole.stalePartitions, recordsIn(whole, 'unseen').length]).toEqual([[], 1])
  }))

test.each([
  ['offline', [2]],
  ['markers', [1, 2]],
])('a commit marker that cannot be written does not stop the points (%s)', (cause, replicas) =>
  withBackedUpCluster({ nodeCount: 2 }, async (cluster) => {
    const topics = [
      {
        name: '__transaction_state',
        numPartitions: -1,
        replicationFactor: -1,
        assignments: [{ partitionIndex: 0, brokerIds: [1] }],
      },
    ]
    await cluster.succeed('CreateTopics', 7, { topics, timeoutMs: 5_000 })
    await cluster.createTopic('orders', {})
    await cluster.createTopic('scratch', { 'min.insync.replicas': String(replicas.length) }, replicas)
    const body = { transactionalId: 'app', transactionTimeoutMs: 60_000 }
    const { producerId, producerEpoch } = await cluster.succeed<InitProducerIdResponse>('InitProducerId', 4, body)
    const producer = { producerId, producerEpoch, transactionalId: 'app' }
    for (const topic of ['orders', 'scratch'])
      await cluster.produce(topic, 1, { ...producer, transactional: true, baseSequence: 0 })
    await cluster.hosts.stop(SECOND, 'clean')
    await cluster.ask(1, ApiKey.EndTxn, 5, { ...producer, committed: true })
    const point = await cluster.createPoint()
    expect(point.stalePartitions).toMatchObject([{ topic: 'scratch', cause }])
    expect([recordsIn(point, 'orders').length, recordsIn(point, 'scratch').length]).toEqual([1, 0])
  }),
)

test('an excluded topic is in no point, cannot make one partial, and loses its deleted tiered records', () =>
  withBackedUpCluster(
    { nodeCount: 2, properties: { ...EXPIRE_AT_ONCE, 'kavka.backup.exclude.topics': 'tmp-*-x, scratch' } },
    async (cluster) => {
      await cluster.fill('tmp-x', 1)
      await cluster.fill('tmp-1-x', 4, TIERED)
      await cluster.fill('scratch', 1, {}, [2])
      await cluster.hosts.stop(SECOND, 'clean')
      await cluster.trim('tmp-1-x', 4)
      await cluster.sleep(2_000)
      await cluster.createPoint()
      const point = await cluster.createPoint()
      await cluster.untilOldest(point)
      expect(point).toMatchObject({ logs: [{ topic: 'tmp-x' }], stalePartitions: [] })
      expect(cluster.keysWith('.log')).toHaveLength(1)
      const request = cluster.restorer.newRequest({ topics: [{ name: 'scratch', newName: 'copy' }] })
      expect(await cluster.ask(1, ApiKey.RestoreBackup, 0, request)).toMatchObject({
        errorMessage: expect.stringContaining('kavka.backup.exclude.topics') as string,
      })
    },
  ))
