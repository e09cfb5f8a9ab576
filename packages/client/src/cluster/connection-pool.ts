/**
 * A client's connections, one per address and lane. They are opened on demand and replaced when closed or idle for too
 * long.
 */
import type { Random, Scheduler } from '@kavka/kernel'
import type { ClientConfig } from '../config/client-keys.ts'
import { BrokerConnection } from '../connection/broker-connection.ts'
import type { ConnectionOptions } from '../connection/broker-connection.ts'
import { addressText } from '../connection/broker-address.ts'
import type { BrokerAddress } from '../connection/broker-address.ts'
import { securityOf } from '../connection/security/connection-security.ts'
import type { ConnectionSecurity } from '../connection/security/connection-security.ts'
import { ClientClosedError, ConnectionLostError, NotConnectedError } from '../errors.ts'
import { backoffMs } from './backoff.ts'

/**
 * Responses on a connection arrive in order. Requests that must not wait behind a long poll therefore use a separate
 * connection, called a lane.
 */
export type Lane = 'main' | 'coordinator' | 'rebalance' | 'fetch'

/** A response is overdue this long after the time for which the broker may hold its request. */
const OVERDUE_MS = 500
/** A longer wait counts as overdue, because it would hide a failover. */
const HELD_MS_MAX = 2_000

interface Entry {
  readonly lane: Lane
  readonly address: BrokerAddress
  readonly opening: Promise<BrokerConnection>
  connection: BrokerConnection | null
  readonly abandon: AbortController
}

interface Failures {
  count: number
  untilMs: number
  readonly error: NotConnectedError
}

/** Opens a connection in place of `BrokerConnection.open`. Rejects with NotConnectedError if a retry may succeed. */
export type Connect = (address: BrokerAddress, options: ConnectionOptions) => Promise<BrokerConnection>

export interface PoolDeps {
  readonly connect?: Connect | undefined
  /** Called when a request times out, in any lane. */
  readonly onTimeout: (address: BrokerAddress) => void
  readonly scheduler: Scheduler
  readonly random: Pick<Random, 'unit'>
}

export class ConnectionPool {
  readonly #config: ClientConfig
  readonly #security: ConnectionSecurity
  readonly #deps: PoolDeps
  readonly #entries = new Map<string, Entry>()
  readonly #failures = new Map<string, Failures>()
  #closed = false

  constructor(config: ClientConfig, deps: PoolDeps) {
    this.#config = config
    this.#security = securityOf(config)
    this.#deps = deps
  }

  /**
   * Resolves with an open connection or rejects with NotConnectedError. Rejects immediately during the reconnect
   * backoff.
   */
  async get(address: BrokerAddress, lane: Lane = 'main'): Promise<BrokerConnection> {
    if (this.#closed) throw new ClientClosedError()
    const key = `${lane} ${addressText(address)}`
    const entry = this.#entries.get(key)
    if (entry !== undefined) {
      if (entry.connection === null) return entry.opening
      if (entry.connection.isOpen && !this.#hasIdled(entry.connection)) return entry.connection
      entry.connection.close()
    }
    const failures = this.#failures.get(addressText(address))
    if (failures !== undefined && failures.untilMs > this.#deps.scheduler.monotonicMs()) throw failures.error
    return this.#open(key, address, lane)
  }

  isOpen(address: BrokerAddress, lane: Lane = 'main'): boolean {
    const connection = this.#entries.get(`${lane} ${addressText(address)}`)?.connection ?? null
    return connection !== null && connection.isOpen && !this.#hasIdled(connection)
  }

  /** Returns the open main-lane connection to one of `addresses` with the fewest in-flight requests, or null. */
  leastLoaded(addresses: readonly BrokerAddress[]): BrokerConnection | null {
    let best: BrokerConnection | null = null
    for (const address of addresses) {
      const connection = this.#entries.get(`main ${addressText(address)}`)?.connection ?? null
      if (connection === null || !connection.isOpen || this.#hasIdled(connection)) continue
      if (best === null || connection.inFlight < best.inFlight) best = connection
    }
    return best
  }

  /** True if no request is in flight, or waits for a connection or for the end of a throttle. */
  get isIdle(): boolean {
    return this.#entries.values().every(({ connection }) => connection?.inFlight === 0 && !connection.isThrottled)
  }

  overdueAddresses(): BrokerAddress[] {
    const nowMs = this.#deps.scheduler.monotonicMs()
    return [...this.#entries.values()].flatMap(({ address, lane, connection }) => {
      const oldest = connection?.oldestRequest ?? null
      if (oldest === null) return []
      const heldMs = lane === 'rebalance' ? HELD_MS_MAX : Math.min(HELD_MS_MAX, oldest.heldMs)
      return nowMs - oldest.sentMs >= heldMs + OVERDUE_MS ? [address] : []
    })
  }

  /** Closes the open connections to one address. In-flight requests fail with a retriable error. */
  disconnectFrom(address: BrokerAddress, reason: string): void {
    for (const { address: other, connection } of this.#entries.values())
      if (addressText(other) === addressText(address)) connection?.close(new ConnectionLostError(address, reason))
  }

  close(): void {
    this.#closed = true
    this.#abandonAll(() => new ClientClosedError())
  }

  /** Closes all connections but keeps the pool usable. In-flight requests fail with a retriable error. */
  disconnect(): void {
    this.#abandonAll(
      (address) => new ConnectionLostError(address, 'disconnected to rebootstrap from bootstrap.servers'),
    )
  }

  #abandonAll(reasonOf: (address: BrokerAddress) => Error): void {
    for (const { address, abandon } of this.#entries.values()) abandon.abort(reasonOf(address))
    this.#entries.clear()
  }

  async #open(key: string, address: BrokerAddress, lane: Lane): Promise<BrokerConnection> {
    const { clientId, requestTimeoutMs, socketConnectionSetupTimeoutMs: setupTimeoutMs } = this.#config
    const abandon = new AbortController()
    const options = {
      clientId,
      requestTimeoutMs,
      setupTimeoutMs,
      security: this.#security,
      abandoned: abandon.signal,
      onTimeout: () => this.#deps.onTimeout(address),
    }
    const entry: Entry = {
      lane,
      address,
      opening: this.#deps.connect?.(address, options) ?? BrokerConnection.open(address, options, this.#deps.scheduler),
      connection: null,
      abandon,
    }
    this.#entries.set(key, entry)
    try {
      entry.connection = await entry.opening
    } catch (error) {
      if (this.#entries.get(key) === entry) this.#entries.delete(key)
      if (error instanceof NotConnectedError) this.#noteFailure(addressText(address), error)
      throw error
    }
    if (this.#closed) entry.connection.close()
    this.#failures.delete(addressText(address))
    return entry.connection
  }

  #noteFailure(address: string, error: NotConnectedError): void {
    const count = (this.#failures.get(address)?.count ?? 0) + 1
    const range = { firstMs: this.#config.reconnectBackoffMs, maxMs: this.#config.reconnectBackoffMaxMs }
    this.#failures.set(address, {
      count,
      untilMs: this.#deps.scheduler.monotonicMs() + backoffMs(count, range, this.#deps.random),
      error,
    })
  }

  #hasIdled(connection: BrokerConnection): boolean {
    const { connectionsMaxIdleMs } = this.#config
    if (connectionsMaxIdleMs < 0 || connection.inFlight > 0) return false
    return this.#deps.scheduler.monotonicMs() - connection.usedMs > connectionsMaxIdleMs
  }
}
