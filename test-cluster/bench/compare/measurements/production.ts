/** Producers and consumers at the same time, in the shape of the OpenMessaging Benchmark's usual workload. */
import { createScramUser } from '../clusters/tls.ts'
import { ProductionLoad } from '../load/production-load.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Measurement } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'
import { consumeFromPageCache, consumeStep } from './consume.ts'
import { RECORD_BYTES } from './produce-shapes.ts'
import { filledTopic, keptTopic, untilSteady } from './warm-up.ts'

/** CPU time per record falls as batches grow with the rate, so all sides are compared at the same rate. */
const RATE = 5_000
const STEP_SECONDS = 15
const WARM_UP_SECONDS = { production: 8, read: 2, clients: 10 }
const READ = 'Consume over TLS'
const LABEL = 'Production load with TLS, p99'

/** The two measurements share their clusters. */
const overTls = {
  phase: 'warm',
  profile: 'published',
  sides: bothSides,
  securityProtocol: 'SASL_SSL',
  async warmUp(cold: Bench) {
    const bench = { ...cold, warmTopic: await filledTopic(cold) }
    const costs = await withLoad(bench, (step) =>
      untilSteady(bench, async () => {
        const read = await consumeStep(bench, { secondsMax: WARM_UP_SECONDS.read, repeats: true })
        return Math.sqrt(read['cpu']! * (await step(WARM_UP_SECONDS.production)).cpu)
      }),
    )
    return { topic: bench.warmTopic, costs }
  },
} as const

export const consumeTls: Measurement = {
  ...overTls,
  name: 'consume-tls',
  group: 'Consume 16 KiB batches over TLS',
  rows: {
    rate: { title: 'From the page cache', unit: 'records/s', better: 'higher', inPicture: READ, inReadme: READ },
    cpu: { title: 'CPU time at that rate', unit: 'µs/record', better: 'lower' },
  },
  measure: consumeFromPageCache,
}

export const production: Measurement = {
  ...overTls,
  name: 'production',
  group: `Production load with Java's clients: 5,000 records/s for ${STEP_SECONDS} s, 100 partitions, TLS and SCRAM, three tailing groups`,
  rows: {
    p99: { title: 'End-to-end p99', unit: 'ms', better: 'lower', target: 1, inPicture: LABEL, inReadme: LABEL },
    cpu: { title: 'CPU time', unit: 'µs/record', better: 'lower', target: 0.5 },
  },
  measure: (bench) =>
    withLoad(bench, async (step) => {
      await step(WARM_UP_SECONDS.clients)
      return step(STEP_SECONDS)
    }),
}

async function withLoad<T>(
  bench: Bench,
  work: (step: (seconds: number) => Promise<{ readonly cpu: number; readonly p99: number }>) => Promise<T>,
): Promise<T> {
  const { cluster } = bench
  const topic = await keptTopic(bench, 'production', 100)
  const clientFile = await createScramUser(cluster)
  const load = new ProductionLoad({ clientFile, topic, recordBytes: RECORD_BYTES, producers: 2, groups: 3 })
  try {
    return await work(async (seconds) => {
      const { result, usage } = await withServerUsage(cluster, () => load.run({ recordsPerSecond: RATE, seconds }))
      return { cpu: (usage.cpuSeconds * 1e6) / result.records, p99: result.p99Ms }
    })
  } finally {
    load.close()
  }
}
