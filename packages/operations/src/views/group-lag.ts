/** The members, offsets and lag of a group. Only its `report` needs more than Kafka's APIs. */
import { BrokerError, listGroups, nullIfFailed } from '@kavka/client'
import type { DescribedGroup, KafkaClient } from '@kavka/client'
import { similarNames } from '@kavka/kernel'
import type { GroupDetailReport, TopicPartition } from '@kavka/protocol'
import { comparePartitions, ErrorCode, topicPartitionName as keyOf } from '@kavka/protocol'
import { brokerReport } from '../admin/broker-report.ts'
import { deadLetterQueueOf } from './dead-letter-queue.ts'
import type { DeadLetterQueue } from './dead-letter-queue.ts'
import { groupMembership } from './group-membership.ts'
import type { GroupMembership } from './group-membership.ts'
import { logExtents, retainedLag } from '../admin/log-extents.ts'
import { storedOffsets } from '../admin/stored-offsets.ts'

/**
 * A partition of a topic that the group uses. The group uses a topic if it subscribes to the topic, is assigned the
 * topic, or has committed offsets for it.
 */
export interface PartitionLag extends TopicPartition {
  /** The committed offset, or the start offset of a share group. Null before the first commit. */
  readonly committed: number | null
  readonly end: number | null
  readonly lag: number | null
  readonly lagSeconds: number | null
  /** The members of a share group can share a partition, and are then separated by commas. */
  readonly member: string | null
  readonly host: string | null
}

export interface GroupLag extends GroupMembership, Pick<DescribedGroup, 'groupId' | 'coordinator'> {
  readonly partitions: readonly PartitionLag[]
  /** Null if the coordinator is Apache Kafka or an earlier version of Kavka. */
  readonly report: GroupDetailReport | null
  readonly deadLetterQueue: DeadLetterQueue | null
}

export async function describeGroupLag(client: KafkaClient, groupId: string): Promise<GroupLag> {
  const group = await membershipOfAnyType(client, groupId)
  const stored = await storedOffsets(client, groupId, group.type)
  const coordinatorId = await client.coordinatorOf({ type: 'group', key: groupId })
  const offsets = new Map(stored.map((one) => [keyOf(one), one]))
  const assigned = group.members.flatMap((member) => member.assignment.map((one) => ({ ...one, member })))
  const owners = Map.groupBy(assigned, keyOf)
  const used = [...stored, ...assigned]
  // Partitions without a committed offset matter most. Consumers start these partitions at the auto.offset.reset
  // position and may skip records.
  const topics = [...new Set([...used.map(({ topic }) => topic), ...group.subscribedTopics])]
  await client.refresh(topics)
  const read = [
    ...used,
    ...topics.flatMap((topic) =>
      (client.cluster.topic(topic)?.partitions ?? []).map(({ partition }) => ({ topic, partition })),
    ),
  ]
  const partitions = new Map(read.map(({ topic, partition }) => [keyOf({ topic, partition }), { topic, partition }]))
  const sorted = [...partitions.values()].toSorted(comparePartitions)
  const extents = await logExtents(client, sorted, 5_000)
  const report = await brokerReport(client, coordinatorId, 'group', groupId).catch(nullIfFailed)
  const ages = new Map(report?.partitions.map((one) => [keyOf(one), one.lagSeconds]))
  return {
    ...group,
    groupId,
    coordinator: client.cluster.broker(coordinatorId)!,
    report,
    deadLetterQueue: group.type === 'share' ? await deadLetterQueueOf(client, groupId) : null,
    partitions: sorted.map((one) => {
      const { offset = null, lag = null } = offsets.get(keyOf(one)) ?? {}
      const extent = extents.get(keyOf(one))
      // A share group has no start offset until its first fetch, but cannot lag on an empty partition.
      const unstartedLag = group.type === 'share' && extent !== undefined && extent.start === extent.end ? 0 : null
      const members = owners.get(keyOf(one))?.map(({ member }) => member)
      return {
        ...one,
        committed: offset,
        end: extent?.end ?? null,
        lag: offset === null ? unstartedLag : retainedLag({ offset, lag }, extent),
        lagSeconds: offset === null ? null : (ages.get(keyOf(one)) ?? null),
        member: members?.map(({ id }) => id).join() ?? null,
        host: members?.map(({ host }) => host).join() ?? null,
      }
    }),
  }
}

async function membershipOfAnyType(client: KafkaClient, groupId: string): Promise<GroupMembership> {
  try {
    return await groupMembership(client, groupId, 'consumer')
  } catch (error) {
    if (!(error instanceof BrokerError) || error.code !== ErrorCode.GROUP_ID_NOT_FOUND) throw error
  }
  const groups = await listGroups(client)
  const type = groups.find((group) => group.groupId === groupId)?.type.toLowerCase()
  if (type === 'share' || type === 'streams') return groupMembership(client, groupId, type)
  const near = similarNames(
    groupId,
    groups.map((group) => group.groupId),
  )
  const hint = near.length > 0 ? `. Did you mean ${near.join(' or ')}?` : ''
  throw new BrokerError(ErrorCode.GROUP_ID_NOT_FOUND, `group ${groupId} does not exist${hint}`)
}
