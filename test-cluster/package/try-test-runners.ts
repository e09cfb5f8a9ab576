/**
 * Runs the examples of docs/use/testing-with-kavka.md in their test runners, and a client in another process, all
 * outside the checkout.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pythonWith } from '../compat/python-environment.ts'
import { installIn, userEnvironment } from './installation.ts'
import { addKafkaJavascript } from './kafka-javascript.ts'

/** The nodes run in this program's process, so the program must not block while the client runs. */
const WITH_PYTHON = `
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { startCluster } from 'kavka/testing'
const cluster = await startCluster({ nodes: 3 })
const [python, script] = process.argv.slice(2)
await promisify(execFile)(python, [script, cluster.bootstrap.join(), 'orders', '3'])
await cluster.stop()
`

export function tryTestRunners(folder: string, root: string): void {
  installIn(folder, 'kafkajs', 'jest', 'vitest')
  cpSync(join(root, 'docs/examples/testing'), folder, { recursive: true })
  writeFileSync(join(folder, 'with-python.mjs'), WITH_PYTHON)
  const run = (...args: readonly string[]): void => runNodeIn(folder, args)
  const jest = join(folder, 'node_modules/jest/bin/jest.js')
  run('--no-warnings', '--test', 'five.test.mjs')
  run('--no-warnings', jest, '--silent', 'jest.test.cjs')
  run('--no-warnings', '--experimental-vm-modules', jest, '--silent', 'jest.test.mjs')
  run('--no-warnings', join(folder, 'node_modules/vitest/vitest.mjs'), 'run', 'vitest.test.mjs')
  run('with-python.mjs', pythonWith('kafka-python'), join(root, 'test-cluster/compat/kafka-python/session.py'))
}

/** Needs the examples that `tryTestRunners` has copied. */
export function tryConfluentClient(folder: string, root: string): void {
  addKafkaJavascript(folder, root)
  runNodeIn(folder, ['--no-warnings', '--test', 'confluent.test.mjs'])
}

function runNodeIn(folder: string, args: readonly string[]): void {
  execFileSync(process.execPath, args, {
    cwd: folder,
    env: { ...userEnvironment(folder), CI: 'true' },
    stdio: ['ignore', 'ignore', 'inherit'],
    timeout: 120_000,
  })
}
