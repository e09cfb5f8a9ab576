/** The result file and its tables. */
import { describeMachine } from '../compare/machine.ts'
import type { Machine } from '../compare/machine.ts'
import { short } from '../compare/report/compared-rows.ts'
import type { Cost, Timing } from './feature.ts'

export interface FeatureRow extends Timing {
  readonly feature: string
}

export interface FeatureResults {
  readonly commit: string
  readonly machine: Machine
  readonly scale: number
  /** The most cores that other work used while Kavka's brokers were measured. */
  otherCores: number
  readonly rows: FeatureRow[]
  readonly failures: string[]
}

/** Returns undefined if a figure is missing, or too small for its clock. */
function ratio(own: Cost | undefined, other: Cost | undefined, key: keyof Cost): number | undefined {
  return own?.[key] && other?.[key] ? own[key] / other[key] : undefined
}

/** The gap is the worse of the two ratios to the peer. */
function gapOf(row: FeatureRow | undefined): number | undefined {
  const ratios = (['timeUs', 'cpuUs'] as const).flatMap((key) => ratio(row, row?.peer, key) ?? [])
  return ratios.length === 0 ? undefined : Math.max(...ratios)
}

export function gapTable(results: FeatureResults): string {
  const cells = (row: FeatureRow, key: keyof Cost) => [row[key], row.peer?.[key], ratio(row, row.peer, key)]
  return [
    conditions(results),
    'Times are microseconds per operation. The gap is the worse of the two ratios Kavka ÷ peer; lower is better.',
    '',
    ...table(
      ['Feature', 'Job', 'Peer or limit'],
      ['Gap', 'Time', "Peer's time", 'Ratio', 'CPU', "Peer's CPU", 'Ratio'],
      byGap(results.rows, gapOf).map((row) => [
        row.feature,
        row.job,
        row.peer?.name,
        gapOf(row),
        ...cells(row, 'timeUs'),
        ...cells(row, 'cpuUs'),
      ]),
    ),
    ...failures(results),
  ].join('\n')
}

/** Has the rows of both runs, sorted by the gap before. */
export function changeTable(before: FeatureResults, after: FeatureResults): string {
  if (before.scale !== after.scale)
    throw new Error(`Cannot compare results with --scale ${before.scale} and --scale ${after.scale}; repeat one run`)
  const pairs = [...new Map([...before.rows, ...after.rows].map((row) => [row.job, row])).values()].map(
    ({ feature, job }) => ({
      names: [feature, job],
      old: before.rows.find((row) => row.job === job),
      now: after.rows.find((row) => row.job === job),
    }),
  )
  return [
    `Before: ${conditions(before)}`,
    `After: ${conditions(after)}`,
    '',
    ...table(
      ['Feature', 'Job'],
      [
        'Gap before',
        'Gap after',
        'Time before',
        'Time after',
        'After ÷ before',
        'CPU before',
        'CPU after',
        'After ÷ before',
      ],
      byGap(pairs, ({ old }) => gapOf(old)).map(({ names, old, now }) => [
        ...names,
        gapOf(old),
        gapOf(now),
        ...(['timeUs', 'cpuUs'] as const).flatMap((key) => [old?.[key], now?.[key], ratio(now, old, key)]),
      ]),
    ),
    ...failures(after),
  ].join('\n')
}

function byGap<T>(rows: readonly T[], gap: (row: T) => number | undefined): T[] {
  return rows.toSorted((a, b) => (gap(b) ?? 0) - (gap(a) ?? 0))
}

function conditions({ commit, machine, scale, otherCores }: FeatureResults): string {
  return `Commit ${commit}, scale ${scale}, ${describeMachine(machine)}. Other work used up to ${otherCores.toFixed(2)} cores.`
}

function failures(results: FeatureResults): string[] {
  return results.failures.flatMap((failure) => ['', `Failed: ${failure}`])
}

function table(
  names: readonly string[],
  numbers: readonly string[],
  rows: readonly (string | number | undefined)[][],
): string[] {
  const line = (cells: readonly (string | number | undefined)[]): string =>
    `| ${cells.map((cell) => (typeof cell === 'number' ? short(cell) : (cell ?? ''))).join(' | ')} |`
  return [
    line([...names, ...numbers]),
    `|${'---|'.repeat(names.length)}${'--:|'.repeat(numbers.length)}`,
    ...rows.map(line),
  ]
}
