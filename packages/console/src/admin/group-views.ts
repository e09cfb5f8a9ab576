/** Groups of every type. Lag comes from the coordinator's report, members from Kafka's describe APIs. */
import { BrokerError, describeConfigs, nullIfFailed, requestClassicGroup, throwUnlessNone } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { TimeSlicer } from '@kavka/kernel'
import { brokerReport, groupMembership } from '@kavka/operations'
import type { GroupMembership } from '@kavka/operations'
import {
  comparePartitions,
  ConfigResourceType,
  ErrorCode,
  GROUP_METADATA_TOPIC,
  topicPartitionName,
} from '@kavka/protocol'
import type { GroupDetailReport, GroupReport } from '@kavka/protocol'
import type { ConsoleNode } from '../console-node.ts'
import type { GroupDetail, GroupList, GroupSummary } from '../contracts/groups.ts'
import { completenessOf } from './completeness.ts'
import { groupsOfEveryBroker } from './every-broker.ts'
import { READ_TIMEOUT } from './partitions.ts'

type Membership = Pick<GroupMembership, 'assignor' | 'members'>

const DEAD_LETTER_TOPIC = 'errors.deadletterqueue.topic.name'

function summaryOf({
  id,
  type,
  state,
  memberCount,
  topics,
  lag,
  lagSeconds,
  uncommittedPartitions,
  trend,
  diagnosis,
}: GroupReport): GroupSummary {
  return {
    id,
    type,
    state,
    memberCount,
    topics: topics.map(({ topic }) => topic).toSorted(),
    lag,
    // The report has the oldest record of the partitions that were measured.
    lagSeconds: lag === null ? null : lagSeconds,
    uncommittedPartitions,
    trend,
    diagnosis: diagnosis && { evidence: [], ...diagnosis },
  }
}

export async function listGroups(kafka: KafkaClient, node: ConsoleNode): Promise<GroupList> {
  const results = await groupsOfEveryBroker(kafka, 'diagnoses')
  const reports = results.flatMap(({ value }) => value ?? [])
  // Two brokers can report a group while its coordinator moves.
  const groups = new Map<string, GroupSummary>()
  const slicer = new TimeSlicer(node.scheduler)
  for (const report of reports) {
    groups.set(report.id, summaryOf(report))
    if (slicer.isOver) await slicer.next()
  }
  return {
    groups: [...groups.values()].toSorted((a, b) => (a.id < b.id ? -1 : 1)),
    ...completenessOf(node, GROUP_METADATA_TOPIC, results),
  }
}

async function reportOfGroup(
  kafka: KafkaClient,
  key: string,
): Promise<GroupDetailReport & { readonly coordinator: number }> {
  // This request checks the ACLs and waits until a coordinator has loaded the group.
  const outcome = await requestClassicGroup(kafka, key, READ_TIMEOUT)
  if (outcome.errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) throwUnlessNone(outcome.errorCode, outcome.errorMessage)
  const coordinator = await kafka.coordinatorOf({ type: 'group', key }, READ_TIMEOUT)
  const report = await brokerReport(kafka, coordinator, 'group', key)
  if (report === null) throw new BrokerError(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${key} does not exist`)
  return { ...report, coordinator }
}

export async function describeGroup(
  kafka: KafkaClient,
  id: string,
  isVisible: (topic: string) => boolean,
): Promise<Omit<GroupDetail, 'authorizedOperations'>> {
  const report = await reportOfGroup(kafka, id)
  const { coordinator, consumedPerSec, producedPerSec, history, rebalances } = report
  const [membership, configs] = await Promise.all([
    membershipOf(kafka, report).catch(nullIfFailed),
    report.type === 'share'
      ? describeConfigs(kafka, { type: ConfigResourceType.GROUP, name: id }, READ_TIMEOUT).catch(nullIfFailed)
      : null,
  ])
  const members = (membership?.members ?? []).map((member) => ({
    ...member,
    assignment: member.assignment.filter(({ topic }) => isVisible(topic)),
  }))
  const partitions = new Map(
    report.partitions.map((one) => [
      topicPartitionName(one),
      { ...one, memberId: null } as GroupDetail['partitions'][number],
    ]),
  )
  const uncommitted = { committedOffset: null, endOffset: null, lag: null, lagSeconds: null, inFlight: null }
  for (const { id: memberId, assignment } of members) {
    for (const one of assignment) {
      const name = topicPartitionName(one)
      partitions.set(name, { ...(partitions.get(name) ?? { ...one, ...uncommitted }), memberId })
    }
  }
  const sorted = [...partitions.values()].toSorted(comparePartitions)
  return {
    ...summaryOf(report),
    topics: [...new Set(sorted.map(({ topic }) => topic))],
    coordinator,
    assignor: membership?.assignor || null,
    consumedPerSec,
    producedPerSec,
    history,
    members,
    partitions: sorted,
    rebalances,
    deadLetterTopic: configs?.find(({ name }) => name === DEAD_LETTER_TOPIC)?.value || null,
  }
}

async function membershipOf(kafka: KafkaClient, { id, type }: GroupReport): Promise<Membership> {
  const membership = await groupMembership(kafka, id, type, READ_TIMEOUT).catch(nullIfFailed)
  return membership ?? otherProtocolMembership(kafka, id)
}

/**
 * Describes a classic group that uses another protocol, such as that of Kafka Connect. The assignments of such a group
 * are not partitions.
 */
async function otherProtocolMembership(kafka: KafkaClient, key: string): Promise<Membership> {
  const { protocolData, members } = await requestClassicGroup(kafka, key, READ_TIMEOUT)
  return {
    assignor: protocolData,
    members: members.map(({ memberId, groupInstanceId, clientId, clientHost }) => ({
      id: memberId,
      instanceId: groupInstanceId,
      clientId,
      host: clientHost,
      assignment: [],
    })),
  }
}
