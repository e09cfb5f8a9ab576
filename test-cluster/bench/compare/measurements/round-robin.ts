/** A low rate over many partitions on a limited disk. Round robin spreads the records as keys do. */
import assert from 'node:assert/strict'
import { throwUnlessNone } from '@kavka/client'
import { eventually } from '../../../support/process/eventually.ts'
import { addressed } from '../clusters/compared-cluster.ts'
import type { ComparedCluster } from '../clusters/compared-cluster.ts'
import { allInSync } from '../clusters/whole-cluster.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { settleDisk } from '../page-cache.ts'
import { withServerUsage } from '../server-usage.ts'
import { onEveryDisk } from '../settled.ts'
import { producerPerformance } from '../tools/producer-performance.ts'
import { baseCase } from './produce-case.ts'

const RATE = 2000
const TOPIC = 'round-robin'
const CREATE_MS_MAX = 600_000
/** Kafka's controller writes at most 10,000 metadata records for one request, and the topic itself needs one. */
const PARTITIONS_PER_REQUEST = 5000

function roundRobin(partitions: number, targets: { readonly p99?: number; readonly writes: number }): Measurement {
  const spread = `${partitions.toLocaleString('en-US')} partitions`
  return {
    name: `limited-${partitions}`,
    group: `Limited disk: 2,000 records/s of 1 KiB, round robin over ${spread}`,
    phase: 'own',
    profile: 'full',
    sides: ['kafka', 'kavka', 'kavka-unsynced'],
    hasLimitedDisk: true,
    rows: {
      rate: { title: 'Achieved rate', unit: 'records/s', better: 'higher' },
      p99: {
        title: 'Produce p99',
        unit: 'ms',
        better: 'lower',
        ...(targets.p99 === undefined ? {} : { target: targets.p99 }),
        inPicture: `Limited disk, ${spread}, p99`,
        inReadme: `Limited disk: produce p99 at 2,000 records/s over ${spread}`,
      },
      writes: { title: 'Disk writes per node', unit: 'writes/s', better: 'lower', kavkaMax: targets.writes },
      allWrites: { title: 'Disk writes per node with the final writeback', unit: 'writes/s', better: 'lower' },
      written: { title: 'Write amplification per node with the final writeback', unit: 'bytes/byte', better: 'lower' },
      cpu: { title: 'CPU per node', unit: '% of a core', better: 'lower' },
      rss: { title: 'Memory per node', unit: 'MB', better: 'lower' },
    },
    measure: (bench) => measure(bench, partitions),
  }
}

export const roundRobinMeasurements: readonly Measurement[] = [
  roundRobin(1000, { p99: 1, writes: 1000 }),
  roundRobin(10_000, { writes: 3000 }),
]

async function measure(bench: Bench, partitions: number): Promise<Figures> {
  const { cluster, sizes } = bench
  assert(cluster.diskWrites !== undefined && cluster.setDisksLimited !== undefined)
  // The setup is not measured, and creating the files of 10,000 partitions would take minutes under the limit.
  cluster.setDisksLimited(false)
  await createTopic(bench, partitions)
  const warmupRecords = Math.ceil(RATE * sizes.seconds)
  const records = 3 * warmupRecords
  const run = { ...baseCase, ...addressed(cluster), topic: TOPIC, throughput: RATE, isRoundRobin: true }
  // The first run warms up the nodes and writes to every partition.
  await producerPerformance({ ...run, records: Math.max(records, partitions), warmupRecords: 0 })
  await writeBack(cluster)
  cluster.setDisksLimited(true)
  const before = cluster.diskWrites()
  const { result, usage } = await withServerUsage(cluster, () =>
    producerPerformance({ ...run, records, warmupRecords }),
  )
  const during = cluster.diskWrites()
  // A side that leaves its records in the page cache has only postponed these writes.
  await writeBack(cluster)
  const after = cluster.diskWrites()
  return {
    rate: records / result.totalSeconds,
    p50: result.p50Ms,
    p99: result.p99Ms,
    writes: (during.operations - before.operations) / result.totalSeconds,
    allWrites: (after.operations - before.operations) / result.totalSeconds,
    written: (after.bytes - before.bytes) / (records * run.recordBytes),
    cpu: (usage.cpuSeconds / result.totalSeconds / cluster.nodeIds.length) * 100,
    rss: usage.rssMegabytesMax,
  }
}

/** The topic inherits its durability from the nodes. */
async function createTopic({ cluster, client }: Bench, partitions: number): Promise<void> {
  let count = Math.min(partitions, PARTITIONS_PER_REQUEST)
  await client.createTopic(TOPIC, {
    partitions: count,
    replicationFactor: 3,
    configs: { 'min.insync.replicas': '2' },
    withinMs: CREATE_MS_MAX,
  })
  await onEveryDisk(cluster, TOPIC, count, CREATE_MS_MAX)
  while (count < partitions) {
    count = Math.min(partitions, count + PARTITIONS_PER_REQUEST)
    await growTopic(client, count)
    await onEveryDisk(cluster, TOPIC, count, CREATE_MS_MAX)
  }
  await allInSync(client, [TOPIC], CREATE_MS_MAX)
}

async function growTopic(client: Bench['client'], count: number): Promise<void> {
  await eventually(
    async () => {
      if ((await client.partitions(TOPIC)).length === count) return true
      const connection = await client.anyConnection()
      const { results } = await connection.requestInVersion('CreatePartitions', 3, {
        topics: [{ name: TOPIC, count, assignments: null }],
        timeoutMs: 10_000,
      })
      throwUnlessNone(results[0]!.errorCode, results[0]!.errorMessage)
      return true
    },
    { what: `${TOPIC} has ${count} partitions`, withinMs: CREATE_MS_MAX, everyMs: 1000 },
  )
}

async function writeBack(cluster: ComparedCluster): Promise<void> {
  await Promise.all(cluster.nodeIds.map((nodeId) => settleDisk(cluster.dataDirectory(nodeId))))
}
