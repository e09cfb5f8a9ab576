/** Derives the status of a group from one round. Pure. */
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkGroupStatus, TopicPartition } from '@kavka/protocol'

export interface SourceGroup extends ListedGroup {
  readonly offsets: readonly CommittedOffset[]
  readonly hasSourceMembers: boolean
}

export interface SyncedGroup extends LinkGroupStatus {
  /** The topics whose offsets are not completely copied. */
  readonly behind: readonly string[]
}

export interface Comparison extends Pick<SyncedGroup, 'behind' | 'aheadTopics' | 'withheldTopics'> {
  readonly isMoved: boolean
}

interface Findings {
  /** Absent if the round has not compared the offsets. */
  readonly comparison: Comparison | undefined
  readonly hasFailed: boolean
  readonly hasDifferentSettings: boolean
  readonly isLinked: (topic: string) => boolean
  /** Returns null if the end of the source is unknown. */
  readonly isTruncated: (offset: CommittedOffset) => boolean | null
}

/** A source often fails in steps, so the `previous` findings stay until a round can check them again. */
export function groupStatus(
  { groupId, offsets, hasSourceMembers }: SourceGroup,
  { comparison, hasFailed, hasDifferentSettings, isLinked, isTruncated }: Findings,
  previous: SyncedGroup | undefined,
): SyncedGroup {
  const names = [...new Set(offsets.map(({ topic }) => topic))].toSorted()
  const topics = names.filter((name) => isLinked(name))
  const { aheadTopics = [], withheldTopics = [] } = comparison ?? previous ?? {}
  const isMoved = comparison?.isMoved ?? previous?.state === 'moved'
  const behind = hasFailed || comparison === undefined ? topics : comparison.behind
  const known = new Set(previous?.truncatedPartitions.map(topicPartitionName))
  const truncatedPartitions = offsets
    .filter((one) => isTruncated(one) ?? known.has(topicPartitionName(one)))
    .map(({ topic, partition }): TopicPartition => ({ topic, partition }))
  const needsReview = aheadTopics.length > 0 || truncatedPartitions.length > 0 || hasDifferentSettings
  const copiedState = hasSourceMembers ? 'active' : needsReview ? 'review' : 'ready'
  return {
    groupId,
    state: isMoved ? 'moved' : hasFailed || behind.length > 0 ? 'behind' : copiedState,
    hasSourceMembers,
    topics,
    unlinkedTopics: names.filter((name) => !isLinked(name)),
    behind,
    withheldTopics,
    aheadTopics,
    truncatedPartitions,
  }
}
