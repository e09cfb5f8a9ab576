/**
 * One segment of a partition log: its log file and indexes. The active segment's indexes are kept in memory and written
 * when it is sealed, truncated or checkpointed. Those of older segments are loaded on demand.
 */
import type { Clock, FileSystem, Logger } from '@kavka/kernel'
import type { SegmentSuffix } from '../../files/log-directory-names.ts'
import type { OpenFiles } from '../../files/open-files.ts'
import { AbortedTransactions } from '../index/aborted-transactions.ts'
import type { BatchView } from '../batches/batch-view.ts'
import { updateFile, readEndIfExists, readIfReadable, UNKNOWN } from '../index/index-files.ts'
import type { IndexMemory } from '../index/index-memory.ts'
import { OffsetIndex } from '../index/offset-index.ts'
import {
  emptyIndexes,
  endNamedBy,
  indexesProblem,
  largestByEnds,
  NO_TIMESTAMP,
  rebuildIndexes,
  validIndexPrefixes,
} from './segment-indexes.ts'
import type { SegmentIndexes, SegmentTimestamp } from './segment-indexes.ts'
import { contradicts, firstTimestampIn, lastTimestampIn } from './batch-timestamps.ts'
import { SegmentFiles } from './segment-files.ts'
import type { SegmentFileNames, SegmentState } from './segment-files.ts'
import { TimeIndex } from '../index/time-index.ts'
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

const NO_ENTRIES = Buffer.alloc(0)

export class Segment {
  readonly baseOffset: number
  readonly createdMs: number
  readonly #ports: SegmentPorts
  readonly #files: SegmentFiles
  readonly #indexIntervalBytes: number
  /** Staged bytes included. */
  #sizeBytes: number
  #indexes: SegmentIndexes | null = null
  /** The length of the index file prefixes that match the in-memory indexes. */
  #heldOffsetBytes = UNKNOWN
  #heldTimeBytes = UNKNOWN
  /** True if the index files contain stale entries and must be truncated. */
  #mustCut = false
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
  /** True if the in-memory time index ends with the extra entry that sealing adds. */
  #isSealed = true
  /**
   * The final time index entry that was added when the segment was sealed. Set if the segment became active again and
   * the entry is still in the file.
   */
  #sealInFile: SegmentTimestamp | null = null
  /**
   * After a crash, the page cache can hold data that was never written to disk (`write-again.ts`). The final time index
   * entry of a sealed segment is therefore rewritten even if it exists.
   */
  #isFoundAfterCrash = false
  #namedEnd = 0
  #corruptEnd = 0

  constructor(options: SegmentOptions, ports: SegmentPorts) {
    this.baseOffset = options.baseOffset
    this.createdMs = this.#firstAppendMs = ports.clock.wallMs()
    this.#sizeBytes = options.sizeBytes
    this.#ports = ports
    this.#indexIntervalBytes = options.indexIntervalBytes
    this.#files = new SegmentFiles(options, ports)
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
    const indexes = (this.#indexes ??= this.#loadIndexes())
    if (this.#isSealed) this.#ports.indexMemory.use(this, indexes.offsets.sizeBytes + indexes.times.sizeBytes)
    return indexes
  }

  /**
   * The offset after the last record that the indexes of a sealed segment reference, or 0. Invalid index files and the
   * corrupt ranges that recovery found also count. If the batches end earlier, the disk has lost synced data.
   */
  get namedEnd(): number {
    // This loads the index files if they point beyond the end of the segment, and otherwise reads only their ends.
    const { offset } = this.largestTimestamp
    return Math.max(offset + 1, this.#namedEnd, this.#corruptEnd)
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
    if (this.#largest !== null || this.#indexes !== null) return this.#largestByIndexes()
    this.#largestByEnds ??= this.#readLargest()
    return this.#largestByEnds ?? this.#largestByIndexes()
  }

  /**
   * The time that determines the segment's age: the largest timestamp, or else the file's modification time, as in
   * Kafka.
   */
  get lastActivityMs(): number {
    const { timestampMs } = this.largestTimestamp
    if (timestampMs >= 0 && !this.#endsWithoutTimestamp) return timestampMs
    return Math.max(timestampMs, this.#ports.fs.modifiedMs(this.logPath))
  }

  /**
   * Records without timestamps can be much newer than the largest timestamp before them. Returns false if it finds such
   * records at the end for the first time. `lastActivityMs` then includes the modification time.
   */
  verifyLastTimestamp(): boolean {
    if (this.#endsWithoutTimestamp || this.#sizeBytes === 0) return true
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
    this.#indexes = this.#rebuildIndexes('its largest timestamp does not match the batch')
    this.#largest = null
    return this.largestTimestamp.timestampMs === timestampMs
  }

  /** Creates the files of a new, empty segment and overwrites leftover indexes. Its log file must not exist. */
  create(): void {
    this.#ports.files.create(this.logPath)
    this.#indexes = emptyIndexes(this.baseOffset)
    this.#aborted.clear()
    this.#isSealed = false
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
    if (this.#isSealed) this.#unseal()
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
    if (this.#isSealed) this.#unseal()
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
    const { timestampMs, offset } = this.#largestByIndexes()
    const { times } = this.indexes
    const before = times.count
    times.maybeAppend(timestampMs, offset)
    this.#isSealed = true
    const inFile = this.#sealInFile
    const isThere = times.count > before && inFile?.timestampMs === timestampMs && inFile.offset === offset
    if (isThere && !this.#isFoundAfterCrash) this.#heldTimeBytes = times.sizeBytes
    if (!isThere && inFile !== null) this.#mustCut = true
    return this.writeIndexes()
  }

  /** Writes the in-memory indexes. Returns the written paths, which the caller must sync. */
  writeIndexes(): string[] {
    const written: string[] = []
    if (this.#indexes !== null) {
      const { offsets, times } = this.#indexes
      this.#heldOffsetBytes = this.#updateFiles('.index', offsets.content, this.#heldOffsetBytes, written)
      if (this.#mustCut || this.#heldTimeBytes !== times.sizeBytes) this.#sealInFile = null
      this.#heldTimeBytes = this.#updateFiles('.timeindex', times.content, this.#heldTimeBytes, written)
      this.#mustCut = false
    }
    return [...written, ...this.#aborted.write()]
  }

  /**
   * Writes indexes that were rebuilt because their files were invalid. Otherwise recovery would trust a prefix of those
   * files.
   */
  writeRebuiltIndexes(): void {
    if (this.#indexes !== null && Math.min(this.#heldOffsetBytes, this.#heldTimeBytes) === UNKNOWN) this.writeIndexes()
  }

  removeEmptyAborted(): void {
    this.#aborted.removeIfEmpty()
  }

  /** Index files that exist. */
  indexPaths(): string[] {
    return this.#files.indexPaths()
  }

  /** Frees the in-memory indexes. Returns false if their files are not up to date. */
  evictIndexes(): boolean {
    if (this.#indexes === null || !this.#isSealed) return false
    const { offsets, times } = this.#indexes
    if (this.#mustCut || this.#heldOffsetBytes !== offsets.sizeBytes || this.#heldTimeBytes !== times.sizeBytes)
      return false
    this.#indexes = null
    return true
  }

  /** After a crash, loads the ascending prefix of each index. */
  loadValidIndexPrefixes(): SegmentIndexes {
    const { fs } = this.#ports
    this.#isFoundAfterCrash = true
    const offsetBytes = readIfReadable(fs, this.path('.index'))
    const timeBytes = readIfReadable(fs, this.path('.timeindex'))
    // Entries are added to both indexes together, so one file is useless without the other.
    const isWhole = offsetBytes !== null && timeBytes !== null
    this.#indexes = isWhole
      ? validIndexPrefixes(this.baseOffset, offsetBytes, timeBytes)
      : emptyIndexes(this.baseOffset)
    const { offsets, times } = this.#indexes
    this.#heldOffsetBytes = offsetBytes === null ? UNKNOWN : offsets.sizeBytes
    this.#heldTimeBytes = timeBytes === null ? UNKNOWN : times.sizeBytes
    this.#mustCut = offsets.sizeBytes !== offsetBytes?.length || times.sizeBytes !== timeBytes?.length
    return this.#indexes
  }

  /** Resets the segment state. The caller then calls `note` for every batch. */
  clear(): void {
    if (this.#indexes === null) {
      this.#indexes = emptyIndexes(this.baseOffset)
      this.#mustCut = true
    }
    this.#keepEntries(0)
    this.#sizeBytes = 0
    this.#bytesSinceIndexEntry = 0
    this.#largest = NO_TIMESTAMP
    this.#firstTimestampMs = null
  }

  /** Resets the state to just after the batch of offset index entry `index`. The caller calls `note` for the rest. */
  resumeBehindEntry(index: number, batch: BatchView): void {
    const { offsets, times } = this.indexes
    const { position } = offsets.entry(index)
    this.#keepEntries(index + 1)
    this.#largest = times.last ?? NO_TIMESTAMP
    if (batch.recordsMaxTimestampMs > this.#largest.timestampMs) {
      this.#largest = { timestampMs: batch.recordsMaxTimestampMs, offset: batch.lastOffset }
    }
    times.maybeAppend(this.#largest.timestampMs, this.#largest.offset)
    this.#sizeBytes = position + batch.sizeBytes
    this.#bytesSinceIndexEntry = batch.sizeBytes
  }

  /**
   * Discards the final time index entry, which sealing added to the file, if it is at or above `offset`. Such an entry
   * refers to a truncated record, possibly restored by a power failure. A later startup must not trust the entry.
   */
  dropSealFrom(offset: number): void {
    if (this.#sealInFile === null || this.#sealInFile.offset < offset) return
    this.#sealInFile = null
    this.#mustCut = true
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
    this.#ports.indexMemory.forget(this)
  }

  #largestByIndexes(): SegmentTimestamp {
    this.#largest ??= this.indexes.times.last ?? NO_TIMESTAMP
    return this.#largest
  }

  #readLargest(): SegmentTimestamp | null {
    const { fs } = this.#ports
    const offsetsEnd = readIfReadable(fs, this.path('.index'), readEndIfExists)
    const timesEnd = readIfReadable(fs, this.path('.timeindex'), readEndIfExists)
    return largestByEnds(this.baseOffset, offsetsEnd, timesEnd, this.#sizeBytes)
  }

  #keepEntries(count: number): void {
    const { offsets } = this.indexes
    this.#corruptEnd = 0
    this.#mustCut ||= offsets.count > count
    offsets.truncateToCount(count)
    this.#heldOffsetBytes = Math.min(this.#heldOffsetBytes, offsets.sizeBytes)
    this.#dropTimesBehindOffsets()
  }

  /** Removes the final time index entry, which sealing added, when the segment becomes active again. */
  #unseal(): void {
    const largest = this.#largestByIndexes()
    this.#dropTimesBehindOffsets()
    this.#largest = largest
  }

  /**
   * Drops time index entries that are beyond the last offset index entry. Unless offset index entries were dropped, the
   * only such entry is the one that was added when the segment was sealed.
   */
  #dropTimesBehindOffsets(): void {
    const { offsets, times } = this.indexes
    this.#ports.indexMemory.forget(this)
    this.#namedEnd = 0
    const last = times.last
    const countBefore = times.count
    times.truncateToOffset((offsets.last?.offset ?? this.baseOffset - 1) + 1)
    if (this.#sealInFile !== null) this.#mustCut = true
    const isInFile = this.#heldTimeBytes === countBefore * times.entryBytes && !this.#mustCut
    this.#sealInFile = isInFile && times.count === countBefore - 1 ? last : null
    this.#mustCut ||= this.#sealInFile === null && times.count < countBefore
    this.#heldTimeBytes = Math.min(this.#heldTimeBytes, times.sizeBytes)
    this.#isSealed = false
  }

  #loadIndexes(): SegmentIndexes {
    const { fs } = this.#ports
    const offsetBytes = readIfReadable(fs, this.path('.index'))
    const timeBytes = readIfReadable(fs, this.path('.timeindex'))
    const problem = indexesProblem(offsetBytes, timeBytes, this.#sizeBytes)
    if (offsetBytes !== null && timeBytes !== null && problem === null) {
      this.#heldOffsetBytes = offsetBytes.length
      this.#heldTimeBytes = timeBytes.length
      const indexes = {
        offsets: new OffsetIndex(this.baseOffset, offsetBytes),
        times: new TimeIndex(this.baseOffset, timeBytes),
      }
      this.#namedEnd = endNamedBy(indexes)
      return indexes
    }
    this.#namedEnd = endNamedBy(validIndexPrefixes(this.baseOffset, offsetBytes ?? NO_ENTRIES, timeBytes ?? NO_ENTRIES))
    return this.#rebuildIndexes(problem)
  }

  #rebuildIndexes(problem: string | null): SegmentIndexes {
    const { logger } = this.#ports
    if (this.#sizeBytes > 0) logger.warn({ path: this.path('.index'), problem }, 'Rebuilding the index of a segment')
    this.#heldOffsetBytes = UNKNOWN
    this.#heldTimeBytes = UNKNOWN
    if (this.#sizeBytes === 0) return emptyIndexes(this.baseOffset)
    const file = this.#ports.files.file(this.logPath)
    const indexes = rebuildIndexes(file, this, this.#indexIntervalBytes)
    // Retention must not judge unreadable records by the timestamps before them.
    this.#endsWithoutTimestamp ||= file.unreadablePosition !== null
    return indexes
  }

  #updateFiles(suffix: SegmentSuffix, content: Buffer, heldBytes: number, written: string[]): number {
    if (heldBytes === content.length && !this.#mustCut) return heldBytes
    updateFile(this.#ports.fs, this.path(suffix), content, heldBytes)
    written.push(this.path(suffix))
    return content.length
  }
}
