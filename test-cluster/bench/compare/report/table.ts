/** The comparison as Markdown. */
import { allSides, sideTitles } from '../clusters/compared-cluster.ts'
import type { Side } from '../clusters/compared-cluster.ts'
import { describeMachine } from '../machine.ts'
import type { Measurement } from '../measurement.ts'
import type { FailedLine, MeasuredLine, ResultLine, RunLine } from '../results-file.ts'
import { resultKey } from '../results-file.ts'
import type { Summary } from '../statistics.ts'
import { comparedRows, short, timesBetter } from './compared-rows.ts'
import type { ComparedRow } from './compared-rows.ts'

/** A ratio between this value and 1 is too close to 1 to report that Kavka is worse than Kafka. */
const BEHIND_FROM = 0.97

/** Renders the test conditions, the table and the missed targets. */
export function comparisonMarkdown(measurements: readonly Measurement[], lines: readonly ResultLine[]): string {
  const measured = lines.filter((line): line is MeasuredLine => line.kind === 'measured')
  const rows = comparedRows(measurements, measured)
  const sides = allSides.filter((side) => rows.some(({ summaries }) => summaries[side] !== undefined))
  const hasGoals = rows.some(({ goal }) => goal !== null)
  const titles = [...sides.map((side) => sideTitles[side]), 'Kavka ÷ Kafka', ...(hasGoals ? ['Goal'] : []), 'Rounds']
  return [
    ...conditions(lines, measured),
    '',
    ...summary(rows),
    '',
    `| | ${titles.join(' | ')} |`,
    `|---|${titles.map((title) => (title === 'Goal' ? '---' : '---:')).join('|')}|`,
    ...rows.flatMap((row, index) => [
      ...(rows[index - 1]?.group === row.group ? [] : [`| **${row.group}** |${' |'.repeat(titles.length)}`]),
      tableRow(row, sides, hasGoals),
    ]),
    ...failures(lines),
  ].join('\n')
}

function conditions(lines: readonly ResultLine[], measured: readonly MeasuredLine[]): string[] {
  const runs = lines.filter((line): line is RunLine => line.kind === 'run')
  const days = [...new Set(lines.map(({ at }) => at.slice(0, 10)))].sort()
  const machines = [...new Set(runs.map(({ machine }) => describeMachine(machine)))]
  const commits = [...new Set(runs.map(({ commit }) => commit))]
  const loads = measured.map(({ load }) => load)
  const { megabytes, warmMegabytes, seconds, recoveryMegabytes } = runs[0]!.sizes
  const has = (name: RegExp): boolean => measured.some(({ measurement }) => name.test(measurement))
  const recovery = has(/^recovery$/) ? ` The recovered node holds ${short(recoveryMegabytes)} MB.` : ''
  const roundRobin = has(/^limited-\d/) ? `, or ${3 * seconds} s with round robin` : ''
  return [
    `Measured on ${days.join(' and ')} with ${machines.join('; ')}. The figures apply to Kavka at commit ${commits.join(' and ')}.`,
    'Three nodes and the load generator share one host. Topics have replication factor 3, min.insync.replicas=2 and 12 partitions unless a row says otherwise.',
    ...new Set(runs.flatMap(({ baseline }) => (baseline === undefined ? [] : `The baseline is commit ${baseline}.`))),
    ...new Set(runs.flatMap(({ limitedDisk }) => limitedDisk ?? [])),
    `Each produce measurement writes ${short(megabytes)} MB, after a warm-up in steps of ${short(warmMegabytes)} MB. Each fixed-rate measurement lasts ${seconds} s${roundRobin}.${recovery} Kafka runs with the flags of its start script (G1, 1 GiB heap).`,
    `Each value is a median, followed by the minimum and maximum. Each ratio compares the medians, followed by the range of the per-round ratios. The load average before a cluster started was ${short(Math.min(...loads))} to ${short(Math.max(...loads))}.`,
  ]
}

function summary(rows: readonly ComparedRow[]): string[] {
  const goals = rows.flatMap(({ goal }) => (goal === null ? [] : [goal]))
  const behind = rows.filter((row) => (timesBetter(row) ?? 1) < BEHIND_FROM)
  const reached =
    goals.length === 0 ? '' : `**${goals.filter((goal) => goal.reached).length} of ${goals.length} goals are met.** `
  if (rows.every((row) => timesBetter(row) === null)) return [`${reached}No row compares Kavka with Kafka.`]
  if (behind.length === 0) return [`${reached}Kavka is not behind Kafka in any row.`]
  return [`${reached}Kavka is behind Kafka in ${behind.length} of ${rows.length} rows:`, '', ...behind.map(behindText)]
}

function behindText(row: ComparedRow): string {
  return `- ${row.group}: ${row.row.title} (${row.row.unit}, ${short(row.ratio!.ofMedians)}×)`
}

function tableRow({ row, summaries, ratio, goal }: ComparedRow, sides: readonly Side[], hasGoals: boolean): string {
  const cells = sides.map((side) => (summaries[side] === undefined ? '' : spread(summaries[side])))
  const ratioText =
    ratio === null
      ? ''
      : `${short(ratio.ofMedians)}${ratio.ofRounds === null ? '' : ` (${short(ratio.ofRounds.min)}–${short(ratio.ofRounds.max)})`}`
  const runs = [...new Set(Object.values(summaries).map(({ count }) => count))].join('/')
  const goalText = goal === null ? '' : `${goal.text} ${goal.reached ? '✓' : '✗'}`
  return `| ${row.title}, ${row.unit} | ${[...cells, ratioText, ...(hasGoals ? [goalText] : []), runs].join(' | ')} |`
}

function spread({ median, min, max, count }: Summary): string {
  return count === 1 ? short(median) : `${short(median)} (${short(min)}–${short(max)})`
}

/** Lists the measurements that failed and did not succeed later. */
function failures(lines: readonly ResultLine[]): string[] {
  const measured = new Set(lines.filter((line): line is MeasuredLine => line.kind === 'measured').map(resultKey))
  const failed = lines
    .filter((line): line is FailedLine => line.kind === 'failed')
    .filter((line) => !measured.has(resultKey(line)))
  const counted = new Map<string, number>()
  for (const { side, measurement } of failed) {
    const key = `${measurement} on ${sideTitles[side]}`
    counted.set(key, (counted.get(key) ?? 0) + 1)
  }
  return counted.size === 0
    ? []
    : ['', `Failed: ${[...counted].map(([what, times]) => `${what} (${times}×)`).join(', ')}.`]
}
