import type { TopicProducers } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Ago } from '../../components/ago.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { Notice } from '../../components/notice.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { numberColumn } from '../../components/table/number-column.ts'

const COLUMNS: Column<TopicProducers['producers'][number]>[] = [
  { title: 'Producer ID', value: (row) => row.producerId },
  numberColumn('Partition', (row) => row.partition),
  numberColumn('Epoch', (row) => row.producerEpoch, { priority: 2 }),
  numberColumn('Last sequence', (row) => row.lastSequence, { priority: 2 }),
  numberColumn('Open transaction from', (row) => row.transactionStartOffset, { priority: 2 }),
  {
    title: 'Last write',
    numeric: true,
    value: (row) => row.lastTimestampMs,
    cell: (row) => <Ago ms={row.lastTimestampMs} />,
  },
]

export function ProducersTab({ topic }: { topic: string }) {
  const query = useResource<TopicProducers>(path`/topics/${topic}/producers`)
  return (
    <Loaded query={query}>
      {({ producers, incomplete }) => (
        <>
          {incomplete && (
            <Notice tone="warning" title="The list is partial: the leader of a partition did not respond" />
          )}
          <div className="card">
            <DataTable
              label="Producers"
              rows={producers}
              columns={COLUMNS}
              order="Producer ID"
              rowKey={(row) => `${row.producerId}/${row.partition}`}
              empty={
                incomplete
                  ? 'The other leaders know no producers.'
                  : 'No idempotent or transactional producer has written to this topic.'
              }
            />
          </div>
        </>
      )}
    </Loaded>
  )
}
