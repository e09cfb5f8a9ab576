import type { MetadataPublisher, PartitionLineage } from '@kavka/controller'
import type { ReplyMemory } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Offset, TopicPartition, Uuid } from '@kavka/protocol'
import type {
  AbortedTransaction,
  AppendOrigin,
  CheckedRecords,
  FollowerAppendOutcome,
  LentMemory,
  LogReadOutcome,
  LogReadRequest,
  PartitionLog,
} from '@kavka/storage'
import type { RecordStore } from './record-store.ts'

/** Manages the replicas on this broker. It serves request handlers and coordinators and applies metadata changes. */
export interface ReplicaManager extends MetadataPublisher {
  /**
   * Appends to partitions that this broker leads. Resolves with one result per entry when `acks` is satisfied, or on an
   * error or timeout.
   */
  append(request: AppendRequest): Promise<readonly AppendResult[]>
  /** Reads for consumers; waits up to `waitMsMax` for `bytesMin`. */
  fetch(request: FetchParameters): Promise<readonly FetchPartitionResult[]>
  listOffset(query: OffsetQuery): OffsetAnswer | Promise<OffsetAnswer>
  offsetForLeaderEpoch(query: LeaderEpochQuery): LeaderEpochAnswer
  deleteRecords(
    partitions: readonly { readonly topicPartition: TopicPartition; readonly offset: number }[],
    timeoutMs: number,
  ): Promise<readonly { readonly errorCode: number; readonly lowWatermark: number }[]>
  /** Returns every partition that has a replica on this broker. */
  partitions(): Iterable<PartitionView>
  partition(topicPartition: TopicPartition): PartitionView | null
  /**
   * Notifies coordinators of leadership changes in their internal topic. Listeners are called in metadata order, after
   * the replica's state has changed.
   */
  onLeadership(topic: string, listener: LeadershipListener): void
  /**
   * Calls `watch` when more data becomes readable or the partition becomes unavailable on this broker. Returns a
   * function that unsubscribes.
   */
  watch(topicPartition: TopicPartition, watch: PartitionWatch): () => void
  /** Stops the fetchers and completes all delayed requests. The log manager closes the logs. */
  stop(): Promise<void>
}

export interface PartitionWatch {
  partitionChanged(): void
}

export interface LeadershipListener {
  elected(partition: number, leaderEpoch: LeaderEpoch): void
  resigned(partition: number, leaderEpoch: LeaderEpoch): void
}

export interface AppendRequest {
  /** -1 waits for all in-sync replicas, 1 for the leader only, and 0 does not wait. */
  readonly acks: -1 | 0 | 1
  readonly timeoutMs: number
  readonly origin: AppendOrigin
  /** As in `PartitionLog.appendAsLeader` (KIP-890); 0 when absent. */
  readonly transactionVersion?: number
  readonly entries: readonly AppendEntry[]
}

export interface AppendEntry {
  readonly topicPartition: TopicPartition
  /** Null for API versions that use topic names. The ID is then not checked. */
  readonly topicId: Uuid | null
  /**
   * A view into the request frame. The offsets and the epoch are patched in place. The memory can be reused after the
   * event-loop tick of the append.
   */
  readonly records: Buffer
  /** The result of inspecting a client's records beforehand. Without it, the append inspects them. */
  readonly checked?: CheckedRecords | undefined
}

export interface AppendResult {
  readonly errorCode: number
  readonly errorMessage: string | null
  /** -1 on error. */
  readonly baseOffset: number
  /** Offset after the last record appended; -1 on error. */
  readonly endOffset: number
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
  readonly recordErrors: readonly { readonly batchIndex: number; readonly message: string }[]
  /** Set with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH, for KIP-951. */
  readonly currentLeader: CurrentLeader | null
}

export interface CurrentLeader {
  readonly leaderId: NodeId | null
  readonly leaderEpoch: LeaderEpoch
}

export interface FetchParameters {
  readonly isolation: 'read_uncommitted' | 'read_committed'
  /** Consumers of old versions may not read from followers (KIP-392). */
  readonly followerReads: 'allowed' | 'refused'
  readonly rack: string
  /** Returns the empty batches that stand for lost records, instead of reading past them. */
  readonly showsLosses?: boolean
  readonly bytesMin: number
  readonly bytesMax: number
  readonly waitMsMax: number
  readonly partitions: readonly FetchPartition[]
  /** Each read waits for this memory, and may get less than `bytesMax`. Absent for readers inside the node. */
  readonly memory?: ReplyMemory | undefined
}

export interface FetchPartition {
  readonly topicPartition: TopicPartition
  readonly topicId: Uuid | null
  /** Not validated; it can be any value. */
  readonly fetchOffset: number
  readonly bytesMax: number
  /** -1 skips the epoch check. */
  readonly currentLeaderEpoch: number
  /** -1: no divergence check (KIP-595). */
  readonly lastFetchedEpoch: number
}

export interface FetchPartitionResult {
  readonly errorCode: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number } | null
  /** Null for read_uncommitted. */
  readonly abortedTransactions: readonly AbortedTransaction[] | null
  readonly preferredReadReplica: NodeId | null
  readonly records: readonly Buffer[]
  readonly recordsSizeBytes: number
  /** The pooled memory behind `records`, to be released after they are sent. Null if they are not pooled. */
  readonly memory: LentMemory | null
  readonly currentLeader: CurrentLeader | null
}

export interface OffsetQuery {
  readonly topicPartition: TopicPartition
  /**
   * As in ListOffsets: -1 latest, -2 earliest, -3 max timestamp, -4 earliest local, -5 latest tiered, -6 earliest
   * pending upload, else a time.
   */
  readonly timestamp: number
  readonly currentLeaderEpoch: number
  /** `log_end` also finds the records above the high watermark. */
  readonly isolation: 'read_uncommitted' | 'read_committed' | 'log_end'
}

export interface OffsetAnswer {
  /**
   * The code is OFFSET_NOT_AVAILABLE while a new leader's high watermark is below the start offset of its epoch. The
   * handler converts this code for old API versions.
   */
  readonly errorCode: number
  readonly offset: number
  readonly timestampMs: number
  readonly leaderEpoch: number
}

export interface LeaderEpochQuery {
  readonly topicPartition: TopicPartition
  readonly currentLeaderEpoch: number
  readonly leaderEpoch: number
  /** The request comes from the link of another cluster. */
  readonly isLink?: boolean
}

export interface LeaderEpochAnswer {
  readonly errorCode: number
  readonly leaderEpoch: number
  readonly endOffset: number
}

/** A read-only view of a local replica for metrics, DescribeLogDirs and coordinators. */
export interface PartitionView {
  readonly topicPartition: TopicPartition
  readonly topicId: Uuid
  /** The local log. Use `records` to read on behalf of clients. */
  readonly log: PartitionLog
  readonly records: RecordSource
  readonly store: RecordStore
  readonly lineage: PartitionLineage
  readonly role: 'leader' | 'follower' | 'offline'
  readonly leaderId: NodeId | null
  readonly leaderEpoch: LeaderEpoch
  readonly replicas: readonly NodeId[]
  readonly isr: readonly NodeId[]
  readonly highWatermark: Offset
  readonly isUnderReplicated: boolean
  readonly isUnderMinIsr: boolean
  readonly isAtMinIsr: boolean
  /** True on a leader whose high watermark covers everything that earlier leaders have committed. */
  readonly knowsCommitted: boolean
  /** On a leader: why it rejects records for lack of its own or a follower's disk space, or null. */
  readonly spaceShortage: string | null
  /** On a leader: appends batches that already have their offsets and this leader's epoch. */
  appendCopied(batches: Buffer): FollowerAppendOutcome
  /** On a leader: applies a new result of `tombstoneHold`. */
  reviewTombstones(): void
  /** Raises the start offset of the local log. The followers of a leader do the same. */
  deleteRecordsBefore(offset: Offset): void
  /** Wakes the fetches that wait for this partition. */
  recordsLoaded(): void
}

/** The records of a partition as clients see them. */
export interface RecordSource {
  /** The log start offset that clients see. */
  readonly startOffset: Offset
  /** Never waits for a download: the outcome then has `isLoading`, and the partition's watchers are called later. */
  read(request: LogReadRequest): LogReadOutcome | Promise<LogReadOutcome>
  /** Like `read`, but waits up to 30 s for a download. */
  readOrWait(request: LogReadRequest): Promise<LogReadOutcome>
}

/** A pending handover for which a follower has every record that this leader has acknowledged or will acknowledge. */
export interface ReadyHandover {
  readonly topicId: Uuid
  readonly partitionIndex: number
  readonly partitionEpoch: number
  readonly caughtUp: readonly NodeId[]
}
