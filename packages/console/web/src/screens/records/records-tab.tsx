import './records.css'
import { Link } from '@tanstack/react-router'
import type { BrowsedRecord, TopicDetail } from '../../api/contracts.ts'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { plural } from '../../format/quantities.ts'
import { formatDateTime } from '../../format/times.ts'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { ExportButtons } from './export-buttons.tsx'
import { PayloadPreview } from './payload-preview.tsx'
import { ReadError } from './read-error.tsx'
import { RecordDialog } from './record-dialog.tsx'
import { RecordQueryForm } from './record-query-form.tsx'
import { ScanStatus } from './scan-status.tsx'
import { HeldBackNotice, TransactionBadge } from './transaction-state.tsx'
import { useRecordScan } from './use-record-scan.ts'
import type { RecordScan } from './use-record-scan.ts'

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
        <TransactionBadge record={record} /> <PayloadPreview payload={record.value} />
      </Link>
    ),
  },
]

function emptyText({ status, progress, scanned }: RecordScan, filter: string | undefined, isLive: boolean): string {
  if (status === 'stopped') return `Stopped after ${plural(scanned, 'record')}.`
  if (status === 'running') return !isLive ? 'Reading…' : progress === null ? 'Connecting…' : 'Waiting for new records…'
  if (!filter) return 'There are no records to show.'
  const hint = /^\d{4}-\d\d-\d\d[\dT :.]*$/.test(filter.trim()) ? ` To search by time, enter timestamp = ${filter}` : ''
  return `No record matches the search.${hint}`
}

export function RecordsTab({ topic }: { topic: TopicDetail }) {
  const [{ from, until, partitions, filter, isolation, live, record }, setUrl] = useUrlState()
  const isLive = live === 'true'
  const timeZone = filter && new Intl.DateTimeFormat().resolvedOptions().timeZone
  const query = { ...(!isLive && { from, until }), partitions, filter, timeZone, isolation }
  const read = useRecordScan(topic.name, query, isLive)
  // Records can be deleted while they are on screen, also by retention or by another user.
  const starts = new Map(topic.partitionDetails.map((one) => [one.partition, one.startOffset]))
  const scan = { ...read, records: read.records.filter((one) => one.offset >= (starts.get(one.partition) ?? 0)) }
  const heldBack = scan.progress?.heldBack ?? []
  const [partition, offset] = record?.split('-') ?? []
  return (
    <section className="card" aria-label="Record browser">
      <RecordQueryForm partitionCount={topic.partitions} onRepeat={scan.restart} />
      <div className="row record-status">
        <ScanStatus scan={scan} isLive={isLive} isFiltered={Boolean(filter)} />
        <ExportButtons topic={topic.name} query={query} records={scan.records} isLive={isLive} />
      </div>
      {heldBack.length > 0 && (
        <div className="record-notice">
          <HeldBackNotice partitions={heldBack} />
        </div>
      )}
      {scan.error !== null && (
        <div className="record-notice">
          <ReadError error={scan.error} onRetry={scan.retry} />
        </div>
      )}
      {(scan.error === null || scan.records.length > 0) && (
        <DataTable
          label="Records"
          rows={scan.records}
          columns={COLUMNS}
          rowKey={idOf}
          empty={emptyText(scan, filter, isLive)}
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
          isolation={isolation}
          onClose={() => setUrl({ record: '' })}
        />
      )}
    </section>
  )
}
