import { formatCount, formatLag } from '../../format/quantities.ts'
import type { Column } from './columns.ts'

interface Options<Row> extends Pick<Column<Row>, 'width' | 'priority'> {
  readonly format?: (value: number | null) => string
}

/** A group's lag, which is only a lower bound while some of its partitions have no committed offset. */
export function lagColumn<Row extends { readonly uncommittedPartitions: number }>(
  title: string,
  value: (row: Row) => number | null,
  options: Options<Row> = {},
): Column<Row> {
  return { ...numberColumn(title, value, options), cell: (row) => formatLag(row, value(row), options.format) }
}

/** A sortable, right-aligned column. */
export function numberColumn<Row>(
  title: string,
  value: (row: Row) => number | null,
  { format = formatCount, ...layout }: Options<Row> = {},
): Column<Row> {
  return { title, value, cell: (row) => format(value(row)), numeric: true, ...layout }
}
