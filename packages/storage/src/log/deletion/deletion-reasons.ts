/**
 * The reasons for destroying records. A partition that is not hosted at the moment, or that the metadata does not
 * mention, has no reason here: its log becomes a stray.
 */

/** Reasons for erasing the directory of a replica. */
export type ReplicaDeletionReason =
  /** The topic was deleted without the trash, or its entry in the trash was purged or has expired. */
  | 'purge'
  /** The disk needs the space that the trash uses. */
  | 'trash-eviction'
  /** The controller has committed a reassignment that removes this replica. */
  | 'reassignment'
  /** The files are the obsolete side of a move between log directories. The other side is complete. */
  | 'disk-move'
  /** The log has never held a record. */
  | 'empty'

/** Reasons for erasing records of a log without keeping them. */
export type ErasureReason =
  /** `retention.ms` or `retention.bytes`. */
  | 'retention'
  /** The records are below the log start offset, after DeleteRecords or retention on the leader. */
  | 'log-start-offset'
  /** Compaction output replaces the segment, or the output is discarded and the segment stays. */
  | 'compaction'
  /** The next segment has a durable copy of the bytes (`segment-split.ts`). */
  | 'split'
  /** Nothing shows that the bytes were ever durable. */
  | 'torn-tail'
  /** The leader has verified that it holds the same records. */
  | 'repair'
  /** The caller has already kept the bytes with `DeletionGate.setAside`. */
  | 'set-aside'

/** Reasons for dropping records that the leader may lack. The gate first sets the committed ones aside. */
export type ConflictReason =
  /** The leader has other records, or none, at these offsets. */
  | 'divergence'
  /** The log does not fit the offset range of the leader's log. */
  | 'out-of-range'
  /** The bucket may have other records, or none, at these offsets. */
  | 'tier-divergence'
  /** The operator rewinds a linked partition. Every replica drops the records, so all of them count as committed. */
  | 'link-rewind'
  /** A compacted log is re-replicated because it may lack tombstones, markers or the latest record of a key. */
  | 'compacted-log-reset'

export type TruncationReason = ConflictReason | 'repair'

export type SetAsideReason = ConflictReason | 'corruption'
