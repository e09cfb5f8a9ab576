/** Producers and consumers at the same time, in the shape of the OpenMessaging Benchmark's usual workload. */
import { createScramUser } from '../clusters/tls.ts'
import { ProductionLoad } from '../load/production-load.ts'
import { withRelease } from '../measurement.ts'
import type { Bench, Measurement } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'
import { RECORD_BYTES } from './produce-shapes.ts'
import { keptTopic, untilSteady } from './warm-up.ts'

/** CPU time per record falls as batches grow with the rate, so all sides are compared at the same rate. */
const RATE = 5_000
const STEP_SECONDS = 15
const LABEL = 'Production load with TLS, p99'

export const production: Measurement = {
  name: 'production',
  group: `Production load with Java's clients: 5,000 records/s for ${STEP_SECONDS} s, 100 partitions, TLS and SCRAM, three tailing groups`,
  phase: 'warm',
  profile: 'published',
  sides: withRelease,
  securityProtocol: 'SASL_SSL',
  rows: {
    p99: { title: 'End-to-end p99', unit: 'ms', better: 'lower', target: 1, inPicture: LABEL, inReadme: LABEL },
    cpu: { title: 'CPU time', unit: 'µs/record', better: 'lower', target: 0.5 },
  },
  async warmUp(bench) {
    const topic = await keptTopic(bench, 'production', 100)
    const costs = await withLoad(bench, topic, (step) => untilSteady(bench, async () => (await step()).cpu))
    return { topic, costs }
  },
  measure: (bench) =>
    withLoad(bench, bench.warmTopic, async (step) => {
      // The first step warms up the new clients.
      await step()
      return step()
    }),
}

async function withLoad<T>(
  { cluster }: Bench,
  topic: string,
  work: (step: () => Promise<{ readonly cpu: number; readonly p99: number }>) => Promise<T>,
): Promise<T> {
  const clientFile = await createScramUser(cluster)
  const load = new ProductionLoad({ clientFile, topic, recordBytes: RECORD_BYTES, producers: 2, groups: 3 })
  try {
    return await work(async () => {
      const { result, usage } = await withServerUsage(cluster, () =>
        load.run({ recordsPerSecond: RATE, seconds: STEP_SECONDS }),
      )
      return { cpu: (usage.cpuSeconds * 1e6) / result.records, p99: result.p99Ms }
    })
  } finally {
    load.close()
  }
}
