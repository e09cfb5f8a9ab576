import { ClientError, listOffsets, OffsetTime } from '@kavka/client'
import type { DescribedGroup, KafkaClient } from '@kavka/client'
import { brokerReport } from '@kavka/operations'
import type { GroupDetailReport, TopicPartition } from '@kavka/protocol'
import { offsetsBetween } from '@kavka/protocol'
import { groupDetails } from './group-types.ts'
import type { GroupDetails } from './group-types.ts'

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

export interface GroupLag extends GroupDetails, Pick<DescribedGroup, 'groupId' | 'coordinator'> {
  readonly partitions: readonly PartitionLag[]
  /** Null if the coordinator is Apache Kafka or an earlier version of Kavka. */
  readonly report: GroupDetailReport | null
}

export async function describeGroup(client: KafkaClient, groupId: string): Promise<GroupLag> {
  const group = await groupDetails(client, groupId)
  const coordinatorId = await client.coordinatorOf({ type: 'group', key: groupId })
  const offsets = new Map(group.offsets.map((one) => [keyOf(one), one]))
  const assigned = group.members.flatMap((member) => member.assignment.map((one) => ({ ...one, member })))
  const owners = Map.groupBy(assigned, keyOf)
  const used = [...group.offsets, ...assigned]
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
  const sorted = [...partitions.values()].toSorted((a, b) =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
  )
  const ends = await listOffsets(
    client,
    sorted.map((one) => ({ ...one, time: OffsetTime.LATEST })),
    { timeoutMs: 5_000, withGaps: true },
  )
  const report = await brokerReport(client, coordinatorId, 'group', groupId).catch((error: unknown) => {
    if (error instanceof ClientError) return null
    throw error
  })
  const ages = new Map(report?.partitions.map((one) => [keyOf(one), one.lagSeconds]))
  return {
    ...group,
    groupId,
    coordinator: client.cluster.broker(coordinatorId)!,
    report,
    partitions: sorted.map((one, index) => {
      const { offset = null, lag = null } = offsets.get(keyOf(one)) ?? {}
      const end = ends[index]!.value?.offset ?? null
      const members = owners.get(keyOf(one))?.map(({ member }) => member)
      return {
        ...one,
        committed: offset,
        end,
        lag: lag ?? (offset === null || end === null ? null : offsetsBetween(offset, end, ends[index]!.value?.gaps)),
        lagSeconds: offset === null ? null : (ages.get(keyOf(one)) ?? null),
        member: members?.map(({ memberId }) => memberId).join() ?? null,
        host: members?.map(({ host }) => host).join() ?? null,
      }
    }),
  }
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
