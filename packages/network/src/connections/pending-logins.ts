/**
 * Tracks connections that have not completed TLS or SASL authentication. Their number, age and memory are limited, so
 * that unauthenticated clients cannot exhaust the node's resources. Eviction starts with the network that has the most
 * pending connections, so a flood from one address does not affect other clients.
 */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { networkOf } from '../sockets/network-of.ts'

/** Authentication takes milliseconds, and clients time out after 10 to 30 seconds. */
export const LOGIN_MS_MAX = 30_000
export const PENDING_LOGINS_MAX = 1_000
/**
 * The limit on bytes received from all pending connections. Authentication needs a few hundred bytes, or a few thousand
 * with a large token.
 */
export const PENDING_BYTES_MAX = 32 * 1024 * 1024

export interface PendingLogin {
  received(bytes: number): void
  /** Call when the connection has authenticated or closed. */
  leave(): void
}

interface Waiting {
  readonly timer: TimerHandle
  readonly network: string
  readonly evict: (reason: string) => void
  bytes: number
}

export class PendingLogins {
  readonly #scheduler: Scheduler
  /** Keyed by network, oldest connection first. */
  readonly #pending = new Map<string, Set<Waiting>>()
  #size = 0
  #bytes = 0
  /** Called when a connection is no longer pending. */
  onLeave = (): void => {}

  constructor({ scheduler }: { readonly scheduler: Scheduler }) {
    this.#scheduler = scheduler
  }

  get size(): number {
    return this.#size
  }

  /** The number of pending connections of the network that has the most. */
  get largestCount(): number {
    return this.#largest().size
  }

  countOf(address: string): number {
    return this.#pending.get(networkOf(address))?.size ?? 0
  }

  /**
   * `evict` is called on timeout or to make room. The oldest connection goes first, because it is the least likely to
   * authenticate.
   */
  enter(address: string, evict: (reason: string) => void): PendingLogin {
    const timer = this.#scheduler.after(LOGIN_MS_MAX, () =>
      this.#evict(waiting, `not authenticated within ${LOGIN_MS_MAX} ms`),
    )
    const waiting: Waiting = { timer, network: networkOf(address), evict, bytes: 0 }
    if (this.#size >= PENDING_LOGINS_MAX) {
      const [first] = this.#largest()
      this.#evict(
        first!,
        `too many unauthenticated connections (${PENDING_LOGINS_MAX}); this was the oldest from the address with the most`,
      )
    }
    this.#add(waiting)
    return { received: (bytes) => this.#received(waiting, bytes), leave: () => void this.#delete(waiting) }
  }

  #largest(): ReadonlySet<Waiting> {
    let largest: ReadonlySet<Waiting> = new Set()
    for (const pending of this.#pending.values()) if (pending.size > largest.size) largest = pending
    return largest
  }

  #received(waiting: Waiting, bytes: number): void {
    if (this.#pending.get(waiting.network)?.has(waiting) !== true) return
    waiting.bytes += bytes
    this.#bytes += bytes
    if (this.#bytes <= PENDING_BYTES_MAX) return
    let heaviest = waiting
    for (const pending of this.#pending.values())
      for (const each of pending) if (each.bytes > heaviest.bytes) heaviest = each
    this.#evict(
      heaviest,
      `unauthenticated connections have sent more than ${PENDING_BYTES_MAX} bytes, and this one sent the most`,
    )
  }

  #evict(waiting: Waiting, reason: string): void {
    if (this.#delete(waiting)) waiting.evict(reason)
  }

  #add(waiting: Waiting): void {
    const { network } = waiting
    this.#pending.getOrInsertComputed(network, () => new Set()).add(waiting)
    this.#size++
  }

  /** Returns false if the connection was not pending. */
  #delete(waiting: Waiting): boolean {
    const { timer, network, bytes } = waiting
    timer.cancel()
    const pending = this.#pending.get(network)
    if (pending?.delete(waiting) !== true) return false
    if (pending.size === 0) this.#pending.delete(network)
    this.#size--
    this.#bytes -= bytes
    this.onLeave()
    return true
  }
}
