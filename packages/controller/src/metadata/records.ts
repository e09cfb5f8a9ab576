/**
 * The records of the metadata log. The frequent types are declared here. They carry the same information as Kafka's
 * records but have their own encoding (`record-codec.ts`, `proto/kavka/internal/v1/metadata.proto`). All other types
 * use Kafka's schemas and are declared with their image part (`image-parts.ts`). A batch of records is atomic.
 */
import type { BrokerEpoch, ConfigResourceType, NodeId, Uuid } from '@kavka/protocol'
import type { Endpoint, Handover, PartitionRegistration } from './image.ts'
import type { PartRecord } from './image-parts.ts'

export type MetadataRecord =
  | RegisterBrokerRecord
  | UnregisterBrokerRecord
  | BrokerChangeRecord
  | RegisterControllerRecord
  | UnregisterControllerRecord
  | TopicRecord
  | PartitionRecord
  | PartitionChangeRecord
  | RemoveTopicRecord
  | ConfigRecord
  | FeatureLevelRecord
  | ProducerIdsRecord
  | NoOpRecord
  | PartRecord

/** The range of levels that a node supports for a feature. */
export interface SupportedFeature {
  readonly name: string
  readonly min: number
  readonly max: number
}

export interface RegisterBrokerRecord {
  readonly kind: 'register-broker'
  readonly brokerId: NodeId
  /**
   * With `offset-of-batch`, the record's offset becomes the epoch, so the epoch grows with every registration. A number
   * is an existing epoch. Numbers are used in snapshots and when the same incarnation registers again.
   */
  readonly brokerEpoch: BrokerEpoch | 'offset-of-batch'
  readonly incarnationId: Uuid
  readonly endpoints: readonly Endpoint[]
  readonly rack: string | null
  readonly hostId?: number
  readonly features: readonly SupportedFeature[]
  readonly logDirs: readonly Uuid[]
  readonly cordonedLogDirs: readonly Uuid[]
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

export interface UnregisterBrokerRecord {
  readonly kind: 'unregister-broker'
  readonly brokerId: NodeId
  readonly brokerEpoch: BrokerEpoch
}

/** Null fields are unchanged. */
export interface BrokerChangeRecord {
  readonly kind: 'broker-change'
  readonly brokerId: NodeId
  readonly brokerEpoch: BrokerEpoch
  readonly fenced: boolean | null
  readonly inControlledShutdown: boolean | null
  readonly logDirs: readonly Uuid[] | null
  readonly cordonedLogDirs: readonly Uuid[] | null
}

export interface UnregisterControllerRecord {
  readonly kind: 'unregister-controller'
  readonly controllerId: NodeId
}

export interface RegisterControllerRecord {
  readonly kind: 'register-controller'
  readonly controllerId: NodeId
  readonly incarnationId: Uuid
  readonly endpoints: readonly Endpoint[]
  readonly features: readonly SupportedFeature[]
}

export interface TopicRecord {
  readonly kind: 'topic'
  readonly topicId: Uuid
  readonly name: string
}

/**
 * Creates a partition. A topic's partitions are created in order, starting at 0. A cluster link also uses the record to
 * replace a partition, because a change record can raise the leader epoch only by one.
 */
export interface PartitionRecord extends PartitionRegistration {
  readonly kind: 'partition'
  readonly topicId: Uuid
}

/**
 * Null fields are unchanged. Replay increments the partition epoch. It also increments the leader epoch unless `leader`
 * is `unchanged`, even if the same leader is re-elected.
 */
export interface PartitionChangeRecord {
  readonly kind: 'partition-change'
  readonly topicId: Uuid
  readonly partition: number
  readonly leader: NodeId | 'none' | 'unchanged'
  readonly isr: readonly NodeId[] | null
  readonly elr: readonly NodeId[] | null
  readonly lastKnownElr: readonly NodeId[] | null
  readonly replicas: readonly NodeId[] | null
  /** The directories of all replicas. Always set when `replicas` changes. */
  readonly directories: readonly Uuid[] | null
  readonly addingReplicas: readonly NodeId[] | null
  readonly removingReplicas: readonly NodeId[] | null
  readonly leaderRecovery: 'recovered' | 'recovering' | null
  /** The unclean election has chosen a replica that is known to have all committed records. */
  readonly isLossless?: true
  /** Unchanged if absent, except that a change of the leader ends the handover. */
  readonly handover?: Handover | 'none'
}

/** Also removes the topic's partitions and config overrides. */
export interface RemoveTopicRecord {
  readonly kind: 'remove-topic'
  readonly topicId: Uuid
}

/** A null value removes the override. */
export interface ConfigRecord {
  readonly kind: 'config'
  readonly resourceType: ConfigResourceType
  readonly resourceName: string
  readonly name: string
  readonly value: string | null
}

/** Level 0 removes the feature, as in Kafka. */
export interface FeatureLevelRecord {
  readonly kind: 'feature-level'
  readonly name: string
  readonly level: number
}

/** All IDs below `nextProducerId` have been allocated. */
export interface ProducerIdsRecord {
  readonly kind: 'producer-ids'
  readonly brokerId: NodeId
  readonly brokerEpoch: BrokerEpoch
  readonly nextProducerId: number
}

export interface NoOpRecord {
  readonly kind: 'no-op'
}

/** Builds a change record. Fields that are not given stay unchanged. */
export function partitionChange(
  topicId: Uuid,
  partition: number,
  change: Partial<Omit<PartitionChangeRecord, 'kind' | 'topicId' | 'partition'>>,
): PartitionChangeRecord {
  return {
    kind: 'partition-change',
    topicId,
    partition,
    leader: 'unchanged',
    isr: null,
    elr: null,
    lastKnownElr: null,
    replicas: null,
    directories: null,
    addingReplicas: null,
    removingReplicas: null,
    leaderRecovery: null,
    ...change,
  }
}

/** A fencing or unfencing of a broker, or the start of its controlled shutdown. */
export function brokerChange(
  broker: { readonly id: NodeId; readonly epoch: BrokerEpoch },
  change: Partial<Pick<BrokerChangeRecord, 'fenced' | 'inControlledShutdown' | 'logDirs' | 'cordonedLogDirs'>>,
): BrokerChangeRecord {
  return {
    kind: 'broker-change',
    brokerId: broker.id,
    brokerEpoch: broker.epoch,
    fenced: null,
    inControlledShutdown: null,
    logDirs: null,
    cordonedLogDirs: null,
    ...change,
  }
}
