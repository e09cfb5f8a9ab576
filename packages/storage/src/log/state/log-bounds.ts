/** Owns the log start offset, the high watermark and the log end offset of one log. */
import { assert } from '@kavka/kernel'

export interface LoadedBounds {
  readonly logStartOffset: number
  readonly logEndOffset: number
}

export class LogBounds {
  readonly #name: string
  /** Synchronously and durably writes the log start offsets and high watermarks. */
  readonly #record: () => void
  #logStartOffset: number
  #checkpointedLogStart: number
  #logEndOffset: number
  #highWatermark: number
  #isHighWatermarkKnown = false
  #committedEndOffset: number

  constructor(name: string, loaded: LoadedBounds, checkpointedHighWatermark: number, record: () => void) {
    this.#name = name
    this.#record = record
    this.#logStartOffset = loaded.logStartOffset
    this.#checkpointedLogStart = loaded.logStartOffset
    this.#logEndOffset = loaded.logEndOffset
    this.#highWatermark = loaded.logStartOffset
    this.#committedEndOffset = Math.min(checkpointedHighWatermark, loaded.logEndOffset)
  }

  get logStartOffset(): number {
    return this.#logStartOffset
  }

  /** The highest log start offset that is known to be in the checkpoint file. */
  get checkpointedLogStart(): number {
    return this.#checkpointedLogStart
  }

  get logEndOffset(): number {
    return this.#logEndOffset
  }

  get highWatermark(): number {
    return this.#highWatermark
  }

  /**
   * After startup, the high watermark defaults to the log start offset, and this flag is false. It becomes true on the
   * first update, truncation or append.
   */
  get isHighWatermarkKnown(): boolean {
    return this.#isHighWatermarkKnown
  }

  /** The highest high watermark of the current records, including the one that was checkpointed before a restart. */
  get committedEndOffset(): number {
    return this.#committedEndOffset
  }

  appended(logEndOffset: number): void {
    this.#logEndOffset = logEndOffset
    this.#isHighWatermarkKnown = true
  }

  moveHighWatermark(highWatermark: number): void {
    const logEndOffset = this.#logEndOffset
    assert(highWatermark <= logEndOffset, 'high watermark beyond the log end', {
      highWatermark,
      logEndOffset,
      log: this.#name,
    })
    this.#highWatermark = Math.max(highWatermark, this.#logStartOffset)
    this.#committedEndOffset = Math.max(this.#committedEndOffset, highWatermark)
    this.#isHighWatermarkKnown = true
  }

  advanceLogStart(startOffset: number): void {
    assert(startOffset > this.#logStartOffset, 'only a reset lowers the log start', { startOffset, log: this.#name })
    this.#logStartOffset = startOffset
  }

  /** The checkpoint file holds `startOffset`. A reset may have lowered the log start offset since. */
  logStartCheckpointed(startOffset: number): void {
    this.#checkpointedLogStart = Math.max(this.#checkpointedLogStart, Math.min(startOffset, this.#logStartOffset))
  }

  /** The records at and above `endOffset` have been removed. */
  truncated(endOffset: number): void {
    this.#committedEndOffset = Math.min(this.#committedEndOffset, endOffset)
    this.#replace(this.#logStartOffset, Math.min(this.#highWatermark, endOffset), endOffset)
  }

  /** All records have been removed. The next batch starts at `baseOffset`, which can be below `logStartOffset`. */
  emptied(baseOffset: number, logStartOffset: number): void {
    const highWatermark = Math.min(Math.max(this.#highWatermark, logStartOffset), Math.max(baseOffset, logStartOffset))
    this.#committedEndOffset = 0
    this.#replace(logStartOffset, highWatermark, baseOffset)
  }

  /**
   * Lower values are checkpointed immediately. With stale values, startup would empty a log that ends below its
   * recorded start, and treat newer records as committed. It would also miss a start inside the first batch.
   */
  #replace(logStartOffset: number, highWatermark: number, logEndOffset: number): void {
    const isLower = logStartOffset < this.#logStartOffset || highWatermark < this.#highWatermark
    this.#logStartOffset = logStartOffset
    this.#highWatermark = highWatermark
    this.#logEndOffset = logEndOffset
    this.#isHighWatermarkKnown = true
    this.#checkpointedLogStart = Math.min(this.#checkpointedLogStart, logStartOffset)
    if (isLower || logEndOffset < logStartOffset) this.#record()
  }
}
