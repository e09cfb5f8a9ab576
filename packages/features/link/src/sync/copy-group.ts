/**
 * Copies the offsets of one group. If the link cannot prove that a change is right, the local offset stays, and the
 * comparison names its topic.
 */
import { pushAll } from '@kavka/kernel'
import type { CommittedOffset } from '@kavka/client'
import { copyEpochOf, safeOffsetAfter } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { byPartition, FIRST_ASSIGNMENT_EPOCH, hasMembers, isShareGroup } from '../source/group-offsets.ts'
import { compareActiveGroup } from './active-group.ts'
import { deleteOffsets, followsDeletions } from './deleted-offsets.ts'
import { isInherited, recordOf } from './group-round.ts'
import type { ConfirmedRound } from './group-round.ts'
import type { Comparison, SourceGroup } from './group-status.ts'
import { LocalOffsets } from './local-offsets.ts'
import { isLocalCommit, offsetToCommit } from './offset-rule.ts'

export async function copyGroup(round: ConfirmedRound, group: SourceGroup): Promise<Comparison> {
  const { ports, topics, localGroups, unused, former, progress, readMs } = round
  const own = localGroups.get(group.groupId)
  const isActive = own !== undefined && (await hasMembers(ports.local, own))
  const stored = isActive ? null : await LocalOffsets.read(ports, group)
  if (stored === null) return compareActiveGroup(round, group)
  const locals = byPartition(stored.offsets.filter(({ isAssumed }) => isAssumed !== true))
  const unset = unsetOffsets(round, group, stored)
  if (isShareGroup(group)) await unused.claim(group)
  // No leader epoch marks the copied offsets of a share group, so they all count as copies until it has run here.
  const isCopiedShare =
    isShareGroup(group) &&
    (own === undefined ? stored.assignmentEpoch === FIRST_ASSIGNMENT_EPOCH : await unused.check(own))
  const previous = byPartition(round.previous.get(group.groupId)?.offsets ?? group.offsets)
  const behind = new Set<string>()
  const ahead = new Set<string>()
  const withheld = new Set<string>()
  const ownHigher = new Set(ownOnlyOffsets(round, group, [...locals.values()]).map(({ topic }) => topic))
  let isMoved = isShareGroup(group) && group.offsets.length === 0 && locals.size > 0 && !isCopiedShare
  const commits = group.offsets.flatMap((read) => {
    const record = recordOf(round, read)
    if (record === undefined) return []
    const name = topicPartitionName(read)
    const local = locals.get(name)
    const confirmed = round.confirmed.latest(group.groupId, record, { source: read, readMs }, progress)
    const copied = progress.of(read)
    // An older offset could move a group past the one that it has been reset to.
    const isUsable = confirmed !== null && confirmed.offset <= read.offset && copied?.topicId === record.topicId
    if (!isUsable || confirmed !== read) behind.add(read.topic)
    // An unconfirmed offset is still compared, because a failover must name the differences.
    const source = isUsable ? confirmed : read
    const isReset = isCopiedShare && own !== undefined && source.offset < (local?.offset ?? 0)
    const facts = {
      source,
      local: isReset ? undefined : local,
      endOffset: isUsable ? safeOffsetAfter(record, copied.endOffset) : Infinity,
      copyEpoch: copyEpochOf(record),
      isFormer: local !== undefined && former.isReplaceable(group.groupId, record, local, source),
      // An offset that the previous round lacked may only have been hidden by an ACL.
      hasAdvanced: isCopiedShare || read.offset > (previous.get(name)?.offset ?? Infinity),
    }
    const commit = isUsable ? offsetToCommit(facts) : null
    const isOwn = commit === null && isLocalCommit(facts) && (!isCopiedShare || local!.offset > source.offset)
    if (isOwn) isMoved = true
    else if (isUsable && source.offset > copied.endOffset && copied.lagRecords !== 0) behind.add(read.topic)
    // The offsets of a stopped partition can refer to other records.
    const isComparable = commit === null && local !== undefined && (isOwn || record.state === 'copying')
    if (isComparable && local.offset > source.offset) ahead.add(read.topic)
    if (isOwn && local!.offset > read.offset) ownHigher.add(read.topic)
    if (isOwn && local!.offset < Math.min(source.offset, facts.endOffset)) withheld.add(read.topic)
    return commit ?? []
  })
  pushAll(commits, unset)
  const written = await stored.write(commits, topics)
  for (const { topic } of commits.slice(written.length)) behind.add(topic)
  await former.release(group.groupId, written)
  const absent = absentOffsets(round, group, [...locals.values()])
  const isDeletable = own !== undefined && absent.length > 0 && (await followsDeletions(round, own, stored))
  const deleted = isDeletable ? await deleteOffsets(round, own, absent) : []
  const kept = absent.filter((one) => !deleted.includes(one)).map(({ topic }) => topic)
  const leftovers = isDeletable ? [] : [...new Set(kept)]
  return {
    behind: [...new Set([...behind, ...(isDeletable ? kept : [])])],
    aheadTopics: [...new Set([...leftovers, ...ahead])],
    withheldTopics: [...withheld],
    skippedTopics: isMoved ? leftovers : [],
    isMoved,
    hasLocalMembers: false,
    ownHigherTopics: [...ownHigher],
  }
}

/** The local commits in linked partitions for which the source has no offset. */
function ownOnlyOffsets(round: ConfirmedRound, group: SourceGroup, locals: readonly CommittedOffset[]) {
  const theirs = byPartition(group.offsets)
  return locals
    .filter((one) => one.offset > 0 && !theirs.has(topicPartitionName(one)))
    .filter((one) => recordOf(round, one) !== undefined && !isInherited(round, group, one))
}

/** The coordinator would take these partitions for added ones, and start the group at offset 0 in them. */
function unsetOffsets(round: ConfirmedRound, { unset }: SourceGroup, stored: LocalOffsets): CommittedOffset[] {
  // An empty partition would read as offset 0, which the source lacks.
  const isEmpty = (one: TopicPartition): boolean => round.progress.of(one)?.endOffset === 0
  const known = new Set([...stored.offsets, ...stored.unset].map(topicPartitionName))
  return unset
    .filter((one) => !isEmpty(one) && recordOf(round, one) !== undefined && !known.has(topicPartitionName(one)))
    .map((one) => ({ ...one, offset: -1, leaderEpoch: -1, metadata: '' }))
}

/** The inherited offsets that the source no longer has. Those of a stopped partition cannot be compared. */
function absentOffsets(round: ConfirmedRound, group: SourceGroup, locals: readonly CommittedOffset[]) {
  const theirs = new Set([...group.offsets, ...group.unset].map(topicPartitionName))
  return locals
    .filter((one) => !theirs.has(topicPartitionName(one)) && !round.omitted.has(one.topic))
    .filter((one) => recordOf(round, one)?.state === 'copying' && isInherited(round, group, one))
}
