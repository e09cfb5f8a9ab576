/** Translates the settings of a source topic. Pure. */
import type { ConfigEntry } from '@kavka/client'
import { isFollowedSetting } from '@kavka/controller'
import { rowsOf, topicConfigKey, topicConfigKeys, validateTopicConfig } from '@kavka/kernel'
import type { TopicConfig } from '@kavka/kernel'

export interface TopicSettings {
  readonly configs: Record<string, string>
  /** The topic's own settings that are not copied, each as a sentence. */
  readonly omitted: readonly string[]
}

const TOPIC_OVERRIDE = 1
const MIN_ISR = 'min.insync.replicas'
/** Always stored on the topic, so that no later change of a local default deletes records that the source keeps. */
const PINNED = /^(cleanup\.policy|retention\.(ms|bytes))$/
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
  // Kafka 3.6 split this setting in two (KIP-937).
  const current = entries.flatMap((entry) =>
    entry.name === 'message.timestamp.difference.max.ms' && !hasBounds
      ? ['before', 'after'].map((side) => ({ ...entry, name: `message.timestamp.${side}.max.ms` }))
      : [entry],
  )
  for (const { name, value, configSource } of current) {
    const isKept = configSource === TOPIC_OVERRIDE || PINNED.test(name)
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
