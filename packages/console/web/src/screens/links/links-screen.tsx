import { Link } from '@tanstack/react-router'
import type { LinkList, LinkSummary } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Command } from '../../components/command.tsx'
import { Notice } from '../../components/notice.tsx'
import type { Column } from '../../components/table/columns.ts'
import { ListPage } from '../../components/table/list-page.tsx'
import { UnreachableBrokers } from '../../components/unreachable-brokers.tsx'
import { LinkBadges } from './link-badges.tsx'
import { PROGRESS_COLUMNS } from './progress-columns.ts'

const COLUMNS: Column<LinkSummary>[] = [
  {
    title: 'Link',
    value: (link) => link.name,
    cell: ({ name }) => (
      <Link to="/links/$link/{-$tab}" params={{ link: name, tab: undefined }}>
        {name}
      </Link>
    ),
  },
  { title: 'State', value: (link) => link.state, cell: (link) => <LinkBadges of={link} /> },
  { title: 'Source', value: (link) => link.bootstrapServers, priority: 2 },
  ...PROGRESS_COLUMNS,
]

export function LinksScreen() {
  const query = useResource<LinkList>('/links')
  return (
    <ListPage
      title="Links"
      query={query}
      rows={({ links }) => links}
      columns={COLUMNS}
      rowKey={(link) => link.name}
      empty="The cluster has no links."
    >
      <UnreachableBrokers
        ids={[...new Set(query.data?.links.flatMap((link) => link.unreachableBrokers))]}
        omitted="parts of the lag"
      />
      {query.data?.links.length === 0 && (
        <Notice tone="info" title="A cluster link copies a Kafka or Kavka cluster with the same offsets">
          <p>Use it for a migration or a standby. This command shows what a link would copy:</p>
          <Command text="kavka link check --from HOST:PORT" />
        </Notice>
      )}
    </ListPage>
  )
}
