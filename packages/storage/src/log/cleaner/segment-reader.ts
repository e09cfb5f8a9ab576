/** Reads segments sequentially in chunks into a reused buffer and verifies every checksum. */
import type { File } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, batchStep, LOG_OVERHEAD_BYTES, batchSizeBytes } from '@kavka/protocol'
import { batchChecker } from '../batches/batch-checker.ts'
import { BatchView } from '../batches/batch-view.ts'
import type { JobSegment } from './cleaning-job.ts'

/** Aborts a compaction pass. It is always caught within this directory. */
export class CorruptSegment extends Error {
  readonly baseOffset: number
  readonly position: number
  /** The lowest offset that the corrupt batch can have. */
  readonly offset: number

  constructor(
    place: { readonly baseOffset: number; readonly position: number; readonly offset: number },
    problem: string,
  ) {
    super(problem)
    this.baseOffset = place.baseOffset
    this.position = place.position
    this.offset = place.offset
  }
}

export class SegmentReader {
  #memory: Buffer

  constructor(options: { readonly bytes: number }) {
    this.#memory = Buffer.allocUnsafeSlow(Math.max(options.bytes, BATCH_HEADER_BYTES))
  }

  /**
   * Visits the batches of a segment in order; a view is valid only during its visit. `piece` is awaited after each
   * chunk and returns false to stop.
   */
  async read(
    file: File,
    segment: JobSegment,
    visit: (batch: BatchView) => 'on' | 'enough',
    piece: (bytes: number) => Promise<boolean>,
  ): Promise<'read' | 'enough' | 'stopped'> {
    const check = batchChecker(segment.baseOffset)
    let position = 0
    let offset = segment.baseOffset
    while (position < segment.sizeBytes) {
      const length = Math.min(this.#memory.length, segment.sizeBytes - position)
      const count = file.readSync(this.#memory, 0, length, position)
      const corrupted = (at: number, problem: string): CorruptSegment =>
        new CorruptSegment({ baseOffset: segment.baseOffset, position: position + at, offset }, problem)
      if (count < length) throw corrupted(count, 'the file is shorter than the log')
      let at = 0
      while (at < length) {
        const step = batchStep(this.#memory, at, length)
        if (step.kind === 'truncated') break
        if (step.kind === 'corrupt') throw corrupted(at, step.fault.message)
        if (step.magic < 2 || step.sizeBytes < BATCH_HEADER_BYTES)
          throw corrupted(at, 'no record batch of format 2 starts here')
        const batch = new BatchView(this.#memory, at)
        const problem = check(batch)
        if (problem !== null) throw corrupted(at, problem)
        offset = batch.lastOffset + 1
        if (visit(batch) === 'enough') return 'enough'
        at += step.sizeBytes
      }
      if (at === 0) this.#growFor(segment.sizeBytes - position, length, (problem) => corrupted(0, problem))
      position += at
      if (!(await piece(at))) return 'stopped'
    }
    if (offset < segment.expectedEndOffset) {
      const problem = `its indexes reference offsets up to ${segment.expectedEndOffset - 1}, but the file ends earlier`
      throw new CorruptSegment({ baseOffset: segment.baseOffset, position, offset }, problem)
    }
    return 'read'
  }

  /** Grows the buffer for a batch that does not fit. */
  #growFor(bytesLeft: number, length: number, corrupted: (problem: string) => CorruptSegment): void {
    const neededBytes = length < LOG_OVERHEAD_BYTES ? LOG_OVERHEAD_BYTES : batchSizeBytes(this.#memory, 0)
    if (neededBytes > bytesLeft) throw corrupted('a batch extends beyond the end of the segment')
    this.#memory = Buffer.allocUnsafeSlow(neededBytes)
  }
}
