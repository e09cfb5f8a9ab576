/**
 * DescribeConfigs entries for topics, brokers, broker loggers, groups and client metrics subscriptions, derived from
 * the key declarations.
 */
import {
  brokerConfigKeys,
  brokerKeysOfGroupKey,
  brokerSynonymsOf,
  groupConfigKeys,
  keysWithoutEffect,
  listenerKeyOf,
  resolveTopicConfig,
  rowsOf,
  topicConfigKeys,
} from '@kavka/kernel'
import type { AnyConfigKey, BrokerConfig } from '@kavka/kernel'
import { resourceKey, withReservationSetting } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { ConfigResourceType, RESERVATION_SETTING } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { configEntry, ConfigSource, configTypeCode } from './config-entry.ts'
import type { ConfigEntry, SourcedValue } from './config-entry.ts'
import type { LoggerLevels } from './logger-levels.ts'

/** A node's view of its own configuration. */
export interface ConfigView {
  readonly nodeId: NodeId
  readonly config: BrokerConfig
  readonly explicitConfig: ReadonlyMap<string, string>
  image(): MetadataImage
}

/** The UNKNOWN config type of KIP-569. */
const UNKNOWN_TYPE = 0

const brokerRows: readonly AnyConfigKey[] = rowsOf(brokerConfigKeys).map(([, row]) => row)
const brokerRowByName: ReadonlyMap<string, AnyConfigKey> = new Map(brokerRows.map((row) => [row.name, row]))

/** Precedence: the topic override, then the broker synonyms, then the default of the topic key. */
export function describeTopicConfig(topic: string, view: ConfigView): ConfigEntry[] {
  const image = view.image()
  const overrides = overridesOf(image, ConfigResourceType.TOPIC, topic)
  const ofBrokers = new Map([
    ...dynamicDefaults(image),
    ...overridesOf(image, ConfigResourceType.BROKER, String(view.nodeId)),
  ])
  const inForce = resolveTopicConfig(view.config, ofBrokers, overrides) as Readonly<Record<string, unknown>>
  // A key without a default is listed only when it is set.
  const shown = rowsOf(topicConfigKeys).filter(([, row]) => row.default !== null || overrides.has(row.name))
  return shown.map(([property, row]) => {
    const own = overrides.get(row.name)
    const inherited = placesOfTopicDefault(row, view)
    const places =
      own === undefined
        ? inherited
        : [{ name: row.name, value: textOf(row, own), source: ConfigSource.DYNAMIC_TOPIC }, ...inherited]
    // Broker synonyms may use other units (hours), so the effective value is printed in the unit of the topic key.
    return { ...configEntry(row, places, 'dynamic'), value: row.format(inForce[property]) }
  })
}

/**
 * Returns the sources of the broker key that provides a topic key's default. If there are several (ms, minutes, hours),
 * Kafka lists only the first and reports a value from the others as a default.
 */
function placesOfTopicDefault(row: AnyConfigKey, view: ConfigView): SourcedValue[] {
  const [brokerKey] = brokerSynonymsOf(row.name)
  return brokerKey === undefined ? [] : placesOfBrokerKey(brokerKey, view)
}

/** Normalizes whitespace, case and number format as Kafka does. */
function textOf(row: AnyConfigKey | undefined, text: string): string | null {
  const parsed = row?.parse(text)
  return parsed?.ok === true ? row!.format(parsed.value) : text
}

/** Kafka's internal keys and the throttle rates, which Kafka lists only when they are set. */
const LISTED_WHEN_SET: ReadonlySet<string> = new Set([
  'follower.replication.throttled.rate',
  'leader.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
  'group.consumer.regex.refresh.interval.ms',
  'group.share.initialize.retry.interval.ms',
  'producer.id.expiration.check.interval.ms',
  'unclean.leader.election.interval.ms',
  'share.coordinator.cold.partition.snapshot.interval.ms',
  'share.coordinator.state.topic.prune.interval.ms',
])

/** Whether the entry is returned to a request for all keys. A request that names the key always receives the entry. */
export function isListed({ name, configSource }: ConfigEntry, image: MetadataImage): boolean {
  // The schema registry's reservation is no choice of the operator. Only earlier formats store it as a setting.
  if (name === RESERVATION_SETTING.name && configSource === ConfigSource.DYNAMIC_DEFAULT_BROKER)
    return overridesOf(image, ConfigResourceType.BROKER, '').has(name)
  return configSource !== ConfigSource.DEFAULT || !LISTED_WHEN_SET.has(name)
}

/** The `name` '' selects the cluster-wide default, for which only the keys that are set are listed. */
export function describeBrokerConfig(name: string, view: ConfigView): ConfigEntry[] {
  if (name === '') return describeBrokerDefaults(view)
  const declared = brokerRows.map((row) => {
    return configEntry(row, placesOfBrokerKey(row.name, view), row.scope === 'read-only' ? 'read-only' : 'dynamic')
  })
  const image = view.image()
  const set = new Set([...overridesOf(image, ConfigResourceType.BROKER, name).keys(), ...dynamicDefaults(image).keys()])
  const undeclared = [...set].filter((key) => !brokerRowByName.has(key))
  return [...declared, ...undeclared.map((key) => undeclaredEntry(key, placesOfBrokerKey(key, view)))]
}

const SECRET = /password|secret|passphrase|jaas|keystore\.key|private\.key/

/** Describes a key that Kavka stores but ignores. An unknown key may hold a secret, so it is treated as sensitive. */
function undeclaredEntry(name: string, places: readonly SourcedValue[]): ConfigEntry {
  const ofListener = listenerKeyOf(name)
  if (ofListener !== null) return configEntry({ ...ofListener, name }, places, 'dynamic')
  const isSensitive = !keysWithoutEffect.has(name) || SECRET.test(name)
  const synonyms = places.map((place) => (isSensitive ? { ...place, value: null } : place))
  const { value, source } = synonyms[0]!
  return {
    name,
    value,
    readOnly: false,
    isSensitive,
    configSource: source,
    synonyms,
    configType: UNKNOWN_TYPE,
    documentation: '',
  }
}

function describeBrokerDefaults(view: ConfigView): ConfigEntry[] {
  const entries: ConfigEntry[] = []
  for (const [name, value] of dynamicDefaults(view.image())) {
    const row = brokerRowByName.get(name)
    const places = [{ name, value, source: ConfigSource.DYNAMIC_DEFAULT_BROKER }]
    entries.push(row === undefined ? undeclaredEntry(name, places) : configEntry(row, places, 'dynamic'))
  }
  return entries
}

/** Returns the sources of a broker key in order of precedence, ending with its default if it has one. */
function placesOfBrokerKey(name: string, view: ConfigView): SourcedValue[] {
  const { nodeId, explicitConfig } = view
  const image = view.image()
  const row = brokerRowByName.get(name)
  const places: SourcedValue[] = []
  const add = (value: string | null | undefined, source: SourcedValue['source']): void => {
    if (value !== undefined) places.push({ name, value: value === null ? null : textOf(row, value), source })
  }
  add(overridesOf(image, ConfigResourceType.BROKER, String(nodeId)).get(name), ConfigSource.DYNAMIC_BROKER)
  add(dynamicDefaults(image).get(name), ConfigSource.DYNAMIC_DEFAULT_BROKER)
  // `broker.id` is an alias of `node.id`, so both report the same value.
  add(explicitConfig.get(name === 'broker.id' ? 'node.id' : name), ConfigSource.STATIC_BROKER)
  if (row?.default !== undefined && row.default !== null) add(row.format(row.default), ConfigSource.DEFAULT)
  return places
}

export function describeLoggers(loggers: LoggerLevels): ConfigEntry[] {
  return Array.from(loggers.levels(), ([name, value]) => ({
    name,
    value,
    readOnly: false,
    isSensitive: false,
    configSource: ConfigSource.DYNAMIC_BROKER_LOGGER,
    synonyms: [],
    configType: 2,
    documentation: '',
  }))
}

export function describeGroupConfig(group: string, view: ConfigView): ConfigEntry[] {
  const overrides = overridesOf(view.image(), ConfigResourceType.GROUP, group)
  const keys = rowsOf(groupConfigKeys).map(([, key]) => key)
  return keys
    .toSorted((one, other) => one.name.localeCompare(other.name))
    .map((key) => {
      const { name } = key
      const brokerKey = brokerKeysOfGroupKey(key)?.value
      const places: SourcedValue[] =
        brokerKey === undefined
          ? [{ name, value: key.format(key.default), source: ConfigSource.DEFAULT }]
          : placesOfBrokerKey(brokerKey, view)
      const own = overrides.get(name)?.trim()
      if (own !== undefined) places.unshift({ name, value: own, source: ConfigSource.GROUP })
      return configEntry(key, places, 'dynamic')
    })
}

const clientMetricsKeys = [
  ['metrics', 'LIST', ''],
  ['interval.ms', 'INT', '300000'],
  ['match', 'LIST', ''],
] as const

/** Describes a client metrics subscription (KIP-714). An unknown subscription has the default values. */
export function describeClientMetrics(subscription: string, view: ConfigView): ConfigEntry[] {
  const overrides = overridesOf(view.image(), ConfigResourceType.CLIENT_METRICS, subscription)
  return clientMetricsKeys.map(([name, type, initial]) => {
    const own = overrides.get(name)
    const synonyms = own === undefined ? [] : [{ name, value: own, source: ConfigSource.CLIENT_METRICS }]
    return {
      name,
      value: own ?? initial,
      readOnly: false,
      isSensitive: false,
      configSource: synonyms[0]?.source ?? ConfigSource.DEFAULT,
      synonyms,
      configType: configTypeCode(type),
      documentation: '',
    }
  })
}

const NO_OVERRIDES: ReadonlyMap<string, string> = new Map()

/** Returns the dynamic configuration of a resource. */
export function overridesOf(image: MetadataImage, type: ConfigResourceType, name: string): ReadonlyMap<string, string> {
  return image.configs.get(resourceKey(type, name)) ?? NO_OVERRIDES
}

function dynamicDefaults(image: MetadataImage): ReadonlyMap<string, string> {
  return withReservationSetting(image, overridesOf(image, ConfigResourceType.BROKER, ''))
}
