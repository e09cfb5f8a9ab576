import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { chmodSync, copyFileSync, mkdirSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Verdict } from '@kavka/chaos'

const NOBODY = 65_534

/** Runs one fault as an ordinary user, with nothing but Node.js on the PATH. */
export function tryChaos(folder: string): void {
  const home = join(folder, 'chaos')
  mkdirSync(home)
  chmodSync(home, 0o777)
  chmodSync(dirname(folder), 0o755)
  // The user may be unable to read the checkout that contains Node.js.
  copyFileSync(process.execPath, join(home, 'node'))
  const output = execFileSync(
    join(folder, 'node_modules/.bin/kavka'),
    ['chaos', '--faults', 'kill', '--duration', '1s', '--seed', '1', '--json'],
    {
      cwd: home,
      env: { PATH: home, HOME: home, TMPDIR: home },
      encoding: 'utf8',
      stdio: 'pipe',
      timeout: 120_000,
      ...(process.getuid?.() === 0 && { uid: NOBODY, gid: NOBODY }),
    },
  )
  const { outcome, records, faults, report } = JSON.parse(output) as Verdict & { report: string }
  assert.deepEqual([outcome, records.lost, faults.length], ['passed', 0, 1])
  assert.ok(records.acknowledged > 0)
  assert.match(readFileSync(join(home, report), 'utf8'), /Verdict: passed[^]*<svg/)
  assert.deepEqual(
    readdirSync(home).filter((name) => name.startsWith('kavka-')),
    ['kavka-chaos-report'],
  )
}
