/** One entry of `listeners`. Binds the port, admits connections and closes them gracefully. */
import type { RejectionLog, Scheduler, SecurityProtocol, TimerHandle } from '@kavka/kernel'
import type { X509Certificate } from 'node:crypto'
import type { EndpointSecurity } from '../authentication/endpoint-security.ts'
import type { LoginEvents } from '../authentication/login.ts'
import { ArrivalPacer } from './arrival-pacer.ts'
import { Connection } from './connection.ts'
import type { ConnectionOptions } from './connection-ports.ts'
import type { ConnectionLimits, LimitedListener } from './connection-limits.ts'
import { drainConnections } from './drain-connections.ts'
import type { FairShares } from './fair-shares.ts'
import { endIdle } from './idle-connections.ts'
import type { LoginQueue } from './login-queue.ts'
import type { MemoryPools } from './memory/memory-pool.ts'
import { greetNode } from './node-admission.ts'
import type { NodeAdmission } from './node-admission.ts'
import { peerOf } from './peer.ts'
import { remoteAddressOf } from '../sockets/socket-address.ts'
import type { Peer } from './peer.ts'
import type { PendingLogins, PendingLogin } from './pending-logins.ts'
import type { PipelinedRequest, RequestState } from './pipeline.ts'
import { closeRevoked } from './revoked-connections.ts'
import { TlsHandshakes } from './tls-handshakes.ts'
import type { ConnectionRateLimit } from './quotas/connection-rate-limit.ts'
import type { ClientSocket, Net, PortServer } from '../sockets/net.ts'

export interface ListenerOptions extends LimitedListener {
  readonly role: 'broker' | 'controller'
  readonly securityProtocol: SecurityProtocol
  readonly bindHost: string
  readonly bindPort: number
  readonly backlog: number
  /** `connections.max.idle.ms`. A negative value disables the timeout. */
  readonly connectionsIdleMsMax: number
  readonly connection: ConnectionOptions
}

export interface ListenerDeps {
  readonly net: Pick<Net, 'createServer'>
  readonly scheduler: Scheduler
  readonly limits: ConnectionLimits
  readonly connectionRate: ConnectionRateLimit
  readonly refusals: RejectionLog
  readonly security: EndpointSecurity
  /** Shared by all listeners of the node. */
  readonly pendingLogins: PendingLogins
  readonly loginQueue: LoginQueue
  readonly pools: MemoryPools
  readonly shares: FairShares
  requestOf(frame: Buffer, peer: Peer): PipelinedRequest
  readonly nodes: NodeAdmission
  /** Null if this listener rejects gRPC. */
  readonly acceptGrpc: ((socket: ClientSocket, nodeId: number | null) => void) | null
}

/** A connection that was accepted and counted. */
interface Arrival {
  readonly address: string
  /** Closes the connection to make room for others, as long as it has sent nothing. */
  readonly evict: () => void
}

export class Listener {
  readonly #options: ListenerOptions
  readonly #deps: ListenerDeps
  readonly #server: PortServer
  readonly #pacer: ArrivalPacer
  readonly #handshakes: TlsHandshakes
  readonly #connections = new Map<Connection, Peer>()
  readonly #queuedSockets = new Set<ClientSocket>()
  readonly #grpcSockets = new Set<ClientSocket>()
  #idleTimer: TimerHandle | null = null
  #onEmpty: (() => void) | null = null
  #isClosed = false
  #rejection: string | null = null
  #connectionCount = 0
  /** Counters, read on each scrape. */
  readonly totals = {
    accepted: 0,
    closed: 0,
    refused: 0,
    idleClosed: 0,
    bytesReceived: 0,
    bytesSent: 0,
    loggedIn: { first: 0, again: 0 },
    loginsRefused: { first: 0, again: 0 },
  }

  constructor(options: ListenerOptions, deps: ListenerDeps) {
    this.#options = options
    this.#deps = deps
    this.#pacer = new ArrivalPacer(deps.scheduler)
    this.#handshakes = new TlsHandshakes(deps.security, deps)
    this.#server = deps.net.createServer((socket) => this.#accept(socket))
  }

  get name(): string {
    return this.#options.name
  }

  get role(): 'broker' | 'controller' {
    return this.#options.role
  }

  /** The configured address. */
  get address(): { readonly host: string; readonly port: number } {
    return { host: this.#options.bindHost, port: this.#options.bindPort }
  }

  /** The bound port. Valid after `listen`. */
  get port(): number {
    return this.#server.port
  }

  /** The peers of all Kafka connections. */
  peers(): Iterable<Peer> {
    return this.#connections.values()
  }

  get connectionCount(): number {
    return this.#connections.size
  }

  requestsIn(state: RequestState): number {
    let count = 0
    for (const connection of this.#connections.keys()) count += connection.requestsIn(state)
    return count
  }

  /** The number of response bytes that peers have not read yet. */
  get replyBytesWaiting(): number {
    let bytes = 0
    for (const connection of this.#connections.keys()) bytes += connection.replyBytesWaiting
    return bytes
  }

  /**
   * Starts binding synchronously, so that `close` always runs after the bind has started. Rejects with the Node.js
   * error, such as EADDRINUSE.
   */
  async listen(): Promise<void> {
    // The node may have aborted its startup while the caller waited for the port to become free.
    if (this.#isClosed) throw new Error(`listener ${this.name} was closed`)
    const { bindHost, bindPort, backlog } = this.#options
    await this.#server.listen({ host: bindHost, port: bindPort, backlog }, ({ message }) => {
      this.#deps.refusals.write({ listener: this.name, error: message }, 'Failed to accept a connection')
    })
    this.#idleTimer = endIdle(
      () => this.#connections.keys(),
      this.#options.connectionsIdleMsMax,
      this.#deps.scheduler,
      () => {
        this.totals.idleClosed++
      },
    )
  }

  /** Call after users or delegation tokens have changed. */
  credentialsChanged(): void {
    closeRevoked(this.#connections, this.#deps.scheduler, (address, reason) => this.#refused(address, reason))
  }

  /** Stops accepting, waits up to `graceMs` for requests in flight, then closes the remaining connections. */
  async close(graceMs: number): Promise<void> {
    this.#isClosed = true
    this.#idleTimer?.cancel()
    const serverClosed = this.#server.close()
    this.#deps.connectionRate.close()
    for (const socket of this.#queuedSockets) socket.destroy()
    this.#handshakes.close()
    drainConnections(this.#connections, this.#deps.scheduler)
    await this.#emptied(graceMs)
    for (const connection of this.#connections.keys()) connection.destroy()
    for (const socket of this.#grpcSockets) socket.destroy()
    await serverClosed
  }

  /** Closes the Kafka connections and resets all new connections, until it is called with null. */
  rejectClients(reason: string | null): void {
    this.#rejection = reason
    if (reason !== null) for (const connection of this.#connections.keys()) connection.destroy()
  }

  #emptied(graceMs: number): Promise<void> {
    if (this.#connections.size === 0) return Promise.resolve()
    return new Promise((resolve) => {
      const timer = this.#deps.scheduler.after(graceMs, resolve)
      this.#onEmpty = () => {
        timer.cancel()
        resolve()
      }
    })
  }

  #accept(socket: ClientSocket): void {
    this.#deps.shares.accepted()
    const address = remoteAddressOf(socket)
    const evict = (): void => {
      this.#refused(address, 'it sent no data, and the connection limit is reached: raise ulimit -n or the heap')
      socket.destroy()
    }
    const refusal = this.#rejection ?? this.#deps.limits.admit(address, this.#options, evict)
    if (refusal !== null) {
      this.totals.refused++
      this.#deps.refusals.write({ listener: this.name, peer: address }, `connection refused: ${refusal}`)
      socket.on('error', () => {})
      // kafkajs tries the next bootstrap server after a reset, but not after an orderly close.
      if (this.#rejection !== null) socket.resetAndDestroy?.()
      socket.destroy()
      return
    }
    this.totals.accepted++
    const arrival = { address, evict }
    const failed = (reason: string | null): void => {
      if (reason !== null) this.#refused(address, reason)
      this.totals.closed++
      this.#release(arrival)
    }
    this.#deps.connectionRate.enter(socket, address, this.#options, {
      passed: () => this.#secure(socket, arrival, failed),
      failed,
    })
  }

  #secure(socket: ClientSocket, arrival: Arrival, failed: (reason: string | null) => void): void {
    const { security, loginQueue } = this.#deps
    const start = (hasWaited: boolean): void => {
      this.#queuedSockets.delete(socket)
      this.#handshakes.receive(socket, {
        opened: (opened, certificate) => this.#open(opened, arrival, certificate),
        failed,
      })
      // Otherwise TLS has taken over the socket.
      if (hasWaited && (security.tls === null || security.isTransitional)) socket.resume()
    }
    const isOpen = security.tls === null && security.loginFrameBytesMax === null
    if (isOpen || this.#options.role === 'controller') return start(false)
    this.#queuedSockets.add(socket)
    const left = (): void => {
      this.#queuedSockets.delete(socket)
      failed(null)
    }
    loginQueue.enter(socket, arrival.address, { start, left }, this.#options.beyondLimit === 'everybody')
  }

  #open(socket: ClientSocket, arrival: Arrival, certificate: X509Certificate | null): void {
    const { security } = this.#deps
    const { address } = arrival
    const session = security.admit(certificate, address, {
      accepted: (principal, occasion) => {
        this.totals.loggedIn[occasion]++
        session!.principal = principal
        connection.frameBytesMax = this.#options.connection.frameBytesMax
        peer.isAuthenticating = false
        if (occasion === 'first') this.#deps.loginQueue.succeeded()
        pendingLogin?.leave()
      },
      refused: (reason, occasion) => {
        this.totals.loginsRefused[occasion]++
        this.#deps.refusals.write(
          { event: 'authentication-failed', listener: this.name, peer: address },
          `Failed authentication with ${address} on listener ${this.name}: ${reason}`,
        )
      },
      over: () => connection.drain(),
    } satisfies LoginEvents)
    if (session === null) {
      this.#refused(address, 'no rule in ssl.principal.mapping.rules matches the client certificate')
      socket.once('close', () => this.#release(arrival))
      socket.destroy()
      return
    }
    // A node that authenticated with its certificate needs no SASL.
    const loginFrameBytesMax = session.login === null ? null : security.loginFrameBytesMax
    const frameBytesMax = loginFrameBytesMax ?? this.#options.connection.frameBytesMax
    const login = { received: (bytes: number) => pendingLogin?.received(bytes), leave: () => pendingLogin?.leave() }
    const peer = peerOf(socket, this.#options, session, this.#connectionCount++)
    peer.isAuthenticating = loginFrameBytesMax !== null
    if (!peer.isAuthenticating && security.tls !== null) this.#deps.loginQueue.succeeded()
    const connection: Connection = this.#connect(
      socket,
      arrival,
      peer,
      { ...this.#options.connection, frameBytesMax },
      login,
    )
    const pendingLogin: PendingLogin | null =
      loginFrameBytesMax === null
        ? null
        : this.#deps.pendingLogins.enter(address, (reason) => {
            this.#refused(address, reason)
            connection.destroy()
          })
  }

  /** The pending `login` ends when the client disconnects or turns out to be a node. */
  #connect(
    socket: ClientSocket,
    arrival: Arrival,
    peer: Peer,
    options: ConnectionOptions,
    login: PendingLogin,
  ): Connection {
    const { address, evict } = arrival
    const { limits } = this.#deps
    let begin: (() => void) | null = null
    const connection: Connection = new Connection(options, {
      socket,
      peer,
      scheduler: this.#deps.scheduler,
      pools: this.#deps.pools,
      pacer: this.#pacer,
      budget: this.#deps.shares.budgetOf(peer),
      events: {
        clientDetected: (itsTurn) => {
          limits.spoke(evict)
          if (this.#rejection !== null) return this.#rejection
          // Requests of other brokers, such as transaction markers and offset lookups, must not wait for a connection
          // slot.
          if (peer.session.nodeId !== null && this.#options.beyondLimit !== 'nobody') {
            itsTurn()
            return null
          }
          begin = itsTurn
          const refusal = this.#clientDetected(address, itsTurn)
          if (refusal !== null) begin = null
          return refusal
        },
        requestOf: (frame) => this.#deps.requestOf(frame, peer),
        http2: (taken) => {
          limits.spoke(evict)
          login.leave()
          return this.#toGrpc(taken, connection, peer)
        },
        greeted: async (greeting) => {
          limits.spoke(evict)
          const refusal = await greetNode(greeting, peer, {
            ...this.#deps,
            evicted: (reason) => this.#refused(address, reason),
          })
          if (refusal !== null) return refusal
          login.leave()
          connection.frameBytesMax = this.#options.connection.frameBytesMax
          return null
        },
        received: (bytes) => {
          login.received(bytes)
          this.totals.bytesReceived += bytes
        },
        sent: (bytes) => {
          this.totals.bytesSent += bytes
        },
        refused: (reason) => this.#refused(address, reason),
        closed: () => {
          login.leave()
          peer.connectionEnd.happened()
          this.#closed(connection, socket, arrival, begin)
        },
      },
    })
    this.#connections.set(connection, peer)
    return connection
  }

  #refused(address: string, reason: string): void {
    this.totals.refused++
    this.#deps.refusals.write({ listener: this.name, peer: address }, `connection closed: ${reason}`)
  }

  #toGrpc(socket: ClientSocket, connection: Connection, { session, host }: Peer): string | null {
    if (this.#deps.acceptGrpc === null) return 'gRPC is not served on this listener'
    const refusal = this.#deps.nodes.refusalOf(session, host)
    if (refusal !== null) return refusal
    this.#connections.delete(connection)
    this.#grpcSockets.add(socket)
    if (session.nodeId !== null) this.#deps.loginQueue.nodeAuthenticated(session.nodeId, host)
    this.#deps.acceptGrpc(socket, session.nodeId)
    return null
  }

  #clientDetected(address: string, begin: () => void): string | null {
    const { limits, refusals } = this.#deps
    const before = limits.waiting
    const refusal = limits.clientDetected(this.#options, begin)
    if (limits.waiting > before)
      refusals.write(
        { listener: this.name, peer: address },
        'A connection is waiting for a free slot because max.connections is reached',
      )
    return refusal
  }

  #release({ address, evict }: Arrival, begin: (() => void) | null = null): void {
    this.#deps.limits.release(address, this.#options, begin, evict)
  }

  #closed(connection: Connection, socket: ClientSocket, arrival: Arrival, begin: (() => void) | null): void {
    this.totals.closed++
    this.#connections.delete(connection)
    this.#grpcSockets.delete(socket)
    this.#release(arrival, begin)
    if (this.#connections.size === 0) this.#onEmpty?.()
  }
}
