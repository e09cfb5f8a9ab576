/**
 * The offsets of one log that are stored outside its directory: in the checkpoint files of its log directory, in the
 * trash manifest, or in the checkpoint of a move.
 */
export interface LogCheckpoints {
  /** `recovery-point-offset-checkpoint`: all data below this offset is durable. */
  readonly recoveryPoint: number
  /** `log-start-offset-checkpoint` */
  readonly logStartOffset: number
  /** `replication-offset-checkpoint`: the replica knew that the records below this offset were committed. */
  readonly highWatermark: number
  /** `cleaner-offset-checkpoint`: the log is compacted below this offset. Null if unknown. */
  readonly cleanedEndOffset: number | null
  /** `replaced-offset-checkpoint`: compaction removed records only in favor of newer ones below this offset. */
  readonly replacedEndOffset: number
  /** `inherited-offset-checkpoint`: the same for compaction elsewhere. The files of version 0.3.0 lack it. */
  readonly inheritedEndOffset?: number
  /** `cleaned-by-all-offset-checkpoint`: all replicas are compacted below this offset. */
  readonly cleanedByAllOffset: number
}

/** The values of a log that has no entry in any checkpoint file. */
export const NO_CHECKPOINTS: LogCheckpoints = {
  recoveryPoint: 0,
  logStartOffset: 0,
  highWatermark: 0,
  cleanedEndOffset: null,
  replacedEndOffset: 0,
  cleanedByAllOffset: 0,
}
