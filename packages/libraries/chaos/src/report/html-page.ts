import { KAVKA_VERSION } from '@kavka/kernel'
import type { Outcome } from '../outcome.ts'

export interface HtmlPage {
  readonly title: string
  /** The wall-clock time at which the run ended. */
  readonly dateMs: number
  readonly outcome: Outcome
  /** The verdict in one sentence, as plain text. */
  readonly headline: string
  /** HTML. */
  readonly body: string
}

const STYLE = `
body { font: 15px/1.5 system-ui, sans-serif; color: #1c2430; background: #fff; max-width: 1200px; margin: 2rem auto; padding: 0 1rem }
h1 { font-size: 1.4rem; margin-bottom: 0 } h1 + p { margin-top: 0; color: #5a6575 }
h2 { font-size: 1.1rem; margin-top: 2rem }
.verdict { padding: .8rem 1rem; border-left: 6px solid; font-size: 1.1rem; font-weight: 600 }
.passed { color: #14602e; background: #e7f6ec } .violated { color: #a11a1a; background: #fdecec }
.inconclusive { color: #7a5200; background: #fff5dc }
.finding { border: 1px solid #dde2e8; padding: 0 1rem; margin: 1rem 0 } .finding h2 { margin-top: 1rem }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .4rem 1.5rem }
dt { font-weight: 600 } dd { margin: 0; white-space: pre-line; overflow-wrap: anywhere }
summary { cursor: pointer; padding: .2rem 0 }
table { border-collapse: collapse; font-variant-numeric: tabular-nums }
th, td { text-align: left; vertical-align: top; padding: .3rem 1.5rem .3rem 0; border-bottom: 1px solid #dde2e8 }
pre { background: #f4f6f8; padding: .8rem; white-space: pre-wrap; overflow-wrap: anywhere }
svg { max-width: 100%; height: auto }`

/** A self-contained page: it has no scripts and loads nothing. */
export function htmlPage({ title, dateMs, outcome, headline, body }: HtmlPage): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}: ${outcome}</title>
<style>${STYLE}</style>
<h1>${escapeHtml(title)}</h1>
<p>${new Date(dateMs).toISOString().slice(0, 16).replace('T', ' ')} UTC · Kavka ${KAVKA_VERSION}</p>
<p class="verdict ${outcome}">${escapeHtml(headline)}</p>
${body}
</html>
`
}

/** A box that explains one finding. The heading and the facts are plain text. */
export function htmlFinding(heading: string, facts: Readonly<Record<string, string>>): string {
  const rows = Object.entries(facts).map(([name, text]) => `<dt>${escapeHtml(name)}</dt><dd>${escapeHtml(text)}</dd>`)
  return `<section class="finding"><h2>${escapeHtml(heading)}</h2><dl>${rows.join('\n')}</dl></section>`
}

/** The cells are plain text. */
export function htmlTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const row = (tag: string, cells: readonly string[]): string =>
    `<tr>${cells.map((cell) => `<${tag}>${escapeHtml(cell)}</${tag}>`).join('')}</tr>\n`
  return `<table>\n${row('th', head)}${rows.map((cells) => row('td', cells)).join('')}</table>`
}

export function escapeHtml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;')
}
