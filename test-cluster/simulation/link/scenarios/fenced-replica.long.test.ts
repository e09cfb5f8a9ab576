/** Broker 3 misses the command that replaces its records. The records of broker 2 are replaced too. */
import { alterReassignments } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import { blockRoutes } from '../cluster-pair.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const NAMES_BROKER = expect.stringMatching(/^These brokers are fenced: 3\. /)

async function isolate(cluster: LinkedCluster): Promise<void> {
  const routes = [1, 2].flatMap((other) => [[3, other] as const, [other, 3] as const])
  blockRoutes(cluster.cluster, routes, 'cut')
  await cluster.sleep(SYNC_MS)
}

function afterFailover(
  { replicas = [3, 2], diverged = 3 },
  scenario: (original: LinkedCluster, standby: LinkedCluster) => Promise<void>,
): Promise<void> {
  return withTwoClusters({ source: { nodeCount: 3 } }, async (original, standby) => {
    await original.fill('orders', 2, {}, replicas)
    await standby.follow(original, 'orders')
    await standby.link('failover')
    await original.produce('orders', diverged)
    await scenario(original, standby)
  })
}

test('a reversal and its dry run name an isolated broker that has diverged records', () =>
  afterFailover({}, async (original, standby) => {
    await isolate(original)
    for (const validateOnly of [true, false])
      expect((await original.link('reverse', { from: standby, validateOnly })).warnings).toEqual([NAMES_BROKER])
  }))

test.each([
  ['has no replica', { replicas: [2, 1] }, isolate],
  ['has no diverged records', { diverged: 0 }, isolate],
  ['has shut down', {}, (cluster: LinkedCluster) => cluster.hosts.stop(nodeId(3), 'clean')],
])('a reversal does not name a fenced broker that %s', (_, layout, fence) =>
  afterFailover(layout, async (original, standby) => {
    await fence(original)
    expect((await original.link('reverse', { from: standby })).warnings).toEqual([])
  }),
)

test.each(['rewind', 'recopy'])('a %s names an isolated broker that has the replaced records', (choice) =>
  withTwoClusters({ source: { nodeCount: 3 }, target: { nodeCount: 3 } }, async (source, target) => {
    await source.fill('orders', 1, {}, [2, 3])
    await source.hosts.stop(nodeId(3), 'clean')
    await source.produce('orders', 1)
    await target.follow(source, 'orders', { replicationFactor: 2 })
    await alterReassignments(target.kafka, [{ topic: 'orders', partition: 0, replicas: [3, 2] }])
    await source.electUnclean('orders', 3)
    await target.untilStopped('orders')
    await isolate(target)
    expect((await target.link('resolve', { choice })).warnings).toContainEqual(NAMES_BROKER)
  }),
)
