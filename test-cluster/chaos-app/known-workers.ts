/** Programs whose verdict is known: each is correct, or has exactly one bug. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { AppResult } from '@kavka/chaos'
import { phpExtension } from '../compat/examples/languages.ts'
import { pythonWith } from '../compat/python-environment.ts'
import { kavkaCommand } from '../support/process/node-process.ts'

export interface KnownWorker {
  readonly name: string
  /** Installs the client if necessary. */
  readonly command: () => readonly string[]
  readonly flags: readonly string[]
  /** The experiment that must find the bug, and the cause that it must name. */
  readonly bug: readonly [experiment: string, cause: string] | null
}

const file = (name: string): string => fileURLToPath(new URL(`workers/${name}`, import.meta.url))
const PROGRAMS = {
  example: () => [process.execPath, file('../../../docs/examples/order-service/worker.mjs')],
  kafkajs: () => [process.execPath, file('worker.mjs')],
  client: () => [process.execPath, file('client-worker.mjs')],
  producer: () => [process.execPath, file('producer.mjs')],
  python: () => [pythonWith('confluent-kafka'), file('worker.py')],
  sqlite: () => [pythonWith('confluent-kafka'), file('sqlite-worker.py')],
  php: () => ['php', '-d', `extension=${phpExtension()}`, file('worker.php')],
}
const TOPICS = ['--input', 'orders', '--output', 'invoices']
const CHECK = ['--input', 'orders', '--check', 'cat invoices.txt']
const QUERY = "import sqlite3; [print(id) for id, in sqlite3.connect('shop.db').execute('select id from invoices')]"
const SQLITE = ['--input', 'orders', '--check', `python3 -S -c "${QUERY}"`]

function worker(program: keyof typeof PROGRAMS, variant: string, bug: KnownWorker['bug'], flags = TOPICS): KnownWorker {
  return { name: `${program}/${variant}`, command: () => [...PROGRAMS[program](), variant], flags, bug }
}

function example(page: string, heading: string, flags: readonly string[]): KnownWorker {
  const command = () => [process.execPath, file('manual-example.mjs'), page, heading]
  return { name: `manual/${heading}`, command, flags, bug: null }
}

export const KNOWN_WORKERS: readonly KnownWorker[] = [
  worker('example', 'correct', null),
  example('typescript-client', 'Produce', ['--exactly-once']),
  example('typescript-client', 'Consume', CHECK),
  example('typescript-client', 'Use transactions', [...TOPICS, '--exactly-once']),
  example('typescript-client', 'Consume from a queue', CHECK),
  example('stream-processing', 'Count words', ['--input', 'lines', '--output', 'word-counts', '--exactly-once']),
  worker('kafkajs', 'correct', null),
  worker('kafkajs', 'commits-first', ['kill-after-commit', 'early-commit']),
  worker('kafkajs', 'acks-1', ['isolate-leader', 'weak-acks']),
  worker('kafkajs', 'ignores-errors', ['drop-request', 'ignored-write-error']),
  worker('kafkajs', 'hangs', ['drop-response', 'no-progress']),
  worker('kafkajs', 'file', null, CHECK),
  worker('kafkajs', 'file-commits-first', ['kill-after-commit', 'early-commit'], CHECK),
  worker('kafkajs', 'file-auto-commit', ['kill-after-commit', 'early-commit'], CHECK),
  worker('kafkajs', 'file-stores-offsets', null, [...CHECK, '--exactly-once']),
  worker('client', 'correct', null),
  worker('client', 'transactional', null, [...TOPICS, '--exactly-once']),
  worker('producer', 'correct', null, ['--exactly-once']),
  worker('producer', 'acks-1', ['isolate-leader', 'weak-acks'], []),
  worker('producer', 'not-idempotent', ['drop-response', 'producer-retry'], ['--exactly-once']),
  worker('python', 'correct', null),
  worker('python', 'transactional', null, [...TOPICS, '--exactly-once']),
  worker('python', 'auto-commit', ['kill-after-commit', 'early-commit']),
  worker('python', 'acks-1', ['isolate-leader', 'weak-acks']),
  worker('python', 'random-group', ['kill-before-commit', 'new-group']),
  worker('sqlite', 'correct', null, SQLITE),
  worker('sqlite', 'auto-commit', ['kill-after-commit', 'early-commit'], SQLITE),
  worker('sqlite', 'seeks', null, SQLITE),
  worker('sqlite', 'seeks-with-auto-commit', null, SQLITE),
  worker('php', 'correct', null),
  worker('php', 'no-flush', ['kill-after-commit', 'early-commit']),
  worker('php', 'acks-0', ['kill-leader', 'weak-acks']),
  worker('php', 'no-validation', ['malformed-record', 'poison-record']),
]

/** Runs `kavka chaos app` in a temporary directory. By default, a buggy worker gets only the experiment for its bug. */
export async function judgeWorker(
  { command, flags, bug }: KnownWorker,
  experiments = bug?.[0] ?? 'all',
): Promise<AppResult & { readonly exitCode: number | null }> {
  const args = [kavkaCommand, 'chaos', 'app', '--json', '--experiment', experiments, ...flags, '--', ...command()]
  const cwd = mkdtempSync(join(tmpdir(), 'kavka-chaos-app-'))
  try {
    return await new Promise((resolve, reject) => {
      const child = execFile(process.execPath, args, { cwd }, (error, stdout) => {
        if (stdout === '') reject(error ?? new Error('kavka chaos app printed no result'))
        else resolve({ ...(JSON.parse(stdout) as AppResult), exitCode: child.exitCode })
      })
    })
  } finally {
    rmSync(cwd, { recursive: true, force: true })
  }
}

/** Returns the experiment and the cause of each finding that fails the run. */
export function failuresOf({ experiments }: AppResult): string[][] {
  return experiments.flatMap(({ name, findings }) =>
    findings.filter(({ fails }) => fails).map(({ cause }) => [name, cause]),
  )
}
