import type { ReactNode } from 'react'

export interface Column<Row> {
  readonly title: string
  /** The sort key. It is also the cell's content if there is no `cell`. */
  readonly value?: (row: Row) => string | number | null
  readonly cell?: (row: Row) => ReactNode
  /** Shown below the cell on phones, in place of a hidden column. */
  readonly phoneDetail?: (row: Row) => ReactNode
  /** In pixels. A column grows if its content needs more. Columns without a width share the remaining space. */
  readonly width?: number
  readonly numeric?: boolean
  /** Priority 2 is hidden on phones, and priority 3 also on tablets. */
  readonly priority?: 2 | 3
  /** Only for short tables: a virtualized table needs rows of equal height. */
  readonly wrap?: boolean
  /** Cuts long content to one line. */
  readonly truncate?: boolean
  readonly hideTitle?: boolean
}

export function columnClass<Row>({ numeric, priority, wrap, truncate, width, hideTitle }: Column<Row>): string {
  const flexible = width === undefined && !numeric
  return [
    numeric && 'numeric',
    priority && `priority-${priority}`,
    wrap && 'wrap',
    truncate && 'truncate',
    flexible && 'flexible',
    hideTitle && 'actions',
  ]
    .filter(Boolean)
    .join(' ')
}

const collator = new Intl.Collator('en', { numeric: true })

/** `order` is a column's title, with a leading minus for descending order. Missing values come last. */
export function sortRows<Row>(rows: readonly Row[], columns: readonly Column<Row>[], order: string): readonly Row[] {
  const value = columns.find(({ title }) => title === order.replace(/^-/, ''))?.value
  if (value === undefined) return rows
  const sign = order.startsWith('-') ? -1 : 1
  return rows.toSorted((first, second) => {
    const [a, b] = [value(first), value(second)]
    if (a === null || b === null) return Number(a === null) - Number(b === null)
    return sign * (typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b)))
  })
}
