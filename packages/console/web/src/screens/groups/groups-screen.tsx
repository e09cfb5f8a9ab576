import type { GroupList } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Checkbox } from '../../components/checkbox.tsx'
import { FilterInput } from '../../components/filter-input.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { PartialListNotice } from '../../components/partial-list-notice.tsx'
import { DataTable } from '../../components/table/data-table.tsx'
import { plural } from '../../format/quantities.ts'
import { useFilter } from '../../navigation/use-filter.ts'
import { useUrlState } from '../../navigation/use-url-state.ts'
import { GROUP_COLUMNS } from './group-columns.tsx'

export function GroupsScreen() {
  const query = useResource<GroupList>('/groups')
  const [{ lagging, q }, setUrl] = useUrlState()
  const matches = useFilter()
  const rows =
    query.data?.groups.filter(
      (group) =>
        (lagging !== 'true' || (group.lag ?? group.topics.length) > 0) &&
        matches(group.id, group.type, group.state, ...group.topics),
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
        <FilterInput label="Name, topic or state" />
        <Checkbox
          label="Only with lag"
          checked={lagging === 'true'}
          onChange={(checked) => setUrl({ lagging: checked ? 'true' : '' })}
        />
      </div>
      <PartialListNotice list={query.data} what="groups" />
      <Loaded query={query}>
        {({ incomplete }) => (
          <div className="card">
            <DataTable
              label="Groups"
              rows={rows}
              columns={GROUP_COLUMNS}
              order="Group"
              rowKey={(group) => group.id}
              empty={
                q || lagging
                  ? 'No group matches the filter.'
                  : incomplete
                    ? 'No group was reported.'
                    : 'There are no groups that you can see.'
              }
            />
          </div>
        )}
      </Loaded>
    </>
  )
}
