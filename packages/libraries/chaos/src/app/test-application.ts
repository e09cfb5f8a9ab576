/** Runs the program without faults, and then once for each experiment. */
import { join } from 'node:path'
import type { AppDeps, AppOptions } from './app-options.ts'
import type { AppResult, ExperimentResult } from './app-result.ts'
import { appVerdictOf } from './app-verdict.ts'
import { ConsumerWorkload } from './consumer-workload.ts'
import { APP_EXPERIMENTS, reasonToSkip } from './experiments.ts'
import { findingsOf } from './findings.ts'
import { InputOffsets } from './input-offsets.ts'
import { ProducerWorkload } from './producer-workload.ts'
import { Traffic } from './traffic.ts'
import { Trial } from './trial.ts'
import type { Baseline, Workload } from './workload.ts'

type Judgment = Pick<ExperimentResult, 'outcome'> & Partial<ExperimentResult>

const BASELINE = 'no-faults'
const NOT_RUN = {
  reason: null,
  fault: null,
  records: 0,
  findings: [],
  untested: [],
  repeat: null,
  durationMs: 0,
  timeline: [],
  logFile: null,
  lastLines: [],
}

export async function testApplication(options: AppOptions, deps: AppDeps): Promise<AppResult> {
  const experiments = APP_EXPERIMENTS.filter(({ name }) => options.experiments.includes(name))
  const measured: { baseline?: Baseline } = {}
  deps.progress(`[0/${experiments.length}] ${BASELINE}: run the program without faults`)
  const first = await runTrial(BASELINE, options, deps, async (trial) => {
    const workload = workloadOf(trial, null)
    const baseline = await workload.measure()
    const { records, lost, stalled } = await workload.finish()
    const missing = lost.length + stalled.length
    if (missing > 0)
      return { outcome: 'inconclusive', reason: `Without faults, ${missing} of ${records} records are missing.` }
    measured.baseline = baseline
    return { outcome: 'passed', records }
  })
  const { baseline } = measured
  const results = [first]
  for (const experiment of experiments) {
    if (baseline === undefined || deps.signal.aborted) break
    const { name, description, run } = experiment
    const reason = reasonToSkip(experiment, options, baseline)
    if (reason !== null) {
      results.push({ name, outcome: 'skipped', ...NOT_RUN, reason })
      continue
    }
    deps.progress(`[${results.length}/${experiments.length}] ${name}: ${description}`)
    const result = await runTrial(name, options, deps, async (trial) => {
      const workload = workloadOf(trial, baseline)
      await workload.warmUp()
      const groups = trial.traffic.groups.size
      const obstacle = await run(trial, workload, baseline)
      if (typeof obstacle === 'string') return { outcome: 'skipped', reason: obstacle }
      const tally = await workload.finish()
      const findings = findingsOf(tally, {
        ...options,
        experiment: name,
        clients: trial.traffic.clients,
        hasNewGroup: trial.traffic.groups.size > groups,
      })
      if (tally.records === 0 && findings.length === 0)
        return {
          outcome: 'skipped',
          reason: 'The program gave up its write, so no record was acknowledged. Check that it reports the error.',
        }
      if (findings.some(({ fails }) => fails)) return { outcome: 'violated', records: tally.records, findings }
      return { outcome: 'passed', records: tally.records, findings, untested: trial.untested }
    })
    results.push({ ...result, repeat: result.findings.length > 0 ? deps.repeatCommand(name) : null })
  }
  return { ...appVerdictOf(results, deps.signal.aborted), experiments: results }
}

function workloadOf(trial: Trial, baseline: Baseline | null): Workload {
  const { input } = trial.options
  return input === null ? new ProducerWorkload(trial) : new ConsumerWorkload(trial, input, baseline)
}

async function runTrial(
  name: string,
  options: AppOptions,
  deps: AppDeps,
  judge: (trial: Trial) => Promise<Judgment>,
): Promise<ExperimentResult> {
  const { port, partitions, input, outputs } = options
  const logFile = join(options.reportDirectory, `${name}.log`)
  let trial: Trial | null = null
  let judgment: Judgment
  try {
    const offsets = new InputOffsets(options.reportDirectory, partitions)
    const traffic = new Traffic(options, offsets.start)
    const cluster = await deps.startSandbox({ port, partitions, interceptor: (call) => traffic.intercept(call) })
    try {
      trial = new Trial(options, deps, { cluster, traffic, offsets, logFile })
      for (const topic of input === null ? outputs : [input, ...outputs])
        await cluster.createTopic(topic, { partitions })
      if (input !== null) await cluster.startLogsAt(input, offsets.start)
      judgment = await judge(trial)
    } finally {
      await trial?.killProgram()
      await cluster.stop()
    }
  } catch (error) {
    // An error of the test itself must never count against the program.
    judgment = { outcome: 'inconclusive', reason: deps.signal.aborted ? 'Interrupted.' : (error as Error).message }
  }
  if (trial === null) return { name, ...NOT_RUN, ...judgment }
  const { fault, timeline, elapsedMs: durationMs, program } = trial
  return { name, ...NOT_RUN, fault, timeline, durationMs, logFile, lastLines: program.lastLines(), ...judgment }
}
