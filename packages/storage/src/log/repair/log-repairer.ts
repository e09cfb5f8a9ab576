/** Clears the corruption of a log in place, and tells the operator which offsets are lost. */
import { isDiskError } from '@kavka/kernel'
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
  #current: SegmentRepair | null = null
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
    const segment = log.integrity.corruptSegment
    if (segment === null || log.unavailable() !== null || !log.writer.write()) return 'postponed'
    if (segment === log.segments.active) log.guarded(() => rollSegment(log, log.logEndOffset))
    if (!(await log.writer.sync()) || log.unavailable() !== null || !log.access.canCompact) return 'postponed'
    if (!log.segments.has(segment) || segment === log.segments.active) return 'postponed'
    if (this.#current?.segment !== segment)
      this.#current = new SegmentRepair(log, segment, ({ firstOffset, endOffset, range }) =>
        this.#reportLoss(firstOffset, endOffset, `${segment.logPath} was corrupt (${range.problem})`),
      )
    try {
      const rebuilt: Segment[] = []
      const isRepaired = await this.#current.attempt(source, () => {
        rebuilt.push(...this.#rebuildProducers(), ...completeAbortedAfterRepair(log, segment))
      })
      if (!isRepaired) return 'postponed'
      this.#current = null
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

  intactBatches(missing: OffsetRange): ReplicaBatches {
    const log = this.#log
    const isReadable = log.unavailable() === null && log.writer.write()
    return (isReadable ? log.guarded(() => intactBatches(log, missing)) : null) ?? { kind: 'unknown' }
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
    const found = replayProducers(segments, ports.files, producers, logEndOffset, (completed, segment) => {
      if (completed.outcome !== 'abort' || segment.aborted === null) return
      segment.noteAborted({ ...completed, lastStableOffset: producers.lastStableOffsetAfter(completed) })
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
