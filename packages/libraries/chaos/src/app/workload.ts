import type { Moment } from './traffic.ts'
import type { Fault } from './trial.ts'
import type { Write } from './write-ledger.ts'

/** How the program behaved without faults. */
export interface Baseline {
  /** Whether it committed the offsets of the processed records. */
  readonly commits: 'all' | 'some' | 'none'
  /** The time from new input to its commit. */
  readonly commitDelayMs: number
  /** The time from new input to its output. */
  readonly outputDelayMs: number
  readonly joinsGroup: boolean
  readonly writes: boolean
  /** For each sink, how many records or lines it writes for one ID. */
  readonly outputsPerId: readonly number[]
  /** For each sink, whether it received every ID. */
  readonly requiredSinks: readonly boolean[]
}

export interface AffectedRecord {
  /** The record's content for a program that only produces. */
  readonly id: string
  /** The record's position in the input topic, and the committed offset of that partition. */
  readonly input: { readonly partition: number; readonly offset: number; readonly committed: number | null } | null
  readonly writes: readonly Write[]
  /** An acknowledged write was lost, but another write with the same ID was kept. */
  readonly isMasked?: boolean
}

export interface Tally {
  readonly records: number
  readonly lost: readonly AffectedRecord[]
  readonly stalled: readonly AffectedRecord[]
  readonly duplicated: readonly AffectedRecord[]
  /** How the program last exited, if it stalled in a crash loop. */
  readonly crash: string | null
}

/** Drives one kind of program through an experiment. A method throws if no verdict is possible. */
export interface Workload {
  /** Runs the program without faults. */
  measure(): Promise<Baseline>
  /** Brings the program to the state in which a fault may hit it. */
  warmUp(): Promise<void>
  /** Keeps the program working until it sends such a request, and then runs `fault`. */
  at(moment: Moment, fault: Fault): Promise<void>
  /** Lets the program recover, and counts the records. */
  finish(): Promise<Tally>
}
