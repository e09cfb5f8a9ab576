/** Names the groups that may skip or repeat records after a cutover. */
import { listed } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkSync } from '@kavka/protocol'
import { partitionsOf } from '../link-metadata.ts'
import { HIDDEN_GROUPS } from '../source/permissions.ts'
import type { DeletionHistory } from '../sync/deletion-history.ts'
import type { SyncedGroup } from '../sync/group-status.ts'

export function promotionWarnings(groups: readonly SyncedGroup[], promoted: readonly LinkedTopic[]): string[] {
  const names = new Set(promoted.map(({ name }) => name))
  const warnings: string[] = []
  for (const { groupId, hasSourceMembers, topics, behind } of names.size === 0 ? [] : groups) {
    if (hasSourceMembers && topics.some((name) => names.has(name)))
      warnings.push(
        `Group ${groupId} still has members in the source. Their later commits are not copied, so the group may read some records again. Where it has no offset, auto.offset.reset can skip records`,
      )
    // The application that writes a promoted topic can read one that stays linked.
    if (!hasSourceMembers && behind.length > 0)
      warnings.push(
        `The offsets of group ${groupId} in ${listed(behind)} are not completely copied. Start it here only when \`kavka link status\` shows it as ready, or it processes records again`,
      )
  }
  return warnings
}

export function failoverWarnings(groups: readonly SyncedGroup[], topics: readonly LinkedTopic[]): string[] {
  const names = new Set(topics.map(({ name }) => name))
  const affected = groups.filter(({ behind }) => behind.some((name) => names.has(name)))
  return affected.length === 0
    ? []
    : [
        `The last offsets of these groups were not completely copied, so their copies can be lower, higher or missing. A group without an offset applies auto.offset.reset or share.auto.offset.reset. Check them before you start the groups: ${affected.map(({ groupId }) => groupId).join(', ')}`,
      ]
}

export function deletionWarnings(history: DeletionHistory, topics: readonly LinkedTopic[]): string[] {
  const groups = history.groupsOf(new Set(topics.map(({ name }) => name)))
  return groups.length === 0
    ? []
    : [
        `The source has deleted, expired or lost the offsets of these groups, so they can apply auto.offset.reset here too: ${groups.join(', ')}. The log event link-offsets-deleted has the old offsets, which \`kavka group seek\` can set again`,
      ]
}

/** For both kinds of cutover. */
export function groupDifferences(
  { groups, differentSettings, mayHideGroups, uncommittedGroups }: LinkSync,
  topics: readonly LinkedTopic[],
): string[] {
  const settings = (topics.length === 0 ? [] : differentSettings).map(
    ({ groupId, names }) =>
      `Share group ${groupId} has other values for ${names.join(', ')} here than in the source. Check them before you start the group. The link replaces no value that was set here, and none of a group that has moved or has offsets in a topic that is writable or from another source. It also skips a group whose settings the source copies from this cluster`,
  )
  return [
    ...(mayHideGroups ? [HIDDEN_GROUPS] : []),
    ...movedGroupWarnings(groups, topics),
    ...truncationWarnings(groups, topics),
    ...expiryWarnings(groups, topics),
    ...unsetWarnings(groups, topics),
    ...omissionWarnings(groups, topics),
    ...uncommittedWarnings(uncommittedGroups, topics),
    ...settings,
  ]
}

/** Names the groups whose own commits have kept the link from copying their offsets. */
function movedGroupWarnings(groups: LinkSync['groups'], topics: readonly LinkedTopic[]): string[] {
  const names = new Set(topics.map(({ name }) => name))
  const warnings: string[] = []
  for (const { groupId, aheadTopics, skippedTopics, withheldTopics } of groups) {
    if (aheadTopics.some((name) => names.has(name)))
      warnings.push(
        `Group ${groupId} has higher offsets here than in the source, which is expected if you have moved it. Otherwise reset them before you start it, or it skips records`,
      )
    const skipped = skippedTopics.filter((name) => names.has(name))
    if (skipped.length > 0)
      warnings.push(
        `Group ${groupId} has moved, so it keeps higher offsets in ${skipped.join(', ')} than in the source. If they were reset or deleted there, set them with \`kavka group seek\`, or the group skips records`,
      )
    const withheld = withheldTopics.filter((name) => names.has(name))
    if (withheld.length > 0)
      warnings.push(
        `Group ${groupId} has members or its own commits in this cluster, so its later offsets in ${withheld.join(', ')} are not copied. Set them with \`kavka group seek\`, or the group reads records again or applies auto.offset.reset. After a rewind, keep the local offsets, because the source's can refer to lost records`,
      )
  }
  return warnings
}

function uncommittedWarnings(groups: LinkSync['uncommittedGroups'], topics: readonly LinkedTopic[]): string[] {
  const names = new Set(topics.map(({ name }) => name))
  const risk =
    'It can skip records there, because it applies auto.offset.reset or continues at an offset that only this cluster has. Check its offsets before you start it'
  return (names.size === 0 ? [] : groups).flatMap(({ groupId, topics: read }) => {
    const subject = `Group ${groupId} had members in the source at the link's last check`
    if (read === null)
      return `${subject}. Their subscriptions are unknown, so it may read a topic in which it has not committed. ${risk}`
    const affected = read.filter((name) => names.has(name))
    return affected.length === 0 ? [] : `${subject}, but had not committed in ${listed(affected)}. ${risk}`
  })
}

function omissionWarnings(groups: LinkSync['groups'], topics: readonly LinkedTopic[]): string[] {
  return topics.flatMap(({ name }) => {
    const affected = groups.filter(({ omittedTopics }) => omittedTopics.includes(name)).map(({ groupId }) => groupId)
    return affected.length === 0
      ? []
      : `The source has deleted, recreated or hidden topic ${name}, and the link has neither copied nor compared its offsets since then. Check these groups before you start them, because they can have old offsets or those of a trial in this cluster: ${affected.join(', ')}`
  })
}

function truncationWarnings(groups: LinkSync['groups'], topics: readonly LinkedTopic[]): string[] {
  const names = new Set(topics.flatMap(partitionsOf).map(topicPartitionName))
  return groups.flatMap(({ groupId, truncatedPartitions }) => {
    const affected = truncatedPartitions.map(topicPartitionName).filter((name) => names.has(name))
    return affected.length === 0
      ? []
      : `Group ${groupId} has committed offsets beyond the end of their leader epoch in ${listed(affected)}, beyond the end of the log, or past records that the source has lost. If the source has recreated the topic or had an unclean leader election there, the group skips records. Set its offsets with \`kavka group seek\``
  })
}

function expiryWarnings(groups: LinkSync['groups'], topics: readonly LinkedTopic[]): string[] {
  const names = new Set(topics.map(({ name }) => name))
  return groups.flatMap(({ groupId, expiredPartitions }) => {
    const affected = expiredPartitions.filter(({ topic }) => names.has(topic)).map(topicPartitionName)
    return affected.length === 0
      ? []
      : `This cluster has deleted offsets of ${listed(affected)} that group ${groupId} has not read in the source. The group continues at the log start offset here, unless it has committed a higher one. If it needs their records and the source still has them, read them there`
  })
}

function unsetWarnings(groups: LinkSync['groups'], topics: readonly LinkedTopic[]): string[] {
  const names = new Set(topics.map(({ name }) => name))
  return groups.flatMap(({ groupId, state, unsetPartitions }) => {
    const affected = unsetPartitions.filter(({ topic }) => names.has(topic)).map(topicPartitionName)
    const advice =
      state === 'moved'
        ? 'The group has already moved. Unless you set these offsets here before that, it can have skipped waiting records. A seek back also delivers the records that it has acknowledged since then'
        : 'The group can skip waiting records there, or receive old ones. Before you start it, set all these offsets here to its first unprocessed records: run `kavka group seek` with --topic and --partition. If you are unsure, use --to start'
    return affected.length === 0
      ? []
      : `The source has stored no start offset of share group ${groupId} in ${affected.join(', ')}. ${advice}`
  })
}
