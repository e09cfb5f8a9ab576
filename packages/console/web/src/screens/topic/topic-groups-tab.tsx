import type { TopicGroups } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Loaded } from '../../components/loaded.tsx'
import { PartialListNotice } from '../../components/partial-list-notice.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { lagColumn } from '../../components/table/number-column.ts'
import { GroupLink } from '../../navigation/group-link.tsx'

const COLUMNS: Column<TopicGroups['groups'][number]>[] = [
  { title: 'Group', value: (group) => group.id, cell: (group) => <GroupLink group={group.id} /> },
  { title: 'Type', width: 120, priority: 2, value: (group) => group.type },
  {
    title: 'State',
    width: 170,
    priority: 2,
    value: (group) => group.state,
    cell: (group) => <StateBadge state={group.state} />,
  },
  lagColumn('Lag', (group) => group.lag, { width: 120 }),
]

export function TopicGroupsTab({ topic }: { topic: string }) {
  const query = useResource<TopicGroups>(path`/topics/${topic}/groups`)
  return (
    <Loaded query={query}>
      {(list) => (
        <>
          <PartialListNotice list={list} what="groups" />
          <div className="card">
            <DataTable
              label="Groups"
              rows={list.groups}
              columns={COLUMNS}
              order="Group"
              rowKey={(group) => group.id}
              empty={list.incomplete ? 'No group was reported.' : 'No group that you can see consumes this topic.'}
            />
          </div>
        </>
      )}
    </Loaded>
  )
}
