/** Stray and set-aside logs in whole clusters on the virtual clock. Node 1 is the controller. */
import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { verdictsOf } from '../faults/diagnosis.ts'
import { range, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { Commands } from './commands.ts'
import { filesIn } from './disk-copies.ts'

const [FIRST, SECOND, THIRD] = [1, 2, 3] as [NodeId, NodeId, NodeId]
const RETENTION_MS = 3_000
const OPTIONS = {
  nodeCount: 3,
  // The setting is accepted, and has no effect.
  properties: { 'kavka.stray.log.retention.ms': String(RETENTION_MS) },
}
const ONLY = { value: Buffer.from('the only copy') }

async function reported(cluster: TieredCluster): Promise<string[]> {
  return (await verdictsOf(cluster, 'stray-logs')).flatMap(({ evidence }) => evidence)
}

function kavka({ client, cluster }: TieredCluster, line: string): Promise<unknown> {
  const commands = new Commands(100, client.process, cluster)
  return commands.kavka(line).finally(commands.captureNotes())
}

/** Waits for several retentions, and returns the one reported path, which must still have the records. */
async function expectKept(cluster: TieredCluster, id: NodeId, count: number): Promise<string> {
  await cluster.sleep(5 * RETENTION_MS)
  const paths = await reported(cluster)
  expect(paths).toHaveLength(1)
  const { disk } = cluster.cluster.machine(id)
  const text = Array.from(filesIn(disk, paths[0]), (path) => disk.peek(path).toString('latin1')).join('')
  expect(text.split(ONLY.value.toString())).toHaveLength(count + 1)
  return paths[0]!
}

/** Removes the replica of node 3 while that node is down, and starts the node. */
async function moveAwayFromThird(cluster: TieredCluster): Promise<void> {
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [SECOND] }] }]
  await cluster.ask(1, ApiKey.AlterPartitionReassignments, 0, { timeoutMs: 5_000, topics })
  await cluster.until(() => cluster.hosts.image.topics.byName.get('orders')!.partitions[0]!.replicas.length === 1)
  await cluster.heal()
}

/** Node 2 becomes the leader without the last three records, which only node 3 has. Node 3 stays down. */
async function electWithoutTail(cluster: TieredCluster): Promise<void> {
  const { hosts } = cluster
  await cluster.createTopic('orders', {}, [THIRD, SECOND])
  await cluster.produce('orders', 2)
  await hosts.stop(SECOND, 'clean')
  await cluster.produce('orders', 3, ONLY)
  await hosts.stop(THIRD, 'kill')
  hosts.start(SECOND)
  const election = { electionType: 1, topicPartitions: [{ topic: 'orders', partitions: [0] }], timeoutMs: 5_000 }
  await cluster.until(async () => {
    await cluster.ask(1, ApiKey.ElectLeaders, 2, election)
    return cluster.leaderOf('orders') === SECOND && hosts.isCurrent(SECOND)
  })
}

test('the stray log of a reassigned replica stays, although the leader has its records', () =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await cluster.createTopic('orders', {}, [THIRD, SECOND])
    await cluster.produce('orders', 3, ONLY)
    await cluster.hosts.stop(THIRD, 'clean')
    await moveAwayFromThird(cluster)
    expect(await expectKept(cluster, THIRD, 3)).toMatch(/orders-0\..*-stray$/)
    expect(await cluster.readAll('orders')).toEqual(range(0, 3))
  }))

test('the log of a topic that restored metadata lacks stays until the operator removes it', () =>
  withTieredCluster({ ...OPTIONS, nodeCount: 1 }, async (cluster) => {
    const { hosts } = cluster
    const machine = cluster.cluster.machine(FIRST)
    await hosts.stop(FIRST, 'clean')
    const backup = new Map(machine.store.content)
    await cluster.heal()
    await cluster.createTopic('orders', {})
    await cluster.produce('orders', 3, ONLY)
    await hosts.stop(FIRST, 'clean')
    hosts.replaceStore(FIRST, backup)
    await cluster.heal()
    // The same name, offsets and values are no evidence.
    await cluster.createTopic('orders', {})
    await cluster.produce('orders', 3, ONLY)
    machine.disk.removeDirectory(await expectKept(cluster, FIRST, 3))
    await cluster.sleep(1_000)
    expect(await reported(cluster)).toEqual([])
  }))

test.each([
  ['is longer than', 0],
  ['has diverged from', 5],
])('a stray log that %s the live log stays', (_, laterRecords) =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await electWithoutTail(cluster)
    await cluster.produce('orders', laterRecords)
    await moveAwayFromThird(cluster)
    expect(await expectKept(cluster, THIRD, 3)).toMatch(/-stray$/)
  }),
)

test('set-aside records stay beside a healthy partition, until their topic is erased', () =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await electWithoutTail(cluster)
    await cluster.produce('orders', 5)
    await cluster.heal()
    expect(await expectKept(cluster, THIRD, 3)).toMatch(/-aside$/)
    await kavka(cluster, 'topic delete orders --yes')
    await expectKept(cluster, THIRD, 3)
    await kavka(cluster, 'topic purge orders --yes')
    await cluster.until(async () => (await reported(cluster)).length === 0)
  }))
