/** Moves committed offsets back before a rewind, or groups would skip the records that get those offsets. */
import { listed } from '@kavka/client'
import type { CommittedOffset, KafkaClient } from '@kavka/client'
import { GROUP_METADATA_TOPIC, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { groupsOf, hasMembers, isShareGroup, offsetsOf, writeOffsets } from '../source/group-offsets.ts'
import { memberTopics } from '../source/member-topics.ts'
import type { FormerGroup } from '../sync/former-offsets.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'

export interface Rewind extends TopicPartition {
  readonly offset: number
  /** The number of offsets that are set aside. */
  readonly records: number
  /** In a reversal, all offsets get this epoch. It is below the later ones, so a promotion recognizes them. */
  readonly leaderEpoch?: number
}

export type LocalGroup = Awaited<ReturnType<typeof localGroups<NamedPartition>>>[number]

/** Returns all local groups, with their offsets in these partitions. */
export async function localGroups<Partition extends TopicPartition>(
  { ports: { local, image } }: Command,
  partitions: readonly Partition[],
  requireStable: boolean,
) {
  // No broker lists the groups of an offline coordinator.
  if (
    image()
      .topics.byName.get(GROUP_METADATA_TOPIC)
      ?.partitions.some(({ leader }) => leader === null) === true
  )
    throw invalid(`This cluster has an offline partition of ${GROUP_METADATA_TOPIC}. Run \`kavka cluster health\``)
  const byName = new Map(partitions.map((one) => [topicPartitionName(one), one]))
  const results = await attemptEach(await groupsOf(local), async (group) => ({
    isActive: await hasMembers(local, group),
    offsets: (await offsetsOf(local, group, requireStable)).flatMap((committed) => {
      const partition = byName.get(topicPartitionName(committed))
      return partition === undefined ? [] : [{ committed, partition }]
    }),
  }))
  return results.map(([group, result]) => {
    if (!result.ok)
      throw invalid(`Failed to read the offsets of group ${group.groupId}: ${result.error.message}. Repeat the command`)
    return { group, ...result.value }
  })
}

/** Names the groups whose members may read a partition that loses records, also before their first commit. */
export async function activeReaders(
  local: KafkaClient,
  groups: Awaited<ReturnType<typeof localGroups<Rewind>>>,
  rewinds: readonly Rewind[],
): Promise<string[]> {
  const replaced = new Set(rewinds.filter(({ records }) => records > 0).map(({ topic }) => topic))
  const active = groups.filter(({ isActive }) => isActive && replaced.size > 0)
  const results = await attemptEach(active, async ({ group, offsets }) => {
    if (offsets.some(({ partition }) => partition.records > 0)) return true
    // Kafka Streams restores its state without subscribing.
    if ([...replaced].some((topic) => topic.startsWith(`${group.groupId}-`) && topic.endsWith('-changelog')))
      return true
    return (await memberTopics(local, group))?.some((topic) => replaced.has(topic)) ?? true
  })
  return results.flatMap(([{ group }, reads]) => (reads.ok && !reads.value ? [] : group.groupId))
}

/** Returns all local groups. Throws if a group with members reads a partition that loses records. */
export async function refuseReaders(command: Command, rewinds: readonly Rewind[], requireStable = true) {
  const groups = await localGroups(command, rewinds, requireStable)
  const reading = await activeReaders(command.ports.local, groups, rewinds)
  if (reading.length > 0)
    throw invalid(
      `Stop the consumers of these groups in this cluster first, because they may have read records that will be replaced: ${listed(reading)}`,
    )
  return groups
}

/** Returns the groups that have offsets in these partitions, with their new offsets. */
export async function rewindGroups(command: Command, rewinds: readonly Rewind[]): Promise<FormerGroup[]> {
  const { ports, request } = command
  const rewound: FormerGroup[] = []
  for (const { group, isActive, offsets } of await refuseReaders(command, rewinds, !request.validateOnly)) {
    const changes = offsets.map(({ committed, partition: rewind }): CommittedOffset | null => {
      if (isActive) return null
      const { offset, leaderEpoch = committed.leaderEpoch } = rewind
      if (committed.offset > offset) return { ...committed, offset, leaderEpoch, metadata: '' }
      // A share group also remembers acknowledgements above its start offset, until that is written again.
      // Even without diverged records, they would outlast a seek to that offset in the source.
      if (isShareGroup(group)) return rewind.records > 0 || committed.isAssumed !== true ? committed : null
      return leaderEpoch === committed.leaderEpoch ? null : { ...committed, leaderEpoch }
    })
    // Another runner can have repeated the command, and copied newer offsets.
    command.checkAwaited()
    if (!request.validateOnly)
      await writeOffsets(
        ports.local,
        group,
        changes.filter((one) => one !== null),
      )
    rewound.push({ group, isActive, offsets: offsets.map(({ committed }, index) => changes[index] ?? committed) })
  }
  return rewound.filter(({ offsets }) => offsets.length > 0)
}
