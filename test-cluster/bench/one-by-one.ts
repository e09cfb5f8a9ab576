// `npm run bench -- latency [--records N --kavka PATH]`: measures the time from producing one record with acks=all
// until a waiting consumer has it. The next record is sent only then. PATH is the `kavka.cjs` of another build.
import { parseArgs } from 'node:util'
import { buildBatch, errorName } from '@kavka/protocol'
import { ClusterClient } from '../client/cluster-client.ts'
import { kavkaCommand } from '../process/node-process.ts'
import { ProcessCluster } from '../process/process-cluster.ts'
import { Latencies } from './latencies.ts'
import { usageOf } from './process-usage.ts'

const { values } = parseArgs({
  options: { records: { type: 'string', default: '3000' }, kavka: { type: 'string', default: kavkaCommand } },
})
const count = Number(values.records)
if (!Number.isInteger(count) || count < 1) throw new Error('--records must be a positive integer')

const cluster = await ProcessCluster.create()
const [writing, reading] = [new ClusterClient(cluster.bootstrap), new ClusterClient(cluster.bootstrap)]
const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.alloc(1024) }])
const cpuSeconds = (): number => cluster.nodes.reduce((sum, { pid }) => sum + usageOf(pid).cpuSeconds, 0)

async function send(topic: string): Promise<Latencies> {
  const first = await writing.listOffset(topic, 0, -1)
  const producer = (await writing.leader(topic, 0))!.connection
  const consumer = (await reading.leader(topic, 0))!.connection
  const fetchAt = (fetchOffset: number) =>
    consumer.requestInVersion('Fetch', 12, {
      replicaId: -1,
      maxWaitMs: 10_000,
      minBytes: 1,
      maxBytes: 2 ** 20,
      isolationLevel: 0,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 2 ** 20 }] }],
    })
  const request = { acks: -1, timeoutMs: 10_000, topicData: [{ name: topic, partitionData: [{ index: 0, records }] }] }
  const latencies = new Latencies()
  for (let offset = first; offset < first + count; offset++) {
    const startedMs = performance.now()
    const [, { responses }] = await Promise.all([fetchAt(offset), producer.requestInVersion('Produce', 9, request)])
    latencies.add(performance.now() - startedMs)
    const { errorCode } = responses[0]!.partitionResponses[0]!
    if (errorCode !== 0) throw new Error(`produce: ${errorName(errorCode)}`)
  }
  return latencies
}

async function measure(replicationFactor: number, isSynced: boolean): Promise<void> {
  const topic = `latency-${replicationFactor}-${isSynced}`
  const configs = { 'flush.messages': isSynced ? '1' : '9223372036854775807' }
  await writing.createTopic(topic, { partitions: 1, replicationFactor, configs })
  // The first run warms up the code.
  await send(topic)
  const before = cpuSeconds()
  const latencies = await send(topic)
  const figures = [latencies.at(0.5), latencies.at(0.99), ((cpuSeconds() - before) * 1000) / count]
  console.log(
    `| ${replicationFactor} | ${isSynced ? 'yes' : 'no'} | ${figures.map((ms) => ms.toFixed(2)).join(' | ')} |`,
  )
}

try {
  for (const node of cluster.nodes) node.command = values.kavka
  await cluster.startAll()
  console.log('| replicas | synced | p50, ms | p99, ms | broker CPU per record, ms |')
  await measure(3, false)
  await measure(1, false)
  await measure(3, true)
} finally {
  writing.close()
  reading.close()
  await cluster.dispose()
}
