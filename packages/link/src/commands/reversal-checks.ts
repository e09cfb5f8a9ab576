/** Finds the differences between the clusters that a reversal cannot resolve by itself. */
import { listed, listOffsets, offsetsAt, OffsetTime } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { offsetsOf } from '../source/group-offsets.ts'
import { scopeOf } from '../source/link-scope.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import type { Rewind } from './rewound-groups.ts'

/** The source has either deleted such a topic or never received it. The next reversal would copy it there. */
export function refuseAbsentTopics(names: readonly string[]): void {
  if (names.length > 0)
    throw invalid(
      `The source lacks these topics: ${listed(names)}. If they were deleted there, delete them here too. To keep them writable here, use --exclude-topics`,
    )
}

/** The records that a running producer writes during the reversal would be set aside without being reported. */
export async function refuseWriters({ ports: { local }, request }: Command, rewinds: readonly Rewind[]): Promise<void> {
  if (request.quietMs <= 0 || rewinds.length === 0) return
  await local.pause(request.quietMs)
  const ends = await offsetsAt(local, rewinds, OffsetTime.LATEST, { isLogEnd: true })
  const written = rewinds.filter(({ offset, records }, index) => ends[index]! > offset + records)
  if (written.length > 0)
    throw invalid(
      `Stop the producers in this cluster first. These partitions received records during the check: ${listed(written.map(topicPartitionName))}`,
    )
}

export async function laterStarts(
  local: KafkaClient,
  source: KafkaClient,
  partitions: readonly TopicPartition[],
): Promise<string[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time: OffsetTime.EARLIEST }))
  const [ours, theirs] = await Promise.all([listOffsets(local, queries), listOffsets(source, queries)])
  const later = partitions.filter(
    (_, index) => (ours[index]!.value?.offset ?? 0) > (theirs[index]!.value?.offset ?? Infinity),
  )
  return later.length === 0
    ? []
    : [
        `This cluster has deleted old records of ${listed(later.map(topicPartitionName))} that the source still has. They are copied back only if you delete the topic here before the reversal`,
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
): Promise<string[]> {
  const scope = scopeOf(link)
  const selected = groups.filter(({ group, offsets }) => offsets.length > 0 && scope.group(group.groupId))
  const results = await attemptEach(selected, ({ group }) => offsetsOf(source, group, false))
  const absent = results.flatMap(([{ group }, theirs]) => (theirs.ok && theirs.value.length === 0 ? group.groupId : []))
  const warnings = results.flatMap(([{ group, offsets }, theirs]) => {
    if (!theirs.ok) return `Failed to read the offsets of group ${group.groupId} in the source: ${theirs.error.message}`
    const known = new Set(theirs.value.map(topicPartitionName))
    const own = offsets.map(({ committed }) => topicPartitionName(committed)).filter((name) => !known.has(name))
    return own.length === 0 || known.size === 0
      ? []
      : `The source lacks the offsets of group ${group.groupId} in ${listed(own)}. They stay, and keep the link from deleting the group's other offsets. If they were deleted there, delete them here too`
  })
  if (absent.length > 0)
    warnings.push(
      `The source has no offsets for these groups, so they keep their offsets: ${listed(absent)}. If they were deleted there, delete them here too`,
    )
  return warnings
}

/** Only each replica knows whether compaction has replaced shared records by diverged ones. */
export function possibleRecopies({ ports }: Command, rewinds: readonly Rewind[]): string[] {
  const compacted = rewinds.filter(
    ({ topic, offset, records }) =>
      offset > 0 && records > 0 && ports.topicConfig(topic).cleanupPolicy.includes('compact'),
  )
  return compacted.length === 0
    ? []
    : [
        `The link may set these compacted partitions aside completely and copy them again: ${listed(compacted.map(topicPartitionName))}. Keep their consumers stopped until \`kavka link status\` shows no lag`,
      ]
}
