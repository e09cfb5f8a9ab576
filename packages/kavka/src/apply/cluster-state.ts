/** Reads what a file can declare from a cluster, with a few requests and only Kafka's APIs. */
import {
  BrokerError,
  describeConfigs,
  describeManyConfigs,
  listAcls,
  listReassignments,
  noneIfFailed,
} from '@kavka/client'
import type { Acl, KafkaClient, Quota, ScramUser } from '@kavka/client'
import { ConfigResourceType, ErrorCode, isInternalTopic, REST_PROXY_STATE_TOPIC } from '@kavka/protocol'

export type Overrides = ReadonlyMap<string, string>

export interface TopicState {
  /** For each partition, after the reassignments in progress. */
  readonly replicaCounts: readonly number[]
  readonly config: Overrides
  /** Whether `min.insync.replicas=1` is the override that Kavka keeps for a topic with two replicas. */
  readonly hasLoweredMinIsr: boolean
}

export interface ClusterRules {
  readonly schemasTopic: string
  /** Empty if it is unknown. */
  readonly deadLetterPrefix: string
}

export interface ClusterState extends ClusterRules {
  readonly topics: ReadonlyMap<string, TopicState>
  readonly groups: ReadonlyMap<string, Overrides>
  /** Null if the cluster has no authorizer. */
  readonly acls: readonly Acl[] | null
  readonly users: readonly ScramUser[]
  readonly quotas: readonly Quota[]
}

/** Receives each resource that the principal may not read. It may throw. */
export type OnDenied = (resource: string, error: BrokerError) => void

export const MIN_ISR = 'min.insync.replicas'

const RESOURCES_PER_REQUEST = 200
const OVERRIDE_SOURCES: Readonly<Record<number, number>> = {
  [ConfigResourceType.TOPIC]: 1,
  [ConfigResourceType.GROUP]: 8,
}
export const OPTIONAL = { timeoutMs: 5_000 } as const

export function isReservedTopic(name: string, { schemasTopic }: ClusterRules): boolean {
  return isInternalTopic(name) || name === REST_PROXY_STATE_TOPIC || name === schemasTopic
}

/** Reassignments and the tools that start them set these. */
export function isThrottle(key: string): boolean {
  return key.endsWith('.replication.throttled.replicas')
}

export async function readTopics(
  client: KafkaClient,
  wanted: readonly string[] | 'all',
  onDenied: OnDenied,
): Promise<ClusterState['topics']> {
  if (wanted.length === 0) return new Map()
  const [{ topics }, moves] = await Promise.all([
    client.refresh(wanted),
    listReassignments(client, null, OPTIONAL).catch(noneIfFailed),
  ])
  const existing = topics.filter(({ name, errorCode }) => {
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      onDenied(`topic ${name}`, new BrokerError(errorCode))
    return errorCode === ErrorCode.NONE
  })
  const moving = new Map(
    moves.map((one) => [`${one.topic} ${one.partition}`, one.replicas.length - one.removing.length]),
  )
  const names = existing.map(({ name }) => name!)
  const configs = await readOverrides(client, ConfigResourceType.TOPIC, names, onDenied)
  return new Map(
    existing.flatMap(({ name, partitions }) => {
      const described = configs.get(name!)
      if (described === undefined) return []
      const replicaCounts = partitions.map(
        (one) => moving.get(`${name} ${one.partitionIndex}`) ?? one.replicaNodes.length,
      )
      const hasLoweredMinIsr = described.isKavka && described.config.get(MIN_ISR) === '1' && replicaCounts.includes(2)
      return [[name!, { replicaCounts, config: described.config, hasLoweredMinIsr }]]
    }),
  )
}

export async function readGroups(
  client: KafkaClient,
  names: readonly string[],
  onDenied: OnDenied,
): Promise<ClusterState['groups']> {
  const described = await readOverrides(client, ConfigResourceType.GROUP, names, onDenied)
  return new Map(Array.from(described, ([name, { config }]) => [name, config]))
}

/** The groups that have settings. Apache Kafka lists them from 4.1. */
export async function configuredGroups(client: KafkaClient): Promise<readonly string[]> {
  const { configResources } = await client.toAnyBroker(
    'ListConfigResources',
    (version) => (version === 0 ? {} : { resourceTypes: [ConfigResourceType.GROUP] }),
    OPTIONAL,
  )
  return configResources.filter((one) => one.resourceType === ConfigResourceType.GROUP).map((one) => one.resourceName)
}

export function readAcls(client: KafkaClient): Promise<ClusterState['acls']> {
  return listAcls(client).catch((error: unknown) => {
    if (error instanceof BrokerError && error.code === ErrorCode.SECURITY_DISABLED) return null
    throw error
  })
}

export async function readRules(client: KafkaClient): Promise<ClusterRules> {
  const [broker] = (await client.refresh([])).brokers
  const resource = { type: ConfigResourceType.BROKER, name: String(broker?.nodeId ?? '') }
  const settings = await describeConfigs(client, resource, OPTIONAL).catch(noneIfFailed)
  const valueOf = (key: string) => settings.find(({ name }) => name === key)?.value
  return {
    schemasTopic: valueOf('kavka.schema.registry.topic') ?? '_schemas',
    deadLetterPrefix: valueOf('errors.deadletterqueue.topic.name.prefix') ?? '',
  }
}

async function readOverrides(
  client: KafkaClient,
  type: ConfigResourceType,
  names: readonly string[],
  onDenied: OnDenied,
) {
  const found = new Map<string, { readonly config: Overrides; readonly isKavka: boolean }>()
  for (let start = 0; start < names.length; start += RESOURCES_PER_REQUEST) {
    const resources = names.slice(start, start + RESOURCES_PER_REQUEST).map((name) => ({ type, name }))
    const results = await describeManyConfigs(client, resources)
    for (const { resourceName, errorCode, errorMessage, configs } of results) {
      if (errorCode !== ErrorCode.NONE) {
        const noun = type === ConfigResourceType.TOPIC ? 'topic' : 'group'
        onDenied(`the settings of ${noun} ${resourceName}`, new BrokerError(errorCode, errorMessage))
        continue
      }
      const own = configs.filter(({ configSource, value }) => configSource === OVERRIDE_SOURCES[type] && value !== null)
      found.set(resourceName, {
        config: new Map(own.map(({ name, value }) => [name, value!])),
        isKavka: configs.some(({ name }) => name.startsWith('kavka.')),
      })
    }
  }
  return found
}
