/** The routes that describe the cluster, its topics and their partitions. */
import { BrokerError, describeConfigs, offsetsAt, OffsetTime } from '@kavka/client'
import type { KafkaClient, PartitionView, TopicView } from '@kavka/client'
import { publicUrlOf } from '@kavka/http'
import type { ServiceContext, ServiceRoute } from '@kavka/http'
import { ConfigResourceType, ErrorCode, REST_PROXY_STATE_TOPIC } from '@kavka/protocol'
import { checkCluster, findPartition, findTopic } from './requests/find-topic.ts'
import type { ProxyOptions } from './requests/proxy-node.ts'
import { JSON_TYPE, jsonAnswer, V2_TYPE } from './requests/request-fields.ts'

export function metadataRoutes({ clusterId }: ProxyOptions): readonly ServiceRoute[] {
  const get = (path: string, describe: (context: ServiceContext) => unknown): ServiceRoute => ({
    method: 'GET',
    path,
    handle: async (context) => jsonAnswer(await describe(context), path.startsWith('/v3') ? JSON_TYPE : V2_TYPE),
  })
  const topicOf = ({ kafka, params }: ServiceContext): Promise<TopicView> => findTopic(kafka, params['topic']!)
  const partitionOf = async (context: ServiceContext): Promise<PartitionView> =>
    findPartition(await topicOf(context), context.params['partition']!)
  const clusterOf = (context: ServiceContext): object => ({
    kind: 'KafkaCluster',
    metadata: {
      self: `${publicUrlOf(context.request)}/v3/clusters/${clusterId}`,
      resource_name: `crn:///kafka=${clusterId}`,
    },
    cluster_id: clusterId,
  })
  return [
    get('/', () => ({})),
    get('/brokers', async ({ kafka }) => ({ brokers: (await kafka.refresh()).brokers.map(({ nodeId }) => nodeId) })),
    get('/topics', async ({ kafka }) => {
      const { topics } = await kafka.refresh('all')
      return topics
        .flatMap(({ name, isInternal }) => (isInternal || name === REST_PROXY_STATE_TOPIC ? [] : [name]))
        .sort()
    }),
    get('/topics/:topic', async (context) => {
      const { name, partitions } = await topicOf(context)
      return { name, configs: await configsOf(context.kafka, name), partitions: partitions.map(describePartition) }
    }),
    get('/topics/:topic/partitions', async (context) => (await topicOf(context)).partitions.map(describePartition)),
    get('/topics/:topic/partitions/:partition', async (context) => describePartition(await partitionOf(context))),
    get('/topics/:topic/partitions/:partition/offsets', async (context) => {
      const partitions = [{ topic: context.params['topic']!, partition: (await partitionOf(context)).partition }]
      const [beginning] = await offsetsAt(context.kafka, partitions, OffsetTime.EARLIEST)
      const [end] = await offsetsAt(context.kafka, partitions, OffsetTime.LATEST)
      return { beginning_offset: beginning, end_offset: end }
    }),
    get('/v3/clusters', (context) => ({
      kind: 'KafkaClusterList',
      metadata: { self: `${publicUrlOf(context.request)}/v3/clusters`, next: null },
      data: [clusterOf(context)],
    })),
    get('/v3/clusters/:cluster', (context) => {
      checkCluster(context.params['cluster']!, clusterId)
      return clusterOf(context)
    }),
  ]
}

function describePartition({ partition, leaderId, replicas, isr }: PartitionView): object {
  const described = replicas.map((broker) => ({ broker, leader: broker === leaderId, in_sync: isr.includes(broker) }))
  return { partition, leader: leaderId, replicas: described }
}

/** Empty without DescribeConfigs permission, which producers and consumers rarely have. */
async function configsOf(kafka: KafkaClient, topic: string): Promise<object> {
  try {
    const configs = await describeConfigs(kafka, { type: ConfigResourceType.TOPIC, name: topic })
    return Object.fromEntries(configs.map(({ name, value }) => [name, value]))
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return {}
    throw error
  }
}
