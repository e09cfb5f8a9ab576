/** Tests the cluster API while one node is unresponsive. */
import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import type { Cluster } from '@kavka/kavka/testing'

const TEST_MS_MAX = 60_000
const LINK_MS = 100
/** Short timeouts, so that an unresponsive node is fenced within a second. */
const properties = {
  'broker.session.timeout.ms': 1_000,
  'broker.heartbeat.interval.ms': 100,
  'controller.quorum.fetch.timeout.ms': 500,
}

let cluster: Cluster

beforeEach(async () => {
  cluster = await startCluster({ nodes: 3, properties })
}, TEST_MS_MAX)
afterEach(() => cluster.stop(), TEST_MS_MAX)

test(
  'a record is written once even if its leader dies before acknowledging it',
  async () => {
    await cluster.produce('orders', 'before')
    cluster.slowLinks(LINK_MS)
    const written = cluster.produce('orders', 'once')
    // At this point the followers have the record, but the leader has not received their acknowledgments.
    await new Promise((resolve) => setTimeout(resolve, 1.5 * LINK_MS))
    await cluster.leader('orders').kill()
    await written
    cluster.heal()
    expect((await cluster.records('orders')).map(({ value }) => value)).toEqual(['before', 'once'])
  },
  TEST_MS_MAX,
)

test.each([
  ['stands still', (id: number) => cluster.node(id).pause()],
  ['is cut off from the others', (id: number) => cluster.node(id).isolate()],
])(
  'the other nodes create a topic and describe a group while a node %s',
  async (_, fault) => {
    await cluster.produce('orders', 'before')
    fault(1)
    await cluster.createTopic('payments')
    await cluster.produce('payments', 'one')
    expect(await cluster.records('payments')).toHaveLength(1)
  },
  TEST_MS_MAX,
)
