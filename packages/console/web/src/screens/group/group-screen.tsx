import { Link, useParams } from '@tanstack/react-router'
import type { GroupDetail } from '../../api/contracts.ts'
import { path } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Badge } from '../../components/badge.tsx'
import { CodeText } from '../../components/code-text.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { Notice } from '../../components/notice.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { StateBadge } from '../../components/state-badge.tsx'
import { Stats } from '../../components/stats.tsx'
import { formatCount, formatLag, formatRate, formatSeconds } from '../../format/quantities.ts'
import { Tabs } from '../../navigation/tabs.tsx'
import { SettingsCard } from '../settings/settings-card.tsx'
import { DeadLetterCard } from './dead-letter-card.tsx'
import { GroupActions } from './group-actions.tsx'
import { LagTab } from './lag-tab.tsx'
import { MembersTab } from './members-tab.tsx'
import { OffsetNotices } from './offset-notices.tsx'
import { RebalancesTab } from './rebalances-tab.tsx'
import { Trend } from './trend.tsx'

function Diagnosis({ diagnosis }: { diagnosis: NonNullable<GroupDetail['diagnosis']> }) {
  return (
    <section aria-label="Why it lags">
      <Notice tone={diagnosis.cause === 'unknown' ? 'info' : 'warning'} title={diagnosis.summary}>
        <p>
          <CodeText text={diagnosis.advice} />
        </p>
        {diagnosis.cause === 'open-transaction' && (
          <p>
            <Link to="/transactions" search={{ q: diagnosis.transactionalId ?? undefined }}>
              Show the transaction
            </Link>
          </p>
        )}
        {diagnosis.evidence.map((fact) => (
          <p key={fact} className="muted">
            {fact}
          </p>
        ))}
      </Notice>
    </section>
  )
}

export function GroupScreen() {
  const { group: id, tab } = useParams({ from: '/groups/$group/{-$tab}' })
  const query = useResource<GroupDetail>(path`/groups/${id}`, 2000)
  return (
    <>
      <PageHeader
        title={id}
        parent={<Link to="/groups">Groups</Link>}
        badges={
          query.data && (
            <>
              <StateBadge state={query.data.state} />
              <Badge>{query.data.type} group</Badge>
            </>
          )
        }
      >
        {query.data && <GroupActions group={query.data} />}
      </PageHeader>
      <Loaded query={query}>
        {(group) => (
          <>
            {group.diagnosis && <Diagnosis diagnosis={group.diagnosis} />}
            <OffsetNotices group={group} />
            <Stats
              items={[
                {
                  label: 'Lag',
                  value: formatLag(group, group.lag),
                  detail: group.trend ? <Trend trend={group.trend} /> : 'Records',
                },
                {
                  label: 'Time lag',
                  value: formatLag(group, group.lagSeconds, formatSeconds),
                  detail: 'Oldest unconsumed record',
                },
                {
                  label: 'Consumed',
                  value: formatRate(group.consumedPerSec),
                  detail: `Produced: ${formatRate(group.producedPerSec)}`,
                },
                {
                  label: 'Members',
                  value: formatCount(group.memberCount),
                  detail: `Coordinator: broker ${group.coordinator}`,
                },
              ]}
            />
            <Tabs label="Group" titles={['Lag', 'Members', 'Rebalances', 'Settings']} />
            {tab === undefined && group.deadLetterTopic !== null && (
              <DeadLetterCard group={group.id} topic={group.deadLetterTopic} />
            )}
            {tab === undefined && <LagTab group={group} />}
            {tab === 'members' && <MembersTab group={group} />}
            {tab === 'rebalances' && <RebalancesTab group={group} />}
            {tab === 'settings' && (
              <SettingsCard
                owner={{ type: 'group', name: id }}
                canEdit={group.authorizedOperations.includes('ALTER_CONFIGS')}
              />
            )}
          </>
        )}
      </Loaded>
    </>
  )
}
