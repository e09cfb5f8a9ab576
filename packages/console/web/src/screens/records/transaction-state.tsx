import { Link } from '@tanstack/react-router'
import type { BrowsedRecord, HeldBackPartition } from '../../api/contracts.ts'
import { Badge } from '../../components/badge.tsx'
import { Notice } from '../../components/notice.tsx'
import { plural } from '../../format/quantities.ts'

const PARTITIONS_SHOWN_MAX = 10

export function TransactionBadge({ record: { transaction } }: { record: BrowsedRecord }) {
  if (transaction === undefined) return null
  return transaction === 'aborted' ? (
    <Badge tone="danger">aborted</Badge>
  ) : (
    <span title="In or behind an open transaction">
      <Badge tone="warning">pending</Badge>
    </span>
  )
}

export function HeldBackNotice({ partitions }: { partitions: readonly HeldBackPartition[] }) {
  const total = partitions.reduce((sum, { records }) => sum + records, 0)
  const named = partitions
    .slice(0, PARTITIONS_SHOWN_MAX)
    .map((one) => `Partition ${one.partition}: ${plural(one.records, 'record')} from offset ${one.lastStableOffset}. `)
  const others = partitions.length - named.length
  return (
    <Notice tone="info" title={`An open transaction holds back up to ${plural(total, 'record')}`}>
      <p>
        {named.join('')}
        {others > 0 && `And ${plural(others, 'other partition')}. `}
        The records stay hidden until the <Link to="/transactions">transaction</Link> ends.
      </p>
    </Notice>
  )
}
