/** Each node has its own disk with 3,000 IOPS and 125 MB/s, like a general-purpose cloud volume. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { runCommand } from '../../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../../support/process/eventually.ts'
import { isKavka } from '../clusters/compared-cluster.ts'
import type { ComparedCluster } from '../clusters/compared-cluster.ts'
import { comparedTopic } from '../compared-topic.ts'
import type { DiskWrites } from '../disk/limited-disk.ts'
import { CREATE_MS_MAX, createLargeTopic } from '../large-topic.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement, Row } from '../measurement.ts'
import { settleDisk } from '../page-cache.ts'
import { produceStep, shapes } from './produce-shapes.ts'
import type { ProducedStep, ProduceShape } from './produce-shapes.ts'
import { keptTopic, produceLoads, untilSteady } from './warm-up.ts'

const RATE = 2000
/** These loads last this many times `--seconds`, so that they include the flushes of the journal. */
const DURATION_FACTOR = { bulk: 2, spread: 3 }
const WRITEBACK_EVERY_MS = 500
const WRITTEN: Row = { title: 'Bytes written per byte', unit: 'bytes/byte', better: 'lower' }
const WARM_UP_LOADS = [
  [shapes.keyed, 3],
  [shapes.batch16K, 2],
  [shapes.four16K, 1],
  [shapes.ten16K, 1],
] as const

/** Only the measured loads run under the limit. Creating the files of 10,000 partitions would take minutes. */
const limited = {
  phase: 'warm',
  profile: 'published',
  sides: bothSides,
  hasLimitedDisk: true,
  async warmUp(bench: Bench) {
    bench.cluster.setDisksLimited?.(false)
    const topic = await keptTopic(bench, 'warm', shapes.batch16K.partitions)
    return { topic, costs: await untilSteady(bench, (index) => produceLoads(bench, index, WARM_UP_LOADS)) }
  },
} as const

function bulk(name: string, load: string, shape: ProduceShape, label?: string): Measurement {
  const shown = label !== undefined && { inPicture: label, inReadme: label }
  return {
    ...limited,
    name,
    group: `Limited disk: 16 KiB batches, ${load}`,
    rows: { rate: { title: 'Highest rate', unit: 'MB/s', better: 'higher', ...shown }, written: WRITTEN },
    async measure(bench) {
      const topic = await comparedTopic(bench, name, shape)
      const produce = () => produceStep(bench, topic, shape, { seconds: DURATION_FACTOR.bulk * bench.sizes.seconds })
      const { step, writes, allSeconds } = await underLimit(bench, () =>
        isKavka(bench.side) ? produce() : withSteadyWriteback(bench.cluster, produce()),
      )
      return { rate: step.bytes / 1e6 / allSeconds, written: writes.bytes / step.bytes }
    },
  }
}

function spread(partitions: number): Measurement {
  const count = `${partitions.toLocaleString('en-US')} partitions`
  return {
    ...limited,
    name: `limited-${partitions}`,
    group: `Limited disk: 2,000 keyed records/s over ${count}`,
    rows: {
      p99: { title: 'p99', unit: 'ms', better: 'lower', inPicture: `Limited disk, ${count}, p99` },
      cpu: { title: 'CPU time', unit: 'µs/record', better: 'lower' },
      writes: { title: 'Disk writes per node', unit: 'writes/s', better: 'lower' },
      written: WRITTEN,
    },
    measure: (bench) => measureSpread(bench, partitions),
  }
}

export const limitedDiskMeasurements: readonly Measurement[] = [
  bulk('limited-16K', 'one of 12 partitions per request', shapes.batch16K, 'Limited disk, 16 KiB batches'),
  bulk('limited-16K-four', 'four of 12 partitions per request', shapes.four16K),
  bulk('limited-16K-ten', 'ten of 102 partitions per request', shapes.ten16K, 'Limited disk, 102 partitions'),
  spread(1000),
  // So many partitions would burden the other rows, and a paused cluster needs minutes to get them in sync again.
  { ...spread(10_000), phase: 'own', profile: 'full', sides: ['kavka'] },
]

async function measureSpread(bench: Bench, partitions: number): Promise<Figures> {
  const topic = `spread-${bench.round}`
  bench.cluster.setDisksLimited?.(false)
  bench.topics.push(topic)
  await createLargeTopic(bench, topic, partitions)
  const produce = (seconds: number) => produceStep(bench, topic, shapes.keyed, { seconds, recordsPerSecond: RATE })
  // This writes to every partition, and waits for leaders that are not ready yet.
  const what = `every partition of ${topic} takes records`
  await eventually(() => produce(2 + (2 * partitions) / RATE), { what, withinMs: CREATE_MS_MAX })
  const { step, writes } = await underLimit(bench, () => produce(DURATION_FACTOR.spread * bench.sizes.seconds))
  return {
    p99: step.latencies.at(0.99),
    cpu: step.cpuMicrosPerRecord,
    writes: writes.operations / step.seconds,
    written: writes.bytes / step.bytes,
  }
}

/** The writes and the time include the final writeback, because a side without syncs has only postponed its writes. */
async function underLimit(
  { cluster }: Bench,
  produce: () => Promise<ProducedStep>,
): Promise<{ readonly step: ProducedStep; readonly writes: DiskWrites; readonly allSeconds: number }> {
  assert(cluster.diskWrites !== undefined && cluster.setDisksLimited !== undefined)
  await writeBack(cluster)
  // Otherwise the deleted topics would remain in the disk images, and fill the host's disk.
  await Promise.all(cluster.nodeIds.map((nodeId) => runCommand('fstrim', [cluster.dataDirectory(nodeId)])))
  cluster.setDisksLimited(true)
  const [before, startedMs] = [cluster.diskWrites(), performance.now()]
  const step = await produce()
  await writeBack(cluster)
  const allSeconds = (performance.now() - startedMs) / 1000
  cluster.setDisksLimited(false)
  const { operations, bytes } = cluster.diskWrites()
  return { step, writes: { operations: operations - before.operations, bytes: bytes - before.bytes }, allSeconds }
}

/**
 * Under a lasting load, the kernel writes Kafka's pages back while Kafka appends. A short load fits into the page
 * cache, so the disk would be idle until the final writeback, and the rate would be too low.
 */
async function withSteadyWriteback<T>(cluster: ComparedCluster, load: Promise<T>): Promise<T> {
  const ended = Promise.allSettled([load]).then(() => true)
  while (!(await Promise.race([ended, sleep(WRITEBACK_EVERY_MS, false)]))) await writeBack(cluster)
  return load
}

async function writeBack(cluster: ComparedCluster): Promise<void> {
  await Promise.all(cluster.nodeIds.map((nodeId) => settleDisk(cluster.dataDirectory(nodeId))))
}
