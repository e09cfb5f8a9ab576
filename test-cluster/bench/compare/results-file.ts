/** Stores results as JSON Lines during the run, so that they survive an early exit. */
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, statSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import type { Side } from './clusters/compared-cluster.ts'
import type { Machine } from './machine.ts'
import type { Figures, Sizes } from './measurement.ts'

/** The test conditions, written at the start of every run. */
export interface RunLine {
  readonly kind: 'run'
  readonly at: string
  readonly machine: Machine
  readonly sizes: Sizes
  /** The Kavka commit that was measured. */
  readonly commit: string
  /** The commit of `kavka-released`, if that side ran. */
  readonly baseline?: string
  /** The measurements that the run was to repeat in pairs. */
  readonly pairs?: readonly PairedMeasurement[]
  /** A description of the limited disk, or the reason why its rows were skipped. */
  readonly limitedDisk?: string
}

export interface MeasuredLine {
  readonly kind: 'measured'
  readonly at: string
  readonly round: number
  readonly side: Side
  readonly measurement: string
  readonly figures: Figures
  readonly seconds: number
  /** The cores that other work used during the measurement. */
  readonly otherCores: number
}

export interface PairedMeasurement {
  readonly measurement: string
  /** The side that runs beside the baseline. The baseline beside itself shows the error of the method. */
  readonly side: 'kavka' | 'kavka-released'
}

/** One round of two clusters that were loaded at the same time. */
export interface PairedLine extends PairedMeasurement, Omit<MeasuredLine, 'kind' | 'side'> {
  readonly kind: 'paired'
  readonly baselineFigures: Figures
}

export interface FailedLine {
  readonly kind: 'failed'
  readonly at: string
  readonly round: number
  readonly side: Side
  readonly measurement: string
  readonly error: string
}

export type ResultLine = RunLine | MeasuredLine | PairedLine | FailedLine

const FILE = 'results.jsonl'

/** The file of one comparison. */
export class ResultsFile {
  readonly path: string

  constructor(directory: string) {
    mkdirSync(directory, { recursive: true })
    this.path = join(directory, FILE)
    this.#dropTornLine()
  }

  /** Archives the previous results file under a name that is based on its modification time. */
  archivePrevious(): void {
    if (!existsSync(this.path)) return
    const endedAt = statSync(this.path).mtime.toISOString().replaceAll(/[:.]/g, '-')
    renameSync(this.path, this.path.replace(/\.jsonl$/, `-${endedAt}.jsonl`))
  }

  append(line: ResultLine): void {
    appendFileSync(this.path, `${JSON.stringify(line)}\n`)
  }

  read(): ResultLine[] {
    return existsSync(this.path) ? parseResults(readFileSync(this.path, 'utf8')) : []
  }

  /** A crash may have left a partial line, which must be removed before appending. */
  #dropTornLine(): void {
    if (!existsSync(this.path)) return
    const bytes = readFileSync(this.path)
    truncateSync(this.path, bytes.lastIndexOf('\n') + 1)
  }
}

/** Throws on a corrupt line, so that rounds are never lost silently. */
export function parseResults(text: string): ResultLine[] {
  return text.split('\n').flatMap((line, index) => {
    if (line === '') return []
    try {
      return [JSON.parse(line) as ResultLine]
    } catch (error) {
      throw new Error(`line ${index + 1} of the results is corrupt`, { cause: error })
    }
  })
}

/** Returns the key that identifies one measurement of one side in one round. */
export function resultKey({ round, side, measurement }: Pick<MeasuredLine, 'round' | 'side' | 'measurement'>): string {
  return `${round} ${side} ${measurement}`
}
