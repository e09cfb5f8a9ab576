/** Reads the source's topic settings. A broker fills in its own defaults, which apply only to its replicas. */
import { BrokerError, describeManyConfigs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { failure, pushAll, success } from '@kavka/kernel'
import type { Result, TopicConfig } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import type { DescribeConfigsResponse } from '@kavka/protocol'
import { chunksOf } from '../attempts.ts'
import { digestOf } from './broker-agreement.ts'
import type { Source, SourceTopic } from './source.ts'
import { mergedSettings, TOPIC_OVERRIDE, topicSettingsOf } from './topic-settings.ts'
import type { TopicSettings } from './topic-settings.ts'

type Described = DescribeConfigsResponse['results'][number]

const TOPICS_PER_REQUEST = 200

/** Returns one result for each topic if `brokerIds` agree, and otherwise those of its replicas among them. */
export async function describeReplicas(
  client: KafkaClient,
  brokerIds: readonly number[],
  topics: readonly SourceTopic[],
): Promise<Map<string, Described[]>> {
  const namesOf = (some: readonly SourceTopic[]): string[] => some.map(({ name }) => name)
  const first = await describeSettings(client, null, namesOf(topics))
  const samples = brokerIds.length > 1 ? samplesOf(first) : []
  const compared = await Promise.all(brokerIds.map((nodeId) => describeSettings(client, nodeId, samples)))
  const hostedBy = (nodeId: number): SourceTopic[] =>
    topics.filter(({ partitions }) => partitions.some(({ replicaNodes }) => replicaNodes.includes(nodeId)))
  const differing = new Set(compared.map(digestOfValues)).size > 1 ? brokerIds : []
  const replicas = await Promise.all(
    differing.map((nodeId) => describeSettings(client, nodeId, namesOf(hostedBy(nodeId)))),
  )
  const byName = Map.groupBy(
    replicas.flat().filter(({ errorCode }) => errorCode === ErrorCode.NONE),
    ({ resourceName }) => resourceName,
  )
  return new Map(first.map((one) => [one.resourceName, byName.get(one.resourceName) ?? [one]]))
}

export type SettingsLookup = (topic: string) => Result<TopicSettings, BrokerError>

/** Reads the settings that copies of these topics would get now. */
export async function currentSettings(
  source: Source,
  names: readonly string[],
  defaults: TopicConfig,
): Promise<SettingsLookup> {
  const topics = names.length === 0 ? [] : [...(await source.topics(names)).values()]
  const described = await describeReplicas(source.client, source.brokerIds, topics)
  return (topic) => {
    const replicas = described.get(topic) ?? []
    const errorCode = replicas[0]?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    if (errorCode !== ErrorCode.NONE) return failure(new BrokerError(errorCode))
    const settings = replicas.map(({ configs }) => topicSettingsOf(configs, defaults))
    return success(mergedSettings(settings, defaults))
  }
}

/** A few topics that together inherit every default that any topic inherits. */
function samplesOf(described: readonly Described[]): string[] {
  const bySetting = new Map<string, string>()
  for (const { resourceName, configs } of described)
    for (const { name, configSource } of configs) if (configSource !== TOPIC_OVERRIDE) bySetting.set(name, resourceName)
  return [...new Set(bySetting.values())]
}

function digestOfValues(described: readonly Described[]): string {
  return digestOf(described.flatMap((one) => one.configs.map(({ name, value }) => [one.resourceName, name, value])))
}

export async function describeSettings(
  client: KafkaClient,
  nodeId: number | null,
  names: readonly string[],
): Promise<Described[]> {
  const described: Described[] = []
  for (const chunk of chunksOf(names, TOPICS_PER_REQUEST)) {
    const resources = chunk.map((name) => ({ type: ConfigResourceType.TOPIC, name }))
    pushAll(described, await describeManyConfigs(client, resources, { broker: nodeId }))
  }
  return described
}
