/**
 * Finds the log end at startup. Batches above the recovery point are verified. A torn tail is truncated, and corrupt
 * ranges stay in the log until it is repaired.
 */
import { batchChecker } from '../batches/batch-checker.ts'
import type { BatchView } from '../batches/batch-view.ts'
import type { CorruptPlace } from '../corruption/log-integrity.ts'
import type { LeaderEpochs } from '../epochs/leader-epochs.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import type { Segment } from '../segment/segment.ts'
import type { LoadOptions, LoadPorts } from './load-options.ts'
import { epochRecorder } from './recovered-epochs.ts'
import { judgeSegmentEnd, planRecovery } from './recovery-plan.ts'
import { resumeSegment } from './segment-recovery.ts'
import { scanSegment } from './segment-scan.ts'
import type { ScannedSegment, ScanOptions } from './segment-scan.ts'
import { dropTornAborted } from './torn-aborted.ts'
import type { VerifiedTail } from './verified-tail.ts'

/** The value of `trustedBelow` after a clean shutdown. */
export const TRUST_ALL = Number.MAX_SAFE_INTEGER

export interface Recovered {
  readonly logEndOffset: number
  /** Transaction indexes and snapshots are valid below this offset. Above it they are rebuilt from the batches. */
  readonly trustedBelow: number
  readonly corrupt: readonly CorruptPlace[]
  /** The log was cut at an unreadable block, which may have held acknowledged records. */
  readonly hasUnreadableTail: boolean
}

interface RecoveredLog {
  readonly segments: SegmentList
  /** Updated with the epochs of the verified batches. */
  readonly epochs: LeaderEpochs
  readonly verified: VerifiedTail
}

/** The checkpoints show that the log once reached this offset. */
export function durableEndOf({ recoveryPoint, highWatermark, incompleteEndOffset }: LoadOptions): number {
  return Math.max(recoveryPoint, highWatermark, incompleteEndOffset ?? 0)
}

export function recoverTail(log: RecoveredLog, options: LoadOptions, ports: LoadPorts): Promise<Recovered> {
  return new TailRecovery(log, options, ports).run()
}

class TailRecovery {
  readonly #segments: SegmentList
  readonly #noteEpoch: (batch: BatchView) => void
  readonly #verified: VerifiedTail
  readonly #options: LoadOptions
  readonly #ports: LoadPorts

  constructor({ segments, epochs, verified }: RecoveredLog, options: LoadOptions, ports: LoadPorts) {
    this.#segments = segments
    this.#noteEpoch = epochRecorder(epochs, segments, ports)
    this.#verified = verified
    this.#options = options
    this.#ports = ports
  }

  async run(): Promise<Recovered> {
    const segments = this.#segments
    const plan = planRecovery(segments.all, this.#options.recoveryPoint, this.#options.shutdown === 'clean')
    if (plan.kind === 'trust') {
      const trusted = this.#trustActive(segments.active)
      if (trusted !== null) return trusted
    }
    return await this.#scan(plan.kind === 'trust' ? segments.count - 1 : plan.fromIndex)
  }

  /**
   * After a clean shutdown, reads only from the last index entry. Returns null if the segment does not end at the
   * recovery point.
   */
  #trustActive(active: Segment): Recovered | null {
    const { indexIntervalBytes, recoveryPoint } = this.#options
    const { end, nextOffset } = resumeSegment(active, this.#ports.files.file(active.logPath), {
      endPosition: active.sizeBytes,
      indexIntervalBytes,
      trustBelowOffset: TRUST_ALL,
      indexes: 'whole',
      check: batchChecker(active.baseOffset),
      // Elections compare the last epoch, so it must not depend on a file without a checksum.
      onBatch: this.#noteEpoch,
    })
    if (end.kind === 'bad' || (recoveryPoint > 0 && nextOffset !== recoveryPoint)) return null
    active.writeRebuiltIndexes()
    return { logEndOffset: nextOffset, trustedBelow: TRUST_ALL, corrupt: [], hasUnreadableTail: false }
  }

  /** Verifies every batch from the last index entry below the recovery point. */
  async #scan(fromIndex: number): Promise<Recovered> {
    const { recoveryPoint } = this.#options
    const durableEnd = durableEndOf(this.#options)
    const all = [...this.#segments.all]
    const corrupt: CorruptPlace[] = []
    let logEndOffset = all[fromIndex]!.baseOffset
    for (let index = fromIndex; index < all.length; index++) {
      const segment = all[index]!
      const nextBaseOffset = all[index + 1]?.baseOffset ?? null
      const sizeBytes = this.#ports.fs.sizeBytes(segment.logPath)
      const unverified = { start: this.#trustedPosition(segment), end: sizeBytes }
      await this.#ports.readAhead.fetch(segment.logPath, this.#verified.cachedPartOf(segment, unverified))
      const indexedEnd = this.#indexedEnd(segment)
      const scanned = this.#scanSegment(segment, { sizeBytes, offsetMin: logEndOffset, nextBaseOffset })
      const { nextOffset, tail } = scanned
      for (const { start, firstOffset, problem } of scanned.corrupt)
        corrupt.push({ segment, position: start, offset: firstOffset, problem })
      const end = { nextOffset, hasTail: tail !== null, recoveryPoint, durableEnd, indexedEnd }
      const verdict = nextBaseOffset === null ? 'torn' : judgeSegmentEnd({ ...end, nextBaseOffset })
      logEndOffset = nextOffset
      if (verdict === 'torn') {
        const hasUnreadableTail = tail !== null && this.#ports.files.unreadablePosition(segment.logPath) !== null
        this.#cut(index, scanned, sizeBytes, hasUnreadableTail)
        return { logEndOffset, trustedBelow: recoveryPoint, corrupt, hasUnreadableTail }
      }
      if (verdict === 'intact') continue
      const problem = tail?.problem ?? 'the file ends too early'
      corrupt.push({ segment, position: segment.sizeBytes, offset: nextOffset, problem })
      segment.noteCorrupt(sizeBytes, nextBaseOffset!, false)
    }
    return { logEndOffset, trustedBelow: recoveryPoint, corrupt, hasUnreadableTail: false }
  }

  #scanSegment(
    segment: Segment,
    bounds: Pick<ScanOptions, 'sizeBytes' | 'offsetMin' | 'nextBaseOffset'>,
  ): ScannedSegment {
    const { recoveryPoint, indexIntervalBytes, cleanedEndOffset, shutdown } = this.#options
    const file = this.#ports.files.file(segment.logPath)
    segment.keepAbortedBelow(recoveryPoint)
    const scanned = scanSegment(segment, file, {
      recoveryPoint,
      durableEnd: durableEndOf(this.#options),
      mayHaveLostWrites: shutdown === 'unclean',
      ...bounds,
      isCompacted: cleanedEndOffset !== null,
      indexIntervalBytes,
      onBatch: this.#noteEpoch,
      walk: this.#verified.walkOf(segment),
    })
    if (scanned.corrupt.length === 0) dropTornAborted(segment, file)
    else this.#verified.forget(segment)
    return scanned
  }

  /** Returns the approximate position at which verification will start. */
  #trustedPosition(segment: Segment): number {
    const { recoveryPoint } = this.#options
    return recoveryPoint <= segment.baseOffset
      ? 0
      : segment.loadValidIndexPrefixes().offsets.positionFor(recoveryPoint - 1)
  }

  /** Returns the offset after the last indexed record below the recovery point. That record was durable. */
  #indexedEnd(segment: Segment): number {
    const { recoveryPoint } = this.#options
    if (recoveryPoint <= segment.baseOffset) return segment.baseOffset
    const { offsets, times } = segment.loadValidIndexPrefixes()
    let end = segment.baseOffset
    for (const index of [offsets, times]) {
      let at = index.count - 1
      while (at >= 0 && index.entry(at).offset >= recoveryPoint) at--
      if (at >= 0) end = Math.max(end, index.entry(at).offset + 1)
    }
    return end
  }

  /** Ends the log in the segment at `index`. The rest is set aside unless it is clearly a torn write. */
  #cut(index: number, { nextOffset, tail }: ScannedSegment, sizeBytes: number, isUnreadable: boolean): void {
    const { gate, logger, fs } = this.#ports
    const { partition, directory } = this.#options
    const segments = this.#segments
    const segment = segments.all[index]!
    const isKept =
      isUnreadable ||
      segments.all.slice(index + 1).some((later) => later.sizeBytes > 0) ||
      (tail !== null && (tail.hasIntactBatches || nextOffset < durableEndOf(this.#options)))
    const reason = isKept ? 'set-aside' : 'torn-tail'
    const aside = isKept ? gate.setAside(this.#options, 'corruption', `the bytes after offset ${nextOffset - 1}`) : null
    // The syncs of the new directory have shown that the disk works now, so an outage does not cost records.
    if (isUnreadable) this.#ports.files.file(segment.logPath).confirmUnreadable()
    if (tail !== null) aside?.copyRange(segment.logPath, { start: tail.start, end: sizeBytes }, nextOffset)
    while (segments.active !== segment) {
      const dropped = segments.takeLast()
      logger.warn({ path: dropped.logPath }, 'Removing a segment beyond the end of the recovered log')
      aside?.moveFile(dropped.logPath, dropped.baseOffset)
      gate.deleteSegment(dropped, reason)
      fs.syncDirectory(directory)
    }
    if (tail === null) return
    if (nextOffset >= durableEndOf(this.#options))
      logger.warn(
        {
          event: 'log-recovered',
          partition,
          path: segment.logPath,
          position: tail.start,
          bytes: sizeBytes - tail.start,
        },
        `Truncating an incomplete write from the end of partition ${partition} during recovery: ${tail.problem}`,
      )
    gate.truncateSegment(segment, tail.start, reason)
  }
}
