import { exponentialBackoffMs } from '@kavka/kernel'
import type { ClientDuplexStream, Metadata } from '@grpc/grpc-js'
import type { LivenessProbe } from '@kavka/controller'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { headersFor } from '../call-headers.ts'
import { CountedWriter } from '../counted-writer.ts'
import { CONNECT_TIMEOUT_MS, dial } from '../grpc-client.ts'
import type { CredentialsOf, NodeConnection } from '../grpc-client.ts'
import type { NodeAddress } from '../node-address.ts'
import { passThrough } from '../service-provider.ts'
import { EXCHANGE_PATH, PINGS_HEADER, QUORUM_UNSENT_BYTES_MAX } from './exchange.ts'

export const BACKOFF_MS_MIN = 20
export const BACKOFF_MS_MAX = 1_000
/** A refused connection is cheap, so a dead peer is probed often and its restart is detected quickly. */
export const REFUSED_BACKOFF_MS_MAX = 80
/** Each attempt to reach an unresponsive peer already takes a second, so the backoff can be short. */
const SILENT_BACKOFF_MS_MAX = 200
/** If a stream breaks before this time has passed, it counts as a failed attempt and increases the backoff. */
const STABLE_AFTER_MS = 1_000

export interface PeerStreamOptions {
  readonly clusterId: string
  readonly nodeId: NodeId
  readonly peerId: NodeId
  readonly address: NodeAddress
}

export interface PeerStreamDeps {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly probe: LivenessProbe
  readonly credentialsOf: CredentialsOf
}

export interface PeerStreamEvents {
  received(message: Buffer): void
  reachable(): void
  /** Called once per broken stream, and only if the peer's host refuses connections. */
  unreachable(): void
}

interface Connection {
  readonly channel: NodeConnection
  readonly call: ClientDuplexStream<Buffer, Buffer>
  readonly writer: CountedWriter
}

/**
 *  connecting ── accepted ──▶ open
 *      │                        │
 *      └─── broken ────┬────────┘
 *                      ▼
 *                   probing ──▶ waiting ──▶ connecting, or probing again while the peer refuses
 */
type StreamState =
  | { readonly kind: 'connecting'; readonly connection: Connection; readonly timeout: TimerHandle }
  | { readonly kind: 'open'; readonly connection: Connection; readonly sinceMs: number; readonly readsPings: boolean }
  | { readonly kind: 'probing' }
  | { readonly kind: 'waiting'; readonly timer: TimerHandle }
  | { readonly kind: 'stopped' }

/** Maintains a stream to one quorum peer between `start` and `stop`, and checks whether a lost peer is dead. */
export class PeerStream {
  readonly #options: PeerStreamOptions
  readonly #deps: PeerStreamDeps
  readonly #events: PeerStreamEvents
  #state: StreamState = { kind: 'stopped' }
  #retries = 0
  /** The number of connection attempts since the last stable stream. The first attempt needs no backoff. */
  #attempts = 0
  /** Whether the last probe was refused or timed out. */
  #wasAway = false
  #reported = false
  /** The last logged failure reason, so that only changes are logged. */
  #loggedReason: string | null = null

  constructor(options: PeerStreamOptions, deps: PeerStreamDeps, events: PeerStreamEvents) {
    this.#options = options
    this.#deps = deps
    this.#events = events
  }

  start(): void {
    if (this.#state.kind === 'stopped') this.#connect()
  }

  stop(): void {
    this.#leaveState()
    this.#state = { kind: 'stopped' }
  }

  get address(): NodeAddress {
    return this.#options.address
  }

  get isOpen(): boolean {
    return this.#state.kind === 'open'
  }

  /** False while the stream is not open. */
  get readsPings(): boolean {
    return this.#state.kind === 'open' && this.#state.readsPings
  }

  /** Drops the message if the peer is disconnected or too slow. Messages are buffered while connecting. */
  send(message: Buffer): 'sent' | 'dropped' {
    const state = this.#state
    if (state.kind !== 'open' && state.kind !== 'connecting') return 'dropped'
    if (state.connection.writer.full) return 'dropped'
    state.connection.writer.write(message, message.length)
    return 'sent'
  }

  /** Disconnects from a peer that sent a malformed message, and waits for the maximum backoff. */
  shun(): void {
    if (this.#state.kind !== 'open') return
    this.#leaveState()
    this.#wait(BACKOFF_MS_MAX, () => this.#connect())
  }

  /** Skips the remaining backoff, because a peer that was unreachable has connected to this node. */
  hurry(): void {
    if (this.#state.kind !== 'waiting' || !this.#wasAway) return
    this.#leaveState()
    this.#connect()
  }

  #connect(): void {
    this.#attempts++
    const connection = this.#openStream()
    const timeout = this.#deps.scheduler.after(CONNECT_TIMEOUT_MS, () =>
      this.#broken(connection, 'connecting timed out'),
    )
    this.#state = { kind: 'connecting', connection, timeout }
  }

  #openStream(): Connection {
    const channel = dial(this.#options.address, this.#deps, (reason) => this.#broken(connection, reason))
    const { clusterId, nodeId, peerId } = this.#options
    const headers = headersFor({ clusterId, nodeId, leaderId: peerId })
    const call = channel.client.makeBidiStreamRequest<Buffer, Buffer>(EXCHANGE_PATH, passThrough, passThrough, headers)
    const writer = new CountedWriter({ unsentBytesMax: QUORUM_UNSENT_BYTES_MAX }, { sink: call, onDrained: () => {} })
    const connection: Connection = { channel, call, writer }
    call.once('metadata', (metadata: Metadata) => this.#accepted(connection, metadata))
    call.on('data', (message: Buffer) => this.#received(connection, message))
    call.on('error', (error: Error) => this.#broken(connection, error.message))
    call.on('end', () => this.#broken(connection, 'ended by the peer'))
    return connection
  }

  #accepted(connection: Connection, metadata: Metadata): void {
    const state = this.#state
    if (state.kind !== 'connecting' || state.connection !== connection) return
    state.timeout.cancel()
    const readsPings = metadata.get(PINGS_HEADER).length > 0
    this.#state = { kind: 'open', connection, sinceMs: this.#deps.scheduler.monotonicMs(), readsPings }
    this.#reported = false
    this.#loggedReason = null
    this.#events.reachable()
  }

  #received(connection: Connection, message: Buffer): void {
    const state = this.#state
    if (state.kind === 'open' && state.connection === connection) this.#events.received(message)
  }

  #broken(connection: Connection, reason: string): void {
    const state = this.#state
    if (state.kind !== 'open' && state.kind !== 'connecting') return
    if (state.connection !== connection) return
    if (state.kind === 'open') this.#openBroke(state.sinceMs, reason)
    this.#leaveState()
    this.#probe(state.kind === 'connecting' ? reason : null)
  }

  #openBroke(sinceMs: number, reason: string): void {
    this.#deps.logger.info({ peerId: this.#options.peerId, reason }, 'Lost the connection to a quorum peer')
    if (this.#deps.scheduler.monotonicMs() - sinceMs < STABLE_AFTER_MS) return
    this.#attempts = 0
    this.#retries = 0
  }

  /** `reason` is the error of a failed connection attempt, or null. */
  #probe(reason: string | null = null): void {
    const state: StreamState = { kind: 'probing' }
    this.#state = state
    void this.#deps.probe.probe(this.#options.address).then((result) => {
      // Ignore the result if the stream was stopped or restarted during the probe.
      if (this.#state !== state) return
      if (reason !== null && result !== 'refused') this.#logFailure(reason)
      this.#probed(result)
    })
  }

  #probed(result: Awaited<ReturnType<LivenessProbe['probe']>>): void {
    const atOnce = result === 'answered' && (this.#attempts === 0 || this.#wasAway)
    this.#wasAway = result !== 'answered'
    if (atOnce) return this.#connect()
    const backoffMs = this.#nextBackoffMs()
    if (result === 'answered') return this.#wait(backoffMs, () => this.#connect())
    if (result === 'unknown') return this.#wait(Math.min(backoffMs, SILENT_BACKOFF_MS_MAX), () => this.#connect())
    this.#wait(Math.min(backoffMs, REFUSED_BACKOFF_MS_MAX), () => this.#probe())
    this.#reportOnce()
  }

  /** Logs causes such as a wrong address or cluster ID. Otherwise the node would appear to hang for no reason. */
  #logFailure(reason: string): void {
    if (reason === this.#loggedReason) return
    this.#loggedReason = reason
    const {
      peerId,
      address: { host, port },
    } = this.#options
    this.#deps.logger.warn({ peerId, address: `${host}:${port}`, reason }, 'Cannot connect to a quorum peer')
  }

  #reportOnce(): void {
    if (this.#reported) return
    this.#reported = true
    this.#deps.logger.info({ peerId: this.#options.peerId }, 'A quorum peer is down: its port refuses connections')
    this.#events.unreachable()
  }

  #wait(delayMs: number, next: () => void): void {
    this.#state = { kind: 'waiting', timer: this.#deps.scheduler.after(delayMs, next) }
  }

  #nextBackoffMs(): number {
    return exponentialBackoffMs(this.#retries++, BACKOFF_MS_MIN, BACKOFF_MS_MAX)
  }

  #leaveState(): void {
    const state = this.#state
    if (state.kind === 'connecting') state.timeout.cancel()
    if (state.kind === 'waiting') state.timer.cancel()
    if (state.kind !== 'connecting' && state.kind !== 'open') return
    // The canceled call emits an error, which is ignored because the state has already changed.
    this.#state = { kind: 'stopped' }
    state.connection.call.cancel()
    state.connection.channel.close()
  }
}
