/**
 * Deletes copied offsets that the source no longer has. Users delete a group so that it reads its topics again, and
 * the offsets of unused groups expire only in the source.
 */
import type { CommittedOffset, ListedGroup } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import { byPartition, isShareGroup, offsetsOf } from '../source/group-offsets.ts'
import { isRecreated } from '../source/topic-identity.ts'
import { recordOf } from './group-round.ts'
import type { ConfirmedRound } from './group-round.ts'
import { LocalOffsets } from './local-offsets.ts'

/**
 * Only a consumer group that has never run here follows a deletion. A consumer that assigns its own partitions
 * leaves only a commit. The coordinator deletes nothing under the empty ID.
 */
export async function followsDeletions(
  { ports, unused }: ConfirmedRound,
  own: ListedGroup,
  { offsets }: LocalOffsets,
): Promise<boolean> {
  const { links, topics } = ports.image()
  // Another link can copy the group's other topics.
  const isCopy = ({ topic, partition, leaderEpoch }: CommittedOffset): boolean => {
    const topicId = topics.byName.get(topic)?.id
    const record = topicId === undefined ? undefined : links.topics.get(topicId)?.partitions.get(partition)
    return record !== undefined && copyEpochOf(record) === leaderEpoch
  }
  return !isShareGroup(own) && own.groupId !== '' && offsets.every(isCopy) && (await unused.check(own))
}

/** Like a copied offset, a deletion waits across rounds for the fetch that confirms it. Returns the deleted offsets. */
export async function deleteOffsets(
  round: ConfirmedRound,
  own: ListedGroup,
  absent: readonly CommittedOffset[],
): Promise<CommittedOffset[]> {
  const { ports, link, topics, confirmedDeletions, progress, readMs } = round
  const due = absent.filter((source) => {
    const record = recordOf(round, source)
    return record !== undefined && confirmedDeletions.latest(own.groupId, record, { source, readMs }, progress) !== null
  })
  const gone = due.length === 0 ? [] : await stillAbsent(round, own, due)
  // The group can have run here since the round began, and a failover can have come.
  const stored = gone.length === 0 ? null : await LocalOffsets.read(ports, own)
  if (stored === null || !(await followsDeletions(round, own, stored))) return []
  const current = byPartition(stored.offsets)
  const unchanged = gone.filter(
    (one) => recordOf(round, one) !== undefined && current.get(topicPartitionName(one))?.offset === one.offset,
  )
  const deleted = await stored.delete(unchanged, topics)
  const offsets = Object.fromEntries(deleted.map((one) => [topicPartitionName(one), one.offset]))
  if (deleted.length > 0)
    ports.logger.info(
      { event: 'link-offsets-deleted', link: link.name, group: own.groupId, offsets },
      `Cluster link ${link.name} deleted offsets of group ${own.groupId}, because its source no longer has them`,
    )
  return deleted
}

/**
 * A coordinator also omits the offsets of a topic that is deleted or hidden, and a leader can serve that topic a little
 * longer. Returns the offsets that are still absent while the coordinator's broker shows the copied topic.
 */
async function stillAbsent(
  { source: { client }, topics }: ConfirmedRound,
  group: ListedGroup,
  offsets: readonly CommittedOffset[],
): Promise<CommittedOffset[]> {
  const names = new Set(offsets.map(({ topic }) => topic))
  const request = { topics: Array.from(names, (name) => ({ name })), allowAutoTopicCreation: false }
  const shownTopics = async (): Promise<Set<string | null>> => {
    const brokerId = await client.coordinatorOf({ type: 'group', key: group.groupId })
    const shown = (await client.toBroker(brokerId, 'Metadata', request)).topics.filter(
      ({ name, topicId, errorCode }) => errorCode === ErrorCode.NONE && !isRecreated(topics.get(name!)!, topicId),
    )
    return new Set(shown.map(({ name }) => name))
  }
  const before = await shownTopics()
  const theirs = byPartition(await offsetsOf(client, group, false))
  const after = await shownTopics()
  return offsets.filter((one) => !theirs.has(topicPartitionName(one)) && before.has(one.topic) && after.has(one.topic))
}
