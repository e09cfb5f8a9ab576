/** Scripted scenarios in which one node has a wrong wall clock. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { DescribeProducersResponse, NodeId, OffsetCommitResponse, OffsetFetchResponse } from '@kavka/protocol'
import { withBackedUpCluster } from '../backup/backed-up-cluster.ts'
import { commitErrorIn, commitRequest, fetchOffsetRequest, offsetIn } from '../clients/committed-offsets.ts'
import { Position, range, TIERED, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster, TieredClusterOptions } from '../tiering/tiered-cluster.ts'
import { verdictsOf } from './diagnosis.ts'
import { setWallSkew } from './wrong-clocks.ts'

const DAY_MS = 86_400_000
const MONTH_MS = 30 * DAY_MS
const WEEK = { 'retention.ms': String(7 * DAY_MS) }
const SEVERAL_CHECKS_MS = 3_000
const THREE = { nodeCount: 3, voterCount: 3 }
const ORDERS = { topic: 'orders', partition: 0 }

function skew({ cluster }: TieredCluster, id: number, skewMs: number): void {
  setWallSkew(cluster, id as NodeId, skewMs)
}

function logsOf({ cluster }: TieredCluster) {
  return cluster.nodeIds.flatMap((id) => cluster.node(id)?.replicas?.partition(ORDERS)?.log ?? [])
}

test.each<[string, TieredClusterOptions, number[]]>([
  ['one of three voters', THREE, [2, 1, 3]],
  ['a node without silent host detection', { ...THREE, properties: { 'kavka.silent.host.detection': 'off' } }, [2, 1]],
  ['one of two voters', { nodeCount: 2, voterCount: 2 }, [2, 1]],
  ['the only voter', { nodeCount: 3, voterCount: 1 }, [1, 2]],
  ['a broker that is no voter', { nodeCount: 4, voterCount: 3 }, [4, 1]],
])('retention waits while the clock of %s is ahead, also after a restart', (_, options, replicas) =>
  withTieredCluster(options, async (cluster) => {
    const wrong = replicas[0] as NodeId
    await cluster.createTopic('orders', WEEK, replicas)
    await cluster.createTopic('single', WEEK, [wrong])
    for (const topic of ['orders', 'single']) await cluster.produce(topic, 2)
    skew(cluster, wrong, MONTH_MS)
    await cluster.sleep(SEVERAL_CHECKS_MS)
    await cluster.hosts.stop(wrong, 'clean')
    cluster.hosts.start(wrong)
    await cluster.until(() => cluster.hosts.isServing(wrong))
    await cluster.sleep(SEVERAL_CHECKS_MS)
    expect(logsOf(cluster).map((log) => log.logStartOffset)).toEqual(replicas.map(() => 0))
    expect(await cluster.readAll('single')).toEqual([0, 1])

    skew(cluster, wrong, 0)
    await cluster.configure('single', { 'retention.ms': '1' })
    await cluster.until(async () => (await cluster.offsetAt('single', Position.earliest)) === 2)
  }),
)

test.each([
  { nodeCount: 1, voterCount: 1, expected: [/node 1: its clock jumped forward by 90 s/] },
  { nodeCount: 2, voterCount: 1, expected: [/node 1: .* 90 s ahead of another/, /node 2: .* 90 s behind another/] },
  { ...THREE, expected: [/node 1: .* 90 s ahead of the majority/] },
])(
  'with one wrong clock among $nodeCount, health reports paused retention and the ISR stays whole',
  ({ expected, ...options }) =>
    withTieredCluster(options, async (cluster) => {
      const causes = async () => (await verdictsOf(cluster, 'expiry-paused')).map(({ cause }) => cause)
      await cluster.createTopic('orders', WEEK, cluster.cluster.nodeIds)
      skew(cluster, 1, 90_000)
      await cluster.sleep(7_000)
      expect(cluster.hosts.image.topics.byName.get('orders')!.partitions[0]!.isr).toHaveLength(options.nodeCount)
      expect(await causes()).toEqual(expected.map((cause): unknown => expect.stringMatching(cause)))
      skew(cluster, 1, 0)
      await cluster.sleep(2_000)
      expect(await causes()).toEqual([])
    }),
)

test('a follower deletes by time only after its leader, even if the partition is idle', () =>
  withTieredCluster(THREE, async (cluster) => {
    await cluster.createTopic('orders', { 'retention.ms': '6000' }, [1, 2])
    // This skew is within kavka.clock.skew.max.ms.
    skew(cluster, 2, 30_000)
    await cluster.produce('orders', 2)
    await cluster.sleep(SEVERAL_CHECKS_MS)
    expect(logsOf(cluster).map((log) => log.logStartOffset)).toEqual([0, 0])
    await cluster.until(() => logsOf(cluster).every((log) => log.sizeBytes === 0))
  }))

test('a leader whose clock is behind stores the time of the majority', () =>
  withTieredCluster(THREE, async (cluster) => {
    await cluster.createTopic('orders', { ...WEEK, 'message.timestamp.type': 'LogAppendTime' }, [2])
    skew(cluster, 2, -MONTH_MS)
    await cluster.produce('orders', 2)
    skew(cluster, 2, 0)
    await cluster.sleep(SEVERAL_CHECKS_MS)
    expect(await cluster.readAll('orders')).toEqual([0, 1])
  }))

const FREQUENT_CHECKS = {
  'offsets.retention.check.interval.ms': '500',
  'producer.id.expiration.check.interval.ms': '500',
  'kavka.backup.retention.ms': String(7 * DAY_MS),
}

// A single node cannot correct its time, so only the hold protects this data.
test('after a jump, a single node keeps tiered records, offsets, producers, the trash and restore points', () =>
  withBackedUpCluster({ properties: FREQUENT_CHECKS }, async (cluster) => {
    const send = <Response extends object>({ apiKey, apiVersion, body }: ReturnType<typeof commitRequest>) =>
      cluster.ask<Response>(1, apiKey, apiVersion, body)
    await cluster.createTopic('orders', WEEK)
    await cluster.produce('orders', 1, { producerId: 7, producerEpoch: 0, baseSequence: 0 })
    await cluster.fill('tiered', 2, { ...TIERED, ...WEEK })
    await cluster.untilRemote('tiered')
    await cluster.fill('deleted', 1)
    await cluster.ask(1, ApiKey.DeleteTopics, 6, { topics: [{ name: 'deleted' }], timeoutMs: 5_000 })
    await cluster.ask(1, ApiKey.FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['readers'] })
    const reader = { groupId: 'readers', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null }
    await cluster.until(
      async () => commitErrorIn(await send<OffsetCommitResponse>(commitRequest(reader, ORDERS, 1))) === ErrorCode.NONE,
    )
    await cluster.createPoint()
    const { firstSequence } = cluster.hosts.image.backup.current!

    skew(cluster, 1, MONTH_MS)
    await cluster.createPoint()
    await cluster.sleep(SEVERAL_CHECKS_MS)
    const topics = [{ name: 'orders', partitionIndexes: [0] }]
    const described = await cluster.ask<DescribeProducersResponse>(1, ApiKey.DescribeProducers, 0, { topics })
    expect({
      local: await cluster.readAll('orders'),
      tiered: await cluster.readAll('tiered'),
      offset: offsetIn(await send<OffsetFetchResponse>(fetchOffsetRequest('readers', ORDERS)))?.committedOffset,
      producers: described.topics[0]!.partitions[0]!.activeProducers.length,
      trash: [...cluster.hosts.image.trash.values()].map(({ state }) => state),
      firstSequence: cluster.hosts.image.backup.current!.firstSequence,
    }).toEqual({ local: [0], tiered: range(0, 2), offset: 1, producers: 1, trash: ['kept'], firstSequence })
  }))
