import type { BrokerConfig, BufferPool, Logger, Random, Scheduler, Signal, TopicConfig } from '@kavka/kernel'
import type { ControllerChannel, MetadataImage } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import type { BatchWorkers } from '@kavka/storage'
import type { Bucket, BucketGuard } from './bucket/bucket.ts'
import type { TransferLimits } from './bucket/transfer-limits.ts'
import type { DownloadMemory } from './read/download-memory.ts'

/** The parts of a broker that tiered storage uses. */
export interface TieringPorts {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly controller: Pick<ControllerChannel, 'request'>
  readonly scheduler: Scheduler
  /** The time of retention, which tests can advance. */
  readonly calendar: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly batchWorkers: BatchWorkers
  readonly buffers: BufferPool
  readonly config: () => BrokerConfig
  readonly topicConfig: (topic: string) => TopicConfig
}

/** What the partitions of a broker share. */
export interface TieringContext extends TieringPorts {
  readonly bucket: Bucket
  /** Guards `bucket`, and `bucketAt` for the same URL. */
  readonly identity: BucketGuard
  /** A bucket at any location, with this broker's endpoint and credentials. It counts its requests separately. */
  readonly bucketAt: (url: string) => Bucket
  readonly memory: DownloadMemory
  readonly uploads: TransferLimits
  readonly downloads: TransferLimits
  readonly image: () => MetadataImage
  /** Notified after each new image, and at the stop. */
  readonly changes: Signal
  /** Notified once. */
  readonly stopped: Signal
}
