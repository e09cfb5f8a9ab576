/** Text tables: columns fit their content and are separated by two spaces. Lines have no trailing spaces. */
import { visibleLine } from '@kavka/kernel'

export type Cell = string | number | boolean | null

export function table(heads: readonly string[], rows: readonly (readonly Cell[])[]): string {
  const texts = [heads, ...rows.map((row) => row.map(cellText))]
  const widths = heads.map((_, column) => texts.reduce((widest, row) => Math.max(widest, row[column]!.length), 0))
  const lineOf = (row: readonly string[]): string => row.map((cell, column) => cell.padEnd(widths[column]!)).join('  ')
  return texts.map((row) => `${lineOf(row).trimEnd()}\n`).join('')
}

/** A titled section, for output with several parts. */
export function section(title: string, body: string): string {
  return `${title}\n${'='.repeat(title.length)}\n${body}`
}

/** Empty if there are no rows. */
export function tableSection(title: string, heads: readonly string[], rows: readonly (readonly Cell[])[]): string {
  return rows.length === 0 ? '' : section(title, table(heads, rows))
}

/** Separates the parts that are not empty by an empty line. */
export function paragraphs(...parts: readonly (string | false | null)[]): string {
  return parts.filter(Boolean).join('\n')
}

function cellText(cell: Cell): string {
  return cell === null || cell === '' ? '-' : visibleLine(String(cell))
}

/** A table of objects whose properties are in column order. */
export function objectTable(heads: readonly string[], rows: readonly Readonly<Record<string, Cell>>[]): string {
  return table(
    heads,
    rows.map((row) => Object.values(row)),
  )
}
