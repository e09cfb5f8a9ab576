/**
 * A bounded cache of the recent batches of all logs, so that followers and caught-up consumers do not read files. Small
 * appends are copied into slabs. Otherwise a batch would keep its socket buffer in memory until an old-generation
 * garbage collection. That buffer is up to four times larger than the batch.
 */
import { assert } from '@kavka/kernel'

/** The overhead per entry, which also bounds the number of tiny batches. */
const ENTRY_OVERHEAD_BYTES = 256
/** Copying 16 KiB takes 2 microseconds. */
const SLAB_BYTES = 256 * 1024
/** Larger appends are not copied into slabs. */
const COPIED_BYTES_MAX = SLAB_BYTES / 4
const PINNED_FACTOR_MAX = 1.25
const HOLES_COMPACTED_AT = 1_024

export interface CachedRun {
  readonly baseOffset: number
  /** Exclusive. */
  readonly nextOffset: number
  /** Whole batches, contiguous in the log. */
  readonly records: Buffer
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
  #slab: Buffer | null = null
  #slabBytes = 0

  constructor(options: { readonly bytesMax: number }) {
    this.#bytesMax = options.bytesMax
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Creates an empty tail for one log. */
  tail(): LogTail {
    return new LogTail(this)
  }

  /** For LogTail: returns the records in a buffer that retains little other memory. */
  memoryFor(records: Buffer): Buffer {
    if (this.#bytesMax === 0) return records
    if (records.length <= COPIED_BYTES_MAX) return this.#copyIntoSlab(records)
    return records.buffer.byteLength > records.length * PINNED_FACTOR_MAX ? copyOf(records) : records
  }

  #copyIntoSlab(records: Buffer): Buffer {
    if (this.#slab === null || this.#slabBytes + records.length > SLAB_BYTES) {
      this.#slab = Buffer.allocUnsafeSlow(SLAB_BYTES)
      this.#slabBytes = 0
    }
    const copy = this.#slab.subarray(this.#slabBytes, this.#slabBytes + records.length)
    copy.set(records)
    this.#slabBytes += records.length
    return copy
  }

  /** For LogTail. */
  charge(tail: LogTail, bytes: number): void {
    this.#bytes += bytes
    this.#order.push(tail)
    this.#costs.push(bytes)
    this.#queuedBytes += bytes
    while (this.#queuedBytes > this.#bytesMax) {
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
  #runs: CachedRun[] = []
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
    return this.#runs[this.#head]?.baseOffset ?? null
  }

  add(baseOffset: number, nextOffset: number, records: Buffer): void {
    const kept = this.#cache.memoryFor(records)
    this.#runs.push({ baseOffset, nextOffset, records: kept })
    this.#cache.charge(this, cost(kept))
  }

  /** Returns the runs from the one that contains `offset`, or null if `offset` is not cached. */
  from(offset: number): readonly CachedRun[] | null {
    const first = this.#runs[this.#head]
    if (first === undefined || offset < first.baseOffset || offset >= this.#runs.at(-1)!.nextOffset) return null
    let low = this.#head
    let high = this.#runs.length - 1
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#runs[middle]!.nextOffset <= offset) low = middle + 1
      else high = middle
    }
    return this.#runs.slice(low, Math.min(this.#runs.length, low + RUNS_PER_READ_MAX))
  }

  clear(): void {
    if (this.#runs.length === 0) return
    for (let i = this.#head; i < this.#runs.length; i++) this.#cache.release(cost(this.#runs[i]!.records))
    this.#staleQueueEntries += this.#runs.length - this.#head
    this.#runs = []
    this.#head = 0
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
    const oldest = this.#runs[this.#head]
    assert(oldest !== undefined, 'an eviction queue entry must have a run')
    this.#cache.release(cost(oldest.records))
    // Release the records before the array is compacted, or the cache could retain twice its limit.
    this.#runs[this.#head++] = SPENT
    if (this.#head >= HOLES_COMPACTED_AT || this.#head === this.#runs.length) {
      this.#runs = this.#runs.slice(this.#head)
      this.#head = 0
    }
  }
}

const SPENT: CachedRun = { baseOffset: -1, nextOffset: -1, records: Buffer.alloc(0) }

/** The maximum number of runs per read. */
const RUNS_PER_READ_MAX = 4_096

function cost(records: Buffer): number {
  return records.length + ENTRY_OVERHEAD_BYTES
}

function copyOf(records: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(records.length)
  records.copy(copy)
  return copy
}
