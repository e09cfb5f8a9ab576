import { formatAsSeconds } from '@kavka/kernel'
import { longestUnavailability } from '../checkers/availability.ts'
import type { ChaosResult } from '../run/chaos-result.ts'
import type { FaultRecord } from '../run/fault-record.ts'
import { changesWithin, leadershipChanges } from './leadership-timeline.ts'
import { verdictOf } from './verdict.ts'

/** Formats all findings and timings of a run. The summary is at the end. */
export function detailsText(result: ChaosResult, skipped: readonly string[]): string {
  return [
    ...faultLines(result),
    '',
    'Longest time without an acknowledged write (of the worst partition, for each fault):',
    ...distributionLines(result),
    '',
    'From healing until every replica was in sync:',
    ...recoveryLines(result, ({ inSyncMs }) => inSyncMs),
    '',
    'From healing until clients had written to every partition:',
    ...recoveryLines(result, ({ recoveredMs }) => recoveredMs),
    '',
    ...skipped.map((line) => `did not run: ${line}`),
    ...errorLines(result),
    '',
    ...checkLines(result),
    '',
    ...summaryLines(result),
  ].join('\n')
}

/** `min …, p50 …, p90 …, p99 …, max … ms` */
function distributionOf(values: readonly number[]): string {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (share: number): string =>
    (sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? 0).toFixed(0)
  return `min ${at(0)}, p50 ${at(0.5)}, p90 ${at(0.9)}, p99 ${at(0.99)}, max ${at(1)} ms`
}

function faultLines({ faults, history, startedMs }: ChaosResult): string[] {
  const changes = leadershipChanges(history)
  return [
    'Timeline:',
    ...faults.map((fault, index) => {
      const gap = longestUnavailability(history, { fromMs: fault.fromMs, toMs: fault.recoveredMs })
      const { leaders, shrinks } = changesWithin(changes, fault.fromMs, fault.recoveredMs)
      return [
        `${String(index + 1).padStart(4)} ${formatAsSeconds(fault.fromMs - startedMs).padStart(8)}  ${fault.nemesis.padEnd(17)} for ${formatAsSeconds(fault.healedMs - fault.fromMs)}`,
        `recovered ${formatAsSeconds(fault.recoveredMs - fault.healedMs)} after healing`,
        `longest gap ${(gap?.gapMs ?? 0).toFixed(0)} ms`,
        `${leaders} leader changes`,
        `${shrinks} ISR shrinks`,
        fault.description,
      ].join(', ')
    }),
  ]
}

function distributionLines({ faults, history }: ChaosResult): string[] {
  const byNemesis = Map.groupBy(faults, ({ nemesis }) => nemesis)
  return [...byNemesis].map(([nemesis, ofNemesis]) => {
    const gaps = ofNemesis.map(
      ({ fromMs, recoveredMs }) => longestUnavailability(history, { fromMs, toMs: recoveredMs })?.gapMs ?? 0,
    )
    const brokenMs = ofNemesis.reduce((sum, { fromMs, recoveredMs }) => sum + recoveredMs - fromMs, 0)
    return `  ${nemesis.padEnd(18)} ${String(gaps.length).padStart(3)} times, ${formatAsSeconds(brokenMs).padStart(7)} in all: ${distributionOf(gaps)}`
  })
}

function recoveryLines({ faults }: ChaosResult, endOf: (fault: FaultRecord) => number): string[] {
  const byNemesis = Map.groupBy(faults, ({ nemesis }) => nemesis)
  return [...byNemesis].map(
    ([nemesis, ofNemesis]) =>
      `  ${nemesis.padEnd(18)} ${String(ofNemesis.length).padStart(3)} times: ${distributionOf(ofNemesis.map((fault) => endOf(fault) - fault.healedMs))}`,
  )
}

function errorLines({ errors }: ChaosResult): string[] {
  const named = [...errors].sort((a, b) => b[1] - a[1]).map(([error, count]) => `${error} ${count}`)
  return named.length === 0 ? [] : [`client errors: ${named.join(', ')}`]
}

function checkLines({ results }: ChaosResult): string[] {
  const passed = results.filter(({ count }) => count === 0).map(({ checker }) => checker)
  const failed = results.filter(({ count }) => count > 0)
  return [
    `checks passed: ${passed.join(', ')}`,
    ...failed.flatMap(({ checker, count, messages }) => [
      `VIOLATED ${checker} (${count}):`,
      ...messages.map((message) => `  ${message}`),
    ]),
  ]
}

function summaryLines(result: ChaosResult): string[] {
  const { results, faults, seed, obstacles } = result
  const { records, durationMs, outcome } = verdictOf(result)
  const found = (name: string): number | string =>
    results.find(({ checker }) => checker === name)?.count ?? 'not checked'
  const verdicts = {
    passed: 'no violations',
    violated: 'GUARANTEES VIOLATED, see above',
    inconclusive: 'could not judge',
  }
  return [
    ...obstacles,
    `SEED=${seed}, ${formatAsSeconds(durationMs)} under load, ${faults.length} faults injected: ${countsOf(faults)}`,
    `records: ${records.acknowledged} acknowledged, ${records.unknown} unknown, ${records.rejected} refused`,
    `lost ${records.lost ?? 'unknown'}, duplicated ${records.duplicated}, reordered ${records.reordered}, ` +
      `inconsistent offsets ${found('inconsistent-offsets')}, lost committed offsets ${found('K-OFFSET')}, replicas that differ or are corrupt ${found('K-DISK')}`,
    `VERDICT: ${verdicts[outcome]}`,
  ]
}

/** Counts the faults of each nemesis, including overlapping ones. */
function countsOf(faults: ChaosResult['faults']): string {
  const counts = new Map<string, number>()
  for (const name of faults.flatMap(({ names }) => names)) counts.set(name, (counts.get(name) ?? 0) + 1)
  return [...counts]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([name, count]) => `${name} ${count}`)
    .join(', ')
}
