// `npm run bench -- cleaning [--gigabytes N] [--turns N]`: measures the effect of log compaction on clients by
// alternating between an active and a paused cleaner. `--nodes N` uses N nodes and up to three replicas, which must
// stay in the ISR.
import { parseArgs } from 'node:util'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { consumeLoad } from './load/consume-load.ts'
import { writeByKey } from './keyed-load.ts'
import { produceLoad } from './load/produce-load.ts'

const KEYS = 200_000
const { values } = parseArgs({
  options: {
    gigabytes: { type: 'string', default: '4' },
    turns: { type: 'string', default: '8' },
    seconds: { type: 'string', default: '5' },
    nodes: { type: 'string', default: '1' },
  },
})
const nodes = Number(values.nodes)
const replicationFactor = Math.min(3, nodes)
const LOAD = { recordBytes: 1_024, batchBytes: 16_384, acks: -1, inFlight: 5 } as const
/** A throttle so low that a running cleaner pass effectively pauses. */
const PAUSED = '1'
const UNLIMITED = '1.7976931348623157E308'

const cluster = await ProcessCluster.start({
  nodes,
  properties: { 'log.cleaner.backoff.ms': '200', 'log.flush.offset.checkpoint.interval.ms': '1000' },
})
const client = new ClusterClient(cluster.bootstrap)
try {
  const { bootstrap } = cluster
  await pace(PAUSED)
  const configs = { 'cleanup.policy': 'compact', 'flush.messages': '9223372036854775807', 'segment.bytes': '134217728' }
  await client.createTopic('states', { partitions: 1, replicationFactor, configs })
  await client.createTopic('orders', { partitions: 6, replicationFactor })
  await writeByKey(client, {
    topic: 'states',
    totalBytes: Number(values.gigabytes) * 1e9,
    keys: KEYS,
    valueBytes: 4_000,
  })
  console.log('cleaning  MB/s written     p50 ms     p99 ms  MB/s read  replicas that left the ISR')
  for (let turn = 0; turn < Number(values.turns); turn++) {
    const isCleaning = turn % 2 === 1
    await pace(isCleaning ? UNLIMITED : PAUSED)
    const shrinksBefore = await isrShrinks()
    const written = await produceLoad({ bootstrap, topic: 'orders', seconds: Number(values.seconds), ...LOAD })
    const read = await consumeLoad({ bootstrap, topic: 'orders', secondsMax: Number(values.seconds) })
    const cells = [
      written.bytes / 1e6 / written.seconds,
      written.latencies.at(0.5),
      written.latencies.at(0.99),
      read.bytes / 1e6 / read.seconds,
    ]
    console.log(
      `${(isCleaning ? 'yes' : 'no').padEnd(9)} ${cells.map((cell) => cell.toFixed(1).padStart(10)).join(' ')} ${(await isrShrinks()) - shrinksBefore}`,
    )
  }
} finally {
  client.close()
  await cluster.dispose()
}

async function pace(bytesPerSecond: string): Promise<void> {
  const connection = await client.anyConnection()
  const configs = [{ name: 'log.cleaner.io.max.bytes.per.second', configOperation: 0, value: bytesPerSecond }]
  await connection.requestInVersion('IncrementalAlterConfigs', 1, {
    resources: [{ resourceType: 4, resourceName: '', configs }],
    validateOnly: false,
  })
}

async function isrShrinks(): Promise<number> {
  const counts = await Promise.all(
    cluster.nodes.map(async ({ nodeId }) => {
      const metrics = await (await fetch(`${cluster.httpAddress(nodeId)}/metrics`)).text()
      return Number(/^kafka_server_replicamanager_isrshrinks_total (\d+)$/m.exec(metrics)![1])
    }),
  )
  return counts.reduce((sum, count) => sum + count, 0)
}
