import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import type { Cluster } from '@kavka/kavka/testing'
import { openConnection } from '../../support/client/open-connection.ts'

const TEST_MS_MAX = 60_000
/** Short timeouts, so that an unresponsive node is fenced within a second. */
const properties = {
  'broker.session.timeout.ms': 1_000,
  'broker.heartbeat.interval.ms': 100,
  'controller.quorum.fetch.timeout.ms': 500,
  'min.insync.replicas': 2,
}

let cluster: Cluster

beforeEach(async () => {
  cluster = await startCluster({ nodes: 3, properties })
  await cluster.createTopic('orders')
  await cluster.produce('orders', 'before')
}, TEST_MS_MAX)
afterEach(() => cluster.stop(), TEST_MS_MAX)

const values = async (): Promise<readonly (string | null)[]> =>
  (await cluster.records('orders')).map(({ value }) => value)

test.each([
  ['stands still', (id: number) => cluster.node(id).pause(), (id: number) => cluster.node(id).resume()],
  ['is cut off from the others', (id: number) => cluster.node(id).isolate(), (id: number) => cluster.node(id).rejoin()],
  [
    'is alone in its part of the network',
    (id: number) =>
      cluster.partition(
        [id],
        [1, 2, 3].filter((one) => one !== id),
      ),
    () => cluster.heal(),
  ],
])(
  'a leader that %s is replaced, and becomes a follower afterwards',
  async (_, fault, end) => {
    const lost = cluster.leader('orders').id
    fault(lost)
    await cluster.produce('orders', 'meanwhile')
    expect(cluster.leader('orders').id).not.toBe(lost)
    end(lost)
    await cluster.produce('orders', 'after')
    expect(await values()).toEqual(['before', 'meanwhile', 'after'])
    // Stop another node to check that the recovered one has all the records.
    const [other] = cluster.nodes.filter(({ id }) => id !== lost)
    await other!.stop()
    await cluster.produce('orders', 'with it')
    expect(await values()).toHaveLength(4)
  },
  TEST_MS_MAX,
)

test(
  'slow links delay replication until they are healed',
  async () => {
    cluster.slowLinks(40)
    const sentMs = performance.now()
    await cluster.produce('orders', 'slow')
    expect(performance.now() - sentMs).toBeGreaterThan(75)
    cluster.heal()
    await cluster.produce('orders', 'fast')
    expect(await values()).toEqual(['before', 'slow', 'fast'])
  },
  TEST_MS_MAX,
)

test(
  'a topic is known to every node once its creation is acknowledged',
  async () => {
    const connections = await Promise.all(
      cluster.bootstrap.map((address) => openConnection('127.0.0.1', Number(address.split(':').at(-1)))),
    )
    cluster.slowLinks(40)
    try {
      for (const [index, connection] of connections.entries()) {
        const name = `created-${index}`
        await connection.requestInVersion('CreateTopics', 7, {
          topics: [{ name, numPartitions: 1, replicationFactor: 3 }],
          timeoutMs: 10_000,
        })
        const answers = await Promise.all(
          connections.map((other) =>
            other.requestInVersion('Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: false }),
          ),
        )
        expect(answers.map(({ topics }) => topics[0]!.errorCode)).toEqual([0, 0, 0])
      }
    } finally {
      for (const connection of connections) connection.close()
    }
  },
  TEST_MS_MAX,
)

test(
  'a leader with a full disk stays up and fails over, and catches up once space is freed',
  async () => {
    const full = cluster.leader('orders')
    full.fillDisk()
    await cluster.produce('orders', 'elsewhere')
    expect(cluster.leader('orders')).not.toBe(full)
    expect(full.isUp).toBe(true)
    full.freeDisk()
    // With min.insync.replicas=2, the next record needs the node that was full.
    await cluster.nodes.find((node) => node !== full && node !== cluster.leader('orders'))!.stop()
    await cluster.produce('orders', 'again')
    expect(await values()).toEqual(['before', 'elsewhere', 'again'])
  },
  TEST_MS_MAX,
)
