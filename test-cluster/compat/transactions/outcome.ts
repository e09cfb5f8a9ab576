import { fileURLToPath } from 'node:url'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { same, succeeded } from '../check.ts'
import { pythonWith } from '../python-environment.ts'

/** The records visible to read_committed consumers; see outcome.py. */
export interface Outcome {
  readonly values: readonly string[]
  readonly open: readonly number[]
  readonly unread: readonly string[]
}

export async function outcome(...args: readonly string[]): Promise<Outcome> {
  return JSON.parse(await runPython('outcome.py', ...args)) as Outcome
}

export function expectOnce({ values, open, unread }: Outcome, expected: readonly string[], who: string): void {
  const seen = new Set(values)
  const missing = expected.filter((value) => !seen.has(value))
  const known = new Set(expected)
  const strange = values.filter((value) => !known.has(value))
  const what = `${who}: missing, repeated, aborted records, open transactions, uncommitted offsets`
  same([missing, values.length - seen.size, strange, open, unread], [[], 0, [], [], []], what)
}

export async function runPython(script: string, ...args: readonly string[]): Promise<string> {
  return succeeded(await runCommand(pythonWith('confluent-kafka'), pythonArguments(script, args)))
}

export function pythonArguments(script: string, args: readonly string[]): string[] {
  return ['-X', 'faulthandler', fileURLToPath(new URL(script, import.meta.url)), ...args]
}
