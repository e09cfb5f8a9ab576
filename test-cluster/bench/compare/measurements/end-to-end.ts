import { comparedTopic, defaultDurability } from '../compared-topic.ts'
import type { Durability } from '../compared-topic.ts'
import { pacedLoad } from '../load/paced-load.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { endToEndLatency } from '../tools/end-to-end-latency.ts'
import { baseCase } from './produce-case.ts'

const group = 'End to end, acks=all'
const RECORDS = 3000
const WARMUP_SECONDS = 2
/** One partition led by each node. */
const PARTITIONS = 3

/** Uses Kafka's own tool, which sends one record at a time. Except for the average, it reports whole milliseconds. */
export const endToEnd: Measurement = {
  name: 'end-to-end',
  group,
  phase: 'warm',
  profile: 'quick',
  sides: bothSides,
  rows: {
    avg: { title: 'One record at a time, average', unit: 'ms', better: 'lower', target: 0.5 },
    p99: { title: 'One record at a time, p99', unit: 'ms', better: 'lower', target: 1 },
  },
  measure: (bench) => oneAtATime(bench, 'end-to-end', 'page cache'),
}

export const endToEndDefaults: Measurement = {
  ...endToEnd,
  name: 'end-to-end-defaults',
  group: 'End to end, default settings (Kavka syncs, Kafka does not)',
  profile: 'full',
  rows: {
    avg: { title: 'One record at a time, average', unit: 'ms', better: 'lower' },
    p99: { title: 'One record at a time, p99', unit: 'ms', better: 'lower' },
  },
  measure: (bench) => oneAtATime(bench, 'end-to-end-defaults', defaultDurability(bench.side)),
}

async function oneAtATime(bench: Bench, name: string, durability: Durability): Promise<Figures> {
  const topic = await comparedTopic(bench, name, { partitions: 1, durability })
  const { avgMs, p50Ms, p99Ms, p999Ms } = await endToEndLatency({
    bootstrap: bench.cluster.bootstrap,
    topic,
    records: RECORDS,
    recordBytes: baseCase.recordBytes,
  })
  return { avg: avgMs, p50: p50Ms, p99: p99Ms, p999: p999Ms }
}

function paced(recordsPerSecond: number): Measurement {
  const name = `end-to-end-${recordsPerSecond}`
  const title = `${recordsPerSecond.toLocaleString('en-US')} records/s`
  return {
    name,
    group,
    phase: 'warm',
    profile: 'quick',
    sides: bothSides,
    rows: {
      p50: { title: `${title}, p50`, unit: 'ms', better: 'lower' },
      p99: { title: `${title}, p99`, unit: 'ms', better: 'lower', target: 1, inPicture: `End to end p99 at ${title}` },
      p999: { title: `${title}, p99.9`, unit: 'ms', better: 'lower' },
    },
    async measure(bench) {
      const topic = await comparedTopic(bench, name, { partitions: PARTITIONS })
      const latencies = await pacedLoad({
        bootstrap: bench.cluster.bootstrap,
        topic,
        recordBytes: baseCase.recordBytes,
        recordsPerSecond,
        seconds: bench.sizes.seconds,
        warmupSeconds: WARMUP_SECONDS,
      })
      return { p50: latencies.at(0.5), p99: latencies.at(0.99), p999: latencies.at(0.999) }
    },
  }
}

/** Uses an open-loop Node.js generator at a fixed rate. */
export const endToEndPaced: readonly Measurement[] = [paced(1000), paced(10_000)]
