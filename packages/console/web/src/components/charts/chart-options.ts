import type uPlot from 'uplot'
import { formatClock } from '../../format/times.ts'

/** A canvas cannot use the theme's tokens. These colors have enough contrast on both themes. */
export const COLORS = { blue: '#5478f0', teal: '#16a394', amber: '#d98e0b' } as const
const AXIS = { stroke: '#7d8698', font: '11px Inter, system-ui, sans-serif', ticks: { show: false } }
const POWERS_OF_TWO = Array.from({ length: 50 }, (_, power) => 2 ** power)

export interface Series {
  readonly label: string
  readonly color: string
  readonly values: readonly (number | null)[]
}

export interface ChartStyle {
  readonly series: readonly Series[]
  readonly format: (value: number) => string
  /** Places the ticks at round values of KiB and MiB. */
  readonly isBytes?: boolean
  readonly height?: number
}

/** Omits a label that the right edge would cut. */
function timeLabel(plot: uPlot, ms: number): string {
  const roomPx = plot.bbox.width / devicePixelRatio - plot.valToPos(ms, 'x')
  return roomPx < 18 ? '' : formatClock(ms)
}

export function chartOptions(
  { series, format, isBytes = false, height = 170 }: ChartStyle,
  width: number,
): uPlot.Options {
  // Without a cursor, the legend shows the latest value.
  const legendValue = (plot: uPlot, value: number | null, index: number, cursor: number | null) => {
    const shown = cursor === null ? plot.data[index]?.at(-1) : value
    return shown === null || shown === undefined ? '–' : index === 0 ? formatClock(shown) : format(shown)
  }
  return {
    width,
    height,
    ms: 1,
    padding: [8, 8, 0, 0],
    cursor: { y: false, drag: { x: false, y: false }, sync: { key: 'time' } },
    legend: { markers: { width: 0, fill: (_plot, index) => series[index - 1]?.color ?? 'transparent' } },
    scales: { y: { range: (_plot, _min, max) => [0, Math.max(4, (max ?? 0) * 1.15)] } },
    axes: [
      {
        ...AXIS,
        size: 26,
        space: 90,
        grid: { show: false },
        values: (plot, ticks) => ticks.map((ms) => timeLabel(plot, ms)),
      },
      {
        ...AXIS,
        size: isBytes ? 72 : 64,
        space: 24,
        ...(isBytes && { incrs: POWERS_OF_TWO }),
        grid: { stroke: '#7d869826', width: 1 },
        values: (_plot, ticks) => ticks.map(format),
      },
    ],
    series: [
      { label: 'Time', value: legendValue },
      ...series.map(({ label, color }) => ({
        label,
        stroke: color,
        fill: `${color}1c`,
        width: 1.75,
        points: { show: false },
        value: legendValue,
      })),
    ],
  }
}
