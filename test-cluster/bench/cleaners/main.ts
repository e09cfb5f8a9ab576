// `npm run bench -- cleaners [--megabytes N] [--rounds N]`: runs Kafka's and Kavka's log cleaners alternately on
// copies of the same log, each on a dedicated core.
import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { kafkaClasspath, loggingFlag } from '../../support/apache-kafka/kafka-tools.ts'
import { summarize } from '../compare/statistics.ts'

/** Only the last log is measured. The earlier ones warm up the JIT compiler. */
const LOGS = 4
const { values } = parseArgs({
  options: { megabytes: { type: 'string', default: '400' }, rounds: { type: 'string', default: '3' } },
})
const ownCleaner = fileURLToPath(new URL('../../../packages/storage/bench/cleaning.mjs', import.meta.url))
const kafkaCleaner = fileURLToPath(new URL('KafkaCleaner.java', import.meta.url))

interface Cleaned {
  readonly megabytesPerSecond: number
  readonly megabytesPerCpuSecond: number
}

const sides = {
  'Apache Kafka': (directories: readonly string[], megabytes: number): Cleaned => {
    const flags = ['-Xms1g', '-Xmx1g', '-XX:+UseG1GC', loggingFlag, '-cp', kafkaClasspath()]
    const [seconds, cpuSeconds] = lastLine(
      onOneCore('java', [...flags, kafkaCleaner, ...directories.map((directory) => join(directory, 'bench-0'))]),
    )
      .split(' ')
      .map(Number)
    return { megabytesPerSecond: megabytes / seconds!, megabytesPerCpuSecond: megabytes / cpuSeconds! }
  },
  Kavka: (directories: readonly string[]): Cleaned => {
    const line = lastLine(onOneCore(process.execPath, [ownCleaner], { LOGS: directories.join(',') }))
    const [, wall, cpu] = /, (\d+) MB\/s; .*, (\d+) MB\/CPU s/.exec(line)!
    return { megabytesPerSecond: Number(wall), megabytesPerCpuSecond: Number(cpu) }
  },
}

const folder = mkdtempSync(join(tmpdir(), 'kavka-cleaners-'))
try {
  for (const recordBytes of [100, 1024]) {
    const environment = { ...process.env, KEEP: '1', RECORD_BYTES: String(recordBytes) }
    const written = execFileSync(process.execPath, [ownCleaner, values.megabytes, folder], {
      env: environment,
      encoding: 'utf8',
    }).split('\n')[0]!
    const measured = new Map<string, Cleaned[]>(Object.keys(sides).map((side) => [side, []]))
    for (let round = 0; round < Number(values.rounds); round++) {
      const order = Object.entries(sides)
      for (const [side, clean] of round % 2 === 0 ? order : order.toReversed())
        measured.get(side)!.push(onCopies(written, clean))
    }
    console.log(`records of ${recordBytes} bytes`)
    console.table(Object.fromEntries(Array.from(measured, ([side, rounds]) => [side, medians(rounds)])))
    rmSync(written, { recursive: true })
  }
} finally {
  rmSync(folder, { recursive: true, force: true })
}

function onCopies(written: string, clean: (directories: readonly string[], megabytes: number) => Cleaned): Cleaned {
  const copies = Array.from({ length: LOGS }, (_, index) => `${written}-${index}`)
  for (const copy of copies) cpSync(written, copy, { recursive: true })
  try {
    return clean(copies, Number(values.megabytes))
  } finally {
    for (const copy of copies) rmSync(copy, { recursive: true, force: true })
  }
}

function onOneCore(command: string, args: readonly string[], environment: NodeJS.ProcessEnv = {}): string {
  return execFileSync('taskset', ['--cpu-list', '0', command, ...args], {
    env: { ...process.env, ...environment },
    encoding: 'utf8',
  })
}

function lastLine(output: string): string {
  return output.trim().split('\n').at(-1)!
}

function medians(rounds: readonly Cleaned[]): Record<string, number> {
  const median = (figure: keyof Cleaned) => Math.round(summarize(rounds.map((cleaned) => cleaned[figure]))!.median)
  return { 'MB a second': median('megabytesPerSecond'), 'MB a CPU second': median('megabytesPerCpuSecond') }
}
