/**
 * A request for all offsets of a group omits a partition whose first commit is in an open transaction. Naming every
 * partition for every group would lengthen a cutover, so only coordinators with an open transaction get that request.
 */
import { fetchCommitted, listOffsets, OffsetTime } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { coordinatorPartitionFor, GROUP_METADATA_TOPIC, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { offsetsPartitions } from './coordinators.ts'
import { byPartition, isShareGroup, offsetsOf } from './group-offsets.ts'

const LOOKUP = { timeoutMs: 3_000 }

/** Returns a function that waits until a group's pending first commits in these partitions have ended. */
export async function watchFirstCommits(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
): Promise<(group: ListedGroup) => Promise<void>> {
  if (partitions.length === 0) return () => Promise.resolve()
  const stable = await stableCoordinators(client)
  return async (group) => {
    if (isShareGroup(group)) return
    if (stable.length > 0 && stable[coordinatorPartitionFor(group.groupId, stable.length)]!) return
    const committed = byPartition(await offsetsOf(client, group, false))
    const unset = partitions.filter((one) => !committed.has(topicPartitionName(one)))
    if (unset.length > 0) await fetchCommitted(client, group.groupId, unset)
  }
}

/** For each partition of the offsets topic, whether it has no open transaction. Empty if that topic is hidden. */
async function stableCoordinators(client: KafkaClient): Promise<boolean[]> {
  const queries = (await offsetsPartitions(client)).map((_, partition) => ({
    topic: GROUP_METADATA_TOPIC,
    partition,
    time: OffsetTime.LATEST,
  }))
  const ends = await listOffsets(client, queries, LOOKUP)
  const stable = await listOffsets(client, queries, { ...LOOKUP, isolationLevel: 'read_committed' })
  return ends.map(({ value }, index) => (stable[index]!.value?.offset ?? -1) >= (value?.offset ?? Infinity))
}
