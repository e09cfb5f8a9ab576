import { FAULT_COLUMNS, faultRows, headlineOf } from './verdict.ts'
import type { Verdict } from './verdict.ts'
import { mainFailureOf } from './violation-fixes.ts'

const FAULTS_MAX = 8
const VIOLATIONS_MAX = 3

/** The verdict on one screen. The HTML report has the rest. */
export function verdictText(verdict: Verdict): string {
  const { records, violations, obstacles, outcome } = verdict
  const main = mainFailureOf(violations)
  return [
    ...faultLines(verdict),
    ...violations
      .slice(0, VIOLATIONS_MAX)
      .flatMap(({ checker, count, description, messages }) => [
        `VIOLATED ${checker} (${count}): ${description}`,
        `  ${messages[0]}`,
      ]),
    ...(violations.length > VIOLATIONS_MAX ? [`The report lists all ${violations.length} failed checks.`] : []),
    ...(main === null ? [] : [`Fix for ${main.violation.checker}: ${main.fix}`]),
    // The headline of an inconclusive run has the first obstacle.
    ...obstacles.slice(outcome === 'inconclusive' ? 1 : 0, 2),
    `Records: ${records.acknowledged} acknowledged, ${records.lost ?? 'an unknown number'} lost, ${records.duplicated} duplicated, ${records.reordered} reordered`,
    `VERDICT: ${headlineOf(verdict)}`,
  ].join('\n')
}

function faultLines(verdict: Verdict): string[] {
  const count = verdict.faults.length + verdict.stalls.length
  if (count === 0) return []
  const rows = [FAULT_COLUMNS.map((head) => head.toUpperCase()), ...faultRows(verdict, FAULTS_MAX)]
  const widths = FAULT_COLUMNS.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)))
  return [
    ...rows.map((row) =>
      row.map((cell, column) => (column === 0 ? cell.padEnd(widths[0]!) : cell.padStart(widths[column]!))).join('  '),
    ),
    ...(count > FAULTS_MAX ? [`These are the longest pauses. The report lists all ${count}.`] : []),
    '',
  ]
}
