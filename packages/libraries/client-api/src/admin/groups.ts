/** Lists, describes and deletes groups. */
import {
  BrokerError,
  deleteGroup,
  describeConsumerGroup,
  describeShareGroup,
  listGroups as listCoreGroups,
  requestClassicGroup,
  throwUnlessNone,
  UnsupportedVersionError,
} from '@kavka/client'
import type { DescribedMember, KafkaClient } from '@kavka/client'
import {
  consumerProtocolAssignmentCodec,
  consumerProtocolSubscriptionCodec,
  encodeVersioned,
  ErrorCode,
} from '@kavka/protocol'
import { KafkaJSDeleteGroupsError } from '../errors/kafkajs-errors.ts'
import { protocolError } from '../errors/translate-error.ts'
import type {
  ConsumerGroupState,
  DeleteGroupsResult,
  GroupDescription,
  GroupDescriptions,
  GroupOverview,
  MemberDescription,
} from '../types/admin.ts'
import { listOf, textOf } from './admin-arguments.ts'

type Member = Pick<DescribedMember, 'memberId' | 'clientId' | 'host' | 'subscribedTopics' | 'assignment'>

/** Applications know only the states of the classic protocol. */
const CLASSIC_STATES: Readonly<Record<string, ConsumerGroupState>> = {
  Assigning: 'PreparingRebalance',
  Reconciling: 'CompletingRebalance',
}

export async function listGroups(client: KafkaClient): Promise<{ groups: GroupOverview[] }> {
  return { groups: (await listCoreGroups(client)).map(({ groupId, protocolType }) => ({ groupId, protocolType })) }
}

export async function describeGroups(client: KafkaClient, groupIds: string[]): Promise<GroupDescriptions> {
  return { groups: await Promise.all(listOf('groupIds', groupIds, textOf).map((id) => describeGroup(client, id))) }
}

/** Each group protocol has its own request, which reports the groups of other protocols as missing. */
export async function describeGroup(client: KafkaClient, groupId: string): Promise<GroupDescription> {
  const common = { errorCode: ErrorCode.NONE, groupId }
  for (const describe of [classicGroup, consumerGroup, shareGroup]) {
    try {
      const group = await describe(client, groupId)
      if (group.state === 'Dead') continue
      return { ...common, ...group, state: CLASSIC_STATES[group.state] ?? (group.state as ConsumerGroupState) }
    } catch (error) {
      if (!isOtherProtocol(error)) throw error
    }
  }
  return { ...common, state: 'Dead', protocolType: '', protocol: '', members: [] }
}

function isOtherProtocol(error: unknown): boolean {
  if (!(error instanceof BrokerError)) return error instanceof UnsupportedVersionError
  return error.code === ErrorCode.GROUP_ID_NOT_FOUND || error.code === ErrorCode.UNSUPPORTED_VERSION
}

async function classicGroup(client: KafkaClient, groupId: string) {
  const group = await requestClassicGroup(client, groupId)
  throwUnlessNone(group.errorCode, group.errorMessage)
  const members = group.members.map(({ memberId, clientId, clientHost, memberMetadata, memberAssignment }) => {
    return { memberId, clientId, clientHost, memberMetadata, memberAssignment }
  })
  return { state: group.groupState, protocolType: group.protocolType, protocol: group.protocolData, members }
}

async function consumerGroup(client: KafkaClient, groupId: string) {
  const { state, assignor, members } = await describeConsumerGroup(client, groupId)
  return { state, protocolType: 'consumer', protocol: assignor, members: members.map(asClassicMember) }
}

async function shareGroup(client: KafkaClient, groupId: string) {
  const group = await describeShareGroup(client, groupId)
  const members = group.members.map(({ memberId, clientId, clientHost, subscribedTopicNames, assignment }) =>
    asClassicMember({
      memberId,
      clientId,
      host: clientHost,
      subscribedTopics: subscribedTopicNames,
      assignment: assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
        partitions.map((partition) => ({ topic: topicName, partition })),
      ),
    }),
  )
  return { state: group.groupState, protocolType: 'share', protocol: group.assignorName, members }
}

/** Encodes the subscription and the assignment so that `AssignerProtocol` decodes them. */
function asClassicMember({ memberId, clientId, host, subscribedTopics, assignment }: Member): MemberDescription {
  const userData = Buffer.alloc(0)
  const assignedPartitions = Array.from(
    Map.groupBy(assignment, ({ topic }) => topic),
    ([topic, ofTopic]) => ({ topic, partitions: ofTopic.map(({ partition }) => partition) }),
  )
  return {
    memberId,
    clientId,
    clientHost: host,
    memberMetadata: encodeVersioned(consumerProtocolSubscriptionCodec, { topics: subscribedTopics, userData }, 0),
    memberAssignment: encodeVersioned(consumerProtocolAssignmentCodec, { assignedPartitions, userData }, 0),
  }
}

export async function deleteGroups(client: KafkaClient, groupIds: string[]): Promise<DeleteGroupsResult[]> {
  const ids = [...new Set(listOf('groupIds', groupIds, textOf))]
  const failures = await Promise.all(
    ids.map(async (groupId) => {
      try {
        await deleteGroup(client, groupId)
        return []
      } catch (error) {
        if (!(error instanceof BrokerError)) throw error
        return [{ groupId, errorCode: error.code, error: protocolError(error.code) }]
      }
    }),
  ).then((all) => all.flat())
  if (failures.length === 0) return ids.map((groupId) => ({ groupId, errorCode: ErrorCode.NONE }))
  const reasons = failures.map(({ groupId, error }) => `${groupId} (${error.type})`).join(', ')
  throw new KafkaJSDeleteGroupsError(`Error in DeleteGroups: ${reasons}`, failures)
}
