/**
 * Bounds the memory of downloaded blocks for the whole broker. A block that a reader waits for or has only partly read
 * is protected for a while. Otherwise many readers would evict each other's blocks, and none would make progress.
 */
import type { Scheduler, TimerHandle } from '@kavka/kernel'

const PROTECTED_MS = 5_000
const RECHECK_MS = 250
/** Bounds the number of blocks too. */
const BLOCK_BYTES_MIN = 32 * 1024

export interface Resident {
  readonly sizeBytes: number
  /** `ahead`: downloaded for read-ahead and not requested yet. `finished`: a reader has reached its end. */
  readonly use: 'loading' | 'wanted' | 'ahead' | 'finished'
  evicted(): void
}

export class DownloadMemory {
  readonly #bytesMax: () => number
  readonly #scheduler: Scheduler
  /** The time of the last use, least recently used first. */
  readonly #residents = new Map<Resident, number>()
  readonly #waiting = new Map<Resident, () => void>()
  #usedBytes = 0
  #recheck: TimerHandle | null = null

  constructor(bytesMax: () => number, scheduler: Scheduler) {
    this.#bytesMax = bytesMax
    this.#scheduler = scheduler
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  /** Resolves when there is room. Blocks are admitted in the order of the calls. */
  reserve(block: Resident): Promise<void> {
    return new Promise((resolve) => {
      this.#waiting.set(block, resolve)
      this.#admit()
    })
  }

  /** Read-ahead never waits, and it leaves half of the memory to the blocks that readers ask for. */
  reserveAhead(block: Resident): boolean {
    if (this.#waiting.size > 0) return false
    let protectedBytes = weightOf(block)
    for (const [resident, usedMs] of this.#residents)
      if (!this.#isSpare(resident, usedMs)) protectedBytes += weightOf(resident)
    return protectedBytes <= this.#bytesMax() / 2 && this.#take(block)
  }

  used(block: Resident): void {
    if (this.#residents.delete(block)) this.#residents.set(block, this.#scheduler.monotonicMs())
    if (block.use === 'finished') this.#admit()
  }

  release(block: Resident): void {
    this.#remove(block)
    this.#admit()
  }

  /** The blocks that wait are never admitted. */
  stop(): void {
    this.#recheck?.cancel()
    this.#waiting.clear()
  }

  #admit(): void {
    for (const [block, admitted] of this.#waiting) {
      if (!this.#take(block)) break
      this.#waiting.delete(block)
      admitted()
    }
    if (this.#waiting.size === 0) return
    this.#recheck ??= this.#scheduler.after(RECHECK_MS, () => {
      this.#recheck = null
      this.#admit()
    })
  }

  /** A block that is larger than the limit is admitted when it is alone. */
  #take(block: Resident): boolean {
    const fits = (): boolean => this.#usedBytes === 0 || this.#usedBytes + weightOf(block) <= this.#bytesMax()
    for (const evictsAhead of [false, true]) {
      for (const [resident, usedMs] of this.#residents) {
        if (fits()) break
        if (!this.#isSpare(resident, usedMs) && !(evictsAhead && resident.use === 'ahead')) continue
        this.#remove(resident)
        resident.evicted()
      }
    }
    if (!fits()) return false
    this.#usedBytes += weightOf(block)
    this.#residents.set(block, this.#scheduler.monotonicMs())
    return true
  }

  #isSpare({ use }: Resident, usedMs: number): boolean {
    return use === 'finished' || (use !== 'loading' && this.#scheduler.monotonicMs() - usedMs > PROTECTED_MS)
  }

  #remove(block: Resident): void {
    if (this.#residents.delete(block)) this.#usedBytes -= weightOf(block)
  }
}

function weightOf({ sizeBytes }: Resident): number {
  return Math.max(sizeBytes, BLOCK_BYTES_MIN)
}
