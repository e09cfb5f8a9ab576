// Installs dependencies from the lockfile and prints a dot every two seconds. Runs on the system Node.js.
//
// npm puts the pinned Node.js first on the PATH of every script, including the install scripts of other packages. It is
// therefore installed before they run, and is taken off the PATH if it does not work on this host.
import { spawn } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { noUsableNodeError, versionError, whyNodeCannotRun } from '../packages/kavka/bin/suitable-node.cjs'
import { pinnedNode, root } from './toolchain.mjs'

process.stderr.write('Installing dependencies (once, takes about a minute) ')
const signsOfLife = setInterval(() => process.stderr.write('.'), 2_000)
const problem = (await npm('ci --ignore-scripts')) ?? (await installPinnedNode()) ?? (await runInstallScripts())
clearInterval(signsOfLife)
process.stderr.write('\n')
if (problem !== null) {
  // Without npm's stamp, the next run installs again.
  remove('.package-lock.json')
  console.error(problem)
  process.exitCode = 1
}

async function installPinnedNode() {
  const npmError = await npm('rebuild node')
  const reason = whyNodeCannotRun(pinnedNode)
  if (reason === null) return null
  for (const name of ['node', 'node.cmd', 'node.ps1']) remove(`.bin/${name}`)
  return versionError === null ? null : `${npmError ?? ''}${noUsableNodeError(pinnedNode, reason)}`
}

function runInstallScripts() {
  const { allowScripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const names = Object.keys(allowScripts).filter((name) => allowScripts[name] && name !== 'node')
  return npm(`rebuild ${names.join(' ')}`)
}

function remove(path) {
  rmSync(join(root, 'node_modules', path), { force: true })
}

/** Resolves to null, or to the error output if npm fails. On Windows, only a shell can run npm. */
function npm(command) {
  const child = spawn(`npm ${command} --no-audit --no-fund --no-progress --loglevel=error`, {
    stdio: ['inherit', 'ignore', 'pipe'],
    shell: true,
    env: { ...process.env, KAVKA_BUILDS_LATER: '1' },
  })
  let errors = ''
  child.stderr.on('data', (chunk) => (errors += chunk))
  return new Promise((resolve) =>
    child.on('close', (code) => resolve(code === 0 ? null : `npm ${command} failed:\n${errors}`)),
  )
}
