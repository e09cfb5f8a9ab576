import type { Stall } from '../checkers/availability.ts'
import type { CheckResult } from '../checkers/checker.ts'
import type { History } from '../history/operation.ts'
import type { Outcome } from '../outcome.ts'
import type { FaultRecord } from './fault-record.ts'

export interface ChaosResult {
  readonly seed: number
  readonly startedMs: number
  readonly endedMs: number
  readonly history: History
  readonly faults: readonly FaultRecord[]
  /** The pauses of writes while no fault was active. */
  readonly stalls: readonly Stall[]
  readonly results: readonly CheckResult[]
  /** The reasons why the run is incomplete. They are no evidence against the cluster. */
  readonly obstacles: readonly string[]
  /** False if a partition could not be read to its end, so that more records may be lost than were found. */
  readonly isReadBack: boolean
  /** The errors that clients encountered, with counts by name. */
  readonly errors: ReadonlyMap<string, number>
}

/** A violation counts even if the run is incomplete. */
export function outcomeOf({ results, obstacles }: ChaosResult): Outcome {
  if (results.some(({ count }) => count > 0)) return 'violated'
  return obstacles.length > 0 ? 'inconclusive' : 'passed'
}
