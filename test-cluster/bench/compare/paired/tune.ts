/** `--tune`: first pairs the baseline with itself, which shows the error of the method, and then with this checkout. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { baselineCommand } from '../clusters/kavka-side.ts'
import { effectiveSizes } from '../compare-options.ts'
import type { CompareOptions } from '../compare-options.ts'
import { pairTable } from './pair-table.ts'
import type { Pair } from './pair-table.ts'
import { runPair } from './run-pair.ts'

export async function tune(options: CompareOptions): Promise<void> {
  const { measurements, rounds, baseline, cpuProfiles, directory } = options
  const names = measurements.map(({ name }) => name)
  const task = { names, rounds, sizes: effectiveSizes(options.sizes, null), baseline, cpuProfiles }
  // Otherwise both sides would build the release at the same time.
  baselineCommand(baseline)
  mkdirSync(directory, { recursive: true })
  const path = join(directory, 'calibration.json')
  if (!options.resume || !existsSync(path)) {
    const same = await runPair(['kavka-released', 'kavka-released'], { ...task, cpuProfiles: undefined })
    writeFileSync(path, JSON.stringify(same))
    console.log(`The baseline against itself:\n\n${pairTable(measurements, same, same)}\n`)
  }
  const calibration = JSON.parse(readFileSync(path, 'utf8')) as Pair
  const table = pairTable(measurements, await runPair(['kavka-released', 'kavka'], task), calibration)
  writeFileSync(join(directory, 'pairs.md'), `${table}\n`)
  console.log(`This checkout against the baseline:\n\n${table}`)
}
