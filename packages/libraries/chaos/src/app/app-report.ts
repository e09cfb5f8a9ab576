/** The verdict of an application test, as text and as a page. */
import { formatAsSeconds, visibleLine } from '@kavka/kernel'
import { escapeHtml, htmlPage, htmlTable } from '../report/html-page.ts'
import type { Finding } from './findings.ts'
import type { AppResult, ExperimentResult } from './test-application.ts'

const HEAD = ['EXPERIMENT', 'RESULT', 'RECORDS', 'LOST', 'STALLED', 'DUPLICATED', 'TIME']
const TEXT_IDS_MAX = 4
const PAGE_IDS_MAX = 1_000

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
        ...detailsOf(finding, result, TEXT_IDS_MAX),
        ...(finding.kind === 'stalled' ? outputLines(result) : []),
      ])
    }
  }
  const paragraphs = [...blocks, [headline]].filter(({ length }) => length > 0)
  return [
    table(HEAD, experiments.map(rowOf)),
    ...paragraphs.map((lines) => `${lines.map(visibleLine).join('\n')}\n`),
  ].join('\n')
}

export function appPage({ outcome, headline, experiments }: AppResult, dateMs: number): string {
  const body = [htmlTable(HEAD, experiments.map(rowOf)), ...experiments.flatMap(sectionOf)].join('\n')
  return htmlPage({ title: 'Application chaos test', dateMs, outcome, headline, body })
}

function sectionOf(result: ExperimentResult): string[] {
  const { name, reason, findings, timeline } = result
  // The page gets shared, and the command line may contain a password.
  const repeat = `the same command with --experiment ${name}`
  const element = (tag: string, lines: readonly string[]): string =>
    lines.length === 0 ? '' : `<${tag}>${escapeHtml(lines.map(visibleLine).join('\n'))}</${tag}>`
  return [
    element('h2', [name]),
    element('p', reason === null ? [] : [reason]),
    ...findings.map(
      (one) => element('p', [one.summary]) + element('pre', detailsOf(one, { ...result, repeat }, PAGE_IDS_MAX)),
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

function rowOf({ name, outcome, records, findings, durationMs }: ExperimentResult): string[] {
  if (outcome === 'skipped' || outcome === 'inconclusive') return [name, outcome, '-', '-', '-', '-', '-']
  const counts = ['lost', 'stalled', 'duplicated'].map(
    (kind) => findings.find((one) => one.kind === kind)?.ids.length ?? 0,
  )
  return [
    name,
    outcome === 'violated' ? 'FAILED' : outcome,
    ...[records, ...counts].map(String),
    formatAsSeconds(durationMs),
  ]
}

function detailsOf({ ids, evidence, fix }: Finding, { fault, repeat }: ExperimentResult, idsMax: number): string[] {
  return [
    `  IDs:      ${ids.slice(0, idsMax).join(', ')}${ids.length > idsMax ? ` and ${ids.length - idsMax} more` : ''}`,
    `  Fault:    ${fault}`,
    `  Evidence: ${evidence}`,
    `  Fix:      ${fix}`,
    `  Repeat:   ${repeat}`,
  ]
}

function outputLines({ lastLines, logFile }: ExperimentResult): string[] {
  return lastLines.length === 0 ? [] : [`  Last lines of ${logFile}:`, ...lastLines.map((line) => `    ${line}`)]
}
