import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '../../support/process/eventually.ts'
import type { ComparedCluster } from './clusters/compared-cluster.ts'
import { withServerUsage } from './server-usage.ts'

const WINDOW_MS = 1000
const CALM_WINDOWS = 4
/** The cluster is idle if all nodes together use less than this fraction of a core. Three idle nodes use 2 to 3 %. */
const REST_SHARE = 0.05

/**
 * Resolves when the servers have finished their background work. This is the case when the CPU usage in several
 * consecutive time windows is within 20 % of the lowest usage so far. Stops waiting after `secondsMax`.
 */
export async function settled(cluster: ComparedCluster, secondsMax = 90): Promise<void> {
  let quietest = Infinity
  let calm = 0
  for (let window = 0; window * WINDOW_MS < secondsMax * 1000 && calm < CALM_WINDOWS; window++) {
    const { usage } = await withServerUsage(cluster, () => sleep(WINDOW_MS))
    const share = usage.cpuSeconds / usage.seconds
    calm = share <= Math.max(REST_SHARE, quietest * 1.2) ? calm + 1 : 0
    quietest = Math.min(quietest, share)
  }
}

/**
 * Resolves when every node has a directory for every partition. Partitions appear in the metadata earlier than on disk.
 */
export async function onEveryDisk(
  cluster: ComparedCluster,
  topic: string,
  partitions: number,
  withinMs: number,
): Promise<void> {
  const expected = cluster.nodeIds.flatMap((nodeId) =>
    Array.from({ length: partitions }, (_, partition) => join(cluster.dataDirectory(nodeId), `${topic}-${partition}`)),
  )
  let found = 0
  await eventually(
    () => {
      while (found < expected.length && existsSync(expected[found]!)) found += 1
      return found === expected.length
    },
    { what: `every node has ${partitions} partitions of ${topic}`, withinMs },
  )
}
