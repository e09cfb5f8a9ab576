import { Link } from '@tanstack/react-router'
import type { GroupList, GroupSummary } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Card } from '../../components/card.tsx'
import { Notice } from '../../components/notice.tsx'
import { PartialListNotice } from '../../components/partial-list-notice.tsx'
import { DataTable } from '../../components/table/data-table.tsx'
import { GroupLink } from '../../navigation/group-link.tsx'
import { GROUP_COLUMNS } from '../groups/group-columns.tsx'

const GROUPS_SHOWN_MAX = 5
const COLUMNS = GROUP_COLUMNS.filter(({ title }) => !['Type', 'State', 'Members'].includes(title))

export function LaggingGroupsCard() {
  const list = useResource<GroupList>('/groups', 5000).data
  const groups = list?.groups ?? []
  const blocked = groups.filter(({ diagnosis }) => diagnosis?.cause === 'dlq-blocked')
  return (
    <>
      <PartialListNotice list={list} what="groups" />
      {blocked.length > 0 && (
        <Notice tone="warning" title="A dead-letter queue is blocked">
          {blocked.slice(0, GROUPS_SHOWN_MAX).map(({ id, diagnosis }) => (
            <p key={id}>
              <GroupLink group={id} />: {diagnosis!.summary}
            </p>
          ))}
        </Notice>
      )}
      <DiagnosedGroups groups={groups} />
    </>
  )
}

/** Shows the groups that have a diagnosis, because a small lag between two commits is normal. */
function DiagnosedGroups({ groups }: { groups: readonly GroupSummary[] }) {
  const lagging = groups
    .filter(({ diagnosis }) => diagnosis !== null)
    .sort((a, b) => (b.lagSeconds ?? 0) - (a.lagSeconds ?? 0))
  if (lagging.length === 0) return null
  const all = (
    <Link to="/groups" search={{ lagging: 'true' }}>
      {lagging.length > GROUPS_SHOWN_MAX ? `${lagging.length - GROUPS_SHOWN_MAX} more` : 'All groups with lag'}
    </Link>
  )
  return (
    <Card title="Lagging groups" actions={all}>
      <DataTable
        label="Lagging groups"
        rows={lagging.slice(0, GROUPS_SHOWN_MAX)}
        columns={COLUMNS}
        rowKey={(group) => group.id}
        empty=""
      />
    </Card>
  )
}
