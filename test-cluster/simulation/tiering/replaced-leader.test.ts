/** A leader that has not heard of its replacement must not take its successor's manifests for a restored bucket. */
import type { NodeId } from '@kavka/protocol'
import { TASK_INTERVAL_MS, TIERED, withTieredCluster } from './tiered-cluster.ts'

const [CONTROLLER, STALE, SUCCESSOR] = [1, 2, 3] as [NodeId, NodeId, NodeId]
const ROUNDS_MS = 10 * TASK_INTERVAL_MS

test.each([
  { uploads: 1, backup: false },
  { uploads: 3, backup: false },
  { uploads: 3, backup: true },
])(
  'the tier is erased after a replaced leader has missed $uploads uploads (backup: $backup)',
  ({ uploads, backup }) => {
    const properties = {
      'kavka.backup.enable': String(backup),
      'kavka.backup.interval.ms': '1000',
      'kavka.backup.retention.ms': '3000',
    }
    return withTieredCluster({ nodeCount: 3, properties }, async (cluster) => {
      const { hosts, bucket, world } = cluster
      const { network, clusterId } = cluster.cluster
      const upload = async (): Promise<void> => {
        await cluster.produce('orders', 1)
        await cluster.untilRemote('orders')
      }
      await cluster.createTopic('orders', TIERED, [SUCCESSOR, STALE])
      await upload()
      // The next leader cannot load the manifest before its successor has replaced it.
      world.mounts.unmounted.add(STALE)
      await upload()
      await cluster.failOver('orders')
      await cluster.heal()
      expect(cluster.leaderOf('orders')).toBe(STALE)
      for (const other of [CONTROLLER, SUCCESSOR]) {
        network.block(STALE, other, 'cut')
        network.block(other, STALE, 'cut')
      }
      await cluster.until(() => cluster.leaderOf('orders') === SUCCESSOR && hosts.isCurrent(SUCCESSOR))
      for (let count = 0; count < uploads; count++) await upload()
      world.mounts.unmounted.clear()
      await cluster.sleep(ROUNDS_MS)
      network.heal()
      await cluster.heal()

      await cluster.configure('orders', { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' })
      await cluster.until(() => bucket.keys(`v1/${clusterId}/`).length === 0)
      expect(bucket.keys(`v1/${clusterId}/`)).toEqual([])
    })
  },
)
