import type { Outcome } from '../outcome.ts'

export interface HtmlPage {
  readonly title: string
  readonly outcome: Outcome
  /** The verdict in one sentence, as plain text. */
  readonly headline: string
  /** HTML. */
  readonly body: string
}

const STYLE = `
body { font: 15px/1.5 system-ui, sans-serif; color: #1c2430; background: #fff; max-width: 1200px; margin: 2rem auto; padding: 0 1rem }
h1 { font-size: 1.4rem } h2 { font-size: 1.1rem; margin-top: 2rem }
.verdict { padding: .8rem 1rem; border-left: 6px solid; font-size: 1.1rem; font-weight: 600 }
.passed { color: #14602e; background: #e7f6ec } .violated { color: #a11a1a; background: #fdecec }
.inconclusive { color: #7a5200; background: #fff5dc }
table { border-collapse: collapse; font-variant-numeric: tabular-nums }
th, td { text-align: left; vertical-align: top; padding: .3rem 1.5rem .3rem 0; border-bottom: 1px solid #dde2e8 }
pre { background: #f4f6f8; padding: .8rem; white-space: pre-wrap; overflow-wrap: anywhere }
svg { max-width: 100%; height: auto }`

/** A self-contained page: it has no scripts and loads nothing. */
export function htmlPage({ title, outcome, headline, body }: HtmlPage): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}: ${outcome}</title>
<style>${STYLE}</style>
<h1>${escapeHtml(title)}</h1>
<p class="verdict ${outcome}">${escapeHtml(headline)}</p>
${body}
</html>
`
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
