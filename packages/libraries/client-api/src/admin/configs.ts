/** Describes and replaces the settings of topics, brokers and loggers. */
import { throwFirstError } from '@kavka/client'
import type { KafkaClient, RequestBody, ResponseOf } from '@kavka/client'
import { checkObject } from '../base/options.ts'
import { KafkaJSBrokerNotFound } from '../errors/kafkajs-errors.ts'
import { ConfigResourceTypes, ConfigSource } from '../types/admin-enums.ts'
import type { Admin, ConfigEntries, DescribeConfigResponse, IResourceConfigEntry } from '../types/admin.ts'
import { enumOf, integerOf, listOf, nonEmptyListOf, textOf, unexpected } from './admin-arguments.ts'

interface Resource {
  readonly resourceType: number
  readonly resourceName: string
}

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
      resourceType: resourceType as ConfigResourceTypes,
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
    configSource: entry.configSource as ConfigSource,
    isSensitive: entry.isSensitive,
    configSynonyms: entry.synonyms.map(({ name, value, source }) => ({
      configName: name,
      configValue: value!,
      configSource: source as ConfigSource,
    })),
  }
}

/** Like kafkajs, this uses AlterConfigs, which resets the settings that the call omits. */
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
  const responses = await sendByBroker(client, 'AlterConfigs', wanted, (resources) => ({ resources, validateOnly }))
  const resources = responses.flatMap((response) => response.responses)
  throwFirstError(resources)
  return { resources }
}

export function configEntryOf(path: string, { name, value }: IResourceConfigEntry): IResourceConfigEntry {
  if (typeof value !== 'string') throw unexpected(`${path}.value`, 'a string', value)
  return { name: textOf(`${path}.name`, name), value }
}

function resourceOf(path: string, { type, name }: { readonly type: number; readonly name: string }): Resource {
  return { resourceType: enumOf(`${path}.type`, type, ConfigResourceTypes), resourceName: textOf(`${path}.name`, name) }
}

/** Only the broker itself knows its static settings and its loggers. */
async function sendByBroker<Name extends 'DescribeConfigs' | 'AlterConfigs', Item extends Resource>(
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
