/**
 * The effective configuration: the static configuration, overlaid with the cluster-wide and per-broker dynamic
 * settings.
 */
import {
  brokerConfigKeys,
  contradictionsOf,
  describeConfigError,
  listenerConfig,
  resolveTopicConfig,
  rowsOf,
} from '@kavka/kernel'
import type { BrokerConfig, Logger, TopicConfig } from '@kavka/kernel'
import { backupLoadedAtMs, resourceKey } from '@kavka/controller'
import type { ConfigResourceKey, MetadataChanges, MetadataImage } from '@kavka/controller'
import { ConfigResourceType } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'

const ALL_BROKERS = resourceKey(ConfigResourceType.BROKER, '')
const NO_OVERRIDES: ReadonlyMap<string, string> = new Map()

/** Connection limits of one listener. */
export type ListenerLimits = Pick<BrokerConfig, 'maxConnections' | 'maxConnectionCreationRate'>
const WITHOUT_LIMITS: ListenerLimits = { maxConnections: 2 ** 31 - 1, maxConnectionCreationRate: 2 ** 31 - 1 }

export interface DynamicConfigEvents {
  brokerChanged(config: BrokerConfig): void
}

export class DynamicConfig {
  readonly #static: BrokerConfig
  readonly #explicit: ReadonlyMap<string, string>
  readonly #ownKey: ConfigResourceKey
  readonly #logger: Logger
  #image: MetadataImage
  #overrides: ReadonlyMap<string, string> = NO_OVERRIDES
  #current: BrokerConfig
  /** By listener and mechanism. Each new connection reads these several times. */
  readonly #ofListeners = new Map<string, BrokerConfig>()
  readonly #limitsOfListeners = new Map<string, ListenerLimits>()
  /**
   * Caches resolved topic configs, keyed by the immutable override map in the metadata image. Every log retains its
   * config, and one 1.6 kB object per partition would cost 8 MB on a node with 5,000 partitions.
   */
  #resolved = new WeakMap<ReadonlyMap<string, string>, TopicConfig>()

  constructor(
    options: {
      readonly config: BrokerConfig
      readonly explicit?: ReadonlyMap<string, string>
      readonly nodeId: NodeId
      readonly image: MetadataImage
    },
    { logger }: { readonly logger: Logger },
  ) {
    this.#logger = logger
    this.#static = options.config
    this.#explicit = options.explicit ?? NO_OVERRIDES
    this.#ownKey = resourceKey(ConfigResourceType.BROKER, String(options.nodeId))
    this.#image = options.image
    this.#current = options.config
  }

  /** This broker's configuration with the dynamic settings applied. */
  get current(): BrokerConfig {
    return this.#current
  }

  /** The latest metadata image that this node has applied. */
  get image(): MetadataImage {
    return this.#image
  }

  /** Returns the effective configuration of a listener. Settings for the SASL `mechanism` take precedence. */
  ofListener(listener: string, mechanism: string | null): BrokerConfig {
    return this.#ofListeners.getOrInsertComputed(mechanism === null ? listener : `${listener} ${mechanism}`, () =>
      listenerConfig(this.#current, new Map([...this.#explicit, ...this.#overrides]), listener, mechanism),
    )
  }

  /** Returns the limits that are set for this listener. The node-wide limits apply in addition. */
  limitsOfListener(listener: string): ListenerLimits {
    const known = this.#limitsOfListeners.get(listener)
    if (known !== undefined) return known
    const limits = listenerConfig(
      { ...this.#current, ...WITHOUT_LIMITS },
      new Map([...this.#explicit, ...this.#overrides]),
      listener,
    )
    this.#limitsOfListeners.set(listener, limits)
    return limits
  }

  /** Returns the effective configuration of a topic on this broker. */
  topicConfig(topic: string): TopicConfig {
    const { links, restores, topics } = this.#image
    const config = this.#resolve(topic)
    const topicId = links.topics.size + restores.topics.size === 0 ? undefined : topics.byName.get(topic)?.id
    if (topicId === undefined) return config
    // A linked topic deletes only what its source has deleted.
    if (links.topics.get(topicId)?.state === 'linked') return { ...config, retentionMs: -1, retentionBytes: -1 }
    const loadedAtMs = backupLoadedAtMs(this.#image, topicId)
    if (loadedAtMs === null) return config
    return {
      ...config,
      retainUntilMs: loadedAtMs + Math.min(config.retentionMs, this.#current.kavkaRestoreRetentionGraceMs),
    }
  }

  #resolve(topic: string): TopicConfig {
    const overrides = this.#image.configs.get(resourceKey(ConfigResourceType.TOPIC, topic)) ?? NO_OVERRIDES
    const known = this.#resolved.get(overrides)
    if (known !== undefined) return known
    const values = resolveTopicConfig(this.#static, this.#overrides, overrides)
    // A later change of the broker default must not compact a tiered topic, whose uploaded records cannot be compacted.
    const cleanupPolicy = values.cleanupPolicy.filter((policy) => policy !== 'compact' || !values.remoteStorageEnable)
    const segmentBytes = values.internalSegmentBytes ?? values.segmentBytes
    const resolved = { ...values, cleanupPolicy, segmentBytes }
    this.#resolved.set(overrides, resolved)
    return resolved
  }

  /** Applies a metadata update. The replica manager propagates topic config changes, using the same image. */
  update(image: MetadataImage, changes: MetadataChanges, events: DynamicConfigEvents): void {
    this.#image = image
    if (!changes.configsChanged.has(ALL_BROKERS) && !changes.configsChanged.has(this.#ownKey)) return
    this.#overlay(image)
    events.brokerChanged(this.#current)
  }

  #overlay(image: MetadataImage): void {
    const forAll = image.configs.get(ALL_BROKERS) ?? NO_OVERRIDES
    const own = image.configs.get(this.#ownKey) ?? NO_OVERRIDES
    this.#overrides = new Map([...forAll, ...own])
    this.#resolved = new WeakMap()
    this.#ofListeners.clear()
    this.#limitsOfListeners.clear()
    this.#current = this.#validated(overlaid(this.#static, this.#overrides))
  }

  /**
   * Static configurations differ between nodes. A change that was valid on another node may therefore block all
   * connections on this node.
   */
  #validated(config: BrokerConfig): BrokerConfig {
    const contradictions = contradictionsOf(config).map(describeConfigError)
    if (contradictions.length === 0) return config
    this.#logger.error(
      { contradictions },
      'Ignoring dynamic broker settings (except topic defaults) because they conflict with each other or with the static configuration; correct them with kafka-configs',
    )
    return this.#static
  }
}

/** Returns the static configuration with the dynamic settings applied. */
export function overlaid(config: BrokerConfig, overrides: ReadonlyMap<string, string>): BrokerConfig {
  const values: Record<string, unknown> = { ...config }
  for (const [property, row] of rowsOf(brokerConfigKeys)) {
    const text = row.scope === 'read-only' ? undefined : overrides.get(row.name)
    const parsed = text === undefined ? null : row.parse(text)
    // An unparsable value may come from a newer version. The static value then stays in effect.
    if (parsed?.ok === true) values[property] = parsed.value
  }
  return values as BrokerConfig
}
