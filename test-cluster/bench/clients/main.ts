// `npm run bench -- clients [--rounds N] [WORD…]`: compares the CPU time of both forms of Kavka's client with that of
// other Node.js clients, against one node. Each measurement is a new process, and includes connecting and warming up. A
// word selects the libraries that contain it. The first run installs the other libraries and compiles Confluent's.
import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { freshName } from '../../compat/check.ts'
import { npmPackageHome } from '../../compat/npm-package.ts'
import { ReportingProgram } from '../../compat/reporting-program.ts'
import { builtKafkaJavascript } from '../../package/kafka-javascript.ts'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { summarize } from '../compare/statistics.ts'

const root = resolve(import.meta.dirname, '../../..')
/** Installs each library if necessary, and returns the directory from which it resolves. */
const HOMES: Readonly<Record<string, () => string>> = {
  'client package': () => resolve(root, 'packages/libraries/client-api/dist/package'),
  'kavka/client': () => root,
  kafkajs: () => root,
  '@confluentinc/kafka-javascript': () => builtKafkaJavascript(root, { optimized: true }),
  '@platformatic/kafka': () => npmPackageHome('platformatic-kafka-2.20.0', '@platformatic/kafka@2.20.0'),
}
const WORKLOADS = {
  batches: { title: 'produce, 1,000 records per call', records: 300_000 },
  single: { title: 'produce, 1 record per call, 100 callers', records: 10_000 },
  consume: { title: 'consume', records: 500_000 },
  idle: { title: 'idle consumer, % of a core', records: 1_000 },
}
const PARTITIONS = 6

type Workload = keyof typeof WORKLOADS

interface Usage {
  readonly cpuUs: number
  readonly elapsedUs: number
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '3' } },
})
const rounds = Number(values.rounds)
assert(Number.isInteger(rounds) && rounds > 0, '--rounds must be a positive integer')
const libraries = Object.keys(HOMES).filter(
  (name) => positionals.length === 0 || positionals.some((word) => name.includes(word)),
)
assert(libraries.length > 0, `No library matches ${positionals.join(', ')}; use ${Object.keys(HOMES).join(', ')}`)
for (const library of libraries) HOMES[library]!()

const samples: { library: string; workload: Workload; figure: number }[] = []
const cluster = await ProcessCluster.start({ nodes: 1, properties: { 'min.insync.replicas': '1' } })
const client = new ClusterClient(cluster.bootstrap)
try {
  const small = await filledTopic('idle')
  // Idle consumers need almost a minute and little CPU time, so all their rounds run beside the other workloads.
  const idlers = Array.from({ length: rounds }, () => libraries).flat()
  await Promise.all([measureBusyClients(), ...idlers.map((library) => measure(library, 'idle', small))])
} finally {
  client.close()
  await cluster.dispose()
}
console.log(`CPU seconds per million records: median and range of ${rounds} rounds, Node.js ${process.versions.node}\n`)
printRow(['load', 'records', ...libraries])
printRow(Array.from({ length: libraries.length + 2 }, () => '---'))
for (const [workload, { title, records }] of Object.entries(WORKLOADS)) {
  const count = workload === 'idle' ? '' : records.toLocaleString('en-US')
  printRow([title, count, ...libraries.map((library) => cellOf(library, workload))])
}

function printRow(cells: readonly string[]): void {
  console.log(`| ${cells.join(' | ')} |`)
}

function cellOf(library: string, workload: string): string {
  const own = samples.filter((sample) => sample.library === library && sample.workload === workload)
  const { median, min, max } = summarize(own.map(({ figure }) => figure))!
  const digits = median < 1 ? 2 : median < 100 ? 1 : 0
  return `${median.toFixed(digits)} (${min.toFixed(digits)}–${max.toFixed(digits)})`
}

async function measureBusyClients(): Promise<void> {
  const full = await filledTopic('consume')
  for (let round = 0; round < rounds; round++) {
    for (const workload of ['batches', 'single'] as const)
      for (const library of libraries) await measureProducer(library, workload)
    for (const library of libraries) await measure(library, 'consume', full)
  }
}

async function newTopic(): Promise<string> {
  const topic = freshName('clients')
  await client.createTopic(topic, { partitions: PARTITIONS, replicationFactor: 1 })
  return topic
}

/** All libraries read the same topic, because the size of its batches affects their CPU time. */
async function filledTopic(workload: Workload): Promise<string> {
  const topic = await newTopic()
  await run('kavka/client', 'batches', topic, WORKLOADS[workload].records)
  return topic
}

async function measureProducer(library: string, workload: Workload): Promise<void> {
  const topic = await newTopic()
  await measure(library, workload, topic)
  const ends = await Promise.all(Array.from({ length: PARTITIONS }, (_, index) => client.listOffset(topic, index, -1)))
  const [stored, sent] = [ends.reduce((sum, end) => sum + end), WORKLOADS[workload].records]
  assert(stored === sent, `${library} sent ${sent} records, but the topic has ${stored}`)
}

async function measure(library: string, workload: Workload, topic: string): Promise<void> {
  const { title, records } = WORKLOADS[workload]
  const { cpuUs, elapsedUs } = await run(library, workload, topic, records)
  const figure = workload === 'idle' ? (100 * cpuUs) / elapsedUs : cpuUs / records
  samples.push({ library, workload, figure })
  console.error(`${library}: ${title}: ${figure.toPrecision(3)} (${(elapsedUs / 1e6).toFixed(1)} s)`)
}

async function run(library: string, workload: Workload, topic: string, records: number): Promise<Usage> {
  const args = [library, HOMES[library]!(), workload, cluster.bootstrap, topic, String(records)]
  const program = new ReportingProgram<Usage>(new URL('workload.mjs', import.meta.url), args, [process.execPath])
  try {
    return await eventually(
      () => {
        if (program.reports.length === 0) program.assertRunning()
        return program.reports[0]
      },
      { what: `${library} ends the workload ${workload}`, withinMs: 600_000, fatal: () => program.hasExited },
    )
  } finally {
    program.signal('SIGKILL')
  }
}
