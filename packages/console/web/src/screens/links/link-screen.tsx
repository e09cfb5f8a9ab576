import { Link, useParams } from '@tanstack/react-router'
import type { LinkDetail } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Badge } from '../../components/badge.tsx'
import { Card } from '../../components/card.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { Stats } from '../../components/stats.tsx'
import type { Stat } from '../../components/stats.tsx'
import type { Column } from '../../components/table/columns.ts'
import { DataTable } from '../../components/table/data-table.tsx'
import { formatByteRate, formatCount, formatDuration } from '../../format/quantities.ts'
import { GroupLink } from '../../navigation/group-link.tsx'
import { Tabs } from '../../navigation/tabs.tsx'
import { TopicLink } from '../../navigation/topic-link.tsx'
import { ChecklistCard } from './checklist-card.tsx'
import { FindingsCard } from './findings-card.tsx'
import { LinkBadges } from './link-badges.tsx'
import { LinkNotices } from './link-notices.tsx'
import { PROGRESS_COLUMNS } from './progress-columns.ts'
import './links.css'

const GROUP_BADGES = {
  behind: <Badge tone="warning">Behind</Badge>,
  active: <Badge tone="info">Active in the source</Badge>,
  ready: <Badge tone="good">Ready to move</Badge>,
  review: <Badge tone="warning">Needs review</Badge>,
  moved: <Badge>Moved</Badge>,
  unknown: <Badge>Unknown</Badge>,
}

const TOPIC_COLUMNS: Column<LinkDetail['topics'][number]>[] = [
  { title: 'Topic', value: (topic) => topic.name, cell: (topic) => <TopicLink topic={topic.name} /> },
  {
    title: 'State',
    value: (topic) => (topic.stoppedPartitions > 0 ? 'stopped' : topic.state),
    cell: (topic) => <LinkBadges of={topic} />,
  },
  ...PROGRESS_COLUMNS,
]

const GROUP_COLUMNS: Column<LinkDetail['groups'][number]>[] = [
  { title: 'Group', value: (group) => group.groupId, cell: (group) => <GroupLink group={group.groupId} /> },
  { title: 'State', value: (group) => group.state, cell: (group) => GROUP_BADGES[group.state] },
  {
    title: 'Members in the source',
    value: (group) => (group.hasSourceMembers === null ? '–' : group.hasSourceMembers ? 'Yes' : 'No'),
    priority: 2,
  },
  { title: 'Topics', value: (group) => group.topics.join(', '), priority: 2 },
  { title: 'Not linked', value: (group) => group.unlinkedTopics.join(', ') || '–', priority: 3 },
]

function statsOf(link: LinkDetail): Stat[] {
  const ready = link.groups.filter(({ state }) => state === 'ready').length
  const isUnknown = link.groupsAgeMs === null || link.groups.some(({ state }) => state === 'unknown')
  return [
    { label: 'Lag in records', value: formatCount(link.lagRecords) },
    { label: 'Time lag', value: formatDuration(link.lagMs) },
    { label: 'Time left', value: formatDuration(link.remainingMs) },
    {
      label: 'Rate',
      value: formatByteRate(link.bytesPerSecond),
      detail: link.throttle > 0 && `Throttle: ${formatByteRate(link.throttle)} per broker`,
    },
    {
      label: 'Partitions',
      value: formatCount(link.partitions),
      detail: link.verified !== null && `${link.verified} verified`,
    },
    { label: 'Groups ready', value: isUnknown ? '–' : `${ready} of ${link.groups.length}` },
  ]
}

function GroupsCard({ link: { groups, groupsAgeMs } }: { link: LinkDetail }) {
  const isKnown = groupsAgeMs !== null
  return (
    <Card
      title="Groups of the source"
      actions={isKnown && <span className="muted">Read {formatDuration(groupsAgeMs)} ago</span>}
    >
      <DataTable
        label="Groups"
        rows={groups}
        columns={GROUP_COLUMNS}
        rowKey={(group) => group.groupId}
        order="Group"
        empty={
          isKnown
            ? 'The link has found no group with committed offsets for these topics yet.'
            : 'The groups are unknown.'
        }
      />
    </Card>
  )
}

export function LinkScreen() {
  const { link: name, tab } = useParams({ from: '/links/$link/{-$tab}' })
  const query = useResource<LinkDetail>(path`/links/${name}`)
  return (
    <>
      <PageHeader
        title={name}
        parent={<Link to="/links">Links</Link>}
        badges={query.data && <LinkBadges of={query.data} />}
      />
      <Loaded query={query}>
        {(link) => (
          <>
            <p className="muted">
              Source: {link.bootstrapServers.replaceAll(',', ', ')} ({link.securityProtocol}, cluster{' '}
              {link.sourceClusterId})
            </p>
            <LinkNotices link={link} />
            {link.state !== 'ended' && <Stats items={statsOf(link)} />}
            <Tabs label="Link" titles={['Cutover', 'Topics', 'Groups']} />
            {tab === undefined && <FindingsCard findings={link.findings} />}
            {tab === undefined && <ChecklistCard steps={link.checklist} />}
            {tab === 'topics' && (
              <div className="card">
                <DataTable
                  label="Topics"
                  rows={link.topics}
                  columns={TOPIC_COLUMNS}
                  rowKey={(topic) => topic.name}
                  order="Topic"
                  empty="The link has no topics that you may describe."
                />
              </div>
            )}
            {tab === 'groups' && <GroupsCard link={link} />}
          </>
        )}
      </Loaded>
    </>
  )
}
