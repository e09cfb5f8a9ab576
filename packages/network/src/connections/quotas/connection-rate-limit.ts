/**
 * Limits the rate of new connections. Connections that exceed `max.connection.creation.rate` (per node or per listener)
 * are delayed. A connection is closed if it would wait too long or if it exceeds the quota of its address. The close is
 * also delayed, so that a client gains nothing by retrying immediately.
 */
import { allowanceOf, dropIdle } from '@kavka/kernel'
import type { Scheduler, SlidingRateOptions } from '@kavka/kernel'
import type { ClientSocket } from '../../sockets/net.ts'
import type { LimitedListener } from '../connection-limits.ts'
import type { AddressRates } from './address-rates.ts'
import { ConnectionRate, ListenerRate } from './connection-rates.ts'

export interface ConnectionRateDependencies {
  readonly scheduler: Scheduler
  /** Returns the current `max.connection.creation.rate`. */
  readonly perSecondMax: () => number
  /** `listener.name.NAME.max.connection.creation.rate` */
  readonly perSecondMaxOf: (listener: string) => number
  readonly addresses: Pick<AddressRates, 'perSecondMax'>
}

/** Exactly one of these is called, once. */
export interface RateLimitOutcome {
  passed(): void
  /** Called when the socket has been closed. `reason` is null if the peer disconnected. */
  failed(reason: string | null): void
}

export const UNLIMITED_PER_SECOND = 2 ** 31 - 1
/** Clients start to time out if their first response takes longer than this. */
const DELAY_MS_MAX = 5_000
/** The maximum number of tracked addresses. */
const ADDRESSES_MAX = 10_000

export class ConnectionRateLimit {
  readonly #options: SlidingRateOptions
  readonly #dependencies: ConnectionRateDependencies
  readonly #all: ConnectionRate
  readonly #byListener = new Map<string, ListenerRate>()
  readonly #byAddress = new Map<string, ConnectionRate>()
  readonly #waiting = new Set<ClientSocket>()

  constructor(options: SlidingRateOptions, dependencies: ConnectionRateDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.#all = new ConnectionRate(options)
  }

  enter(socket: ClientSocket, address: string, listener: LimitedListener, outcome: RateLimitOutcome): void {
    const ofListener = this.#ofListener(listener.name)
    const nowMs = this.#dependencies.scheduler.monotonicMs()
    const refusedMs = this.#overQuotaMs(address, nowMs)
    if (refusedMs > 0) {
      ofListener.refusedAfterMs.record(refusedMs, nowMs)
      return this.#later(socket, refusedMs, outcome, () =>
        reject(socket, outcome, `${address} opens connections faster than its quota connection_creation_rate allows`),
      )
    }
    const delayMs = this.#throttleMs(listener, ofListener, nowMs)
    if (delayMs === 0) return outcome.passed()
    if (delayMs <= DELAY_MS_MAX) {
      ofListener.heldBackMs.record(delayMs, nowMs)
      return this.#later(socket, delayMs, outcome, () => outcome.passed())
    }
    const { windowMs } = this.#options
    ofListener.heldBackMs.record(windowMs, nowMs)
    this.#later(socket, windowMs, outcome, () => reject(socket, outcome, 'max.connection.creation.rate was exceeded'))
  }

  /** New connections per second on all listeners except dedicated inter-node ones. */
  perSecond(nowMs: number): number {
    return this.#all.came.perSecond(nowMs)
  }

  listeners(): Iterable<readonly [string, ListenerRate]> {
    return this.#byListener
  }

  /** Yields the addresses that have a quota and have connected recently. */
  *addresses(nowMs: number): Iterable<readonly [string, ConnectionRate]> {
    for (const [address, rate] of this.#byAddress) if (!rate.came.isIdle(nowMs)) yield [address, rate]
  }

  /** Closes all delayed connections. */
  close(): void {
    for (const socket of this.#waiting) socket.destroy()
  }

  /** Returns the delay of a new connection. Dedicated inter-node listeners are exempt from the node-wide rate. */
  #throttleMs({ name, beyondLimit }: LimitedListener, ofListener: ListenerRate, nowMs: number): number {
    const { perSecondMax, perSecondMaxOf } = this.#dependencies
    const rates: readonly (readonly [ConnectionRate, perSecondMax: number])[] = [
      [ofListener, perSecondMaxOf(name)],
      ...(beyondLimit === 'everybody' ? [] : [[this.#all, perSecondMax()] as const]),
    ]
    for (const [{ came }] of rates) came.record(1, nowMs)
    // As in Kafka, a rate of 0 still admits one connection per second, so that an operator can connect and revert the
    // setting.
    const limited = rates
      .filter(([, perSecond]) => perSecond !== UNLIMITED_PER_SECOND)
      .map(([{ left }, perSecond]) => ({ left, allowance: allowanceOf(Math.max(1, perSecond), this.#options) }))
    const throttleMs = Math.max(0, ...limited.map(({ left, allowance }) => left.waitMs(1, allowance, nowMs)))
    // A rejected connection uses no tokens.
    if (throttleMs <= DELAY_MS_MAX) for (const { left, allowance } of limited) left.take(1, allowance, nowMs)
    return throttleMs
  }

  /** Rejected connections are not counted. */
  #overQuotaMs(address: string, nowMs: number): number {
    const perSecond = this.#dependencies.addresses.perSecondMax(address)
    if (perSecond === null) return 0
    const allowance = allowanceOf(perSecond, this.#options)
    const { came, left } = this.#byAddress.get(address) ?? this.#newAddress(address, nowMs)
    const waitMs = Math.min(this.#options.windowMs, left.waitMs(1, allowance, nowMs))
    if (waitMs > 0) return waitMs
    came.record(1, nowMs)
    left.take(1, allowance, nowMs)
    return 0
  }

  #ofListener(name: string): ListenerRate {
    return this.#byListener.getOrInsertComputed(name, () => new ListenerRate(this.#options))
  }

  /** At the limit, evicts an address even if it is not idle. */
  #newAddress(address: string, nowMs: number): ConnectionRate {
    dropIdle(this.#byAddress, ({ came }) => came.isIdle(nowMs))
    if (this.#byAddress.size >= ADDRESSES_MAX) this.#byAddress.delete(this.#byAddress.keys().next().value!)
    const rate = new ConnectionRate(this.#options)
    this.#byAddress.set(address, rate)
    return rate
  }

  #later(socket: ClientSocket, delayMs: number, outcome: RateLimitOutcome, then: () => void): void {
    this.#waiting.add(socket)
    const timer = this.#dependencies.scheduler.after(delayMs, () => {
      this.#waiting.delete(socket)
      socket.off('close', left)
      then()
    })
    const left = (): void => {
      timer.cancel()
      this.#waiting.delete(socket)
      outcome.failed(null)
    }
    socket.on('error', () => {})
    socket.on('close', left)
  }
}

function reject(socket: ClientSocket, outcome: RateLimitOutcome, reason: string): void {
  socket.destroy()
  outcome.failed(reason)
}
