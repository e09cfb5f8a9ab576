/** Output that stays short for a link with thousands of partitions. */
import { formatAsSeconds, formatDuration, visibleLine } from '@kavka/kernel'
import type { LinkFinding } from '@kavka/protocol'
import { section, table } from '../../output/table.ts'
import type { Cell } from '../../output/table.ts'
import type { ClientOptions } from '../../session/client-options.ts'

const ROWS_MAX = 20
const LEVELS = ['error', 'warning', 'note']

export const DRY_RUN = 'This was a dry run; nothing was changed.\n'

/** Callers put the rows that need attention first. */
export function shortTable(heads: readonly string[], rows: readonly (readonly Cell[])[]): string {
  return rows.length === 0 ? '' : table(heads, rows.slice(0, ROWS_MAX)) + omitted(rows.length - ROWS_MAX)
}

export function shortList(lines: readonly string[]): string {
  const shown = lines.slice(0, ROWS_MAX).map((line) => `- ${visibleLine(line)}\n`)
  return shown.join('') + omitted(lines.length - ROWS_MAX)
}

/** Lists all of them, because a command that cannot be undone does not give its warnings again. */
export function warningList(warnings: readonly string[]): string {
  return warnings.map((line) => `Warning: ${visibleLine(line)}\n`).join('')
}

/** Errors come first. A caller that can repeat its command may limit the findings that it shows of each code. */
export function findingList(findings: readonly LinkFinding[], perCodeMax = Infinity): string {
  const sorted = findings.toSorted((a, b) => LEVELS.indexOf(a.level) - LEVELS.indexOf(b.level))
  const shown = [...Map.groupBy(sorted, ({ code }) => code).values()].flatMap((same) => same.slice(0, perCodeMax))
  const lines = shown.map(({ level, code, message }) => `- ${level} ${code}: ${visibleLine(message)}\n`)
  return lines.join('') + omitted(findings.length - shown.length)
}

export function omitted(count: number): string {
  return count > 0 ? `… and ${count} more; --json lists all.\n` : ''
}

export function optionalSection(title: string, body: string): string {
  return body === '' ? '' : section(title, body)
}

export function lagText(ms: number | null): string | null {
  if (ms === null) return null
  return ms < 10_000 ? formatAsSeconds(ms) : formatDuration(ms)
}

/** Null if a part is unknown. */
export function total(parts: readonly (number | null)[]): number | null {
  return parts.reduce((sum, part) => (sum === null || part === null ? null : sum + part), 0)
}

/** A link's user works with two clusters, so a suggested command selects the same one. `-X` can hold secrets. */
export function forSameCluster(command: string, { brokers, profile, commandConfig }: ClientOptions): string {
  const flags = Object.entries({ '--brokers': brokers, '--profile': profile, '--command-config': commandConfig })
  const words = flags.flatMap(([flag, value]) => (value === undefined ? [] : [flag, shellQuote(value)]))
  return [command, ...words].join(' ')
}

export function statusHint(name: string, options: ClientOptions): string {
  return `Follow the link with: ${forSameCluster(`kavka link status ${name}`, options)}\n`
}

function shellQuote(word: string): string {
  return /^[\w@%+:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`
}
