/** Tests killing, stopping and starting a node, including overlapping calls. */
import { startWatchedCluster as startCluster } from './watched-cluster.ts'

const TEST_MS_MAX = 60_000

test(
  'a single node keeps its data after a kill',
  async () => {
    await using cluster = await startCluster()
    await cluster.produce('orders', 'before')
    await cluster.node(1).restart()
    expect((await cluster.records('orders')).map(({ value }) => value)).toEqual(['before'])
  },
  TEST_MS_MAX,
)

test(
  'calls made while all nodes are down complete once one is up',
  async () => {
    await using cluster = await startCluster()
    await cluster.produce('orders', 'before')
    await cluster.node(1).kill()
    const [asked, written] = [cluster.records('orders'), cluster.produce('orders', 'meanwhile')]
    await cluster.node(1).start()
    await written
    expect((await asked)[0]!.value).toBe('before')
    expect(await cluster.records('orders')).toHaveLength(2)
  },
  TEST_MS_MAX,
)

test(
  'a node killed during startup or shutdown can be restarted immediately',
  async () => {
    await using cluster = await startCluster()
    const node = cluster.node(1)
    const stopping = node.stop()
    await node.kill()
    const starting = node.start()
    await node.kill()
    await Promise.all([node.start(), node.start(), stopping, starting])
    expect(node.isUp).toBe(true)
    await cluster.produce('orders', 'after')
    expect(await cluster.records('orders')).toHaveLength(1)
  },
  TEST_MS_MAX,
)

test(
  'no node outlives its cluster',
  async () => {
    const cluster = await startCluster()
    const node = cluster.node(1)
    await node.kill()
    const starting = node.start()
    await cluster.stop()
    await starting
    expect(node.isUp).toBe(false)
    await expect(node.start()).rejects.toThrow('the cluster is stopped')
  },
  TEST_MS_MAX,
)

test(
  'a node reports a startup failure and starts once the cause is fixed',
  async () => {
    await using cluster = await startCluster()
    const node = cluster.node(1)
    await node.kill()
    node.fillDisk()
    await expect(node.start()).rejects.toThrow('node 1 cannot start: ')
    node.freeDisk()
    await node.start()
    expect(node.isUp).toBe(true)
  },
  TEST_MS_MAX,
)

test(
  'pending calls are rejected immediately when the cluster stops',
  async () => {
    const cluster = await startCluster()
    await cluster.produce('orders', 'one')
    const waiting = [cluster.records('orders', { count: 2 }), cluster.group('shop', () => false)].map((wait) =>
      expect(wait).rejects.toThrow('the cluster was stopped while waiting'),
    )
    await cluster.stop()
    const stoppedMs = performance.now()
    await Promise.all(waiting)
    expect(performance.now() - stoppedMs).toBeLessThan(1_000)
  },
  TEST_MS_MAX,
)
