/** What the steps of one round of `GroupSync` share. */
import type { ListedGroup } from '@kavka/client'
import type { LinkedPartition, LinkedTopic } from '@kavka/controller'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import type { Source } from '../source/source.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import type { UnusedGroups } from './unused-groups.ts'

export interface GroupRound {
  readonly ports: LinkPorts
  readonly link: LinkRecord
  readonly source: Source
  readonly topics: ReadonlyMap<string, LinkedTopic>
  /** Those that match the link's pattern. */
  readonly localGroups: ReadonlyMap<string, ListedGroup>
  readonly unused: UnusedGroups
}

/** The round has waited for the fetches that confirm what it read before `readMs`. */
export interface ConfirmedRound extends GroupRound {
  readonly progress: ClusterProgress
  readonly readMs: number
}

/** Uses the latest metadata, because a failover does not wait for a round. */
export function recordOf(
  { ports, topics }: GroupRound,
  { topic, partition }: TopicPartition,
): LinkedPartition | undefined {
  const known = topics.get(topic)
  const current = known && ports.image().links.topics.get(known.topicId)
  return current?.state === 'linked' ? current.partitions.get(partition) : undefined
}
