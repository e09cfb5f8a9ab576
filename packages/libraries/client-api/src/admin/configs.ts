/** Describes and changes the settings of topics, groups, brokers and loggers. */
import { throwFirstError, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient, RequestBody, ResponseOf } from '@kavka/client'
import { flagOf, invalid } from '../base/arguments.ts'
import { checkObject } from '../base/options.ts'
import { KafkaJSBrokerNotFound } from '../errors/kafkajs-errors.ts'
import { ConfigOperationTypes, ConfigResourceTypes, ConfigSource } from '../types/admin-enums.ts'
import type {
  Admin,
  AlterConfigResponse,
  ConfigEntries,
  DescribeConfigResponse,
  IncrementalConfigEntry,
  IResourceConfigEntry,
} from '../types/admin.ts'
import { enumOf, integerOf, listOf, nonEmptyListOf, textOf, unexpected } from './admin-arguments.ts'

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

interface Change {
  readonly name: string
  readonly configOperation: number
  readonly value: string | null
}

interface ChangedResource extends Resource {
  readonly configs: readonly Change[]
}

const { SET, DELETE, APPEND } = ConfigOperationTypes

export async function describeConfigs(
  client: KafkaClient,
  options: Parameters<Admin['describeConfigs']>[0],
): Promise<DescribeConfigResponse> {
  checkObject('describeConfigs', options)
  const wanted = nonEmptyListOf('resources', options.resources, (path, resource) => {
    checkObject(path, resource)
    const keys = listOf(`${path}.configNames`, resource.configNames ?? [], textOf)
    return { ...resourceOf(path, resource), configurationKeys: keys.length === 0 ? null : keys }
  })
  const includeSynonyms = Boolean(options.includeSynonyms)
  const responses = await sendByBroker(client, 'DescribeConfigs', wanted, (resources) => ({
    resources,
    includeSynonyms,
  }))
  const results = responses.flatMap((response) => response.results)
  throwFirstError(results)
  return {
    throttleTime: Math.max(...responses.map(({ throttleTimeMs }) => throttleTimeMs)),
    resources: results.map(({ errorCode, errorMessage, resourceType, resourceName, configs }) => ({
      errorCode,
      errorMessage: errorMessage!,
      resourceType: resourceType,
      resourceName,
      configEntries: configs.map(describedEntry),
    })),
  }
}

/** A value can be null, although kafkajs declares it as a string. */
function describedEntry(entry: ResponseOf<'DescribeConfigs'>['results'][number]['configs'][number]): ConfigEntries {
  return {
    configName: entry.name,
    configValue: entry.value!,
    readOnly: entry.readOnly,
    isDefault: entry.configSource === ConfigSource.DEFAULT_CONFIG,
    configSource: entry.configSource,
    isSensitive: entry.isSensitive,
    configSynonyms: entry.synonyms.map(({ name, value, source }) => ({
      configName: name,
      configValue: value!,
      configSource: source,
    })),
  }
}

export async function alterConfigs(
  client: KafkaClient,
  options: Parameters<Admin['alterConfigs']>[0],
): ReturnType<Admin['alterConfigs']> {
  checkObject('alterConfigs', options)
  const wanted = nonEmptyListOf('resources', options.resources, (path, resource) => ({
    ...resourceOf(path, resource),
    configs: listOf(`${path}.configEntries`, resource.configEntries, configEntryOf),
  }))
  const validateOnly = Boolean(options.validateOnly)
  if (flagOf('replace', options.replace, false)) return replace(client, wanted, validateOnly)
  const changed = wanted.map((one) => ({
    ...one,
    configs: one.configs.map((set) => ({ ...set, configOperation: SET })),
  }))
  return change(client, changed, validateOnly)
}

export async function incrementalAlterConfigs(
  client: KafkaClient,
  options: Parameters<Admin['incrementalAlterConfigs']>[0],
): Promise<AlterConfigResponse> {
  checkObject('incrementalAlterConfigs', options)
  const wanted = nonEmptyListOf('resources', options.resources, (path, resource) => ({
    ...resourceOf(path, resource),
    configs: listOf(`${path}.configEntries`, resource.configEntries, changeOf),
  }))
  return change(client, wanted, Boolean(options.validateOnly))
}

function changeOf(path: string, { name, value, operation = SET }: IncrementalConfigEntry): Change {
  const configOperation = enumOf(`${path}.operation`, operation, ConfigOperationTypes)
  if (configOperation === DELETE) return { name: textOf(`${path}.name`, name), configOperation, value: null }
  return { ...configEntryOf(path, { name, value: value! }), configOperation }
}

async function change(
  client: KafkaClient,
  wanted: readonly ChangedResource[],
  validateOnly: boolean,
): Promise<AlterConfigResponse> {
  try {
    return resultOf(
      await sendByBroker(client, 'IncrementalAlterConfigs', wanted, (resources) => ({ resources, validateOnly })),
    )
  } catch (error) {
    if (!(error instanceof UnsupportedVersionError)) throw error
    return replace(client, await Promise.all(wanted.map((one) => withOtherSettings(client, one))), validateOnly)
  }
}

async function replace(
  client: KafkaClient,
  wanted: readonly (Resource & { readonly configs: readonly IResourceConfigEntry[] })[],
  validateOnly: boolean,
): Promise<AlterConfigResponse> {
  return resultOf(await sendByBroker(client, 'AlterConfigs', wanted, (resources) => ({ resources, validateOnly })))
}

function resultOf(responses: readonly ResponseOf<'AlterConfigs' | 'IncrementalAlterConfigs'>[]): AlterConfigResponse {
  const resources = responses.flatMap((response) => response.responses)
  throwFirstError(resources)
  return { resources }
}

/** Kafka before 2.3 can only replace all settings, so this applies the changes to the current ones. */
async function withOtherSettings(client: KafkaClient, { configs: changes, ...resource }: ChangedResource) {
  const { resourceType, resourceName: name } = resource
  const { resources } = await describeConfigs(client, { resources: [{ type: resourceType, name }] })
  const { configEntries } = resources[0]!
  const ownSource =
    resourceType === ConfigResourceTypes.TOPIC ? ConfigSource.TOPIC_CONFIG : ConfigSource.DYNAMIC_BROKER_CONFIG
  const values = new Map<string, string | null>(
    configEntries
      .filter(({ configSource }) => configSource === ownSource)
      .map((one) => [one.configName, one.configValue]),
  )
  const itemsOf = (list: string | null | undefined): Set<string> => new Set(list?.match(/[^,\s]+/g))
  for (const { name: key, configOperation, value } of changes) {
    if (configOperation === DELETE) values.delete(key)
    else if (configOperation === SET) values.set(key, value)
    else {
      const items = itemsOf(configEntries.find(({ configName }) => configName === key)?.configValue)
      values.set(key, [...items[configOperation === APPEND ? 'union' : 'difference'](itemsOf(value))].join())
    }
  }
  const configs = Array.from(values, ([key, value]) => {
    if (value !== null) return { name: key, value }
    throw invalid(
      `Failed to change the settings of ${name}: the broker lacks IncrementalAlterConfigs and hides the value of ${key}, which would be reset. Include ${key} in the call`,
    )
  })
  return { ...resource, configs }
}

export function configEntryOf(path: string, { name, value }: IResourceConfigEntry): IResourceConfigEntry {
  if (typeof value !== 'string') throw unexpected(`${path}.value`, 'a string', value)
  return { name: textOf(`${path}.name`, name), value }
}

function resourceOf(path: string, { type, name }: { readonly type: number; readonly name: string }): Resource {
  return { resourceType: enumOf(`${path}.type`, type, ConfigResourceTypes), resourceName: textOf(`${path}.name`, name) }
}

/** Only the broker itself knows its static settings and its loggers. */
async function sendByBroker<
  Name extends 'DescribeConfigs' | 'AlterConfigs' | 'IncrementalAlterConfigs',
  Item extends Resource,
>(
  client: KafkaClient,
  name: Name,
  resources: readonly Item[],
  bodyOf: (resources: readonly Item[]) => RequestBody<Name>,
): Promise<ResponseOf<Name>[]> {
  const byBroker = Map.groupBy(resources, ({ resourceType, resourceName }) =>
    resourceType === ConfigResourceTypes.BROKER || resourceType === ConfigResourceTypes.BROKER_LOGGER
      ? integerOf('name of a broker resource', resourceName)
      : null,
  )
  await client.refresh()
  for (const nodeId of byBroker.keys()) {
    if (nodeId !== null && client.cluster.broker(nodeId) === null)
      throw new KafkaJSBrokerNotFound(`Broker ${nodeId} is not in the cluster metadata`)
  }
  return Promise.all(
    Array.from(byBroker, ([nodeId, items]) =>
      nodeId === null ? client.toAnyBroker(name, bodyOf(items)) : client.toBroker(nodeId, name, bodyOf(items)),
    ),
  )
}
