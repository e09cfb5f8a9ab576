/** Gives all nodes the same small capacity, so that the run's workloads saturate some of them. */
import { every } from '@kavka/kernel'
import type { CpuCost } from '@kavka/testkit'
import type { Cluster } from '../cluster.ts'
import { DiskQueue } from '../world/disk-queue.ts'
import type { DiskCost } from '../world/disk-queue.ts'
import type { PlannedFault } from './fault-plan.ts'

const CHECK_INTERVAL_MS = 250

export interface Capacity {
  readonly cpu?: CpuCost
  readonly disk?: DiskCost
  readonly isDiskShared?: boolean
}

/** The capacity also applies to later processes. An empty one removes the limits. */
export function setCapacity(cluster: Cluster, { cpu, disk, isDiskShared = false }: Capacity): void {
  const newQueue = (): DiskQueue | null => (disk === undefined ? null : new DiskQueue(disk, cluster.world.scheduler))
  const shared = isDiskShared ? newQueue() : null
  for (const id of cluster.nodeIds) {
    const machine = cluster.machine(id)
    machine.diskQueue = shared ?? newQueue()
    machine.cpuCost = cpu ?? null
    if (machine.node !== null) machine.node.process.cpu.cost = machine.cpuCost
  }
}

/** L7: load alone demotes no node. No other fault may come first. Returns the function that ends the overload. */
export function overload(cluster: Cluster, { dice, durationMs }: PlannedFault): () => void {
  const { world } = cluster
  const cores = 0.1 + 0.9 * dice[0]!
  const capacity = {
    cpu: { cores, callbackMs: cores * 3 * dice[1]! },
    disk: { syncMs: 20 * dice[2]!, bytesPerSecond: 2 ** 21 },
    isDiskShared: dice[3]! < 0.25,
  }
  setCapacity(cluster, capacity)
  cluster.undisturbedUntilMs = cluster.quietUntilMs = world.nowMs + durationMs
  const checks = every(world.scheduler, CHECK_INTERVAL_MS, () => {
    const demoted = [...cluster.image.degraded].filter(([, { isDemoted }]) => isDemoted)
    world.judge('L7 EqualNodesAreNotDemoted', demoted.length === 0, () => ({
      state: JSON.stringify({ demoted, capacity }),
    }))
  })
  return () => {
    checks.cancel()
    setCapacity(cluster, {})
  }
}
