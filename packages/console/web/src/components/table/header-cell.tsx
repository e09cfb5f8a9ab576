import type { CSSProperties } from 'react'
import { columnClass } from './columns.ts'
import type { Column } from './columns.ts'

export function HeaderCell<Row>({
  column,
  order,
  onOrder,
}: {
  column: Column<Row>
  order: string
  onOrder: (order: string) => void
}) {
  const { title, width, numeric, value, hideTitle } = column
  const direction = order === title ? 'ascending' : order === `-${title}` ? 'descending' : undefined
  const descendsNext = direction === undefined ? numeric : direction === 'ascending'
  return (
    <th
      scope="col"
      className={columnClass(column)}
      style={{ '--width': width && `${width}px` } as CSSProperties}
      aria-sort={direction}
    >
      {value === undefined ? (
        <span className={hideTitle ? 'visually-hidden' : undefined}>{title}</span>
      ) : (
        <button type="button" onClick={() => onOrder(descendsNext ? `-${title}` : title)}>
          {title}
        </button>
      )}
    </th>
  )
}
