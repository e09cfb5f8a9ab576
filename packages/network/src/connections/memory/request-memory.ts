/**
 * A connection's share of the memory for requests. A frame is reserved as a whole before it is read. Partly read frames
 * therefore never wait for each other.
 */
import { MemoryAccount, PROGRESS_BYTES } from './memory-pool.ts'
import type { Lane, MemoryHolder, MemoryPool } from './memory-pool.ts'
import type { Peer } from '../peer.ts'
import { isExempt } from './exempt-peers.ts'

/** A frame that takes more than this share of the pool is a bulk reservation. By default, that is 4 MiB. */
const BULK_FRAME_SHARE = 1 / 32

export interface RequestMemoryHolder extends MemoryHolder {
  /** The connection may continue to read its frame. */
  memoryGranted(): void
}

export class RequestMemory {
  readonly #pool: MemoryPool
  readonly #account: MemoryAccount
  readonly #peer: Peer
  readonly #holder: RequestMemoryHolder
  #state: 'reading' | 'waiting' | 'ended' = 'reading'
  /** For the frame that is being read. */
  #reservedBytes = 0
  #bytesSinceProgress = 0
  /** New connections that stall cannot delay clients that have already delivered a large frame. */
  #lane: Lane = 'first'

  constructor(pool: MemoryPool, peer: Peer, holder: RequestMemoryHolder) {
    this.#pool = pool
    this.#account = new MemoryAccount(pool, holder)
    this.#peer = peer
    this.#holder = holder
  }

  get isWaiting(): boolean {
    return this.#state === 'waiting'
  }

  get hasReservation(): boolean {
    return this.#reservedBytes > 0
  }

  /**
   * Whether the connection may continue to read a frame. If not, `memoryGranted` is called later. Announcing a
   * frame reserves nothing.
   */
  mayRead(frameBytes: number, arrivedBytes: number): boolean {
    if (this.#state !== 'reading') return this.#state === 'ended'
    const pool = this.#pool
    if (this.#reservedBytes > 0 || this.#account.bytes + frameBytes <= pool.allowanceBytes) return true
    if (arrivedBytes < Math.min(frameBytes, pool.allowanceBytes / 2)) return true
    // Unauthenticated connections have their own limit, and must not take memory from the others.
    if (isExempt(this.#peer) || this.#peer.isAuthenticating === true) return true
    const lane = frameBytes > pool.limitBytes * BULK_FRAME_SHARE ? 'bulk' : this.#lane
    if (pool.admits(lane)) {
      this.#reserve(frameBytes, lane)
      return true
    }
    this.#state = 'waiting'
    pool.wait(lane, this.#peer.host, () => {
      if (this.#state !== 'waiting') return
      this.#state = 'reading'
      this.#reserve(frameBytes, lane)
      this.#holder.memoryGranted()
    })
    return false
  }

  received(bytes: number): void {
    this.#bytesSinceProgress += bytes
    if (this.#bytesSinceProgress < PROGRESS_BYTES) return
    this.#bytesSinceProgress = 0
    this.#account.progressed()
  }

  /** The frame is complete. It stays counted until `release`. */
  accept(sizeBytes: number): void {
    if (this.#reservedBytes > 0) this.#lane = 'ordinary'
    this.#account.add(sizeBytes - this.#reservedBytes)
    this.#reservedBytes = 0
  }

  release(sizeBytes: number): void {
    this.#account.add(-sizeBytes)
    this.#account.progressed()
  }

  /** The socket is no longer read, so frames that have already arrived need no admission. */
  endInput(): void {
    this.#state = 'ended'
    this.accept(0)
  }

  #reserve(bytes: number, lane: Lane): void {
    this.#reservedBytes = bytes
    this.#account.add(bytes, lane)
    this.#account.progressed()
  }
}
