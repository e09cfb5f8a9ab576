import type { FaultWindow } from '../checkers/checker.ts'
import type { Reach } from '../nemeses/nemesis.ts'

/** A completed fault, with the times of injection, healing and recovery. */
export interface FaultRecord {
  /** The name under which the fault is counted. */
  readonly nemesis: string
  /** The names of the nemeses involved. */
  readonly names: readonly string[]
  readonly reach: Reach
  readonly description: string
  /** If false, the times of the steps that did not happen are the time at which the run gave up. */
  readonly isRecovered: boolean
  readonly fromMs: number
  readonly healedMs: number
  /** When every replica was in sync again. */
  readonly inSyncMs: number
  /** The time by which clients had also written to every partition again, and all nodes were ready. */
  readonly recoveredMs: number
}

/** The period in which a fault can affect clients. */
export function windowOf({ fromMs, recoveredMs, isRecovered }: FaultRecord): FaultWindow {
  return { fromMs, toMs: isRecovered ? recoveredMs : Infinity }
}
