/** The options of a replica, and the parts of its broker that it uses. */
import type { Logger, Scheduler } from '@kavka/kernel'
import type { NodeId, TopicPartition, Uuid } from '@kavka/protocol'
import type { IsrProposal } from '../core/leader-step.ts'
import type { ReadReplica } from '../ports.ts'
import type { LineageRules } from '../feature-ports.ts'
import type { RecordStore } from '../record-store.ts'
import type { BrokerKnowledge } from './partition-role.ts'

/** Events that a partition reports to the replica manager. */
interface PartitionEvents<Partition> {
  /** On a leader: the followers have new records to acknowledge. */
  appended(partition: Partition): void
  /** On a follower that has not been in the ISR yet: records have arrived. */
  receivedBacklog(partition: Partition): void
  proposed(partition: Partition, proposal: IsrProposal): void
  /** On a follower: the durable end, log start or cleaned offset changed and must be acknowledged. */
  acknowledge(partition: Partition): void
  failed(partition: Partition, cause: Error): void
  /** A read detected corruption in the log, or a repair removed it. */
  corruptionChanged(partition: Partition): void
  /** A follower's corrupt log was truncated, and re-replication begins. */
  emptied(partition: Partition): void
  /** On a leader: the result of `verificationFor` may have changed. */
  verified(partition: Partition): void
  /** The leader has made progress during a handover, or the handover has ended. */
  handoverChanged(partition: Partition): void
}

export interface PartitionOptions {
  readonly topicPartition: TopicPartition
  readonly topicId: Uuid
  readonly localId: NodeId
  readonly lagMsMax: number
  /** The log replaces the one of a failed disk of this broker. */
  readonly isRebuilding?: boolean
}

export interface PartitionDependencies<Partition> extends BrokerKnowledge {
  readonly isRegistered: (id: NodeId) => boolean
  /** Live brokers count toward the low watermark of DeleteRecords. The others catch up when they return. */
  readonly isAlive: (id: NodeId) => boolean
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly events: PartitionEvents<Partition>
  readonly readReplica: ReadReplica
  readonly lineageRules: LineageRules
  readonly storeOf?: ((partition: Partition) => RecordStore | null) | undefined
  readonly tombstoneHold?: ((partition: Partition) => number) | undefined
}
