/** Produce throughput, CPU time and latency with default settings. */
import { addressed } from '../clusters/compared-cluster.ts'
import { comparedTopic, removeTopics } from '../compared-topic.ts'
import { createLargeTopic } from '../large-topic.ts'
import { bothSides, syncedKey } from '../measurement.ts'
import type { Measurement, Row } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'
import { settled } from '../settled.ts'
import { producerPerformance } from '../tools/producer-performance.ts'
import { produceStep, RECORD_BYTES, shapes } from './produce-shapes.ts'
import type { ProduceShape } from './produce-shapes.ts'

/** The first writes to a new topic open its files, and are not measured. */
const LEAD_IN_SECONDS = 1
const BULK_RATE = 20_000
const IDLE_PARTITIONS = 10_000
const MEMORY = 'Memory per node under load'
const warm = { phase: 'warm', profile: 'quick', sides: bothSides } as const

interface ProduceCase {
  readonly name: string
  readonly group: string
  /** Names the load in the README and in the chart. */
  readonly label: string
  readonly shape: ProduceShape
  /** The rate for the latency row. */
  readonly fixedRate: number
  readonly rate?: Partial<Row>
  readonly paired: readonly string[]
  readonly p99?: Partial<Row>
  readonly moreRows?: Measurement['rows']
}

function produce({ name, group, label, shape, fixedRate, paired, rate, p99, moreRows }: ProduceCase): Measurement {
  const atFixedRate = `at ${fixedRate.toLocaleString('en-US')} records/s`
  const title = `p99 ${atFixedRate}`
  // On a slow host, Kafka falls behind the fixed rate of small requests. A bar would then show its backlog.
  const isBulk = shape.batchBytes > RECORD_BYTES
  return {
    ...warm,
    name,
    group,
    rows: {
      rate: { title: 'Highest rate', unit: 'records/s', better: 'higher', inPicture: label, inReadme: label, ...rate },
      cpu: { title: 'CPU time at that rate', unit: 'µs/record', better: 'lower' },
      p99: { title, unit: 'ms', better: 'lower', target: 1, ...(isBulk && { inPicture: `${label}, p99` }), ...p99 },
      ...moreRows,
    },
    pairRows: {
      fixedCpu: { title: `CPU time ${atFixedRate}`, unit: 'µs/record', better: 'lower' },
      rss: { title: MEMORY, unit: 'MB', better: 'lower' },
    },
    paired,
    async measure(bench) {
      const { seconds } = bench.sizes
      const topic = await comparedTopic(bench, name, shape)
      await produceStep(bench, topic, shape, { seconds: LEAD_IN_SECONDS, recordsPerSecond: fixedRate })
      // The fixed rate comes first, so that it does not wait behind the writeback of the highest rate.
      const fixed = await produceStep(bench, topic, shape, { seconds, recordsPerSecond: fixedRate })
      const highest = await produceStep(bench, topic, shape, { seconds })
      return {
        rate: highest.recordsPerSecond,
        cpu: highest.cpuMicrosPerRecord,
        p99: fixed.latencies.at(0.99),
        fixedCpu: fixed.cpuMicrosPerRecord,
        rss: highest.rssMegabytesMax,
      }
    },
  }
}

/** A full garbage collection takes longer with many partitions. */
const besideIdlePartitions: Measurement = {
  name: 'produce-beside-idle',
  group: 'Produce 128 KiB batches beside 10,000 idle partitions',
  phase: 'warm',
  profile: 'full',
  sides: ['kavka'],
  runsLast: true,
  rows: {
    p99: { title: 'p99 at 20,000 records/s', unit: 'ms', better: 'lower' },
    cpu: { title: 'CPU time at that rate', unit: 'µs/record', better: 'lower' },
  },
  paired: ['p99', 'cpu'],
  async measure(bench) {
    if ((await bench.client.metadata(['idle'])).topics[0]!.errorCode !== 0) {
      await createLargeTopic(bench, 'idle', IDLE_PARTITIONS)
      await settled(bench.cluster, 20)
    }
    const topic = await comparedTopic(bench, 'produce-beside-idle', shapes.batch128K)
    const step = (seconds: number) =>
      produceStep(bench, topic, shapes.batch128K, { seconds, recordsPerSecond: BULK_RATE })
    await step(LEAD_IN_SECONDS)
    const { latencies, cpuMicrosPerRecord } = await step(bench.sizes.seconds)
    return { p99: latencies.at(0.99), cpu: cpuMicrosPerRecord }
  },
}

function compressed(codec: 'lz4' | 'zstd', title: string, rate?: Partial<Row>): Measurement {
  const name = `produce-${codec}`
  const inPicture = `Produce JSON with ${title}`
  return {
    ...warm,
    name,
    group: `${inPicture}: 300 records of 200 bytes per batch`,
    rows: {
      rate: { title: 'Highest rate', unit: 'records/s', better: 'higher', inPicture, ...rate },
      cpu: { title: 'CPU time at that rate', unit: 'µs/record', better: 'lower' },
    },
    async measure(bench) {
      const topic = await comparedTopic(bench, name, shapes[codec])
      const highest = await produceStep(bench, topic, shapes[codec], { seconds: bench.sizes.seconds })
      return { rate: highest.recordsPerSecond, cpu: highest.cpuMicrosPerRecord }
    },
  }
}

const sequential: Measurement = {
  ...warm,
  name: 'produce-sequential',
  group: 'Produce one record at a time, each after the previous acknowledgment',
  rows: {
    p50: {
      title: 'p50',
      unit: 'ms',
      better: 'lower',
      inPicture: 'One record at a time, p50',
      inReadme: 'Latency of one record at a time',
    },
    p99: { title: 'p99', unit: 'ms', better: 'lower' },
  },
  async measure(bench) {
    const topic = await comparedTopic(bench, 'produce-sequential', shapes.sequential)
    const { latencies } = await produceStep(bench, topic, shapes.sequential, { seconds: bench.sizes.seconds / 2 })
    return { p50: latencies.at(0.5), p99: latencies.at(0.99) }
  },
}

const JAVA = "Produce with Java's client"

/** Shows what a real client makes of it. On a small host, the client takes much of the CPU time itself. */
const java: Measurement = {
  ...warm,
  name: 'produce-java',
  group: "Produce with Java's ProducerPerformance and its default 16 KiB batches",
  rows: {
    rate: { title: 'Highest rate', unit: 'records/s', better: 'higher', inPicture: JAVA, inReadme: JAVA },
    cpu: { title: 'CPU time at that rate', unit: 'µs/record', better: 'lower' },
  },
  async measure(bench) {
    const topic = await comparedTopic(bench, 'produce-java', shapes.batch16K)
    const records = Math.ceil((bench.sizes.megabytes * 1e6) / RECORD_BYTES)
    const run = { topic, records, warmupRecords: Math.ceil(records / 4), recordBytes: RECORD_BYTES }
    const { result, usage } = await withServerUsage(bench.cluster, () =>
      producerPerformance({ ...addressed(bench.cluster), ...run }),
    )
    return { rate: (result.megabytesPerSecond * 1e6) / RECORD_BYTES, cpu: (usage.cpuSeconds * 1e6) / records }
  },
}

/** Repeats the load on Kafka with `flush.messages=1`, which is as durable as Kavka's default. */
function withSyncedKafka(measurement: Measurement): Measurement {
  return {
    ...measurement,
    async measure(bench) {
      const figures = await measurement.measure(bench)
      if (bench.side !== 'kafka') return figures
      // Otherwise the syncs would wait behind the writeback of the first load.
      await removeTopics(bench)
      const synced = Object.entries(await measurement.measure({ ...bench, syncsTopics: true }))
      return { ...figures, ...Object.fromEntries(synced.map(([key, value]) => [syncedKey(key), value])) }
    },
  }
}

const LIGHT_LOAD = 'CPU time at 1,000 requests/s'

export const produceMeasurements: readonly Measurement[] = [
  produce({
    name: 'produce-keyed',
    group: 'Produce keyed records: ten of 102 partitions per request, one record each',
    label: 'Produce keyed records',
    shape: shapes.keyed,
    fixedRate: 4_000,
    paired: ['rate', 'cpu'],
  }),
  produce({
    name: 'produce-single',
    group: 'Produce one record per request, 102 partitions',
    label: 'Produce one record per request',
    shape: shapes.single,
    fixedRate: 1_000,
    paired: ['rate', 'cpu', 'fixedCpu'],
    moreRows: {
      fixedCpu: { title: LIGHT_LOAD, unit: 'µs/record', better: 'lower', target: 0.5, inPicture: LIGHT_LOAD },
    },
  }),
  produce({
    name: 'produce-16K',
    group: 'Produce 16 KiB batches',
    label: 'Produce 16 KiB batches',
    shape: shapes.batch16K,
    fixedRate: 8_000,
    paired: ['rate', 'cpu', 'rss'],
    moreRows: { rss: { title: MEMORY, unit: 'MB', better: 'lower', inPicture: MEMORY, inReadme: MEMORY } },
  }),
  produce({
    name: 'produce-128K',
    group: 'Produce 128 KiB batches',
    label: 'Produce 128 KiB batches',
    shape: shapes.batch128K,
    fixedRate: BULK_RATE,
    paired: ['rate', 'cpu', 'p99', 'rss'],
    rate: { target: 1.5 },
    p99: { inReadme: 'Produce 128 KiB batches, p99' },
  }),
  besideIdlePartitions,
  compressed('lz4', 'LZ4'),
  compressed('zstd', 'zstd', { inReadme: 'Produce JSON with zstd' }),
  sequential,
  java,
].map(withSyncedKafka)
