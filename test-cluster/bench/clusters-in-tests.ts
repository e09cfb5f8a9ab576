// `npm run bench -- testing [--rounds N]`: measures the cost of `startCluster`. Each round runs in a new process, as
// under a test runner.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { ClusterFigures } from './clusters-in-one-process.ts'

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '7' } } })
const program = join(import.meta.dirname, 'clusters-in-one-process.ts')
const rounds = Array.from({ length: Number(values.rounds) }, () => measured('in-turn')).flat()
const crowd = measured('side-by-side')

console.log(row(['', 'ms', 'CPU ms', 'quickest ms']))
for (const name of new Set(rounds.map((figures) => figures.name))) {
  const all = rounds.filter((figures) => figures.name === name)
  const ms = all.map((figures) => figures.ms)
  console.log(row([name, median(ms), median(all.map(({ cpuMs }) => cpuMs)), Math.min(...ms)].map(shown)))
}
for (const { name, ms, cpuMs, heapMb } of crowd)
  console.log(`${name}: ${shown(ms)} ms, ${shown(cpuMs)} ms of CPU and ${heapMb.toFixed(1)} MB of heap each`)

function measured(how: 'in-turn' | 'side-by-side'): readonly ClusterFigures[] {
  return JSON.parse(
    execFileSync(process.execPath, ['--expose-gc', program, how], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    }),
  ) as ClusterFigures[]
}

function median(figures: readonly number[]): number {
  return figures.toSorted((a, b) => a - b)[Math.floor(figures.length / 2)]!
}

function shown(figure: number | string): string {
  return typeof figure === 'number' ? figure.toFixed(0) : figure
}

function row([name, ...figures]: readonly string[]): string {
  return [name!.padEnd(34), ...figures.map((figure) => figure.padStart(12))].join('')
}
