/** Reads and changes the settings of topics, brokers, loggers, groups and client metrics. */
import { ConfigResourceType } from '@kavka/protocol'
import type { DescribeConfigsResponse } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { throwFirstError } from '../errors.ts'
import type { AdminOptions, WriteOptions } from './admin-options.ts'

export interface ConfigResource {
  readonly type: ConfigResourceType
  /** An empty broker name stands for the cluster-wide defaults. */
  readonly name: string
}

export type ConfigEntry = DescribeConfigsResponse['results'][number]['configs'][number]

/** A null value deletes the override. */
export type ConfigChange = readonly [key: string, value: string | null]

const OPERATION = { SET: 0, DELETE: 1 } as const

type DescribeOptions = AdminOptions & { readonly includeSynonyms?: boolean; readonly includeDocumentation?: boolean }

/** Returns one outcome for each resource, from any broker unless `broker` names one. Null `keys` stand for all. */
export async function describeManyConfigs(
  client: KafkaClient,
  wanted: readonly (ConfigResource & { readonly keys?: readonly string[] | null })[],
  options: DescribeOptions & { readonly broker?: number | null | undefined } = {},
): Promise<DescribeConfigsResponse['results']> {
  const { broker = null, includeSynonyms = false, includeDocumentation = false, ...call } = options
  const resources = wanted.map(({ type, name, keys = null }) => ({
    resourceType: type,
    resourceName: name,
    configurationKeys: keys,
  }))
  const request = { resources, includeSynonyms, includeDocumentation }
  const { results } = await (broker === null
    ? client.toAnyBroker('DescribeConfigs', request, call)
    : client.toBroker(broker, 'DescribeConfigs', request, call))
  return results
}

export async function describeConfigs(
  client: KafkaClient,
  { type, name }: ConfigResource,
  options: DescribeOptions = {},
): Promise<readonly ConfigEntry[]> {
  const broker = isOfOneBroker({ type, name }) ? Number(name) : null
  const results = await describeManyConfigs(client, [{ type, name }], { ...options, broker })
  throwFirstError(results)
  return results[0]!.configs
}

/** Returns one setting of many topics, by topic. Leaves out the topics whose settings the user may not describe. */
export async function describeTopicSetting(
  client: KafkaClient,
  topics: readonly string[],
  key: string,
  options: AdminOptions = {},
): Promise<ReadonlyMap<string, string | null>> {
  const resources = topics.map((name) => ({ type: ConfigResourceType.TOPIC, name, keys: [key] }))
  const results = await describeManyConfigs(client, resources, options)
  return new Map(results.flatMap(({ resourceName, configs }) => configs.map(({ value }) => [resourceName, value])))
}

/** Changes the named settings and keeps the others. */
export async function alterConfigs(
  client: KafkaClient,
  resource: ConfigResource,
  changes: readonly ConfigChange[],
  options: AdminOptions = {},
): Promise<void> {
  throwFirstError(await alterManyConfigs(client, [{ ...resource, changes }], options))
}

/** Returns one outcome for each resource. A resource of one broker must be the only one. */
export async function alterManyConfigs(
  client: KafkaClient,
  wanted: readonly (ConfigResource & { readonly changes: readonly ConfigChange[] })[],
  options: WriteOptions = {},
) {
  const resources = wanted.map(({ type, name: resourceName, changes }) => ({
    resourceType: type,
    resourceName,
    configs: changes.map(([name, value]) => ({
      name,
      value,
      configOperation: value === null ? OPERATION.DELETE : OPERATION.SET,
    })),
  }))
  const request = { resources, validateOnly: options.validateOnly ?? false }
  const broker = wanted.find(isOfOneBroker)
  const { responses } = await (broker === undefined
    ? client.toController('IncrementalAlterConfigs', request, options)
    : client.toBroker(Number(broker.name), 'IncrementalAlterConfigs', request, options))
  return responses
}

/** Only the broker itself knows its static settings and its loggers. */
function isOfOneBroker({ type, name }: ConfigResource): boolean {
  return (type === ConfigResourceType.BROKER || type === ConfigResourceType.BROKER_LOGGER) && name !== ''
}
