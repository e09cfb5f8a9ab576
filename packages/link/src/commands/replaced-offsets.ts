/** Names the groups for which the source's offsets can be wrong after a `rewind` or `recopy`. */
import { copyEpochOf } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import type { NamedPartition } from '../link-metadata.ts'
import { isShareGroup } from '../source/group-offsets.ts'
import { UnusedGroups } from '../sync/unused-groups.ts'
import { linkOf } from './command.ts'
import type { Command } from './command.ts'
import { localGroups } from './rewound-groups.ts'
import type { LocalGroup } from './rewound-groups.ts'

/** Call it before the command changes an offset. */
export async function replacedOffsetWarnings(
  command: Command,
  partitions: readonly NamedPartition[],
): Promise<string[]> {
  const groups = (await localGroups(command, partitions, false)).filter(({ offsets }) => offsets.length > 0)
  return [
    ...(command.request.choice === 'recopy' ? await localCommits(command, groups) : []),
    ...truncatedShareGroups(groups),
  ]
}

async function localCommits(command: Command, groups: readonly LocalGroup[]): Promise<string[]> {
  const unused = new UnusedGroups(command.ports, linkOf(command))
  const names: string[] = []
  for (const { group, offsets } of groups) {
    if (isShareGroup(group) && (await unused.check(group))) continue
    const places = offsets
      .filter(({ committed, partition }) => committed.leaderEpoch !== copyEpochOf(partition))
      .map(({ committed }) => `offset ${committed.offset} of ${topicPartitionName(committed)}`)
    if (places.length > 0) names.push(`${group.groupId} (${places.join(', ')})`)
  }
  return names.length === 0
    ? []
    : [
        `These groups lose their own commits in this cluster, and get the source's offsets, which can be lower or higher: ${names.join(', ')}. If the source has the same records below those commits, set them again with \`kavka group seek\` when the copy has caught up`,
      ]
}

/** A start offset has no leader epoch, so only the stop shows that it refers to lost records. */
function truncatedShareGroups(groups: readonly LocalGroup[]): string[] {
  const names = groups
    .filter(({ group }) => isShareGroup(group))
    .flatMap(({ group, offsets }) => {
      const places = offsets
        .filter(
          ({ committed, partition: { stopReason, stopOffset } }) =>
            stopReason === 'truncated' && stopOffset >= 0 && committed.offset > stopOffset,
        )
        .map(({ partition }) => `offset ${partition.stopOffset} of ${topicPartitionName(partition)}`)
      return places.length === 0 ? [] : `${group.groupId} (${places.join(', ')})`
    })
  return names.length === 0
    ? []
    : [
        `These share groups were past the offset at which the source lost records: ${names.join(', ')}. The source can keep their higher start offsets, and the link then copies them. Move the groups back in both clusters, or they can skip the new records`,
      ]
}
