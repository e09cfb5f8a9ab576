import { randomBytes, randomInt } from 'node:crypto'
import {
  errorText,
  EXIT_CODES,
  ExternalCluster,
  pauseMs,
  runChaos,
  verdictOf,
  verdictText,
  writeReport,
} from '@kavka/chaos'
import type { ChaosCluster, ChaosOptions, DiscoveredDeployment, Outcome } from '@kavka/chaos'
import type { Command } from 'commander'
import { stopSignal } from '../../node/stop-signal.ts'
import { confirm } from '../../output/confirm.ts'
import { jsonText, note, print } from '../../output/print.ts'
import { clientCommand, pairsOf } from '../../session/client-options.ts'
import { printResult } from '../../session/session.ts'
import { addClusterTestOptions, chosenNemeses, DURATION_MS_MAX, isDeployed, PARTITIONS_MAX } from './cluster-options.ts'
import type { ClusterTestOptions } from './cluster-options.ts'
import { connectDeployed, findDeployment } from './deployed-cluster.ts'
import { commandLines, deploymentLines, planText } from './plan-text.ts'
import { prepareReportDirectory } from './report-directory.ts'
import { TemporaryCluster } from './temporary-cluster.ts'

/** With the start and the final read, a run takes about a minute. */
const DURATION_MS = 50_000
/** Long enough for the failover of a paused node, and short enough for several faults per run. */
const TEMPORARY_HOLD_MS = [4000, 7000] as const
const SIGNALS = ['SIGHUP', 'SIGINT', 'SIGTERM']
/** How long a second Ctrl-C waits for a paused node to resume. */
const RESUME_MS_MAX = 10_000

/** Cancels a run once its plan is known. */
class DryRun extends Error {
  readonly json: object

  constructor(json: object) {
    super('dry run')
    this.json = json
  }
}

/** `kavka chaos [cluster]`: checks that a cluster keeps its guarantees under faults. */
export function addClusterTestCommand(chaos: Command): void {
  const description =
    'kill, pause and restart nodes under load, and check every acknowledged record (the default command)'
  const command = addClusterTestOptions(clientCommand(chaos, 'cluster', description, { isDefault: true }))
  chaos.addHelpText(
    'after',
    () => `\n${command.helpInformation()}\nExit codes: 0 passed, 1 violated, 2 could not judge.`,
  )
  command.action(async (options: ClusterTestOptions) => {
    // A closed terminal or pipe must not end the run while a node is down.
    process.stderr.on('error', () => {})
    const outcome = await testCluster(options).catch(async (error: unknown): Promise<Outcome> => {
      if (error instanceof DryRun) {
        await print(options.json === true ? jsonText(error.json) : 'Dry run: nothing was changed.\n')
        return 'passed'
      }
      const reason = errorText(error).replace(/^kavka: /, '')
      note(`kavka: ${reason}`)
      if (options.json === true) await print(jsonText({ outcome: 'inconclusive', obstacles: [reason] }))
      return 'inconclusive'
    })
    process.exitCode = EXIT_CODES[outcome]
  })
}

async function testCluster(options: ClusterTestOptions): Promise<Outcome> {
  const nemeses = chosenNemeses(options)
  const topicConfigs = pairsOf(options.topicConfig, '--topic-config')
  const deleting = Object.keys(topicConfigs).find((key) => /^(retention\.|cleanup\.policy)/.test(key))
  if (deleting !== undefined)
    throw new Error(`--topic-config cannot set ${deleting}, because deleted records would count as lost`)
  const deployment = await findDeployment(options, nemeses)
  return runTest(options, { nemeses, topicConfigs }, deployment).finally(() => deployment?.close?.())
}

async function runTest(
  options: ClusterTestOptions,
  { nemeses, topicConfigs }: Required<Pick<ChaosOptions, 'nemeses' | 'topicConfigs'>>,
  deployment: DiscoveredDeployment | null,
): Promise<Outcome> {
  // Port-forwards end in an exit handler, which the default action of a signal would skip.
  for (const signal of SIGNALS) process.on(signal, exit)
  prepareReportDirectory(options.report)
  const { cluster, warnings } = isDeployed(options)
    ? await connectDeployed(options, deployment)
    : { cluster: await TemporaryCluster.create(options.report), warnings: [] }
  for (const signal of SIGNALS) process.off(signal, exit)
  try {
    const faultsMin = options.duration === undefined && nemeses !== 'watch' ? nemeses.length : 0
    const run = { ...runOptionsOf(options, cluster), nemeses, faultsMin, topicConfigs, signal: interruption(cluster) }
    if (cluster instanceof TemporaryCluster) await cluster.start(run.log)
    let plan = ''
    const approve: ChaosOptions['approve'] = async (limits) => {
      plan = [...deploymentLines(deployment), planText({ ...run, ...limits }, cluster)].join('\n')
      // Commands can contain credentials, so the report leaves them out.
      note(['', plan, ...commandLines(options), ...warnings, ''].join('\n'))
      if (options.dryRun === true) throw new DryRun({ plan, warnings })
      if (cluster.isManaged || nemeses === 'watch') return
      if (warnings.length > 0 && options.yes !== true && !process.stdin.isTTY)
        throw new Error(
          'the faults would cause an outage, so nothing was changed; add --yes to accept the warnings of the plan',
        )
      await confirm('Take these nodes down, one at a time?', options)
    }
    const result = await runChaos({ ...run, approve }, cluster)
    const verdict = verdictOf(result)
    const report = await writeReport(options.report, result, plan).catch((error: unknown) => {
      note(`kavka: cannot write the report: ${errorText(error)}`)
      return null
    })
    const text = `\n${verdictText(verdict)}\nReport: ${report ?? 'not written'}\n`
    await printResult(options, { json: { ...verdict, report }, text })
    return verdict.outcome
  } finally {
    noteNodesDown(cluster)
    await cluster.dispose()
  }
}

function runOptionsOf(options: ClusterTestOptions, { nodes, isManaged }: ChaosCluster): Omit<ChaosOptions, 'nemeses'> {
  const startedMs = performance.now()
  return {
    durationMs: options.duration ?? (options.watch ? DURATION_MS_MAX : DURATION_MS),
    seed: options.seed ?? randomInt(2 ** 31),
    topic: `chaos-${randomBytes(4).toString('hex')}`,
    partitions: options.partitions ?? Math.min(PARTITIONS_MAX, Math.max(3, nodes.length)),
    replicationFactor: options.replicationFactor ?? Math.min(3, nodes.length),
    everyMs: options.everyMs ?? (options.watch ? 250 : 100),
    holdMs: isManaged ? TEMPORARY_HOLD_MS : undefined,
    quietMs: [1500, 3000],
    overlap: 0,
    gapMsMax: options.maxPause,
    recoveryMsMax: options.recoveryTimeout,
    log: (line) => note(`${((performance.now() - startedMs) / 1000).toFixed(0).padStart(4)} s  ${line}`),
  }
}

function interruption(cluster: ChaosCluster): AbortSignal {
  const controller = new AbortController()
  // Closing the terminal after Ctrl-C must not skip the start of a node.
  let isHangUp = false
  for (const signal of SIGNALS) process.on(signal, () => (isHangUp = signal === 'SIGHUP'))
  const exitNow = async (): Promise<void> => {
    if (isHangUp) return
    if (cluster instanceof ExternalCluster) {
      note('Exiting without clean-up. Delete the topics and groups of the plan yourself.')
      await Promise.race([cluster.resumePaused(), pauseMs(RESUME_MS_MAX)])
    }
    noteNodesDown(cluster)
    exit()
  }
  void stopSignal(() => void exitNow()).then(() => {
    note('Finishing. Press Ctrl-C again to exit without clean-up.')
    controller.abort(new Error('The test was interrupted'))
  })
  return controller.signal
}

function exit(): never {
  process.exit(EXIT_CODES.inconclusive)
}

function noteNodesDown(cluster: ChaosCluster): void {
  if (!(cluster instanceof ExternalCluster)) return
  for (const command of cluster.pendingCommands()) note(`A node may still be down. Run: ${command}`)
}
