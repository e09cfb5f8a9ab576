import { setTimeout as sleep } from 'node:timers/promises'
import { usageOf } from '../../process-usage.ts'
import { comparedTopic } from '../compared-topic.ts'
import { firstWrites } from '../load/first-writes.ts'
import { bothSides } from '../measurement.ts'
import type { Measurement } from '../measurement.ts'
import { evictFromPageCache, segmentsOf } from '../page-cache.ts'
import { produceStep, shapes } from './produce-shapes.ts'

const PARTITIONS = 12
const SETTLE_MS = 1000
const PACED_MEGABYTES = 1000
const PACED_STEP = { seconds: 0.1, recordsPerSecond: 200_000 }

/** Measures how long a killed node needs to recover its logs from disk before it accepts writes again. */
export const recovery: Measurement = {
  name: 'recovery',
  group: 'Startup, failover and recovery',
  phase: 'own',
  profile: 'full',
  sides: bothSides,
  nodes: 1,
  rows: {
    seconds: {
      title: 'Recovery of one node after kill -9, until all partitions accept writes',
      unit: 's',
      better: 'lower',
      target: 1,
    },
    cpu: { title: 'Recovery, CPU time', unit: 's', better: 'lower' },
    rss: { title: 'Recovery, memory afterward', unit: 'MB', better: 'lower' },
  },
  async measure(bench) {
    const topic = await comparedTopic(bench, 'recovery', { partitions: PARTITIONS, replicationFactor: 1 })
    const { cluster, sizes } = bench
    // A small volume is written at a fixed rate, so that a faster side does not have more to recover.
    const step = sizes.recoveryMegabytes < PACED_MEGABYTES ? PACED_STEP : { seconds: 1 }
    for (let bytes = 0; bytes < sizes.recoveryMegabytes * 1e6;)
      bytes += (await produceStep(bench, topic, shapes.batch128K, step)).bytes
    await sleep(SETTLE_MS)
    const nodeId = cluster.nodeIds[0]!
    await cluster.end(nodeId, 'SIGKILL')
    await evictFromPageCache(segmentsOf(cluster.dataDirectory(nodeId), topic))
    const startedMs = performance.now()
    cluster.launch(nodeId)
    await firstWrites(bench, topic, PARTITIONS)
    const { cpuSeconds, rssMegabytes } = usageOf(cluster.pid(nodeId))
    return { seconds: (performance.now() - startedMs) / 1000, cpu: cpuSeconds, rss: rssMegabytes }
  },
}
