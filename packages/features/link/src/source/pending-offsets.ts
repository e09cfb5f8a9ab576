/**
 * A request for all offsets of a group omits a partition whose first commit is in an open transaction. Naming every
 * partition for every group would lengthen a cutover, so the link does that only if such a transaction may be open.
 */
import { fetchCommitted, listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { GROUP_METADATA_TOPIC, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { offsetsPartitions } from './coordinators.ts'
import { byPartition, isShareGroup, offsetsOf } from './group-offsets.ts'

const LOOKUP = { timeoutMs: 3_000 }

/** Returns a function that waits until a group's pending first commits in these partitions have ended. */
export async function watchFirstCommits(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
): Promise<(group: ListedGroup) => Promise<void>> {
  const isNeeded = partitions.length > 0 && (await mayHavePendingOffsets(client))
  return async (group) => {
    if (!isNeeded || isShareGroup(group)) return
    const committed = byPartition(await offsetsOf(client, group, false))
    const unset = partitions.filter((one) => !committed.has(topicPartitionName(one)))
    if (unset.length > 0) await fetchCommitted(client, group.groupId, unset)
  }
}

/** True also if the offsets topic is hidden, or a partition of it does not respond. */
async function mayHavePendingOffsets(client: KafkaClient): Promise<boolean> {
  const queries = (await offsetsPartitions(client)).map((_, partition) => ({
    topic: GROUP_METADATA_TOPIC,
    partition,
    time: OffsetTime.LATEST,
  }))
  if (queries.length === 0) return true
  const ends = await listOffsets(client, queries, LOOKUP)
  const stable = await listOffsets(client, queries, { ...LOOKUP, isolationLevel: 'read_committed' })
  return ends.some(({ value }, index) => (stable[index]!.value?.offset ?? -1) < (value?.offset ?? Infinity))
}
