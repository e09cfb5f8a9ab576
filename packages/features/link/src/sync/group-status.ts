/** Derives the status of a group from one round. Pure. */
import { BrokerError } from '@kavka/client'
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import type { Result } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkGroupStatus, LinkProblem, LinkSync, TopicPartition } from '@kavka/protocol'
import type { GroupPositions } from '../source/group-offsets.ts'

export interface SourceGroup extends ListedGroup, GroupPositions {
  readonly hasSourceMembers: boolean
  /** The topics of its members. Null if they are unknown, as in a rebalance. */
  readonly subscribedTopics: readonly string[] | null
}

export interface SyncedGroup extends LinkGroupStatus {
  /** The topics whose offsets are not completely copied. */
  readonly behind: readonly string[]
}

export interface Comparison extends Pick<SyncedGroup, 'behind' | 'aheadTopics' | 'withheldTopics' | 'skippedTopics'> {
  readonly isMoved: boolean
  readonly hasLocalMembers: boolean
  /** The topics in which the group's local commits are above its offsets in the source. */
  readonly ownHigherTopics: readonly string[]
}

export type UncommittedGroup = LinkSync['uncommittedGroups'][number]

interface Findings {
  /** Absent if the round has not compared the offsets. */
  readonly comparison: Comparison | undefined
  readonly hasFailed: boolean
  readonly hasDifferentSettings: boolean
  /** The linked topics in which the group has inherited offsets here. The source may have deleted them. */
  readonly localTopics: readonly string[]
  readonly omittedTopics: readonly string[]
  /** A share group's partitions that the source does not list, and that this cluster would read from offset 0. */
  readonly unlisted: readonly TopicPartition[]
  readonly isLinked: (topic: string) => boolean
  /** Returns null if the end of the source is unknown. */
  readonly isTruncated: (offset: CommittedOffset) => boolean | null
  readonly isExpired: (offset: CommittedOffset) => boolean
}

/** A source often fails in steps, so the `previous` findings stay until a round can check them again. */
export function groupStatus(
  { groupId, offsets, unset, hasSourceMembers }: SourceGroup,
  findings: Findings,
  previous: SyncedGroup | undefined,
): SyncedGroup {
  const { comparison, hasFailed, localTopics, omittedTopics, unlisted, isLinked, isTruncated, isExpired } = findings
  const read = [...offsets, ...unset].map(({ topic }) => topic)
  const names = [...new Set([...read, ...localTopics, ...omittedTopics])].toSorted()
  const topics = names.filter((name) => isLinked(name))
  const { aheadTopics = [], withheldTopics = [], skippedTopics = [] } = comparison ?? previous ?? {}
  const isMoved = comparison?.isMoved ?? previous?.state === 'moved'
  const keptTopics = isMoved ? localTopics.filter((name) => !omittedTopics.includes(name)) : aheadTopics
  // Offsets expire in the source after a group has moved or ended, so those that stay here skip nothing.
  const higher =
    read.length === 0
      ? { aheadTopics: [], skippedTopics: [], keptTopics }
      : { aheadTopics, skippedTopics, keptTopics: [] }
  const behind = hasFailed || comparison === undefined ? topics : comparison.behind
  const known = new Set(previous?.truncatedPartitions.map(topicPartitionName))
  const truncatedPartitions = offsets
    .filter((one) => isTruncated(one) ?? known.has(topicPartitionName(one)))
    .map(({ topic, partition }): TopicPartition => ({ topic, partition }))
  const expiredPartitions = offsets.filter(isExpired).map(({ topic, partition }) => ({ topic, partition }))
  const unsetPartitions = [...unset.filter(({ topic }) => isLinked(topic)), ...unlisted]
  const doubts = [aheadTopics, truncatedPartitions, expiredPartitions, unsetPartitions, omittedTopics]
  const needsReview = findings.hasDifferentSettings || doubts.some(({ length }) => length > 0)
  const copiedState = hasSourceMembers && omittedTopics.length === 0 ? 'active' : needsReview ? 'review' : 'ready'
  return {
    groupId,
    state: isMoved ? 'moved' : hasFailed || behind.length > 0 ? 'behind' : copiedState,
    hasSourceMembers,
    topics,
    unlinkedTopics: names.filter((name) => !isLinked(name)),
    behind,
    withheldTopics,
    ...higher,
    truncatedPartitions,
    expiredPartitions,
    unsetPartitions,
    omittedTopics,
  }
}

/** The first commit of such a group can come after a cutover. */
export function uncommittedGroups(read: readonly SourceGroup[], linked: ReadonlySet<string>): UncommittedGroup[] {
  return read.flatMap(({ groupId, subscribedTopics, offsets }): UncommittedGroup[] => {
    const committed = new Set(offsets.map(({ topic }) => topic))
    const topics = [...new Set(subscribedTopics ?? linked)].filter((name) => linked.has(name) && !committed.has(name))
    return topics.length === 0 ? [] : [{ groupId, topics: subscribedTopics === null ? null : topics.toSorted() }]
  })
}

/** A new local topic has no committed offsets, whatever the group had in the former one. */
export function withoutOffsetsIn(group: SyncedGroup, newTopics: ReadonlySet<string>): SyncedGroup {
  const pending = [...group.topics, ...group.unlinkedTopics].filter((name) => newTopics.has(name))
  return pending.length === 0
    ? group
    : { ...group, state: 'behind', behind: [...new Set([...group.behind, ...pending])] }
}

export function groupProblems(
  results: readonly (readonly [ListedGroup, Result<unknown, Error>])[],
  failure: string,
): LinkProblem[] {
  return results.flatMap(([{ groupId: name }, result]): LinkProblem[] =>
    result.ok ? [] : [{ subject: 'groups', name, message: `${failure}: ${withAdvice(result.error)}` }],
  )
}

/** Returns the message of a group's error without a final period, and with advice if there is any. */
export function withAdvice(error: Error): string {
  return error.message.replace(/\.$/, '') + adviceFor(error)
}

function adviceFor(error: Error): string {
  const cause = error instanceof BrokerError ? error : error.cause
  const errorName = cause instanceof BrokerError ? cause.errorName : null
  if (errorName === 'UNSTABLE_OFFSET_COMMIT')
    return ". Stop the group's transactional producer cleanly, or wait for its transaction.timeout.ms"
  return errorName === 'GROUP_ID_NOT_FOUND'
    ? '. If it is a share group in only one of the clusters, delete the local group, or exclude it with --groups'
    : ''
}
