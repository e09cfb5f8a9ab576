/** Every entry point reports an older Node.js in one line, before it loads code that needs a newer one. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

const MESSAGE = 'Kavka needs Node.js 26 or newer, but this is 24.9.0. Upgrade Node.js.'
const PRETEND = "data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '24.9.0' })"

function runAsOldNode(...args: string[]) {
  const options = { cwd: join(__dirname, '../..'), encoding: 'utf8', timeout: 60_000 } as const
  return spawnSync(process.execPath, ['--import', PRETEND, ...args], options)
}

test.each([
  'packages/kavka/bin/kavka.cjs',
  'packages/kavka/bin/kafka/kafka-topics.cjs',
  'scripts/start.mjs',
  'scripts/ensure-installed.mjs',
])('%s exits with one line', (script) => {
  expect(runAsOldNode(script, '--help')).toMatchObject({ status: 1, stdout: '', stderr: `${MESSAGE}\n` })
})

test.each(['kavka', 'kavka/client', 'kavka/streams', 'kavka/testing'])('loading %s throws', (name) => {
  const script = `try { require('${name}') } catch (error) { console.log(error.message) }`
  expect(runAsOldNode('--eval', script).stdout).toBe(`${MESSAGE}\n`)
})
