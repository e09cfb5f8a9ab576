/** What the registry needs from the node that runs it. */
import type { FetchedRecords, KafkaClient } from '@kavka/client'
import type { Peers } from '@kavka/http'
import type { HeapLimit, Logger, Metrics, Result, Scheduler, Signal } from '@kavka/kernel'
import type { ReserveSchemaIdsRequest, SchemaIdReservationRecord } from '@kavka/protocol'
import type { RegistryCaller } from './schema-registry.ts'

export interface RegistryOptions {
  readonly nodeId: number
  readonly clusterId: string
  readonly version: string
  readonly topic: string
  /** May change while the node runs. */
  readonly replicationFactor: number
  readonly isReadOnly: boolean
  /** The node's heap limit, from which the limits for loading and caching follow. */
  readonly heapBytesMax: number
  /** Above this size, the writer rejects new schemas. */
  readonly writableBytesMax: HeapLimit
}

/** The topic and its first partition, as this node's metadata shows them. */
export interface SchemasTopic {
  readonly id: string
  readonly partitionCount: number
  /** Set while a cluster link copies the topic. */
  readonly readOnlyReason?: string | null
  /** A cluster link has copied the records below this offset. It is -1 until the cutover. */
  readonly cutOffset?: number | undefined
  /** `cleanup.policy` is `compact` and nothing else. */
  readonly isCompacted: boolean
  readonly minIsr: number
  /** Whether `min.insync.replicas` is set on the topic itself. */
  readonly hasOwnMinIsr: boolean
  readonly leaderId: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Also true during a placement operation, which may have removed replicas on purpose. */
  readonly isReassigning: boolean
}

/** Two logs that have the same leader epoch at an offset have the same history up to it. */
export interface ReadEpochs {
  /** The leader epoch of the offset before the requested one. */
  readonly previous: number
  /** The leader epoch of the offset before `nextOffset`. */
  readonly last: number
}

export interface CommittedRecords extends FetchedRecords {
  readonly epochs: ReadEpochs
  /** The last stable offset. */
  readonly endOffset: number
}

/** The partition's replica on this node. Errors are Kafka's error codes. */
export interface LeaderReplica {
  /** Fails unless this node is the leader and knows what is committed. An offset before the log start is raised. */
  read(topicId: string, offset: number): Promise<Result<CommittedRecords, number>>
  /**
   * Appends with `acks=all`, but only if this node is the leader and the log ends at `offset`. Otherwise the result is
   * null, and nothing was written.
   */
  appendAt(topicId: string, offset: number, batch: Buffer, timeoutMs: number): Promise<number> | null
  /** Whether this broker's lease proves that no other broker has become the leader. */
  holdsLease(): boolean
}

export type Operation = 'Describe' | 'Write' | 'Delete' | 'AlterConfigs'

export interface CallerPermissions {
  /** The ACLs of all these `Topic` resources apply together. */
  may(operation: Operation, topics: readonly string[]): boolean
  mayConfigureCluster(): boolean
}

export interface RegistryNode {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly auditLogger: Logger
  readonly metrics: Metrics
  readonly peers: Peers
  readonly replica: LeaderReplica
  /** Notified when the metadata changes. */
  readonly metadataChanges: Signal
  /** A client that acts as the node. */
  readonly kafka: KafkaClient
  topic(): SchemasTopic | null
  /** Whether a deleted topic with the name of the schemas topic can be restored. */
  isTopicInTrash(): boolean
  reservedIds(): SchemaIdReservationRecord
  /** Resolves when the controller has stored the reservation, or with the reason why it has not. */
  reserveIds(range: ReserveSchemaIdsRequest, timeoutMs: number): Promise<Result<void, string>>
  /** Resolves with true once this node has all metadata that was committed before the call. */
  confirmMetadata(): Promise<boolean>
  /** The highest replication factor that the registered brokers allow. */
  replicasMax(): number
  /** The brokers that coordinate groups. Null stands for an offline partition of `__consumer_offsets`. */
  groupCoordinators(): readonly (number | null)[]
  permissionsOf(caller: RegistryCaller): CallerPermissions
}
