/** Each node has its own disk with 3,000 IOPS and 125 MB/s, like a general-purpose cloud volume. */
import assert from 'node:assert/strict'
import { throwUnlessNone } from '@kavka/client'
import { eventually } from '../../../support/process/eventually.ts'
import type { ComparedCluster } from '../clusters/compared-cluster.ts'
import { allInSync } from '../clusters/whole-cluster.ts'
import { comparedTopic } from '../compared-topic.ts'
import { withRelease } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { settleDisk } from '../page-cache.ts'
import { onEveryDisk } from '../settled.ts'
import { produceStep, shapes } from './produce-shapes.ts'
import type { ProducedStep } from './produce-shapes.ts'
import { warmUp } from './warm-up.ts'

const RATE = 2000
/** These loads last this many times `--seconds`, so that they include the flushes of the journal. */
const DURATION_FACTOR = 3
const CREATE_MS_MAX = 600_000
/** Kafka's controller writes at most 10,000 metadata records for one request, and the topic itself needs one. */
const PARTITIONS_PER_REQUEST = 5000

/** Only the measured loads run under the limit. Creating the files of 10,000 partitions would take minutes. */
const limited = {
  phase: 'warm',
  profile: 'published',
  sides: withRelease,
  hasLimitedDisk: true,
  warmUp(bench: Bench) {
    bench.cluster.setDisksLimited?.(false)
    return warmUp(bench)
  },
} as const

const bulk: Measurement = {
  ...limited,
  name: 'limited-16K',
  group: 'Limited disk: produce 16 KiB batches, with the final writeback',
  rows: { rate: { title: 'Highest rate', unit: 'MB/s', better: 'higher', inPicture: 'Limited disk, 16 KiB batches' } },
  async measure(bench) {
    const topic = await comparedTopic(bench, 'limited-16K', shapes.batch16K)
    const seconds = DURATION_FACTOR * bench.sizes.seconds
    const { step, allSeconds } = await underLimit(bench, () => produceStep(bench, topic, shapes.batch16K, { seconds }))
    return { rate: step.bytes / 1e6 / allSeconds }
  },
}

function spread(partitions: number): Measurement {
  const count = `${partitions.toLocaleString('en-US')} partitions`
  return {
    ...limited,
    name: `limited-${partitions}`,
    group: `Limited disk: 2,000 keyed records/s over ${count}`,
    rows: {
      p99: { title: 'p99', unit: 'ms', better: 'lower', releaseTarget: 1, inPicture: `Limited disk, ${count}, p99` },
      cpu: { title: 'CPU time', unit: 'µs/record', better: 'lower', releaseTarget: 1 },
      writes: { title: 'Disk writes per node with the final writeback', unit: 'writes/s', better: 'lower' },
    },
    measure: (bench) => measureSpread(bench, partitions),
  }
}

export const limitedDiskMeasurements: readonly Measurement[] = [
  bulk,
  spread(1000),
  // So many partitions would burden the other rows, and a paused cluster needs minutes to get them in sync again.
  { ...spread(10_000), phase: 'own', sides: ['kavka-released', 'kavka'] },
]

async function measureSpread(bench: Bench, partitions: number): Promise<Figures> {
  const topic = `spread-${bench.round}`
  bench.cluster.setDisksLimited?.(false)
  bench.topics.push(topic)
  await createTopic(bench, topic, partitions)
  const produce = (seconds: number) => produceStep(bench, topic, shapes.keyed, { seconds, recordsPerSecond: RATE })
  // This writes to every partition, and waits for leaders that are not ready yet.
  const what = `every partition of ${topic} takes records`
  await eventually(() => produce(2 + (2 * partitions) / RATE), { what, withinMs: CREATE_MS_MAX })
  const { step, writes } = await underLimit(bench, () => produce(DURATION_FACTOR * bench.sizes.seconds))
  return { p99: step.latencies.at(0.99), cpu: step.cpuMicrosPerRecord, writes: writes / step.seconds }
}

/** The writes and the time include the final writeback, because a side without syncs has only postponed its writes. */
async function underLimit(
  { cluster }: Bench,
  produce: () => Promise<ProducedStep>,
): Promise<{ readonly step: ProducedStep; readonly writes: number; readonly allSeconds: number }> {
  assert(cluster.diskWrites !== undefined && cluster.setDisksLimited !== undefined)
  await writeBack(cluster)
  cluster.setDisksLimited(true)
  const [before, startedMs] = [cluster.diskWrites().operations, performance.now()]
  const step = await produce()
  await writeBack(cluster)
  const allSeconds = (performance.now() - startedMs) / 1000
  cluster.setDisksLimited(false)
  return { step, writes: cluster.diskWrites().operations - before, allSeconds }
}

async function createTopic({ cluster, client }: Bench, topic: string, partitions: number): Promise<void> {
  let count = Math.min(partitions, PARTITIONS_PER_REQUEST)
  await client.createTopic(topic, {
    partitions: count,
    replicationFactor: 3,
    configs: { 'min.insync.replicas': '2' },
    withinMs: CREATE_MS_MAX,
  })
  await onEveryDisk(cluster, topic, count, CREATE_MS_MAX)
  while (count < partitions) {
    count = Math.min(partitions, count + PARTITIONS_PER_REQUEST)
    await growTopic(client, topic, count)
    await onEveryDisk(cluster, topic, count, CREATE_MS_MAX)
  }
  await allInSync(client, [topic], CREATE_MS_MAX)
}

async function growTopic(client: Bench['client'], topic: string, count: number): Promise<void> {
  await eventually(
    async () => {
      if ((await client.partitions(topic)).length === count) return true
      const connection = await client.anyConnection()
      const { results } = await connection.requestInVersion('CreatePartitions', 3, {
        topics: [{ name: topic, count, assignments: null }],
        timeoutMs: 10_000,
      })
      throwUnlessNone(results[0]!.errorCode, results[0]!.errorMessage)
      return true
    },
    { what: `${topic} has ${count} partitions`, withinMs: CREATE_MS_MAX, everyMs: 1000 },
  )
}

async function writeBack(cluster: ComparedCluster): Promise<void> {
  await Promise.all(cluster.nodeIds.map((nodeId) => settleDisk(cluster.dataDirectory(nodeId))))
}
