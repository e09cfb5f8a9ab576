/** Deletes copied offsets that the source no longer has. Users delete a group so that it reads its topics again. */
import type { CommittedOffset, KafkaClient, ListedGroup } from '@kavka/client'
import { copyEpochOf } from '@kavka/controller'
import type { LinkedTopic, MetadataImage } from '@kavka/controller'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { LinkProblem, TopicPartition } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { byPartition, isShareGroup, offsetsOf, positionsOf } from '../source/group-offsets.ts'
import { isRecreated } from '../source/topic-identity.ts'
import type { ConfirmedOffsets } from './confirmed-offsets.ts'
import { DeletionHistory } from './deletion-history.ts'
import { recordOf } from './group-round.ts'
import type { ConfirmedRound, GroupRound } from './group-round.ts'
import { groupProblems } from './group-status.ts'
import type { PendingDeletion, SourceGroup } from './group-status.ts'
import { LocalOffsets } from './local-offsets.ts'
import { UNREAD_OFFSETS } from './source-groups.ts'

interface Deletion extends ListedGroup {
  readonly offsets: readonly CommittedOffset[]
}

/** A group whose offsets cannot be read keeps them. */
export async function findDeletions(
  round: GroupRound,
  groups: readonly SourceGroup[],
): Promise<{ deletions: Deletion[]; problems: LinkProblem[] }> {
  const known = new Map(groups.map(({ groupId, offsets, unset }) => [groupId, [...offsets, ...unset]]))
  const reads = await attemptEach([...round.localGroups.values()], (group) => deletableOffsets(round, group))
  const copies = reads.flatMap(([group, read]) =>
    read.ok && read.value.length > 0 ? { ...group, offsets: read.value } : [],
  )
  const results = await attemptEach(copies, async (group) =>
    absentOffsets(group, known.get(group.groupId) ?? (await listedPartitions(round.source.client, group))),
  )
  return {
    deletions: results.flatMap(([group, absent]) =>
      absent.ok && absent.value.length > 0 ? { ...group, offsets: absent.value } : [],
    ),
    problems: groupProblems(results, UNREAD_OFFSETS),
  }
}

/** Like a copied offset, a deletion waits across rounds for the fetch that confirms it. */
export async function applyDeletions(
  round: ConfirmedRound,
  deletions: readonly Deletion[],
  confirmed: ConfirmedOffsets,
): Promise<{ pending: PendingDeletion[]; problems: LinkProblem[] }> {
  const { progress, readMs } = round
  confirmed.beginRound()
  const results = await attemptEach(deletions, (group) => {
    const offsets = group.offsets.filter((source) => {
      const record = recordOf(round, source)
      return record !== undefined && confirmed.latest(group.groupId, record, { source, readMs }, progress) !== null
    })
    return applyDeletion(round, { ...group, offsets })
  })
  const pending = results.map(([group, deleted]) => ({
    groupId: group.groupId,
    topics: absentOffsets(group, deleted.ok ? deleted.value : []).map(({ topic }) => topic),
  }))
  return { pending, problems: groupProblems(results, 'Failed to delete offsets') }
}

/** Returns the deleted offsets. */
async function applyDeletion(round: GroupRound, group: Deletion): Promise<readonly CommittedOffset[]> {
  const { ports, link, source, topics, unused } = round
  const absent = await confirmedDeletions(source.client, group, topics)
  if (absent.length === 0) return []
  await new DeletionHistory(ports, link).note({ ...group, offsets: absent })
  // The group can have run here since the round began, and a failover can have come.
  const local = await LocalOffsets.read(ports, group)
  if (local === null || !(await unused.check(group))) return []
  if (!isShareGroup(group) && !local.offsets.every((one) => isCopy(one, ports.image()))) return []
  const current = byPartition(local.offsets)
  const confirmed = absent.filter(
    (one) => recordOf(round, one) !== undefined && current.get(topicPartitionName(one))?.offset === one.offset,
  )
  const deleted = await local.delete(confirmed, topics)
  if (deleted.length === 0) return []
  const offsets = Object.fromEntries(deleted.map((one) => [topicPartitionName(one), one.offset]))
  ports.logger.info(
    { event: 'link-offsets-deleted', link: link.name, group: group.groupId, offsets },
    `Cluster link ${link.name} deleted offsets of group ${group.groupId}, because its source no longer has them`,
  )
  return deleted
}

/** The group's offsets in this link's read-only topics, if they follow the source into deletion. */
async function deletableOffsets(round: GroupRound, group: ListedGroup): Promise<CommittedOffset[]> {
  const { ports, unused } = round
  // The coordinator deletes no offsets under the empty ID. A promotion names the group instead.
  if (isShareGroup(group) || !(await unused.check(group)) || group.groupId === '') return []
  const ours = await offsetsOf(ports.local, group, true)
  // Consumers that assign their own partitions commit without being members. Their commits among the records from
  // before a reversal look like the offsets that the reversal has kept.
  if (!isShareGroup(group) && !ours.every((one) => isCopy(one, ports.image()))) return []
  return ours.filter((one) => recordOf(round, one) !== undefined)
}

/** The group's offsets that are not among `others`. Those of a share group are deleted by topic. */
function absentOffsets(group: Deletion, others: readonly TopicPartition[]): CommittedOffset[] {
  const keyOf = (one: TopicPartition): string => (isShareGroup(group) ? one.topic : topicPartitionName(one))
  const keys = new Set(others.map(keyOf))
  return group.offsets.filter((one) => !keys.has(keyOf(one)))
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
 * longer. Returns the offsets that are still absent while the coordinator's broker shows the copied topic.
 */
async function confirmedDeletions(
  source: KafkaClient,
  group: Deletion,
  linked: ReadonlyMap<string, LinkedTopic>,
): Promise<CommittedOffset[]> {
  if (group.offsets.length === 0) return []
  const names = new Set(group.offsets.map(({ topic }) => topic))
  const request = { topics: Array.from(names, (name) => ({ name })), allowAutoTopicCreation: false }
  const shownTopics = async (): Promise<Set<string | null>> => {
    const brokerId = await source.coordinatorOf({ type: 'group', key: group.groupId })
    const shown = (await source.toBroker(brokerId, 'Metadata', request)).topics.filter(
      ({ name, topicId, errorCode }) => errorCode === ErrorCode.NONE && !isRecreated(linked.get(name!)!, topicId),
    )
    return new Set(shown.map(({ name }) => name))
  }
  const before = await shownTopics()
  const absent = absentOffsets(group, await listedPartitions(source, group))
  const after = await shownTopics()
  return absent.filter(({ topic }) => before.has(topic) && after.has(topic))
}
