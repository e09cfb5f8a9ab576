/**
 * A node's budget for requests or for responses. The pool only counts bytes. It admits a reservation of any size while
 * it is below its limit, so the last one may exceed the limit and nothing is too large to proceed. While reservations
 * wait, it closes connections that hold memory without making progress.
 */
import { assert } from '@kavka/kernel'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { FairQueue } from '../fair-queue.ts'

/** A connection may hold this much without asking. Node.js reads as much from a socket at once. */
const ALLOWANCE_BYTES = 64 * 1024
const ALLOWANCES_PER_LIMIT_MIN = 16
const CHECK_INTERVAL_MS = 500
export const STALL_MS_MAX = 5_000
/** A client that transfers less than this within the stall timeout makes no progress. */
export const PROGRESS_BYTES = 256 * 1024
const LOG_INTERVAL_MS = 60_000

/**
 * Each lane has its own queue. `bulk` is for very large requests and for fetch responses. `first` is for the first
 * large request of a connection. Each of the two may use only a share of the pool, which leaves room for `ordinary`.
 */
export type Lane = 'ordinary' | 'first' | 'bulk'
const LANES: readonly Lane[] = ['ordinary', 'first', 'bulk']

export type MemoryKind = 'request' | 'response'

export interface MemoryPoolOptions {
  readonly kind: MemoryKind
  readonly setting: string
  /** Zero or less disables the limit. */
  readonly limitBytes: number
  /** The share of the pool that each lane other than `ordinary` may use. */
  readonly laneShare: number
}

/** The connection behind an account. These functions are called only while other connections wait for memory. */
export interface MemoryHolder {
  /** Asks the connection to release memory soon if it can. */
  memoryWanted(kind: MemoryKind): void
  /** Whether the memory is held because of the client, and not because the node is still working on a request. */
  dependsOnPeer(kind: MemoryKind): boolean
  evict(reason: string): void
}

export class MemoryPool {
  readonly limitBytes: number
  readonly allowanceBytes: number
  /** Read on each scrape. */
  readonly totals = { usedBytes: 0, depletedMs: 0, evictions: 0 }
  readonly #options: MemoryPoolOptions
  readonly #scheduler: Scheduler
  readonly #logger: Logger
  /** The accounts that exceed the allowance. Only their bytes count toward the limit. */
  readonly #holders = new Set<MemoryAccount>()
  readonly #held = { ordinary: 0, first: 0, bulk: 0 }
  readonly #queues = {
    ordinary: new FairQueue<() => void>(),
    first: new FairQueue<() => void>(),
    bulk: new FairQueue<() => void>(),
  }
  #timer: TimerHandle | null = null
  #isGrantScheduled = false
  #waitingSinceMs = 0
  #loggedMs = -Infinity

  constructor(options: MemoryPoolOptions, deps: { readonly scheduler: Scheduler; readonly logger: Logger }) {
    this.#options = options
    this.#scheduler = deps.scheduler
    this.#logger = deps.logger
    this.limitBytes = options.limitBytes > 0 ? options.limitBytes : Infinity
    this.allowanceBytes = Math.min(ALLOWANCE_BYTES, this.limitBytes / ALLOWANCES_PER_LIMIT_MIN)
  }

  get waiting(): number {
    return this.#queues.ordinary.size + this.#queues.first.size + this.#queues.bulk.size
  }

  get availableBytes(): number {
    return Math.max(0, this.limitBytes - this.#held.ordinary - this.#held.first - this.#held.bulk)
  }

  /** Whether a reservation may be made now. Otherwise the caller must `wait`. */
  admits(lane: Lane): boolean {
    return this.#queues[lane].size === 0 && this.#hasRoom(lane)
  }

  /** `granted` must add the reserved bytes to its account before it returns. */
  wait(lane: Lane, address: string, granted: () => void): void {
    if (this.waiting === 0) this.#waitingSinceMs = this.#scheduler.monotonicMs()
    this.#queues[lane].push(address, granted)
    this.#timer ??= this.#scheduler.after(CHECK_INTERVAL_MS, () => this.#check())
  }

  stop(): void {
    this.#timer?.cancel()
  }

  /** For `MemoryAccount`: replaces the account's previous contribution with its current one. */
  update(account: MemoryAccount, previousBytes: number, previousLane: Lane): void {
    const { bytes, lane } = account
    this.totals.usedBytes += bytes - previousBytes
    const [wasHolder, isHolder] = [previousBytes > this.allowanceBytes, bytes > this.allowanceBytes]
    if (isHolder) this.#held[lane] += bytes
    if (isHolder && !wasHolder) this.#holders.add(account)
    if (!wasHolder) return
    this.#held[previousLane] -= previousBytes
    if (!isHolder) this.#holders.delete(account)
    if (this.waiting === 0 || this.#isGrantScheduled) return
    this.#isGrantScheduled = true
    this.#scheduler.soon(() => this.#grant())
  }

  /** No lane can starve another: an empty lane always admits a reservation, and its excess is ignored. */
  #hasRoom(lane: Lane): boolean {
    const { ordinary, first, bulk } = this.#held
    const laneBytesMax = this.limitBytes * this.#options.laneShare
    const others = first + Math.min(bulk, laneBytesMax)
    if (lane === 'ordinary') return ordinary + Math.min(others, (this.limitBytes + laneBytesMax) / 2) < this.limitBytes
    return this.#held[lane] === 0 || (this.#held[lane] < laneBytesMax && ordinary + others < this.limitBytes)
  }

  #grant(): void {
    this.#isGrantScheduled = false
    if (this.waiting === 0) return
    const nowMs = this.#scheduler.monotonicMs()
    this.totals.depletedMs += nowMs - this.#waitingSinceMs
    this.#waitingSinceMs = nowMs
    for (const lane of LANES) while (this.#queues[lane].size > 0 && this.#hasRoom(lane)) this.#queues[lane].shift()!()
  }

  #check(): void {
    const nowMs = this.#scheduler.monotonicMs()
    const { kind, setting } = this.#options
    for (const account of this.#holders) {
      account.holder.memoryWanted(kind)
      if (account.stalledMs(kind, nowMs) < STALL_MS_MAX) continue
      this.totals.evictions++
      account.holder.evict(
        `it held ${account.bytes} bytes of ${kind} memory for ${STALL_MS_MAX} ms without progress while other clients waited for memory (${setting})`,
      )
    }
    this.#grant()
    this.#timer = this.waiting === 0 ? null : this.#scheduler.after(CHECK_INTERVAL_MS, () => this.#check())
    if (this.waiting > 0 && nowMs - this.#loggedMs >= LOG_INTERVAL_MS) this.#logDepletion(nowMs)
  }

  #logDepletion(nowMs: number): void {
    this.#loggedMs = nowMs
    const { kind, setting } = this.#options
    const { waiting, limitBytes } = this
    this.#logger.warn(
      { event: 'memory-pool-depleted', pool: kind, usedBytes: this.totals.usedBytes, limitBytes, waiting },
      `The memory pool for ${kind}s is depleted (${setting}=${limitBytes}). ${this.#holders.size} connections hold it, and ${waiting} requests wait. Look for slow clients and slow replicas, or raise the setting`,
    )
  }
}

/** The bytes that one connection holds in a pool. */
export class MemoryAccount {
  readonly holder: MemoryHolder
  bytes = 0
  /** The lane of the latest reservation. */
  lane: Lane = 'ordinary'
  readonly #pool: MemoryPool
  /** Set by the pool's checks, so that the clock is not read unless memory is scarce. */
  #stalledSinceMs: number | null = null

  constructor(pool: MemoryPool, holder: MemoryHolder) {
    this.#pool = pool
    this.holder = holder
  }

  /** A negative number releases memory. */
  add(bytes: number, lane: Lane = this.lane): void {
    const { bytes: previousBytes, lane: previousLane } = this
    this.bytes += bytes
    this.lane = lane
    assert(this.bytes >= 0, 'a connection cannot release more memory than it holds')
    this.#pool.update(this, previousBytes, previousLane)
  }

  progressed(): void {
    this.#stalledSinceMs = null
  }

  stalledMs(kind: MemoryKind, nowMs: number): number {
    this.#stalledSinceMs = this.holder.dependsOnPeer(kind) ? (this.#stalledSinceMs ?? nowMs) : null
    return nowMs - (this.#stalledSinceMs ?? nowMs)
  }
}

export interface MemoryPools {
  readonly requests: MemoryPool
  readonly responses: MemoryPool
}

export function createMemoryPools(
  limits: { readonly requestBytes: number; readonly responseBytes: number },
  deps: { readonly scheduler: Scheduler; readonly logger: Logger },
): MemoryPools {
  return {
    requests: new MemoryPool(
      { kind: 'request', setting: 'queued.max.request.bytes', limitBytes: limits.requestBytes, laneShare: 1 / 2 },
      deps,
    ),
    responses: new MemoryPool(
      {
        kind: 'response',
        setting: 'kavka.queued.max.response.bytes',
        limitBytes: limits.responseBytes,
        laneShare: 7 / 8,
      },
      deps,
    ),
  }
}
