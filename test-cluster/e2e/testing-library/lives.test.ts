/** Tests killing, stopping and starting a node, including overlapping calls. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import type { ClusterNode } from '@kavka/kavka/testing'
import { buildBatch, errorName } from '@kavka/protocol'
import { openConnection } from '../../support/client/open-connection.ts'
import { startWatchedCluster as startCluster } from './watched-cluster.ts'

const TEST_MS_MAX = 60_000

const portOf = ({ address }: ClusterNode): number => Number(address.split(':')[1])

/** Returns the name of the error. */
async function produceOnce(node: ClusterNode, value: string): Promise<string> {
  const connection = await openConnection('127.0.0.1', portOf(node))
  try {
    const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.from(value) }])
    const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
    const { responses } = await connection.requestInVersion('Produce', 9, { acks: -1, timeoutMs: 5_000, topicData })
    return errorName(responses[0]!.partitionResponses[0]!.errorCode)
  } finally {
    connection.close()
  }
}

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
    const other = createServer().listen(portOf(node), '127.0.0.1')
    await once(other, 'listening')
    await expect(node.start()).rejects.toThrow('node 1 cannot start: ')
    await other[Symbol.asyncDispose]()
    await node.start()
    expect(node.isUp).toBe(true)
  },
  TEST_MS_MAX,
)

test.each(['wall', 'manual'] as const)(
  'a node with a full disk rejects records until space is freed, also after a restart (%s clock)',
  async (clock) => {
    await using cluster = await startCluster({ clock })
    const node = cluster.node(1)
    await cluster.produce('orders', 'before')
    node.fillDisk()
    expect(await produceOnce(node, 'rejected')).toBe('KAFKA_STORAGE_ERROR')
    node.freeDisk()
    expect(await produceOnce(node, 'between')).toBe('NONE')
    node.fillDisk()
    await node.restart()
    expect(await cluster.records('orders', { count: 2 })).toHaveLength(2)
    expect(await produceOnce(node, 'rejected')).toBe('KAFKA_STORAGE_ERROR')
    node.freeDisk()
    await cluster.produce('orders', 'after')
    expect((await cluster.records('orders')).map(({ value }) => value)).toEqual(['before', 'between', 'after'])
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
