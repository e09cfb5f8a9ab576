import { tableLines } from './columns.ts'
import type { Column } from './columns.ts'

/** Formats a table as Kafka's newer tools do: each cell is padded to the column width and followed by a tab. */
export function formatTable<Row>(rows: readonly Row[], columns: Record<string, Column<Row>[2]>): string {
  const fitted = Object.entries(columns).map(([title, cellOf]): Column<Row> => [title, { min: title.length }, cellOf])
  return `${tableLines(rows, fitted, '\t').join('\t\n')}\t\n`
}
