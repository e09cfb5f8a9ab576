/**
 * The progress of a transfer is the metadata of a group's offsets for the target topic, so that it commits in the same
 * transaction as the records. The offsets are -1, so that the group has no lag.
 */
import { ClientError, fetchCommitted, NON_MEMBER } from '@kavka/client'
import type { KafkaClient, OffsetToCommit, Producer, TopicView } from '@kavka/client'

/** Below the default of `offset.metadata.max.bytes`. A longer text continues in the next partition. */
const PIECE_CHARS = 4_000

/** Null if nothing is stored for this incarnation of the topic. */
export async function readProgress(
  client: KafkaClient,
  groupId: string,
  { name: topic, topicId, partitions }: TopicView,
  requireStable = false,
): Promise<string | null> {
  const wanted = partitions.map(({ partition }) => ({ topic, partition }))
  const stored = await fetchCommitted(client, groupId, wanted, { requireStable, includesUnset: true })
  const pieces = stored.toSorted((a, b) => a.partition - b.partition).map(({ metadata }) => metadata)
  // A shorter text leaves the last pieces of a longer one behind its line feed.
  const [storedId, progress] = pieces.join('').split('\n')
  return storedId === topicId ? progress || null : null
}

/** Commits the open transaction together with the progress. */
export async function commitProgress(
  producer: Producer,
  groupId: string,
  topic: TopicView,
  progress: string | null,
): Promise<void> {
  await producer.sendOffsetsToTransaction(progressOffsets(topic, progress), { ...NON_MEMBER, groupId })
  await producer.commitTransaction()
}

function progressOffsets({ name, topicId, partitions }: TopicView, progress: string | null): OffsetToCommit[] {
  const text = `${topicId}\n${progress ?? ''}\n`
  const length = Math.ceil(text.length / PIECE_CHARS)
  if (length > partitions.length)
    throw new ClientError(`Topic ${name} has too few partitions to store the progress of this copy; export and import`)
  return Array.from({ length }, (_, partition) => ({
    topic: name,
    partition,
    offset: -1,
    metadata: text.slice(partition * PIECE_CHARS, (partition + 1) * PIECE_CHARS),
  }))
}
