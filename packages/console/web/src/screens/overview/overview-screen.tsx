import './overview.css'
import type { Overview } from '../../api/contracts.ts'
import { useResource } from '../../api/use-resource.ts'
import { Loaded } from '../../components/loaded.tsx'
import { PageHeader } from '../../components/page-header.tsx'
import { ClusterStats } from './cluster-stats.tsx'
import { EventsCard } from './events-card.tsx'
import { GetStartedCard } from './get-started-card.tsx'
import { Health } from './health.tsx'
import { LaggingGroupsCard } from './lagging-groups-card.tsx'
import { NodeCard } from './node-card.tsx'
import { TimelineCard } from './timeline-card.tsx'
import { useTimeline } from './use-timeline.ts'

export function OverviewScreen() {
  const overview = useResource<Overview>('/overview', 1000)
  const timeline = useTimeline()
  return (
    <>
      <PageHeader title="Overview">
        {overview.data?.clusterId && (
          <span className="muted">
            Cluster <code>{overview.data.clusterId}</code>
          </span>
        )}
      </PageHeader>
      <Loaded query={overview}>
        {(cluster) => (
          <>
            <Health overview={cluster} />
            <GetStartedCard overview={cluster} />
            <ClusterStats overview={cluster} sample={timeline.data?.samples.at(-1)} />
            <LaggingGroupsCard />
            <Loaded query={timeline}>
              {(data) => (
                <div className="overview-main">
                  <TimelineCard timeline={data} />
                  <EventsCard timeline={data} />
                </div>
              )}
            </Loaded>
            <div className="nodes">
              {cluster.nodes.map((node) => (
                <NodeCard key={node.id} node={node} overview={cluster} />
              ))}
            </div>
          </>
        )}
      </Loaded>
    </>
  )
}
