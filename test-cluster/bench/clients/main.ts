// `npm run bench -- clients [--rounds N] [--large] [WORD…]`: compares the CPU time of both forms of Kavka's client with
// that of other Node.js clients. Values have 100 bytes, or 10,000 with `--large`. A word selects the libraries that
// contain it.
import assert from 'node:assert/strict'
import { parseArgs } from 'node:util'
import { summarize } from '../compare/statistics.ts'
import { LIBRARIES, LOADS, measureClients } from './measure.ts'
import type { Load } from './measure.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '3' }, large: { type: 'boolean', default: false } },
})
const rounds = Number(values.rounds)
assert(Number.isInteger(rounds) && rounds > 0, '--rounds must be a positive integer')
const libraries = LIBRARIES.filter(
  (name) => positionals.length === 0 || positionals.some((word) => name.includes(word)),
)
assert(libraries.length > 0, `No library matches ${positionals.join(', ')}; use ${LIBRARIES.join(', ')}`)

const loads = values.large ? LOADS.large : LOADS.small
const samples = await measureClients(libraries, loads, rounds)
console.log(`CPU seconds per million records: median and range of ${rounds} rounds, Node.js ${process.versions.node}\n`)
printRow(['load', 'records', ...libraries])
printRow(Array.from({ length: libraries.length + 2 }, () => '---'))
for (const load of loads) {
  const { workload, title, records } = load
  const names = workload === 'idle' ? [`${title}, % of a core`, ''] : [title, records.toLocaleString('en-US')]
  printRow([...names, ...libraries.map((library) => cellOf(library, load))])
}

function printRow(cells: readonly string[]): void {
  console.log(`| ${cells.join(' | ')} |`)
}

function cellOf(library: string, load: Load): string {
  const own = samples.filter((sample) => sample.library === library && sample.load === load)
  const { median, min, max } = summarize(own.map(({ cpuUs }) => (load.workload === 'idle' ? cpuUs / 1e4 : cpuUs)))!
  const digits = median < 1 ? 2 : median < 100 ? 1 : 0
  return `${median.toFixed(digits)} (${min.toFixed(digits)}–${max.toFixed(digits)})`
}
