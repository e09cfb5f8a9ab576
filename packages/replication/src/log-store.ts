import type { Result } from '@kavka/kernel'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import type { LogConfig, PartitionLog, ReplicaDeletionReason } from '@kavka/storage'

/** The storage interface that the replica manager needs. The log manager implements it. */
export interface LogStore {
  get(topicPartition: TopicPartition): PartitionLog | null
  logs(): Iterable<PartitionLog>
  /**
   * Returns the log for that topic ID and creates it if necessary. Fails with INCONSISTENT_TOPIC_ID if the directory
   * belongs to another topic. `assigned` is the log directory from the metadata; if it is offline, the call fails with
   * KAFKA_STORAGE_ERROR. `isCatchingUp` means that the controller does not count on this replica to have any records.
   */
  getOrCreate(
    topicPartition: TopicPartition,
    topicId: Uuid,
    config: LogConfig,
    assigned?: Uuid | null,
    isCatchingUp?: boolean,
  ): Result<PartitionLog, { readonly errorCode: number; readonly message: string; readonly movedTo?: Uuid }>
  /** Returns the ID of the log directory that holds the partition, or null if there is no log. */
  directoryIdOf(topicPartition: TopicPartition): Uuid | null
  /** Forgets the log of a failed disk without deleting it. Returns false if the log is on a disk that works. */
  forgetOffline?(topicPartition: TopicPartition): boolean
  /** Replaces a log that awaits recovery with a newly loaded one, if its files have become readable. */
  retryRecovery?(topicPartition: TopicPartition): Promise<void>
  /** The free space of the log directories. A store without it always has space. */
  readonly space?: {
    /** Whether `getOrCreate` can create this topic's log without using the space that the existing logs need. */
    hasRoomFor(topic: string, assigned: Uuid | null): boolean
    /** The listener is called in a later tick when `PartitionLog.space` has changed for the logs of a directory. */
    onChanged(listener: () => void): void
  }
  /** The moves between log directories. A store with a single directory has none. */
  readonly moves?: {
    onMoved(listener: (topicPartition: TopicPartition) => void): void
    /** The metadata assigns the partition to this directory. */
    confirm(topicPartition: TopicPartition, assigned: Uuid): void
  }
  delete(topicPartition: TopicPartition, reason: ReplicaDeletionReason): void
  markStray(topicPartition: TopicPartition): void
  /** Returns 0 if there is no checkpoint. */
  checkpointedHighWatermark(topicPartition: TopicPartition): number
}
