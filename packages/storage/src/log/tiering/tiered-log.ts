/** Implements `LogTiering`. A disk error fails the log directory, and the result is then unknown. */
import type { AbortedRange, LogTiering, PinnedLog } from '../../partition-log.ts'
import { rollSegment } from '../append/segment-roll.ts'
import type { LogState } from '../log-state.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { abortedRanges } from '../read/aborted-lookup.ts'
import { LogTruncation } from '../recovery/log-truncation.ts'
import { replayProducers } from '../recovery/replay-producers.ts'
import { retentionViews } from '../retention/log-retention.ts'
import { producersWithoutMarker } from './marker-search.ts'

export class TieredLog implements LogTiering {
  readonly #log: LogState

  constructor(log: LogState) {
    this.#log = log
  }

  segments(): ReturnType<LogTiering['segments']> {
    const log = this.#log
    const paths = log.segments.all.map(({ logPath }) => logPath)
    return retentionViews(log).map((view, index) => ({
      baseOffset: view.baseOffset,
      endOffset: view.endOffset,
      sizeBytes: view.sizeBytes,
      // An unreadable timestamp must not make the segment look expired.
      get largestTimestampMs() {
        return log.unavailable() === null ? (log.guarded(() => view.largestTimestampMs) ?? Infinity) : Infinity
      },
      get writtenMs() {
        const modifiedMs = (): number =>
          log.ports.fs.exists(paths[index]!) ? log.ports.fs.modifiedMs(paths[index]!) : Infinity
        return log.unavailable() === null ? (log.guarded(modifiedMs) ?? Infinity) : Infinity
      },
    }))
  }

  roll(): void {
    const log = this.#log
    if (log.unavailable() !== null || log.segments.active.sizeBytes === 0 || !log.writer.write()) return
    log.guarded(() => rollSegment(log, log.logEndOffset))
  }

  abortedRanges(start: number, end: number): readonly AbortedRange[] | null {
    const log = this.#log
    if (log.unavailable() !== null || start < log.logStartOffset) return null
    return log.guarded(() => abortedRanges(log, start, end))
  }

  /**
   * The snapshot has no open transactions. They have all ended on this log, but a leader that is elected without their
   * markers would leave them open for ever on its followers.
   */
  producersAt(baseOffset: number): Buffer | null {
    const log = this.#log
    if (log.unavailable() !== null || !log.writer.write()) return null
    return log.guarded(() => {
      const producers = new ProducerState(log.name, log.ports.producerLimit)
      const firstOffset = log.segments.first.baseOffset
      if (!log.snapshots.peek(producers, baseOffset, firstOffset)) producers.load([], firstOffset)
      if (replayProducers(log.segments, log.ports.files, producers, baseOffset) !== null) return null
      return encodeProducerSnapshot(
        Array.from(producers.entries, (one) => ({ ...one, transactionStartOffset: null })),
        'all',
      )
    })
  }

  setAsideBefore(startOffset: number, keptOffset: number): void {
    if (this.#log.unavailable() === null) new LogTruncation(this.#log).setAsideBefore(startOffset, keptOffset)
  }

  pin(): PinnedLog {
    const { pins, logStartOffset: startOffset, lastStableOffset, compaction } = this.#log
    const { cleanedByAllOffset } = compaction
    const pin = { neededOffset: startOffset, stableOffset: lastStableOffset, cleanedByAllOffset }
    pins.add(pin)
    return {
      startOffset,
      cleanedByAllOffset,
      skipTo: (offset) => void (pin.neededOffset = offset),
      release: () => pins.remove(pin),
    }
  }

  get lacksProducers(): boolean {
    const { logEndOffset, segments, snapshots } = this.#log
    const isEmpty = logEndOffset > 0 && logEndOffset === segments.first.baseOffset
    return isEmpty && !snapshots.has(logEndOffset) && this.#log.unavailable() === null
  }

  loadProducers(snapshot: Buffer | null, offset: number): void {
    const log = this.#log
    if (
      log.unavailable() !== null ||
      log.segments.count > 1 ||
      log.segments.first.baseOffset !== offset ||
      log.snapshots.has(offset)
    )
      return
    if (!log.writer.write()) return
    const decoded = snapshot === null ? null : decodeProducerSnapshot(snapshot)
    log.guarded(() => {
      log.syncIdentity()
      log.snapshots.store(decoded?.ok === true ? decoded.value : [], offset)
      new LogTruncation(log).rebuildProducers()
    })
  }

  producersWithoutMarker(producerIds: readonly number[], offset: number): readonly number[] | null {
    const log = this.#log
    if (log.unavailable() !== null || log.producers.hasGap || offset < log.logStartOffset) return null
    return log.writer.write() ? log.guarded(() => producersWithoutMarker(log, producerIds, offset)) : null
  }
}
