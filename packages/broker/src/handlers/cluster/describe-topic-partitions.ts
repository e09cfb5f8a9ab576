/**
 * DescribeTopicPartitions 0 (KIP-966): returns topics sorted by name, with at most `max.request.partition.size.limit`
 * partitions per response. The cursor marks the start of the next page.
 */
import type { PartitionRegistration, TopicImage } from '@kavka/controller'
import { ApiKey, ErrorCode, isInternalTopic, isTopicName } from '@kavka/protocol'
import type { DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse, Encodable } from '@kavka/protocol'
import { authorizedOperations, TOPIC_PERMISSIONS } from '../authorized-operations.ts'
import type { TopicPermission } from '../authorized-operations.ts'
import { PartitionView } from '../../metadata/cluster-view.ts'
import type { ApiHandler } from '../handler.ts'
import type { May } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'

type Topic = Encodable<DescribeTopicPartitionsResponse['topics'][number]>
type Cursor = DescribeTopicPartitionsRequest['cursor']

interface Page {
  readonly topics: Topic[]
  partitionsLeft: number
  nextCursor: Cursor
}

export const describeTopicPartitionsHandler: ApiHandler<
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
  BrokerServices,
  TopicPermission
> = {
  apiKey: ApiKey.DescribeTopicPartitions,
  versions: [0, 0],
  handle(request, context, services, may) {
    const { cursor } = request
    if (isMisplaced(request))
      return {
        kind: 'response',
        body: { topics: request.topics.map(({ name }) => ({ name, errorCode: ErrorCode.INVALID_REQUEST })) },
      }
    const limit = services.config.maxRequestPartitionSizeLimit
    const partitionsLeft = Math.max(1, Math.min(request.responsePartitionLimit, limit))
    const page: Page = { topics: [], partitionsLeft, nextCursor: null }
    const view = new PartitionView(services.image(), context.listener)
    for (const name of topicNames(request, services, may)) {
      if (page.nextCursor !== null) break
      addTopic(page, name, cursor?.topicName === name ? cursor.partitionIndex : 0, view, services, may)
    }
    return { kind: 'response', body: { topics: page.topics, nextCursor: page.nextCursor } }
  },
}

/** The cursor must refer to one of the requested topics. */
function isMisplaced({ topics, cursor }: DescribeTopicPartitionsRequest): boolean {
  if (cursor === null) return false
  return cursor.partitionIndex < 0 || (topics.length > 0 && !topics.some(({ name }) => name === cursor.topicName))
}

function topicNames(
  { topics, cursor }: DescribeTopicPartitionsRequest,
  services: BrokerServices,
  may: May<TopicPermission>,
): string[] {
  const asked = topics.length > 0 ? topics.map(({ name }) => name) : [...services.image().topics.byName.keys()]
  const isWanted = (name: string): boolean => cursor === null || name >= cursor.topicName
  const isShown = (name: string): boolean => topics.length > 0 || may('Describe Topic', name)
  return [...new Set(asked)].filter((name) => isWanted(name) && isShown(name)).toSorted()
}

function addTopic(
  page: Page,
  name: string,
  from: number,
  view: PartitionView,
  services: BrokerServices,
  may: May<TopicPermission>,
): void {
  const topic = services.image().topics.byName.get(name)
  if (!may('Describe Topic', name)) {
    page.topics.push({ name, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED })
    return
  }
  if (topic === undefined) {
    const errorCode = isTopicName(name) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION
    page.topics.push({
      name,
      errorCode,
      isInternal: isInternalTopic(name),
      topicAuthorizedOperations: authorizedOperations(TOPIC_PERMISSIONS, name, may),
    })
    return
  }
  if (page.partitionsLeft === 0) {
    page.nextCursor = { topicName: name, partitionIndex: from }
    return
  }
  page.topics.push(describe(page, topic, from, view, may))
}

function describe(page: Page, topic: TopicImage, from: number, view: PartitionView, may: May<TopicPermission>): Topic {
  const shown = topic.partitions.slice(from, from + page.partitionsLeft)
  page.partitionsLeft -= shown.length
  const next = from + shown.length
  if (next < topic.partitions.length) page.nextCursor = { topicName: topic.name, partitionIndex: next }
  return {
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: shown.map((partition) => describePartition(partition, view)),
    topicAuthorizedOperations: authorizedOperations(TOPIC_PERMISSIONS, topic.name, may),
  }
}

/** A leaderless partition is not an error here, because the caller still needs its other fields. */
function describePartition(
  partition: PartitionRegistration,
  view: PartitionView,
): Encodable<DescribeTopicPartitionsResponse['topics'][number]['partitions'][number]> {
  return {
    errorCode: ErrorCode.NONE,
    partitionIndex: partition.partition,
    leaderId: view.leaderId(partition),
    leaderEpoch: partition.leaderEpoch,
    replicaNodes: partition.replicas,
    isrNodes: partition.isr,
    eligibleLeaderReplicas: partition.elr,
    lastKnownElr: partition.lastKnownElr,
    offlineReplicas: view.offlineReplicas(partition),
  }
}
