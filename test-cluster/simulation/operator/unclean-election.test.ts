/** Scripted scenarios of the records that a former leader drops when it returns. */
import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'

const [FIRST, SECOND] = [2, 3] as [NodeId, NodeId]
const OPTIONS = { nodeCount: 3, properties: { 'replica.high.watermark.checkpoint.interval.ms': '600000' } }
const LOST = 'only on the leader'

function countSetAside({ cluster }: TieredCluster, id: NodeId): number {
  const fs = cluster.machine(id).disk
  const inside = (directory: string): string[] => fs.list(directory).map((name) => `${directory}/${name}`)
  const files = ['/data', '/data2']
    .flatMap(inside)
    .filter((path) => path.endsWith('-aside'))
    .flatMap(inside)
  return files.reduce((sum, path) => sum + fs.readFile(path).toString('latin1').split(LOST).length - 1, 0)
}

test('records above the checkpointed high watermark are set aside after an unclean election, but not after a clean one', () =>
  withTieredCluster(OPTIONS, async (cluster) => {
    const { hosts } = cluster
    await cluster.createTopic('orders', {}, [FIRST, SECOND])
    await cluster.produce('orders', 2)
    await hosts.stop(SECOND, 'clean')
    await cluster.produce('orders', 3, { value: Buffer.from(LOST) })
    await hosts.stop(FIRST, 'kill')
    hosts.start(SECOND)
    const election = { electionType: 1, topicPartitions: [{ topic: 'orders', partitions: [0] }], timeoutMs: 5_000 }
    await cluster.until(async () => {
      await cluster.ask(1, ApiKey.ElectLeaders, 2, election)
      return cluster.leaderOf('orders') === SECOND && hosts.isCurrent(SECOND)
    })
    await cluster.heal()
    expect(countSetAside(cluster, FIRST)).toBe(3)

    const leader = cluster.leaderOf('orders')
    const follower = leader === FIRST ? SECOND : FIRST
    const before = countSetAside(cluster, leader)
    cluster.cluster.network.block(leader, follower, 'cut')
    await cluster.produce('orders', 1, { value: Buffer.from(LOST), acks: 1 })
    await cluster.failOver('orders', 'kill')
    cluster.cluster.network.heal()
    await cluster.heal()
    expect(await cluster.readAll('orders')).toEqual([0, 1])
    expect(countSetAside(cluster, leader)).toBe(before)
  }))
