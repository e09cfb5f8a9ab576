/**
 * Verifies one segment with asynchronous reads. It holds no lock, so retention, compaction, truncation and moves never
 * wait for it. Instead, it discards the result of any disk operation during which the segment has changed.
 */
import { isDiskError } from '@kavka/kernel'
import { isReadError } from '../../files/bad-block-file.ts'
import { isShortage } from '../../files/descriptor-retry.ts'
import { expectedEndOf } from '../corruption/expected-end.ts'
import { END_BYTES } from '../index/index-files.ts'
import type { LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'
import { BatchScan } from './batch-scan.ts'

export const SCRUB_CHUNK_BYTES = 512 * 1024

export interface ScrubPace {
  readonly isStopped: boolean
  /** Starts a disk operation at once, and settles after the pause that pays for it. */
  run<Result>(segmentBytes: number, operation: () => Promise<Result>): Promise<Result>
}

export type SegmentVerdict =
  /** `removed`: by retention, or by a compaction or repair, which verifies what it copies. */
  { readonly kind: 'intact' | 'removed' | 'retry' } | { readonly kind: 'corrupt'; readonly message: string }

/** Thrown inside this file when the segment has changed or the scrub was stopped. */
class Interrupted extends Error {}

export class SegmentScrub {
  readonly endOffset: number
  readonly #log: LogState
  readonly #segment: Segment
  readonly #pace: ScrubPace
  readonly #path: string
  readonly #generation: number
  readonly #sizeBytes: number
  readonly #isSealed: boolean
  readonly #scan: BatchScan

  /** Covers the segment that contains `offset`. The active segment counts up to its current size. */
  constructor(log: LogState, offset: number, pace: ScrubPace) {
    const index = log.segments.indexFor(offset)
    const segment = log.segments.all[index]!
    this.endOffset = log.segments.all[index + 1]?.baseOffset ?? log.logEndOffset
    this.#log = log
    this.#segment = segment
    this.#pace = pace
    this.#path = segment.logPath
    this.#generation = log.access.generation
    this.#sizeBytes = segment.sizeBytes
    this.#isSealed = segment !== log.segments.active
    this.#scan = new BatchScan({
      baseOffset: segment.baseOffset,
      endOffset: this.endOffset,
      sizeBytes: this.#sizeBytes,
    })
  }

  /** Marks a corrupt segment, which starts its repair. */
  async run(): Promise<SegmentVerdict> {
    const [log, scan] = [this.#log, this.#scan]
    // The segment size includes staged batches.
    log.writer.write()
    try {
      // As for other reads, corruption counts only if a second attempt confirms it.
      for (let suspect = -1; ; scan.rewind()) {
        const problem = (await this.#checkBatches()) ?? (await this.#checkEnd())
        this.#checkCurrent()
        if (problem === null) return { kind: 'intact' }
        const { position, nextOffset } = scan
        if (position <= suspect)
          return { kind: 'corrupt', message: log.integrity.markCorrupt(this.#segment, position, nextOffset, problem) }
        suspect = position
      }
    } catch (error) {
      if (!(error instanceof Interrupted) && !isDiskError(error)) throw error
      if (isDiskError(error) && this.#isCurrent && !isShortage(error)) log.ports.logDirectory.fail(error)
      const isRemoved = !log.segments.has(this.#segment) && log.access.generation === this.#generation
      return { kind: isRemoved ? 'removed' : 'retry' }
    }
  }

  async #checkBatches(): Promise<string | null> {
    // An open descriptor would hide a removed file. This also loads the inode, so that opening does not wait for it.
    if ((await this.#sizeOf(this.#path)) === null) return 'the file is missing'
    const scan = this.#scan
    while (scan.readPosition < this.#sizeBytes) {
      const chunk = Buffer.allocUnsafe(Math.min(SCRUB_CHUNK_BYTES, this.#sizeBytes - scan.readPosition))
      const count = await this.#paced(chunk.length, () => this.#read(chunk, scan.readPosition))
      const problem = scan.push(chunk.subarray(0, count))
      if (problem !== null) return problem
      if (count < chunk.length) return 'the file is shorter than the log'
    }
    return null
  }

  /** Finds a file that was cut at a batch boundary, or whose successor was already missing at startup. */
  async #checkEnd(): Promise<string | null> {
    const [log, segment, { nextOffset }] = [this.#log, this.#segment, this.#scan]
    if (!this.#isSealed || nextOffset >= this.endOffset) return null
    await this.#prefetchEnd(segment.path('.index'))
    await this.#prefetchEnd(segment.path('.timeindex'))
    this.#checkCurrent()
    // A log has no cleanup policy until its topic's settings arrive, so it may be a compacted one.
    const expectedEnd = log.config.cleanupPolicy.length === 0 ? segment.namedEnd : expectedEndOf(log, segment)
    const isComplete = Math.max(nextOffset, log.logStartOffset) >= expectedEnd
    return isComplete ? null : `offsets ${nextOffset} to ${expectedEnd - 1} are missing after the end of the file`
  }

  /** `Segment.namedEnd` reads these bytes synchronously. */
  async #prefetchEnd(path: string): Promise<void> {
    const sizeBytes = (await this.#sizeOf(path)) ?? 0
    if (sizeBytes === 0) return
    const end = Buffer.allocUnsafe(Math.min(sizeBytes, 2 * END_BYTES))
    await this.#paced(0, async () => {
      const file = this.#log.ports.fs.open(path, 'read')
      try {
        await file.read(end, 0, end.length, sizeBytes - end.length)
      } catch (error) {
        // The segment rebuilds an unreadable index.
        if (!isReadError(error)) throw error
      } finally {
        file.close()
      }
    })
  }

  async #sizeOf(path: string): Promise<number | null> {
    try {
      return await this.#paced(0, () => this.#log.ports.fs.sizeBytesInBackground(path))
    } catch (error) {
      if (isDiskError(error) && error.code === 'ENOENT') return null
      throw error
    }
  }

  async #read(chunk: Buffer, position: number): Promise<number> {
    const { files } = this.#log.ports
    const wasOpen = files.isOpen(this.#path)
    const borrowed = files.borrow(this.#path)
    try {
      return await borrowed.file.read(chunk, 0, chunk.length, position)
    } finally {
      borrowed.release()
      // A pass must not fill the cache with idle files. A repair, however, needs to know the unreadable blocks.
      if (!wasOpen && borrowed.file.unreadablePosition === null) files.closeIfIdle(this.#path)
    }
  }

  #paced<Result>(segmentBytes: number, operation: () => Promise<Result>): Promise<Result> {
    this.#checkCurrent()
    return this.#pace.run(segmentBytes, operation)
  }

  get #isCurrent(): boolean {
    const log = this.#log
    if (this.#pace.isStopped || log.unavailable() !== null || log.access.generation !== this.#generation) return false
    return log.segments.has(this.#segment) && this.#segment.logPath === this.#path
  }

  #checkCurrent(): void {
    if (!this.#isCurrent) throw new Interrupted()
  }
}
