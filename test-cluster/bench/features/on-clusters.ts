import { defaultSizes } from '../compare/compare-options.ts'
import { comparedTopic, removeTopics } from '../compare/compared-topic.ts'
import { Comparison } from '../compare/comparison.ts'
import { sideTitles } from '../compare/clusters/compared-cluster.ts'
import { bothSides } from '../compare/measurement.ts'
import type { Bench, Measurement, WarmedUp } from '../compare/measurement.ts'
import { produceStep, shapes } from '../compare/measurements/produce-shapes.ts'
import { untilSteady } from '../compare/measurements/warm-up.ts'
import { runToEnd } from '../compare/run-to-end.ts'
import { schedule } from '../compare/schedule.ts'
import type { ClusterFeature, Timing } from './feature.ts'

const WARM_UP_STEP_SECONDS = 2

export interface Outcomes {
  measured(feature: string, timings: readonly Timing[], otherCores?: number): void
  failed(feature: string, error: string): void
}

/** Measures Kafka and then Kavka. If Kafka fails, the rows of that feature have no peer. */
export async function measureOnClusters(
  features: readonly ClusterFeature[],
  scale: number,
  outcomes: Outcomes,
): Promise<void> {
  const timings = new Map<string, readonly Timing[]>()
  const measurements = features.map((feature): Measurement => ({
    name: feature.name,
    group: feature.title,
    phase: 'warm',
    profile: 'full',
    sides: bothSides,
    rows: {},
    ...feature.cluster,
    warmUp: (bench) => warmUp(bench, scale),
    async measure(bench) {
      const own = await feature.measure({ ...bench, scale })
      timings.set(`${bench.side} ${feature.name}`, own)
      return { rows: own.length }
    },
  }))
  const withPeer = (name: string, timing: Timing): Timing => {
    const kafka = timings.get(`kafka ${name}`)?.find(({ job }) => job === timing.job)
    if (kafka === undefined) return timing
    const { job: _, ...cost } = kafka
    return { ...timing, peer: { name: sideTitles.kafka, ...cost } }
  }
  const passes = schedule(measurements, 1, new Set())
  await runToEnd(
    new Comparison(
      { passes, sizes: defaultSizes, baseline: undefined, cpuProfiles: undefined },
      {
        log: (line) => console.error(line),
        record(line) {
          if (line.kind === 'failed') outcomes.failed(line.measurement, `on ${sideTitles[line.side]}: ${line.error}`)
          if (line.kind !== 'measured' || line.side !== 'kavka') return
          const { measurement: name, otherCores } = line
          outcomes.measured(
            name,
            timings.get(`kavka ${name}`)!.map((timing) => withPeer(name, timing)),
            otherCores,
          )
        },
      },
    ),
  )
}

/** Warms up the network layer, the log and replication. Each job warms up its own code. */
async function warmUp(bench: Bench, scale: number): Promise<WarmedUp> {
  const topic = await comparedTopic(bench, 'warm', shapes.batch16K)
  const seconds = WARM_UP_STEP_SECONDS * scale
  const costs = await untilSteady(
    bench,
    async () => (await produceStep(bench, topic, shapes.single, { seconds })).cpuMicrosPerRecord,
  )
  await removeTopics(bench)
  return { topic: '', costs }
}
