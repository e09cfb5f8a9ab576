/** Producers and consumers at the same time, in the shape of the OpenMessaging Benchmark's usual workload. */
import { createScramUser } from '../clusters/tls.ts'
import { comparedTopic, defaultDurability } from '../compared-topic.ts'
import { highestRate } from '../highest-rate.ts'
import { ProductionLoad } from '../load/production-load.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'

const RECORD_BYTES = 1024
const P99_MS_MAX = 100
/** CPU time per GB falls as batches grow with the rate, so both sides are compared at the same rate. */
const FIXED_RATE = 5_000
/** The warm-up has a fixed length, because the CPU cost does not fall while the JIT compilers saturate the host. */
const WARM_UP_STEPS = 18
const fixed = '5,000 records/s'
const catchingUp = `${fixed} while a fourth group catches up`

export const production: Measurement = {
  name: 'production',
  group: 'Production load: 100 partitions, TLS and SCRAM, three tailing groups, default durability',
  phase: 'own',
  profile: 'full',
  sides: bothSides,
  securityProtocol: 'SASL_SSL',
  rows: {
    rate: {
      title: `Highest rate with end-to-end p99 under ${P99_MS_MAX} ms`,
      unit: 'MB/s',
      better: 'higher',
      target: 1.5,
      inPicture: 'Production load, highest rate',
    },
    cpu: { title: fixed, unit: 'CPU s/GB', better: 'lower', target: 0.5 },
    p99: { title: `${fixed}, p99`, unit: 'ms', better: 'lower', target: 0.8 },
    catchUpP99: { title: `${catchingUp}, p99`, unit: 'ms', better: 'lower' },
    catchUpRate: { title: `${catchingUp}, rate of that group`, unit: 'MB/s', better: 'higher' },
  },
  measure: (bench) => withWarmLoad(bench, measureSteps),
}

export const limitedProduction: Measurement = {
  ...production,
  name: 'limited-production',
  group: 'Limited disk: production load with 100 partitions, TLS and SCRAM, three tailing groups',
  hasLimitedDisk: true,
  rows: {
    ...production.rows,
    rate: {
      ...production.rows['rate']!,
      inPicture: 'Limited disk, production load',
      inReadme: `Limited disk: production load, highest rate with p99 under ${P99_MS_MAX} ms`,
    },
  },
}

/** Skips the search for the highest rate, which takes a third of the time. */
export const fixedProduction: Measurement = {
  ...production,
  name: 'production-5000',
  profile: 'matrix',
  rows: {
    cpu: production.rows['cpu']!,
    p99: { ...production.rows['p99']!, inReadme: `Production load: p99 at ${fixed}` },
  },
  measure: (bench) => withWarmLoad(bench, measureFixedRate),
}

async function withWarmLoad(
  bench: Bench,
  measure: (bench: Bench, load: ProductionLoad) => Promise<Figures>,
): Promise<Figures> {
  const clientFile = await createScramUser(bench.cluster)
  const topic = await comparedTopic(bench, 'production', { partitions: 100, durability: defaultDurability(bench.side) })
  const load = new ProductionLoad({ clientFile, topic, recordBytes: RECORD_BYTES, producers: 2, groups: 3 })
  try {
    const step = { recordsPerSecond: FIXED_RATE, seconds: bench.sizes.seconds }
    for (let count = 0; count < WARM_UP_STEPS; count++) await load.run(step)
    return await measure(bench, load)
  } finally {
    load.close()
  }
}

async function measureFixedRate({ cluster, sizes: { seconds } }: Bench, load: ProductionLoad): Promise<Figures> {
  const { result, usage } = await withServerUsage(cluster, () =>
    load.run({ recordsPerSecond: FIXED_RATE, seconds: 2 * seconds }),
  )
  return { cpu: usage.cpuSeconds / (megabytes(result.records) / 1000), p99: result.p99Ms }
}

async function measureSteps(bench: Bench, load: ProductionLoad): Promise<Figures> {
  const { seconds } = bench.sizes
  const rate = await highestRate(
    FIXED_RATE,
    async (recordsPerSecond) => (await load.run({ recordsPerSecond, seconds })).p99Ms < P99_MS_MAX,
  )
  const atFixedRate = await measureFixedRate(bench, load)
  const catchUp = await load.run({ recordsPerSecond: FIXED_RATE, seconds, hasCatchUp: true })
  return {
    ...(rate === null ? {} : { rate: megabytes(rate) }),
    ...atFixedRate,
    catchUpP99: catchUp.p99Ms,
    catchUpRate: megabytes(catchUp.catchUpRecordsPerSecond),
  }
}

function megabytes(records: number): number {
  return (records * RECORD_BYTES) / 1e6
}
