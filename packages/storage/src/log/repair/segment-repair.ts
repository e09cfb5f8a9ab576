/**
 * Rewrites one corrupt segment. Intact batches are copied. Each corrupt range is replaced with batches from another
 * replica, with its corrected bytes, or with an empty batch if the records are lost. The new segment is installed like
 * the output of a compaction, so a crash leaves either the old or the new one. The old file is set aside. Records in
 * unreadable blocks are lost only on an operator's command.
 */
import { pushAll } from '@kavka/kernel'
import type { File } from '@kavka/kernel'
import { batchesIn, batchFault, isLossBatch, verifyBatchCrc } from '@kavka/protocol'
import type { BadBlockFile } from '../../files/bad-block-file.ts'
import type { MissingBatches, ReplicaBatches } from '../../partition-log.ts'
import { BatchView } from '../batches/batch-view.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import { CleanedSegment } from '../cleaner/cleaned-segment.ts'
import { SegmentSwap } from '../cleaner/segment-swap.ts'
import { eraseMarkedInBackground } from '../deletion/deletion-gate.ts'
import type { SetAside } from '../deletion/set-aside.ts'
import type { LogState } from '../log-state.ts'
import { abortedIn, distrustAborted } from '../recovery/aborted-rebuild.ts'
import type { Segment } from '../segment/segment.ts'
import { correctedBatch, lossBatch } from './replacement-batches.ts'
import { expectedEndOf } from '../corruption/expected-end.ts'
import { bytesAt, surveySegment } from '../corruption/segment-survey.ts'
import type { CorruptRange } from '../corruption/segment-survey.ts'

const SLICE_BYTES = 1024 * 1024
/** A longer range is not a single batch, or too large to correct on the event loop. */
const BATCH_BYTES_MAX = 16 * 1024 * 1024
/** The offset index stores positions as 32-bit integers. */
const FILLED_BYTES_MAX = 2 ** 31 - 1
/** A full disk would take all logs of the directory offline. */
const RESERVED_BYTES = 4 * 1024 * 1024

export type BatchSource = (missing: MissingBatches) => Promise<ReplicaBatches>
export type LocatedRange = CorruptRange & { readonly endOffset: number }

export interface LostRecords {
  readonly range: LocatedRange
  readonly isUnreadable: boolean
  /** The part of the range that no other replica had. */
  readonly firstOffset: number
  readonly endOffset: number
}

type Replacement =
  | { readonly kind: 'batches'; readonly batches: readonly BatchView[] }
  | { readonly kind: 'lost'; readonly endOffset: number }

/** Thrown inside this file when the repair cannot continue now. */
class Postponed extends Error {}

export class SegmentRepair {
  readonly segment: Segment
  readonly #log: LogState
  readonly #onLost: (lost: LostRecords) => void
  /** Kept between attempts, which repeat while a replica is unreachable. */
  #ranges: readonly LocatedRange[] | null = null
  #surveyed: File | null = null
  #reportedWait = ''
  /** True if an operator has given up the unreadable blocks of the segment. */
  skipsUnreadable = false

  /**
   * The segment must be sealed and synced. `onLost` receives the records that no replica has. It runs before the swap,
   * which startup would complete without a report.
   */
  constructor(log: LogState, segment: Segment, onLost: (lost: LostRecords) => void) {
    this.#onLost = onLost
    this.#log = log
    this.segment = segment
  }

  /**
   * Returns false if the repair must be retried. `onInstalled` runs in the tick in which the new segment becomes
   * readable. Throws file system errors.
   */
  async attempt(source: BatchSource, onInstalled: () => void): Promise<boolean> {
    const { access, ports } = this.#log
    const endOffset = this.#endOffset
    const borrowed = ports.files.borrow(this.segment.logPath)
    const { file } = borrowed
    access.beginPass({ endOffset, segmentsEndOffset: endOffset })
    try {
      // Only the file that was surveyed knows which blocks were unreadable.
      if (this.#surveyed !== file) this.#ranges = null
      this.#surveyed = file
      this.#ranges ??= await this.#survey(file)
      // Asking first avoids a copy of the segment that would only be discarded.
      for (const range of this.#ranges) await this.#replacement(file, range, range.firstOffset, source)
      await this.#rewrite(file, this.#ranges, source, onInstalled)
      return true
    } catch (error) {
      if (error instanceof Postponed) return false
      throw error
    } finally {
      access.endPass()
      borrowed.release()
    }
  }

  get #endOffset(): number {
    const { segments } = this.#log
    return segments.all[segments.indexFor(this.segment.baseOffset) + 1]!.baseOffset
  }

  async #survey(file: File): Promise<LocatedRange[]> {
    const { baseOffset: firstOffset, sizeBytes } = this.segment
    const expectedEnd = expectedEndOf(this.#log, this.segment)
    const endOffset = this.#endOffset
    const end = Math.min(sizeBytes, file.sizeBytes())
    const survey = surveySegment(file, { start: 0, end, firstOffset, endOffset })
    let step = survey.next()
    for (; step.done !== true; step = survey.next()) await this.#nextTick()
    const { ranges, nextOffset } = step.value
    const located = ranges.map((range) => ({ ...range, endOffset: range.endOffset ?? endOffset }))
    const isShort =
      nextOffset < endOffset && (nextOffset < expectedEnd || end < sizeBytes) && ranges.at(-1)?.end !== end
    const problem = 'the file ends too early'
    return isShort ? [...located, { start: end, end, firstOffset: nextOffset, endOffset, problem }] : located
  }

  async #rewrite(
    file: BadBlockFile,
    ranges: readonly LocatedRange[],
    source: BatchSource,
    onInstalled: () => void,
  ): Promise<void> {
    const log = this.#log
    const { ports, directory } = log
    const { baseOffset, logPath } = this.segment
    this.#checkSpace()
    const options = { directory, baseOffset, indexIntervalBytes: log.config.indexIntervalBytes }
    const output = new CleanedSegment({ ...options, pieceBytes: SLICE_BYTES }, { fs: ports.fs, clock: ports.scheduler })
    const lost: LostRecords[] = []
    let aside: SetAside | null
    try {
      let position = 0
      for (const range of ranges) {
        await this.#copy(file, { start: position, end: range.start }, output)
        pushAll(lost, await this.#fill(file, range, source, output))
        position = range.end
      }
      await this.#copy(file, { start: position, end: Math.min(this.segment.sizeBytes, file.sizeBytes()) }, output)
      for (const entry of abortedIn(log, this.segment)) output.addAborted(entry)
      // A removed file stays readable while it is open.
      await output.finish(ports.fs.exists(logPath) ? ports.fs.modifiedMs(logPath) : ports.scheduler.wallMs())
      this.#check()
      aside = this.#createAside(ranges)
      for (const { firstOffset, endOffset } of lost)
        log.lostOffsets.add(firstOffset, endOffset, log.ports.scheduler.wallMs())
    } catch (error) {
      if (log.unavailable() === null) output.abandon()
      throw error
    }
    for (const records of lost) this.#onLost(records)
    const repaired = ports.segment({ ...options, sizeBytes: output.sizeBytes, state: '.cleaned' })
    const swap = new SegmentSwap(log, [this.segment], repaired, { onInstalled, aside })
    await swap.run()
    if (log.unavailable() === null) for (const path of swap.deletedPaths) await eraseMarkedInBackground(ports.fs, path)
  }

  async #copy(file: File, { start, end }: { start: number; end: number }, output: CleanedSegment): Promise<void> {
    for (let position = start; position < end;) {
      const sliceEnd = position + SLICE_BYTES
      const walked = walkBatches(file, { start: position, end }, (batch, at) => {
        if (at >= sliceEnd) return 'stop'
        if (!verifyBatchCrc(batch.buffer, batch.position)) return { bad: 'batch checksum mismatch' }
        output.add(batch.bytes)
        return null
      })
      if (walked.kind === 'bad') {
        // The corruption has spread since the survey.
        this.#ranges = null
        throw new Postponed()
      }
      position = walked.position
      await output.syncIfDue()
      await this.#nextTick()
    }
  }

  /** Returns the parts of the range that no replica has. */
  async #fill(
    file: BadBlockFile,
    range: LocatedRange,
    source: BatchSource,
    output: CleanedSegment,
  ): Promise<LostRecords[]> {
    const lost: LostRecords[] = []
    let receivedBytes = 0
    for (let firstOffset = range.firstOffset; firstOffset < range.endOffset;) {
      const replacement = await this.#replacement(file, range, firstOffset, source)
      if (replacement.kind === 'lost') {
        // All corrupt bytes are replaced, so the rest of the range is a gap that compaction has left.
        if (receivedBytes > 0 && receivedBytes === range.end - range.start && this.#isCompacted) break
        const { endOffset } = replacement
        const span = { firstOffset, endOffset, leaderEpoch: this.#log.epochs.epochAt(firstOffset) }
        output.add(lossBatch(span, this.#log.ports.scheduler.wallMs()))
        lost.push({ range, firstOffset, endOffset, isUnreadable: file.isUnreadable(range.start, range.end) })
        firstOffset = endOffset
        continue
      }
      const { batches } = replacement
      const sizeBytes = batches.reduce((sum, batch) => sum + batch.sizeBytes, 0)
      // The records of several missing segments may not fit. An intact replica then becomes the leader instead.
      if (output.sizeBytes + sizeBytes > FILLED_BYTES_MAX) throw new Postponed()
      for (const { bytes, baseOffset, lastOffset } of batches) {
        if (isLossBatch(bytes, 0))
          this.#log.lostOffsets.add(baseOffset, lastOffset + 1, new BatchView(bytes, 0).maxTimestampMs)
        output.add(bytes)
      }
      // The transaction index of a missing segment is missing too.
      if (batches.some((batch) => batch.isControl)) distrustAborted(this.segment)
      receivedBytes += sizeBytes
      firstOffset = batches.at(-1)!.lastOffset + 1
    }
    return lost
  }

  get #isCompacted(): boolean {
    const { config, replacedEndOffset } = this.#log
    return config.cleanupPolicy.includes('compact') || this.segment.baseOffset < replacedEndOffset
  }

  /** Returns verified batches that continue the range at `firstOffset`, or the end of the records that are lost. */
  async #replacement(
    file: BadBlockFile,
    range: LocatedRange,
    firstOffset: number,
    source: BatchSource,
  ): Promise<Replacement> {
    const { start, end, endOffset } = range
    if (firstOffset >= endOffset) return { kind: 'lost', endOffset }
    const bytes = bytesAt(file, start, BATCH_BYTES_MAX, range)
    // Kavka cannot read the message formats of old Kafka versions, but their records are not lost.
    if (isLegacyMessage(bytes)) throw new Postponed()
    const isWhole = firstOffset === range.firstOffset && bytes.length === end - start
    const span = { firstOffset, endOffset, leaderEpoch: this.#log.epochs.epochAt(firstOffset) }
    const leaderEpochs = [this.#log.epochs.epochAt(endOffset - 1), this.#log.epochs.epochAt(endOffset)]
    const response = await source({ firstOffset, endOffset, leaderEpochs })
    this.#check()
    const received = response.kind === 'batches' ? batchesWithin(response.records, span) : []
    if (received.length > 0) return { kind: 'batches', batches: received }
    const corrected = isWhole ? correctedBatch(bytes, span) : null
    if (corrected !== null) return { kind: 'batches', batches: [new BatchView(corrected, 0)] }
    if (response.kind === 'unknown') throw new Postponed()
    if (file.isUnreadable(start, end) && !this.skipsUnreadable) this.#waitForOperator(firstOffset, endOffset - 1)
    const nextOffset = (response.kind === 'none' ? response.nextOffset : undefined) ?? endOffset
    return { kind: 'lost', endOffset: nextOffset > firstOffset ? Math.min(nextOffset, endOffset) : endOffset }
  }

  /** Returns null if the new segment has all bytes of the old one. */
  #createAside(ranges: readonly LocatedRange[]): SetAside | null {
    const kept = ranges.filter(({ start, end }) => start < end)
    if (kept.length === 0) return null
    const offsets = kept.map(({ firstOffset, endOffset }) => `${firstOffset} to ${endOffset - 1}`).join(', ')
    return this.#log.ports.gate.setAside(this.#log, 'corruption', `the segment that is corrupt at offsets ${offsets}`)
  }

  #waitForOperator(firstOffset: number, lastOffset: number): never {
    const partition = this.#log.name
    this.#wait(
      { firstOffset, lastOffset },
      `Offsets ${firstOffset} to ${lastOffset} of partition ${partition} are unreadable in ${this.segment.logPath}, ` +
        'and no other replica has them. The broker keeps the file and retries. Check the disk. To give up these ' +
        `records, run \`kavka broker scrub --skip-unreadable ${partition}\``,
    )
  }

  #checkSpace(): void {
    const { ports, name: partition } = this.#log
    const neededBytes = this.segment.sizeBytes + RESERVED_BYTES
    if (ports.logDirectory.space.usableBytes() >= neededBytes) return
    this.#wait(
      { neededBytes },
      `The repair of partition ${partition} needs ${neededBytes} bytes of free space in ${ports.logDirectory.path}`,
    )
  }

  #wait(facts: Record<string, number>, message: string): never {
    const { ports, name: partition } = this.#log
    if (message !== this.#reportedWait) ports.logger.warn({ event: 'log-repair-waiting', partition, ...facts }, message)
    this.#reportedWait = message
    throw new Postponed()
  }

  async #nextTick(): Promise<void> {
    await new Promise<void>((resolve) => this.#log.ports.scheduler.soon(resolve))
    this.#check()
  }

  /** The log may have been truncated, closed or deleted during a wait. */
  #check(): void {
    const log = this.#log
    if (log.access.validPass !== null && log.unavailable() === null) return
    this.#ranges = null
    throw new Postponed()
  }
}

function batchesWithin(records: Buffer, span: { firstOffset: number; endOffset: number }): BatchView[] {
  const batches: BatchView[] = []
  let nextOffset = span.firstOffset
  for (const step of batchesIn(records)) {
    if (step.kind !== 'complete' || !verifyBatchCrc(records, step.at)) break
    const batch = new BatchView(records, step.at)
    if (batch.baseOffset < nextOffset || batch.lastOffset >= span.endOffset) break
    batches.push(batch)
    nextOffset = batch.lastOffset + 1
  }
  return batches
}

function isLegacyMessage(bytes: Buffer): boolean {
  const [step] = batchesIn(bytes)
  return step?.kind === 'complete' && step.magic < 2 && batchFault(bytes, 0) === null
}
