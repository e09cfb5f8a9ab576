import { Download, Square } from 'lucide-react'
import { useState } from 'react'
import { apiUrl, path, withQuery } from '../../api/request.ts'
import type { Query } from '../../api/request.ts'
import { Badge } from '../../components/badge.tsx'
import { Checkbox } from '../../components/checkbox.tsx'
import { formatBytes, formatCount, plural } from '../../format/quantities.ts'
import { isBinary } from './payload-formats.ts'
import { TAIL_RECORDS_MAX } from './use-record-scan.ts'
import type { RecordScan } from './use-record-scan.ts'

const EXPORTED_RECORDS_MAX = 10_000
const FORMATS = [
  ['csv', 'CSV'],
  ['jsonl', 'JSON Lines'],
] as const

export function ScanStatus({
  topic,
  query,
  scan,
  isLive,
}: {
  topic: string
  query: Query
  scan: RecordScan
  isLive: boolean
}) {
  const { status, progress, records } = scan
  const isRunning = status === 'running'
  const [wantsDecoded, setWantsDecoded] = useState(true)
  const isEncoded = records.some(({ key, value }) =>
    [key, value].some((part) => part !== null && (part.decoded !== undefined || isBinary(part))),
  )
  const decode = isEncoded && wantsDecoded ? true : undefined
  const exportUrl = (format: string) =>
    apiUrl(withQuery(path`/topics/${topic}/records/export`, { ...query, format, decode, limit: EXPORTED_RECORDS_MAX }))
  return (
    <div className="row record-status">
      <div className="row">
        {isRunning &&
          (isLive ? (
            <Badge tone="good">Live</Badge>
          ) : (
            <progress aria-label="Search progress" value={progress?.fraction ?? 0} />
          ))}
        {status === 'stopped' && <Badge tone="warning">Stopped</Badge>}
        <span role="status" aria-busy={isRunning}>
          {isLive && records.length === TAIL_RECORDS_MAX && 'Newest '}
          {plural(records.length, 'record')}
          {progress !== null && query['filter'] && (
            <span className="muted">
              {' '}
              · scanned {formatCount(progress.scannedRecords)} ({formatBytes(progress.scannedBytes)})
            </span>
          )}
        </span>
        {isRunning && (
          <button className="button small" onClick={scan.stop}>
            <Square /> Stop
          </button>
        )}
      </div>
      <div className="row">
        {isEncoded && <Checkbox label="Export decoded" checked={wantsDecoded} onChange={setWantsDecoded} />}
        {records.length > 0 &&
          FORMATS.map(([format, name]) => (
            <a
              key={format}
              className="button small"
              download
              href={exportUrl(format)}
              aria-label={`Export as ${name}`}
              title={`Export up to ${formatCount(EXPORTED_RECORDS_MAX)} matching records`}
            >
              <Download /> {name}
            </a>
          ))}
      </div>
    </div>
  )
}
