/** Describes the cluster and its topics. */
import { throwUnlessNone } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { MetadataResponse, TopicPartition } from '@kavka/protocol'
import { checkObject } from '../base/options.ts'
import type { Admin, ITopicMetadata } from '../types/admin.ts'
import { listOf, textOf } from './admin-arguments.ts'

type Topics = MetadataResponse['topics']

export async function describeCluster(client: KafkaClient): ReturnType<Admin['describeCluster']> {
  const { brokers, controllerId, clusterId } = await client.refresh()
  return {
    brokers: brokers.map(({ nodeId, host, port }) => ({ nodeId, host, port })),
    controller: controllerId < 0 ? null : controllerId,
    clusterId: clusterId ?? '',
  }
}

export async function listTopics(client: KafkaClient): Promise<string[]> {
  return (await client.refresh('all')).topics.map(({ name }) => name!)
}

export async function fetchTopicMetadata(
  client: KafkaClient,
  options: { topics?: string[] } = {},
): Promise<{ topics: ITopicMetadata[] }> {
  checkObject('fetchTopicMetadata', options)
  const names = listOf('topics', options.topics ?? [], textOf)
  const topics = await describeTopics(client, names.length === 0 ? 'all' : names)
  return {
    topics: topics.map(({ name, partitions }) => ({
      name: name!,
      partitions: partitions.map((one) => ({
        partitionErrorCode: one.errorCode,
        partitionId: one.partitionIndex,
        leader: one.leaderId,
        replicas: [...one.replicaNodes],
        isr: [...one.isrNodes],
        offlineReplicas: [...one.offlineReplicas],
      })),
    })),
  }
}

/** Returns the partitions in order. With `retriesUnknown`, a missing topic is retried, as it may be new. */
export async function partitionsOf(
  client: KafkaClient,
  names: readonly string[],
  { retriesUnknown = false } = {},
): Promise<TopicPartition[]> {
  const topics = await describeTopics(client, names, retriesUnknown)
  return topics.flatMap(({ name, partitions }) => partitions.map((_, partition) => ({ topic: name!, partition })))
}

async function describeTopics(
  client: KafkaClient,
  names: readonly string[] | 'all',
  retriesUnknown = false,
): Promise<Topics> {
  const isRetried = (code: number): boolean =>
    code === ErrorCode.LEADER_NOT_AVAILABLE || (retriesUnknown && code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const { topics } = await client.refresh(names, {
    errorOf: (response) =>
      response.topics.find(({ errorCode }) => isRetried(errorCode))?.errorCode ?? response.errorCode,
  })
  for (const { errorCode } of topics) throwUnlessNone(errorCode)
  return topics
}
