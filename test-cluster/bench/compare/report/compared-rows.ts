/** The aggregated results for one table row. */
import { allSides } from '../clusters/compared-cluster.ts'
import type { Side } from '../clusters/compared-cluster.ts'
import { syncedKey } from '../measurement.ts'
import type { Measurement, Row } from '../measurement.ts'
import type { MeasuredLine } from '../results-file.ts'
import { ratioOf, summarize } from '../statistics.ts'
import type { ByRound, Ratio, Summary } from '../statistics.ts'

export interface ComparedRow {
  readonly group: string
  readonly row: Row
  readonly summaries: Readonly<Partial<Record<Side, Summary>>>
  /** Kavka ÷ Kafka. */
  readonly ratio: Ratio | null
  /** Kafka with `flush.messages=1`. */
  readonly synced: Summary | null
  /** Kavka ÷ Kafka with `flush.messages=1`. */
  readonly syncedRatio: Ratio | null
  /** Kavka ÷ the baseline. */
  readonly releaseRatio: Ratio | null
  readonly goal: Goal | null
}

/** A row's target and whether it is met. */
export interface Goal {
  readonly text: string
  readonly reached: boolean
}

/**
 * Returns the rows that have at least one value, in measurement order. A later result for the same round and side
 * replaces an earlier one.
 */
export function comparedRows(measurements: readonly Measurement[], lines: readonly MeasuredLine[]): ComparedRow[] {
  return measurements.flatMap((measurement) => {
    const own = lines.filter((line) => line.measurement === measurement.name)
    return own.length === 0
      ? []
      : Object.entries(measurement.rows).map(([key, row]) => comparedRow(measurement, row, key, own))
  })
}

function comparedRow(measurement: Measurement, row: Row, key: string, lines: readonly MeasuredLine[]): ComparedRow {
  const values = (side: Side, figure = key): ByRound =>
    new Map(
      lines
        .filter((line) => line.side === side && line.figures[figure] !== undefined)
        .map(({ round, figures }) => [round, figures[figure]!]),
    )
  const summaries = Object.fromEntries(
    allSides.flatMap((side) => {
      const summary = summarize([...values(side).values()])
      return summary === null ? [] : [[side, summary]]
    }),
  ) as ComparedRow['summaries']
  const ratio = ratioOf(values('kafka'), values('kavka'))
  const releaseRatio = ratioOf(values('kavka-released'), values('kavka'))
  const goal = goalOf(row, ratio, summaries.kavka)
  const syncedValues = values('kafka', syncedKey(key))
  const synced = summarize([...syncedValues.values()])
  const syncedRatio = ratioOf(syncedValues, values('kavka'))
  return { group: measurement.group, row, summaries, ratio, synced, syncedRatio, releaseRatio, goal }
}

function goalOf(row: Row, ratio: Ratio | null, kavka: Summary | undefined): Goal | null {
  if (row.kavkaMax !== undefined)
    return kavka === undefined ? null : { text: `≤ ${row.kavkaMax} ${row.unit}`, reached: kavka.median <= row.kavkaMax }
  return ratioGoal(row, ratio)
}

function ratioGoal({ better, target }: Row, ratio: Ratio | null): Goal | null {
  if (target === undefined || ratio === null) return null
  if (better === 'higher') return { text: `≥ ${target}×`, reached: ratio.ofMedians >= target }
  return { text: `≤ ${Number(target.toFixed(3))}×`, reached: ratio.ofMedians <= target }
}

/** The rounds disagree on which side is ahead. */
export function isTie(ratio: Ratio | null): boolean {
  const range = ratio?.ofRounds ?? null
  return range !== null && range.min <= 1 && range.max >= 1
}

export function ratioText(ratio: Ratio | null): string {
  return ratio === null ? '' : isTie(ratio) ? 'tie' : short(ratio.ofMedians)
}

/**
 * Returns the factor by which Kavka is better than Kafka. Above 1 is always better, whether the metric should be high
 * or low.
 */
export function timesBetter({ row, ratio }: ComparedRow): number | null {
  if (ratio === null) return null
  return row.better === 'higher' ? ratio.ofMedians : 1 / ratio.ofMedians
}

/** Formats a number with about three significant digits, and without decimals from 100 up. */
export function short(value: number): string {
  if (Math.abs(value) >= 1000) return Math.round(value).toLocaleString('en-US')
  return value >= 100
    ? value.toFixed(0)
    : value >= 10
      ? value.toFixed(1)
      : value >= 0.1 || value === 0
        ? value.toFixed(2)
        : value.toPrecision(2)
}
