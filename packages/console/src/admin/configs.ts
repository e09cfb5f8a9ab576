/** Reads and changes the settings of topics, brokers and groups. */
import { alterConfigs, describeConfigs } from '@kavka/client'
import type { ConfigResource, KafkaClient } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import { ConfigResourceType } from '@kavka/protocol'
import { alterBrokerConfigs, getBrokerConfigs } from '../contracts/cluster.ts'
import type { Config, ConfigChanges, ConfigList } from '../contracts/fields.ts'
import { alterGroupConfigs, getGroupConfigs } from '../contracts/groups.ts'
import { alterTopicConfigs, getTopicConfigs } from '../contracts/topics.ts'
import { READ_TIMEOUT, WRITE_TIMEOUT } from './partitions.ts'

const SOURCES: Readonly<Record<number, Config['source']>> = {
  1: 'topic',
  2: 'broker',
  3: 'cluster',
  4: 'static',
  5: 'default',
  8: 'group',
}

type ResourceType = 'TOPIC' | 'BROKER' | 'GROUP'

/** A request to a stopped broker would wait until it times out. */
async function reachable(kafka: KafkaClient, type: ResourceType, name: string): Promise<ConfigResource> {
  if (type === 'BROKER') {
    await kafka.refresh([], READ_TIMEOUT)
    if (kafka.cluster.broker(Number(name)) === null)
      throw new HttpError(503, 'BROKER_NOT_AVAILABLE', `Broker ${name} is not running`)
  }
  return { type: ConfigResourceType[type], name }
}

async function list(kafka: KafkaClient, type: ResourceType, name: string): Promise<ConfigList> {
  const options = { ...READ_TIMEOUT, includeDocumentation: true }
  const configs = (await describeConfigs(kafka, await reachable(kafka, type, name), options)).map((config) => ({
    name: config.name,
    value: config.value,
    source: SOURCES[config.configSource] ?? 'unknown',
    readOnly: config.readOnly,
    sensitive: config.isSensitive,
    documentation: config.documentation,
  }))
  return { configs: configs.toSorted((a, b) => (a.name < b.name ? -1 : 1)) }
}

async function alter(kafka: KafkaClient, type: ResourceType, name: string, { configs }: ConfigChanges) {
  await alterConfigs(kafka, await reachable(kafka, type, name), Object.entries(configs), WRITE_TIMEOUT)
  return { ok: true } as const
}

export const configRoutes = [
  route({ ...getTopicConfigs, handle: ({ kafka, params }) => list(kafka, 'TOPIC', params.topic) }),
  route({ ...alterTopicConfigs, handle: ({ kafka, params, body }) => alter(kafka, 'TOPIC', params.topic, body) }),
  route({ ...getGroupConfigs, handle: ({ kafka, params }) => list(kafka, 'GROUP', params.group) }),
  route({ ...alterGroupConfigs, handle: ({ kafka, params, body }) => alter(kafka, 'GROUP', params.group, body) }),
  route({ ...getBrokerConfigs, handle: ({ kafka, params }) => list(kafka, 'BROKER', String(params.id)) }),
  route({
    ...alterBrokerConfigs,
    handle: ({ kafka, params, body }) => alter(kafka, 'BROKER', String(params.id), body),
  }),
]
