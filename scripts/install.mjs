// Installs dependencies from the lockfile and prints a dot every two seconds.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { installStamp } from './toolchain.mjs'

process.stderr.write('Installing dependencies (once, takes about a minute) ')
const signsOfLife = setInterval(() => process.stderr.write('.'), 2_000)
// On Windows, only a shell can run npm.
const npm = spawn('npm ci --include=dev --no-audit --no-fund --no-progress --loglevel=error', {
  stdio: ['inherit', 'ignore', 'pipe'],
  shell: true,
  env: { ...process.env, KAVKA_BUILDS_LATER: '1' },
})
const [errors, [code]] = await Promise.all([text(npm.stderr), once(npm, 'close')])
clearInterval(signsOfLife)
process.stderr.write('\n')
if (code !== 0) {
  // Without the stamp, the next run installs again.
  rmSync(installStamp, { force: true })
  console.error(`npm ci failed:\n${errors}`)
  process.exitCode = 1
}
