/**
 * A connection's share of the memory for responses: reservations of running requests, responses that wait for their
 * turn, and responses that the socket has not sent.
 */
import type { ReplyMemory } from '@kavka/kernel'
import type { Peer } from '../peer.ts'
import { isExempt } from './exempt-peers.ts'
import { MemoryAccount, PROGRESS_BYTES } from './memory-pool.ts'
import type { Lane, MemoryHolder, MemoryPool } from './memory-pool.ts'

/**
 * A reservation gets at most this share of the available memory. Responses thus shrink as slow consumers fill the pool,
 * until they fit into the kernel's socket buffers and hold no memory at all.
 */
const SHARE_OF_AVAILABLE = 1 / 8
const ALLOWANCES_PER_GRANT_MIN = 4
/** A slow reader must finish within about 20 s, before the fetches that wait for its memory time out. */
const PROGRESS_SHARE_OF_UNSENT = 1 / 4

export class ResponseMemory {
  readonly #pool: MemoryPool
  readonly #account: MemoryAccount
  readonly #peer: Peer
  #unsentBytes = 0
  #flushedBytesAtProgress = 0
  #isClosed = false

  constructor(pool: MemoryPool, peer: Peer, holder: MemoryHolder) {
    this.#pool = pool
    this.#account = new MemoryAccount(pool, holder)
    this.#peer = peer
  }

  get unsentBytes(): number {
    return this.#unsentBytes
  }

  /** Whether the client must read its responses before even a small request may start. */
  get isBacklogged(): boolean {
    return this.#unsentBytes > this.#pool.allowanceBytes && !this.#pool.admits('bulk')
  }

  written(bytes: number): void {
    if (this.#isClosed) return
    this.#unsentBytes += bytes
    this.#account.add(bytes)
  }

  sent(bytes: number): void {
    this.written(-bytes)
    this.#account.progressed()
  }

  /** Counts a partly sent response as progress. `flushedBytes` is the socket's total. */
  flushed(flushedBytes: number): void {
    const requiredBytes = Math.max(PROGRESS_BYTES, this.#unsentBytes * PROGRESS_SHARE_OF_UNSENT)
    if (flushedBytes - this.#flushedBytesAtProgress < requiredBytes) return
    this.#flushedBytesAtProgress = flushedBytes
    this.#account.progressed()
  }

  /** A destroyed socket does not always complete its writes. */
  closed(): void {
    this.written(-this.#unsentBytes)
    this.#isClosed = true
  }

  add(bytes: number): void {
    this.#account.add(bytes)
  }

  reserve(wantedBytes: number, lane: Lane, granted: (bytes: number) => void): void {
    const pool = this.#pool
    const grant = (): void => {
      const share = Math.max(pool.availableBytes * SHARE_OF_AVAILABLE, pool.allowanceBytes * ALLOWANCES_PER_GRANT_MIN)
      const bytes = Math.min(wantedBytes, Math.ceil(share))
      this.#account.add(0, lane)
      granted(bytes)
    }
    if (pool.admits(lane) || isExempt(this.#peer)) grant()
    else pool.wait(lane, this.#peer.host, grant)
  }
}

/** The response memory of one request. */
export class ReplyReservation implements ReplyMemory {
  readonly #memory: Pick<ResponseMemory, 'add' | 'reserve'>
  readonly #lane: Lane
  /** Null after `end`. A read can outlast its request, if the request times out during the read. */
  #bytes: number | null = 0

  constructor(memory: Pick<ResponseMemory, 'add' | 'reserve'>, lane: Lane) {
    this.#memory = memory
    this.#lane = lane
  }

  reserve(wantedBytes: number): number | Promise<number> {
    let grantedBytes: number | null = null
    let resolve: ((bytes: number) => void) | null = null
    this.#memory.reserve(wantedBytes, this.#lane, (bytes) => {
      this.adjust(bytes)
      grantedBytes = bytes
      resolve?.(bytes)
    })
    return grantedBytes ?? new Promise((resolved) => (resolve = resolved))
  }

  adjust(bytes: number): void {
    if (this.#bytes === null) return
    this.#bytes += bytes
    this.#memory.add(bytes)
  }

  end(): void {
    this.adjust(-(this.#bytes ?? 0))
    this.#bytes = null
  }
}
