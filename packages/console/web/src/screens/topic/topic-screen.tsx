import { Link, useParams } from '@tanstack/react-router'
import type { TopicDetail } from '../../api/contracts.ts'
import { isGone, path } from '../../api/request.ts'
import { useResource } from '../../api/use-resource.ts'
import { Ago } from '../../components/ago.tsx'
import { Loaded } from '../../components/loaded.tsx'
import { Notice } from '../../components/notice.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { Stats } from '../../components/stats.tsx'
import { formatBytes, formatCount, formatRate, formatTopicLag } from '../../format/quantities.ts'
import { Tabs } from '../../navigation/tabs.tsx'
import { RecordsTab } from '../records/records-tab.tsx'
import { SettingsCard } from '../settings/settings-card.tsx'
import { PartitionsTab } from './partitions-tab.tsx'
import { ProducersTab } from './producers-tab.tsx'
import { TopicActions } from './topic-actions.tsx'
import { TopicBadges } from './topic-badges.tsx'
import { TopicGroupsTab } from './topic-groups-tab.tsx'
import { UnresponsiveNotice } from './unresponsive-notice.tsx'

export function TopicScreen() {
  const { topic: name, tab } = useParams({ from: '/topics/$topic/{-$tab}' })
  const query = useResource<TopicDetail>(path`/topics/${name}`)
  const live = isGone(query.error) ? undefined : query.data
  return (
    <>
      <PageHeader title={name} parent={<Link to="/topics">Topics</Link>} badges={live && <TopicBadges topic={live} />}>
        {live && <TopicActions topic={live} />}
      </PageHeader>
      <Loaded query={query}>
        {(topic) => (
          <>
            {topic.link !== undefined && (
              <Notice tone="neutral" title="This topic is read-only">
                <p>
                  Cluster link{' '}
                  <Link to="/links/$link/{-$tab}" params={{ link: topic.link, tab: undefined }}>
                    {topic.link}
                  </Link>{' '}
                  copies it from another cluster. A promotion or failover makes it writable.
                </p>
              </Notice>
            )}
            <UnresponsiveNotice brokers={topic.unresponsiveBrokers} />
            <Stats
              items={[
                { label: 'Records', value: formatCount(topic.records) },
                {
                  label: topic.remoteBytes === undefined ? 'Size' : 'Local size',
                  value: formatBytes(topic.sizeBytes),
                  detail: topic.remoteBytes !== undefined && `Remote: ${formatBytes(topic.remoteBytes)}`,
                },
                { label: 'Rate', value: formatRate(topic.recordsInPerSec) },
                { label: 'Last record', value: <Ago ms={topic.lastRecordMs} /> },
                { label: 'Largest lag', value: formatTopicLag(topic) },
                {
                  label: 'Partitions × replicas',
                  value: `${formatCount(topic.partitions)} × ${topic.replicationFactor}`,
                },
              ]}
            />
            <Tabs label="Topic" titles={['Records', 'Partitions', 'Groups', 'Producers', 'Settings']} />
            {tab === undefined && <RecordsTab topic={topic} />}
            {tab === 'partitions' && <PartitionsTab topic={topic} />}
            {tab === 'groups' && <TopicGroupsTab topic={name} />}
            {tab === 'producers' && <ProducersTab topic={name} />}
            {tab === 'settings' && (
              <SettingsCard
                owner={{ type: 'topic', name }}
                canEdit={topic.authorizedOperations.includes('ALTER_CONFIGS')}
              />
            )}
          </>
        )}
      </Loaded>
    </>
  )
}
