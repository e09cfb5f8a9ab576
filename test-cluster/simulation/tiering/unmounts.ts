/** Unmounts the bucket on some nodes and mounts it again, independently of their restarts. */
import { bucketIdOf } from '@kavka/controller'
import type { Cluster } from '../cluster.ts'

const PERIOD_MS_MAX = 8_000

/** Returns a function that ends the fault for good. */
export function startUnmounts({ world, bucket, swarm }: Cluster): () => void {
  const random = world.random('unmounts')
  const { unmounted } = world.mounts
  let isHealed = random.below(2) === 0
  const next = (): void => {
    if (isHealed) return
    unmounted.clear()
    // Nothing tells a bare mount point from a bucket that was never used.
    if (bucketIdOf(bucket.image) !== null && random.below(2) === 0)
      for (let id = 1; id <= swarm.nodeCount; id++) if (random.below(2) === 0) unmounted.add(id)
    if (unmounted.size > 0) world.probes.hit('bucket unmounted')
    world.note(`bucket: unmounted on [${[...unmounted].join()}]`)
    world.scheduler.after(PERIOD_MS_MAX * random.unit(), next)
  }
  next()
  return () => {
    isHealed = true
    unmounted.clear()
  }
}
