import { Pause, Play, Square } from 'lucide-react'
import { Badge } from '../../components/badge.tsx'
import { formatBytes, formatCount, plural } from '../../format/quantities.ts'
import type { RecordScan } from './use-record-scan.ts'

interface Props {
  readonly scan: RecordScan
  readonly isLive: boolean
  readonly isFiltered: boolean
}

function StateBadge({ scan: { status, progress, waiting }, isLive }: Omit<Props, 'isFiltered'>) {
  if (status === 'stopped') return <Badge tone="warning">Stopped</Badge>
  if (status === 'done') return null
  if (!isLive) return <progress aria-label="Search progress" value={progress?.fraction ?? 0} />
  if (progress === null) return <Badge>Connecting…</Badge>
  return waiting === null ? <Badge tone="good">Live</Badge> : <Badge tone="info">Paused</Badge>
}

export function ScanStatus({ scan, isLive, isFiltered }: Props) {
  const { status, progress, records, omitted, waiting } = scan
  const isRunning = status === 'running'
  const details = [
    progress !== null && isFiltered && `scanned ${formatCount(scan.scanned)} (${formatBytes(progress.scannedBytes)})`,
    omitted > 0 && `${formatCount(omitted)} older skipped`,
    waiting !== null && `${formatCount(waiting)} new`,
  ].filter((detail) => detail !== false)
  return (
    <div className="row">
      <StateBadge scan={scan} isLive={isLive} />
      <span role="status" aria-busy={isRunning}>
        {plural(records.length, 'record')}
        <span className="muted">{details.map((detail) => ` · ${detail}`).join('')}</span>
      </span>
      {isLive && progress !== null && (isRunning || waiting !== null) && (
        <button className="button small" onClick={scan.togglePause}>
          {waiting === null ? <Pause /> : <Play />} {waiting === null ? 'Pause' : 'Resume'}
        </button>
      )}
      {isRunning && (
        <button className="button small" onClick={scan.stop}>
          <Square /> Stop
        </button>
      )}
    </div>
  )
}
