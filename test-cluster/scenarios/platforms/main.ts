/**
 * Packs Kavka, installs the package for each platform, and runs `checks/` with that platform's Node.js.
 *
 *   --only NAME,…    native, oldest-node, musl, arm64 or full-flush (default: all on Linux x64, otherwise native)
 *   --package FILE   tests this tarball instead of the checkout
 *
 * All platforms but `native` need Debian on x64. As root, the scenario installs the Debian packages that are missing.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { freePorts } from '@kavka/testkit'
import { userEnvironment } from '../../package/installation.ts'
import { repository } from '../../support/process/released-build.ts'
import { npm, npmPack } from './downloads.ts'
import { platforms } from './platforms.ts'
import type { Runtime } from './platforms.ts'

const RUN_MS_MAX = 20 * 60_000

const { values } = parseArgs({ options: { only: { type: 'string' }, package: { type: 'string' } } })
const available = process.platform === 'linux' && process.arch === 'x64' ? Object.keys(platforms) : ['native']
const names = values.only?.split(',') ?? available
const unknown = names.find((name) => !available.includes(name))
if (unknown !== undefined) {
  console.error(`Unknown platform "${unknown}". This host can run: ${available.join(', ')}`)
  process.exit(2)
}

// The space is deliberate: many home directories on Windows and macOS have one.
const home = mkdtempSync(join(tmpdir(), 'kavka platforms-'))
const tarball = values.package === undefined ? npmPack(repository, home) : resolve(values.package)
const failed: string[] = []
for (const name of names) {
  console.log(`── ${name}`)
  try {
    const runtime = platforms[name]!()
    const directory = join(home, name)
    mkdirSync(join(directory, 'tmp'), { recursive: true })
    npm(directory, 'install', '--ignore-scripts', '--prefix', directory, ...(runtime.npmOptions ?? []), tarball)
    cpSync(join(import.meta.dirname, 'checks'), directory, { recursive: true })
    await runChecks(runtime, directory)
  } catch (error) {
    failed.push(name)
    console.log(`FAILED: ${name}: ${(error as Error).message}`)
  }
}
console.log(`${names.length - failed.length} of ${names.length} platforms passed`)
if (failed.length === 0) rmSync(home, { recursive: true, force: true, maxRetries: 5 })
else console.log(`The logs and data of ${failed.join(', ')} are in ${home}`)
process.exitCode = failed.length === 0 ? 0 : 1

async function runChecks({ command, environment, isEmulated }: Runtime, directory: string): Promise<void> {
  const options = ['--ports', (await freePorts(9)).join(), ...(isEmulated ? ['--emulated'] : [])]
  const child = spawn(command[0]!, [...command.slice(1), 'main.mjs', ...options], {
    cwd: directory,
    env: { ...userEnvironment(directory), TMPDIR: join(directory, 'tmp'), NODE_OPTIONS: '', ...environment },
    stdio: ['ignore', 'inherit', 'inherit'],
    timeout: RUN_MS_MAX,
  })
  await once(child, 'exit')
  if (child.exitCode !== 0) throw new Error(`The checks ended with ${child.signalCode ?? `code ${child.exitCode}`}`)
}
