import { createWriteStream } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { linesOf } from '../history/recorder.ts'
import type { ChaosResult } from '../run/chaos-result.ts'
import { detailsText } from './details-text.ts'
import { escapeHtml, htmlPage, htmlTable } from './html-page.ts'
import { timelineSvg } from './timeline-svg.ts'
import { FAULT_COLUMNS, faultRow, headlineOf, verdictOf } from './verdict.ts'

/** Writes `report.html` and `history.jsonl`. `plan` describes the run. Returns the path of the report. */
export async function writeReport(directory: string, result: ChaosResult, plan: string): Promise<string> {
  const file = join(directory, 'report.html')
  await mkdir(directory, { recursive: true })
  await writeFile(file, reportHtml(result, plan))
  await pipeline(historyText(result), createWriteStream(join(directory, 'history.jsonl')))
  return file
}

function* historyText({ history }: ChaosResult): Generator<string> {
  for (const line of linesOf(history)) yield `${JSON.stringify(line)}\n`
}

function reportHtml(result: ChaosResult, plan: string): string {
  const verdict = verdictOf(result)
  const { acknowledged, lost, duplicated, reordered, unknown, rejected } = verdict.records
  const pre = (text: string): string => `<pre>${escapeHtml(text)}</pre>`
  const body = [
    '<h2>Records</h2>',
    htmlTable(
      ['Acknowledged', 'Lost', 'Duplicated', 'Reordered', 'Without a definite response', 'Rejected'],
      [[acknowledged, lost ?? 'unknown', duplicated, reordered, unknown, rejected].map(String)],
    ),
    '<h2>Faults</h2>',
    verdict.faults.length === 0 ? '<p>None.</p>' : htmlTable(FAULT_COLUMNS, verdict.faults.map(faultRow)),
    '<h2>Timeline</h2>',
    timelineSvg(result),
    ...(verdict.violations.length === 0 ? [] : ['<h2>Violations</h2>']),
    ...verdict.violations.map(
      ({ checker, count, description, messages }) =>
        `<details><summary>${escapeHtml(`${checker} (${count}): ${description}`)}</summary>${pre(messages.join('\n'))}</details>`,
    ),
    ...(verdict.obstacles.length === 0
      ? []
      : ['<h2>Why the run is incomplete</h2>', pre(verdict.obstacles.join('\n'))]),
    '<h2>Run</h2>',
    pre(plan),
    `<details><summary>Checks, client errors and percentiles</summary>${pre(detailsText(result, []))}</details>`,
  ]
  return htmlPage({
    title: 'Kavka chaos test',
    outcome: verdict.outcome,
    headline: `Verdict: ${headlineOf(verdict)}`,
    body: body.join('\n'),
  })
}
