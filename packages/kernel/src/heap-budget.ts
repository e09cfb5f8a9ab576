/** Divides a node's heap among the kinds of state that clients can create. */
import type { Clock } from './time.ts'

/** The limit of each kind, as a fraction of the heap. */
export const HEAP_SHARES = {
  // Stored state cannot be evicted. Additions are rejected at these limits, and at the total of `HeapBudget`.
  /** Of the heap that remains after `OWN_HEAP_BYTES`. A fuller heap would cause constant garbage collection. */
  groups: 3 / 4,
  /** Includes the replicas that the metadata assigns to the node. */
  metadata: 1 / 2,
  /** Leaves room for a reload, and for a list of all schemas. */
  schemas: 1 / 8,
  // These kinds are evicted or released at their limits.
  producers: 1 / 16,
  transactionalIds: 1 / 16,
  fetchSessions: 1 / 16,
  lagHistories: 1 / 16,
  parsedSchemas: 1 / 8,
  httpReads: 1 / 4,
  /** New connections are rejected at this limit. Clients can use three quarters of it. */
  connections: 2 / 3,
} as const

/** The heap that a node needs without any stored state. */
const OWN_HEAP_BYTES = 32 * 2 ** 20
/** The share for groups in a very small heap. */
const GROUPS_SHARE_MIN = 1 / 4
/** Each stored kind can always use this share. The total exceeds the largest limit by the same share. */
const RESERVED_SHARE = 1 / 32
/** A count scans all state of its kind. */
const COUNT_INTERVAL_MS = 1_000

export type StoredKind = 'groups' | 'metadata' | 'schemas'

/** Returns the current limit in bytes. `headroom` is a factor on the kind's own limit, for requests with priority. */
export type HeapLimit = (headroom?: number) => number

interface Usage {
  readonly count: () => number
  bytes: number
  countedMs: number
}

/** Lowers the limit of each stored kind as the others grow, so that they fit into the heap together. */
export class HeapBudget {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #ownBytesMax: Readonly<Record<StoredKind, number>>
  readonly #reservedBytes: number
  readonly #totalBytesMax: number
  readonly #usages = new Map<StoredKind, Usage>()

  /** Infinity disables the limits. */
  constructor(heapBytesMax: number, clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
    this.#ownBytesMax = {
      groups: Math.max(heapBytesMax * GROUPS_SHARE_MIN, (heapBytesMax - OWN_HEAP_BYTES) * HEAP_SHARES.groups),
      metadata: heapBytesMax * HEAP_SHARES.metadata,
      schemas: heapBytesMax * HEAP_SHARES.schemas,
    }
    this.#reservedBytes = heapBytesMax * RESERVED_SHARE
    this.#totalBytesMax = Math.max(this.#ownBytesMax.groups, this.#ownBytesMax.metadata) + this.#reservedBytes
  }

  /** `count` returns the estimated heap usage of the kind on this node. */
  track(kind: StoredKind, count: () => number): void {
    this.#usages.set(kind, { count, bytes: 0, countedMs: -Infinity })
  }

  limitOf(kind: StoredKind): HeapLimit {
    const ownBytesMax = this.#ownBytesMax[kind]
    if (ownBytesMax === Infinity) return () => Infinity
    return (headroom = 1) => {
      const availableBytes = Math.max(this.#reservedBytes, this.#totalBytesMax - this.#bytesExcept(kind))
      return Math.min(ownBytesMax, availableBytes) + ownBytesMax * (headroom - 1)
    }
  }

  #bytesExcept(excluded: StoredKind): number {
    const nowMs = this.#clock.monotonicMs()
    let bytes = 0
    for (const [kind, usage] of this.#usages) {
      if (kind === excluded) continue
      if (nowMs - usage.countedMs >= COUNT_INTERVAL_MS) {
        usage.bytes = usage.count()
        usage.countedMs = nowMs
      }
      bytes += usage.bytes
    }
    return bytes
  }
}
