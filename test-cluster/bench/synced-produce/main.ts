// `npm run bench -- sync [--cases PARTITIONSxKIB,… --rounds N --seconds N]`: compares synced produce with unsynced
// produce. Three nodes, replication factor 3. Linux only.
import { parseArgs } from 'node:util'
import { ClusterClient } from '../../client/cluster-client.ts'
import { ProcessCluster } from '../../process/process-cluster.ts'
import { settleDisk } from '../compare/page-cache.ts'
import { usageOf } from '../process-usage.ts'
import { brokerLoad } from './broker-load.ts'

const MODES = ['synced', 'unsynced']
const { values } = parseArgs({
  options: {
    cases: { type: 'string', default: '12x16,1x16,100x16,1000x16,12x128' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '1' },
  },
})
const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)]
if (!Number.isInteger(rounds) || rounds < 1 || !(seconds > 0))
  throw new Error('--rounds must be a positive integer, and --seconds a positive number')
const cases = values.cases.split(',').map((name) => {
  const [partitions = 0, kibibytes = 0] = name.split('x').map(Number)
  if (!/^\d+x\d+$/.test(name) || partitions < 1 || kibibytes < 2 || kibibytes > 1000)
    throw new Error(`--cases: ${name} is not PARTITIONSxKIB with a batch size of 2 to 1000 KiB, such as 12x16`)
  return { name, partitions, kibibytes }
})

interface Figures {
  readonly megabytesPerSecond: number
  readonly cpuSecondsPerGigabyte: number
  readonly writeAmplification: number
}

const cluster = await ProcessCluster.start()
process.once('SIGTERM', () => void cluster.dispose().finally(() => process.exit(1)))
const { bootstrap } = cluster
const client = new ClusterClient(bootstrap)

function used(key: 'cpuSeconds' | 'writtenBytes'): number {
  return cluster.nodes.reduce((sum, { pid }) => sum + usageOf(pid)[key], 0)
}

async function measure(topic: string, batchBytes: number): Promise<Figures> {
  await settleDisk(cluster.directory)
  const [startedMs, cpuBefore, writtenBefore] = [performance.now(), used('cpuSeconds'), used('writtenBytes')]
  const bytes = await brokerLoad({ bootstrap, topic, batchBytes, seconds })
  return {
    megabytesPerSecond: bytes / 1e3 / (performance.now() - startedMs),
    cpuSecondsPerGigabyte: (used('cpuSeconds') - cpuBefore) / (bytes / 1e9),
    writeAmplification: (used('writtenBytes') - writtenBefore) / bytes,
  }
}

async function compare({ name, partitions, kibibytes }: (typeof cases)[number]): Promise<void> {
  const runs = MODES.map((mode) => ({ mode, topic: `${mode}.${name}`, results: [] as Figures[] }))
  for (const { mode, topic } of runs) {
    const configs = { 'flush.messages': mode === 'unsynced' ? '9223372036854775807' : '1' }
    await client.createTopic(topic, { partitions, replicationFactor: 3, configs })
    for (let index = 0; index < partitions; index++) await client.listOffset(topic, index, -1)
  }
  // A warm-up.
  for (const { topic } of runs) await measure(topic, kibibytes * 1024)
  for (let round = 0; round < rounds; round++)
    for (const { topic, results } of runs) results.push(await measure(topic, kibibytes * 1024))
  console.log(`${partitions} partition(s), ${kibibytes} KiB batches`)
  for (const { mode, results } of runs) {
    const rate = median(results, 'megabytesPerSecond')
    const ratio = rate / median(runs[0]!.results, 'megabytesPerSecond')
    const all = results.map(({ megabytesPerSecond }) => megabytesPerSecond.toFixed(0)).join(', ')
    console.log(
      `  ${mode}: ${rate.toFixed(0)} MB/s (${all}), ratio ${ratio.toFixed(2)}, ` +
        `${median(results, 'cpuSecondsPerGigabyte').toFixed(1)} CPU s/GB, ` +
        `${median(results, 'writeAmplification').toFixed(1)} bytes written per byte`,
    )
  }
}

function median(all: readonly Figures[], key: keyof Figures): number {
  return all.map((one) => one[key]).toSorted((a, b) => a - b)[Math.floor(all.length / 2)]!
}

try {
  for (const one of cases) await compare(one)
} finally {
  client.close()
  await cluster.dispose()
}
