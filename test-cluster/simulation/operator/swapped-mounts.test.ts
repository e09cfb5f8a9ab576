/** Scripted scenarios in which a node's only disk, which also has its metadata log, is missing or replaced. */
import type { NodeId } from '@kavka/protocol'
import { range, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { swapMount } from './mount-steps.ts'

const NODE = 1 as NodeId

describe.each([1, 3])('in a cluster of %d', (nodeCount) => {
  const operator = { theme: 'mounts', dataDirectories: ['/data'], metadataDirectory: null } as const

  /** Node 1 leads a topic with three records. Afterwards, the topic must have all that were acknowledged. */
  function play(fault: (cluster: TieredCluster, exits: string[]) => Promise<() => void>): Promise<void> {
    return withTieredCluster({ nodeCount, voterCount: nodeCount, operator }, async (cluster) => {
      await cluster.createTopic('orders', {}, range(1, nodeCount + 1))
      await cluster.produce('orders', 3)
      const exits: string[] = []
      cluster.cluster.machine(NODE).onExit = (problem) => exits.push(problem)
      const restore = await fault(cluster, exits)
      const laterCount = nodeCount === 1 ? 0 : 2
      if (laterCount > 0) await cluster.until(() => ![NODE, null].includes(cluster.leaderOf('orders')))
      if (laterCount > 0) await cluster.until(() => cluster.hosts.isCurrent(cluster.leaderOf('orders')))
      await cluster.produce('orders', laterCount)
      restore()
      await cluster.heal()
      expect(await cluster.readAll('orders')).toEqual(range(0, 3 + laterCount))
    })
  }

  test.each(['mount point', 'empty disk', 'copy'] as const)(
    'a running node stops, and leaves the %s untouched',
    (substitute) =>
      play(async (cluster, exits) => {
        const swapped = swapMount(cluster.cluster.machine(NODE).disk, '/data', substitute)
        await cluster.sleep(1_100)
        expect(exits).toEqual([expect.stringContaining('/data is no longer the directory that the node opened')])
        expect(swapped.isUntouched()).toBe(true)
        return swapped.restore
      }),
  )

  test('a node does not start without its disk after a power failure', () =>
    play(async (cluster, exits) => {
      await cluster.hosts.stop(NODE, 'power')
      const swapped = swapMount(cluster.cluster.machine(NODE).disk, '/data', 'mount point')
      cluster.hosts.start(NODE)
      await cluster.sleep(1_000)
      expect(exits).toEqual([expect.stringContaining('The metadata log in /data was on a disk mounted at /data')])
      expect(swapped.isUntouched()).toBe(true)
      return swapped.restore
    }))
})

test('a node with two disks keeps serving if the one without its metadata log is replaced', () =>
  withTieredCluster({ operator: { theme: 'mounts', metadataDirectory: null } }, async (cluster) => {
    const { disk, node } = cluster.cluster.machine(NODE)
    for (const topic of ['a', 'b']) {
      await cluster.createTopic(topic, {})
      await cluster.produce(topic, 1)
    }
    const [kept, offline] = disk.exists('/data/a-0') ? ['a', 'b'] : ['b', 'a']
    const swapped = swapMount(disk, '/data2', 'copy')
    await cluster.until(() => cluster.leaderOf(offline) === null)
    await cluster.produce(kept, 1)
    expect(node!.offlineDirectories).toEqual(['/data2'])
    await cluster.hosts.stop(NODE, 'clean')
    expect(swapped.isUntouched()).toBe(true)
    swapped.restore()
    await cluster.heal()
    expect([await cluster.readAll(kept), await cluster.readAll(offline)]).toEqual([[0, 1], [0]])
  }))
