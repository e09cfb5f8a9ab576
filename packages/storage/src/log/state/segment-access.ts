/**
 * Decides which operations may use the segment files of one log at the same time. Appends and reads are always
 * allowed. A compaction pass, its swaps and a move span many event-loop ticks; the others are synchronous.
 *
 *   starting ↓   running →   compaction pass        swap                move
 *   compaction pass          never                  never               does not start
 *   retention                is skipped             is skipped          runs; the move drops its copy
 *   move                     cancels it and waits   waits               never
 *   truncation               cancels it if hit      completes it first  runs; the move copies again
 *   close, deletion          ends by itself         completes it first  is stopped by the log manager
 */
import { assert } from '@kavka/kernel'

/** A compaction pass copies whole segments, up to `segmentsEndOffset`. A repair or a split is also a pass. */
export interface CompactionPass {
  readonly endOffset: number
  readonly segmentsEndOffset: number
}

export interface RunningSwap {
  finishNow(): void
}

export interface RunningMove {
  truncated(): void
}

export class SegmentAccess {
  #pass: CompactionPass | null = null
  #isPassCancelled = false
  #swap: RunningSwap | null = null
  #move: RunningMove | null = null
  #generation = 0

  /** Asynchronous reads and checkpoints compare this value to detect a truncation. */
  get generation(): number {
    return this.#generation
  }

  get canCompact(): boolean {
    return this.#move === null && this.#pass === null
  }

  get canApplyRetention(): boolean {
    return this.#pass === null
  }

  /** False until the compaction that a move has cancelled has stopped. */
  get canCopy(): boolean {
    return this.#pass === null && this.#swap === null
  }

  /** Null if no pass is running, or if its result must be discarded. */
  get validPass(): CompactionPass | null {
    return this.#isPassCancelled ? null : this.#pass
  }

  beginPass(pass: CompactionPass): void {
    assert(this.#pass === null, 'only one compaction runs per log')
    this.#pass = pass
    this.#isPassCancelled = this.#move !== null
  }

  endPass(): void {
    this.#pass = null
  }

  beginSwap(swap: RunningSwap): void {
    assert(this.validPass !== null, 'only a valid compaction pass replaces segments')
    this.#swap = swap
  }

  endSwap(swap: RunningSwap): void {
    if (this.#swap === swap) this.#swap = null
  }

  /** Call this before the files are truncated, renamed or closed. */
  finishSwap(): void {
    this.#swap?.finishNow()
  }

  beginMove(move: RunningMove): void {
    assert(this.#move === null, 'a log has only one move')
    this.#move = move
    this.#isPassCancelled = true
  }

  endMove(move: RunningMove): void {
    if (this.#move === move) this.#move = null
  }

  /** Call this before records are removed from the end of the log, and when the log is abandoned. */
  invalidateReads(): void {
    this.#generation++
  }

  /** The records at and above `endOffset` have been removed. Pass 0 if the log was emptied. */
  truncated(endOffset: number): void {
    if (this.#pass !== null && endOffset <= this.#pass.segmentsEndOffset) this.#isPassCancelled = true
    this.#move?.truncated()
  }
}
