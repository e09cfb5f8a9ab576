/** Scripted loads on nodes of equal capacity, with default settings. */
import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { verdictsOf } from './diagnosis.ts'
import { setCapacity } from './overload.ts'

const THREE = { nodeCount: 3, voterCount: 3 }
const SMALL_CPU = { callbackMs: 0.3, cores: 0.1 }
const SMALL_DISK = { syncMs: 1, bytesPerSecond: 1.5 * 2 ** 20 }

/** The writers run until the returned function is called or the scenario ends. */
function write(test: TieredCluster, topic: string, { writers = 1, valueBytes = 10, pauseMs = 1 }): () => void {
  const stop = new AbortController()
  const writer = async (): Promise<void> => {
    for (; !stop.signal.aborted; await test.sleep(pauseMs)) await test.produce(topic, 1, { valueBytes }).catch(() => {})
  }
  for (let index = 0; index < writers; index++) void writer()
  return () => stop.abort()
}

async function expectNoDegradation(test: TieredCluster, durationMs: number): Promise<void> {
  for (const untilMs = test.world.nowMs + durationMs; test.world.nowMs < untilMs; await test.sleep(250))
    expect([...test.hosts.image.degraded]).toEqual([])
}

test.each([40, 200])('a partition with %d writers overloads its leader, which is not demoted', (writers) =>
  withTieredCluster(THREE, async (test) => {
    await test.createTopic('hot', {}, [2, 3, 1])
    setCapacity(test.cluster, { cpu: SMALL_CPU })
    const stop = write(test, 'hot', { writers })
    await expectNoDegradation(test, 18_000)
    expect((await verdictsOf(test, 'brokers-overloaded')).find(({ nodes }) => nodes[0] === 2)).toMatchObject({
      cause: expect.stringMatching(/^Broker 2 is overloaded: its event loop is \d+% busy/),
      evidence: [
        expect.stringMatching(/^Busiest partitions: hot-0 /),
        expect.stringMatching(/^Busiest clients: "client" /),
      ],
    })
    stop()
    await test.sleep(9_000)
    expect(await verdictsOf(test, 'brokers-overloaded')).toEqual([])
  }),
)

test('a bulk load on two of five identical disks is reported as overload', () =>
  withTieredCluster({ ...THREE, nodeCount: 5 }, async (test) => {
    await test.createTopic('orders', {}, [1, 2, 3])
    await test.createTopic('bulk', {}, [4, 5])
    setCapacity(test.cluster, { disk: SMALL_DISK })
    write(test, 'orders', { pauseMs: 250 })
    write(test, 'bulk', { writers: 3, valueBytes: 400_000 })
    await expectNoDegradation(test, 9_000)
    expect(await verdictsOf(test, 'brokers-overloaded')).toMatchObject(
      [4, 5].map((id) => ({ nodes: [id], topics: ['bulk'], severity: 'warning' })),
    )
  }))

test('a reassignment that saturates the disk of its target demotes nobody', () =>
  withTieredCluster(THREE, async (test) => {
    await test.createTopic('orders', {}, [1, 2, 3])
    await test.createTopic('moved', {}, [1])
    await test.produce('moved', 30, { valueBytes: 500_000 })
    await test.sleep(8_000)
    setCapacity(test.cluster, { disk: SMALL_DISK })
    write(test, 'orders', { pauseMs: 250 })
    const topics = [{ name: 'moved', partitions: [{ partitionIndex: 0, replicas: [3] }] }]
    await test.ask(1, ApiKey.AlterPartitionReassignments, 0, { topics, timeoutMs: 5_000 })
    await expectNoDegradation(test, 16_000)
    expect(test.leaderOf('moved')).toBe(3)
  }))

test('a broker that creates many logs and restarts with them is not demoted', () =>
  withTieredCluster(THREE, async (test) => {
    await test.createTopic('orders', {}, [1, 2, 3])
    await test.sleep(10_000)
    setCapacity(test.cluster, { cpu: SMALL_CPU, disk: { ...SMALL_DISK, syncMs: 20 } })
    write(test, 'orders', { pauseMs: 250 })
    const assignments = Array.from({ length: 150 }, (_, partitionIndex) => ({ partitionIndex, brokerIds: [2] }))
    const topics = [{ name: 'wide', numPartitions: -1, replicationFactor: -1, assignments }]
    await test.ask(1, ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
    await expectNoDegradation(test, 12_000)
    await test.hosts.stop(2 as NodeId, 'clean')
    test.hosts.start(2 as NodeId)
    await expectNoDegradation(test, 18_000)
    expect(test.leaderOf('wide')).toBe(2)
  }))

test.each([5, 20])('nodes that share a drive with full flushes of %d ms, as on macOS, are not degraded', (syncMs) =>
  withTieredCluster(THREE, async (test) => {
    await test.createTopic('orders', {}, [1, 2, 3])
    await test.createTopic('hot', {}, [2])
    setCapacity(test.cluster, { disk: { syncMs, bytesPerSecond: 2 ** 30 }, isDiskShared: true })
    write(test, 'orders', { pauseMs: 250 })
    write(test, 'hot', { writers: 3 })
    await expectNoDegradation(test, 12_000)
  }),
)

test('a broker with a small fraction of the CPU of its peers is demoted', () =>
  withTieredCluster(THREE, async (test) => {
    await test.createTopic('orders', {}, [2, 3, 1])
    await test.createTopic('followed', {}, [3, 1, 2])
    // The event loop is measured only after the warm-up.
    await test.sleep(10_000)
    setCapacity(test.cluster, { cpu: { ...SMALL_CPU, cores: 1 } })
    test.cluster.node(2 as NodeId)!.process.cpu.cost = { ...SMALL_CPU, cores: 0.02 }
    for (const topic of ['orders', 'followed']) write(test, topic, { writers: 10, pauseMs: 100 })
    await test.until(() => test.leaderOf('orders') !== 2)
    expect([...test.hosts.image.degraded]).toMatchObject([[2, { cause: 'event-loop', isDemoted: true }]])
  }))
