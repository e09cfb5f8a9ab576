/** What the steps of one round of `GroupSync` share. */
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import type { LinkedPartition, LinkedTopic } from '@kavka/controller'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { isShareGroup } from '../source/group-offsets.ts'
import type { Source } from '../source/source.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import type { ConfirmedOffsets } from './confirmed-offsets.ts'
import type { FormerOffsets } from './former-offsets.ts'
import type { SourceGroup } from './group-status.ts'
import type { UnusedGroups } from './unused-groups.ts'

export interface GroupRound {
  readonly ports: LinkPorts
  readonly link: LinkRecord
  readonly source: Source
  readonly topics: ReadonlyMap<string, LinkedTopic>
  /** The linked topics that the source has deleted, recreated or hidden. It omits their offsets. */
  readonly omitted: ReadonlySet<string>
  /** Those that match the link's pattern. */
  readonly localGroups: ReadonlyMap<string, ListedGroup>
  /** The source's groups in the previous round. */
  readonly previous: ReadonlyMap<string, SourceGroup>
  readonly unused: UnusedGroups
  readonly former: FormerOffsets
  readonly confirmed: ConfirmedOffsets
  readonly confirmedDeletions: ConfirmedOffsets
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

/** Whether a local offset is a copy, or is from before a reversal. Any other one is a local commit. */
export function isInherited(round: GroupRound, group: ListedGroup, local: CommittedOffset): boolean {
  const record = recordOf(round, local)
  if (record === undefined) return false
  if (isShareGroup(group)) return local.offset > 0 && round.unused.isClaimed(group)
  return local.leaderEpoch === copyEpochOf(record) || round.former.isReplaceable(group.groupId, record, local)
}
