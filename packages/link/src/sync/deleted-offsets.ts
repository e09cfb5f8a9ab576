/** Deletes copied offsets that the source no longer has. Users delete a group so that it reads its topics again. */
import { deleteGroupOffsets, deleteShareGroupOffsets, throwUnlessNone } from '@kavka/client'
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { topicPartitionName } from '@kavka/protocol'
import { isShareGroup, offsetsOf } from '../source/group-offsets.ts'
import { isLocalCommit } from './offset-rule.ts'

/** `group` must be unused. `known` are its offsets in the source, if they have been read. */
export async function offsetsDeletedInSource(
  { local, source }: { readonly local: KafkaClient; readonly source: KafkaClient },
  group: ListedGroup,
  known: readonly CommittedOffset[] | undefined,
  topics: ReadonlyMap<string, LinkedTopic>,
): Promise<CommittedOffset[]> {
  const ours = await offsetsOf(local, group, true)
  if (ours.length === 0) return []
  const theirs = async (): Promise<readonly CommittedOffset[]> => known ?? offsetsOf(source, group, false)
  if (isShareGroup(group)) {
    // A share group's offsets are deleted by topic.
    const kept = new Set((await theirs()).map(({ topic }) => topic))
    return ours.filter(({ topic }) => !kept.has(topic))
  }
  const firstEpochOf = ({ topic, partition }: CommittedOffset): number =>
    topics.get(topic)?.partitions.get(partition)?.firstEpoch ?? 0
  // Consumers that assign their own partitions commit without being members.
  if (ours.some((one) => isLocalCommit({ local: one, firstEpoch: firstEpochOf(one) }))) return []
  const kept = new Set((await theirs()).map(topicPartitionName))
  // An offset with a lower epoch is from before a reversal, and the source may never have received it.
  return ours.filter((one) => one.leaderEpoch === firstEpochOf(one) - 1 && !kept.has(topicPartitionName(one)))
}

export async function deleteOffsets(
  local: KafkaClient,
  group: ListedGroup,
  offsets: readonly CommittedOffset[],
): Promise<void> {
  if (offsets.length === 0) return
  if (isShareGroup(group)) {
    const errors = await deleteShareGroupOffsets(local, group.groupId, [...new Set(offsets.map(({ topic }) => topic))])
    for (const error of errors.values()) if (error !== null) throw error
  } else for (const errorCode of await deleteGroupOffsets(local, group.groupId, offsets)) throwUnlessNone(errorCode)
}
