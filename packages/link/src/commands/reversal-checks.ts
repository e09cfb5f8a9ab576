/** Finds the differences between the clusters that a reversal cannot resolve by itself. */
import { describeTopicSetting, listed, listOffsets, offsetsAt, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { followerStarts } from '../source/follower-starts.ts'
import { hiddenAmong, uncopyableAmong } from '../source/hidden-topics.ts'
import type { Source } from '../source/source.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import type { Rewind } from './rewound-groups.ts'

const COMPACTION_DELAYS = [
  {
    key: 'min.compaction.lag.ms',
    field: 'minCompactionLagMs',
    lacking: 'records',
    advice: 'Run `kavka link verify` before you promote them',
  },
  {
    key: 'delete.retention.ms',
    field: 'deleteRetentionMs',
    lacking: 'tombstones',
    advice: 'Let their consumers catch up in the source before you move them here',
  },
] as const

/** The advice for an absent topic is to delete it here, which must not follow from a missing permission. */
export async function refuseHiddenTopics(source: Source, absent: readonly string[]): Promise<void> {
  const hidden = await hiddenAmong(source, absent)
  if (hidden.length > 0)
    throw invalid(
      `The link's principal lacks Describe on these topics in the source: ${listed(hidden)}. Grant it, or use --exclude-topics to keep them writable here`,
    )
}

/** A reversal can empty a compacted log, so the link must be able to copy it again. */
export async function refuseDeniedTopics(source: Source, names: readonly string[]): Promise<void> {
  const denied = await uncopyableAmong(source, names)
  if (denied.length > 0)
    throw invalid(
      `The link's principal lacks Read or DescribeConfigs on these topics in the source: ${listed(denied)}. Grant both, or use --exclude-topics to keep them writable here`,
    )
}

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

export async function differentStarts(
  local: KafkaClient,
  source: Source,
  partitions: readonly (TopicPartition & { readonly offset: number })[],
): Promise<string[]> {
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time: OffsetTime.EARLIEST }))
  const [ours, theirs] = await Promise.all([listOffsets(local, queries), listOffsets(source.client, queries)])
  const startingLater = (later: typeof ours, earlier: typeof ours): string =>
    partitions
      .filter(
        ({ offset }, index) =>
          Math.min(offset, later[index]!.value?.offset ?? 0) > (earlier[index]!.value?.offset ?? Infinity),
      )
      .map(topicPartitionName)
      .join(', ')
  const [here, there] = [startingLater(ours, theirs), startingLater(theirs, ours)]
  const warnings: string[] = []
  if (here !== '')
    warnings.push(
      `This cluster has deleted old records of ${here} that the source still has. They are copied back only if you delete the topic here before the reversal, which also deletes its diverged records`,
    )
  if (there !== '')
    warnings.push(
      `The source has deleted old records of ${there} that this cluster still has. The link deletes them here too, or stops as expired. After an unclean election here, they can include new records that the source has never had. Save them before the reversal if you need them`,
    )
  const followers = await followerStarts(source, partitions)
  const endangered = partitions.filter(
    (one, index) =>
      Math.min(one.offset, followers.of(one)) >
      Math.max(ours[index]!.value?.offset ?? 0, theirs[index]!.value?.offset ?? 0),
  )
  if (endangered.length > 0)
    warnings.push(
      `A follower in the source has deleted old records of ${endangered.map(topicPartitionName).join(', ')}. Both clusters lose them when it becomes the leader. If you need them, save them, or replace the followers there with a reassignment`,
    )
  const unknown = partitions.filter((_, index) => ours[index]!.value === null || theirs[index]!.value === null)
  if (unknown.length > 0)
    warnings.push(
      `Failed to compare the log start offsets of ${unknown.map(topicPartitionName).join(', ')}. If the source has deleted old records there, the link deletes them here too`,
    )
  return [...warnings, ...followers.warnings]
}

export async function earlierCompaction(
  { ports }: Command,
  source: Source,
  names: readonly string[],
): Promise<string[]> {
  const compacted = names.filter((name) => ports.topicConfig(name).cleanupPolicy.includes('compact'))
  const warnings: string[] = []
  for (const { key, field, lacking, advice } of compacted.length === 0 ? [] : COMPACTION_DELAYS) {
    const theirs = await describeTopicSetting(source.client, compacted, key)
    const shorter = compacted.filter((name) => ports.topicConfig(name)[field] < Number(theirs.get(name)))
    if (shorter.length > 0)
      warnings.push(
        `These topics have a shorter ${key} here, so they can lack ${lacking} that the source keeps: ${shorter.join(', ')}. ${advice}`,
      )
  }
  return warnings
}
