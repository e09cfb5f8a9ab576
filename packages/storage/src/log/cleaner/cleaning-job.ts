/** The input and output of a compaction pass. They are plain values, so they can be sent between threads. */
import type { AbortedTransactionEntry } from '../index/transaction-index.ts'
import type { LiveProducer } from './core/batch-filter.ts'
import type { RecalledProducer } from './core/earlier-batches.ts'
import type { DigestSecret } from './core/key-digest.ts'
import type { TombstoneExpiry } from './core/tombstone-expiry.ts'

export interface JobSegment {
  readonly baseOffset: number
  /** Base of the next segment. */
  readonly endOffset: number
  /** The batches must reach this offset. Otherwise the pass would turn a lost end into a compaction gap. */
  readonly expectedEndOffset: number
  readonly sizeBytes: number
}

/** One pass over one log. */
export interface CleaningJob {
  /** The log directory and its identity. A thread needs them for its own `BoundFileSystem`. */
  readonly boundTo?: { readonly path: string; readonly identity: string | null }
  readonly directory: string
  /** The sealed segments that start before `endOffset`. */
  readonly segments: readonly JobSegment[]
  /** The first offset that has not been compacted. */
  readonly firstDirtyOffset: number
  /** Equals `firstDirtyOffset` in a pass that only removes expired tombstones. */
  readonly endOffset: number
  readonly aborted: readonly AbortedTransactionEntry[]
  readonly producers: ReadonlyMap<number, LiveProducer>
  readonly nowMs: number
  /** The time that delete horizons are compared with. Defaults to `nowMs`. */
  readonly expiryTimeMs?: number | undefined
  readonly deleteRetentionMs: number
  /**
   * Tombstones and markers at or above this offset are kept even after their delete horizon, because a replica may not
   * have them yet.
   */
  readonly removableEndOffset: number
  readonly segmentBytes: number
  readonly segmentIndexBytes: number
  readonly indexIntervalBytes: number
  readonly memory: CleaningMemory
  readonly secret: DigestSecret
}

export interface CleaningMemory {
  /** The maximum size of the offset map. */
  readonly keyBytesMax: number
  readonly keyLoadFactor: number
  /** The combined size of the read and write buffers. */
  readonly ioBytes: number
}

/** A cleaned segment whose `.cleaned` files are complete and durable. */
export interface CleanedGroup {
  /** The base offsets of the segments that it replaces. The first is its own base offset. */
  readonly baseOffsets: readonly number[]
  readonly sizeBytes: number
}

export interface CleaningStatistics {
  readonly bytesRead: number
  readonly bytesWritten: number
  readonly recordsRead: number
  readonly recordsKept: number
  /** The utilization of the offset map. */
  readonly keyMemoryUse: number
}

export type CleaningOutcome =
  /** The log is compacted up to `cleanedEndOffset`. That is less than requested if the offset map filled up. */
  | {
      readonly kind: 'cleaned'
      readonly cleanedEndOffset: number
      /** See `LogCompaction`. */
      readonly heldOffset: number | null
      readonly tombstones: TombstoneExpiry
      readonly statistics: CleaningStatistics
      readonly recalled: ReadonlyMap<number, RecalledProducer>
    }
  /** A pass for tombstones found none to remove, and wrote nothing. */
  | { readonly kind: 'unchanged'; readonly tombstones: TombstoneExpiry }
  | { readonly kind: 'stopped' }
  /** A segment is corrupt. */
  | {
      readonly kind: 'corrupt'
      readonly baseOffset: number
      readonly position: number
      readonly offset: number
      readonly problem: string
      readonly unreadablePosition: number | null
    }
  /** Nothing was removed, and a retry would fail the same way. */
  | { readonly kind: 'refused'; readonly problem: string }
  /** The cleaner thread exited. */
  | { readonly kind: 'lost'; readonly problem: string }
  /** A file system operation failed. */
  | { readonly kind: 'failed'; readonly code: string; readonly message: string; readonly isReading: boolean }
