import { describeConfigs, listGroups } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { configSources, sourceOf } from '../../admin/describe-configs.ts'
import { listConfigResources } from '../../admin/list-config-resources.ts'
import { checkTopicName } from '../../admin/topic-name.ts'
import type { Terminal } from '../../tool.ts'
import { singular } from './entities.ts'
import type { Entities } from './entities.ts'

/** For each entity type, the resource type and the configuration source of its dynamic settings. */
export const resources = {
  topics: { type: ConfigResourceType.TOPIC, source: 'DYNAMIC_TOPIC_CONFIG' },
  brokers: { type: ConfigResourceType.BROKER, source: 'DYNAMIC_BROKER_CONFIG' },
  'broker-loggers': { type: ConfigResourceType.BROKER_LOGGER, source: null },
  'client-metrics': { type: ConfigResourceType.CLIENT_METRICS, source: 'DYNAMIC_CLIENT_METRICS_CONFIG' },
  groups: { type: ConfigResourceType.GROUP, source: 'DYNAMIC_GROUP_CONFIG' },
} as const
export type ResourceKind = keyof typeof resources

export interface DescribeContext {
  readonly client: KafkaClient
  readonly entities: Entities
  readonly terminal: Terminal
  readonly isWhole: boolean
}

/**
 * `--describe` for topics, brokers, loggers, groups and client metrics: prints dynamic settings, or all with `--all`.
 */
export async function describeResources({ client, entities, terminal, isWhole }: DescribeContext): Promise<void> {
  const kind = entities.types[0] as ResourceKind
  const name = entities.names[0]
  if (name !== undefined && !isWhole && !(await exists(client, kind, name))) {
    terminal.out(`The ${singular(kind)} '${name}' doesn't exist and doesn't have dynamic config.\n`)
    return
  }
  for (const one of name === undefined ? await namesOf(client, kind) : [name]) {
    terminal.out(
      one === ''
        ? `Default configs for ${kind} in the cluster are:\n`
        : `${isWhole ? 'All' : 'Dynamic'} configs for ${singular(kind)} ${one} are:\n`,
    )
    const source = kind === 'brokers' && one === '' ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : resources[kind].source
    const entries = (
      await describeConfigs(client, { type: resources[kind].type, name: one }, { includeSynonyms: true })
    )
      .filter((entry) => isWhole || source === null || sourceOf(entry) === source)
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    for (const { name: key, value, isSensitive, synonyms } of entries) {
      const others = synonyms
        .map((synonym) => `${configSources[synonym.source]}:${synonym.name}=${synonym.value}`)
        .join(', ')
      terminal.out(`  ${key}=${value} sensitive=${isSensitive} synonyms={${others}}\n`)
    }
  }
}

async function exists(client: KafkaClient, kind: ResourceKind, name: string): Promise<boolean> {
  if (kind === 'topics') checkTopicName(name)
  return (await namesOf(client, kind)).includes(name)
}

async function namesOf(client: KafkaClient, kind: ResourceKind): Promise<string[]> {
  switch (kind) {
    case 'topics':
      return (await client.refresh('all')).topics.flatMap(({ name }) => name ?? [])
    case 'brokers':
    case 'broker-loggers':
      return [...(await client.refresh([])).brokers.map(({ nodeId }) => String(nodeId)), '']
    case 'client-metrics':
      return listConfigResources(client, ConfigResourceType.CLIENT_METRICS)
    case 'groups':
      return [
        ...new Set([...(await groupsOf(client)), ...(await listConfigResources(client, ConfigResourceType.GROUP))]),
      ]
  }
}

async function groupsOf(client: KafkaClient): Promise<string[]> {
  return (await listGroups(client)).map(({ groupId }) => groupId)
}
