import type { BrokerEpoch, ConfigResourceType, LeaderEpoch, NodeId, PartitionEpoch, Uuid } from '@kavka/protocol'
import type { PartImages } from './image-parts.ts'
import { emptyParts } from './part-records.ts'

/**
 * The immutable cluster metadata at one offset of the metadata log. A delta creates the next image and shares unchanged
 * data with it. Controllers and brokers build their images by replaying the same records.
 */
export interface MetadataImage extends PartImages {
  /** Offset of the last record replayed; -1 before the first. */
  readonly offset: number
  /** Raft epoch of that record. */
  readonly epoch: number
  readonly brokers: ReadonlyMap<NodeId, BrokerRegistration>
  readonly controllers: ReadonlyMap<NodeId, ControllerRegistration>
  readonly topics: TopicsImage
  /**
   * Dynamic config overrides, keyed by `resourceKey(type, name)`. Static configs are in each node's configuration file.
   */
  readonly configs: ReadonlyMap<ConfigResourceKey, ReadonlyMap<string, string>>
  /** Finalized feature levels by name (`metadata.version`, `group.version` …). */
  readonly features: ReadonlyMap<string, number>
  /** The first producer ID that has not been allocated. */
  readonly nextProducerId: number
}

export interface TopicsImage {
  readonly byId: ReadonlyMap<Uuid, TopicImage>
  readonly byName: ReadonlyMap<string, TopicImage>
}

export interface TopicImage {
  readonly id: Uuid
  readonly name: string
  /** Indexed by partition number. */
  readonly partitions: readonly PartitionRegistration[]
}

export interface PartitionRegistration {
  readonly partition: number
  /** In assignment order: the first is the preferred leader. */
  readonly replicas: readonly NodeId[]
  /** Log directory of each replica, in the same order (KIP-858). */
  readonly directories: readonly Uuid[]
  readonly isr: readonly NodeId[]
  /** Eligible leader replicas (KIP-966). */
  readonly elr: readonly NodeId[]
  readonly lastKnownElr: readonly NodeId[]
  readonly addingReplicas: readonly NodeId[]
  readonly removingReplicas: readonly NodeId[]
  /** Null if the partition is offline. */
  readonly leader: NodeId | null
  readonly leaderRecovery: 'recovered' | 'recovering'
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  /** The leader epoch of the latest election outside the ISR and ELR. Absent if there was none. */
  readonly uncleanEpoch?: LeaderEpoch
  /** That of the latest such election that may have lost committed records. At most `uncleanEpoch`. */
  readonly lossyEpoch?: LeaderEpoch
  readonly handover?: Handover
}

/** A planned leader change that waits for the leader (`partitions/handover.ts`). */
export interface Handover {
  readonly successor: NodeId
  /** A reassignment has met all its conditions, and completes with the election. */
  readonly completesReassignment: boolean
}

export interface Endpoint {
  readonly listener: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'
}

export interface BrokerRegistration {
  readonly id: NodeId
  readonly epoch: BrokerEpoch
  /** Generated each time the process starts. */
  readonly incarnationId: Uuid
  readonly endpoints: readonly Endpoint[]
  readonly rack: string | null
  /** Absent if the broker is its own host. See `hosts.ts`. */
  readonly hostId?: number
  readonly features: ReadonlyMap<string, { readonly min: number; readonly max: number }>
  readonly logDirs: readonly Uuid[]
  /** The directories that accept no new replicas, as last reported by the broker. See `cordons.ts`. */
  readonly cordonedLogDirs: readonly Uuid[]
  /** A fenced broker leads no partition and is in no ISR. */
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

export interface ControllerRegistration {
  readonly id: NodeId
  readonly incarnationId: Uuid
  readonly endpoints: readonly Endpoint[]
  readonly features: ReadonlyMap<string, { readonly min: number; readonly max: number }>
}

export type ConfigResourceKey = `${ConfigResourceType}:${string}`

/** Key of a resource in `MetadataImage.configs`; the name of the cluster-wide broker default is ''. */
export function resourceKey(type: ConfigResourceType, name: string): ConfigResourceKey {
  return `${type}:${name}`
}

/** The inverse of `resourceKey`. */
export function resourceOf(key: ConfigResourceKey): { readonly type: ConfigResourceType; readonly name: string } {
  const separator = key.indexOf(':')
  return { type: Number(key.slice(0, separator)) as ConfigResourceType, name: key.slice(separator + 1) }
}

export const emptyImage: MetadataImage = {
  offset: -1,
  epoch: 0,
  brokers: new Map(),
  controllers: new Map(),
  topics: { byId: new Map(), byName: new Map() },
  configs: new Map(),
  features: new Map(),
  nextProducerId: 0,
  ...emptyParts,
}

/**
 * The differences between two images, so that a broker can apply only the changes. The parts in `image-parts.ts` are
 * not listed: an unchanged part is the same object in both images.
 */
export interface MetadataChanges {
  readonly topicsCreatedOrChanged: ReadonlySet<Uuid>
  /**
   * The deleted topics as they were in the previous image, so that their partitions can be removed. A topic that has
   * since been restored with the same ID, by version 0.3.0, is also in `topicsCreatedOrChanged`.
   */
  readonly topicsDeleted: ReadonlyMap<Uuid, TopicImage>
  /**
   * The changes come from comparing the image with a snapshot. A topic that the snapshot lacks may never have been
   * deleted, because the snapshot can belong to a metadata log that was restored from an older backup.
   */
  readonly isFromSnapshot?: boolean
  readonly brokersChanged: ReadonlySet<NodeId>
  readonly configsChanged: ReadonlySet<ConfigResourceKey>
  readonly featuresChanged: boolean
}

/** Receives every metadata update on this node in order, starting from `emptyImage` or a loaded snapshot. */
export interface MetadataPublisher {
  publish(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): void
}
