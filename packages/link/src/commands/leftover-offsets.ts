/** Names the local committed offsets that the source lacks. Users delete offsets to read a topic again. */
import { listed } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import { attempt, attemptEach } from '../attempts.ts'
import { partitionsOf } from '../link-metadata.ts'
import { isShareGroup, offsetsOf } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import { FormerOffsets } from '../sync/former-offsets.ts'
import { UnusedGroups } from '../sync/unused-groups.ts'
import type { Command } from './command.ts'
import { localGroups } from './rewound-groups.ts'
import type { LocalGroup } from './rewound-groups.ts'

interface Leftovers {
  readonly warnings: readonly string[]
  /** One for each group that the source did not return. Its local offsets can be outdated. */
  readonly failures: readonly string[]
}

/** For a promotion: the copied offsets, and those from before a reversal, that the link could not safely delete. */
export async function leftoverOffsets(
  command: Command,
  link: LinkRecord,
  source: KafkaClient,
  topics: readonly LinkedTopic[],
): Promise<Leftovers> {
  if (topics.length === 0) return { warnings: [], failures: [] }
  const groups = await attempt(() => localGroups(command, topics.flatMap(partitionsOf), false))
  if (!groups.ok)
    return {
      warnings: [`The committed offsets were not compared with the source. ${groups.error.message}`],
      failures: [],
    }
  const inherited = inheritedOffsets(command, link, groups.value)
  const { warnings, failures } = await offsetsOnlyHere(link, source, inherited)
  return { warnings: [...warnings, ...excludedGroups(link, groups.value)], failures }
}

/** The same for a failover, which knows the source's groups only from the runner's last round. */
export function unmatchedOffsets(command: Command, link: LinkRecord, groups: readonly LocalGroup[]): string[] {
  const { groups: synced, readMs } = command.runnerOf(link.linkId).groups
  if (readMs === null) return []
  const scope = scopeOf(link)
  const known = new Map(
    synced.map(({ groupId, topics, aheadTopics }) => [groupId, new Set([...topics, ...aheadTopics])]),
  )
  const unmatched = groups.flatMap((one) => {
    const offsets = one.offsets.filter(({ committed }) => known.get(one.group.groupId)?.has(committed.topic) !== true)
    return scope.group(one.group.groupId) && offsets.length > 0 ? { ...one, offsets } : []
  })
  const inherited = inheritedOffsets(command, link, unmatched).filter(({ offsets }) => offsets.length > 0)
  return inherited.length === 0
    ? []
    : [
        `These groups keep offsets that the link did not find when it last read the source: ${inherited.map(({ group }) => group.groupId).join(', ')}. If they were deleted there, delete them here too`,
      ]
}

/** Omits the groups' own commits. */
function inheritedOffsets(command: Command, link: LinkRecord, groups: readonly LocalGroup[]) {
  const unused = new UnusedGroups(command.ports, link)
  const former = new FormerOffsets(command.ports, link)
  return groups.map(({ group, isActive, offsets }) => ({
    group,
    offsets: offsets.filter(({ committed, partition }) => {
      if (link.isReversed && !isActive) return committed.leaderEpoch <= copyEpochOf(partition)
      // The offsets of a share group have no leader epoch.
      if (isShareGroup(group)) return !isActive && unused.isClaimed(group)
      return (
        committed.leaderEpoch === copyEpochOf(partition) || former.isReplaceable(group.groupId, partition, committed)
      )
    }),
  }))
}

/** Names the groups that keep copied offsets although `--groups` has been changed to exclude them. */
export function excludedGroups(link: LinkRecord, groups: readonly LocalGroup[]): string[] {
  const scope = scopeOf(link)
  const excluded = groups.filter(
    ({ group, offsets }) =>
      !scope.group(group.groupId) &&
      offsets.some(({ committed, partition }) => committed.leaderEpoch === copyEpochOf(partition)),
  )
  return excluded.length === 0
    ? []
    : [
        `These groups do not match --groups, but keep the offsets that the link copied earlier. Set or delete those offsets before you start the groups: ${excluded.map(({ group }) => group.groupId).join(', ')}`,
      ]
}

/** Such offsets stay, because the failover may have come before their first copy. */
export async function offsetsOnlyHere(
  link: LinkRecord,
  source: KafkaClient,
  groups: readonly {
    readonly group: ListedGroup
    readonly offsets: readonly { readonly committed: TopicPartition }[]
  }[],
): Promise<Leftovers> {
  const scope = scopeOf(link)
  const selected = groups.filter(({ group, offsets }) => offsets.length > 0 && scope.group(group.groupId))
  const results = await attemptEach(selected, ({ group }) => offsetsOf(source, group, false))
  const absent = results.flatMap(([{ group }, theirs]) => (theirs.ok && theirs.value.length === 0 ? group.groupId : []))
  const warnings = results.flatMap(([{ group, offsets }, theirs]) => {
    if (!theirs.ok) return []
    const known = new Set(theirs.value.map(topicPartitionName))
    const own = offsets.map(({ committed }) => topicPartitionName(committed)).filter((name) => !known.has(name))
    return own.length === 0 || known.size === 0
      ? []
      : `The source lacks the offsets of group ${group.groupId} in ${listed(own)}. They stay, and keep the link from deleting the group's other offsets. If they were deleted there, delete them here too`
  })
  if (absent.length > 0)
    warnings.push(
      `The source has no offsets for these groups, so they keep their offsets: ${absent.map((groupId) => groupId || '""').join(', ')}. If they were deleted there, delete them here too`,
    )
  const failures = results.flatMap(([{ group }, theirs]) =>
    theirs.ok ? [] : `Failed to read the offsets of group ${group.groupId} in the source: ${theirs.error.message}`,
  )
  return { warnings, failures }
}
