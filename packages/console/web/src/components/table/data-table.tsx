import { useVirtualizer } from '@tanstack/react-virtual'
import { useMemo, useRef } from 'react'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { columnClass, sortRows } from './columns.ts'
import type { Column } from './columns.ts'
import { HeaderCell } from './header-cell.tsx'

/** Equal to the height of `td` in the style sheet. */
const ROW_HEIGHT = 42
/** Shorter tables are rendered whole, so that the browser's own search finds every row. */
const VIRTUAL_FROM_ROWS = 100

interface Props<Row> {
  readonly label: string
  readonly rows: readonly Row[]
  readonly columns: readonly Column<Row>[]
  readonly rowKey: (row: Row) => string | number
  readonly empty: string
  /** The initial order: a column's title, with a leading minus for descending order. */
  readonly order?: string
}

export function DataTable<Row>({ label, rows, columns, rowKey, empty, order: initialOrder = '' }: Props<Row>) {
  const [url, setUrl] = useUrlState()
  const orderKey = `sort-${label.toLowerCase().replaceAll(' ', '-')}`
  const order = url[orderKey] ?? initialOrder
  const sorted = useMemo(() => sortRows(rows, columns, order), [rows, columns, order])
  const scroller = useRef<HTMLDivElement>(null)
  const isVirtual = rows.length > VIRTUAL_FROM_ROWS && !columns.some(({ wrap }) => wrap)
  const virtualizer = useVirtualizer({
    enabled: isVirtual,
    count: rows.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_HEIGHT,
    overscan: 12,
  })
  if (rows.length === 0) return <p className="empty">{empty}</p>

  const items = virtualizer.getVirtualItems()
  const start = items[0]?.index ?? 0
  const visible = isVirtual ? sorted.slice(start, start + items.length) : sorted
  const below = rows.length - start - visible.length
  return (
    <div
      ref={scroller}
      className={isVirtual ? 'table-scroll virtual' : 'table-scroll'}
      tabIndex={isVirtual ? 0 : undefined}
    >
      <table aria-label={label} aria-rowcount={rows.length + 1}>
        <thead>
          <tr aria-rowindex={1}>
            {columns.map((column) => (
              <HeaderCell
                key={column.title}
                column={column}
                order={order}
                onOrder={(next) => setUrl({ [orderKey]: next })}
              />
            ))}
          </tr>
        </thead>
        <tbody>
          {start > 0 && <tr aria-hidden style={{ height: start * ROW_HEIGHT }} />}
          {visible.map((row, index) => (
            <tr key={rowKey(row)} aria-rowindex={start + index + 2}>
              {columns.map((column) => {
                const content = column.cell === undefined ? (column.value?.(row) ?? '–') : column.cell(row)
                return (
                  <td
                    key={column.title}
                    className={columnClass(column)}
                    title={typeof content === 'string' && !column.numeric ? content : undefined}
                  >
                    {content}
                    {column.phoneDetail && <div className="phone-detail">{column.phoneDetail(row)}</div>}
                  </td>
                )
              })}
            </tr>
          ))}
          {below > 0 && <tr aria-hidden style={{ height: below * ROW_HEIGHT }} />}
        </tbody>
      </table>
    </div>
  )
}
