/** A reversal replaces the leader epoch with which an idle group would have detected an unclean election. */
import { groupBy, throwUnlessNone } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { isShareGroup } from '../source/group-offsets.ts'
import { epochEnds } from '../source/source-epochs.ts'
import type { refuseReaders, Rewind } from './rewound-groups.ts'

/** The groups are not moved, because a client that always commits an old epoch looks the same. */
export async function undetectedTruncations(
  ports: LinkPorts,
  groups: Awaited<ReturnType<typeof refuseReaders>>,
): Promise<string[]> {
  const offsets = groups
    .filter(({ group }) => !isShareGroup(group))
    .flatMap((one) => one.offsets.map((offset) => ({ groupId: one.group.groupId, ...offset })))
    .filter(({ committed, partition }) => committed.leaderEpoch >= firstOwnEpoch(ports, partition))
  const byEpoch = groupBy(offsets, ({ committed }) => `${topicPartitionName(committed)} ${committed.leaderEpoch}`)
  const ends = await attemptEach([...byEpoch.values()], ([first]) =>
    endOfEpoch(ports, first!.partition, first!.committed.leaderEpoch),
  )
  const affected = ends.flatMap(([ofEpoch, end]) => {
    if (!end.ok) throw end.error
    return ofEpoch
      .filter(({ committed, partition }) => end.value >= 0 && end.value < Math.min(committed.offset, partition.offset))
      .map(({ groupId, partition }) => `${groupId} (${topicPartitionName(partition)} from offset ${end.value})`)
  })
  return affected.length === 0
    ? []
    : [
        `These groups may have been idle during an unclean election in this cluster. After the reversal, they cannot detect the truncation, and can skip records: ${affected.join(', ')}. Move them to those offsets with \`kavka group seek\`, in the cluster where they run next`,
      ]
}

/** Lower epochs mark the offsets that an earlier link has copied or moved back. */
function firstOwnEpoch({ image }: LinkPorts, { topicId, partition }: Rewind): number {
  const record = image().links.topics.get(topicId)?.partitions.get(partition)
  return record === undefined ? 0 : Math.max(record.firstEpoch, record.rewindEpoch)
}

async function endOfEpoch({ local }: LinkPorts, { topic, partition }: Rewind, leaderEpoch: number): Promise<number> {
  const query = { topic, partition, currentLeaderEpoch: -1, leaderEpoch }
  const name = topicPartitionName(query)
  const end = (await epochEnds(await local.connectTo(await local.leaderOf(query)), [query])).get(name)!
  throwUnlessNone(end.errorCode, `Partition ${name} has a new leader. Repeat the command`)
  return end.endOffset
}
