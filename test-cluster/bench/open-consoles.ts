// `npm run bench -- console [--rounds N] [--seconds N]`: compares produce latency with and without ten open consoles
// and one running search, in alternating rounds on one three-node cluster.
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { summarize } from './compare/statistics.ts'
import { produceLoad } from './load/produce-load.ts'

const CONSOLES = 10
/** Every console polls these once a second, which is more than any one screen does. */
const POLLED = ['overview', 'timeline', 'topics', 'groups']

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, seconds: { type: 'string', default: '4' } },
})
const properties = { 'kavka.console.enable': 'true', 'kavka.console.allow.anonymous': 'true' }
const cluster = await ProcessCluster.start({ properties })
const { bootstrap } = cluster
try {
  const client = new ClusterClient(bootstrap)
  for (const topic of ['measured', 'searched']) await client.createTopic(topic, { partitions: 3, replicationFactor: 3 })
  client.close()
  await produceLoad({
    bootstrap,
    topic: 'searched',
    recordBytes: 200,
    batchBytes: 65_536,
    acks: -1,
    seconds: 3,
    inFlight: 5,
  })
  await measure()

  const rounds = { closed: [] as Figures[], open: [] as Figures[] }
  for (let round = 0; round < Number(values.rounds); round++) {
    rounds.closed.push(await measure())
    const consoles = new AbortController()
    const load = Promise.all([
      search(consoles.signal),
      ...Array.from({ length: CONSOLES }, (_, index) => poll(index, consoles.signal)),
    ])
    rounds.open.push(
      await Promise.race([measure(), load.then(() => Promise.reject(new Error('the consoles ended early')))]),
    )
    consoles.abort()
    await load.catch(() => {})
  }
  console.table({ 'no console open': medians(rounds.closed), 'ten consoles and a search': medians(rounds.open) })
} finally {
  await cluster.dispose()
}

type Figures = Readonly<Record<'p50, ms' | 'p99, ms' | 'requests/s', number>>

/** One 1 KiB request in flight per partition, with acks=all. */
async function measure(): Promise<Figures> {
  const load = { bootstrap, topic: 'measured', recordBytes: 1024, batchBytes: 1024, acks: -1, inFlight: 1 } as const
  const { latencies, records, seconds } = await produceLoad({ ...load, seconds: Number(values.seconds) })
  return { 'p50, ms': latencies.at(0.5), 'p99, ms': latencies.at(0.99), 'requests/s': records / seconds }
}

function medians(rounds: readonly Figures[]): Record<string, number> {
  const names = Object.keys(rounds[0]!) as (keyof Figures)[]
  return Object.fromEntries(
    names.map((name) => [name, Number(summarize(rounds.map((round) => round[name]))!.median.toFixed(2))]),
  )
}

async function get(nodeId: number, path: string, signal: AbortSignal): Promise<void> {
  const response = await fetch(`${cluster.httpAddress(nodeId)}/api/v1/${path}`, { signal })
  const body = await response.text()
  if (!response.ok) throw new Error(`${path}: ${response.status} ${body}`)
}

async function poll(index: number, signal: AbortSignal): Promise<void> {
  await sleep((index * 1000) / CONSOLES, undefined, { signal })
  while (!signal.aborted) {
    await Promise.all([...POLLED.map((path) => get(1 + (index % 3), path, signal)), sleep(1000, undefined, { signal })])
  }
}

/** The filter matches nothing, so each search reads the whole topic. */
async function search(signal: AbortSignal): Promise<void> {
  while (!signal.aborted) await get(1, 'topics/searched/records/search?from=start&filter=absent', signal)
}
