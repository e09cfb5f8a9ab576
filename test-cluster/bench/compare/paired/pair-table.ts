/** The ratios of two builds, each beside the error of the method. */
import type { Measurement } from '../measurement.ts'
import { short } from '../report/compared-rows.ts'
import { resultKey } from '../results-file.ts'
import type { PairedLine } from '../results-file.ts'
import { summarize } from '../statistics.ts'
import type { Summary } from '../statistics.ts'

export interface PairTableOptions {
  /** The side whose ratios to the baseline are shown. */
  readonly side: PairedLine['side']
  /** If true, the table has every figure and both medians, and not only the published ratios. */
  readonly isDetailed: boolean
}

/** Each ratio is the median of the ratios of the rounds. A later result for a round replaces an earlier one. */
export function pairTable(
  measurements: readonly Measurement[],
  lines: readonly PairedLine[],
  { side, isDetailed }: PairTableOptions,
): string {
  const latest = [...new Map(lines.map((line) => [resultKey(line), line])).values()]
  const head = ['', ...(isDetailed ? ['Baseline', 'Kavka'] : []), 'Kavka ÷ baseline', 'Error with equal builds']
  const body = measurements.flatMap(({ name, group, rows, pairRows, paired = [] }) => {
    const of = (wanted: string): PairedLine[] => latest.filter((one) => one.measurement === name && one.side === wanted)
    const own = of(side)
    const cells = Object.entries({ ...rows, ...pairRows }).flatMap(([key, { title, unit }]) => {
      const ratio = isDetailed || paired.includes(key) ? ratioOf(own, key) : null
      if (ratio === null) return []
      const same = ratioOf(of('kavka-released'), key)
      const medians = (['baselineFigures', 'figures'] as const).map((figures) =>
        short(summarize(own.flatMap((line) => line[figures][key] ?? []))!.median),
      )
      const error = same === null ? 'not measured' : `${(100 * Math.abs(same.median - 1)).toFixed(1)}% ${range(same)}`
      return [
        [`${title}, ${unit}`, ...(isDetailed ? medians : []), `${ratio.median.toFixed(2)} ${range(ratio)}`, error],
      ]
    })
    return cells.length === 0 ? [] : [head.with(0, `**${group}**`).fill('', 1), ...cells]
  })
  const rule = head.map((_, index) => (index === 0 ? '---' : '---:'))
  return [head, rule, ...body].map((cells) => `| ${cells.join(' | ')} |`.replaceAll('  ', ' ')).join('\n')
}

function ratioOf(lines: readonly PairedLine[], key: string): Summary | null {
  const ratios = lines.map(({ figures, baselineFigures }) => (figures[key] ?? NaN) / (baselineFigures[key] ?? NaN))
  return summarize(ratios.filter(Number.isFinite))
}

function range({ min, max }: Summary): string {
  return `(${min.toFixed(2)}–${max.toFixed(2)})`
}
