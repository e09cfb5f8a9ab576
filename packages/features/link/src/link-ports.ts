import type { Dial, KafkaClient } from '@kavka/client'
import type { ControllerChannel, MetadataImage } from '@kavka/controller'
import type { BrokerConfig, BufferPool, Logger, Random, Scheduler, Signal, TopicConfig } from '@kavka/kernel'
import type { LinkProgress, NodeId, Uuid } from '@kavka/protocol'
import type { PartitionView, ReplicaManager } from '@kavka/replication'

/** The parts of a broker that cluster links use. */
export interface LinkPorts {
  readonly nodeId: NodeId
  readonly clusterId: string
  /** Set for the rounds of a runner. Their changes fail once this term has ended. */
  readonly term?: Uuid
  readonly scheduler: Scheduler
  /** The time of retention, which tests can advance. */
  readonly calendar: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly controller: Pick<ControllerChannel, 'request'>
  readonly replicas: Pick<ReplicaManager, 'partition' | 'partitions'>
  /** The image that the replicas have applied. */
  readonly image: () => MetadataImage
  /** Notified after each new image, and at the stop. */
  readonly changes: Signal
  /** Notified once. */
  readonly stopped: Signal
  readonly config: () => BrokerConfig
  readonly topicConfig: (topic: string) => TopicConfig
  readonly dial: Dial
  readonly buffers: BufferPool
  /** A client of this cluster, with the permissions of a node. */
  readonly local: KafkaClient
  /** Resolves with null if no response arrives. */
  readonly askProgress: (brokerId: NodeId, linkId: Uuid) => Promise<LinkProgress | null>
  /** The doubts of this node's schema registry about its topic. Empty if the registry is disabled. */
  readonly schemaProblems: () => Promise<readonly string[]>
  readonly tierOf: (
    view: PartitionView,
  ) => { raiseStartOffset(offset: number, timeoutMs: number): Promise<number> } | null
  readonly isDiskFull: (view: PartitionView) => boolean
}
