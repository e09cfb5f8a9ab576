/** Truncates or empties a log, and updates its indexes, epochs, producer state and checkpoints. */
import type { Offset } from '@kavka/protocol'
import type { LogState } from '../log-state.ts'
import type { ProducerEntry } from '../producers/producer-entry.ts'
import { locateCut } from './locate-cut.ts'
import type { LogCut } from './locate-cut.ts'
import { replayProducers } from './replay-producers.ts'
import type { ReplayCorruption } from './replay-producers.ts'
import { resumeAtCut } from './resume-at-cut.ts'
import type { Segment } from '../segment/segment.ts'
import type { Truncation } from '../deletion/deletion-gate.ts'
import type { TruncationReason } from '../deletion/deletion-reasons.ts'

export class LogTruncation {
  readonly #log: LogState

  constructor(log: LogState) {
    this.#log = log
  }

  /** A crash can lose the high watermark, so all records from before an unclean election count too. */
  get #acknowledgedEndOffset(): number {
    return Math.max(this.#log.bounds.committedEndOffset, this.#log.replica?.uncleanEndOffset() ?? 0)
  }

  /** Drops everything at and above `endOffset`. */
  truncateTo(endOffset: number, reason: TruncationReason): void {
    const log = this.#log
    const dropsCommitted = reason === 'link-rewind' || endOffset < this.#acknowledgedEndOffset
    if (dropsCommitted && endOffset < log.logEndOffset)
      log.guarded(() => log.compaction.boundInheritedEnd(log.logEndOffset))
    // Only committed records replace others, and the inherited end can be above them.
    const replacedEndOffset = dropsCommitted ? this.#replacedByCommitted(reason) : log.replacedEndOffset
    if (endOffset < log.logEndOffset) log.guarded(() => this.#truncate(endOffset, reason, replacedEndOffset))
    // A crash has interrupted an earlier attempt to empty the log.
    else if (reason === 'link-rewind' && log.logEndOffset < replacedEndOffset)
      this.startAt(log.logStartOffset, log.logStartOffset, reason)
    // A leader that wrote nothing still recorded its epoch at the log end. As a follower it must drop that epoch
    // (KAFKA-10706).
    else log.epochs.dropFrom(endOffset)
    // A transaction that has lost its commit marker may now be aborted, although its records have replaced others.
    const hasReplaced = ({ transactionStartOffset }: ProducerEntry): boolean =>
      (transactionStartOffset ?? Infinity) < replacedEndOffset
    if (dropsCommitted && log.unavailable() === null && [...log.producers.entries].some(hasReplaced))
      this.startAt(log.logStartOffset, log.logStartOffset, reason)
  }

  /**
   * Deletes all records and starts an empty segment at `baseOffset`. This also resets a corrupt log for re-replication.
   */
  startAt(baseOffset: number, logStartOffset: number, reason: TruncationReason, keptOffset = logStartOffset): void {
    const log = this.#log
    log.guarded(() => {
      if (!log.writer.write()) return
      log.access.finishSwap()
      const files = this.#begin(reason, Math.max(log.logStartOffset, keptOffset))
      const advances = baseOffset >= log.logEndOffset && log.corruption === null
      // A restarted log briefly has no segment file. After a crash at that point, startup creates an empty log at
      // offset 0.
      log.recovery.lower(advances ? log.segments.first.baseOffset : 0)
      log.access.invalidateReads()
      log.tail.clear()
      // Delete the snapshots first. Otherwise, after a crash, a snapshot at the new base offset would describe the old
      // history.
      log.snapshots.removeAbove(-1)
      // After a crash, old epochs would be the sign of a missing segment. Startup reads absent epochs from the batches.
      log.epochs.clear()
      log.epochs.write()
      if (advances) this.#advanceTo(baseOffset, files)
      else this.#restartAt(baseOffset, files)
      log.producers.load([], baseOffset)
      log.emptied(baseOffset, logStartOffset)
    })
  }

  /** See `LogTiering.setAsideBefore`. Segments are moved, except for the one that stays in the log. */
  setAsideBefore(startOffset: number, keptOffset: number): void {
    const log = this.#log
    const { segments, ports } = log
    log.guarded(() => {
      if (!log.writer.write()) return
      log.access.finishSwap()
      const files = this.#begin('tier-divergence', Math.max(log.logStartOffset, keptOffset), startOffset)
      const index = segments.indexFor(startOffset)
      if (segments.all[index]!.baseOffset < startOffset) files.copySegment(segments.all[index]!)
      log.access.invalidateReads()
      log.advanceLogStart(startOffset)
      // After a crash, old epochs would be the sign of a missing segment.
      log.epochs.write()
      const gone = segments.takeFirst(index)
      log.integrity.clearRemovedCorruption()
      log.snapshots.removeBelow(segments.first.baseOffset)
      log.tail.evictBelow(segments.first.baseOffset)
      for (const segment of gone) {
        this.#remove(segment, files)
        ports.fs.syncDirectory(log.directory)
      }
    })
  }

  /**
   * Rebuilds the producer state at the new log end from a snapshot and the batches after the snapshot. Batches below
   * the log start offset are included, because their producers can still retry them and the log start offset can move
   * back. `atCut` is corruption that the truncation has found.
   */
  rebuildProducers(atCut: ReplayCorruption | null = null): void {
    const log = this.#log
    log.snapshots.load(log.producers, log.segments.first.baseOffset, log.logEndOffset)
    const inReplay = replayProducers(log.segments, log.ports.files, log.producers, log.logEndOffset, {
      highWatermark: log.highWatermark,
    })
    const found = atCut ?? inReplay
    if (found !== null) log.integrity.markCorrupt(found.segment, found.position, found.offset, found.message)
    log.producers.onHighWatermark(log.highWatermark as Offset)
  }

  /** A directory that was moved by hand has no checkpoints. A link can copy its log again, so it assumes the worst. */
  #replacedByCommitted(reason: TruncationReason): number {
    const { compaction, config, segments } = this.#log
    const isUnknown = reason === 'link-rewind' && compaction.cleanedEndOffset === null
    const mayBeCompacted = isUnknown && config.cleanupPolicy.includes('compact') && segments.count > 1
    return Math.max(compaction.knownReplacedEndOffset, mayBeCompacted ? segments.active.baseOffset : 0)
  }

  #truncate(endOffset: number, reason: TruncationReason, replacedEndOffset: number): void {
    const log = this.#log
    if (!log.writer.write()) return
    log.access.finishSwap()
    // The batch that contains `endOffset` is removed entirely, so the log can end below `endOffset`.
    const cut = locateCut(log, endOffset)
    // Corruption hides the truncation point. The log stays unchanged and is re-replicated.
    if (cut === null) return
    // Empty the log if the removed batch contains the log start offset, or if the truncation is below
    // `replacedEndOffset`. In the second case (after an unclean election), compaction may have removed records whose
    // replacements are now truncated.
    if (cut.endOffset < log.logStartOffset || cut.endOffset < replacedEndOffset)
      return this.startAt(log.logStartOffset, log.logStartOffset, reason)
    // Emptying the log moves the first segment aside. A cut would copy it, and the disk may have no room for that.
    if (cut.endOffset === 0 && this.#acknowledgedEndOffset > 0) return this.startAt(0, 0, reason)
    // Corrupt indexes of a sealed segment were rebuilt only in memory. Write them now, or recovery would trust a prefix
    // of the corrupt files.
    cut.segment.writeRebuiltIndexes()
    const files = this.#begin(reason, cut.endOffset)
    log.recovery.lower(cut.endOffset)
    log.access.invalidateReads()
    log.tail.clear()
    // Delete durably and newest first, so that a crash cannot leave a gap.
    while (log.segments.active !== cut.segment) this.#dropActiveSegment(files)
    const corruption = this.#cutSegment(cut, files)
    log.integrity.clearRemovedCorruption()
    log.truncated(cut.endOffset)
    log.compaction.lowerCleanedByAll(cut.endOffset)
    log.epochs.dropFrom(cut.endOffset)
    log.epochs.write()
    log.snapshots.removeAbove(cut.endOffset)
    // A deleted snapshot must not reappear after a crash once the recovery point has passed its offset again.
    log.writer.coverDirectory(log.directory)
    this.rebuildProducers(corruption)
  }

  /** Committed records at and above `startOffset` are set aside, except in a repair. */
  #begin(reason: TruncationReason, startOffset: number, endOffset: number = this.#log.logEndOffset): Truncation {
    const log = this.#log
    const committedEndOffset = reason === 'link-rewind' ? endOffset : Math.min(this.#acknowledgedEndOffset, endOffset)
    return log.ports.gate.truncation(log, reason, {
      segments: log.segments.all,
      startOffset,
      committedEndOffset,
      endOffset,
    })
  }

  #dropActiveSegment(files: Truncation): void {
    this.#remove(this.#log.segments.takeLast(), files)
    this.#log.ports.fs.syncDirectory(this.#log.directory)
  }

  #remove(segment: Segment, files: Truncation): void {
    this.#log.writer.forget(segment)
    files.deleteSegment(segment)
  }

  #cutSegment(cut: LogCut, files: Truncation): ReplayCorruption | null {
    const log = this.#log
    const { segment, position } = cut
    log.writer.revokeJournaled(segment)
    files.truncateSegment(segment, position)
    const corruption = resumeAtCut(log, cut)
    segment.writeIndexes()
    for (const path of segment.indexPaths()) log.writer.coverPath(path)
    return corruption
  }

  /**
   * Creates the new segment durably and then deletes the old segments, oldest first. An ISR member can be told to drop
   * records that its leader has deleted. A crash between the two steps must not leave that member with a log end offset
   * of 0.
   */
  #advanceTo(baseOffset: number, files: Truncation): void {
    const { segments, directory, ports } = this.#log
    if (segments.active.baseOffset < baseOffset) segments.add(this.#log.newSegment(baseOffset))
    ports.fs.syncDirectory(directory)
    for (const segment of segments.takeFirst(segments.count - 1)) {
      this.#remove(segment, files)
      ports.fs.syncDirectory(directory)
    }
  }

  /**
   * Deletes the old files first, because an old file can have the same name as the new segment. The deletion is synced.
   * Otherwise a power failure could restore old records that overlap the new log.
   */
  #restartAt(baseOffset: number, files: Truncation): void {
    const log = this.#log
    while (log.segments.count > 1) this.#dropActiveSegment(files)
    this.#remove(log.segments.active, files)
    log.ports.fs.syncDirectory(log.directory)
    const segment = log.newSegment(baseOffset)
    log.ports.fs.syncDirectory(log.directory)
    log.segments.replaceAll(segment)
  }
}
