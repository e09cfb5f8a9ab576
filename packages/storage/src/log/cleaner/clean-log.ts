/**
 * One compaction pass. It maps each key in the dirty range to its latest offset, then rewrites the segments, oldest
 * first, without superseded records. It can run on any thread and never writes the log's live files.
 */
import { isDiskError } from '@kavka/kernel'
import type { Clock, FileSystem } from '@kavka/kernel'
import { openRecords } from '@kavka/protocol'
import { BadBlockFile } from '../../files/bad-block-file.ts'
import { offsetFileName } from '../../files/log-directory-names.ts'
import type { BatchView } from '../batches/batch-view.ts'
import { transactionMarkerOf } from '../producers/transaction-markers.ts'
import { CleanedSegment } from './cleaned-segment.ts'
import type { CleanedGroup, CleaningJob, CleaningOutcome, JobSegment } from './cleaning-job.ts'
import { BatchFilter } from './core/batch-filter.ts'
import type { BatchFilterOptions } from './core/batch-filter.ts'
import { EarlierBatches } from './core/earlier-batches.ts'
import { CleanedTransactions } from './core/cleaned-transactions.ts'
import { KeyDigest } from './core/key-digest.ts'
import { OffsetMap } from './core/offset-map.ts'
import { groupSegments } from './core/segment-groups-plan.ts'
import { hasRemovableTombstones, NO_TOMBSTONES, tombstoneHorizonMs, withTombstone } from './core/tombstone-expiry.ts'
import { CorruptSegment, SegmentReader } from './segment-reader.ts'

export interface CleaningPorts {
  readonly fs: FileSystem
  readonly clock: Clock
  /**
   * Called after each chunk of I/O, and resolves when the throttle allows more. False means that the pass must stop.
   */
  readonly pace: (bytes: number) => Promise<boolean>
  /**
   * Replaces the source segments with the cleaned one. False means that the log has changed, nothing was swapped, and
   * the pass must stop.
   */
  readonly swap: (group: CleanedGroup) => Promise<boolean>
}

export async function cleanLog(job: CleaningJob, ports: CleaningPorts): Promise<CleaningOutcome> {
  const cleaning = new LogCleaning(job, ports)
  try {
    return await cleaning.run()
  } catch (error) {
    if (error instanceof CorruptSegment) {
      const { baseOffset, position, offset, message: problem } = error
      return { kind: 'corrupt', baseOffset, position, offset, problem, unreadablePosition: cleaning.unreadablePosition }
    }
    if (error instanceof UnreadableRecords) return { kind: 'refused', problem: error.message }
    if (!isDiskError(error)) throw error
    return { kind: 'failed', code: error.code!, message: error.message, isReading: cleaning.isReading }
  }
}

/** Aborts a pass. It is always caught in this file. */
class UnreadableRecords extends Error {}

class LogCleaning {
  readonly #job: CleaningJob
  readonly #ports: CleaningPorts
  readonly #reader: SegmentReader
  readonly #keyDigest: KeyDigest
  readonly #latest: OffsetMap
  #bytesRead = 0
  #bytesWritten = 0
  /**
   * True while accessing the log's own files, and false while writing the cleaned segment. Used to attribute errors.
   */
  isReading = true
  /** Of the segment that was read last. */
  unreadablePosition: number | null = null

  constructor(job: CleaningJob, ports: CleaningPorts) {
    this.#job = job
    this.#ports = ports
    this.#reader = new SegmentReader({ bytes: job.memory.ioBytes >> 1 })
    this.#keyDigest = new KeyDigest(job.secret)
    const { keyBytesMax, keyLoadFactor } = job.memory
    const startOffset = job.firstDirtyOffset
    this.#latest = new OffsetMap({
      bytesMax: keyBytesMax,
      loadFactor: keyLoadFactor,
      startOffset,
      endOffset: job.endOffset,
    })
  }

  async run(): Promise<CleaningOutcome> {
    const latest = this.#latest
    const job = this.#job
    if (job.endOffset === job.firstDirtyOffset) {
      const outcome = await this.#findTombstones()
      if (outcome !== null) return outcome
    } else if (!(await this.#findLatest())) return { kind: 'stopped' }
    const earlier = new EarlierBatches(job.producers)
    if (!(await this.#recall(earlier))) return { kind: 'stopped' }
    const filter = this.#newFilter(earlier.addedTo(job.producers))
    const cleanedEndOffset = latest.latestOffset + 1
    // No key fit in the map, so compaction could never make progress.
    if (cleanedEndOffset <= job.firstDirtyOffset && cleanedEndOffset < job.endOffset)
      return { kind: 'refused', problem: 'the keys of one batch do not fit in log.cleaner.dedupe.buffer.size' }
    const segments = job.segments.filter(({ baseOffset }) => baseOffset < cleanedEndOffset)
    for (const group of groupSegments(
      segments.map((segment) => ({ ...segment, indexBytes: this.#indexBytes(segment) })),
      job,
    )) {
      if (!(await this.#cleanGroup(group, filter))) return { kind: 'stopped' }
    }
    const { recordsRead, recordsKept, heldOffset, tombstones } = filter
    const statistics = {
      bytesRead: this.#bytesRead,
      bytesWritten: this.#bytesWritten,
      recordsRead,
      recordsKept,
      keyMemoryUse: latest.utilization,
    }
    return { kind: 'cleaned', cleanedEndOffset, heldOffset, tombstones, statistics, recalled: earlier.found }
  }

  /** Returns null as soon as it finds a removable tombstone. Only then is the log worth rewriting. */
  async #findTombstones(): Promise<CleaningOutcome | null> {
    const { segments, endOffset, nowMs, expiryTimeMs = nowMs, removableEndOffset } = this.#job
    let tombstones = NO_TOMBSTONES
    for (const segment of segments) {
      const how = await this.#read(segment, (batch) => {
        const horizonMs = batch.lastOffset < endOffset ? tombstoneHorizonMs(batch) : null
        if (horizonMs !== null) tombstones = withTombstone(tombstones, batch, horizonMs, expiryTimeMs)
        return hasRemovableTombstones(tombstones, expiryTimeMs, removableEndOffset) ? 'enough' : 'on'
      })
      if (how !== 'read') return how === 'stopped' ? { kind: 'stopped' } : null
    }
    return { kind: 'unchanged', tombstones }
  }

  /** Builds the offset map until it is full or the range ends. Returns false if the pass was stopped. */
  async #findLatest(): Promise<boolean> {
    const { segments, firstDirtyOffset, endOffset, aborted } = this.#job
    const transactions = new CleanedTransactions(aborted)
    for (const segment of segments) {
      if (segment.endOffset <= firstDirtyOffset) continue
      let isPastEnd = false
      const how = await this.#read(segment, (batch) => {
        isPastEnd = batch.baseOffset >= endOffset
        return isPastEnd ? 'enough' : this.#noteKeys(batch, transactions)
      })
      if (how === 'stopped') return false
      if (how === 'enough' && !isPastEnd) break
      // Offsets missing at the end of the segment were removed by an earlier pass.
      this.#latest.latestOffset = Math.max(this.#latest.latestOffset, Math.min(segment.endOffset, endOffset) - 1)
    }
    return true
  }

  #noteKeys(batch: BatchView, transactions: CleanedTransactions): 'on' | 'enough' {
    const { firstDirtyOffset } = this.#job
    const latest = this.#latest
    if (batch.isControl) {
      const marker = transactionMarkerOf(batch)
      if (marker !== null) transactions.end(batch, marker)
    } else if (!transactions.isAborted(batch) && batch.recordCount > 0) {
      const opened = openRecords(batch.buffer, batch.position)
      if (!opened.ok) throw new UnreadableRecords(unreadable(batch, opened.error.message))
      const cursor = opened.value
      const { baseOffset } = batch
      const { bytes } = cursor
      while (cursor.next()) {
        const offset = baseOffset + cursor.offsetDelta
        if (!cursor.hasKey || offset < firstDirtyOffset) continue
        this.#keyDigest.take(bytes, cursor.keyStart, cursor.keyEnd)
        if (!latest.put(this.#keyDigest, offset)) return 'enough'
        latest.latestOffset = offset
      }
      if (cursor.fault !== null) throw new UnreadableRecords(unreadable(batch, cursor.fault.message))
    }
    latest.latestOffset = Math.max(latest.latestOffset, batch.lastOffset)
    return 'on'
  }

  /**
   * Finds earlier batches of producers with incomplete state; reads nothing if there are none. Returns false if the
   * pass was stopped.
   */
  async #recall(earlier: EarlierBatches): Promise<boolean> {
    for (const segment of this.#job.segments.toReversed()) {
      if (!earlier.isWantedOf(segment)) continue
      const how = await this.#read(segment, (batch) => {
        earlier.visit(batch)
        return 'on'
      })
      if (how === 'stopped') return false
      earlier.passed(segment)
    }
    return true
  }

  #newFilter(producers: BatchFilterOptions['producers']): BatchFilter {
    const { aborted, firstDirtyOffset, nowMs, expiryTimeMs, deleteRetentionMs, removableEndOffset } = this.#job
    const transactions = new CleanedTransactions(aborted)
    return new BatchFilter({
      latest: this.#latest,
      keyDigest: this.#keyDigest,
      transactions,
      producers,
      firstDirtyOffset,
      nowMs,
      expiryTimeMs,
      deleteRetentionMs,
      removableEndOffset,
    })
  }

  /** Returns false if the pass was stopped. The partial output is then deleted. */
  async #cleanGroup(group: readonly JobSegment[], filter: BatchFilter): Promise<boolean> {
    const { directory, indexIntervalBytes, memory } = this.#job
    const { fs, clock } = this.#ports
    const { baseOffset } = group[0]!
    this.isReading = false
    const cleaned = new CleanedSegment(
      { directory, baseOffset, indexIntervalBytes, pieceBytes: memory.ioBytes >> 1 },
      { fs, clock },
    )
    try {
      let isWanted = true
      for (const segment of group) isWanted &&= await this.#cleanSegment(segment, filter, cleaned)
      this.isReading = false
      if (isWanted) await cleaned.finish(fs.modifiedMs(this.#logPath(group.at(-1)!)))
      const baseOffsets = group.map((segment) => segment.baseOffset)
      isWanted &&= await this.#ports.swap({ baseOffsets, sizeBytes: cleaned.sizeBytes })
      if (!isWanted) cleaned.abandon()
      this.#bytesWritten += cleaned.sizeBytes
      return isWanted
    } catch (error) {
      cleaned.abandon()
      throw error
    }
  }

  async #cleanSegment(segment: JobSegment, filter: BatchFilter, cleaned: CleanedSegment): Promise<boolean> {
    const how = await this.#read(
      segment,
      (batch) => {
        this.isReading = false
        const filtered = filter.filter(batch)
        if (filtered.kind === 'unreadable') throw new UnreadableRecords(unreadable(batch, filtered.problem))
        if (filtered.kind === 'gone') cleaned.skip(batch)
        else cleaned.add(filtered.kind === 'unchanged' ? batch.bytes : filtered.bytes)
        if (filter.keptAborted !== null) cleaned.addAborted(filter.keptAborted)
        this.isReading = true
        return 'on'
      },
      () => cleaned.syncIfDue(),
    )
    return how === 'read'
  }

  async #read(
    segment: JobSegment,
    visit: (batch: BatchView) => 'on' | 'enough',
    afterPiece: () => Promise<void> = () => Promise.resolve(),
  ): Promise<'read' | 'enough' | 'stopped'> {
    this.isReading = true
    if (!this.#ports.fs.exists(this.#logPath(segment)))
      throw new CorruptSegment(
        { baseOffset: segment.baseOffset, position: 0, offset: segment.baseOffset },
        'the file is missing',
      )
    const file = new BadBlockFile(this.#ports.fs.open(this.#logPath(segment), 'read'), this.#ports.fs)
    try {
      return await this.#reader.read(file, segment, visit, async (bytes) => {
        this.#bytesRead += bytes
        await afterPiece()
        return this.#ports.pace(bytes)
      })
    } finally {
      this.unreadablePosition = file.unreadablePosition
      file.close()
    }
  }

  #logPath({ baseOffset }: JobSegment): string {
    return `${this.#job.directory}/${offsetFileName(baseOffset, '.log')}`
  }

  #indexBytes({ baseOffset }: JobSegment): number {
    const { fs } = this.#ports
    const sizes = (['.index', '.timeindex'] as const).map(
      (suffix) => `${this.#job.directory}/${offsetFileName(baseOffset, suffix)}`,
    )
    return Math.max(...sizes.map((path) => (fs.exists(path) ? fs.sizeBytes(path) : 0)))
  }
}

function unreadable(batch: BatchView, problem: string): string {
  return `the records of the batch at offset ${batch.baseOffset} cannot be read: ${problem}`
}
