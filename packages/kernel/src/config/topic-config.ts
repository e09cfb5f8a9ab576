import { assert } from '../assert.ts'
import { UNIT_MS } from '../units.ts'
import type { BrokerConfig } from './broker-keys.ts'
import { brokerConfigKeys } from './broker-keys.ts'
import type { AnyConfigKey, ConfigValues } from './config-table.ts'
import { rowsOf } from './config-table.ts'
import { topicConfigKeys } from './topic-keys.ts'

/** The effective settings of a topic: its overrides, or else the broker defaults. */
export type TopicConfig = ConfigValues<typeof topicConfigKeys> & RetentionGrace

type RetentionGrace = {
  /** `retention.ms` deletes nothing before this time, so that consumers can read a restored topic. */
  readonly retainUntilMs?: number
}

/** The settings as they apply at `nowMs`. */
export function withRetentionGrace<Config extends RetentionGrace & { readonly retentionMs: number }>(
  config: Config,
  nowMs: number,
): Config {
  return nowMs < (config.retainUntilMs ?? -Infinity) ? { ...config, retentionMs: -1 } : config
}

/**
 * Maps a topic key to the broker keys that supply its default. The first broker key that is set takes effect.
 */
const brokerSynonyms: ReadonlyMap<string, readonly string[]> = new Map([
  ['cleanup.policy', ['log.cleanup.policy']],
  ['compression.type', ['compression.type']],
  ['compression.gzip.level', ['compression.gzip.level']],
  ['compression.lz4.level', ['compression.lz4.level']],
  ['compression.zstd.level', ['compression.zstd.level']],
  ['delete.retention.ms', ['log.cleaner.delete.retention.ms']],
  ['file.delete.delay.ms', ['log.segment.delete.delay.ms']],
  ['flush.messages', ['log.flush.interval.messages']],
  ['flush.ms', ['log.flush.interval.ms', 'log.flush.scheduler.interval.ms']],
  ['index.interval.bytes', ['log.index.interval.bytes']],
  ['local.retention.bytes', ['log.local.retention.bytes']],
  ['local.retention.ms', ['log.local.retention.ms']],
  ['max.compaction.lag.ms', ['log.cleaner.max.compaction.lag.ms']],
  ['max.message.bytes', ['message.max.bytes']],
  ['message.timestamp.after.max.ms', ['log.message.timestamp.after.max.ms']],
  ['message.timestamp.before.max.ms', ['log.message.timestamp.before.max.ms']],
  ['message.timestamp.type', ['log.message.timestamp.type']],
  ['min.cleanable.dirty.ratio', ['log.cleaner.min.cleanable.ratio']],
  ['min.compaction.lag.ms', ['log.cleaner.min.compaction.lag.ms']],
  ['min.insync.replicas', ['min.insync.replicas']],
  ['preallocate', ['log.preallocate']],
  ['retention.bytes', ['log.retention.bytes']],
  ['retention.ms', ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours']],
  ['segment.bytes', ['log.segment.bytes']],
  ['segment.index.bytes', ['log.index.size.max.bytes']],
  ['segment.jitter.ms', ['log.roll.jitter.ms', 'log.roll.jitter.hours']],
  ['segment.ms', ['log.roll.ms', 'log.roll.hours']],
  ['unclean.leader.election.enable', ['unclean.leader.election.enable']],
])

const topicRows = rowsOf(topicConfigKeys)
const topicRowByName: ReadonlyMap<string, readonly [string, AnyConfigKey]> = new Map(
  topicRows.map(([property, row]) => [row.name, [property, row]]),
)
const brokerRowByName: ReadonlyMap<string, readonly [string, AnyConfigKey]> = new Map(
  rowsOf(brokerConfigKeys).map(([property, row]) => [row.name, [property, row]]),
)

/** Returns the declaration of a topic key, or null if the name is unknown. */
export function topicConfigKey(name: string): AnyConfigKey | null {
  return topicRowByName.get(name)?.[1] ?? null
}

/** Returns the broker keys that supply the default of a topic key, starting with the most specific key. */
export function brokerSynonymsOf(topicKey: string): readonly string[] {
  return brokerSynonyms.get(topicKey) ?? []
}

/** Returns an error message, or null if the value is valid for a topic. */
export function validateTopicConfig(name: string, value: string): string | null {
  const row = topicConfigKey(name)
  if (row === null) return `Unknown topic config name: ${name}`
  const parsed = row.parse(value)
  if (!parsed.ok) return `Invalid value ${value} for configuration ${name}: ${parsed.error}`
  const refusal = row.refusal(value)
  if (refusal !== null) return `Invalid value ${value} for configuration ${name}: ${refusal}`
  return null
}

/** Returns an error message if individually valid settings conflict, or else null. */
export function contradictionInTopicConfig({
  minCompactionLagMs: min,
  maxCompactionLagMs: max,
}: TopicConfig): string | null {
  return min <= max
    ? null
    : `conflict topic config setting min.compaction.lag.ms (${min}) > max.compaction.lag.ms (${max})`
}

/**
 * Precedence: topic override, dynamic broker default, static broker setting, built-in default. An override that does
 * not parse (written by a newer version) is skipped.
 */
export function resolveTopicConfig(
  broker: BrokerConfig,
  dynamicBrokerDefaults: ReadonlyMap<string, string>,
  topicOverrides: ReadonlyMap<string, string>,
): TopicConfig {
  const values: Record<string, unknown> = { ...topicDefaults(broker, dynamicBrokerDefaults) }
  for (const name of topicOverrides.keys()) {
    const [property, row] = topicRowByName.get(name) ?? []
    if (property !== undefined) values[property] = overrideOf(row!, topicOverrides) ?? values[property]
  }
  return values as TopicConfig
}

/** One request can resolve thousands of topics against the same broker settings. */
const latestDefaults = new WeakMap<BrokerConfig, { dynamic: ReadonlyMap<string, string>; values: TopicConfig }>()

/** Returns the settings of a topic without overrides: the same object, as long as both immutable arguments are. */
export function topicDefaults(broker: BrokerConfig, dynamic: ReadonlyMap<string, string>): TopicConfig {
  const latest = latestDefaults.get(broker)
  if (latest?.dynamic === dynamic) return latest.values
  const entries = topicRows.map(([property, row]) => {
    const value: unknown = brokerValueOf(row, broker, dynamic) ?? row.default
    assert(value !== undefined, 'a topic key has no default', { key: row.name })
    return [property, value]
  })
  const values = Object.fromEntries(entries) as TopicConfig
  latestDefaults.set(broker, { dynamic, values })
  return values
}

function overrideOf(row: AnyConfigKey, overrides: ReadonlyMap<string, string>): unknown {
  const text = overrides.get(row.name)
  if (text === undefined) return undefined
  const parsed = row.parse(text)
  return parsed.ok ? parsed.value : undefined
}

function brokerValueOf(row: AnyConfigKey, broker: BrokerConfig, dynamic: ReadonlyMap<string, string>): unknown {
  for (const key of brokerSynonymsOf(row.name)) {
    const [property, brokerRow] = brokerRowByName.get(key)!
    const value = overrideOf(brokerRow, dynamic) ?? broker[property as keyof BrokerConfig]
    if (value === null || value === undefined) continue
    const factor = key.endsWith('.hours') ? UNIT_MS.h : key.endsWith('.minutes') ? UNIT_MS.m : 1
    return factor === 1 ? value : (value as number) < 0 ? -1 : (value as number) * factor
  }
  return undefined
}
