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

export async function describeConfigs(
  client: KafkaClient,
  resource: ConfigResource,
  options: AdminOptions & { readonly includeSynonyms?: boolean; readonly includeDocumentation?: boolean } = {},
): Promise<readonly ConfigEntry[]> {
  const { includeSynonyms = false, includeDocumentation = false, ...call } = options
  const resources = [{ resourceType: resource.type, resourceName: resource.name, configurationKeys: null }]
  const request = { resources, includeSynonyms, includeDocumentation }
  const { results } = await (isOfOneBroker(resource)
    ? client.toBroker(Number(resource.name), 'DescribeConfigs', request, call)
    : client.toAnyBroker('DescribeConfigs', request, call))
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
  const resourceType = ConfigResourceType.TOPIC
  const resources = topics.map((resourceName) => ({ resourceType, resourceName, configurationKeys: [key] }))
  const { results } = await client.toAnyBroker('DescribeConfigs', { resources }, options)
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
