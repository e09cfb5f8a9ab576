/** Finds the differences between the clusters that a reversal cannot resolve by itself. */
import { offsetsAt, OffsetTime } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { listed } from '@kavka/operations'
import { topicPartitionName } from '@kavka/protocol'
import { hiddenAmong, uncopyableAmong } from '../source/hidden-topics.ts'
import type { Source } from '../source/source.ts'
import type { FormerGroup } from '../sync/former-offsets.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import type { Rewind } from './rewound-groups.ts'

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

/** The link does not copy older records, and follows the source's deletions. */
export async function differentStarts(
  local: KafkaClient,
  source: Source,
  partitions: readonly Rewind[],
): Promise<string[]> {
  const ours = await offsetsAt(local, partitions, OffsetTime.EARLIEST)
  const theirs = await offsetsAt(source.client, partitions, OffsetTime.EARLIEST)
  const startingLater = (later: readonly number[], earlier: readonly number[]): string =>
    partitions
      .filter(({ offset }, index) => Math.min(offset, later[index]!) > earlier[index]!)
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
      `The source has deleted old records of ${there} that this cluster still has. The link deletes them here too, or stops as expired. Save them before the reversal if you need them`,
    )
  return warnings
}

/** `groups` exist in both clusters. */
export function activeGroupWarnings(groups: readonly FormerGroup[]): string[] {
  const active = groups.filter(({ isActive }) => isActive).map(({ group }) => group.groupId)
  return active.length === 0
    ? []
    : [
        `These groups have members in this cluster, possibly from before a crash, so they may keep their own offsets and settings: ${active.join(', ')}. If they run in the source now, compare them in both clusters before you return`,
      ]
}
