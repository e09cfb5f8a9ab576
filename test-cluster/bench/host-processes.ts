// `npm run bench -- processes [--rounds N --seconds N]`: compares one broker process with two (`kavka.processes`).
import { parseArgs } from 'node:util'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { HostProcess } from '../support/process/host-process.ts'
import { usageOf } from './process-usage.ts'
import { produceLoad } from './load/produce-load.ts'

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '3' }, seconds: { type: 'string', default: '2' } },
})
const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)]
if (!Number.isInteger(rounds) || rounds < 1 || !(seconds > 0))
  throw new Error('--rounds must be a positive integer, and --seconds a positive number')

/** Small records cost the broker the most and the generator nothing, because its batches are prebuilt. */
const LOADS = [
  { name: '10 B records, 128 KiB of values per batch', recordBytes: 10, batchBytes: 131_072 },
  { name: '1 KiB records, 16 KiB of values per batch', recordBytes: 1024, batchBytes: 16_384 },
] as const
const PARTITIONS = 4
const WARM_UP_SECONDS = 1
const UNSYNCED = { 'flush.messages': '9223372036854775807' }

interface Figures {
  readonly megabytesPerSecond: number
  readonly cpuSecondsPerGigabyte: number
  readonly brokerCores: number
  readonly generatorCores: number
}

console.log(`Unsynced produce, ${PARTITIONS} partitions, one replica, median of ${rounds} round(s) of ${seconds} s`)
for (const load of LOADS) {
  const results = { 1: [] as Figures[], 2: [] as Figures[] }
  for (let round = 0; round < rounds; round++)
    for (const processes of [1, 2] as const) results[processes].push(await measure(processes, load))
  console.log(load.name)
  for (const processes of [1, 2] as const) {
    const of = (key: keyof Figures, digits = 2): string => median(results[processes], key).toFixed(digits)
    const all = results[processes].map(({ megabytesPerSecond }) => megabytesPerSecond.toFixed(0)).join(', ')
    console.log(
      `  ${processes} process(es): ${of('megabytesPerSecond', 0)} MB/s (${all}), ${of('cpuSecondsPerGigabyte')} CPU s/GB, ` +
        `cores used: brokers ${of('brokerCores')}, generator ${of('generatorCores')}`,
    )
  }
  const ratio = median(results[2], 'megabytesPerSecond') / median(results[1], 'megabytesPerSecond')
  console.log(`  ratio: ${ratio.toFixed(2)}`)
}

async function measure(processes: 1 | 2, load: (typeof LOADS)[number]): Promise<Figures> {
  const host = await HostProcess.create()
  const client = new ClusterClient(host.bootstrap)
  try {
    await host.start(processes)
    await client.createTopic('bench', { partitions: PARTITIONS, replicationFactor: 1, configs: UNSYNCED })
    const options = { ...load, bootstrap: host.bootstrap, topic: 'bench', acks: -1, inFlight: 5 } as const
    await produceLoad({ ...options, seconds: WARM_UP_SECONDS })
    const pids = [...new Set([host.node.pid, ...host.brokerPids()])]
    const cpuSeconds = (): number => pids.reduce((sum, pid) => sum + usageOf(pid).cpuSeconds, 0)
    const [brokersBefore, generatorBefore] = [cpuSeconds(), usageOf(process.pid).cpuSeconds]
    const produced = await produceLoad({ ...options, seconds })
    const used = cpuSeconds() - brokersBefore
    return {
      megabytesPerSecond: produced.bytes / 1e6 / produced.seconds,
      cpuSecondsPerGigabyte: used / (produced.bytes / 1e9),
      brokerCores: used / produced.seconds,
      generatorCores: (usageOf(process.pid).cpuSeconds - generatorBefore) / produced.seconds,
    }
  } finally {
    client.close()
    await host.dispose()
  }
}

function median(all: readonly Figures[], key: keyof Figures): number {
  return all.map((one) => one[key]).toSorted((a, b) => a - b)[Math.floor(all.length / 2)]!
}
