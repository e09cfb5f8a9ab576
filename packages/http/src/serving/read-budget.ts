/**
 * The memory of all HTTP readers of a node: fetched batches, decoded records and unsent responses. A reader that waits
 * holds nothing, so readers cannot deadlock.
 */
import { formatBytes, HEAP_SHARES } from '@kavka/kernel'
import type { GaugeSample, Metrics, Scheduler } from '@kavka/kernel'
import { tooManyRequests } from '../http-error.ts'

/** One reader's part of the budget. */
export interface ReadMemory {
  /** A record that needs more memory than this cannot be read over HTTP. */
  readonly recordBytesMax: number
  /** Sets the size. If it does not fit, releases everything and waits briefly. Rejects with a 429 error after that. */
  reserve(bytes: number, signal: AbortSignal): Promise<void>
  /** Sets the size if it fits, and no other reader is waiting. */
  tryResize(bytes: number): boolean
  /** Sets the size even beyond the budget, for memory that is already allocated. */
  resize(bytes: number): void
  /** Releases everything. Later sizes are ignored. */
  close(): void
}

interface Holder {
  bytes: number
  isClosed: boolean
  readonly reclaim: () => void
}

interface Waiter {
  readonly bytes: number
  readonly admit: () => void
}

const WAIT_MS = 2_000

export class ReadBudget {
  readonly #bytesMax: number
  readonly #scheduler: Scheduler
  /** The holders whose size is not 0. */
  readonly #holders = new Set<Holder>()
  /** In the order of arrival. */
  readonly #waiters = new Set<Waiter>()
  /** The sum over all holders. */
  #usedBytes = 0
  #rejections = 0

  constructor(heapBytesMax: number, { scheduler, metrics }: { scheduler: Scheduler; metrics: Metrics }) {
    this.#bytesMax = Math.floor(heapBytesMax * HEAP_SHARES.httpReads)
    this.#scheduler = scheduler
    metrics.gauge({
      name: 'kavka_http_read_memory_bytes',
      help: 'Memory for records that the console and the REST Proxy are reading.',
      collect: (): GaugeSample[] => [[this.#usedBytes]],
    })
    metrics.gauge({
      name: 'kavka_http_read_memory_max_bytes',
      help: 'The limit of that memory: a quarter of the heap limit.',
      collect: (): GaugeSample[] => (Number.isFinite(this.#bytesMax) ? [[this.#bytesMax]] : []),
    })
    metrics.observedCounter({
      name: 'kavka_http_read_memory_rejections_total',
      help: 'Reads that were rejected at that limit.',
      collect: (): GaugeSample[] => [[this.#rejections]],
    })
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  /** `reclaim` is called when another reader has to wait. It should release memory that is not in active use. */
  open(reclaim: () => void): ReadMemory {
    const holder: Holder = { bytes: 0, isClosed: false, reclaim }
    return {
      recordBytesMax: this.#bytesMax / 2,
      reserve: (bytes, signal) => this.#reserve(holder, Math.min(bytes, this.#bytesMax / 2), signal),
      tryResize: (bytes) => this.#tryResize(holder, bytes),
      resize: (bytes) => this.#resize(holder, bytes),
      close: () => {
        holder.isClosed = true
        this.#resize(holder, 0)
      },
    }
  }

  #tryResize(holder: Holder, bytes: number): boolean {
    const growth = bytes - holder.bytes
    if (growth > 0 && (this.#waiters.size > 0 || this.#usedBytes + growth > this.#bytesMax)) return false
    this.#resize(holder, bytes)
    return true
  }

  #resize(holder: Holder, bytes: number): void {
    const growth = (holder.isClosed ? 0 : bytes) - holder.bytes
    holder.bytes += growth
    this.#usedBytes += growth
    if (holder.bytes > 0) this.#holders.add(holder)
    else this.#holders.delete(holder)
    if (growth < 0) this.#admitWaiters()
  }

  #admitWaiters(): void {
    for (const waiter of this.#waiters) {
      if (this.#usedBytes + waiter.bytes > this.#bytesMax) return
      waiter.admit()
    }
  }

  async #reserve(holder: Holder, bytes: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    if (this.#tryResize(holder, bytes)) return
    this.#resize(holder, 0)
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const leave = (): void => {
      timer.cancel()
      signal.removeEventListener('abort', abort)
      this.#waiters.delete(waiter)
    }
    const fail = (error: unknown): void => {
      leave()
      reject(error)
      this.#admitWaiters()
    }
    const abort = (): void => fail(signal.reason)
    const admit = (): void => {
      leave()
      this.#resize(holder, bytes)
      resolve()
    }
    const waiter = { bytes, admit }
    const timer = this.#scheduler.after(WAIT_MS, () => {
      this.#rejections++
      const message = `Other HTTP requests are using this node's ${formatBytes(this.#bytesMax)} of memory for reading records`
      fail(tooManyRequests('READ_MEMORY_EXHAUSTED', message))
    })
    signal.addEventListener('abort', abort)
    this.#waiters.add(waiter)
    this.#admitWaiters()
    for (const other of this.#holders) if (this.#waiters.has(waiter)) other.reclaim()
    return promise
  }
}
