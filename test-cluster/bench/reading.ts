// `npm run bench -- reads [--rounds N --megabytes N --baseline PATH]`: the broker's CPU cost of serving consumers.
import { parseArgs } from 'node:util'
import { batchesIn, batchLastOffset, buildBatch, errorName } from '@kavka/protocol'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { openConnection } from '../support/client/open-connection.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { evictFromPageCache, loadIntoPageCache, segmentsOf } from './compare/page-cache.ts'
import { summarize } from './compare/statistics.ts'
import { cpuMillisecondsOf } from './process-usage.ts'

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    megabytes: { type: 'string', default: '400' },
    /** The `kavka.cjs` of another build to compare with. */
    baseline: { type: 'string' },
  },
})
const [rounds, megabytes] = [Number(values.rounds), Number(values.megabytes)]
if (!Number.isInteger(rounds) || rounds < 1 || !(megabytes > 0))
  throw new Error('--rounds must be a positive integer, and --megabytes a positive number')

const TOPIC = 'reads'
/** One broker's share of the topic in the comparison with Kafka. */
const PARTITIONS = [0, 1, 2, 3]
const RECORDS_PER_BATCH = 15
const CASES = [
  { name: 'page cache', consumers: 1, isCold: false },
  { name: 'cold', consumers: 1, isCold: true },
  { name: 'five consumers', consumers: 5, isCold: false },
] as const

const sides = [{ name: 'this build', command: undefined as string | undefined }]
if (values.baseline !== undefined) sides.push({ name: 'baseline', command: values.baseline })
const clusters: ProcessCluster[] = []
try {
  for (const { command } of sides) {
    const cluster = await ProcessCluster.create({ nodes: 1 })
    clusters.push(cluster)
    if (command !== undefined) cluster.node(1).command = command
    await cluster.startAll()
    await fill(cluster)
    for (let warmUp = 0; warmUp < 3; warmUp++) await consume(cluster)
  }
  for (const one of CASES) {
    const results = clusters.map(() => ({ rate: [] as number[], cpu: [] as number[] }))
    for (let round = 0; round < rounds; round++)
      for (const [index, cluster] of clusters.entries()) {
        const { rate, cpu } = await measure(cluster, one)
        results[index]!.rate.push(rate)
        results[index]!.cpu.push(cpu)
      }
    for (const [index, { rate, cpu }] of results.entries())
      console.log(
        `${one.name}, ${sides[index]!.name}: ${summarize(rate)!.median.toFixed(0)} MB/s, ` +
          `${summarize(cpu)!.median.toFixed(2)} CPU s/GB (${cpu.map((value) => value.toFixed(2)).join(', ')})`,
      )
  }
} finally {
  for (const cluster of clusters) await cluster.dispose()
}

async function measure(
  cluster: ProcessCluster,
  { consumers, isCold }: (typeof CASES)[number],
): Promise<{ readonly rate: number; readonly cpu: number }> {
  await (isCold ? evictFromPageCache : loadIntoPageCache)(segmentsOf(cluster.dataDirectory(1), TOPIC))
  const { pid } = cluster.node(1)
  const [startedMs, cpuBeforeMs] = [performance.now(), cpuMillisecondsOf(pid)]
  const read = await Promise.all(Array.from({ length: consumers }, () => consume(cluster)))
  const total = read.reduce((sum, bytes) => sum + bytes, 0) / 1e6
  return { rate: total / ((performance.now() - startedMs) / 1000), cpu: (cpuMillisecondsOf(pid) - cpuBeforeMs) / total }
}

async function fill(cluster: ProcessCluster): Promise<void> {
  const client = new ClusterClient(cluster.bootstrap)
  const configs = { 'flush.messages': '9223372036854775807' }
  await client.createTopic(TOPIC, { partitions: PARTITIONS.length, replicationFactor: 1, configs })
  const record = { timestamp: Date.now(), key: null, value: Buffer.alloc(1024, 'kavka ') }
  const records = buildBatch(Array.from({ length: RECORDS_PER_BATCH }, () => record))
  const topicData = [{ name: TOPIC, partitionData: PARTITIONS.map((index) => ({ index, records })) }]
  const connection = await client.anyConnection()
  for (let bytes = 0; bytes < megabytes * 1e6; bytes += records.length * PARTITIONS.length)
    await connection.requestInVersion('Produce', 9, { acks: -1, timeoutMs: 30_000, topicData })
  client.close()
}

/** Reads all partitions over one connection, with the Java consumer's limits. Resolves to the bytes read. */
async function consume(cluster: ProcessCluster): Promise<number> {
  const [host, port] = cluster.bootstrap.split(':')
  const connection = await openConnection(host!, Number(port))
  const offsets = PARTITIONS.map(() => 0)
  let bytes = 0
  for (let before = -1; bytes > before;) {
    before = bytes
    const partitions = offsets.map((fetchOffset, partition) => ({ partition, fetchOffset, partitionMaxBytes: 2 ** 20 }))
    const topics = [{ topic: TOPIC, partitions }]
    const { responses } = await connection.requestInVersion('Fetch', 12, { maxBytes: 50 * 2 ** 20, topics })
    for (const { partitionIndex, errorCode, records } of responses[0]!.partitions) {
      if (errorCode !== 0) throw new Error(`fetch: ${errorName(errorCode)}`)
      const data = records as Buffer
      for (const { at } of batchesIn(data)) offsets[partitionIndex] = batchLastOffset(data, at) + 1
      bytes += data.length
    }
  }
  connection.close()
  return bytes
}
