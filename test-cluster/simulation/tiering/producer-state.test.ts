/** A replica that has restarted its log at the end of the bucket can be elected before it has the producer state. */
import { ApiKey, buildBatch, ErrorCode } from '@kavka/protocol'
import type { NodeId, ProduceResponse } from '@kavka/protocol'
import { range, TASK_INTERVAL_MS, TIERED, withTieredCluster } from './tiered-cluster.ts'
import type { TieredCluster } from './tiered-cluster.ts'

const PRODUCER = { producerId: 7, producerEpoch: 0 }
const COUNT = 4
const [LEADER, SUCCESSOR] = [2 as NodeId, 3 as NodeId]
const SEVERAL_ROUNDS_MS = 4 * TASK_INTERVAL_MS

/** A null sequence stands for a producer that is not idempotent. */
async function send(cluster: TieredCluster, baseSequence: number | null) {
  const record = { timestamp: Math.floor(cluster.client.process.wallMs()), key: null, value: Buffer.from('x') }
  const records = buildBatch([record], baseSequence === null ? {} : { ...PRODUCER, baseSequence })
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
  const body = { transactionalId: null, acks: -1, timeoutMs: 5_000, topicData }
  const { responses } = await cluster.ask<ProduceResponse>(cluster.leaderOf('orders'), ApiKey.Produce, 12, body)
  return responses[0]!.partitionResponses[0]!
}

/**
 * Returns during a bucket outage. The leader has an empty log, and only the bucket has the producer state. No record
 * is lost: both replicas have crashed with the same log end offset, and unclean recovery has chosen the first one.
 */
async function electWithoutProducers(cluster: TieredCluster): Promise<void> {
  const { faults } = cluster.bucket
  const replicaOn = (id: NodeId) => cluster.cluster.node(id)?.replicas?.partition({ topic: 'orders', partition: 0 })
  await cluster.createTopic('orders', { ...TIERED, 'min.insync.replicas': '2' }, [SUCCESSOR, LEADER])
  faults.outage = true
  for (const sequence of range(0, COUNT)) expect(await send(cluster, sequence)).toMatchObject({ baseOffset: sequence })
  await cluster.until(() => replicaOn(LEADER)?.highWatermark === COUNT)
  await cluster.failOver('orders', 'kill')
  faults.outage = false
  await cluster.untilRemote('orders')
  faults.outage = true
  cluster.hosts.start(SUCCESSOR)
  await cluster.until(
    () => replicaOn(SUCCESSOR)?.role === 'follower' && replicaOn(SUCCESSOR)!.log.logStartOffset === COUNT,
  )
  expect(replicaOn(SUCCESSOR)!.log.producerCount).toBe(0)
  await cluster.hosts.stop(LEADER, 'kill')
  cluster.hosts.start(LEADER)
  await cluster.until(() => cluster.leaderOf('orders') === SUCCESSOR)
  await cluster.hosts.stop(LEADER, 'clean')
  await cluster.configure('orders', { 'min.insync.replicas': '1' })
  await cluster.until(() => cluster.hosts.isCurrent(SUCCESSOR))
}

async function restart(cluster: TieredCluster, how: 'clean' | 'kill' | 'power'): Promise<void> {
  await cluster.hosts.stop(SUCCESSOR, how)
  cluster.hosts.start(SUCCESSOR)
  await cluster.until(() => cluster.leaderOf('orders') === SUCCESSOR && cluster.hosts.isCurrent(SUCCESSOR))
}

test.each<[string, (cluster: TieredCluster) => Promise<unknown>]>([
  ['nothing else', async () => {}],
  ['a retry', (cluster) => send(cluster, COUNT - 1)],
  ['a write that is not idempotent', (cluster) => send(cluster, null)],
  ['a clean restart', (cluster) => restart(cluster, 'clean')],
  ['a power failure', (cluster) => restart(cluster, 'power')],
])('a leader that was elected without producer state stores no retry twice, after a bucket outage and %s', (_, act) =>
  withTieredCluster({ nodeCount: 3 }, async (cluster) => {
    await electWithoutProducers(cluster)
    await act(cluster)
    cluster.bucket.faults.outage = false
    await cluster.sleep(SEVERAL_ROUNDS_MS)
    expect(await send(cluster, COUNT - 1)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: COUNT - 1 })
    expect(await send(cluster, COUNT)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: COUNT })
    expect(await cluster.readAll('orders')).toEqual(range(0, COUNT + 1))
  }),
)

test('a leader without producer state rejects writes with a retriable error, until the earlier records are deleted', () =>
  withTieredCluster({ nodeCount: 3 }, async (cluster) => {
    await electWithoutProducers(cluster)
    expect(await send(cluster, COUNT)).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER })
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset: COUNT }] }]
    await cluster.ask(SUCCESSOR, ApiKey.DeleteRecords, 2, { timeoutMs: 5_000, topics })
    expect(await send(cluster, COUNT)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: COUNT })
  }))
