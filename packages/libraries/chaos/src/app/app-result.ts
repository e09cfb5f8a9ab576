import type { Outcome } from '../outcome.ts'
import type { Finding } from './findings.ts'
import type { TrialEvent, Untested } from './trial.ts'

export interface ExperimentResult {
  readonly name: string
  readonly outcome: Outcome | 'skipped'
  /** Why the experiment was skipped or is inconclusive. */
  readonly reason: string | null
  readonly fault: string | null
  readonly records: number
  readonly findings: readonly Finding[]
  /** Empty unless the experiment passed. */
  readonly untested: readonly Untested[]
  readonly repeat: string | null
  readonly durationMs: number
  readonly timeline: readonly TrialEvent[]
  readonly logFile: string | null
  readonly lastLines: readonly string[]
}

export interface AppResult {
  readonly outcome: Outcome
  readonly headline: string
  readonly experiments: readonly ExperimentResult[]
}
