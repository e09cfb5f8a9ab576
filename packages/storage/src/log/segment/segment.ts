/**
 * One segment of a partition log: its size, its timestamps and the rules by which appends are indexed. `IndexStore`
 * keeps the indexes and their files in step.
 */
import type { Clock, FileSystem, Logger } from '@kavka/kernel'
import type { SegmentSuffix } from '../../files/log-directory-names.ts'
import type { OpenFiles } from '../../files/open-files.ts'
import { AbortedTransactions } from '../index/aborted-transactions.ts'
import type { BatchView } from '../batches/batch-view.ts'
import type { IndexMemory } from '../index/index-memory.ts'
import { NO_TIMESTAMP } from './segment-indexes.ts'
import type { SegmentIndexes, SegmentTimestamp } from './segment-indexes.ts'
import { contradicts, firstTimestampIn, lastTimestampIn } from './batch-timestamps.ts'
import { IndexStore } from './index-store.ts'
import { SegmentFiles } from './segment-files.ts'
import type { SegmentFileNames, SegmentState } from './segment-files.ts'
import type { AbortedTransactionEntry } from '../index/transaction-index.ts'

export interface SegmentPorts {
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly logger: Logger
  readonly clock: Clock
  readonly indexMemory: IndexMemory
}

export interface SegmentOptions extends SegmentFileNames {
  readonly sizeBytes: number
  /** `index.interval.bytes`, used to rebuild an index. */
  readonly indexIntervalBytes: number
}

export class Segment {
  readonly baseOffset: number
  readonly createdMs: number
  readonly #ports: SegmentPorts
  readonly #files: SegmentFiles
  /** Staged bytes included. */
  #sizeBytes: number
  readonly #store: IndexStore
  readonly #aborted: AbortedTransactions
  #largest: SegmentTimestamp | null = null
  /** The largest timestamp as read from the ends of the index files, until the full indexes are loaded. */
  #largestByEnds: SegmentTimestamp | null = null
  /** Largest timestamp of the first batch; undefined until looked up, null in an empty segment. */
  #firstTimestampMs: number | null | undefined
  /** When the first batch was appended. For a segment from before a restart, when it was loaded. */
  #firstAppendMs: number
  #endsWithoutTimestamp = false
  #bytesSinceIndexEntry = 0
  #corruptEnd = 0

  constructor(options: SegmentOptions, ports: SegmentPorts) {
    this.baseOffset = options.baseOffset
    this.createdMs = this.#firstAppendMs = ports.clock.wallMs()
    this.#sizeBytes = options.sizeBytes
    this.#ports = ports
    this.#files = new SegmentFiles(options, ports)
    this.#store = new IndexStore(this, options.indexIntervalBytes, ports)
    this.#aborted = new AbortedTransactions(options, { fs: ports.fs, files: this.#files })
  }

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  get logPath(): string {
    return this.#files.logPath
  }

  path(suffix: SegmentSuffix): string {
    return this.#files.path(suffix)
  }

  get indexes(): SegmentIndexes {
    return this.#store.indexes
  }

  /**
   * The offset after the last record that the indexes of a sealed segment reference, or 0. Invalid index files and the
   * corrupt ranges that recovery found also count. If the batches end earlier, the disk has lost synced data.
   */
  get namedEnd(): number {
    // This loads the index files if they point beyond the end of the segment, and otherwise reads only their ends.
    const { offset } = this.largestTimestamp
    return Math.max(offset + 1, this.#store.namedEnd, this.#corruptEnd)
  }

  /**
   * The aborted transactions whose marker is in this segment. Null if the index is corrupt; `restoreAborted` repairs
   * it.
   */
  get aborted(): readonly AbortedTransactionEntry[] | null {
    return this.#aborted.entries
  }

  /**
   * Reads only the ends of the index files if possible, because this is called for thousands of segments after startup.
   */
  get largestTimestamp(): SegmentTimestamp {
    if (this.#largest !== null || this.#store.isLoaded) return this.#largestByIndexes()
    this.#largestByEnds ??= this.#store.readLargest()
    return this.#largestByEnds ?? this.#largestByIndexes()
  }

  /**
   * The time that determines the segment's age: the largest timestamp, or else the file's modification time, as in
   * Kafka.
   */
  get lastActivityMs(): number {
    const { timestampMs } = this.largestTimestamp
    if (timestampMs >= 0 && !this.#hasUndatedEnd) return timestampMs
    return Math.max(timestampMs, this.#ports.fs.modifiedMs(this.logPath))
  }

  /**
   * Records without timestamps can be much newer than the largest timestamp before them. Returns false if it finds such
   * records at the end for the first time. `lastActivityMs` then includes the modification time.
   */
  verifyLastTimestamp(): boolean {
    if (this.#hasUndatedEnd || this.#sizeBytes === 0) return true
    const range = { start: this.indexes.offsets.positionFor(Number.MAX_SAFE_INTEGER), end: this.#sizeBytes }
    this.#endsWithoutTimestamp = (lastTimestampIn(this.#ports.files.file(this.logPath), range) ?? 0) < 0
    return !this.#endsWithoutTimestamp
  }

  get firstTimestampMs(): number | null {
    if (this.#firstTimestampMs === undefined)
      this.#firstTimestampMs =
        this.#sizeBytes === 0
          ? null
          : firstTimestampIn(this.#ports.files.file(this.logPath), { start: 0, end: this.#sizeBytes })
    return this.#firstTimestampMs
  }

  /** The time from which the first batch ages. A missing or future timestamp must not postpone a deadline. */
  get firstActivityMs(): number {
    const timestampMs = this.firstTimestampMs ?? -1
    return timestampMs > 0 ? Math.min(timestampMs, this.#firstAppendMs) : this.#firstAppendMs
  }

  /**
   * Compares the largest timestamp of a sealed segment with its batch, because the time index has no checksum. On a
   * mismatch, it rebuilds the indexes and returns false.
   */
  verifyLargestTimestamp(): boolean {
    const { timestampMs, offset } = this.largestTimestamp
    if (offset < 0) return true
    const file = this.#ports.files.file(this.logPath)
    const range = { start: this.indexes.offsets.positionFor(offset), end: this.#sizeBytes }
    if (!contradicts(file, range, { timestampMs, offset })) return true
    this.#store.rebuild('its largest timestamp does not match the batch')
    this.#largest = null
    return this.largestTimestamp.timestampMs === timestampMs
  }

  /** Creates the files of a new, empty segment and overwrites leftover indexes. Its log file must not exist. */
  create(): void {
    this.#ports.files.create(this.logPath)
    this.#store.create()
    this.#aborted.clear()
    this.writeIndexes()
  }

  isIndexFull(indexBytesMax: number): boolean {
    const { offsets, times } = this.indexes
    // The last slot of the time index is reserved for the entry that is added when the segment is sealed.
    return offsets.sizeBytes + 8 > indexBytesMax || times.sizeBytes + 24 > indexBytesMax
  }

  /** Accounts for a batch appended at the end, and updates the sparse indexes by Kafka's rules. */
  note(batch: BatchView, sizeBytes: number, indexIntervalBytes: number): void {
    const lastOffset = batch.lastOffset
    const maxTimestampMs = batch.recordsMaxTimestampMs
    if (this.#store.isSealed) this.#unseal()
    if (this.#sizeBytes === 0) {
      this.#firstTimestampMs = batch.maxTimestampMs
      this.#firstAppendMs = this.#ports.clock.wallMs()
    }
    if (maxTimestampMs > this.largestTimestamp.timestampMs)
      this.#largest = { timestampMs: maxTimestampMs, offset: lastOffset }
    if (this.#bytesSinceIndexEntry > indexIntervalBytes) {
      const { offsets, times } = this.indexes
      offsets.append(lastOffset, this.#sizeBytes)
      times.maybeAppend(this.largestTimestamp.timestampMs, this.largestTimestamp.offset)
      this.#bytesSinceIndexEntry = 0
    }
    this.#sizeBytes += sizeBytes
    this.#bytesSinceIndexEntry += sizeBytes
  }

  /** Accounts for corrupt bytes up to `endPosition`. If the next batch is indexed, reads can start there. */
  noteCorrupt(endPosition: number, endOffset: number, indexesNext: boolean): void {
    if (this.#store.isSealed) this.#unseal()
    this.#bytesSinceIndexEntry = indexesNext ? Infinity : 0
    this.#sizeBytes = endPosition
    this.#corruptEnd = endOffset
  }

  noteAborted(entry: AbortedTransactionEntry): void {
    this.#aborted.add(entry)
  }

  restoreAborted(entries: readonly AbortedTransactionEntry[]): void {
    this.#aborted.restore(entries)
  }

  /** After a crash, keeps the synced entries below `offset`. Replay finds the rest. */
  keepAbortedBelow(offset: number): void {
    this.#aborted.keepBelow(offset)
  }

  /** Forgets aborted transactions whose marker lies at or above `offset`. */
  dropAbortedFrom(offset: number): void {
    this.#aborted.dropFrom(offset)
  }

  /**
   * Adds the final time index entry and writes the indexes without syncing. Returns the written paths. Called on a roll
   * or close.
   */
  seal(): string[] {
    this.#store.seal(this.#largestByIndexes())
    return this.writeIndexes()
  }

  /** Writes the in-memory indexes. Returns the written paths, which the caller must sync. */
  writeIndexes(): string[] {
    return [...this.#store.write(), ...this.#aborted.write()]
  }

  /**
   * Writes indexes that were rebuilt because their files were invalid. Otherwise recovery would trust a prefix of those
   * files.
   */
  writeRebuiltIndexes(): void {
    if (this.#store.isRebuilt) this.writeIndexes()
  }

  removeEmptyAborted(): void {
    this.#aborted.removeIfEmpty()
  }

  /** Index files that exist. */
  indexPaths(): string[] {
    return this.#files.indexPaths()
  }

  /** See `IndexStore.loadValidPrefixes`. */
  loadValidIndexPrefixes(): SegmentIndexes {
    return this.#store.loadValidPrefixes()
  }

  /** Resets the segment state. The caller then calls `note` for every batch. */
  clear(): void {
    this.#store.clear()
    this.#corruptEnd = 0
    this.#sizeBytes = 0
    this.#bytesSinceIndexEntry = 0
    this.#largest = NO_TIMESTAMP
    this.#firstTimestampMs = null
  }

  /** Resets the state to just after the batch of offset index entry `index`. The caller calls `note` for the rest. */
  resumeBehindEntry(index: number, batch: BatchView): void {
    const { offsets, times } = this.indexes
    const { position } = offsets.entry(index)
    this.#store.keepEntries(index + 1)
    this.#corruptEnd = 0
    this.#largest = times.last ?? NO_TIMESTAMP
    if (batch.recordsMaxTimestampMs > this.#largest.timestampMs) {
      this.#largest = { timestampMs: batch.recordsMaxTimestampMs, offset: batch.lastOffset }
    }
    times.maybeAppend(this.#largest.timestampMs, this.#largest.offset)
    this.#sizeBytes = position + batch.sizeBytes
    this.#bytesSinceIndexEntry = batch.sizeBytes
  }

  /** See `IndexStore.dropSealFrom`. */
  dropSealFrom(offset: number): void {
    this.#store.dropSealFrom(offset)
  }

  /** See `SegmentFiles.relocate`. */
  relocate(directory: string): void {
    this.#files.relocate(directory)
  }

  /** Renames its files. */
  moveTo(state: SegmentState): void {
    this.#files.moveTo(state)
  }

  /** Call this when the segment is deleted. */
  releaseIndexMemory(): void {
    this.#ports.indexMemory.forget(this.#store)
  }

  /** Retention must not judge unreadable records, or records without timestamps, by the timestamps before them. */
  get #hasUndatedEnd(): boolean {
    return this.#endsWithoutTimestamp || this.#store.hasFoundUnreadable
  }

  #largestByIndexes(): SegmentTimestamp {
    this.#largest ??= this.indexes.times.last ?? NO_TIMESTAMP
    return this.#largest
  }

  /** Removes the final time index entry, which sealing added, when the segment becomes active again. */
  #unseal(): void {
    const largest = this.#largestByIndexes()
    this.#store.dropTimesBehindOffsets()
    this.#largest = largest
  }
}
