/** Moves committed offsets back before a rewind, or groups would skip the records that get those offsets. */
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import { listed } from '@kavka/operations'
import { GROUP_METADATA_TOPIC, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { groupsOf, hasMembers, isShareGroup, offsetsOf, stableOffsetsOf } from '../source/group-offsets.ts'
import type { GroupOffset } from '../source/group-offsets.ts'
import { memberTopics } from '../source/member-topics.ts'
import type { FormerGroup } from '../sync/former-offsets.ts'
import { withAdvice } from '../sync/group-status.ts'
import { LocalOffsets } from '../sync/local-offsets.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'

const WRITE_TIMEOUT_MS = 10_000

export interface Rewind extends TopicPartition {
  readonly topicId: Uuid
  readonly offset: number
  /** The number of offsets that are set aside. */
  readonly records: number
  /** In a reversal, all offsets get this epoch. It is below the later ones, so a promotion recognizes them. */
  readonly leaderEpoch?: number
  /** A replica may also set the records below the offset aside, and copy them again. */
  readonly mayEmptyLog?: boolean
}

export function removesRecords({ records, mayEmptyLog = false }: Rewind): boolean {
  return records > 0 || mayEmptyLog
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
  const read = (group: ListedGroup) =>
    requireStable ? stableOffsetsOf(local, group, partitions) : offsetsOf(local, group, false)
  const results = await attemptEach(await groupsOf(local), async (group) => ({
    isActive: await hasMembers(local, group),
    offsets: (await read(group)).flatMap((committed) => {
      const partition = byName.get(topicPartitionName(committed))
      return partition === undefined ? [] : [{ committed, partition }]
    }),
  }))
  return results.map(([group, result]) => {
    if (!result.ok)
      throw invalid(
        `Failed to read the offsets of group ${group.groupId}: ${withAdvice(result.error)}. Repeat the command`,
      )
    return { group, ...result.value }
  })
}

/** Names the groups whose members may read a partition that loses records, also before their first commit. */
export async function activeReaders(
  local: KafkaClient,
  groups: Awaited<ReturnType<typeof localGroups<Rewind>>>,
  rewinds: readonly Rewind[],
): Promise<string[]> {
  const replaced = new Set(rewinds.filter(removesRecords).map(({ topic }) => topic))
  const active = groups.filter(({ isActive }) => isActive && replaced.size > 0)
  const results = await attemptEach(active, async ({ group, offsets }) => {
    if (offsets.some(({ partition }) => removesRecords(partition))) return true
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

/**
 * Returns the groups that have offsets in these partitions, with their new offsets. `term` is the runner's term, or
 * zero for topics that are not linked yet.
 */
export async function rewindGroups(command: Command, rewinds: readonly Rewind[], term: Uuid): Promise<FormerGroup[]> {
  const { ports, request } = command
  const byName = new Map(rewinds.map((one) => [topicPartitionName(one), one]))
  const scope = { topics: new Map(rewinds.map((one) => [one.topic, one])), timeoutMs: WRITE_TIMEOUT_MS }
  const isRewound = (one: TopicPartition): boolean => byName.has(topicPartitionName(one))
  const groups = await refuseReaders(command, rewinds, !request.validateOnly)
  const rewound: FormerGroup[] = []
  for (const { group, isActive, offsets } of groups.filter((one) => one.offsets.length > 0)) {
    const changeOf = (one: GroupOffset) =>
      isActive ? null : rewoundOffset(group, one, byName.get(topicPartitionName(one))!)
    const result =
      isActive || request.validateOnly
        ? offsets.map(({ committed }) => changeOf(committed) ?? committed)
        : await LocalOffsets.update({ ...ports, term }, group, scope, (current) => {
            // Another runner can have repeated the command, and copied newer offsets.
            command.checkAwaited()
            return current.filter(isRewound).flatMap((one) => changeOf(one) ?? [])
          })
    if (result === null)
      throw invalid(
        `Failed to move the offsets of group ${group.groupId} back, because the group or the link has changed meanwhile. Stop the group's consumers, and repeat the command`,
      )
    rewound.push({ group, isActive, offsets: result.filter(isRewound) })
  }
  return rewound
}

/** Returns null if the offset needs no write. */
function rewoundOffset(group: ListedGroup, committed: GroupOffset, rewind: Rewind): CommittedOffset | null {
  const { offset, leaderEpoch = committed.leaderEpoch } = rewind
  if (committed.offset > offset) return { ...committed, offset, leaderEpoch, metadata: '' }
  // A share group also remembers acknowledgements above its start offset, until that is written again.
  // Even without diverged records, they would outlast a seek to that offset in the source.
  if (isShareGroup(group)) return rewind.records > 0 || committed.isAssumed !== true ? committed : null
  return leaderEpoch === committed.leaderEpoch ? null : { ...committed, leaderEpoch }
}
