/** Gives the schema registry its view of this node. */
import { contextOfNode } from '@kavka/broker'
import { BrokerError, ClientError, KafkaClient, readRecords } from '@kavka/client'
import type { FetchedRecords } from '@kavka/client'
import {
  AUDIT_LOGGER,
  authorizerOf,
  CLUSTER_RESOURCE,
  cutOffsetOf,
  minInsyncReplicas,
  placeableHostCount,
  readOnlyReason,
  reservedSchemaIds,
  restorableTopic,
  runningOperation,
  topicOverrides,
} from '@kavka/controller'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { principalText } from '@kavka/network'
import { ApiKey, ErrorCode, errorName, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { ReserveSchemaIdsResponse, Uuid } from '@kavka/protocol'
import type { CommittedRecords, LeaderReplica, RegistryNode, SchemasTopic } from '@kavka/schema-registry'
import type { NodeSettings } from './node-settings.ts'
import { replicaSource } from './replica-source.ts'
import type { ServiceDependencies } from './service-declaration.ts'

/** Replaying this much takes a few milliseconds. */
const READ_BYTES_MAX = 256 * 1024
const LATEST = -1

export function registryNodeOf({ config, layout }: NodeSettings, deps: ServiceDependencies): RegistryNode {
  const { broker, loggers, image } = deps
  const name = config.kavkaSchemaRegistryTopic
  const authorizer = authorizerOf(config)
  const properties = {
    'bootstrap.servers': deps.brokerConnector.bootstrap,
    'client.id': 'kavka-schema-registry',
    'default.api.timeout.ms': '10000',
  }
  const kafka = new KafkaClient(properties, deps.nodeClientDeps)
  deps.stops.add(() => kafka.close())
  return {
    kafka,
    scheduler: deps.scheduler,
    logger: loggers.get('kavka.SchemaRegistry'),
    auditLogger: loggers.get(AUDIT_LOGGER),
    metrics: deps.metrics,
    peers: deps.peers,
    replica: leaderReplicaOf(name, deps),
    metadataChanges: deps.metadata.imageChanges,
    topic: () => topicOf(name, deps),
    isTopicInTrash: () => [...image().trash.keys()].some((id) => restorableTopic(image(), id)?.topic.name === name),
    reservedIds: () => reservedSchemaIds(image(), config.kavkaSchemaRegistryReservedIds),
    reserveIds: async (body, timeoutMs) => {
      const request = { apiKey: ApiKey.ReserveSchemaIds, apiVersion: 0, body, timeoutMs }
      const result = await broker.gateway.request(request, contextOfNode(layout.interBrokerListener))
      if (result.kind === 'failed') return failure(`no active controller responded (${errorName(result.errorCode)})`)
      const { errorCode, errorMessage } = result.body as ReserveSchemaIdsResponse
      return errorCode === ErrorCode.NONE ? success(undefined) : failure(errorMessage ?? errorName(errorCode))
    },
    confirmMetadata: async () => (await broker.catchUp.catchUp()) === 'current',
    replicasMax: () => placeableHostCount(image()),
    groupCoordinators: () => [
      ...new Set(
        image()
          .topics.byName.get(GROUP_METADATA_TOPIC)
          ?.partitions.map(({ leader }) => leader),
      ),
    ],
    permissionsOf: ({ principal, host }) => {
      const requester = { principal: principalText({ ...principal, type: 'User' }), host }
      return {
        may: (operation, topics) => {
          const resources = topics.map((topic) => ({ type: 'Topic', name: topic }) as const)
          return authorizer?.allowsTogether(image().acls, requester, operation, resources) ?? true
        },
        mayConfigureCluster: () =>
          authorizer?.allows(image().acls, requester, 'AlterConfigs', CLUSTER_RESOURCE) ?? true,
      }
    },
  }
}

function topicOf(name: string, { image, dynamicConfig }: ServiceDependencies): SchemasTopic | null {
  const topic = image().topics.byName.get(name)
  const partition = topic?.partitions[0]
  if (topic === undefined || partition === undefined) return null
  const linked = image().links.topics.get(topic.id)?.partitions.get(0)
  return {
    id: topic.id,
    partitionCount: topic.partitions.length,
    readOnlyReason: readOnlyReason(image().links, topic.id),
    cutOffset: linked && (cutOffsetOf(linked) ?? -1),
    get isCompacted() {
      return dynamicConfig.topicConfig(name).cleanupPolicy.join() === 'compact'
    },
    minIsr: minInsyncReplicas(image(), { config: dynamicConfig.current }, name),
    hasOwnMinIsr: topicOverrides(image(), name).has('min.insync.replicas'),
    leaderId: partition.leader,
    replicas: partition.replicas,
    isr: partition.isr,
    isReassigning:
      partition.addingReplicas.length + partition.removingReplicas.length > 0 || runningOperation(image()) !== null,
  }
}

function leaderReplicaOf(topic: string, { broker, scheduler }: ServiceDependencies): LeaderReplica {
  const { replicas, membership } = broker
  const topicPartition = { topic, partition: 0 }
  const isolation = 'read_committed'
  return {
    holdsLease: () => membership.isCurrentBroker,
    read: async (topicId, offset) => {
      const end = await replicas.listOffset({ topicPartition, timestamp: LATEST, currentLeaderEpoch: -1, isolation })
      if (end.errorCode !== ErrorCode.NONE) return failure(end.errorCode)
      const view = replicas.partition(topicPartition)
      if (view?.topicId !== topicId) return failure(ErrorCode.UNKNOWN_TOPIC_ID)
      // The log can have been truncated if the leader epoch has changed during the read.
      const committed = (read: FetchedRecords): Result<CommittedRecords, number> => {
        if (view.role !== 'leader' || view.leaderEpoch !== end.leaderEpoch)
          return failure(ErrorCode.NOT_LEADER_OR_FOLLOWER)
        const epochs = { previous: view.log.epochAt(offset - 1), last: view.log.epochAt(read.nextOffset - 1) }
        return success({ ...read, epochs, endOffset: end.offset })
      }
      const fetchOffset = Math.max(offset, view.log.logStartOffset)
      if (fetchOffset >= end.offset) return committed({ records: [], nextOffset: fetchOffset })
      const source = replicaSource(
        replicas,
        { topicPartition, topicId: view.topicId, currentLeaderEpoch: end.leaderEpoch },
        scheduler,
      )
      try {
        const read = await readRecords(source, fetchOffset, { isolation, bytesMax: READ_BYTES_MAX })
        if (read.nextOffset <= fetchOffset) return failure(ErrorCode.OFFSET_NOT_AVAILABLE)
        return committed(read)
      } catch (error) {
        if (error instanceof BrokerError) return failure(error.code)
        if (error instanceof ClientError) return failure(ErrorCode.CORRUPT_MESSAGE)
        throw error
      }
    },
    appendAt: (topicId, offset, records, timeoutMs) => {
      const view = replicas.partition(topicPartition)
      if (view?.role !== 'leader' || view.log.logEndOffset !== offset) return null
      // A coordinator's append begins synchronously, so no other record can get between the check and the append.
      const entries = [{ topicPartition, topicId: topicId as Uuid, records }]
      return replicas
        .append({ acks: -1, timeoutMs, origin: 'coordinator', entries })
        .then(([result]) => result!.errorCode)
    },
  }
}
