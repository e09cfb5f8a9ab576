/** `--tune`: first pairs the baseline with itself, which shows the error of the method, and then with this checkout. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { effectiveSizes } from '../compare-options.ts'
import type { CompareOptions } from '../compare-options.ts'
import type { PairedLine } from '../results-file.ts'
import { pairTable } from './pair-table.ts'
import { runPair } from './run-pair.ts'

export async function tune(options: CompareOptions): Promise<void> {
  const { measurements, rounds, baseline, cpuProfiles, directory } = options
  const names = measurements.map(({ name }) => name)
  const task = { names, rounds, done: [], sizes: effectiveSizes(options.sizes, null), baseline, cpuProfiles }
  mkdirSync(directory, { recursive: true })
  const path = join(directory, 'equal-builds.json')
  const lines = options.resume && existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as PairedLine[]) : []
  const tableOf = (side: PairedLine['side']): string => pairTable(measurements, lines, { side, isDetailed: true })
  if (lines.length === 0) {
    await runPair('kavka-released', { ...task, cpuProfiles: undefined }, (line) => lines.push(line))
    writeFileSync(path, JSON.stringify(lines))
    console.log(`The baseline against itself:\n\n${tableOf('kavka-released')}\n`)
  }
  await runPair('kavka', task, (line) => lines.push(line))
  const table = tableOf('kavka')
  writeFileSync(join(directory, 'pairs.md'), `${table}\n`)
  console.log(`This checkout against the baseline:\n\n${table}`)
}
