/** Searches the output topics and the output of `--check` for record IDs. */
import { ProcessTree } from './process-tree.ts'
import type { Trial } from './trial.ts'
import type { Baseline } from './workload.ts'
import { contentOf } from './write-ledger.ts'
import type { Write } from './write-ledger.ts'

/** For each sink, the number of records or lines that contain each ID. */
export type Sightings = readonly ReadonlyMap<string, number>[]

export async function readSinks(trial: Trial, idPattern: RegExp): Promise<Sightings> {
  const { outputs, check } = trial.options
  const sinks = await Promise.all(outputs.map(async (topic) => (await trial.cluster.records(topic)).map(contentOf)))
  if (check !== null) sinks.push(await checkLines(trial, check))
  return sinks.map((texts) => {
    const counts = new Map<string, number>()
    for (const text of texts) for (const id of new Set(text.match(idPattern))) counts.set(id, (counts.get(id) ?? 0) + 1)
    return counts
  })
}

/** Uses the median, so that neither a duplicate nor an unfinished record sets the expected count. */
export function expectedOutputs(
  ids: readonly string[],
  sightings: Sightings,
): Pick<Baseline, 'outputsPerId' | 'requiredSinks'> {
  const sorted = sightings.map((counts) => ids.flatMap((id) => counts.get(id) ?? []).sort((a, b) => a - b))
  return {
    outputsPerId: sorted.map((counts) => counts[Math.floor(counts.length / 2)] ?? 1),
    requiredSinks: sorted.map((counts) => counts.length === ids.length),
  }
}

/** The ID must be in all required sinks, or in another one, such as a dead-letter queue. */
export function isProcessed(id: string, sightings: Sightings, required: readonly boolean[]): boolean {
  if (sightings.some((counts, sink) => !required[sink] && counts.has(id))) return true
  return required.includes(true) && sightings.every((counts, sink) => !required[sink] || counts.has(id))
}

/**
 * Returns the processed IDs that have fewer records in an output topic than acknowledged writes. A fault that loses a
 * write may also fail the next commit, and the redelivery then hides the loss by chance.
 */
export function maskedLosses(
  ids: readonly string[],
  acknowledged: readonly Pick<Write, 'topic' | 'content'>[],
  outputs: readonly string[],
  sightings: Sightings,
): string[] {
  return ids.filter((id) => {
    const writes = acknowledged.filter(({ content }) => content.includes(id))
    const isShort = (output: string, sink: number): boolean =>
      writes.filter(({ topic }) => topic === output).length > (sightings[sink]!.get(id) ?? 0)
    return sightings.some((counts) => counts.has(id)) && outputs.some(isShort)
  })
}

/** Retries a failed command, because the program may not have created its table yet, or may hold a lock. */
async function checkLines(trial: Trial, command: string): Promise<string[]> {
  let stdout = ''
  let failure = ''
  const hasSucceeded = await trial.until(async () => {
    const check = new ProcessTree(command, [], {
      shell: true,
      env: trial.environment,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    let stderr = ''
    let isClosed = false
    stdout = ''
    check.child.stdout!.on('data', (chunk: Buffer) => (stdout += chunk.toString('latin1')))
    check.child.stderr!.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
    check.child.on('close', () => (isClosed = true))
    try {
      await trial.until(() => isClosed)
    } finally {
      check.signal('SIGKILL')
    }
    failure = isClosed ? `${check.exit}. ${stderr.trim().slice(-500)}` : `did not finish within ${trial.timeoutText}.`
    return isClosed && !check.hasFailed
  })
  if (!hasSucceeded) throw new Error(`The --check command ${failure}`.trim())
  return stdout.split('\n')
}
