// `npm run chaos`: injects faults into a cluster while clients produce and consume, and checks its guarantees.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { parseChaosOptions, usage } from './chaos-options.ts'
import type { ChaosSettings } from './chaos-options.ts'
import { ChaosRun } from './chaos-run.ts'
import { shortGroupTimeouts } from './cluster/short-group-timeouts.ts'
import type { ChaosResult } from './chaos-run.ts'
import type { ChaosCluster } from './cluster/chaos-cluster.ts'
import { ExternalCluster } from './cluster/external-cluster.ts'
import { ManagedCluster } from './cluster/managed-cluster.ts'
import { linesOf } from './history/recorder.ts'
import { installTools, probeMachine } from './machine/machine.ts'
import type { Machine } from './machine/machine.ts'
import { allNemeses, operatorNemeses, unsupportedReason } from './nemeses/all-nemeses.ts'
import type { Nemesis } from './nemeses/nemesis.ts'
import { timelineSvg } from './report/timeline-svg.ts'
import { isClean, verdictText } from './report/verdict-text.ts'

/** The maximum exceeds the broker session timeout of nine seconds. */
const HOLD_MS = [1000, 15_000] as const
const QUIET_MS = [500, 3000] as const
const LAG_MS_MAX = 10_000
const COPIES = 3

async function main(settings: ChaosSettings): Promise<boolean> {
  installTools(console.log)
  const machine = probeMachine()
  if (settings.list) return list(machine, settings)
  const canStop =
    settings.external !== null && settings.external.stopCommand !== null && settings.external.startCommand !== null
  const problem = (nemesis: Nemesis): string | null =>
    unsupportedReason(
      nemesis,
      machine,
      { isManaged: settings.external === null, processes: settings.processes },
      canStop,
    )
  const chosen = settings.nemeses.filter((nemesis) => problem(nemesis) === null)
  const skipped = settings.nemeses
    .filter((nemesis) => problem(nemesis) !== null)
    .map((nemesis) => `${nemesis.name} (${problem(nemesis)})`)
  console.log(`SEED=${settings.seed}; nemeses: ${chosen.map(({ name }) => name).join(', ') || 'none'}`)
  for (const line of skipped) console.log(`not available: ${line}`)
  const cluster = await clusterFor(settings, chosen, machine)
  if (cluster.isManaged && cluster.network === null && chosen.length > 0)
    console.log('nodes run on loopback: network faults are disabled')
  const abandon = (): void => void cluster.dispose().finally(() => process.exit(130))
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, abandon)
  try {
    const run = new ChaosRun(
      {
        durationMs: settings.minutes * 60_000,
        nemeses: chosen,
        seed: settings.seed,
        topic: settings.topic,
        partitions: settings.partitions,
        replicationFactor: Math.min(COPIES, cluster.nodes.length),
        everyMs: settings.everyMs,
        holdMs: HOLD_MS,
        quietMs: QUIET_MS,
        overlap: settings.overlap,
        gapMsMax: settings.gapMsMax,
        lagMsMax: LAG_MS_MAX,
        log: (line) => console.log(line),
      },
      cluster,
    )
    return save(settings, await run.run(), skipped)
  } finally {
    if (cluster instanceof ManagedCluster) {
      mkdirSync(settings.output, { recursive: true })
      const logs = join(settings.output, 'nodes.log')
      writeFileSync(logs, '')
      cluster.saveLogs(logs)
    }
    await cluster.dispose()
  }
}

async function clusterFor(
  settings: ChaosSettings,
  nemeses: readonly Nemesis[],
  machine: Machine,
): Promise<ChaosCluster> {
  if (settings.external !== null) {
    const client = new ClusterClient(settings.external.bootstrap)
    try {
      const { brokers } = await client.metadata([])
      return new ExternalCluster({ ...settings.external, nodeIds: brokers.map(({ nodeId }) => nodeId) })
    } finally {
      client.close()
    }
  }
  const needs = (what: keyof Machine): boolean => nemeses.some((nemesis) => nemesis.needs.includes(what))
  return ManagedCluster.start(
    {
      nodes: settings.nodes,
      processes: settings.processes,
      properties: shortGroupTimeouts,
      wants: { network: needs('network'), disks: needs('disks'), clocks: needs('clocks') },
      isOperated: nemeses.some((nemesis) => operatorNemeses.includes(nemesis)),
    },
    machine,
  )
}

function save(settings: ChaosSettings, result: ChaosResult, skipped: readonly string[]): boolean {
  mkdirSync(settings.output, { recursive: true })
  const text = verdictText(result, skipped)
  writeFileSync(join(settings.output, 'verdict.txt'), `${text}\n`)
  writeFileSync(join(settings.output, 'timeline.svg'), timelineSvg(result))
  writeFileSync(
    join(settings.output, 'history.jsonl'),
    linesOf(result.history)
      .map((line) => `${JSON.stringify(line)}\n`)
      .join(''),
  )
  console.log(
    `\n${text}\nwritten: verdict.txt, timeline.svg, history.jsonl${settings.external === null ? ', nodes.log' : ''} in ${settings.output}`,
  )
  return isClean(result)
}

function list(machine: Machine, { processes }: ChaosSettings): boolean {
  for (const nemesis of allNemeses) {
    const problem = unsupportedReason(nemesis, machine, { isManaged: true, processes }, true)
    console.log(
      `${nemesis.name.padEnd(18)} ${nemesis.does}${problem === null ? '' : `\n${' '.repeat(19)}not here: ${problem}`}`,
    )
  }
  return true
}

let settings: ChaosSettings
try {
  settings = parseChaosOptions(process.argv.slice(2), Date.now)
} catch (error) {
  console.error(`${error instanceof Error ? error.message : String(error)}\n${usage}`)
  process.exit(2)
}
process.exitCode = (await main(settings)) ? 0 : 1
