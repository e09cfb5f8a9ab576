/** Describes a consumer group that uses either the classic or the consumer (KIP-848) protocol. */
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { BrokerView } from '../cluster/cluster-view.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { BrokerError, ClientError, throwUnlessNone, UnsupportedVersionError } from '../errors.ts'
import { decodeAssignment, decodeSubscription } from '../group/subscription.ts'
import type { AdminOptions } from './admin-options.ts'

export interface DescribedMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly host: string
  readonly subscribedTopics: readonly string[]
  readonly assignment: readonly TopicPartition[]
  /** Null in classic groups. `memberEpoch` is also null in those groups. */
  readonly targetAssignment: readonly TopicPartition[] | null
  readonly memberEpoch: number | null
  /** Whether a member of a migrating group uses the consumer protocol. Null if the broker does not report it. */
  readonly isUpgraded: boolean | null
}

export interface DescribedGroup {
  readonly groupId: string
  readonly state: string
  readonly assignor: string
  readonly coordinator: BrokerView
  readonly members: readonly DescribedMember[]
  readonly groupEpoch: number | null
  readonly targetAssignmentEpoch: number | null
}

/** Rejects with GROUP_ID_NOT_FOUND if the group does not exist, or with a ClientError if it is not a consumer group. */
export async function describeConsumerGroup(
  client: KafkaClient,
  groupId: string,
  options: AdminOptions = {},
): Promise<DescribedGroup> {
  try {
    return await describeNewGroup(client, groupId, options)
  } catch (error) {
    const isOther =
      error instanceof UnsupportedVersionError ||
      (error instanceof BrokerError &&
        (error.code === ErrorCode.GROUP_ID_NOT_FOUND || error.code === ErrorCode.UNSUPPORTED_VERSION))
    if (!isOther) throw error
    return describeClassicGroup(client, groupId, options)
  }
}

async function describeNewGroup(client: KafkaClient, groupId: string, options: AdminOptions): Promise<DescribedGroup> {
  const { groups } = await client.toCoordinator(
    { type: 'group', key: groupId },
    'ConsumerGroupDescribe',
    { groupIds: [groupId] },
    options,
  )
  const group = groups[0]!
  throwUnlessNone(group.errorCode, group.errorMessage)
  return {
    groupId,
    state: group.groupState,
    assignor: group.assignorName,
    coordinator: await coordinatorOf(client, groupId),
    groupEpoch: group.groupEpoch,
    targetAssignmentEpoch: group.assignmentEpoch,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.instanceId,
      clientId: member.clientId,
      host: member.clientHost,
      memberEpoch: member.memberEpoch,
      assignment: partitionsOf(member.assignment.topicPartitions),
      targetAssignment: partitionsOf(member.targetAssignment.topicPartitions),
      subscribedTopics: member.subscribedTopicNames,
      isUpgraded: member.memberType === -1 ? null : member.memberType === 1,
    })),
  }
}

/** Describes a classic group of any protocol, such as that of Kafka Connect. The caller checks `errorCode`. */
export async function requestClassicGroup(client: KafkaClient, key: string, options: AdminOptions = {}) {
  return (await client.toCoordinator({ type: 'group', key }, 'DescribeGroups', { groups: [key] }, options)).groups[0]!
}

async function describeClassicGroup(
  client: KafkaClient,
  groupId: string,
  options: AdminOptions,
): Promise<DescribedGroup> {
  const group = await requestClassicGroup(client, groupId, options)
  throwUnlessNone(group.errorCode, group.errorMessage)
  if (group.protocolType !== '' && group.protocolType !== 'consumer')
    throw new ClientError(`GroupId ${groupId} is not a consumer group (${group.protocolType}).`)
  return {
    groupId,
    state: group.groupState,
    assignor: group.protocolData,
    coordinator: await coordinatorOf(client, groupId),
    groupEpoch: null,
    targetAssignmentEpoch: null,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      host: member.clientHost,
      subscribedTopics: subscribedTopicsOf(member.memberId, member.memberMetadata),
      assignment: decodeAssignment(member.memberAssignment),
      targetAssignment: null,
      memberEpoch: null,
      isUpgraded: null,
    })),
  }
}

/** The coordinator does not validate this metadata, and omits it during a rebalance. */
function subscribedTopicsOf(memberId: string, metadata: Buffer): readonly string[] {
  try {
    return decodeSubscription(memberId, metadata).topics
  } catch {
    return []
  }
}

async function coordinatorOf(client: KafkaClient, groupId: string): Promise<BrokerView> {
  const nodeId = await client.coordinatorOf({ type: 'group', key: groupId })
  return client.cluster.broker(nodeId)!
}

function partitionsOf(
  topics: readonly { readonly topicName: string; readonly partitions: readonly number[] }[],
): readonly TopicPartition[] {
  return topics.flatMap(({ topicName, partitions }) => partitions.map((partition) => ({ topic: topicName, partition })))
}
