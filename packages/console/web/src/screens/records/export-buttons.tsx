import { Download } from 'lucide-react'
import { useState } from 'react'
import type { BrowsedRecord } from '../../api/contracts.ts'
import type { Query } from '../../api/request.ts'
import { Checkbox } from '../../components/checkbox.tsx'
import { ExportDialog } from './export-dialog.tsx'

const FORMATS = [
  ['csv', 'CSV'],
  ['jsonl', 'JSON Lines'],
] as const

interface Props {
  readonly topic: string
  readonly query: Query
  readonly records: readonly BrowsedRecord[]
  /** A tail exports the records on screen, and a search exports all of its matches. */
  readonly isLive: boolean
}

function rangesOf(records: readonly BrowsedRecord[]): string {
  return Array.from(
    Map.groupBy(records, ({ partition }) => partition),
    ([partition, newestFirst]) => `${partition}:${newestFirst.at(-1)!.offset}-${newestFirst[0]!.offset}`,
  ).join(',')
}

export function ExportButtons({ topic, query, records, isLive }: Props) {
  const [decode, setDecode] = useState(true)
  const [exported, setExported] = useState<Query | null>(null)
  return (
    <div className="row">
      <Checkbox label="Export decoded" checked={decode} onChange={setDecode} />
      {FORMATS.map(([format, name]) => (
        <button
          key={format}
          className="button small"
          disabled={isLive && records.length === 0}
          aria-label={`Export as ${name}`}
          title={isLive ? 'Export the records on screen' : 'Export all matching records'}
          onClick={() =>
            setExported({ ...query, ...(isLive && { from: 'start', ranges: rangesOf(records) }), format, decode })
          }
        >
          <Download /> {name}
        </button>
      ))}
      {exported !== null && <ExportDialog topic={topic} query={exported} onClose={() => setExported(null)} />}
    </div>
  )
}
