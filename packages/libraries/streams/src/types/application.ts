/** The options, states and events of `KafkaStreams`. */
import type { KafkaConfig } from '@kavka/client-api'

/** The connection options are those of `kavka/client`. `retry` sets only the backoff: retries are unlimited. */
export interface StreamsConfig extends KafkaConfig {
  /** The group ID, and the prefix of internal topics and transactional IDs. */
  applicationId: string
  /** The parent of the application's state directory. Default: `~/.local/state/kavka/streams`. */
  stateDir?: string | undefined
  /** Default: `exactly_once`. */
  processingGuarantee?: 'exactly_once' | 'at_least_once' | undefined
  /** Default: 100 ms, or 1,000 ms with `at_least_once`. */
  commitInterval?: number | undefined
  /** Default: 10,000 ms. */
  transactionTimeout?: number | undefined
  /**
   * Where a partition without a committed offset starts. Default: `earliest`.
   * A partition that is added while the instance runs is always read from its beginning.
   */
  autoOffsetReset?: 'earliest' | 'latest' | undefined
  /** Receives the records that fail. Without it, a failed record stops the application. */
  deadLetterTopic?: string | undefined
  /** Receives the late records. Without it, they are only counted and logged. */
  lateRecordTopic?: string | undefined
  /**
   * How long final results wait for an input partition that receives no records, and how long table joins wait for
   * producers after a failover. Default: 120,000 ms.
   */
  partitionIdleTimeout?: number | undefined
  /** The event time for which records can still update a window after it has closed. Default: 3,600,000 ms. */
  closedWindowRetention?: number | undefined
  /** How long a join of a stream with a table waits for records that are still being written. Default: 1,000 ms. */
  tableJoinDelay?: number | undefined
  /** What happens if a join, a table or an aggregate finds equal keys in different partitions. Default: `stop`. */
  partitionerMismatch?: 'stop' | 'log' | undefined
  /** The new stores that may start empty, although the application has already processed their input. */
  emptyStores?: readonly string[] | undefined
  /** The replication factor of internal topics. Default: that of the broker. */
  replicationFactor?: number | undefined
  /** The `host:port` that `queryMetadataForKey` returns for this instance. */
  applicationServer?: string | undefined
  /** The compression of produced records. Default: `none`. */
  compression?: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd' | undefined
  /** The size limit of a produced record. Default: 1 MiB. */
  maxRequestSize?: number | undefined
  /**
   * A record fails if its `timestamp` callback returns a time this far in the future. Default: 3,600,000 ms, like the
   * topic setting `message.timestamp.after.max.ms`. `Infinity` disables the check.
   */
  maxTimestampAhead?: number | undefined
  /**
   * The size of the cache that all stores share, for reads and for committed writes that wait for the disk. Default:
   * 16 MiB. Each repartitioned input partition of a table join may use half as much for its waiting records.
   */
  cacheMaxBytes?: number | undefined
  /** Uncommitted writes of this size cause an early commit. Default: 16 MiB. */
  uncommittedMaxBytes?: number | undefined
  /** How long the state of a task stays on disk after the task has moved away. Default: 600,000 ms. */
  stateCleanupDelay?: number | undefined
  /** How often repartition topics and the changelogs of windows are purged. Default: 30,000 ms. */
  repartitionPurgeInterval?: number | undefined
  /** A prom-client `Registry` that also receives the metrics. */
  registry?: MetricsRegistry | undefined
  /** Closes the application when it is aborted. */
  signal?: AbortSignal | undefined
}

/** The part of prom-client's `Registry` that the application uses. */
export interface MetricsRegistry {
  registerMetric(metric: never): void
  getSingleMetric(name: string): unknown
  removeSingleMetric(name: string): void
}

/** `REBALANCING` includes the restoration of active tasks. */
export type StreamsState = 'CREATED' | 'REBALANCING' | 'RUNNING' | 'PENDING_SHUTDOWN' | 'NOT_RUNNING' | 'ERROR'

export interface TaskMetadata {
  /** The subtopology and the partition, such as `0_3`. */
  readonly taskId: string
  readonly role: 'active' | 'standby' | 'warmup'
  /** False while an active task restores its state, and for the other roles. */
  readonly isRunning: boolean
}

export interface RestoreProgress {
  readonly phase: 'start' | 'batch' | 'end'
  readonly taskId: string
  readonly store: string
  readonly topic: string
  readonly partition: number
  readonly startOffset: number
  readonly offset: number
  readonly endOffset: number
  /** The records restored since `startOffset`. */
  readonly records: number
}

export interface StreamsEvents {
  state: { readonly state: StreamsState; readonly previous: StreamsState }
  /** The progress of an active task's store. */
  restore: RestoreProgress
  /** Uncommitted work was discarded, and processing resumes at the committed offsets. */
  recovery: { readonly cause: Error }
}

export interface CloseOptions {
  /** After this time, the instance stops without committing, and `close` rejects. Default: 30,000 ms. */
  timeout?: number | undefined
}

export interface HostInfo {
  readonly host: string
  readonly port: number
}

export interface KeyQueryMetadata {
  readonly partition: number
  /** Null during a rebalance, or if the owner has no `applicationServer`. */
  readonly activeHost: HostInfo | null
  readonly standbyHosts: readonly HostInfo[]
  /** Whether the key's task is active on this instance. */
  readonly isLocal: boolean
}
