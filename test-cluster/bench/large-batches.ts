// `npm run bench -- stalls [--seconds N --only TEXT --synced --flush-messages N --log-dir DIR --kavka PATH]`:
// measures the longest event-loop stall of a node and the latency of a bystander while large batches arrive.
// `--synced` syncs every batch, and `--flush-messages` every N records.
// DIR is an empty directory on the disk to test, and PATH is the `kavka.cjs` of another build.
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { seededRandom } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { CompressionCodec } from '@kavka/protocol'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { kavkaCommand } from '../support/process/node-process.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { bystanderLatencies } from './bystander.ts'
import { usageOf } from './process-usage.ts'
import { produceLoad } from './load/produce-load.ts'
import { StallProbe } from './stall-probe.ts'

const UNSYNCED = { 'flush.messages': '9223372036854775807' }
const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '4' },
    only: { type: 'string', default: '' },
    synced: { type: 'boolean', default: false },
    'flush-messages': { type: 'string', default: UNSYNCED['flush.messages'] },
    'log-dir': { type: 'string' },
    kavka: { type: 'string', default: kavkaCommand },
  },
})
const seconds = Number(values.seconds)
if (!(seconds > 0)) throw new Error('--seconds must be a positive number')
const WARM_UP_SECONDS = 1

interface Load {
  readonly name: string
  readonly compression: CompressionCodec
  readonly records: number
  /** The number of random letters in each 1 KiB value. The rest is repeated text. */
  readonly randomBytes: number
  readonly topicCodec?: CompressionCodec
}

const LOADS: readonly Load[] = [
  { name: 'zstd, 30 MiB in 0.4 MiB', compression: 'zstd', records: 30_000, randomBytes: 8 },
  { name: 'gzip, 8 MiB in 0.7 MiB', compression: 'gzip', records: 8_000, randomBytes: 100 },
  { name: 'lz4, 8 MiB in 0.9 MiB', compression: 'lz4', records: 8_000, randomBytes: 100 },
  { name: '0.9 MiB recompressed to gzip', compression: 'none', records: 900, randomBytes: 1024, topicCodec: 'gzip' },
  { name: 'zstd, 210 KiB in 128 KiB', compression: 'zstd', records: 210, randomBytes: 1024 },
  { name: 'uncompressed, 128 KiB', compression: 'none', records: 128, randomBytes: 0 },
]

function batchOf({ compression, records, randomBytes }: Load): Buffer {
  const random = seededRandom(1)
  const record = () => {
    const value = Buffer.alloc(1024, 'kavka ')
    for (let at = 0; at < randomBytes; at++) value[at] = 65 + random.below(26)
    return { timestamp: Date.now(), key: null, value }
  }
  return buildBatch(Array.from({ length: records }, record), { compression })
}

const properties = values['log-dir'] === undefined ? {} : { 'log.dirs': values['log-dir'] }
const cluster = await ProcessCluster.create({ nodes: 1, properties })
const probe = new StallProbe(cluster.directory)
const client = new ClusterClient(cluster.bootstrap)
const node = cluster.nodes[0]!

async function measure(load: Load, topic: string): Promise<void> {
  const configs = {
    'flush.messages': values.synced ? '1' : values['flush-messages'],
    'compression.type': load.topicCodec ?? 'producer',
  }
  await client.createTopic(topic, { partitions: 2, replicationFactor: 1, configs })
  const options = { bootstrap: cluster.bootstrap, topic, batch: batchOf(load), acks: -1, inFlight: 5 } as const
  await produceLoad({ ...options, seconds: WARM_UP_SECONDS })
  await sleep(100)
  probe.takeLongestMs()
  const before = usageOf(node.pid).cpuSeconds
  const [produced, bystander] = await Promise.all([
    produceLoad({ ...options, seconds }),
    bystanderLatencies(cluster.bootstrap, 'bystander', seconds),
  ])
  const { cpuSeconds, rssMegabytes } = usageOf(node.pid)
  const megabytes = (produced.records * 1024) / 1e6
  const figures = [
    probe.takeLongestMs().toFixed(0),
    bystander.at(0.5).toFixed(1),
    bystander.at(0.99).toFixed(1),
    (megabytes / produced.seconds).toFixed(0),
    ((cpuSeconds - before) / (megabytes / 1e3)).toFixed(2),
    rssMegabytes.toFixed(0),
  ]
  console.log(`| ${load.name} | ${figures.join(' | ')} |`)
}

try {
  node.command = values.kavka
  node.launch({ NODE_OPTIONS: probe.nodeOption })
  await node.serving()
  await client.createTopic('bystander', { partitions: 1, replicationFactor: 1, configs: UNSYNCED })
  console.log('| batches | longest stall, ms | bystander p50, ms | p99, ms | decompressed MB/s | CPU s/GB | RSS, MB |')
  for (const [index, load] of LOADS.entries()) if (load.name.includes(values.only)) await measure(load, `load-${index}`)
} finally {
  client.close()
  await cluster.dispose()
}
