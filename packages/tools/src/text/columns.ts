/** The tables of Kafka's tools. Cells are padded like printf's `%-15s`: left-aligned and never truncated. */

/** A width of `{ min }` grows with the longest cell. A missing value is printed as a dash. */
export type Column<Row> = readonly [
  title: string,
  width: number | { readonly min: number },
  cellOf: (row: Row) => string | number | boolean | null | undefined,
]

/** A column that is `false` is left out. */
export type Columns<Row> = readonly (Column<Row> | false)[]

/** The usual width of a column of names. */
export const FITTED = { min: 15 }

/** Returns the line of titles and one line for each row. */
export function tableLines<Row>(rows: readonly Row[], columns: Columns<Row>, separator = ' '): string[] {
  const padded = columns
    .filter((column) => column !== false)
    .map(([title, width, cellOf]) => {
      const cells = rows.map((row) => String(cellOf(row) ?? '-'))
      const length = typeof width === 'number' ? width : widthOf(cells, width.min)
      return [title, ...cells].map((cell) => cell.padEnd(length))
    })
  return padded[0]!.map((_, line) => padded.map((cells) => cells[line]).join(separator))
}

export function tableText<Row>(rows: readonly Row[], columns: Columns<Row>): string {
  return `${tableLines(rows, columns).join('\n')}\n`
}

/** Returns the length of the longest value, but at least `widthMin`. */
export function widthOf(values: readonly string[], widthMin: number): number {
  return values.reduce((width, value) => Math.max(width, value.length), widthMin)
}
