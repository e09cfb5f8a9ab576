/** The comparison as Markdown. */
import { allSides, sideTitles } from '../clusters/compared-cluster.ts'
import { describeMachine } from '../machine.ts'
import type { Measurement } from '../measurement.ts'
import { pairTable } from '../paired/pair-table.ts'
import type { FailedLine, MeasuredLine, ResultLine, RunLine } from '../results-file.ts'
import { resultKey } from '../results-file.ts'
import type { Ratio, Summary } from '../statistics.ts'
import { comparedRows, isTie, ratioText, short, timesBetter } from './compared-rows.ts'
import type { ComparedRow } from './compared-rows.ts'

/** Renders the test conditions, the table and the missed targets. */
export function comparisonMarkdown(measurements: readonly Measurement[], lines: readonly ResultLine[]): string {
  const measured = lines.filter((line): line is MeasuredLine => line.kind === 'measured')
  const rows = comparedRows(measurements, measured)
  const columns = columnsOf(rows)
  const hasGoals = rows.some(({ goal }) => goal !== null)
  const titles = [...columns.map(({ title }) => title), ...(hasGoals ? ['Goal'] : []), 'Rounds']
  return [
    ...conditions(lines),
    '',
    ...summary(rows),
    '',
    `| | ${titles.join(' | ')} |`,
    `|---|${titles.map((title) => (title === 'Goal' ? '---' : '---:')).join('|')}|`,
    ...rows.flatMap((row, index) => [
      ...(rows[index - 1]?.group === row.group ? [] : [`| **${row.group}** |${' |'.repeat(titles.length)}`]),
      tableRow(row, columns, hasGoals),
    ]),
    ...failures(lines),
    ...pairs(measurements, lines),
  ].join('\n')
}

function pairs(measurements: readonly Measurement[], lines: readonly ResultLine[]): string[] {
  const paired = lines.filter((line) => line.kind === 'paired')
  if (paired.length === 0) return []
  return [
    '',
    'The next table compares Kavka with the baseline in pairs. Each ratio is the median of the rounds, followed by their range. The error is the deviation of that median from 1 with the baseline on both sides.',
    '',
    pairTable(measurements, paired, { side: 'kavka', isDetailed: false }),
  ]
}

function conditions(lines: readonly ResultLine[]): string[] {
  const measured = lines.filter((line) => line.kind === 'measured' || line.kind === 'paired')
  const runs = lines.filter((line): line is RunLine => line.kind === 'run')
  const days = [...new Set(lines.map(({ at }) => at.slice(0, 10)))].sort()
  const machines = [...new Set(runs.map(({ machine }) => describeMachine(machine)))]
  const commits = [...new Set(runs.map(({ commit }) => commit))]
  const otherCores = Math.max(
    ...new Map(measured.map((line) => [line.kind + resultKey(line), line.otherCores])).values(),
  )
  const { seconds, recoveryMegabytes } = runs[0]!.sizes
  const hasRecovery = measured.some(({ measurement }) => measurement === 'recovery')
  const recovery = hasRecovery ? ` The recovered node holds ${short(recoveryMegabytes)} MB.` : ''
  return [
    `Measured on ${days.join(' and ')} with ${machines.join('; ')}. The figures apply to Kavka at commit ${commits.join(' and ')}.`,
    'Three nodes and the load generator share one host. Topics have replication factor 3, min.insync.replicas=2 and 12 partitions unless a row says otherwise.',
    ...new Set(runs.flatMap(({ baseline }) => (baseline === undefined ? [] : `The baseline is commit ${baseline}.`))),
    ...new Set(runs.flatMap(({ limitedDisk }) => limitedDisk ?? [])),
    `Records have 1 KiB, and each load lasts ${seconds} s unless a row says otherwise.${recovery} Kafka runs with the flags of its start script (G1, 1 GiB heap).`,
    `Each value is a median, followed by the minimum and maximum. Each ratio compares the medians, followed by the range of the per-round ratios. A ratio whose range includes 1 is a tie. Other work used at most ${otherCores.toFixed(2)} cores during a measurement.`,
  ]
}

function summary(rows: readonly ComparedRow[]): string[] {
  const goals = rows.flatMap(({ goal }) => (goal === null ? [] : [goal]))
  const behind = rows.filter((row) => (timesBetter(row) ?? 1) < 1 && !isTie(row.ratio))
  const reached =
    goals.length === 0 ? '' : `**${goals.filter((goal) => goal.reached).length} of ${goals.length} goals are met.** `
  const compared = rows.filter((row) => timesBetter(row) !== null).length
  if (compared === 0) return [`${reached}No row compares Kavka with Kafka.`]
  if (behind.length === 0) return [`${reached}Kavka is not behind Kafka in any row.`]
  return [`${reached}Kavka is behind Kafka in ${behind.length} of ${compared} rows:`, '', ...behind.map(behindText)]
}

function behindText(row: ComparedRow): string {
  return `- ${row.group}: ${row.row.title} (${row.row.unit}, ${short(row.ratio!.ofMedians)}×)`
}

interface Column {
  readonly title: string
  readonly cell: (row: ComparedRow) => string
}

function columnsOf(rows: readonly ComparedRow[]): Column[] {
  const sides = allSides.filter((side) => rows.some(({ summaries }) => summaries[side] !== undefined))
  const hasSynced = rows.some(({ synced }) => synced !== null)
  const figures = (title: string, pick: (row: ComparedRow) => Summary | null | undefined): Column => ({
    title,
    cell(row) {
      const picked = pick(row)
      return picked ? spread(picked) : ''
    },
  })
  const ratios = (title: string, key: 'ratio' | 'syncedRatio' | 'releaseRatio'): Column => ({
    title,
    cell: (row) => withRange(row[key]),
  })
  return [
    ...sides.flatMap((side) => [
      figures(sideTitles[side], ({ summaries }) => summaries[side]),
      ...(side === 'kafka' && hasSynced ? [figures('Kafka with flush.messages=1', ({ synced }) => synced)] : []),
    ]),
    ...(sides.includes('kafka') ? [ratios('Kavka ÷ Kafka', 'ratio')] : []),
    ...(hasSynced ? [ratios('Kavka ÷ Kafka with flush.messages=1', 'syncedRatio')] : []),
    ...(sides.includes('kavka-released') ? [ratios('Kavka ÷ baseline', 'releaseRatio')] : []),
  ]
}

function tableRow(compared: ComparedRow, columns: readonly Column[], hasGoals: boolean): string {
  const { row, summaries, goal } = compared
  const cells = columns.map(({ cell }) => cell(compared))
  const runs = [...new Set(Object.values(summaries).map(({ count }) => count))].join('/')
  const goalText = goal === null ? '' : `${goal.text} ${goal.reached ? '✓' : '✗'}`
  return `| ${row.title}, ${row.unit} | ${[...cells, ...(hasGoals ? [goalText] : []), runs].join(' | ')} |`
}

function withRange(ratio: Ratio | null): string {
  const range = ratio?.ofRounds ?? null
  return `${ratioText(ratio)}${range === null ? '' : ` (${short(range.min)}–${short(range.max)})`}`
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
