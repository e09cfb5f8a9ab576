/** The ratios of two builds, each beside the error of the method. */
import type { Figures, Measurement } from '../measurement.ts'
import { summarize } from '../statistics.ts'
import type { Summary } from '../statistics.ts'

interface Measured {
  readonly round: number
  readonly measurement: string
  readonly figures: Figures
}

/** The results of two sides that ran at the same time. The first is the baseline. */
export type Pair = readonly [readonly Measured[], readonly Measured[]]

/** `calibration` has the same build on both sides. Each ratio is the median of the ratios of the rounds. */
export function pairTable(measurements: readonly Measurement[], pair: Pair, calibration: Pair): string {
  const lines = measurements.flatMap(({ name, rows }) =>
    Object.keys(pair[0].find(({ measurement }) => measurement === name)?.figures ?? {}).flatMap((key) => {
      const ratio = ratioOf(pair, name, key)
      if (ratio === null) return []
      const same = ratioOf(calibration, name, key)
      const error = same === null ? 'unknown' : `${(100 * Math.abs(same.median - 1)).toFixed(1)}%`
      const medians = pair.map((side) =>
        Number(summarize([...byRound(side, name, key).values()])!.median.toPrecision(3)),
      )
      const range = `${ratio.min.toFixed(2)} to ${ratio.max.toFixed(2)}`
      return [[name, rows[key]?.title ?? key, ...medians, ratio.median.toFixed(2), range, error]]
    }),
  )
  const head = ['measurement', 'figure', 'baseline', 'this build', 'ratio', 'rounds', 'error with equal builds']
  return [head, head.map(() => '---'), ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n')
}

function ratioOf([first, second]: Pair, name: string, key: string): Summary | null {
  const others = byRound(second, name, key)
  return summarize(
    [...byRound(first, name, key)].flatMap(([round, value]) => {
      const other = others.get(round)
      return other === undefined || value === 0 ? [] : other / value
    }),
  )
}

function byRound(side: readonly Measured[], name: string, key: string): Map<number, number> {
  const own = side.filter(({ measurement, figures }) => measurement === name && key in figures)
  return new Map(own.map(({ round, figures }) => [round, figures[key]!]))
}
