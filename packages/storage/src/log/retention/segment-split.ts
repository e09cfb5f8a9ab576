/**
 * Splits the first segment at the log start offset, so that retention can delete the part before it. A full disk has no
 * room for a copy of the rest. The split therefore works from the end: it copies a piece into a new segment, and cuts
 * that piece from the old one. It deletes no record.
 *
 * A piece is complete once its files are named `.swap`. After a crash, `swap-files.ts` then finishes the cut.
 */
import { isOutOfSpace } from '@kavka/kernel'
import { verifyBatchCrc } from '@kavka/protocol'
import { rollSegment } from '../append/segment-roll.ts'
import { batchChecker } from '../batches/batch-checker.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import { CleanedSegment } from '../cleaner/cleaned-segment.ts'
import type { LogState } from '../log-state.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { abortedIn } from '../recovery/aborted-rebuild.ts'
import { locateCut } from '../recovery/locate-cut.ts'
import type { LogCut } from '../recovery/locate-cut.ts'
import { resumeAtCut } from '../recovery/resume-at-cut.ts'
import { producerInputOf } from '../recovery/verified-tail.ts'
import type { Segment } from '../segment/segment.ts'
import { syncFileNow } from '../sync/background-sync.ts'

/** A split copies the rest of the segment, which pays only if it frees at least this share of it. */
const DELETED_SHARE_MIN = 1 / 16
const SLICE_BYTES = 1024 * 1024
/** A log file and up to four index files. */
const PIECE_INODES = 5
/** Each file of a piece keeps a partly used block. */
const PIECE_WASTE_BYTES = 12 * 1024
/** The indexes take less than this share of a piece, unless `index.interval.bytes` is tiny. */
const INDEX_SHARE = 1 / 32

/** Returns the bytes that a split would copy, or null if none is due. Throws file system errors. */
export function bytesToSplit(log: LogState): number | null {
  const { segments, logStartOffset, logEndOffset } = log
  const { first } = segments
  const isInside = logStartOffset > first.baseOffset && logStartOffset < (segments.all[1]?.baseOffset ?? logEndOffset)
  if (!isInside || log.unavailable() !== null || log.corruption !== null || !log.access.canCompact) return null
  const deletedBytes = first.indexes.offsets.positionFor(logStartOffset)
  if (deletedBytes <= first.sizeBytes * DELETED_SHARE_MIN) return null
  const copiedBytes = first.sizeBytes - deletedBytes
  // Nothing is freed before the last piece, so the waste of all pieces must fit too.
  const borrowableBytes = log.ports.logDirectory.space.borrowableBytes()
  return Math.ceil(copiedBytes / borrowableBytes) * PIECE_WASTE_BYTES <= borrowableBytes ? copiedBytes : null
}

export class SegmentSplit {
  readonly #log: LogState
  readonly #segment: Segment
  readonly #isStopped: () => boolean

  constructor(log: LogState, isStopped: () => boolean) {
    this.#log = log
    this.#segment = log.segments.first
    this.#isStopped = isStopped
  }

  /** Resolves with true if the first segment now holds only deleted records. A disk error fails the log directory. */
  async run(): Promise<boolean> {
    const log = this.#log
    if (!log.writer.write() || log.guarded(() => bytesToSplit(log)) === null) return false
    if (this.#segment === log.segments.active) log.guarded(() => rollSegment(log, log.logEndOffset))
    if (log.unavailable() !== null) return false
    const endOffset = log.segments.all[1]!.baseOffset
    log.access.beginPass({ endOffset, segmentsEndOffset: endOffset })
    try {
      return (await log.writer.sync()) && this.#isCurrent && (await this.#cutPieces())
    } catch (error) {
      // The directory of a deleted log has been renamed.
      if (!log.isClosed) log.ports.logDirectory.fail(error)
      return false
    } finally {
      log.access.endPass()
    }
  }

  /** The log may have been truncated, moved, closed or deleted during a wait. */
  get #isCurrent(): boolean {
    const log = this.#log
    const isUnchanged = log.access.validPass !== null && log.segments.first === this.#segment
    return isUnchanged && log.unavailable() === null && log.corruption === null && !this.#isStopped()
  }

  async #cutPieces(): Promise<boolean> {
    const log = this.#log
    const modifiedMs = log.ports.fs.modifiedMs(this.#segment.logPath)
    while (log.segments.all[1]!.baseOffset > log.logStartOffset) {
      const atLogStart = locateCut(log, log.logStartOffset)
      const cut = atLogStart && this.#affordable(atLogStart)
      if (cut === null || cut.position === 0 || cut.position === this.#segment.sizeBytes) return false
      if (!(await this.#copy(cut, modifiedMs))) return false
      this.#install(cut)
    }
    await this.#storeProducers()
    return true
  }

  /**
   * The snapshot at the first piece becomes the only state of the producers whose records are deleted. Retention would
   * store it too, but it would read the whole segment in one event-loop tick.
   */
  async #storeProducers(): Promise<void> {
    const { name, segments, snapshots, ports } = this.#log
    const { baseOffset, sizeBytes: end, logPath, indexes } = this.#segment
    const endOffset = segments.all[1]!.baseOffset
    const producers = new ProducerState(name, ports.producerLimit)
    if (!snapshots.peek(producers, endOffset, baseOffset)) producers.load([], baseOffset)
    const fromOffset = producers.endOffset
    const check = batchChecker(baseOffset)
    for (let position = indexes.offsets.positionFor(fromOffset); position < end;) {
      const sliceEnd = position + SLICE_BYTES
      const walked = walkBatches(ports.files.file(logPath), { start: position, end }, (view, at) => {
        if (at >= sliceEnd) return 'stop'
        const problem = check(view)
        if (problem !== null) return { bad: problem }
        if (view.producerId < 0 || view.baseOffset < fromOffset) return null
        const { batch, marker } = producerInputOf(view)
        producers.apply(batch, marker)
        producers.onHighWatermark(Infinity)
        return null
      })
      position = walked.position
      await new Promise<void>((resolve) => ports.scheduler.soon(resolve))
      if (walked.kind === 'bad' || !this.#isCurrent) return
    }
    snapshots.store([...producers.entries], endOffset)
  }

  #affordable(atLogStart: LogCut): LogCut | null {
    const { sizeBytes, indexes } = this.#segment
    const positionMin = sizeBytes - this.#log.ports.logDirectory.space.borrowableBytes()
    if (atLogStart.position >= positionMin) return atLogStart
    const entry = indexes.offsets.firstAfter(positionMin) ?? indexes.offsets.last
    return entry === null || entry.position <= atLogStart.position ? atLogStart : locateCut(this.#log, entry.offset)
  }

  /** Writes the batches from the cut on to `.cleaned` files. Resolves with false if the split must end. */
  async #copy({ position: start, endOffset: baseOffset }: LogCut, modifiedMs: number): Promise<boolean> {
    const log = this.#log
    const { directory, ports, config } = log
    const bytes = Math.ceil((this.#segment.sizeBytes - start) * (1 + INDEX_SHARE))
    if (bytes > 2 * ports.logDirectory.space.borrowableBytes()) return false
    ports.logDirectory.space.lend({ bytes, inodes: PIECE_INODES })
    const options = { directory, baseOffset, indexIntervalBytes: config.indexIntervalBytes, pieceBytes: SLICE_BYTES }
    let output: CleanedSegment | null = null
    let isComplete = false
    try {
      output = new CleanedSegment(options, { fs: ports.fs, clock: ports.scheduler })
      if (!(await this.#copyBatches(start, output))) return false
      for (const entry of abortedIn(log, this.#segment)) if (entry.lastOffset >= baseOffset) output.addAborted(entry)
      await output.finish(modifiedMs)
      isComplete = this.#isCurrent
      return isComplete
    } catch (error) {
      if (isOutOfSpace(error)) return false
      throw error
    } finally {
      if (!isComplete && log.unavailable() === null) output?.abandon()
      else output?.close()
    }
  }

  async #copyBatches(start: number, output: CleanedSegment): Promise<boolean> {
    const { ports, integrity } = this.#log
    const { sizeBytes: end, logPath } = this.#segment
    const next = { offset: this.#segment.baseOffset }
    for (let position = start; position < end;) {
      const sliceEnd = position + SLICE_BYTES
      const walked = walkBatches(ports.files.file(logPath), { start: position, end }, (batch, at) => {
        if (at >= sliceEnd) return 'stop'
        if (!verifyBatchCrc(batch.buffer, batch.position)) return { bad: 'batch checksum mismatch' }
        if (batch.baseOffset < next.offset || batch.lastOffset >= this.#log.segments.all[1]!.baseOffset)
          return { bad: `offsets ${batch.baseOffset} to ${batch.lastOffset} are out of order` }
        output.add(batch.bytes)
        next.offset = batch.lastOffset + 1
        return null
      })
      if (walked.kind === 'bad') integrity.markCorrupt(this.#segment, walked.position, next.offset, walked.message)
      position = walked.position
      await output.syncIfDue()
      await new Promise<void>((resolve) => ports.scheduler.soon(resolve))
      if (!this.#isCurrent) return false
    }
    return true
  }

  /** The indexes are cut before the log file. Entries beyond its end would show that the disk has lost records. */
  #install(cut: LogCut): void {
    const { position, endOffset: baseOffset } = cut
    const log = this.#log
    const segment = this.#segment
    const { directory, ports } = log
    const { indexIntervalBytes } = log.config
    const sizeBytes = segment.sizeBytes - position
    const piece = ports.segment({ directory, baseOffset, sizeBytes, indexIntervalBytes, state: '.cleaned' })
    log.writer.revokeJournaled(segment)
    piece.moveTo('.swap')
    ports.fs.syncDirectory(directory)
    log.access.invalidateReads()
    const found = resumeAtCut(log, cut)
    segment.seal()
    for (const path of segment.indexPaths()) syncFileNow(ports.fs, path)
    ports.gate.truncateSegment(segment, position, 'split')
    log.segments.insertSecond(piece)
    piece.moveTo('')
    ports.fs.syncDirectory(directory)
    if (found !== null) log.integrity.markCorrupt(segment, found.position, found.offset, found.message)
  }
}
