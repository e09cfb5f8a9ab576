/** A `rewind` or `recopy` replaces local offsets with the source's, which can be wrong for some groups. */
import { copyEpochOf, storedStop } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { NamedPartition } from '../link-metadata.ts'
import { isShareGroup } from '../source/group-offsets.ts'
import { TruncatedOffsets } from '../sync/truncated-offsets.ts'
import { UnusedGroups } from '../sync/unused-groups.ts'
import { linkOf } from './command.ts'
import type { Command } from './command.ts'
import { localGroups } from './rewound-groups.ts'
import type { LocalGroup } from './rewound-groups.ts'

type LocalOffset = LocalGroup['offsets'][number]

/** Stores the facts that only the present offsets show, and returns warnings. Call it before any of them changes. */
export async function noteReplacedOffsets(command: Command, partitions: readonly NamedPartition[]): Promise<string[]> {
  const { ports, request } = command
  const link = linkOf(command)
  const unused = new UnusedGroups(ports, link)
  const groups = await localGroups(command, partitions, !request.validateOnly)
  const moved = request.choice === 'recopy' ? await withLocalCommits(groups, unused) : []
  const truncated = withOffsets(groups, isPastTruncation)
  if (!request.validateOnly) {
    await unused.markUsed(moved.map(({ group }) => group))
    await new TruncatedOffsets(ports, link).note(
      truncated.map(({ group, offsets }) => ({ ...group, offsets: offsets.map(({ committed }) => committed) })),
    )
  }
  const warnings: string[] = []
  if (moved.length > 0)
    warnings.push(
      `These groups lose their own commits in this cluster, and get the source's offsets, which can be lower or higher: ${namesOf(moved, ({ committed }) => committed.offset)}. If the source has the same records below those commits, set them again with \`kavka group seek\` when the copy has caught up`,
    )
  const shareGroups = truncated.filter(({ group }) => isShareGroup(group))
  if (shareGroups.length > 0)
    warnings.push(
      `These share groups were past the offset at which the source lost records: ${namesOf(shareGroups, ({ partition }) => storedStop(partition)!.offset!)}. The source can keep their higher start offsets, and the link then copies them. Move the groups back in both clusters, or they can skip the new records`,
    )
  return warnings
}

async function withLocalCommits(groups: readonly LocalGroup[], unused: UnusedGroups): Promise<LocalGroup[]> {
  const moved: LocalGroup[] = []
  for (const one of withOffsets(groups, ({ committed, partition }) => committed.leaderEpoch !== copyEpochOf(partition)))
    if (!isShareGroup(one.group) || !(await unused.check(one.group))) moved.push(one)
  return moved
}

function isPastTruncation({ committed, partition }: LocalOffset): boolean {
  const stop = storedStop(partition)
  return stop?.reason === 'truncated' && committed.offset > (stop.offset ?? Infinity)
}

function withOffsets(groups: readonly LocalGroup[], isWanted: (offset: LocalOffset) => boolean): LocalGroup[] {
  return groups
    .map((one) => ({ ...one, offsets: one.offsets.filter(isWanted) }))
    .filter(({ offsets }) => offsets.length > 0)
}

function namesOf(groups: readonly LocalGroup[], offsetOf: (offset: LocalOffset) => number): string {
  const textOf = (one: LocalOffset): string => `offset ${offsetOf(one)} of ${topicPartitionName(one.partition)}`
  return groups.map(({ group, offsets }) => `${group.groupId} (${offsets.map(textOf).join(', ')})`).join(', ')
}
