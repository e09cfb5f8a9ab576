/** Scripted scenarios of restore points beside unavailable or excluded partitions, and of the order of writes. */
import { ApiKey } from '@kavka/protocol'
import type { InitProducerIdResponse, NodeId } from '@kavka/protocol'
import { Client } from '../clients/client.ts'
import { Position, range, TIERED } from '../tiering/tiered-cluster.ts'
import { EXPIRE_AT_ONCE, recordsIn, withBackedUpCluster } from './backed-up-cluster.ts'
import type { BackedUpCluster } from './backed-up-cluster.ts'
import { CHAIN_TOPIC } from './backup-load.ts'
import { ChainWriter } from './chain-writer.ts'
import { healthOf } from './health-of.ts'

const [FIRST, SECOND, THIRD] = [1, 2, 3] as [NodeId, NodeId, NodeId]

/** Runs `action` when the node first gets the step of an attempt, before the node handles it. */
function beforeStep(cluster: BackedUpCluster, nodeId: NodeId, name: string, action: () => Promise<void>): void {
  const backup = cluster.cluster.node(nodeId)!.backup!
  const step = backup.step.bind(backup)
  let isDue = true
  backup.step = async (request) => {
    if (isDue && request.step === name) {
      isDue = false
      await action()
    }
    return step(request)
  }
}

/** Node 1 coordinates the transaction, which has one record in each topic. */
async function openTransaction(cluster: BackedUpCluster, names: readonly string[]) {
  const assignments = [{ partitionIndex: 0, brokerIds: [1] }]
  const topics = [{ name: '__transaction_state', numPartitions: -1, replicationFactor: -1, assignments }]
  await cluster.succeed('CreateTopics', 7, { topics, timeoutMs: 5_000 })
  const body = { transactionalId: 'app', transactionTimeoutMs: 60_000 }
  const { producerId, producerEpoch } = await cluster.succeed<InitProducerIdResponse>('InitProducerId', 4, body)
  const producer = { producerId, producerEpoch, transactionalId: 'app' }
  for (const name of names) await cluster.produce(name, 1, { ...producer, transactional: true, baseSequence: 0 })
  return producer
}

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
    expect(await healthOf(old)).toMatch(/backup-partial.*2 partitions could not take part/)
    const cluster = await old.successor()
    expect(await cluster.succeed('RestoreBackup', 0, cluster.restorer.newRequest({}))).toMatchObject({ stale })
    await cluster.untilRestored()
    expect([await cluster.consume('orders'), await cluster.consume('scratch')]).toEqual([range(0, 3), range(0, 2)])
    await old.heal()
    const whole = await old.createPoint()
    expect([whole.stalePartitions, recordsIn(whole, 'unseen').length]).toEqual([[], 1])
    expect(await healthOf(old)).not.toContain('backup-partial')
  }))

test.each([
  ['its own broker', SECOND],
  ['another broker', THIRD],
])('an offline partition keeps its records after a full upload that %s has interrupted', (_, failing) =>
  withBackedUpCluster({ nodeCount: 3, properties: EXPIRE_AT_ONCE }, async (old) => {
    await old.fill('orders', 1)
    await old.fill('other', 1, {}, [3])
    await old.fill('scratch', 2, {}, [2])
    await old.fill('tiered', 3, { ...TIERED, 'local.retention.ms': '-2' }, [2])
    await old.until(async () => (await old.offsetAt('tiered', Position.latestTiered)) === 1)
    await old.createPoint()
    await old.produce('tiered', 2)
    await old.until(async () => (await old.offsetAt('tiered', Position.latestTiered)) === 3)
    beforeStep(old, failing, 'upload', async () => {
      if (failing !== SECOND) beforeStep(old, FIRST, 'cancel', () => old.hosts.stop(SECOND, 'kill'))
      await old.hosts.stop(failing, 'kill')
    })
    await old.untilOldest(await old.createPoint(true))
    const cluster = await old.successor()
    await cluster.restore()
    expect([await cluster.consume('scratch'), await cluster.consume('tiered')]).toEqual([range(0, 2), range(0, 3)])
    await old.heal()
    await old.produce('scratch', 1)
    const whole = await old.createPoint()
    await old.untilOldest(whole)
    expect([recordsIn(whole, 'scratch').length, recordsIn(whole, 'tiered').length]).toEqual([3, 5])
    expect([old.points.leftover(false), old.world.violation]).toEqual([undefined, null])
  }),
)

test('a commit marker that waits for a stalled follower does not delay other producers during a point', () =>
  withBackedUpCluster({ nodeCount: 2 }, async (cluster) => {
    await cluster.createTopic('orders', {})
    await cluster.createTopic('payments', {}, [1, 2])
    const producer = await openTransaction(cluster, ['payments'])
    await cluster.createPoint()
    beforeStep(cluster, FIRST, 'begin', async () => {
      cluster.cluster.node(SECOND)!.process.pause()
      await cluster.ask(1, ApiKey.EndTxn, 5, { ...producer, committed: true })
    })
    let isOver = false
    const created = cluster.createPoint().finally(() => (isOver = true))
    const latenciesMs: number[] = []
    for (const isWriting = (): boolean => !isOver; isWriting(); await cluster.sleep(200))
      latenciesMs.push((await cluster.timed(cluster.produce('orders', 1))).elapsedMs)
    expect(recordsIn(await created, 'payments')).toHaveLength(1)
    expect(Math.max(...latenciesMs)).toBeLessThan(200)
  }))

test.each([
  ['offline', [2]],
  ['markers', [1, 2]],
])('a commit marker that cannot be written does not stop the points (%s)', (cause, replicas) =>
  withBackedUpCluster({ nodeCount: 2 }, async (cluster) => {
    await cluster.createTopic('orders', {})
    await cluster.createTopic('scratch', { 'min.insync.replicas': String(replicas.length) }, replicas)
    const producer = await openTransaction(cluster, ['orders', 'scratch'])
    await cluster.hosts.stop(SECOND, 'clean')
    await cluster.ask(1, ApiKey.EndTxn, 5, { ...producer, committed: true })
    const point = await cluster.createPoint()
    expect(point.stalePartitions).toMatchObject([{ topic: 'scratch', cause }])
    expect([recordsIn(point, 'orders').length, recordsIn(point, 'scratch').length]).toEqual([1, 0])
  }),
)

test('the committed offsets of an excluded topic do not apply to a new topic of that name after a restore', () =>
  withBackedUpCluster({ properties: { 'kavka.backup.exclude.topics': 'scratch' } }, async (old) => {
    await old.fill('scratch', 2)
    await old.succeed('FindCoordinator', 3, { key: 'group', keyType: 0 })
    const topics = [{ name: 'scratch', partitions: [{ partitionIndex: 0, committedOffset: 2 }] }]
    await old.succeed('OffsetCommit', 8, { groupId: 'group', topics })
    await old.createPoint()
    const cluster = await old.successor()
    await cluster.restore()
    await cluster.fill('scratch', 3)
    expect(await cluster.restorer.committedOffset('group', { topic: 'scratch', partition: 0 })).toBe(-1)
  }))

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
