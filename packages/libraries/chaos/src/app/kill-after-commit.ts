/** Finds a commit that precedes the output of its records. Only a record that is really lost fails the program. */
import { assert } from '@kavka/kernel'
import { adviceFor } from './client-advice.ts'
import { ConsumerWorkload } from './consumer-workload.ts'
import type { Fault, Trial } from './trial.ts'
import type { Baseline, Workload } from './workload.ts'

/** Below the default request timeout of the clients. */
const HOLD_MS_MAX = 20_000
/** A commit that follows its output later than this is driven by a timer. */
const PROMPT_COMMIT_MS = 1_500
/** A kill misses if the program finishes its current record while the commit is in flight. */
const KILLS_MAX = 4

export function killAfterCommit(trial: Trial, workload: Workload, baseline: Baseline): Promise<void> {
  assert(workload instanceof ConsumerWorkload, 'a program that commits has an input')
  return (baseline.writes ? killWithHeldOutput : killWithBacklog)(trial, workload, baseline)
}

/**
 * A correct program cannot commit while its output is held. The hold outlasts the program's commit interval, so a
 * commit that does not wait for the output arrives during it.
 */
async function killWithHeldOutput(trial: Trial, workload: Workload, { commitDelayMs }: Baseline): Promise<void> {
  const { traffic, deps, options } = trial
  traffic.holdWrites()
  const holdMs = Math.min(1.5 * commitDelayMs + 1_500, HOLD_MS_MAX, options.timeoutMs)
  const release = deps.scheduler.after(holdMs, () => traffic.releaseWrites())
  try {
    await workload.at('commit', killer(trial))
  } finally {
    release.cancel()
  }
  if (holdMs < commitDelayMs)
    trial.untested.push({
      subject: 'auto-commit',
      reason: `The test delays the output for at most ${holdMs / 1_000} s, and the program commits less often.`,
      advice: 'Shorten the commit interval for the test.',
    })
  else if (options.check !== null)
    trial.untested.push({
      subject: 'a commit before the database write',
      reason: 'The test delayed only the writes to output topics.',
      advice: 'Run this experiment again with --check and without --output.',
    })
}

/** The brokers cannot hold a database write. Instead, a backlog keeps a record in progress at each commit. */
async function killWithBacklog(trial: Trial, workload: ConsumerWorkload, baseline: Baseline): Promise<void> {
  const isPeriodic = baseline.commitDelayMs - baseline.outputDelayMs > PROMPT_COMMIT_MS
  if (!isPeriodic && !(await commitsInBackground(workload, baseline))) return workload.at('commit', killer(trial))
  trial.note('The program commits periodically or in the background, so the test keeps it busy.')
  for (let kills = 0; kills < KILLS_MAX; kills++) {
    await workload.saturatedAt('commit', killer(trial))
    if (await workload.hasCommittedUnprocessed()) {
      trial.note('The commit covers a record that is not in the output.')
      return
    }
  }
  trial.untested.push({
    subject: 'auto-commit during a slow write',
    reason: `The program commits periodically or in the background. ${KILLS_MAX} kills lost no record, but a fast write can finish before the kill.`,
    advice: `A pass is conclusive only if each record takes 50 ms or more, so test once with a delay before the write. ${adviceFor(trial.traffic.clients.consumer, ({ commit }) => commit)}`,
  })
}

/** A program that waits for its commits cannot outrun the kill, so one kill is conclusive. */
async function commitsInBackground(workload: ConsumerWorkload, { outputDelayMs }: Baseline): Promise<boolean> {
  let respond: () => Promise<void>
  await workload.at('commit', (commit) => {
    respond = () => commit.respond()
    return Promise.resolve()
  })
  const continues = await workload.processesNewRecords(Math.min(2 * outputDelayMs + 1_000, HOLD_MS_MAX))
  // The program needs a backlog before the response lets it send the next commit.
  await workload.feed()
  await respond!()
  return continues
}

function killer(trial: Trial): Fault {
  return async (commit) => {
    trial.noteFault(`Killed the program just after ${commit.description}.`)
    await Promise.all([trial.killProgram(), commit.execute()])
    commit.close()
  }
}
