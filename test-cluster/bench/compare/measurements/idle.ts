import { setTimeout as sleep } from 'node:timers/promises'
import type { ComparedCluster } from '../clusters/compared-cluster.ts'
import type { Measurement } from '../measurement.ts'
import { rssMegabytes, withServerUsage } from '../server-usage.ts'

const SETTLE_MS = 2000

/** Measures freshly started, idle nodes. */
export const idle: Measurement = {
  name: 'idle',
  group: 'Idle cluster',
  phase: 'fresh',
  profile: 'full',
  sides: ['kafka', 'kafka-quick-start', 'kavka'],
  rows: {
    rss: {
      title: 'Idle memory per node',
      unit: 'MB',
      better: 'lower',
      target: 0.25,
      inPicture: 'Idle memory per node',
    },
    cpu: { title: 'Idle CPU per node', unit: '% of a core', better: 'lower' },
  },
  paired: ['rss'],
  measure: ({ cluster, sizes }) => idleUse(cluster, sizes.idleSeconds),
}

/** Returns the mean memory and CPU usage of the running nodes while they are idle. */
export async function idleUse(
  cluster: ComparedCluster,
  seconds: number,
): Promise<{ readonly rss: number; readonly cpu: number }> {
  await sleep(SETTLE_MS)
  const { usage } = await withServerUsage(cluster, () => sleep(seconds * 1000))
  const running = cluster.nodeIds.filter((nodeId) => cluster.isRunning(nodeId)).length
  return { rss: rssMegabytes(cluster), cpu: (usage.cpuSeconds / usage.seconds / running) * 100 }
}
