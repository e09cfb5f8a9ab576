/**
 * Metadata 0–13: returns the unfenced brokers that have the request's listener, and topics by name, by ID (v12) or all.
 * librdkafka producers also see brokers that left recently. The controller ID is a random live broker, because clients
 * do not connect to controllers (KIP-590).
 * If auto-creation is allowed, unknown topics are created and the response waits up to one second for them. (Kafka
 * first returns UNKNOWN_TOPIC_OR_PARTITION, which a consumer that starts before its topic may treat as permanent.) A
 * topic that is still being created, or that may be missing because the metadata is stale or not restored yet, returns
 * LEADER_NOT_AVAILABLE, which every client retries.
 * v0 selects all topics with an empty list, later versions with null. v4 can disable auto-creation. v6 adds
 * LISTENER_NOT_FOUND, v8 authorized operations (KIP-430) and v10 topic IDs (KIP-516). v11 removes the cluster's
 * authorized operations (KIP-700). v13 adds a top-level error.
 */
import { degradationOf, isAwaitingRestore } from '@kavka/controller'
import type { MetadataImage, PartitionRegistration, TopicImage } from '@kavka/controller'
import { ApiKey, ErrorCode, isInternalTopic, isTopicName, ZERO_UUID } from '@kavka/protocol'
import type { Encodable, MetadataRequest, MetadataResponse, NodeId } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import { CLUSTER } from '../../security/authorizer.ts'
import { authorizedClusterOperations, authorizedOperations, TOPIC_PERMISSIONS } from '../authorized-operations.ts'
import type { ClusterPermission, TopicPermission } from '../authorized-operations.ts'
import { brokersOn, PartitionView } from '../../metadata/cluster-view.ts'
import type { BrokerAddress } from '../../metadata/cluster-view.ts'
import type { ApiHandler, HandlerResult } from '../handler.ts'
import type { May } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { errorCodesOfTopics } from '../topic-lookup.ts'
import { isUnknown } from '../unknown-topics.ts'
import { hangsIfBrokerLeaves, standIns } from './librdkafka-producers.ts'

type Asked = TopicPermission | ClusterPermission
type Topic = Encodable<MetadataResponse['topics'][number]>
type PartitionResponse = Encodable<MetadataResponse['topics'][number]['partitions'][number]>
type AskedTopic = NonNullable<MetadataRequest['topics']>[number]

const OFFLINE_REPLICAS_SHOWN_FROM = 1

export const metadataHandler: ApiHandler<MetadataRequest, MetadataResponse, BrokerServices, Asked> = {
  apiKey: ApiKey.Metadata,
  versions: [0, 13],
  handle(request, context, services, may) {
    const { response, hasUnknown, missing } = answerTo(request, context, services, may)
    return hasUnknown ? respondAfterCatchUp(missing, request, context, services, may) : response
  },
}

interface Answer {
  readonly response: HandlerResult<MetadataResponse>
  readonly hasUnknown: boolean
  /** Topics to auto-create. */
  readonly missing: readonly string[]
}

async function respondAfterCatchUp(
  missing: readonly string[],
  request: MetadataRequest,
  context: RequestContext,
  services: BrokerServices,
  may: May<Asked>,
): Promise<HandlerResult<MetadataResponse>> {
  const { topicCreation, metadata } = services
  const [standing] = await Promise.all([metadata.catchUp(), topicCreation.create(missing, { askedBy: context })])
  const isIncomplete =
    standing === 'behind' || isAwaitingRestore(services.image(), services.config.kavkaRestoreRequired)
  const mayExist = ({ name }: Topic): boolean => isIncomplete || topicCreation.isUnderWay(name ?? '')
  return answerTo(request, context, services, may, mayExist).response
}

function answerTo(
  request: MetadataRequest,
  context: RequestContext,
  services: BrokerServices,
  may: May<Asked>,
  mayExist: (unknown: Topic) => boolean = () => false,
): Answer {
  const image = services.image()
  const brokers = brokersOn(image, context.listener)
  const answer = new MetadataBuilder(request, context, services, image, may)
  const inDoubt = (topic: Topic): Topic => ({ ...topic, errorCode: ErrorCode.LEADER_NOT_AVAILABLE })
  const topics = answer
    .topics()
    .map((topic) => (isUnknown(topic.errorCode) && mayExist(topic) ? inDoubt(topic) : topic))
  const usable = brokers.filter(({ nodeId }) => !isHung(image, nodeId, topics))
  const listed = hangsIfBrokerLeaves(request, context, image)
    ? [...brokers, ...standIns(services.recentBrokers.ids(), brokers, usable[0])]
    : usable
  const body = {
    brokers: listed.map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack })),
    clusterId: services.clusterId,
    controllerId: randomBroker(usable, services),
    topics,
    ...clusterOperations(request, context, may),
  }
  const hasUnknown = topics.some(({ errorCode }) => isUnknown(errorCode))
  const errorCodes = errorCodesOfTopics(topics)
  return { response: { kind: 'response', body, errorCodes }, hasUnknown, missing: answer.toBeCreated(topics) }
}

/** A demoted broker with a hung disk rejects clients, so they must not pick it for requests that any broker serves. */
function isHung(image: MetadataImage, nodeId: NodeId, topics: readonly Topic[]): boolean {
  const degradation = degradationOf(image, nodeId)
  if (degradation?.cause !== 'disk-hung' || !degradation.isDemoted) return false
  return !topics.some(({ partitions }) => partitions?.some(({ leaderId }) => leaderId === nodeId))
}

function randomBroker(brokers: readonly BrokerAddress[], services: BrokerServices): number {
  return brokers.length === 0 ? -1 : brokers[services.random.below(brokers.length)]!.nodeId
}

function clusterOperations(
  request: MetadataRequest,
  context: RequestContext,
  may: May<Asked>,
): Encodable<MetadataResponse> {
  if (context.apiVersion < 8 || context.apiVersion > 10 || !request.includeClusterAuthorizedOperations) return {}
  return { clusterAuthorizedOperations: authorizedClusterOperations(may) }
}

class MetadataBuilder {
  readonly #request: MetadataRequest
  readonly #context: RequestContext
  readonly #services: BrokerServices
  readonly #image: MetadataImage
  readonly #may: May<Asked>
  readonly #view: PartitionView

  constructor(
    request: MetadataRequest,
    context: RequestContext,
    services: BrokerServices,
    image: MetadataImage,
    may: May<Asked>,
  ) {
    this.#request = request
    this.#context = context
    this.#services = services
    this.#image = image
    this.#may = may
    this.#view = new PartitionView(image, context.listener)
  }

  topics(): Topic[] {
    const { topics } = this.#request
    const all = topics === null || (this.#context.apiVersion === 0 && topics.length === 0)
    if (all) return this.#allTopics()
    if (this.#context.apiVersion < 12 && topics.some(isAskedById)) return topics.map(invalidRequest)
    return distinct(topics).map((asked) => this.#askedTopic(asked))
  }

  #allTopics(): Topic[] {
    const topics: Topic[] = []
    for (const topic of this.#image.topics.byName.values()) {
      if (this.#may('Describe Topic', topic.name)) topics.push(this.#describe(topic))
    }
    return topics
  }

  #askedTopic(asked: AskedTopic): Topic {
    const { name } = asked
    if (name === null || isAskedById(asked)) return this.#topicById(asked)
    if (!this.#may('Describe Topic', name)) return { name, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }
    const topic = this.#image.topics.byName.get(name)
    if (topic !== undefined) return this.#describe(topic)
    if (this.#mayBeCreated() && !this.#mayCreate(name)) return { name, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }
    const errorCode = isTopicName(name) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION
    return { name, errorCode, isInternal: isInternalTopic(name), ...this.#topicOperations(name) }
  }

  /** Does not reveal the topic's name to a client without Describe permission. */
  #topicById({ topicId }: AskedTopic): Topic {
    const topic = this.#image.topics.byId.get(topicId)
    if (topic === undefined) return { name: null, topicId, errorCode: ErrorCode.UNKNOWN_TOPIC_ID }
    if (this.#may('Describe Topic', topic.name)) return this.#describe(topic)
    return { name: null, topicId, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }
  }

  /** Returns the names to auto-create, given the result of `topics`. */
  toBeCreated(answers: readonly Topic[]): readonly string[] {
    if (!this.#mayBeCreated()) return []
    return answers
      .filter(({ errorCode }) => errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      .map(({ name }) => name!)
  }

  #mayBeCreated(): boolean {
    const isWanted = this.#context.apiVersion < 4 || this.#request.allowAutoTopicCreation
    return isWanted && this.#services.config.autoCreateTopicsEnable
  }

  #mayCreate(name: string): boolean {
    return this.#may('Create Cluster', CLUSTER) || this.#may('Create Topic', name)
  }

  #describe(topic: TopicImage): Topic {
    return {
      name: topic.name,
      topicId: topic.id,
      isInternal: isInternalTopic(topic.name),
      partitions: topic.partitions.map((partition) => this.#partition(partition)),
      ...this.#topicOperations(topic.name),
    }
  }

  #partition(partition: PartitionRegistration): PartitionResponse {
    const { apiVersion } = this.#context
    if (apiVersion < OFFLINE_REPLICAS_SHOWN_FROM) return this.#reachablePart(partition)
    const leaderId = this.#view.leaderId(partition)
    const errorCode = leaderId >= 0 ? ErrorCode.NONE : this.#view.leaderError(partition)
    const isTooNew = errorCode === ErrorCode.LISTENER_NOT_FOUND && apiVersion < 6
    return {
      errorCode: isTooNew ? ErrorCode.LEADER_NOT_AVAILABLE : errorCode,
      partitionIndex: partition.partition,
      leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: partition.replicas,
      isrNodes: partition.isr,
      offlineReplicas: this.#view.offlineReplicas(partition),
    }
  }

  /** Version 0 lists only reachable replicas, and returns REPLICA_NOT_AVAILABLE if there are others. */
  #reachablePart(partition: PartitionRegistration): PartitionResponse {
    const leaderId = this.#view.leaderId(partition)
    const isReachable = (replica: NodeId): boolean => this.#view.isReachable(replica)
    const replicaNodes = partition.replicas.filter(isReachable)
    const isWhole = replicaNodes.length === partition.replicas.length
    const errorWithLeader = isWhole ? ErrorCode.NONE : ErrorCode.REPLICA_NOT_AVAILABLE
    return {
      errorCode: leaderId >= 0 ? errorWithLeader : ErrorCode.LEADER_NOT_AVAILABLE,
      partitionIndex: partition.partition,
      leaderId,
      replicaNodes,
      isrNodes: partition.isr.filter(isReachable),
    }
  }

  #topicOperations(name: string): Topic {
    if (this.#context.apiVersion < 8 || !this.#request.includeTopicAuthorizedOperations) return {}
    return { topicAuthorizedOperations: authorizedOperations(TOPIC_PERMISSIONS, name, this.#may) }
  }
}

/** Removes duplicate topics, so that a small request cannot cause an unbounded response. */
function distinct(topics: readonly AskedTopic[]): AskedTopic[] {
  return [
    ...new Map(
      topics.map((asked) => [isAskedById(asked) ? asked.topicId : `${ZERO_UUID}${asked.name}`, asked]),
    ).values(),
  ]
}

/**
 * Lookup by ID is supported from v12. v10 and v11 have the field, but Kafka rejects it. A name that accompanies an ID
 * is ignored, because Java clients leave it empty.
 */
function isAskedById(asked: AskedTopic): boolean {
  return asked.name === null || asked.topicId !== ZERO_UUID
}

function invalidRequest({ name, topicId }: AskedTopic): Topic {
  return { name: name ?? '', topicId, errorCode: ErrorCode.INVALID_REQUEST }
}
