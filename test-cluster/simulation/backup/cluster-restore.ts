/** Restores a whole cluster under faults. It runs in a world of its own, from a copy of the bucket. */
import type { NodeId } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import { pickFrom } from '../operator/operator-load.ts'
import { startStoreFaults } from '../tiering/store-faults.ts'
import { TieredCluster } from '../tiering/tiered-cluster.ts'
import { World } from '../world/world.ts'
import { KEEP_RECORDS, RestoreClient } from './restore-client.ts'
import type { StoredPoint } from './stored-point.ts'

/** The bucket at the moment when `point` was published. */
export interface Disaster {
  readonly point: StoredPoint
  readonly objects: ReadonlyMap<string, Buffer>
}

const RUN_MS_MAX = 180_000

export async function restoreCluster(source: Cluster, { point, objects }: Disaster): Promise<void> {
  const { backup, tiering } = source.swarm
  const random = source.world.random('cluster restore')
  const world = new World({ seed: random.below(2 ** 31) })
  const nodeCount = backup!.restoredNodeCount
  const target = new TieredCluster({
    nodeCount,
    voterCount: nodeCount < 3 ? 1 : 3,
    segmentBytes: 16_000,
    world,
    generation: 1,
  })
  const { hosts, cluster } = target
  const client = new RestoreClient(target.client)
  const until = async (holds: () => boolean): Promise<void> => {
    while (!holds()) await target.sleep(20)
  }
  const disturb = async (): Promise<void> => {
    const healStore = startStoreFaults(tiering!, world)
    await until(() => hosts.image.restores.byId.size > 0)
    for (let count = random.below(3); count > 0; count--) {
      await target.sleep(random.unit() * (400 + 6 * tiering!.latencyMs))
      const id = (1 + random.below(nodeCount)) as NodeId
      await hosts.stop(id, pickFrom(random, ['kill', 'power'] as const))
      await target.sleep(2_000 * random.unit())
      hosts.start(id)
      await until(() => hosts.isCurrent(id))
    }
    healStore()
  }
  const play = async (): Promise<void> => {
    await Promise.all(Array.from(objects, ([key, bytes]) => world.bucket.put(key, [bytes])))
    for (const id of cluster.nodeIds) cluster.machine(id).wallSkewMs = Math.ceil(source.world.nowMs)
    await target.heal()
    // A stale listing would hide the objects that were just written.
    await until(() => tiering!.storeFaults.every(({ staleListingMs = 0 }) => world.nowMs > staleListingMs))
    const disturbed = disturb()
    const request = client.newRequest({
      backupId: point.backupId,
      configs: KEEP_RECORDS,
      offsetGap: pickFrom(random, [-1, 0, 2]),
    })
    while (!(await client.begin(request)));
    await client.judgeCluster(point)
    await disturbed
    client.problem = 'the restore does not complete'
    await until(
      () => hosts.image.restores.byId.get(request.restoreId!)?.state === 'complete' && hosts.problem() === null,
    )
    const changed = [...objects].find(
      ([key, bytes]) => !key.includes('/holds/') && world.bucket.peek(key)?.equals(bytes) !== true,
    )
    world.judge('B15 RestoreEqualsPoint', changed === undefined, { changed: changed?.[0] })
    for (const key of objects.keys()) world.bucket.remove(key)
    await client.judgeCluster(point)
  }
  let isOver = false
  play().then(
    () => (isOver = true),
    (error: unknown) => world.fail(error, 'the restore'),
  )
  world.judge('B15 RestoreCompletes', await world.run(() => isOver, RUN_MS_MAX), {
    problem: client.problem,
    cluster: hosts.problem(),
  })
  source.world.probes.hit('cluster restored from a point')
  source.world.absorb(world, `point ${point.sequence} on ${nodeCount} new nodes`)
}
