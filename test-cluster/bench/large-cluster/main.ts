// `npm run bench -- large-cluster [--sides kavka,kafka] [--partitions N] [--groups N] [--rounds N] [--restarts N]
// [--warm-up SECONDS] [--profile DIR]`: monitoring and a rolling restart of three nodes that each host every partition.
// Each group has a connection and 100 committed offsets. DIR receives the logs and CPU profiles of Kavka's nodes.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { freePorts } from '@kavka/testkit'
import { selectKafkaVersion } from '../../support/apache-kafka/kafka-tools.ts'
import { peerVersion, sideTitles } from '../compare/clusters/compared-cluster.ts'
import type { Side } from '../compare/clusters/compared-cluster.ts'
import { stockKafka } from '../compare/clusters/kafka-side.ts'
import { kavka } from '../compare/clusters/kavka-side.ts'
import { describeMachine, thisMachine } from '../compare/machine.ts'
import { summarize } from '../compare/statistics.ts'
import { chosen } from '../sick-nodes/chosen.ts'
import { StallProbe } from '../stall-probe.ts'
import { measure } from './measure.ts'
import type { Run } from './measure.ts'

const { values } = parseArgs({
  options: {
    sides: { type: 'string' },
    partitions: { type: 'string', default: '10000' },
    groups: { type: 'string', default: '5000' },
    rounds: { type: 'string', default: '3' },
    restarts: { type: 'string', default: '3' },
    'warm-up': { type: 'string', default: '40' },
    profile: { type: 'string' },
  },
})
const sides = chosen<Side>('--sides', values.sides, ['kavka', 'kafka'])
const sizes = {
  partitions: count('partitions', 1),
  groups: count('groups', 1),
  rounds: count('rounds', 0),
  restarts: count('restarts', 0),
  warmUpMs: count('warm-up', 0) * 1000,
}
/** Restores the default, which the test clusters reduce. */
const properties = { 'offsets.topic.num.partitions': '50' }
const directory = mkdtempSync(join(tmpdir(), 'kavka-large-cluster-'))
const results: { readonly side: Side; readonly row: string; readonly value: number }[] = []
const aborted = new Promise<never>((_, reject) => {
  for (const event of ['SIGINT', 'SIGTERM', 'uncaughtException']) process.on(event, reject)
})

selectKafkaVersion(peerVersion)
try {
  for (const side of sides) await measureSide(side)
} catch (error) {
  console.error('The benchmark ended early:', error)
  process.exitCode = 1
}
rmSync(directory, { recursive: true })
console.log(`| | ${sides.map((side) => sideTitles[side]).join(' | ')} |\n|---|${'---:|'.repeat(sides.length)}`)
for (const row of new Set(results.map((result) => result.row)))
  console.log(`| ${row} | ${sides.map((side) => formatCell(side, row)).join(' | ')} |`)
console.log(`\nMedians and ranges on ${describeMachine(thisMachine())}.`)
// The clients of a failed run would keep retrying.
process.exit()

async function measureSide(side: Side): Promise<void> {
  const nodes =
    side === 'kafka' ? { cluster: await stockKafka({ nodes: 3, properties }), kavka: null } : await probedKavka()
  const { cluster } = nodes
  const report = (row: string, value: number): void => {
    console.error(`${new Date().toISOString()} ${side} ${row}: ${formatNumber(value)}`)
    results.push({ side, row, value })
  }
  try {
    await Promise.race([measure({ ...nodes, ...sizes, report }), aborted])
    // A node writes its profile when it exits.
    if (values.profile !== undefined) await Promise.all(cluster.nodeIds.map((id) => cluster.end(id, 'SIGTERM')))
  } finally {
    if (values.profile !== undefined) {
      mkdirSync(values.profile, { recursive: true })
      for (const id of cluster.nodeIds) writeFileSync(join(values.profile, `${side}-${id}.log`), cluster.log(id))
    }
    await cluster.dispose()
  }
}

async function probedKavka(): Promise<Pick<Run, 'cluster' | 'kavka'>> {
  const probe = new StallProbe(directory)
  const ports = await freePorts(3)
  const nodeOptions = [process.env['NODE_OPTIONS'] ?? '', probe.nodeOption]
  if (values.profile !== undefined)
    nodeOptions.push(`--cpu-prof --cpu-prof-dir=${JSON.stringify(resolve(values.profile))}`)
  const cluster = await kavka('kavka', {
    nodes: 3,
    properties: {
      ...properties,
      'kavka.http.port': '',
      'kavka.console.enable': 'true',
      'kavka.console.allow.anonymous': 'true',
    },
    launching: (id) => ({
      environment: { NODE_OPTIONS: nodeOptions.join(' '), KAFKA_KAVKA_HTTP_PORT: String(ports[id - 1]) },
    }),
    command: undefined,
    profileDirectory: undefined,
  })
  return { cluster, kavka: { probe, urls: ports.map((port) => `http://127.0.0.1:${port}`) } }
}

function count(name: keyof typeof values, min: number): number {
  const value = Number(values[name])
  if (Number.isInteger(value) && value >= min) return value
  console.error(`--${name} must be a whole number of at least ${min}`)
  return process.exit(2)
}

function formatCell(side: Side, row: string): string {
  const summary = summarize(results.filter((one) => one.side === side && one.row === row).map(({ value }) => value))
  if (summary === null) return '–'
  const range = summary.count === 1 ? '' : ` (${formatNumber(summary.min)}–${formatNumber(summary.max)})`
  return formatNumber(summary.median) + range
}

function formatNumber(value: number): string {
  return value >= 10 ? value.toFixed(0) : String(Number(value.toPrecision(2)))
}
