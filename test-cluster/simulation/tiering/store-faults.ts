/** Switches the faults of the bucket on and off, independently of the faults of the nodes. */
import { PERFECT_STORE } from '@kavka/testkit'
import type { World } from '../world/world.ts'
import type { TierLoad } from './tier-load.ts'

const PERIOD_MS_MAX = 5_000

/** Returns a function that ends the faults for good. */
export function startStoreFaults({ storeFaults, latencyMs }: TierLoad, world: World): () => void {
  const random = world.random('store faults')
  const healthy = { ...PERFECT_STORE, latencyMs }
  let isHealed = false
  const next = (): void => {
    const faults = isHealed ? undefined : storeFaults[random.below(2 * storeFaults.length + 1)]
    Object.assign(world.bucket.faults, healthy, faults)
    if (faults !== undefined) world.probes.hit('bucket faulty')
    world.note(`bucket: ${JSON.stringify(faults ?? 'healthy')}`)
    if (!isHealed) world.scheduler.after(PERIOD_MS_MAX * random.unit(), () => isHealed || next())
  }
  next()
  return () => {
    isHealed = true
    next()
  }
}
