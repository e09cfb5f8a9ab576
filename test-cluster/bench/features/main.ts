// `npm run bench -- features`: times each feature beside Apache Kafka or a stated limit, sorted by the gap. Linux only.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { selectKafkaVersion } from '../../support/apache-kafka/kafka-tools.ts'
import { peerVersion } from '../compare/clusters/compared-cluster.ts'
import { commitOf, thisMachine } from '../compare/machine.ts'
import type { ClusterFeature, ProgramFeature } from './feature.ts'
import { admin } from './jobs/admin.ts'
import { clients } from './jobs/clients.ts'
import { compaction, crashRecovery, groups, openConnections, transactions } from './jobs/compared.ts'
import { consumerProtocol } from './jobs/consumer-protocol.ts'
import { copyFeatures } from './jobs/copies.ts'
import { connectFeatures } from './jobs/new-connections.ts'
import { programFeatures } from './jobs/programs.ts'
import { queues } from './jobs/queues.ts'
import { abortedReads, reads } from './jobs/reads.ts'
import { registry } from './jobs/registry.ts'
import { replicaFeatures } from './jobs/replicas.ts'
import { streams } from './jobs/streams.ts'
import { measureOnClusters } from './on-clusters.ts'
import type { Outcomes } from './on-clusters.ts'
import { changeTable, gapTable } from './report.ts'
import type { FeatureResults } from './report.ts'

const USAGE = `npm run bench -- features [OPTIONS]: times the brokers' features, and prints the rows sorted by their gap.
  --all                  add the slow part: records, clients, streams
  --only NAME…           these features only
  --list                 list the features
  --scale N              multiply the durations, the warm-ups and the volumes (default 1)
  --out FILE             the result file (default .cache/features/TIME.json)
  --report FILE [AFTER]  measure nothing; print one result file, or the change between two`

const root = resolve(import.meta.dirname, '../../..')
const { values, positionals } = orExit(() =>
  parseArgs({
    allowPositionals: true,
    options: {
      all: { type: 'boolean' },
      only: { type: 'boolean' },
      list: { type: 'boolean' },
      scale: { type: 'string', default: '1' },
      out: { type: 'string' },
      report: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  }),
)
const scratch = mkdtempSync(join(tmpdir(), 'kavka-features-'))
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }))

/** The shared cluster runs its features in this order. */
const onClusters: readonly ClusterFeature[] = [
  ...connectFeatures,
  openConnections,
  groups,
  consumerProtocol,
  transactions,
  abortedReads,
  reads,
  queues,
  admin,
  registry,
  compaction,
  crashRecovery,
  ...copyFeatures(scratch),
  ...replicaFeatures,
]
const programs = [...programFeatures(scratch), clients, streams]
const features = [...onClusters, ...programs]

if (values.help) console.log(USAGE)
else if (values.list) for (const { name, title } of features) console.log(`${name.padEnd(17)} ${title}`)
else if (values.report) console.log(orExit(report))
else await measure(orExit(chosen), orExit(scaleOption))

function orExit<T>(parse: () => T): T {
  try {
    return parse()
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`)
    process.exit(2)
  }
}

function report(): string {
  const [first, second] = positionals.map((file) => JSON.parse(readFileSync(file, 'utf8')) as FeatureResults)
  if (first === undefined || positionals.length > 2) throw new Error('--report takes one or two result files')
  return second === undefined ? gapTable(first) : changeTable(first, second)
}

function chosen(): ReadonlySet<string> {
  const names = positionals.flatMap((word) => word.split(','))
  if (Boolean(values.only) !== names.length > 0) throw new Error('Select features with --only NAME… (see --list)')
  const unknown = names.find((name) => !features.some((feature) => feature.name === name))
  if (unknown !== undefined) throw new Error(`Unknown feature ${unknown} (see --list)`)
  return new Set(values.only ? names : (values.all ? features : onClusters).map(({ name }) => name))
}

function scaleOption(): number {
  const scale = Number(values.scale)
  if (!(scale > 0) || !Number.isFinite(scale)) throw new Error('--scale must be a positive number')
  return scale
}

async function measure(names: ReadonlySet<string>, scale: number): Promise<void> {
  const file = values.out ?? join(root, '.cache/features', `${new Date().toISOString().replaceAll(/[:.]/g, '-')}.json`)
  const results: FeatureResults = {
    commit: commitOf(root),
    machine: thisMachine(),
    scale,
    otherCores: 0,
    rows: [],
    failures: [],
  }
  // The file is written after each feature, so that an interrupted run keeps its rows.
  const save = (): void => writeFileSync(file, `${JSON.stringify(results, null, 2)}\n`)
  mkdirSync(dirname(file), { recursive: true })
  save()
  const outcomes: Outcomes = {
    measured(feature, timings, otherCores = 0) {
      results.rows.push(...timings.map((timing) => ({ feature, ...timing })))
      results.otherCores = Math.max(results.otherCores, otherCores)
      save()
    },
    failed(feature, error) {
      results.failures.push(`${feature} ${error}`)
      process.exitCode = 1
      save()
    },
  }
  const isChosen = ({ name }: ClusterFeature | ProgramFeature): boolean => names.has(name)
  selectKafkaVersion(peerVersion)
  await measureOnClusters(onClusters.filter(isChosen), scale, outcomes)
  for (const program of programs.filter(isChosen)) {
    await program.run(scale).then(
      (timings) => outcomes.measured(program.name, timings),
      (error: unknown) => outcomes.failed(program.name, String(error)),
    )
  }
  console.log(`${gapTable(results)}\n\nWrote ${file}`)
}
