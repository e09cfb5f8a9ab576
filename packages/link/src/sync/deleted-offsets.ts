/** Deletes copied offsets that the source no longer has. Users delete a group so that it reads its topics again. */
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import type { LinkedTopic, MetadataImage } from '@kavka/controller'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { LinkProblem, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { byPartition, isShareGroup, offsetsOf, positionsOf } from '../source/group-offsets.ts'
import { isRecreated } from '../source/topic-identity.ts'
import { DeletionHistory } from './deletion-history.ts'
import { recordOf } from './group-round.ts'
import type { ConfirmedRound, GroupRound } from './group-round.ts'
import { groupProblems } from './group-status.ts'
import type { SourceGroup } from './group-status.ts'
import { LocalOffsets } from './local-offsets.ts'

interface Deletion extends ListedGroup {
  readonly offsets: readonly CommittedOffset[]
}

/** A group whose offsets cannot be read keeps them. */
export async function findDeletions(
  { ports, source, localGroups, unused }: GroupRound,
  groups: readonly SourceGroup[],
): Promise<Deletion[]> {
  const known = new Map(groups.map(({ groupId, offsets, unset }) => [groupId, [...offsets, ...unset]]))
  const clients = { local: ports.local, source: source.client }
  const results = await attemptEach([...localGroups.values()], async (group) =>
    (await unused.check(group)) ? offsetsDeletedInSource(clients, group, known.get(group.groupId), ports.image()) : [],
  )
  return results
    .map(([group, result]) => ({ ...group, offsets: result.ok ? unused.claimed(group, result.value) : [] }))
    .filter(({ offsets }) => offsets.length > 0)
}

export async function applyDeletions(round: ConfirmedRound, deletions: readonly Deletion[]): Promise<LinkProblem[]> {
  return groupProblems(await attemptEach(deletions, (one) => applyDeletion(round, one)), 'Failed to delete offsets')
}

async function applyDeletion(round: ConfirmedRound, group: Deletion): Promise<void> {
  const { ports, link, source, topics, unused, progress, readMs } = round
  const isFollowed = (one: CommittedOffset): boolean =>
    recordOf(round, one) !== undefined && progress.isConfirmedSince(one, readMs)
  const absent = await confirmedDeletions(source.client, group, group.offsets.filter(isFollowed), topics)
  if (absent.length === 0) return
  await new DeletionHistory(ports, link).note({ ...group, offsets: absent })
  // The group can have run here since the round began, and a failover can have come.
  const local = await LocalOffsets.read(ports, group)
  if (local === null || !(await unused.check(group))) return
  if (!isShareGroup(group) && !local.offsets.every((one) => isCopy(one, ports.image()))) return
  const current = byPartition(local.offsets)
  const confirmed = absent.filter(
    (one) => isFollowed(one) && current.get(topicPartitionName(one))?.offset === one.offset,
  )
  const deleted = await local.delete(confirmed, topics)
  if (deleted.length === 0) return
  const offsets = Object.fromEntries(deleted.map((one) => [topicPartitionName(one), one.offset]))
  ports.logger.info(
    { event: 'link-offsets-deleted', link: link.name, group: group.groupId, offsets },
    `Cluster link ${link.name} deleted offsets of group ${group.groupId}, because its source no longer has them`,
  )
  await unused.release(group, deleted)
}

/** `group` must be unused. `known` are its partitions in the source, if read. The result can have any topic. */
async function offsetsDeletedInSource(
  { local, source }: { readonly local: KafkaClient; readonly source: KafkaClient },
  group: ListedGroup,
  known: readonly TopicPartition[] | undefined,
  image: MetadataImage,
): Promise<CommittedOffset[]> {
  // The coordinator deletes no offsets under this ID. A promotion names the group instead.
  if (group.groupId === '') return []
  const ours = await offsetsOf(local, group, true)
  if (ours.length === 0) return []
  const theirs = async (): Promise<readonly TopicPartition[]> => known ?? listedPartitions(source, group)
  if (isShareGroup(group)) {
    // A share group's offsets are deleted by topic.
    const kept = new Set((await theirs()).map(({ topic }) => topic))
    return ours.filter(({ topic }) => !kept.has(topic))
  }
  // Consumers that assign their own partitions commit without being members. Their commits among the records from
  // before a reversal look like the offsets that the reversal has kept.
  if (!ours.every((one) => isCopy(one, image))) return []
  const kept = new Set((await theirs()).map(topicPartitionName))
  return ours.filter((one) => !kept.has(topicPartitionName(one)))
}

/** A partition without a start offset counts too, so that it keeps the one that an operator has set here. */
async function listedPartitions(source: KafkaClient, group: ListedGroup): Promise<TopicPartition[]> {
  const { offsets, unset } = await positionsOf(source, group, false)
  return [...offsets, ...unset]
}

function isCopy({ topic, partition, leaderEpoch }: CommittedOffset, { links, topics }: MetadataImage): boolean {
  // Another link can copy the group's other topics.
  const topicId = topics.byName.get(topic)?.id
  const record = topicId === undefined ? undefined : links.topics.get(topicId)?.partitions.get(partition)
  return record !== undefined && copyEpochOf(record) === leaderEpoch
}

/**
 * A coordinator also omits the offsets of a topic that is deleted or hidden, and a leader can serve that topic a little
 * longer. Returns the `offsets` that are still absent while the coordinator's broker shows the copied topic.
 */
async function confirmedDeletions(
  source: KafkaClient,
  group: ListedGroup,
  offsets: readonly CommittedOffset[],
  linked: ReadonlyMap<string, LinkedTopic>,
): Promise<CommittedOffset[]> {
  if (offsets.length === 0) return []
  const names = new Set(offsets.map(({ topic }) => topic))
  const request = { topics: Array.from(names, (name) => ({ name })), allowAutoTopicCreation: false }
  const shownTopics = async (): Promise<Set<string | null>> => {
    const brokerId = await source.coordinatorOf({ type: 'group', key: group.groupId })
    const shown = (await source.toBroker(brokerId, 'Metadata', request)).topics.filter(
      ({ name, topicId, errorCode }) => errorCode === ErrorCode.NONE && !isRecreated(linked.get(name!)!, topicId),
    )
    return new Set(shown.map(({ name }) => name))
  }
  const keyOf = (one: TopicPartition): string => (isShareGroup(group) ? one.topic : topicPartitionName(one))
  const before = await shownTopics()
  const kept = new Set((await listedPartitions(source, group)).map((one) => keyOf(one)))
  const after = await shownTopics()
  return offsets.filter((one) => before.has(one.topic) && after.has(one.topic) && !kept.has(keyOf(one)))
}

/**
 * The topics in which the source has only some of a share group's start offsets. Deleting the others would delete all
 * of them for a moment, and a failover could make that permanent.
 */
export function undeletableTopics(ours: readonly CommittedOffset[], theirs: readonly TopicPartition[]): string[] {
  const topics = new Set(theirs.map(({ topic }) => topic))
  const kept = new Set(theirs.map(topicPartitionName))
  return ours
    .filter((one) => one.offset > 0 && topics.has(one.topic) && !kept.has(topicPartitionName(one)))
    .map(({ topic }) => topic)
}
