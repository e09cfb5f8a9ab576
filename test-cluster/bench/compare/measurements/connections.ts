import { setTimeout as sleep } from 'node:timers/promises'
import { comparedTopic } from '../compared-topic.ts'
import { ManyConnections } from '../load/many-connections.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { rssMegabytes, withServerUsage } from '../server-usage.ts'
import { idleUse } from './idle.ts'

const COUNTS = [1, 100, 2000] as const
const PARTITIONS = 12
const REQUESTS_PER_SECOND = 2000
const WARMUP_SECONDS = 5
const SETTLE_MS = 500
/** With fewer connections, their memory is indistinguishable from heap noise. */
const MEMORY_FROM_CONNECTIONS = 2000

function connections(count: number): Measurement {
  const name = `connections-${count}`
  const memory = count >= MEMORY_FROM_CONNECTIONS
  return {
    name,
    group: `Scaling: ${count.toLocaleString('en-US')} client ${count === 1 ? 'connection' : 'connections'}`,
    phase: 'own',
    profile: 'full',
    sides: bothSides,
    rows: {
      idleCpu: { title: 'Idle CPU per node', unit: '% of a core', better: 'lower', target: 1 },
      ...(memory
        ? { perConnection: { title: 'Memory per connection', unit: 'kB', better: 'lower', target: 1 } as const }
        : {}),
      cpu: {
        title: '2,000 small requests/s in total, cost per 1,000 requests',
        unit: 'ms of CPU',
        better: 'lower',
        target: 1,
      },
      p99: { title: '2,000 small requests/s in total, p99', unit: 'ms', better: 'lower', target: 1 },
    },
    measure: (bench) => measureConnections(bench, name, count),
  }
}

export const connectionMeasurements: readonly Measurement[] = COUNTS.map(connections)

export async function measureConnections(
  bench: Bench,
  name: string,
  count: number,
  warmUpSeconds = WARMUP_SECONDS,
): Promise<Figures> {
  const { cluster, client, sizes } = bench
  const topic = await comparedTopic(bench, name, { partitions: PARTITIONS })
  const warm = await ManyConnections.open(client, topic, PARTITIONS)
  await warm.run({ requestsPerSecond: REQUESTS_PER_SECOND, seconds: warmUpSeconds })
  warm.close()
  await sleep(SETTLE_MS)
  const before = rssMegabytes(cluster)
  const many = await ManyConnections.open(client, topic, count)
  try {
    const { cpu: idleCpu, rss } = await idleUse(cluster, sizes.idleSeconds)
    const { result, usage } = await withServerUsage(cluster, () =>
      many.run({ requestsPerSecond: REQUESTS_PER_SECOND, seconds: sizes.seconds }),
    )
    return {
      idleCpu,
      perConnection: ((rss - before) * 1000) / (count / cluster.nodeIds.length),
      p50: result.at(0.5),
      p99: result.at(0.99),
      cpu: (usage.cpuSeconds * 1000) / ((REQUESTS_PER_SECOND * sizes.seconds) / 1000),
    }
  } finally {
    many.close()
  }
}
