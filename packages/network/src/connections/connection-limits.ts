/**
 * Enforces `max.connections` (per node and per listener) and `max.connections.per.ip` with its overrides. As in Kafka,
 * a client that exceeds `max.connections` waits, and a client that exceeds `max.connections.per.ip` is rejected.
 * Connections are also limited to a share of the file descriptors, because the node must stop if it cannot write its
 * logs.
 */
import { assert, HEAP_SHARES } from '@kavka/kernel'
import type { HostLimit, Logger } from '@kavka/kernel'
import { sharesOf } from './descriptor-shares.ts'
import type { DescriptorShares } from './descriptor-shares.ts'
import { limitsByAddress } from '../sockets/host-limits.ts'
import type { HostLookup } from '../sockets/host-limits.ts'
import { SilentConnections } from './silent-connections.ts'
import type { Evict } from './silent-connections.ts'
import { WaitingClients } from './waiting-clients.ts'

/** A few free descriptors do not end a shortage. */
const FULL_SHARE = 0.9
/** The heap usage of an idle connection. */
const CONNECTION_BYTES = 6_000

export interface ConnectionLimitsOptions {
  readonly connectionsMax: number
  /** `listener.name.NAME.max.connections`, where it is set. */
  readonly connectionsMaxOfListeners: ReadonlyMap<string, number>
  readonly connectionsPerIpMax: number
  /** `max.connections.per.ip.overrides` */
  readonly perIpOverrides: readonly HostLimit[]
}

export interface ConnectionLimitsDeps {
  readonly lookUp: HostLookup
  readonly logger: Logger
  /** `ulimit -n`, or Infinity if unlimited. */
  readonly descriptorsMax: number
  /** The heap limit. If it allows fewer connections than `descriptorsMax`, it is divided in the same way. */
  readonly heapBytesMax?: number
}

/**
 * Specifies which peers of a listener may exceed `max.connections`. `nodes` is used when clients and nodes share the
 * listener. The first bytes of a connection then distinguish the two. `everybody` is used when the listener is
 * dedicated to inter-node traffic.
 */
export type BeyondLimit = 'nobody' | 'nodes' | 'everybody'

export interface LimitedListener {
  readonly name: string
  readonly beyondLimit: BeyondLimit
}

export class ConnectionLimits {
  #options: ConnectionLimitsOptions
  readonly #deps: ConnectionLimitsDeps
  /** Replaced atomically, because a limit without its overrides could block all clients. */
  #perIp: { readonly max: number; readonly ofHosts: ReadonlyMap<string, number> }
  readonly #byAddress = new Map<string, number>()
  #total = 0
  /** The connections refused since the file descriptors ran out. */
  #refused = 0
  /** The number of clients being served on each listener. */
  readonly #served = new Map<LimitedListener, number>()
  readonly #waiting = new WaitingClients<LimitedListener>()
  readonly #silent = new SilentConnections()
  readonly #shares: DescriptorShares
  readonly #isLimitedByHeap: boolean

  constructor(options: ConnectionLimitsOptions, deps: ConnectionLimitsDeps) {
    this.#options = options
    this.#perIp = { max: options.connectionsPerIpMax, ofHosts: new Map() }
    this.#deps = deps
    const affordable = ((deps.heapBytesMax ?? Infinity) * HEAP_SHARES.connections) / CONNECTION_BYTES
    this.#isLimitedByHeap = affordable < deps.descriptorsMax
    this.#shares = sharesOf(Math.min(affordable, deps.descriptorsMax))
  }

  get total(): number {
    return this.#total
  }

  /**
   * Resolves the hosts of the overrides. Call it before accepting connections. Rejects with a message for the operator.
   */
  prepare(): Promise<void> {
    return this.#lookUpHosts()
  }

  /** Per-address limits change once their hosts resolve. If that fails, the previous limits stay in effect. */
  reconfigure(options: ConnectionLimitsOptions): void {
    this.#options = options
    this.#letWaitingBegin()
    this.#lookUpHosts().catch((error: unknown) =>
      this.#deps.logger.warn(
        { err: error },
        'Failed to apply max.connections.per.ip.overrides; keeping the previous per-address limits',
      ),
    )
  }

  /**
   * Counts a new connection and returns null, or returns the reason for rejecting the connection. If file descriptors
   * run out, the oldest connection that has sent nothing is evicted. `evict` closes the new connection. It also serves
   * as the connection's identity until the connection sends data.
   */
  admit(address: string, { beyondLimit }: LimitedListener, evict: Evict | null = null): string | null {
    const count = this.#byAddress.get(address) ?? 0
    const perIpMax = this.#perIp.ofHosts.get(address) ?? this.#perIp.max
    if (count >= perIpMax) return `${address} has ${count} connections, max.connections.per.ip=${perIpMax}`
    // Nodes must be able to connect regardless of the number of clients.
    const connectionsMax = beyondLimit === 'nobody' ? this.#shares.clientsMax : this.#shares.everybodyMax
    if (this.#open >= connectionsMax && !this.#silent.makeRoom()) return this.#refuse(this.#open)
    if (evict !== null) this.#silent.came(evict)
    this.#byAddress.set(address, count + 1)
    this.#total++
    return null
  }

  /**
   * Call when a connection turns out to be a Kafka client. Returns the reason for closing it, or null. `begin` is
   * called immediately, or once a slot is free if `max.connections` is reached.
   */
  clientDetected(listener: LimitedListener, begin: () => void): string | null {
    // The remaining descriptors are reserved for nodes on any listener.
    if (this.#speaking >= this.#shares.clientsMax) return this.#refuse(this.#speaking)
    // The total already includes this connection.
    if (this.#hasRoom(listener, 1)) this.#serve(listener, begin)
    else this.#waiting.add(listener, begin)
    return null
  }

  /** Marks a connection as having sent data, which exempts it from eviction. */
  spoke(evict: Evict): void {
    this.#silent.spoke(evict)
  }

  /** The number of clients that have sent data. */
  get #speaking(): number {
    let speaking = this.#waiting.size
    for (const served of this.#served.values()) speaking += served
    return speaking
  }

  get #open(): number {
    return this.#total - this.#silent.leaving
  }

  /** The number of clients that wait for a connection slot. */
  get waiting(): number {
    return this.#waiting.size
  }

  /** The lowest limit on the number of clients. */
  get clientsMax(): number {
    const { connectionsMax, connectionsMaxOfListeners } = this.#options
    return Math.min(connectionsMax, this.#shares.clientsMax, ...connectionsMaxOfListeners.values())
  }

  /** The clients that wait or were refused because this node is at its limit. 0 once it has room again. */
  get turnedAway(): number {
    return this.#waiting.size + this.#refused
  }

  #refuse(others: number): string {
    this.#refused++
    return this.#isLimitedByHeap ? outOfHeap(others) : outOfDescriptors(others, this.#deps.descriptorsMax)
  }

  #serve(listener: LimitedListener, begin: () => void): void {
    this.#served.set(listener, (this.#served.get(listener) ?? 0) + 1)
    begin()
  }

  /** Whether another client can be served. `itself` is 1 if the connection total already includes that client. */
  #hasRoom(listener: LimitedListener, itself: 0 | 1): boolean {
    const { connectionsMax, connectionsMaxOfListeners } = this.#options
    if ((this.#served.get(listener) ?? 0) >= (connectionsMaxOfListeners.get(listener.name) ?? Infinity)) return false
    return listener.beyondLimit === 'everybody' || this.#total - this.#waiting.size - itself < connectionsMax
  }

  #letWaitingBegin(): void {
    for (;;) {
      const next = this.#waiting.takeNext((listener) => this.#hasRoom(listener, 0))
      if (next === null) return
      this.#serve(next.listener, next.begin)
    }
  }

  async #lookUpHosts(): Promise<void> {
    const options = this.#options
    const ofHosts = await limitsByAddress(options.perIpOverrides, this.#deps.lookUp)
    // A newer change may have finished resolving first.
    if (this.#options === options) this.#perIp = { max: options.connectionsPerIpMax, ofHosts }
  }

  /** Releases an admitted connection. `begin` is the callback that was passed to `clientDetected`, if any. */
  release(
    address: string,
    listener: LimitedListener,
    begin: (() => void) | null = null,
    evict: Evict | null = null,
  ): void {
    const count = this.#byAddress.get(address) ?? 0
    assert(count > 0, 'a released connection was admitted', { address })
    if (count === 1) this.#byAddress.delete(address)
    else this.#byAddress.set(address, count - 1)
    this.#total--
    if (this.#speaking < FULL_SHARE * this.#shares.clientsMax) this.#refused = 0
    if (evict !== null) this.#silent.released(evict)
    if (begin !== null && !this.#waiting.delete(listener, begin))
      this.#served.set(listener, this.#served.get(listener)! - 1)
    this.#letWaitingBegin()
  }
}

function outOfHeap(others: number): string {
  return `${others} connections are open, which is the limit for this heap size: increase the heap`
}

function outOfDescriptors(others: number, descriptorsMax: number): string {
  return `${others} connections are open, and the rest of the ${descriptorsMax} file descriptors are reserved for logs and other nodes: raise ulimit -n`
}
