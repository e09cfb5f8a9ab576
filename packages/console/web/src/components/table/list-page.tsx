import type { UseQueryResult } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import { useFilter } from '../../navigation/use-filter.ts'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { FilterInput } from '../filter-input.tsx'
import { Loaded } from '../loaded.tsx'
import { PageHeader } from '../page-header.tsx'
import type { Column } from './columns.ts'
import { DataTable } from './data-table.tsx'

const FILTER_FROM_ROWS = 6

interface Props<Data, Row> {
  readonly title: string
  readonly query: UseQueryResult<Data>
  readonly rows: (data: Data) => readonly Row[]
  readonly columns: readonly Column<Row>[]
  readonly rowKey: (row: Row) => string | number
  readonly empty: string
  /** Default: the first column, ascending. */
  readonly order?: string
  readonly actions?: ReactNode
  /** Shown above the table. */
  readonly children?: ReactNode
}

/** A screen that consists of one table. The filter searches the sort keys of all columns. */
export function ListPage<Data, Row>({
  title,
  query,
  rows,
  columns,
  rowKey,
  empty,
  order = columns[0]!.title,
  actions,
  children,
}: Props<Data, Row>) {
  const [{ q }] = useUrlState()
  const matches = useFilter()
  return (
    <>
      <PageHeader title={title}>{query.data !== undefined && actions}</PageHeader>
      <Loaded query={query}>
        {(data) => {
          const all = rows(data)
          const shown = all.filter((row) => matches(...columns.map(({ value }) => String(value?.(row) ?? ''))))
          return (
            <>
              {children}
              {(all.length >= FILTER_FROM_ROWS || q !== undefined) && (
                <div className="row">
                  <FilterInput label="Filter" />
                </div>
              )}
              <div className="card">
                <DataTable
                  label={title}
                  rows={shown}
                  columns={columns}
                  order={order}
                  rowKey={rowKey}
                  empty={all.length === 0 ? empty : 'Nothing matches the filter.'}
                />
              </div>
            </>
          )
        }}
      </Loaded>
    </>
  )
}
