/**
 * The first step of loading a log: reads its files, and changes none. It verifies the batches above the recovery point,
 * and builds the segments and leader epochs in memory.
 */
import { offsetFileName } from '../../files/log-directory-names.ts'
import type { OffsetRange } from '../../partition-log.ts'
import { batchChecker } from '../batches/batch-checker.ts'
import type { BatchView } from '../batches/batch-view.ts'
import type { WalkRange } from '../batches/walk-batches.ts'
import { corruptPlace } from '../corruption/log-integrity.ts'
import type { CorruptPlace } from '../corruption/log-integrity.ts'
import { SegmentList } from '../segment/segment-list.ts'
import type { Segment } from '../segment/segment.ts'
import { readListedSegments } from '../state/stored-segments.ts'
import { loadEpochs, logStartByEpochs } from './known-epochs.ts'
import type { KnownEpochs } from './known-epochs.ts'
import type { LoadOptions, LoadPorts } from './load-options.ts'
import { findMissingSegments, offsetsOf } from './missing-segments.ts'
import { epochRecorder } from './recovered-epochs.ts'
import { durableEndOf, firstToScan, judgeSegmentEnd } from './recovery-plan.ts'
import type { LogEnd, LogFacts } from './recovery-plan.ts'
import { resumeSegment } from './segment-recovery.ts'
import { scanSegment } from './segment-scan.ts'
import { VerifiedTail } from './verified-tail.ts'

export interface LogEvidence extends LogFacts {
  /** The directory entries. */
  readonly names: readonly string[]
  /** The base offsets of the segments whose files have disappeared. They are in `segments`, as empty ones. */
  readonly missing: readonly number[]
  /** False if the directory has no segment. `segments` then has an empty one without a file. */
  readonly hasSegments: boolean
  readonly segments: SegmentList
  readonly listedSegments: readonly OffsetRange[] | null
  /** Includes the epochs of the verified batches. */
  readonly known: KnownEpochs
  readonly verified: VerifiedTail
  /** The segments whose batches were verified. */
  readonly scanned: readonly Segment[]
  readonly corrupt: readonly CorruptPlace[]
}

/** Yields each file range before it reads it, so that the caller can prefetch it. */
export type Gathering<Result> = Generator<[path: string, range: WalkRange], Result, void>

export function* gatherEvidence(
  names: readonly string[],
  options: LoadOptions,
  ports: LoadPorts,
): Gathering<LogEvidence> {
  const { directory, indexIntervalBytes } = options
  const known = loadEpochs(options, ports)
  const listedSegments = readListedSegments(directory, names, ports)
  const listed = listedSegments ?? []
  const missing = findMissingSegments({ names, epochStartOffset: known.startOffset, listed }, options, ports)
  const present = offsetsOf(names, '.log')
  const hasSegments = present.length > 0
  const segmentOf = (baseOffset: number, sizeBytes = 0): Segment =>
    ports.segment({ directory, baseOffset, sizeBytes, indexIntervalBytes })
  const segments = new SegmentList(
    [
      ...present.map((offset) =>
        segmentOf(offset, ports.fs.sizeBytes(`${directory}/${offsetFileName(offset, '.log')}`)),
      ),
      ...(hasSegments ? missing : [options.logStartOffset]).map((offset) => segmentOf(offset)),
    ].toSorted((a, b) => a.baseOffset - b.baseOffset),
  )
  const storedStart = options.isLogStartLost ? logStartByEpochs(known.epochs, segments.first, options, ports) : 0
  const tail = new TailScan(segments, epochRecorder(known.epochs, segments, ports), options, ports)
  const end = tail.trustedEnd() ?? (yield* tail.scan())
  const { verified, scanned, corrupt } = tail
  // The next startup would take deleted segments for missing ones if the epochs start before them.
  const epochStartOffset = known.text === '' ? 0 : (known.startOffset ?? Infinity)
  const facts = { firstOffset: segments.first.baseOffset, storedStart, epochStartOffset, end }
  return { ...facts, names, missing, hasSegments, segments, listedSegments, known, verified, scanned, corrupt }
}

class TailScan {
  readonly verified: VerifiedTail
  readonly scanned: Segment[] = []
  readonly corrupt: CorruptPlace[] = []
  readonly #segments: SegmentList
  readonly #noteEpoch: (batch: BatchView) => void
  readonly #options: LoadOptions
  readonly #ports: LoadPorts

  constructor(segments: SegmentList, noteEpoch: (batch: BatchView) => void, options: LoadOptions, ports: LoadPorts) {
    this.verified = new VerifiedTail(ports.fs.directReads, ports.producerLimit.countMax)
    this.#segments = segments
    this.#noteEpoch = noteEpoch
    this.#options = options
    this.#ports = ports
  }

  /**
   * After a clean shutdown, reads only from the last index entry. Returns null after any other, or if the segment does
   * not end at the recovery point.
   */
  trustedEnd(): LogEnd | null {
    const { indexIntervalBytes, recoveryPoint, shutdown } = this.#options
    if (shutdown !== 'clean') return null
    const { active, count } = this.#segments
    const { end, nextOffset } = resumeSegment(active, this.#ports.files.file(active.logPath), {
      endPosition: active.sizeBytes,
      indexIntervalBytes,
      trustBelowOffset: Number.MAX_SAFE_INTEGER,
      indexes: 'whole',
      check: batchChecker(active.baseOffset),
      // Elections compare the last epoch, so it must not depend on a file without a checksum.
      onBatch: this.#noteEpoch,
    })
    if (end.kind === 'bad' || (recoveryPoint > 0 && nextOffset !== recoveryPoint)) return null
    return { index: count - 1, nextOffset, tail: null, hasLaterBytes: false }
  }

  /** Verifies every batch from the last index entry below the recovery point, up to the first torn segment. */
  *scan(): Gathering<LogEnd> {
    const { recoveryPoint, indexIntervalBytes, cleanedEndOffset, shutdown } = this.#options
    const durableEnd = durableEndOf(this.#options)
    const { all } = this.#segments
    const { files } = this.#ports
    const fromIndex = shutdown === 'clean' ? all.length - 1 : firstToScan(all, recoveryPoint)
    for (let index = fromIndex, offsetMin = all[index]!.baseOffset; ; index++) {
      const segment = all[index]!
      const nextBaseOffset = all[index + 1]?.baseOffset ?? null
      const sizeBytes = files.file(segment.logPath).sizeBytes()
      const unverified = { start: this.#trustedPosition(segment), end: sizeBytes }
      if (sizeBytes > 0) yield [segment.logPath, this.verified.cachedPartOf(segment, unverified)]
      const indexedEnd = this.#indexedEnd(segment)
      const { nextOffset, tail, corrupt } = scanSegment(segment, files.file(segment.logPath), {
        sizeBytes,
        offsetMin,
        nextBaseOffset,
        recoveryPoint,
        durableEnd,
        mayHaveLostWrites: shutdown === 'unclean',
        isCompacted: cleanedEndOffset !== null,
        indexIntervalBytes,
        onBatch: this.#noteEpoch,
        walk: this.verified.walkOf(segment),
      })
      this.scanned.push(segment)
      if (corrupt.length > 0) this.verified.forget(segment)
      for (const { start, firstOffset, problem } of corrupt) this.#note(segment, start, firstOffset, problem)
      const end = { nextOffset, tail, recoveryPoint, durableEnd, indexedEnd }
      const verdict = nextBaseOffset === null ? 'torn' : judgeSegmentEnd({ ...end, nextBaseOffset })
      if (verdict === 'corrupt' || tail?.isUnreadable === true)
        this.#note(segment, segment.sizeBytes, nextOffset, tail?.problem ?? 'the file ends too early')
      if (verdict === 'torn')
        return { index, nextOffset, tail, hasLaterBytes: all.slice(index + 1).some((later) => later.sizeBytes > 0) }
      if (verdict === 'corrupt') segment.noteCorrupt(sizeBytes, nextBaseOffset!, false)
      offsetMin = nextOffset
    }
  }

  #note(segment: Segment, position: number, offset: number, problem: string): void {
    this.corrupt.push(corruptPlace({ segment, position, offset, problem }, this.#ports.files))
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
}
