/** A corrupt file in the metadata log, in whole clusters on the virtual clock. */
import type { NodeId } from '@kavka/protocol'
import { verdictsOf } from '../faults/diagnosis.ts'
import { range, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'

const FOLDER = '/metadata/__cluster_metadata-0'
const [FIRST, SECOND, THIRD] = [1, 2, 3] as [NodeId, NodeId, NodeId]

async function corrupt({ hosts, cluster }: TieredCluster, id: NodeId): Promise<void> {
  await hosts.stop(id, 'kill')
  cluster.machine(id).disk.writeFile(`${FOLDER}/CURRENT`, Buffer.from('corrupt'))
  // The node can open a store again only after it has moved the corrupt one away.
  hosts.replaceStore(id, new Map())
}

function keptLogs({ cluster }: TieredCluster, id: NodeId): string[] {
  const { disk } = cluster.machine(id)
  const names = disk.list('/metadata').filter((name) => name.endsWith('.corrupt'))
  return names.map((name) => disk.peek(`/metadata/${name}/CURRENT`).toString())
}

async function expectRefusal(cluster: TieredCluster, id: NodeId): Promise<void> {
  let hasExited = false
  cluster.hosts.repairs.set(id, () => void (hasExited = true))
  cluster.hosts.start(id)
  await cluster.until(() => hasExited)
  expect(keptLogs(cluster, id)).toEqual([])
  expect(cluster.cluster.machine(id).disk.peek(`${FOLDER}/CURRENT`).toString()).toBe('corrupt')
}

test.each([
  ['the active controller', 3, (active: number) => active],
  ['another voter', 3, (active: number) => (active % 3) + 1],
  ['a broker without the controller role', 1, () => 3],
])('%s replaces its corrupt metadata log and keeps its partitions', (_, voterCount, pick) =>
  withTieredCluster({ nodeCount: 3, voterCount }, async (cluster) => {
    const id = pick(cluster.cluster.activeController!.id) as NodeId
    await cluster.createTopic('orders', {}, [id])
    await cluster.produce('orders', 5)
    await corrupt(cluster, id)
    await cluster.heal()
    expect(keptLogs(cluster, id)).toEqual(['corrupt'])
    expect(await cluster.readAll('orders')).toEqual(range(0, 5))
  }),
)

test('health reports a corrupt metadata log until the operator removes it', () =>
  withTieredCluster({ nodeCount: 2 }, async (cluster) => {
    const reported = async () => (await verdictsOf(cluster, 'stray-logs')).flatMap(({ evidence }) => evidence)
    await corrupt(cluster, SECOND)
    await cluster.heal()
    const paths = await reported()
    expect(paths).toEqual([expect.stringMatching(/^\/metadata\/__cluster_metadata-0\.\d+\.corrupt$/)])
    cluster.cluster.machine(SECOND).disk.removeDirectory(paths[0]!)
    expect(await reported()).toEqual([])
  }))

test('the only controller does not start', () =>
  withTieredCluster({ nodeCount: 2 }, async (cluster) => {
    await corrupt(cluster, FIRST)
    await expectRefusal(cluster, FIRST)
  }))

test('a voter does not start until the other voters are a majority', () =>
  withTieredCluster({ nodeCount: 3, voterCount: 3 }, async (cluster) => {
    // The active controller does not notice the loss of its majority at once.
    const [id, other] = [FIRST, SECOND, THIRD].filter((one) => one !== cluster.cluster.activeController!.id)
    await cluster.hosts.stop(other!, 'kill')
    await corrupt(cluster, id!)
    await expectRefusal(cluster, id!)
    await cluster.heal()
    expect(keptLogs(cluster, id!)).toEqual(['corrupt'])
  }))

test('a voter does not give up its log for a second log that the other voters have created', () =>
  withTieredCluster({ nodeCount: 3, voterCount: 3 }, async (cluster) => {
    cluster.hosts.crashAll('kill')
    await corrupt(cluster, THIRD)
    for (const id of [FIRST, SECOND]) {
      cluster.hosts.eraseHost(id)
      cluster.hosts.start(id)
    }
    await cluster.until(() => cluster.cluster.activeController !== null)
    await expectRefusal(cluster, THIRD)
  }))
