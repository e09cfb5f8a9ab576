import type { TopicSummary } from '../../api/contracts.ts'
import { Badge } from '../../components/badge.tsx'

export function TopicBadges({ topic }: { topic: TopicSummary }) {
  return (
    <>
      {topic.internal && <Badge>Internal</Badge>}
      {topic.link !== undefined && <Badge tone="info">Linked</Badge>}
      {topic.offlinePartitions > 0 && <Badge tone="danger">{topic.offlinePartitions} offline</Badge>}
      {topic.underReplicatedPartitions > 0 && (
        <Badge tone="warning">{topic.underReplicatedPartitions} under-replicated</Badge>
      )}
    </>
  )
}
