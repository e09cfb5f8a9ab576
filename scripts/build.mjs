// Compiles incrementally with progress output, then bundles the CLI. Arguments select the projects to compile (default:
// all).
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { root } from './toolchain.mjs'

const STATUS = /^\d\d:\d\d:\d\d [AP]M - |^ {4}\* |^\s*$/
const turn = /Building project '(?:packages\/)?(?:features\/|libraries\/)?([^/']+)/

const compiler = spawn(
  process.execPath,
  [join(root, 'node_modules/typescript/bin/tsc'), '-b', '--verbose', ...process.argv.slice(2)],
  { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] },
)
let parts = 0
for await (const line of createInterface({ input: compiler.stdout, crlfDelay: Infinity })) {
  const part = turn.exec(line)?.[1]
  if (part !== undefined) process.stderr.write(parts++ === 0 ? `Compiling ${part}` : ` ${part}`)
  else if (!STATUS.test(line)) process.stdout.write(`${parts > 0 ? '\n' : ''}${line}\n`)
}
if (parts > 0) process.stderr.write('\n')
const code = compiler.exitCode ?? (await new Promise((resolve) => compiler.on('exit', resolve)))
if (code === 0) await import('./bundle.mjs')
else process.exitCode = code ?? 1
