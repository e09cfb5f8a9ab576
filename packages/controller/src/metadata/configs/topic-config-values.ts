/** The effective configuration of a new topic, as CreateTopics v5+ reports it. */
import { brokerSynonymsOf, resolveTopicConfig, rowsOf, topicConfigKeys, topicDefaults } from '@kavka/kernel'
import type { AnyConfigKey, TopicConfig } from '@kavka/kernel'
import type { DecisionContext } from '../decision.ts'
import { clusterOverrides } from '../effective-configs.ts'

/** Protocol codes. */
const ConfigSource = { DYNAMIC_TOPIC: 1, DYNAMIC_DEFAULT_BROKER: 3, STATIC_BROKER: 4, DEFAULT: 5 } as const

export interface TopicConfigValue {
  readonly name: string
  readonly value: string | null
  readonly readOnly: boolean
  readonly configSource: number
  readonly isSensitive: boolean
}

const topicRows = rowsOf(topicConfigKeys)
/** The topics of a request share the entries that they do not override. The list is in the order of `topicRows`. */
const inheritedValues = new WeakMap<TopicConfig, readonly TopicConfigValue[]>()

export function topicConfigValues(
  { image, settings }: DecisionContext,
  overrides: ReadonlyMap<string, string>,
): TopicConfigValue[] {
  const cluster = clusterOverrides(image)
  const defaults = topicDefaults(settings.config, cluster)
  const inherited = inheritedValues.getOrInsertComputed(defaults, () =>
    topicRows.map((row) => valueOf(row, defaults, new Map(), cluster)),
  )
  const config = overrides.size === 0 ? defaults : resolveTopicConfig(settings.config, cluster, overrides)
  const shown: TopicConfigValue[] = []
  for (const [index, row] of topicRows.entries()) {
    if (overrides.has(row[1].name)) shown.push(valueOf(row, config, overrides, cluster))
    else if (row[1].default !== null) shown.push(inherited[index]!)
  }
  return shown
}

function valueOf(
  [property, key]: readonly [string, AnyConfigKey],
  config: Readonly<Record<string, unknown>>,
  overrides: ReadonlyMap<string, string>,
  cluster: ReadonlyMap<string, string>,
): TopicConfigValue {
  const configSource = sourceOf(key, config[property], overrides, cluster)
  return { name: key.name, value: key.format(config[property]), readOnly: false, configSource, isSensitive: false }
}

function sourceOf(
  key: AnyConfigKey,
  value: unknown,
  overrides: ReadonlyMap<string, string>,
  cluster: ReadonlyMap<string, string>,
): number {
  if (overrides.has(key.name)) return ConfigSource.DYNAMIC_TOPIC
  if (brokerSynonymsOf(key.name).some((synonym) => cluster.has(synonym))) return ConfigSource.DYNAMIC_DEFAULT_BROKER
  return key.format(value) === key.format(key.default) ? ConfigSource.DEFAULT : ConfigSource.STATIC_BROKER
}
