/** The verdict of an application test, as text and as a page. */
import { formatAsSeconds, visibleLine } from '@kavka/kernel'
import { faultColor } from '../report/colors.ts'
import { escapeHtml, htmlFinding, htmlPage, htmlTable } from '../report/html-page.ts'
import type { AppResult, ExperimentResult } from './app-result.ts'
import type { Finding } from './findings.ts'

type Facts = Readonly<Record<string, string>>

const HEAD = ['EXPERIMENT', 'RESULT', 'RECORDS', 'LOST', 'STALLED', 'DUPLICATED', 'TIME']
const SUMMARY_IDS_MAX = 4
const DETAIL_IDS_MAX = 1_000

export function appText(
  { experiments, headline }: AppResult,
  table: (head: string[], rows: string[][]) => string,
): string {
  const hasFailure = experiments.some(({ outcome }) => outcome === 'violated')
  const explained = new Set<string>()
  const skipped = experiments.filter(({ outcome }) => outcome === 'skipped')
  const blocks = [skipped.map(({ name, reason }) => `${name}: ${reason}`)]
  for (const result of experiments) {
    if (result.outcome === 'inconclusive') blocks.push([`${result.name}: ${result.reason}`, ...outputLines(result)])
    for (const finding of result.findings) {
      // To fit a screen, the text explains each cause once, and tolerated duplicates give way to failures.
      if (explained.has(finding.cause) || (hasFailure && !finding.fails)) continue
      explained.add(finding.cause)
      blocks.push([
        `${result.name}: ${finding.summary}`,
        ...factLines(factsOf(finding, result)),
        ...(finding.kind === 'stalled' ? outputLines(result) : []),
      ])
    }
  }
  for (const { name, untested } of experiments)
    for (const { subject, reason, advice } of untested)
      blocks.push([`${name} could not test ${subject}.`, ...factLines({ Reason: reason, Advice: advice })])
  const paragraphs = [...blocks, [headline]].filter(({ length }) => length > 0)
  return [
    table(HEAD, experiments.map(rowOf)),
    ...paragraphs.map((lines) => `${lines.map(visibleLine).join('\n')}\n`),
  ].join('\n')
}

export function appPage({ outcome, headline, experiments }: AppResult, dateMs: number): string {
  const body = [
    ...experiments.flatMap((result) => findingsHtml(result, true)),
    ...experiments.flatMap(untestedHtml),
    '<h2>Experiments</h2>',
    htmlTable(
      HEAD.map((head) => head[0] + head.slice(1).toLowerCase()),
      experiments.map(rowOf),
    ),
    ...experiments.flatMap(sectionOf),
  ].join('\n')
  return htmlPage({ title: 'Application chaos test', dateMs, outcome, headline, body })
}

function findingsHtml(result: ExperimentResult, fails: boolean): string[] {
  // The page gets shared, and the command line may contain a password.
  const repeat = `the same command with --experiment ${result.name}`
  return result.findings
    .filter((one) => one.fails === fails)
    .map((one) => boxOf(`${result.name}: ${one.summary}`, factsOf(one, { ...result, repeat })))
}

function untestedHtml({ name, outcome, reason, untested }: ExperimentResult): string[] {
  if (outcome === 'inconclusive') return [boxOf(`${name} did not complete.`, { Reason: reason! })]
  return untested.map((one) =>
    boxOf(`${name} could not test ${one.subject}.`, { Reason: one.reason, Advice: one.advice }),
  )
}

function boxOf(heading: string, facts: Facts): string {
  return htmlFinding(
    visibleLine(heading),
    Object.fromEntries(Object.entries(facts).map(([name, text]) => [name, visibleLine(text)])),
  )
}

function sectionOf(result: ExperimentResult): string[] {
  const { name, fault, reason, findings, timeline } = result
  const element = (tag: string, lines: readonly string[]): string =>
    lines.length === 0 ? '' : `<${tag}>${escapeHtml(lines.map(visibleLine).join('\n'))}</${tag}>`
  const swatch = fault === null ? '' : `<span style="color: ${faultColor(name)}" aria-hidden="true">■</span> `
  return [
    `<h2>${swatch}${escapeHtml(name)}</h2>`,
    element('p', reason === null ? [] : [reason]),
    ...findingsHtml(result, false),
    ...findings
      .filter(({ ids }) => ids.length > SUMMARY_IDS_MAX)
      .map(
        ({ kind, ids }) =>
          `<details><summary>IDs of the ${kind} records</summary>${element('pre', [idList(ids, DETAIL_IDS_MAX)])}</details>`,
      ),
    timeline.length === 0
      ? ''
      : htmlTable(
          ['Time', 'Event'],
          timeline.map(({ atMs, text }) => [formatAsSeconds(atMs), text]),
        ),
    element('pre', outputLines(result)),
  ]
}

function rowOf({ name, outcome, records, findings, untested, durationMs }: ExperimentResult): string[] {
  if (outcome === 'skipped' || outcome === 'inconclusive') return [name, outcome, '-', '-', '-', '-', '-']
  const counts = ['lost', 'stalled', 'duplicated'].map(
    (kind) => findings.find((one) => one.kind === kind)?.ids.length ?? 0,
  )
  const result = outcome === 'violated' ? 'FAILED' : untested.length > 0 ? 'partly tested' : outcome
  return [name, result, ...[records, ...counts].map(String), formatAsSeconds(durationMs)]
}

function factsOf({ ids, evidence, fix }: Finding, { fault, repeat }: ExperimentResult): Facts {
  return { Fix: fix, Fault: fault!, Evidence: evidence, IDs: idList(ids, SUMMARY_IDS_MAX), Repeat: repeat! }
}

function factLines(facts: Facts): string[] {
  return Object.entries(facts).map(([name, text]) => `  ${`${name}:`.padEnd(10)}${text}`)
}

function idList(ids: readonly string[], idsMax: number): string {
  return `${ids.slice(0, idsMax).join(', ')}${ids.length > idsMax ? ` and ${ids.length - idsMax} more` : ''}`
}

function outputLines({ lastLines, logFile }: ExperimentResult): string[] {
  return lastLines.length === 0 ? [] : [`  Last lines of ${logFile}:`, ...lastLines.map((line) => `    ${line}`)]
}
