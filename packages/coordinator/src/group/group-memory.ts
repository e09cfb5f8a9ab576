/**
 * Limits the heap usage of groups. Groups and their offsets cannot be evicted, so new groups are rejected at the limit.
 * Existing groups have some headroom for more members and offsets. When the headroom is used up, the groups keep
 * working but cannot grow. The limit does not apply when groups are loaded from the log.
 */
import type { HeapLimit } from '@kavka/kernel'

export interface GroupMemoryOptions {
  /** The limit for new groups. Infinity disables it. */
  readonly bytesMax: HeapLimit
}

export interface GroupMemoryUse {
  readonly bytes: number
  readonly bytesMax: number
  /** The number of rejected requests. */
  readonly refusedTotal: number
}

/**
 * The ratio of the limit for existing groups to the limit for new groups. The resulting limit is seven eighths of the
 * remaining heap.
 */
const KNOWN_GROUPS_SHARE = 7 / 6

/** A recount scans all groups, so it runs rarely. */
const COUNT_INTERVAL_MS = 10_000
/**
 * The recount interval while the limit is reached. The estimate may then be too high, because rejoining members were
 * counted twice.
 */
const FULL_COUNT_INTERVAL_MS = 1_000

export class GroupMemory {
  readonly #options: GroupMemoryOptions
  readonly #count: () => number
  /** The last count plus all additions since. */
  #bytes = 0
  #countedMs = -Infinity
  #refusedTotal = 0

  constructor(options: GroupMemoryOptions, { count }: { readonly count: () => number }) {
    this.#options = options
    this.#count = count
  }

  get refusedTotal(): number {
    return this.#refusedTotal
  }

  /** Returns false if the limit would be exceeded. */
  take(bytes: number, whose: 'new' | 'known', nowMs: number): boolean {
    const bytesMax = this.#options.bytesMax(whose === 'new' ? 1 : KNOWN_GROUPS_SHARE)
    if (bytesMax === Infinity) return true
    const seemsFull = this.#bytes + bytes > bytesMax
    if (nowMs - this.#countedMs >= (seemsFull ? FULL_COUNT_INTERVAL_MS : COUNT_INTERVAL_MS)) {
      this.#bytes = this.#count()
      this.#countedMs = nowMs
    }
    if (this.#bytes + bytes > bytesMax) {
      this.#refusedTotal++
      return false
    }
    this.#bytes += bytes
    return true
  }
}
