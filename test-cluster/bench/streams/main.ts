// `npm run bench -- streams [--records N] [--keys N] [--rounds N] [count|window|join…]`: compares kavka/streams with
// Kafka Streams 4.4, exactly once and otherwise with their defaults, against one node. Each measurement is a new
// process. Its warm CPU time is that of all threads during the second half of the records. Linux only.
// `--baseline DIR` compares with another built checkout instead of Kafka Streams.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { parseArgs } from 'node:util'
import { freshName, succeeded } from '../../compat/check.ts'
import { loggingFlag, streamsClasspath, runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { summarize } from '../compare/statistics.ts'
import { RECORDS_PER_SEND, Topics } from './topics.ts'
import type { Workload } from './topics.ts'

const WORKLOADS: readonly Workload[] = ['count', 'window', 'join']
const TIMEOUT_MS = 1_800_000

type Library = 'Kafka Streams' | 'baseline' | 'kavka/streams'

interface Sample {
  readonly library: Library
  readonly workload: Workload
  readonly keys: number
  /** Microseconds per record. */
  readonly warmCpu: number
  /** In megabytes. */
  readonly peakRss: number
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    records: { type: 'string', default: '2000000' },
    keys: { type: 'string', default: '10000' },
    rounds: { type: 'string', default: '3' },
    baseline: { type: 'string' },
  },
})
const [records, keyCount, rounds] = [Number(values.records), Number(values.keys), Number(values.rounds)]
const step = 2 * RECORDS_PER_SEND
assert(records > 0 && records % step === 0, `--records must be a positive multiple of ${step}`)
assert(Number.isInteger(keyCount) && keyCount >= 2_000, '--keys must be an integer of at least 2000')
assert(10 * keyCount <= records, '--records must be at least ten times --keys')
assert(Number.isInteger(rounds) && rounds > 0, '--rounds must be a positive integer')
const workloads = WORKLOADS.filter((name) => positionals.length === 0 || positionals.includes(name))
assert(workloads.length >= positionals.length, `The workloads are ${WORKLOADS.join(', ')}`)

const peer: Library = values.baseline === undefined ? 'Kafka Streams' : 'baseline'
const classpath = peer === 'baseline' ? '' : streamsClasspath()
const home = mkdtempSync(join(tmpdir(), 'kavka-bench-streams-'))
const COMMANDS: Readonly<Record<Library, readonly [string, ...string[]]>> = {
  'Kafka Streams': ['java', loggingFlag, '-cp', home + delimiter + classpath, 'Workload'],
  baseline: [process.execPath, join(values.baseline ?? '', 'test-cluster/bench/streams/workload.mjs')],
  'kavka/streams': [process.execPath, join(import.meta.dirname, 'workload.mjs')],
}
const samples: Sample[] = []
try {
  // Java's source launcher would add the compiler to the measured memory.
  if (peer !== 'baseline')
    execFileSync('javac', ['-proc:none', '-cp', classpath, '-d', home, join(import.meta.dirname, 'Workload.java')])
  await measureAll([peer, 'kavka/streams'], keyCount)
  if (peer !== 'baseline') await measureAll(['kavka/streams'], 10 * keyCount)
} finally {
  rmSync(home, { recursive: true, force: true })
}
console.log(`${records} records, ${keyCount} keys, median of ${rounds} rounds, Node.js ${process.versions.node}`)
console.log('Warm CPU microseconds per record')
printTable('warmCpu')
console.log('Peak RSS in megabytes')
printTable('peakRss')

async function measureAll(libraries: readonly Library[], keys: number): Promise<void> {
  const cluster = await ProcessCluster.start({ nodes: 1, properties: { 'min.insync.replicas': '1' } })
  try {
    const topics = new Topics(cluster.bootstrap, records)
    await topics.fill(keys)
    for (let round = 0; round < rounds; round++)
      for (const workload of workloads)
        for (const library of libraries)
          samples.push({ library, workload, keys, ...(await measure(cluster.bootstrap, topics, library, workload)) })
  } finally {
    await cluster.dispose()
  }
}

async function measure(bootstrap: string, topics: Topics, library: Library, workload: Workload) {
  const application = freshName(workload)
  await topics.create(application)
  const [command, ...flags] = COMMANDS[library]
  const args = [...flags, workload, bootstrap, application, join(home, 'state'), String(records)]
  const report = succeeded(await runCommand(command, args, '', TIMEOUT_MS))
  const usage = JSON.parse(report.trimEnd().split('\n').at(-1)!) as Record<string, number>
  const [warmCpu, peakRss] = [usage['warmCpuUs']! / (records / 2), (usage['peakKibibytes']! * 1_024) / 1e6]
  const outputs = await topics.check(workload, application)
  const cpu = `${warmCpu.toFixed(1)} µs warm, ${(usage['cpuUs']! / records).toFixed(1)} µs overall`
  console.error(`${library}, ${workload}: ${cpu}, ${peakRss.toFixed(0)} MB, ${outputs} output records`)
  return { warmCpu, peakRss }
}

function printTable(figure: 'warmCpu' | 'peakRss'): void {
  const rows = workloads.map((workload) => {
    const median = (library: Library, keys: number): number => {
      const own = samples.filter((it) => it.library === library && it.workload === workload && it.keys === keys)
      return Number(summarize(own.map((sample) => sample[figure]))!.median.toPrecision(3))
    }
    const [other, own] = [median(peer, keyCount), median('kavka/streams', keyCount)]
    const row = {
      [peer]: other,
      'kavka/streams': own,
      ratio: Number((own / other).toFixed(2)),
      ...(peer !== 'baseline' && { 'with ten times the keys': median('kavka/streams', 10 * keyCount) }),
    }
    return [workload, row] as const
  })
  console.table(Object.fromEntries(rows))
}
