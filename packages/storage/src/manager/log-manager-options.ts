import type { NodeId } from '@kavka/protocol'
import type { ReadCacheOptions } from '../log/read/read-cache.ts'
import type { JournalOptions } from '../log/journal/journal.ts'
import type { LogConfig } from '../log-config.ts'

/** Thresholds for the data above the recovery points that trigger a checkpoint ahead of schedule. */
export interface UnsavedBounds {
  /** Per directory: below this, no extra checkpoint is taken. */
  readonly noticedBytes: number
  /** Per directory: above this, every log with new data is queued for a checkpoint. */
  readonly bytesMax: number
  /**
   * The minimum number of bytes per log that triggers an extra checkpoint of that log while the directory is below
   * `bytesMax`.
   */
  readonly logBytesMin: number
}

/** The settings of the log manager. */
export interface LogManagerOptions {
  /** `log.dirs`: absolute paths; created when missing. */
  readonly logDirs: readonly string[]
  /** `cordoned.log.dirs`: whether the directory currently accepts no new logs. */
  readonly isCordoned: (path: string) => boolean
  /** `replica.alter.log.dirs.io.max.bytes.per.second`; Infinity means unlimited. */
  readonly moveBytesPerSecond: () => number
  /** Other directories that also store the `known-log-dirs` file. */
  readonly placesAlsoKnownIn: readonly string[]
  /** A controller's metadata directory. The start fails if its disk is not mounted. */
  readonly voterDirectory: string | null
  /** The path of the `known-log-dirs` file on the host (`hostRecordPath`), or null if there is no place for it. */
  readonly hostRecord: string | null
  /** Directories of another cluster are rejected. */
  readonly clusterId: string
  /** Directories of another node are rejected. */
  readonly nodeId: NodeId
  /** Returns the current settings of a topic. Later changes are applied with `PartitionLog.reconfigure`. */
  readonly configOf: (topic: string) => LogConfig
  /** `log.retention.check.interval.ms` */
  readonly retentionCheckIntervalMs: number
  /** `replica.high.watermark.checkpoint.interval.ms` */
  readonly highWatermarkCheckpointIntervalMs: number
  /** `log.flush.offset.checkpoint.interval.ms` */
  readonly recoveryPointCheckpointIntervalMs: number
  /** `log.flush.start.offset.checkpoint.interval.ms` */
  readonly logStartOffsetCheckpointIntervalMs: number
  /** `log.flush.scheduler.interval.ms`: the interval between `flush.ms` checks. */
  readonly flushCheckIntervalMs: number
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: () => number
  /** `producer.id.expiration.check.interval.ms` */
  readonly producerIdExpirationCheckIntervalMs: number
  /** The maximum number of producer state entries across all logs. */
  readonly producersMax: number
  /** The size of the tail cache, shared by all logs. */
  readonly tailCacheBytesMax: number
  /** For tests: a reader that uses the records of a read after releasing its memory then fails. */
  readonly overwritesReleasedMemory: boolean
  readonly readCache: ReadCacheOptions
  /** The memory for the indexes of sealed segments, shared by all logs. */
  readonly indexBytesMax: number
  readonly unsaved: UnsavedBounds
  readonly journal: JournalOptions
  /** The size of `space-reserve` for a few logs. The default is the size of a journal file. */
  readonly reserveUnitBytes?: number
  /** Returns the current `log.cleaner.*` settings. */
  readonly cleaner: () => LogCleanerSettings
  /** `num.recovery.threads.per.data.dir`: the number of logs recovered concurrently. */
  readonly recoveriesAtOnceMax: number
  /** The maximum number of open segment files across all logs. */
  readonly openFilesMax: number
}

const MEBIBYTE = 1024 * 1024

const cleanerDefaults: LogCleanerSettings = {
  // Off unless requested, because test models that do not expect compaction would report the gaps as data loss.
  isEnabled: false,
  backoffMs: 15_000,
  dedupeBufferBytes: 128 * MEBIBYTE,
  dedupeBufferLoadFactor: 0.9,
  ioBufferBytes: 512 * 1024,
  ioBytesPerSecondMax: Infinity,
}

/** Kafka's defaults, and Kavka's own where Kafka has no setting. */
export const logManagerDefaults = {
  isCordoned: (): boolean => false,
  moveBytesPerSecond: (): number => Infinity,
  placesAlsoKnownIn: [],
  voterDirectory: null,
  hostRecord: null,
  retentionCheckIntervalMs: 300_000,
  highWatermarkCheckpointIntervalMs: 5_000,
  recoveryPointCheckpointIntervalMs: 60_000,
  logStartOffsetCheckpointIntervalMs: 60_000,
  flushCheckIntervalMs: 1_000,
  producerIdExpirationMs: () => 86_400_000,
  producerIdExpirationCheckIntervalMs: 600_000,
  producersMax: 500_000,
  tailCacheBytesMax: 64 * MEBIBYTE,
  overwritesReleasedMemory: false,
  readCache: { bytesMax: 64 * MEBIBYTE, readBytesMin: 64 * 1024 },
  indexBytesMax: 64 * MEBIBYTE,
  unsaved: { noticedBytes: 64 * MEBIBYTE, bytesMax: 512 * MEBIBYTE, logBytesMin: 16 * MEBIBYTE },
  journal: {
    fileBytes: 4 * MEBIBYTE,
    filesMax: 64,
    writeBytesMax: 96 * 1024,
    slowDisk: {
      syncMs: 4,
      excessMs: 100,
      writeBytesMax: 56 * 1024,
      backlogBytes: 512 * 1024,
      backloggedWriteBytesMax: 24 * 1024,
    },
    loopActiveMs: () => 0,
    soleWritesMax: 64,
  },
  cleaner: () => cleanerDefaults,
  recoveriesAtOnceMax: 2,
  openFilesMax: 4_096,
} as const

/** The current `log.cleaner.*` settings. Most are dynamic. */
export interface LogCleanerSettings {
  readonly isEnabled: boolean
  readonly backoffMs: number
  readonly dedupeBufferBytes: number
  readonly dedupeBufferLoadFactor: number
  readonly ioBufferBytes: number
  readonly ioBytesPerSecondMax: number
}
