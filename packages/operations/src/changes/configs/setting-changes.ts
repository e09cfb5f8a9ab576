/** Reads settings with the values behind them, and computes the value that a change makes effective. */
import { describeManyConfigs, nullIfFailed } from '@kavka/client'
import type { ConfigEntry, ConfigResource, KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { READ_TIMEOUT } from '../topics/existing-topics.ts'
import { isFailure } from '../topics/topic-batches.ts'

export interface ResourceSettings extends ConfigResource {
  /** Values can have units, such as `7d`. Null removes the override. */
  readonly configs: Readonly<Record<string, string | null>>
}

export type Setting = Pick<ConfigEntry, 'name' | 'value' | 'configSource'> & {
  /** Starts with the effective value. */
  readonly synonyms: readonly { readonly name: string; readonly value: string | null; readonly source: number }[]
}

/** Kafka's config sources, in the order of their precedence. Only the source of a group has a number out of order. */
export const SOURCE = { topic: 1, broker: 2, cluster: 3, default: 5, group: 8 } as const

const RESOURCES_PER_REQUEST_MAX = 250

export function resourceText({ type, name }: ConfigResource): string {
  if (type === ConfigResourceType.TOPIC) return `topic ${name}`
  if (type === ConfigResourceType.GROUP) return `group ${name}`
  return name === '' ? 'all brokers' : `broker ${name}`
}

export function sourceOf({ type, name }: ConfigResource): number {
  if (type === ConfigResourceType.TOPIC) return SOURCE.topic
  if (type === ConfigResourceType.GROUP) return SOURCE.group
  return name === '' ? SOURCE.cluster : SOURCE.broker
}

/** Returns the effective value after `value` is set or removed at `source`. Null if it is unknown or there is none. */
export function valueAfter(setting: Setting | undefined, source: number, value: string | null): string | null {
  if (setting === undefined) return value
  const isOverridden = source !== SOURCE.group && setting.configSource < source
  if (isOverridden || (value === null && setting.configSource !== source)) return setting.value
  if (value !== null) return value
  // A synonym in minutes or hours has another unit.
  const isFallback = ({ name, source: other }: Setting['synonyms'][number]) =>
    other !== source && !/\.(minutes|hours)$/.test(name)
  return setting.synonyms.find((one) => isFallback(one) && one.value !== null)?.value ?? null
}

/** Returns the settings of each resource, or null if they cannot be read. `keys` is null for all settings. */
export async function describeSettings(
  client: KafkaClient,
  resources: readonly (ConfigResource & { readonly keys: readonly string[] | null })[],
  broker?: number,
): Promise<readonly (readonly Setting[] | null)[]> {
  const described = new Map<string, readonly Setting[]>()
  const options = { ...READ_TIMEOUT, includeSynonyms: true, broker }
  for (let start = 0; start < resources.length; start += RESOURCES_PER_REQUEST_MAX) {
    const some = resources.slice(start, start + RESOURCES_PER_REQUEST_MAX)
    const results = await describeManyConfigs(client, some, options).catch(nullIfFailed)
    if (results === null) break
    for (const result of results)
      if (!isFailure(result)) described.set(`${result.resourceType} ${result.resourceName}`, result.configs)
  }
  return resources.map(({ type, name }) => described.get(`${type} ${name}`) ?? null)
}
