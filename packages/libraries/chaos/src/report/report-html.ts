import type { ChaosResult } from '../run/chaos-result.ts'
import { detailsText } from './details-text.ts'
import { escapeHtml, htmlFinding, htmlPage, htmlTable } from './html-page.ts'
import { timelineSvg } from './timeline-svg.ts'
import { FAULT_COLUMNS, faultRows, headlineOf, verdictOf } from './verdict.ts'
import type { Verdict } from './verdict.ts'
import { mainFailureOf } from './violation-fixes.ts'

export function reportHtml(result: ChaosResult, plan: string, dateMs: number): string {
  const verdict = verdictOf(result)
  const rows = faultRows(verdict)
  const { acknowledged, lost, duplicated, reordered, unknown, rejected } = verdict.records
  const body = [
    ...failureHtml(verdict),
    '<h2>Records</h2>',
    htmlTable(
      ['Acknowledged', 'Lost', 'Duplicated', 'Reordered', 'Without a definite response', 'Rejected'],
      [[acknowledged, lost ?? 'unknown', duplicated, reordered, unknown, rejected].map(String)],
    ),
    '<h2>Faults</h2>',
    rows.length === 0 ? '<p>None.</p>' : htmlTable(FAULT_COLUMNS, rows),
    '<h2>Timeline</h2>',
    timelineSvg(result),
    '<h2>Run</h2>',
    pre(plan),
    `<details><summary>Checks, client errors and percentiles</summary>${pre(detailsText(result, []))}</details>`,
  ]
  return htmlPage({
    title: 'Kavka chaos test',
    dateMs,
    outcome: verdict.outcome,
    headline: `Verdict: ${headlineOf(verdict)}`,
    body: body.join('\n'),
  })
}

function failureHtml({ violations, obstacles }: Verdict): string[] {
  const incomplete = obstacles.length === 0 ? [] : ['<h2>Why the run is incomplete</h2>', pre(obstacles.join('\n'))]
  const main = mainFailureOf(violations)
  if (main === null) return incomplete
  const { violation, fix } = main
  return [
    htmlFinding(`Check ${violation.checker} failed: ${violation.description}`, {
      Fix: fix,
      Evidence: violation.messages[0]!,
    }),
    '<h2>Violations</h2>',
    ...violations.map(
      ({ checker, count, description, messages }) =>
        `<details><summary>${escapeHtml(`${checker} (${count}): ${description}`)}</summary>${pre(messages.join('\n'))}</details>`,
    ),
    ...incomplete,
  ]
}

function pre(text: string): string {
  return `<pre>${escapeHtml(text)}</pre>`
}
