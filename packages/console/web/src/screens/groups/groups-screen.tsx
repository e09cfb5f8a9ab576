import type { GroupList, GroupSummary } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Badge } from '../../components/badge.tsx'
import { Checkbox } from '../../components/checkbox.tsx'
import { FilterInput } from '../../components/filter-input.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { lagColumn, numberColumn } from '../../components/table/number-column.ts'
import { formatSeconds, plural } from '../../format/quantities.ts'
import { GroupLink } from '../../navigation/group-link.tsx'
import { useFilter } from '../../navigation/use-filter.ts'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { Trend } from '../group/trend.tsx'

const CAUSES = {
  'no-members': 'No members',
  'rebalance-loop': 'Rebalance loop',
  'open-transaction': 'Open transaction',
  quota: 'Throttled by quota',
  'stuck-partition': 'Stuck partition',
  'slow-consumers': 'Slow consumers',
  'partition-unavailable': 'Unreadable partition',
  'commits-failing': 'Commits fail',
  'not-subscribed': 'Not subscribed',
  'awaiting-redrive': 'Awaiting redrive',
  unknown: 'Cause not known',
}

const COLUMNS: Column<GroupSummary>[] = [
  { title: 'Group', value: (group) => group.id, cell: (group) => <GroupLink group={group.id} /> },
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
    cell: ({ diagnosis }) =>
      diagnosis && (
        <span title={diagnosis.summary}>
          <Badge tone={diagnosis.cause === 'unknown' ? 'neutral' : 'warning'}>{CAUSES[diagnosis.cause]}</Badge>
        </span>
      ),
  },
]

export function GroupsScreen() {
  const query = useResource<GroupList>('/groups')
  const [{ lagging, q }, setUrl] = useUrlState()
  const matches = useFilter()
  const rows =
    query.data?.groups.filter(
      (group) => (lagging !== 'true' || group.lag) && matches(group.id, group.type, group.state, ...group.topics),
    ) ?? []
  return (
    <>
      <PageHeader
        title="Groups"
        badges={
          query.data && (
            <span className="muted" role="status">
              {plural(rows.length, 'group')}
            </span>
          )
        }
      />
      <div className="row">
        <FilterInput label="Filter by name, topic, type or state" />
        <Checkbox
          label="Only with lag"
          checked={lagging === 'true'}
          onChange={(checked) => setUrl({ lagging: checked ? 'true' : '' })}
        />
      </div>
      <Loaded query={query}>
        {() => (
          <div className="card">
            <DataTable
              label="Groups"
              rows={rows}
              columns={COLUMNS}
              order="Group"
              rowKey={(group) => group.id}
              empty={q || lagging ? 'No group matches the filter.' : 'There are no groups that you can see.'}
            />
          </div>
        )}
      </Loaded>
    </>
  )
}
