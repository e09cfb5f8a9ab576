/** Unclean recovery of an empty log on node 2 after a power failure that node 3 does not survive. */
import { dirname } from 'node:path/posix'
import type { NodeId } from '@kavka/protocol'
import type { MemoryFileSystem } from '@kavka/testkit'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { filesIn } from './disk-copies.ts'

const [CONTROLLER, SURVIVOR] = [1, 2] as [NodeId, NodeId]

type Loss = (disk: MemoryFileSystem, segment: string) => void

const OPTIONS = {
  nodeCount: 3,
  properties: {
    'kavka.unclean.recovery.timeout.ms': '3000',
    // No checkpoint reveals the lost records.
    'replica.high.watermark.checkpoint.interval.ms': '600000',
    'log.flush.offset.checkpoint.interval.ms': '600000',
  },
}

const removeDirectory: Loss = (disk, segment) => disk.removeDirectory(dirname(segment))

/** Returns the leader after the timeout of unclean recovery. */
async function leaderAfterPowerFailure(cluster: TieredCluster, lose: Loss = () => {}): Promise<NodeId | null> {
  const { disk } = cluster.cluster.machine(SURVIVOR)
  disk.writeBackNames()
  cluster.hosts.crashAll('power')
  await cluster.sleep(100)
  lose(
    disk,
    [...filesIn(disk)].find((path) => /\/orders-0\/\d+\.log$/.test(path))!,
  )
  for (const id of [CONTROLLER, SURVIVOR]) cluster.hosts.start(id)
  await cluster.sleep(20_000)
  expect(cluster.hosts.isCurrent(SURVIVOR)).toBe(true)
  return cluster.leaderOf('orders')
}

test.each([[[2, 3]], [[3, 2]]])('a log that was always empty is elected from the replicas %j', (replicas) =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await cluster.createTopic('orders', {}, replicas)
    expect(await leaderAfterPowerFailure(cluster)).toBe(SURVIVOR)
    await cluster.produce('orders', 1)
  }),
)

test('an empty log that replaced a lost one is elected once it has been in sync', () =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await cluster.createTopic('orders', {}, [3, 2])
    expect(await leaderAfterPowerFailure(cluster, removeDirectory)).toBeNull()
    await cluster.heal()
    expect(await leaderAfterPowerFailure(cluster)).toBe(SURVIVOR)
  }))

test.each<[string, Loss]>([
  ['directory', removeDirectory],
  ['segment', (disk, segment) => disk.removeFile(segment)],
  ['disk', (disk, segment) => disk.removeDirectory(dirname(dirname(segment)))],
])('a log that has lost its %s is not elected, even after another restart', (_, lose) =>
  withTieredCluster(OPTIONS, async (cluster) => {
    await cluster.createTopic('orders', {}, [3, 2])
    await cluster.produce('orders', 3)
    expect(await leaderAfterPowerFailure(cluster, lose)).toBeNull()
    expect(await leaderAfterPowerFailure(cluster)).toBeNull()
    await cluster.heal()
    await cluster.until(async () => (await cluster.offsetAt('orders', -1)) === 3)
  }),
)
