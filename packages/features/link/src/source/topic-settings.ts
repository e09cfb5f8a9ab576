/** Translates the settings of a source topic. Pure. */
import type { ConfigEntry } from '@kavka/client'
import { isFollowedSetting } from '@kavka/controller'
import { rowsOf, topicConfigKey, topicConfigKeys, validateTopicConfig } from '@kavka/kernel'
import type { TopicConfig } from '@kavka/kernel'
import { cautiousCleanup } from './cleanup-settings.ts'

export interface TopicSettings {
  readonly configs: Record<string, string>
  /** The topic's settings that are not copied, each as a sentence. */
  readonly omitted: readonly string[]
}

export const TOPIC_OVERRIDE = 1
const TOMBSTONES = 'delete.retention.ms'
const MIN_ISR = 'min.insync.replicas'
/** Always stored on the topic, so that no later change of a local default deletes records that the source keeps. */
const PINNED = /^(cleanup\.policy|retention\.(ms|bytes))$/
const PINNED_IF_COMPACTED = /^(min\.compaction\.lag|delete\.retention)\.ms$/
/** Applications can depend on these, also if they come from the source's broker defaults. */
const OBSERVABLE =
  /^(delete\.retention\.ms|m..\.compaction\.lag\.ms|max\.message\.bytes|message\.timestamp\.(type|before|after).*|compression\.type|min\.insync\.replicas)$/
const PROPERTIES = new Map(rowsOf(topicConfigKeys).map(([property, key]) => [key.name, property as keyof TopicConfig]))

export function topicSettingsOf(
  entries: readonly Pick<ConfigEntry, 'name' | 'value' | 'configSource'>[],
  defaults: TopicConfig,
): TopicSettings {
  const configs: Record<string, string> = {}
  const omitted: string[] = []
  const hasBounds = entries.some(({ name }) => name === 'message.timestamp.after.max.ms')
  const isCompacted = entries.some(({ name, value }) => name === 'cleanup.policy' && value?.includes('compact'))
  // Kafka 3.6 split this setting in two (KIP-937).
  const current = entries.flatMap((entry) =>
    entry.name === 'message.timestamp.difference.max.ms' && !hasBounds
      ? ['before', 'after'].map((side) => ({ ...entry, name: `message.timestamp.${side}.max.ms` }))
      : [entry],
  )
  for (const { name, value, configSource } of current) {
    const isKept =
      configSource === TOPIC_OVERRIDE || PINNED.test(name) || (isCompacted && PINNED_IF_COMPACTED.test(name))
    if (value === null || !(isKept || OBSERVABLE.test(name))) continue
    const problem = validateTopicConfig(name, value)
    if (problem !== null) omitted.push(`${name}=${value} is not copied (${problem})`)
    else if (name === MIN_ISR)
      Object.assign(configs, Number(value) > defaults.minInsyncReplicas ? { [name]: value } : {})
    else if (!isFollowedSetting(name))
      omitted.push(`${name}=${value} is not copied, because each cluster sets it for itself (see --topic-config)`)
    else if (isKept || topicConfigKey(name)!.format(defaults[PROPERTIES.get(name)!]) !== value) configs[name] = value
  }
  // The local default must not limit a topic whose source has no usable value.
  return { configs: { 'retention.ms': '-1', 'retention.bytes': '-1', ...configs }, omitted }
}

/** The copy deletes only the records that all replicas would. Most other settings are those of the first replica. */
export function mergedSettings(replicas: readonly TopicSettings[], defaults: TopicConfig): TopicSettings {
  const first = replicas[0]!
  const all = replicas.map(({ configs }) => configs)
  const different = [...new Set(all.flatMap(Object.keys))].filter((name) =>
    all.some((one) => one[name] !== first.configs[name]),
  )
  if (different.length === 0) return first
  const configs = { ...first.configs }
  for (const other of all) Object.assign(configs, cautiousCleanup(other, configs, defaults))
  // The link relies on this value to notice tombstones that it has missed.
  if (different.includes(TOMBSTONES))
    configs[TOMBSTONES] = String(Math.min(...all.map((one) => Number(one[TOMBSTONES] ?? defaults.deleteRetentionMs))))
  const note = `Its brokers have different defaults for ${different.join(', ')}. The copy keeps the records that any replica would keep. Set the intended values on the topic in the source`
  return { configs, omitted: [...first.omitted, note] }
}

export function hasSizeLimit({ configs }: TopicSettings): boolean {
  return Number(configs['retention.bytes']) >= 0 && configs['cleanup.policy'] !== 'compact'
}
