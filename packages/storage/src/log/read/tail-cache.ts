/** A bounded cache of the recent batches of all logs, so that followers and caught-up consumers do not read files. */
import { assert, rangeOf } from '@kavka/kernel'
import { Slab, TailSlabs } from './tail-slabs.ts'

/** The overhead per entry, which also bounds the number of tiny batches. */
const ENTRY_OVERHEAD_BYTES = 256
const HOLES_COMPACTED_AT = 1_024
/** The numbers that describe a run. `start` is its position in its slab. */
const RUN = { baseOffset: 0, nextOffset: 1, start: 2, sizeBytes: 3, size: 4 } as const

export interface CachedRun {
  readonly baseOffset: number
  /** Exclusive. */
  readonly nextOffset: number
  /** Whole batches, contiguous in the log. Retain `slab` to use them after the next change of the cache. */
  readonly records: Buffer
  readonly slab: Slab
}

export class TailCache {
  readonly #bytesMax: number
  #bytes = 0
  /** The eviction queue across all logs, with one entry per run, oldest first. Entries before `#head` are consumed. */
  #order: (LogTail | null)[] = []
  /** The cost of each entry of `#order`. */
  #costs: number[] = []
  /**
   * Includes the runs that retention or truncation has removed. Otherwise a cache that never fills would never consume
   * its queue, and a few old runs could each retain a whole slab.
   */
  #queuedBytes = 0
  #head = 0
  #isIdle = true
  /** For LogTail. */
  readonly slabs: TailSlabs

  constructor(options: { readonly bytesMax: number; readonly overwritesReleased?: boolean }) {
    this.#bytesMax = options.bytesMax
    this.slabs = new TailSlabs(options.bytesMax, options.overwritesReleased ?? false)
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Creates an empty tail for one log. */
  tail(): LogTail {
    return new LogTail(this)
  }

  /** Call this periodically. It empties the cache and frees its memory if nothing was added since the last call. */
  freeIfIdle(): void {
    if (this.#isIdle) {
      this.#evictAbove(0)
      this.slabs.freeUnused()
    }
    this.#isIdle = true
  }

  /** For LogTail. `skippedBytes` count until the queue reaches this run. */
  charge(tail: LogTail, bytes: number, skippedBytes: number): void {
    this.#bytes += bytes
    this.#order.push(tail)
    this.#costs.push(bytes + skippedBytes)
    this.#queuedBytes += bytes + skippedBytes
    this.#isIdle = false
    this.#evictAbove(this.#bytesMax)
  }

  #evictAbove(bytesMax: number): void {
    while (this.#queuedBytes > bytesMax) {
      this.#queuedBytes -= this.#costs[this.#head]!
      const oldest = this.#order[this.#head]!
      this.#order[this.#head++] = null
      // A cleared or truncated tail leaves stale queue entries, which free nothing.
      if (oldest !== null) oldest.evictNext()
    }
    if (this.#head >= HOLES_COMPACTED_AT && this.#head * 2 >= this.#order.length) {
      this.#order = this.#order.slice(this.#head)
      this.#costs = this.#costs.slice(this.#head)
      this.#head = 0
    }
  }

  /** For LogTail. */
  release(bytes: number): void {
    this.#bytes -= bytes
    assert(this.#bytes >= 0, 'tail cache released more than it held')
  }
}

/** The recent runs of batches of one log. Together they form a gapless suffix of the appended data. */
export class LogTail {
  readonly #cache: TailCache
  /**
   * One slab and `RUN.size` numbers for each run. Objects would outlive the young generation, and every full garbage
   * collection would have to mark them. The runs before `#head` are evicted.
   */
  #slabs: Slab[] = []
  #numbers: number[] = []
  #head = 0
  /**
   * The number of eviction queue entries that belong to runs that were already removed. These entries come before the
   * entries of the live runs.
   */
  #staleQueueEntries = 0

  constructor(cache: TailCache) {
    this.#cache = cache
  }

  /** The first cached offset, or null if the tail is empty. */
  get startOffset(): number | null {
    return this.#head < this.#slabs.length ? this.#number(this.#head, RUN.baseOffset) : null
  }

  add(baseOffset: number, nextOffset: number, records: Buffer): void {
    const { slab, start, skippedBytes } = this.#cache.slabs.store(records)
    this.#slabs.push(slab)
    this.#numbers.push(baseOffset, nextOffset, start, records.length)
    this.#cache.charge(this, records.length + ENTRY_OVERHEAD_BYTES, skippedBytes)
  }

  /**
   * Returns the runs from the one that contains `offset`, or null if `offset` is not cached. They end when those after
   * the first one exceed `bytesMax`.
   */
  from(offset: number, bytesMax = Infinity): readonly CachedRun[] | null {
    const first = this.#indexOf(offset)
    if (first < 0) return null
    const end = Math.min(this.#slabs.length, first + RUNS_PER_READ_MAX)
    const runs = [this.#run(first)]
    for (let index = first + 1, bytes = 0; index < end && bytes <= bytesMax; index++) {
      runs.push(this.#run(index))
      bytes += this.#number(index, RUN.sizeBytes)
    }
    return runs
  }

  clear(): void {
    const count = this.#slabs.length
    if (count === 0) return
    for (let index = this.#head; index < count; index++) this.#release(index)
    this.#staleQueueEntries += count - this.#head
    this.#dropBefore(count)
  }

  /** Evicts the runs that begin below `offset`, because the segments that held them were compacted or deleted. */
  evictBelow(offset: number): void {
    while ((this.startOffset ?? Infinity) < offset) {
      this.#evictOldest()
      this.#staleQueueEntries++
    }
  }

  /** For TailCache: handles this log's oldest eviction queue entry. */
  evictNext(): void {
    if (this.#staleQueueEntries > 0) {
      this.#staleQueueEntries--
      return
    }
    this.#evictOldest()
  }

  #evictOldest(): void {
    assert(this.#head < this.#slabs.length, 'an eviction queue entry must have a run')
    this.#release(this.#head)
    // Release the records before the array is compacted, or the cache could retain twice its limit.
    this.#slabs[this.#head++] = SPENT
    if (this.#head >= HOLES_COMPACTED_AT || this.#head === this.#slabs.length) this.#dropBefore(this.#head)
  }

  #dropBefore(index: number): void {
    this.#slabs = this.#slabs.slice(index)
    this.#numbers = this.#numbers.slice(index * RUN.size)
    this.#head = 0
  }

  #release(index: number): void {
    this.#slabs[index]!.release()
    this.#cache.release(this.#number(index, RUN.sizeBytes) + ENTRY_OVERHEAD_BYTES)
  }

  /** Returns -1 if `offset` is not cached. Most readers are near the end, so the search starts there. */
  #indexOf(offset: number): number {
    let high = this.#slabs.length - 1
    if (high < this.#head || offset >= this.#number(high, RUN.nextOffset)) return -1
    let low = high
    for (let step = 1; offset < this.#number(low, RUN.baseOffset); step *= 2) {
      if (low === this.#head) return -1
      low = Math.max(this.#head, low - step)
    }
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#number(middle, RUN.nextOffset) <= offset) low = middle + 1
      else high = middle
    }
    return low
  }

  #run(index: number): CachedRun {
    const start = this.#number(index, RUN.start)
    const slab = this.#slabs[index]!
    return {
      baseOffset: this.#number(index, RUN.baseOffset),
      nextOffset: this.#number(index, RUN.nextOffset),
      records: rangeOf(slab.bytes, start, start + this.#number(index, RUN.sizeBytes)),
      slab,
    }
  }

  #number(index: number, field: number): number {
    return this.#numbers[index * RUN.size + field]!
  }
}

const SPENT = new Slab(Buffer.alloc(0), null)

/** The maximum number of runs per read. */
const RUNS_PER_READ_MAX = 4_096
