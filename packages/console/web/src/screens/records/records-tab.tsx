import './records.css'
import { Link } from '@tanstack/react-router'
import type { BrowsedRecord, TopicDetail } from '../../api/contracts.ts'
import { ErrorNotice } from '../../components/error-notice.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { formatDateTime } from '../../format/times.ts'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { FilterHelp } from './filter-help.tsx'
import { PayloadPreview } from './payload-preview.tsx'
import { RecordDialog } from './record-dialog.tsx'
import { RecordQueryForm } from './record-query-form.tsx'
import { ScanStatus } from './scan-status.tsx'
import { useRecordScan } from './use-record-scan.ts'

const idOf = ({ partition, offset }: BrowsedRecord) => `${partition}-${offset}`

const COLUMNS: Column<BrowsedRecord>[] = [
  {
    title: 'Time',
    width: 210,
    priority: 2,
    cell: (record) => (
      <span className="muted">{record.timestampMs < 0 ? '–' : formatDateTime(record.timestampMs)}</span>
    ),
  },
  { title: 'Partition', width: 80, numeric: true, priority: 3, cell: (record) => record.partition },
  { title: 'Offset', width: 110, numeric: true, priority: 2, cell: (record) => record.offset },
  { title: 'Key', width: 190, truncate: true, cell: (record) => <PayloadPreview isKey payload={record.key} /> },
  {
    title: 'Value',
    truncate: true,
    cell: (record) => (
      <Link
        className="record-link"
        to="."
        search={(old) => ({ ...old, record: idOf(record) })}
        resetScroll={false}
        preload={false}
        aria-haspopup="dialog"
      >
        <PayloadPreview payload={record.value} />
      </Link>
    ),
  },
]

export function RecordsTab({ topic }: { topic: TopicDetail }) {
  const [{ from, partitions, filter, isolation, live, record }, setUrl] = useUrlState()
  const isLive = live === 'true'
  const query = { from: isLive ? undefined : from, partitions, filter, isolation }
  const scan = useRecordScan(topic.name, query, isLive)
  const [partition, offset] = record?.split('-') ?? []
  const settled = filter ? 'No record matches the search.' : 'There are no records to show.'
  const waiting = isLive ? 'Waiting for new records…' : 'Reading…'
  return (
    <section className="card" aria-label="Record browser">
      <RecordQueryForm partitionCount={topic.partitions} onRepeat={scan.restart} />
      <FilterHelp />
      <ScanStatus topic={topic.name} query={query} scan={scan} isLive={isLive} />
      {scan.error !== null && (
        <div className="card-body">
          <ErrorNotice error={scan.error} />
        </div>
      )}
      {(scan.error === null || scan.records.length > 0) && (
        <DataTable
          label="Records"
          rows={scan.records}
          columns={COLUMNS}
          rowKey={idOf}
          empty={scan.status === 'running' ? waiting : settled}
        />
      )}
      <div className="row record-footer">
        <span className="muted">Browsing joins no group and commits no offsets.</span>
        {scan.cursor !== null && (
          <button className="button small" onClick={scan.loadMore}>
            Load more
          </button>
        )}
      </div>
      {partition && offset && (
        <RecordDialog
          key={record}
          topic={topic}
          partition={partition}
          offset={offset}
          onClose={() => setUrl({ record: '' })}
        />
      )}
    </section>
  )
}
