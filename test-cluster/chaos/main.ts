// `npm run chaos`: injects faults into a cluster while clients produce and consume, and checks its guarantees.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  detailsText,
  errorText,
  EXIT_CODES,
  ExternalCluster,
  runChaos,
  shortGroupTimeouts,
  timelineSvg,
  verdictOf,
  writeReport,
} from '@kavka/chaos'
import type { ChaosCluster, ChaosResult, Outcome } from '@kavka/chaos'
import { parseChaosOptions, usage } from './chaos-options.ts'
import type { ChaosSettings } from './chaos-options.ts'
import { ManagedCluster } from './cluster/managed-cluster.ts'
import { installTools, probeMachine } from './machine/machine.ts'
import type { Machine } from './machine/machine.ts'
import { runManaged } from './managed-run.ts'
import { allNemeses, operatorNemeses, unsupportedReason } from './nemeses/all-nemeses.ts'
import type { Nemesis } from './nemeses/nemesis.ts'

/** The maximum exceeds the broker session timeout of nine seconds. */
const HOLD_MS = [1000, 15_000] as const
const QUIET_MS = [500, 3000] as const
const COPIES = 3

async function main(settings: ChaosSettings): Promise<Outcome> {
  const needsHost = settings.external === null && settings.nemeses.some(({ needs }) => needs.length > 0)
  if (needsHost && !settings.list) installTools(console.log)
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
  if (cluster instanceof ManagedCluster && cluster.network === null && chosen.length > 0)
    console.log('nodes run on loopback: network faults are disabled')
  const interruption = new AbortController()
  const abandon = (): void =>
    cluster.isManaged
      ? void cluster.dispose().finally(() => process.exit(130))
      : interruption.abort(new Error('The test was interrupted'))
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process[cluster.isManaged ? 'once' : 'on'](signal, abandon)
  try {
    const options = {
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
      signal: interruption.signal,
      log: console.log,
    }
    const result = await (cluster instanceof ManagedCluster ? runManaged(options, cluster) : runChaos(options, cluster))
    return await save(settings, result, skipped)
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
  if (settings.external !== null)
    return ExternalCluster.connect({ 'bootstrap.servers': settings.external.bootstrap }, settings.external)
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

async function save(settings: ChaosSettings, result: ChaosResult, skipped: readonly string[]): Promise<Outcome> {
  await writeReport(settings.output, result, `npm run chaos, seed ${settings.seed}`)
  const text = detailsText(result, skipped)
  writeFileSync(join(settings.output, 'verdict.txt'), `${text}\n`)
  writeFileSync(join(settings.output, 'timeline.svg'), timelineSvg(result))
  console.log(
    `\n${text}\nwritten: report.html, verdict.txt, timeline.svg, history.jsonl${settings.external === null ? ', nodes.log' : ''} in ${settings.output}`,
  )
  return verdictOf(result).outcome
}

function list(machine: Machine, { processes }: ChaosSettings): Outcome {
  for (const nemesis of allNemeses) {
    const problem = unsupportedReason(nemesis, machine, { isManaged: true, processes }, true)
    console.log(
      `${nemesis.name.padEnd(18)} ${nemesis.does}${problem === null ? '' : `\n${' '.repeat(19)}not here: ${problem}`}`,
    )
  }
  return 'passed'
}

let settings: ChaosSettings
try {
  settings = parseChaosOptions(process.argv.slice(2), Date.now)
} catch (error) {
  console.error(`${error instanceof Error ? error.message : String(error)}\n${usage}`)
  process.exit(2)
}
try {
  process.exitCode = EXIT_CODES[await main(settings)]
} catch (error) {
  console.error(errorText(error))
  process.exitCode = EXIT_CODES.inconclusive
}
