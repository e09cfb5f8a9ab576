import type { GroupSummary } from '../../api/contracts.ts'
import { Badge } from '../../components/badge.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import type { Column } from '../../components/table/columns.ts'
import { lagColumn, numberColumn } from '../../components/table/number-column.ts'
import { formatSeconds } from '../../format/quantities.ts'
import { GroupLink } from '../../navigation/group-link.tsx'
import { Trend } from '../group/trend.tsx'

const CAUSES = {
  'no-members': 'No members',
  'rebalance-loop': 'Rebalance loop',
  'open-transaction': 'Open transaction',
  quota: 'Throttled by quota',
  'stuck-partition': 'Stuck partition',
  'failing-records': 'Failing records',
  'offset-out-of-range': 'Offset out of range',
  'slow-consumers': 'Slow consumers',
  'partition-unavailable': 'Unreadable partition',
  'dlq-blocked': 'DLQ blocked',
  'commits-failing': 'Commits fail',
  'not-subscribed': 'Not subscribed',
  'awaiting-redrive': 'Awaiting redrive',
  unknown: 'Cause not known',
}

function Cause({ group: { diagnosis } }: { group: GroupSummary }) {
  if (diagnosis === null) return null
  return (
    <span title={diagnosis.summary}>
      <Badge tone={diagnosis.cause === 'unknown' ? 'neutral' : 'warning'}>{CAUSES[diagnosis.cause]}</Badge>
    </span>
  )
}

export const GROUP_COLUMNS: Column<GroupSummary>[] = [
  {
    title: 'Group',
    value: (group) => group.id,
    cell: (group) => <GroupLink group={group.id} />,
    phoneDetail: (group) => <Cause group={group} />,
  },
  { title: 'Type', width: 95, priority: 3, value: (group) => group.type },
  {
    title: 'State',
    width: 160,
    priority: 2,
    value: (group) => group.state,
    cell: (group) => <StateBadge state={group.state} />,
  },
  numberColumn('Members', (group) => group.memberCount, { width: 90, priority: 3 }),
  lagColumn('Lag', (group) => group.lag, { width: 100 }),
  lagColumn('Time lag', (group) => group.lagSeconds, { width: 100, format: formatSeconds }),
  {
    title: 'Trend',
    width: 120,
    priority: 3,
    value: (group) => group.trend,
    cell: (group) => <Trend trend={group.trend} />,
  },
  {
    title: 'Why it lags',
    width: 160,
    priority: 2,
    value: (group) => group.diagnosis?.cause ?? null,
    cell: (group) => <Cause group={group} />,
  },
]
