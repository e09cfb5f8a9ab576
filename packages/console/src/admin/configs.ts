/** Reads and changes the settings of topics, brokers and groups. */
import { describeConfigs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { route } from '@kavka/http'
import { alterConfigsChange, requireRunning } from '@kavka/operations'
import { ConfigResourceType } from '@kavka/protocol'
import { alterBrokerConfigs, getBrokerConfigs } from '../contracts/cluster.ts'
import type { Config, ConfigChanges, ConfigList } from '../contracts/fields.ts'
import { alterGroupConfigs, getGroupConfigs } from '../contracts/groups.ts'
import { alterTopicConfigs, getTopicConfigs } from '../contracts/topics.ts'
import { changeRoutes } from './change-routes.ts'
import { checked } from './checked.ts'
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

async function list(kafka: KafkaClient, type: ResourceType, name: string): Promise<ConfigList> {
  const resource = { type: ConfigResourceType[type], name }
  if (type === 'BROKER') await kafka.refresh([], READ_TIMEOUT)
  requireRunning(kafka, resource)
  const options = { ...READ_TIMEOUT, includeDocumentation: true }
  const configs = (await describeConfigs(kafka, resource, options)).map((config) => ({
    name: config.name,
    value: config.value,
    source: SOURCES[config.configSource] ?? 'unknown',
    readOnly: config.readOnly,
    sensitive: config.isSensitive,
    documentation: config.documentation,
  }))
  return { configs: configs.toSorted((a, b) => (a.name < b.name ? -1 : 1)) }
}

function alteration(type: ResourceType, name: string, { configs, force }: ConfigChanges) {
  return { resources: [{ type: ConfigResourceType[type], name, configs }], force, ...WRITE_TIMEOUT }
}

const alter = { change: alterConfigsChange, responseOf: checked }

export const configRoutes = [
  route({ ...getTopicConfigs, handle: ({ kafka, params }) => list(kafka, 'TOPIC', params.topic) }),
  ...changeRoutes({
    ...alterTopicConfigs,
    ...alter,
    inputOf: ({ params, body }) => alteration('TOPIC', params.topic, body),
  }),
  route({ ...getGroupConfigs, handle: ({ kafka, params }) => list(kafka, 'GROUP', params.group) }),
  ...changeRoutes({
    ...alterGroupConfigs,
    ...alter,
    inputOf: ({ params, body }) => alteration('GROUP', params.group, body),
  }),
  route({ ...getBrokerConfigs, handle: ({ kafka, params }) => list(kafka, 'BROKER', String(params.id)) }),
  ...changeRoutes({
    ...alterBrokerConfigs,
    ...alter,
    inputOf: ({ params, body }) => alteration('BROKER', String(params.id), body),
  }),
]
