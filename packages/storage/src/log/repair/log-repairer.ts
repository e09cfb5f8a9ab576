/** Clears the corruption of a log in place, and tells the operator which offsets are lost. */
import { isDiskError, pushAll } from '@kavka/kernel'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { LogRepair, OffsetRange, ReplicaBatches } from '../../partition-log.ts'
import type { LogAppender } from '../append/log-appender.ts'
import { rollSegment } from '../append/segment-roll.ts'
import type { LogState } from '../log-state.ts'
import { completeAbortedAfterRepair } from '../recovery/aborted-rebuild.ts'
import type { Segment } from '../segment/segment.ts'
import { replayProducers } from '../recovery/replay-producers.ts'
import { intactBatches } from './intact-batches.ts'
import { lossBatch } from './replacement-batches.ts'
import { SegmentRepair } from './segment-repair.ts'
import type { BatchSource } from './segment-repair.ts'

export class LogRepairer implements LogRepair {
  readonly #log: LogState
  readonly #appender: LogAppender
  /** The repairs that have not finished. One that waits must not hold up the others, so they take turns. */
  readonly #repairs = new WeakMap<Segment, SegmentRepair>()
  #attempts = 0
  #lostOffsetCount = 0
  #unknownLossMs: number | null = null

  constructor(log: LogState, appender: LogAppender) {
    this.#log = log
    this.#appender = appender
  }

  get lostOffsetCount(): number {
    return this.#lostOffsetCount
  }

  get loss(): LogRepair['loss'] {
    const { lostOffsets, logStartOffset, ports } = this.#log
    const offsetCount = lostOffsets.ranges.reduce(
      (sum, { firstOffset, endOffset }) => sum + Math.max(0, endOffset - Math.max(firstOffset, logStartOffset)),
      0,
    )
    if (offsetCount === 0 && this.#unknownLossMs === null) return null
    return { offsetCount, ageMs: ports.scheduler.wallMs() - Math.max(lostOffsets.lastLossMs, this.#unknownLossMs ?? 0) }
  }

  get lostRanges(): readonly OffsetRange[] {
    return this.#log.lostOffsets.ranges
  }

  async replaceCorruptBatches(source: BatchSource): Promise<'repaired' | 'postponed'> {
    const log = this.#log
    const corrupt = log.integrity.corruptSegments
    const segment = corrupt[this.#attempts++ % corrupt.length]
    if (segment === undefined || log.unavailable() !== null || !log.writer.write()) return 'postponed'
    if (segment === log.segments.active) log.guarded(() => rollSegment(log, log.logEndOffset))
    await this.#retryUnreadable(segment)
    if (!(await log.writer.sync()) || log.unavailable() !== null || !log.access.canCompact) return 'postponed'
    if (!log.segments.has(segment) || segment === log.segments.active) return 'postponed'
    try {
      const rebuilt: Segment[] = []
      const isRepaired = await this.#repairOf(segment).attempt(source, () => {
        pushAll(rebuilt, [...this.#rebuildProducers(), ...completeAbortedAfterRepair(log, segment)])
      })
      if (!isRepaired) return 'postponed'
      this.#attempts = 0
      this.#writeIndexes(rebuilt)
      const facts = { event: 'log-repaired', partition: log.name, path: segment.logPath }
      log.ports.logger.info(facts, `Replaced the corrupt segment ${segment.logPath} of partition ${log.name}`)
      return 'repaired'
    } catch (error) {
      if (!isDiskError(error)) throw error
      // If the log was deleted in the meantime, its directory has been renamed.
      if (!log.isClosed) log.ports.logDirectory.fail(error)
      return 'postponed'
    }
  }

  /**
   * Gives up the unreadable blocks of the segments that are known to be corrupt now, unless another replica has their
   * records. Returns false if there is no such segment.
   */
  skipUnreadable(): boolean {
    const { integrity } = this.#log
    for (const segment of integrity.corruptSegments) this.#repairOf(segment).skipsUnreadable = true
    integrity.abandonRecovery()
    return integrity.corruptSegments.length > 0
  }

  /** Returns true if a block that recovery could not read has become readable, or may have. */
  async isReadableAgain(): Promise<boolean> {
    const { integrity, ports } = this.#log
    for (const segment of integrity.corruptSegments) if (await this.#retryUnreadable(segment)) return true
    return integrity.corruptSegments.every(({ logPath }) => ports.files.unreadablePosition(logPath) === null)
  }

  intactBatches(missing: OffsetRange): ReplicaBatches {
    const log = this.#log
    const isReadable = log.unavailable() === null && log.writer.write()
    const found = isReadable ? log.guarded(() => intactBatches(log, missing)) : null
    if (found?.kind !== 'none') return found ?? { kind: 'unknown' }
    const segment = log.segments.all[log.segments.indexFor(missing.firstOffset)]!
    if (log.ports.files.unreadablePosition(segment.logPath) === null || this.#repairOf(segment).skipsUnreadable)
      return found
    // This replica may have the batches, so the leader must wait and ask again.
    void this.#retryUnreadable(segment)
    return { kind: 'unknown' }
  }

  skipMissingTail(leaderEpoch: LeaderEpoch): void {
    const log = this.#log
    const { logEndOffset: firstOffset, integrity } = log
    const endOffset = integrity.missingEndOffset
    if (endOffset === null) return
    this.forgetMissingTail()
    if (endOffset === firstOffset) return this.#reportUnknownLoss(firstOffset)
    const batch = lossBatch({ firstOffset, endOffset, leaderEpoch }, log.ports.scheduler.wallMs())
    if (this.#appender.asFollower(batch, leaderEpoch).kind !== 'appended') return
    integrity.clearRemovedCorruption()
    this.#reportLoss(firstOffset, endOffset, 'the log ended before them at startup')
  }

  forgetMissingTail(): void {
    const log = this.#log
    if (log.integrity.missingEndOffset === null) return
    log.guarded(() => log.recovery.lower(log.logEndOffset))
    log.integrity.clearMissingTail()
  }

  #retryUnreadable({ logPath }: Segment): Promise<boolean> {
    const { files, logDirectory } = this.#log.ports
    return files.retryUnreadable(logPath).catch((error: unknown) => {
      logDirectory.fail(error)
      return false
    })
  }

  #repairOf(segment: Segment): SegmentRepair {
    return this.#repairs.getOrInsertComputed(
      segment,
      () =>
        new SegmentRepair(this.#log, segment, ({ firstOffset, endOffset, range, isUnreadable }) => {
          const cause = isUnreadable ? 'unreadable (an operator has skipped them)' : `corrupt (${range.problem})`
          this.#reportLoss(firstOffset, endOffset, `${segment.logPath} was ${cause}`)
        }),
    )
  }

  /**
   * The state that startup built around the corrupt range lacks its batches and transaction markers. Returns the
   * segments whose transaction indexes have been rebuilt.
   */
  #rebuildProducers(): Segment[] {
    const { producers, snapshots, segments, ports, logEndOffset, highWatermark, writer, integrity } = this.#log
    if (!producers.hasGap || !writer.write()) return []
    snapshots.load(producers, segments.first.baseOffset, logEndOffset)
    const replayed = segments.all.slice(segments.indexFor(producers.endOffset))
    for (const segment of replayed) segment.dropAbortedFrom(producers.endOffset)
    const found = replayProducers(segments, ports.files, producers, logEndOffset, {
      highWatermark,
      onCompleted: (completed, segment) => {
        if (completed.outcome !== 'abort' || segment.aborted === null) return
        segment.noteAborted({ ...completed, lastStableOffset: producers.lastStableOffsetAfter(completed) })
      },
    })
    if (found !== null) integrity.markCorrupt(found.segment, found.position, found.offset, found.message)
    producers.onHighWatermark(highWatermark as Offset)
    return replayed
  }

  #writeIndexes(rebuilt: readonly Segment[]): void {
    const { segments, writer, directory } = this.#log
    if (rebuilt.length === 0 || this.#log.unavailable() !== null) return
    for (const segment of rebuilt.filter((one) => segments.has(one)))
      for (const path of segment.writeIndexes()) writer.coverPath(path)
    writer.coverDirectory(directory)
    writer.requestSync()
  }

  #reportUnknownLoss(firstOffset: number): void {
    const { name: partition, ports } = this.#log
    this.#unknownLossMs = ports.scheduler.wallMs()
    ports.logger.error(
      { event: 'records-possibly-lost', partition, firstOffset },
      `Partition ${partition} continues at offset ${firstOffset}. If it had later records, they were lost with ` +
        'an unreadable block or the journal of its log directory, and new records reuse their offsets',
    )
  }

  #reportLoss(from: number, endOffset: number, cause: string): void {
    const { name: partition, ports, logStartOffset } = this.#log
    const firstOffset = Math.max(from, logStartOffset)
    if (firstOffset >= endOffset) return
    const lastOffset = endOffset - 1
    this.#lostOffsetCount += endOffset - firstOffset
    ports.logger.error(
      { event: 'records-lost', partition, firstOffset, lastOffset },
      `Offsets ${firstOffset} to ${lastOffset} of partition ${partition} are lost: ${cause}, and no other replica ` +
        'could provide them. Consumers skip these offsets, and new records do not reuse them',
    )
  }
}
