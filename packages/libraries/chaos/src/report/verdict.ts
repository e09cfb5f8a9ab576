/** The summary of a run, which the terminal, `--json` and the HTML report all show. */
import { formatAsSeconds } from '@kavka/kernel'
import { counted } from '@kavka/operations'
import { historyCheckers } from '../checkers/all-checkers.ts'
import { longestReadPauseMs, longestUnavailability } from '../checkers/availability.ts'
import type { CheckResult } from '../checkers/checker.ts'
import { operations } from '../history/operation.ts'
import type { Outcome } from '../outcome.ts'
import { outcomeOf } from '../run/chaos-result.ts'
import type { ChaosResult } from '../run/chaos-result.ts'

export interface FaultSummary {
  readonly fault: string
  readonly description: string
  readonly atMs: number
  readonly durationMs: number
  readonly writePauseMs: number
  readonly readPauseMs: number
  /** From the end of the fault until all replicas are in sync. Null if the cluster did not recover. */
  readonly recoveryMs: number | null
}

export interface Verdict {
  readonly outcome: Outcome
  readonly seed: number
  readonly durationMs: number
  /** `lost` is null if no loss was found but some records could not be read back. */
  readonly records: Readonly<Record<'acknowledged' | 'unknown' | 'rejected' | 'duplicated' | 'reordered', number>> & {
    readonly lost: number | null
  }
  readonly faults: readonly FaultSummary[]
  /** The pauses of writes while no fault was active. */
  readonly stalls: readonly Pick<FaultSummary, 'atMs' | 'writePauseMs' | 'readPauseMs'>[]
  readonly violations: readonly (CheckResult & { readonly description: string })[]
  readonly passedChecks: readonly string[]
  readonly obstacles: readonly string[]
}

const OTHER_CHECKS: Readonly<Record<string, string>> = {
  'K-AVAIL': 'writes or consumers stalled for too long',
  'K-CLEAN': 'a node crashed or logged an internal error',
  'K-SUMS': 'the balances of the transactional transfers do not add up',
  'K-TORN': 'a transaction was applied in part',
  'K-EOS': 'a record was not processed exactly once',
  'K-ABORTED': 'a read_committed consumer received a record that was aborted or lost',
  'K-TXN-READ-BLOCK': 'a hanging transaction blocks read_committed consumers',
}

export function verdictOf(result: ChaosResult): Verdict {
  const { history, results, startedMs, endedMs, seed, obstacles } = result
  const sends = operations(history, 'send')
  const sent = (outcome: string): number =>
    sends.reduce((sum, send) => sum + (send.outcome === outcome ? send.values.length : 0), 0)
  // The checkers of one kind find the same records, so a sum would count them twice.
  const found = (...names: readonly string[]): number =>
    Math.max(0, ...results.filter(({ checker }) => names.includes(checker)).map(({ count }) => count))
  const lost = found('unseen', 'lost-write')
  return {
    outcome: outcomeOf(result),
    seed,
    durationMs: Math.round(endedMs - startedMs),
    records: {
      acknowledged: sent('ok'),
      unknown: sent('info'),
      rejected: sent('fail'),
      lost: lost > 0 || result.isReadBack ? lost : null,
      duplicated: found('duplicate'),
      reordered: found('nonmonotonic-send', 'K-LIN'),
    },
    faults: result.faults.map(
      ({ nemesis, description, fromMs, healedMs, inSyncMs, recoveredMs: toMs, isRecovered }) => ({
        fault: nemesis,
        description,
        atMs: Math.round(fromMs - startedMs),
        durationMs: Math.round(healedMs - fromMs),
        writePauseMs: Math.round(longestUnavailability(history, { fromMs, toMs })?.gapMs ?? 0),
        readPauseMs: Math.round(longestReadPauseMs(history, { fromMs, toMs })),
        recoveryMs: isRecovered ? Math.round(inSyncMs - healedMs) : null,
      }),
    ),
    stalls: result.stalls.map((stall) => ({
      atMs: Math.round(stall.fromMs - startedMs),
      writePauseMs: Math.round(stall.toMs - stall.fromMs),
      readPauseMs: Math.round(longestReadPauseMs(history, stall)),
    })),
    violations: results
      .filter(({ count }) => count > 0)
      .map((one) => ({
        ...one,
        description:
          historyCheckers.find(({ name }) => name === one.checker)?.finds ?? OTHER_CHECKS[one.checker] ?? one.checker,
      })),
    passedChecks: results.filter(({ count }) => count === 0).map(({ checker }) => checker),
    obstacles,
  }
}

export function headlineOf({
  outcome,
  records,
  violations,
  passedChecks,
  faults,
  durationMs,
  obstacles,
}: Verdict): string {
  if (outcome === 'inconclusive') return `could not judge. ${obstacles[0]}`
  if (outcome === 'passed')
    return `passed. ${passedChecks.length} checks found no violation in ${(durationMs / 1000).toFixed(0)} s with ${counted(faults.length, 'fault')}.`
  const loss = records.lost ? `The cluster lost ${counted(records.lost, 'acknowledged record')}. ` : ''
  return `GUARANTEES VIOLATED. ${loss}${counted(violations.length, 'check')} failed.`
}

export const FAULT_COLUMNS = ['Fault', 'At', 'Lasted', 'Writes paused', 'Reads paused', 'Recovery']

/** Returns the rows of the faults and stalls in order of time. `rowsMax` keeps those with the longest pauses. */
export function faultRows({ faults, stalls }: Verdict, rowsMax = Infinity): string[][] {
  return [
    ...faults.map((fault, index) => ({ ...fault, row: faultRow(fault, index) })),
    ...stalls.map((stall) => ({ ...stall, row: stallRow(stall) })),
  ]
    .toSorted((a, b) => b.writePauseMs - a.writePauseMs)
    .slice(0, rowsMax)
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ row }) => row)
}

function stallRow({ atMs, writePauseMs, readPauseMs }: Verdict['stalls'][number]): string[] {
  return ['stall without a fault', formatAsSeconds(atMs), '-', ...[writePauseMs, readPauseMs].map(formatAsSeconds), '-']
}

function faultRow(
  { fault, description, atMs, durationMs, writePauseMs, readPauseMs, recoveryMs }: FaultSummary,
  index: number,
): string[] {
  // An observed fault lasts until the cluster has recovered.
  const recovery = recoveryMs === null ? 'no' : fault === 'observed' ? 'yes' : formatAsSeconds(recoveryMs)
  return [
    `${index + 1}. ${description}`,
    ...[atMs, durationMs, writePauseMs, readPauseMs].map(formatAsSeconds),
    recovery,
  ]
}
