/**
 * The offset index and the time index of one segment, in memory and in their files. The active segment's indexes are
 * written when it is sealed, truncated or checkpointed. Those of older segments are loaded on demand.
 */
import type { FileSystem, Logger } from '@kavka/kernel'
import type { SegmentSuffix } from '../../files/log-directory-names.ts'
import type { OpenFiles } from '../../files/open-files.ts'
import { updateFile, readEndIfExists, readIfReadable, UNKNOWN } from '../index/index-files.ts'
import type { IndexMemory } from '../index/index-memory.ts'
import { OffsetIndex } from '../index/offset-index.ts'
import {
  emptyIndexes,
  endNamedBy,
  indexesProblem,
  largestByEnds,
  rebuildIndexes,
  validIndexPrefixes,
} from './segment-indexes.ts'
import type { SegmentIndexes, SegmentTimestamp } from './segment-indexes.ts'
import { TimeIndex } from '../index/time-index.ts'

const NO_ENTRIES = Buffer.alloc(0)

interface IndexStorePorts {
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly logger: Logger
  readonly indexMemory: IndexMemory
}

interface IndexedSegment {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly logPath: string
  path(suffix: SegmentSuffix): string
}

export class IndexStore {
  readonly #segment: IndexedSegment
  readonly #indexIntervalBytes: number
  readonly #ports: IndexStorePorts
  #indexes: SegmentIndexes | null = null
  /** The length of the index file prefixes that match the in-memory indexes. */
  #heldOffsetBytes = UNKNOWN
  #heldTimeBytes = UNKNOWN
  /** True if the index files contain stale entries and must be truncated. */
  #mustCut = false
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
  #hasFoundUnreadable = false

  constructor(segment: IndexedSegment, indexIntervalBytes: number, ports: IndexStorePorts) {
    this.#segment = segment
    this.#indexIntervalBytes = indexIntervalBytes
    this.#ports = ports
  }

  get indexes(): SegmentIndexes {
    const indexes = (this.#indexes ??= this.#loadIndexes())
    if (this.#isSealed) this.#ports.indexMemory.use(this, indexes.offsets.sizeBytes + indexes.times.sizeBytes)
    return indexes
  }

  get isLoaded(): boolean {
    return this.#indexes !== null
  }

  get isSealed(): boolean {
    return this.#isSealed
  }

  /** Whether the indexes in memory replace invalid files. */
  get isRebuilt(): boolean {
    return this.#indexes !== null && Math.min(this.#heldOffsetBytes, this.#heldTimeBytes) === UNKNOWN
  }

  /** The offset after the last record that the loaded files reference, or 0. */
  get namedEnd(): number {
    return this.#namedEnd
  }

  /** Whether a rebuild could not read a part of the segment. */
  get hasFoundUnreadable(): boolean {
    return this.#hasFoundUnreadable
  }

  /** Starts the indexes of a new segment. */
  create(): void {
    this.#indexes = emptyIndexes(this.#segment.baseOffset)
    this.#isSealed = false
  }

  clear(): void {
    if (this.#indexes === null) {
      this.#indexes = emptyIndexes(this.#segment.baseOffset)
      this.#mustCut = true
    }
    this.keepEntries(0)
  }

  rebuild(problem: string): void {
    this.#indexes = this.#rebuildIndexes(problem)
  }

  /** Adds the final time index entry. */
  seal({ timestampMs, offset }: SegmentTimestamp): void {
    const { times } = this.indexes
    const before = times.count
    times.maybeAppend(timestampMs, offset)
    this.#isSealed = true
    const inFile = this.#sealInFile
    const isThere = times.count > before && inFile?.timestampMs === timestampMs && inFile.offset === offset
    if (isThere && !this.#isFoundAfterCrash) this.#heldTimeBytes = times.sizeBytes
    if (!isThere && inFile !== null) this.#mustCut = true
  }

  /** Returns the written paths, which the caller must sync. */
  write(): string[] {
    const written: string[] = []
    if (this.#indexes !== null) {
      const { offsets, times } = this.#indexes
      this.#heldOffsetBytes = this.#updateFiles('.index', offsets.content, this.#heldOffsetBytes, written)
      if (this.#mustCut || this.#heldTimeBytes !== times.sizeBytes) this.#sealInFile = null
      this.#heldTimeBytes = this.#updateFiles('.timeindex', times.content, this.#heldTimeBytes, written)
      this.#mustCut = false
    }
    return written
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
  loadValidPrefixes(): SegmentIndexes {
    const { fs } = this.#ports
    this.#isFoundAfterCrash = true
    const offsetBytes = readIfReadable(fs, this.#segment.path('.index'))
    const timeBytes = readIfReadable(fs, this.#segment.path('.timeindex'))
    // Entries are added to both indexes together, so one file is useless without the other.
    const isWhole = offsetBytes !== null && timeBytes !== null
    this.#indexes = isWhole
      ? validIndexPrefixes(this.#segment.baseOffset, offsetBytes, timeBytes)
      : emptyIndexes(this.#segment.baseOffset)
    const { offsets, times } = this.#indexes
    this.#heldOffsetBytes = offsetBytes === null ? UNKNOWN : offsets.sizeBytes
    this.#heldTimeBytes = timeBytes === null ? UNKNOWN : times.sizeBytes
    this.#mustCut = offsets.sizeBytes !== offsetBytes?.length || times.sizeBytes !== timeBytes?.length
    return this.#indexes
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

  /** Reads only the ends of the files. Returns null if they do not show the largest timestamp. */
  readLargest(): SegmentTimestamp | null {
    const { fs } = this.#ports
    const offsetsEnd = readIfReadable(fs, this.#segment.path('.index'), readEndIfExists)
    const timesEnd = readIfReadable(fs, this.#segment.path('.timeindex'), readEndIfExists)
    return largestByEnds(this.#segment.baseOffset, offsetsEnd, timesEnd, this.#segment.sizeBytes)
  }

  keepEntries(count: number): void {
    const { offsets } = this.indexes
    this.#mustCut ||= offsets.count > count
    offsets.truncateToCount(count)
    this.#heldOffsetBytes = Math.min(this.#heldOffsetBytes, offsets.sizeBytes)
    this.dropTimesBehindOffsets()
  }

  /**
   * Drops time index entries that are beyond the last offset index entry. Unless offset index entries were dropped, the
   * only such entry is the one that was added when the segment was sealed.
   */
  dropTimesBehindOffsets(): void {
    const { offsets, times } = this.indexes
    this.#ports.indexMemory.forget(this)
    this.#namedEnd = 0
    const last = times.last
    const countBefore = times.count
    times.truncateToOffset((offsets.last?.offset ?? this.#segment.baseOffset - 1) + 1)
    if (this.#sealInFile !== null) this.#mustCut = true
    const isInFile = this.#heldTimeBytes === countBefore * times.entryBytes && !this.#mustCut
    this.#sealInFile = isInFile && times.count === countBefore - 1 ? last : null
    this.#mustCut ||= this.#sealInFile === null && times.count < countBefore
    this.#heldTimeBytes = Math.min(this.#heldTimeBytes, times.sizeBytes)
    this.#isSealed = false
  }

  #loadIndexes(): SegmentIndexes {
    const { fs } = this.#ports
    const offsetBytes = readIfReadable(fs, this.#segment.path('.index'))
    const timeBytes = readIfReadable(fs, this.#segment.path('.timeindex'))
    const problem = indexesProblem(offsetBytes, timeBytes, this.#segment.sizeBytes)
    if (offsetBytes !== null && timeBytes !== null && problem === null) {
      this.#heldOffsetBytes = offsetBytes.length
      this.#heldTimeBytes = timeBytes.length
      const indexes = {
        offsets: new OffsetIndex(this.#segment.baseOffset, offsetBytes),
        times: new TimeIndex(this.#segment.baseOffset, timeBytes),
      }
      this.#namedEnd = endNamedBy(indexes)
      return indexes
    }
    this.#namedEnd = endNamedBy(
      validIndexPrefixes(this.#segment.baseOffset, offsetBytes ?? NO_ENTRIES, timeBytes ?? NO_ENTRIES),
    )
    return this.#rebuildIndexes(problem)
  }

  #rebuildIndexes(problem: string | null): SegmentIndexes {
    const { logger } = this.#ports
    if (this.#segment.sizeBytes > 0)
      logger.warn({ path: this.#segment.path('.index'), problem }, 'Rebuilding the index of a segment')
    this.#heldOffsetBytes = UNKNOWN
    this.#heldTimeBytes = UNKNOWN
    if (this.#segment.sizeBytes === 0) return emptyIndexes(this.#segment.baseOffset)
    const file = this.#ports.files.file(this.#segment.logPath)
    const indexes = rebuildIndexes(file, this.#segment, this.#indexIntervalBytes)
    this.#hasFoundUnreadable ||= file.unreadablePosition !== null
    return indexes
  }

  #updateFiles(suffix: SegmentSuffix, content: Buffer, heldBytes: number, written: string[]): number {
    if (heldBytes === content.length && !this.#mustCut) return heldBytes
    updateFile(this.#ports.fs, this.#segment.path(suffix), content, heldBytes)
    written.push(this.#segment.path(suffix))
    return content.length
  }
}
