/**
 * Paces TLS handshakes and SASL authentication when many clients connect at once. Without the queue, new connections
 * would evict earlier ones that are about to authenticate (see `PendingLogins`), and their work would be wasted.
 */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { ClientSocket } from '../sockets/net.ts'
import { networkOf } from '../sockets/network-of.ts'
import { FairQueue } from './fair-queue.ts'
import { PENDING_LOGINS_MAX } from './pending-logins.ts'
import type { PendingLogins } from './pending-logins.ts'

/** This also limits the handshake work of one event-loop tick. */
export const CONCURRENT_LOGINS = 125
const STARTS_PER_TICK = 4
const QUEUED_MAX = 10_000
/** A client sends one small message and then waits for the response. */
const QUEUED_BYTES_MAX = 8 * 1024
/**
 * If fewer clients authenticate in one interval, the pending connections are slow or hostile, and more are admitted.
 * After eight such intervals, they are treated as a flood that is not worth waiting for.
 */
const SUCCESSES_PER_INTERVAL_MIN = 10
export const CHECK_INTERVAL_MS = 1_000
/** An address with fewer pending connections than this does not wait for an address that has most of them. */
const FEW_LOGINS = 4

export interface LoginTurn {
  /** The socket is paused if it has waited. */
  start(hasWaited: boolean): void
  /** The connection closed while it waited. */
  left(): void
}

export class LoginQueue {
  readonly #scheduler: Scheduler
  readonly #pendingLogins: PendingLogins
  /** Each function starts a connection, or returns false if that connection has closed. */
  readonly #queue = new FairQueue<() => boolean>()
  /** Connections that probably come from other nodes. They get every second start, however many clients wait. */
  readonly #nodeQueue = new FairQueue<() => boolean>()
  readonly #nodeAddresses = new Map<number, string>()
  #isNodeNext = true
  /** Infinite during a flood. Connections then start without waiting, and evict the flood's connections. */
  #concurrentMax = CONCURRENT_LOGINS
  #isStartScheduled = false
  #successes = 0
  #timer: TimerHandle | null = null

  constructor(deps: { readonly scheduler: Scheduler; readonly pendingLogins: PendingLogins }) {
    this.#scheduler = deps.scheduler
    this.#pendingLogins = deps.pendingLogins
    deps.pendingLogins.onLeave = () => this.#scheduleStarts()
  }

  /** `isInterBroker` is true on an inter-broker listener if clients have another listener. */
  enter(socket: ClientSocket, address: string, turn: LoginTurn, isInterBroker = false): void {
    const isEmpty = this.#size === 0
    if (isEmpty && this.#pendingLogins.size < CONCURRENT_LOGINS / 2) this.#concurrentMax = CONCURRENT_LOGINS
    if ((isEmpty && this.#hasRoom) || this.#size >= QUEUED_MAX || this.#isCrowdedOut(address)) return turn.start(false)
    const isNode = isInterBroker || [...this.#nodeAddresses.values()].includes(address)
    const queue = isNode ? this.#nodeQueue : this.#queue
    queue.push(networkOf(address), park(socket, turn))
    if (this.#timer === null) this.#checkLater()
  }

  /** Call when a client has authenticated. */
  succeeded(): void {
    this.#successes++
  }

  nodeAuthenticated(nodeId: number, address: string): void {
    this.#nodeAddresses.set(nodeId, address)
  }

  get #size(): number {
    return this.#queue.size + this.#nodeQueue.size
  }

  #startNext(): boolean {
    const isNode = this.#queue.size === 0 || (this.#isNodeNext && this.#nodeQueue.size > 0)
    this.#isNodeNext = !isNode
    return (isNode ? this.#nodeQueue : this.#queue).shift()!()
  }

  get #hasRoom(): boolean {
    return this.#pendingLogins.size < this.#concurrentMax
  }

  #isCrowdedOut(address: string): boolean {
    const pending = this.#pendingLogins
    return pending.countOf(address) < FEW_LOGINS && pending.largestCount > pending.size / 2
  }

  #scheduleStarts(): void {
    if (this.#isStartScheduled || this.#size === 0 || !this.#hasRoom) return
    this.#isStartScheduled = true
    this.#scheduler.soon(() => {
      let starts = 0
      while (starts < STARTS_PER_TICK && this.#size > 0 && this.#hasRoom) if (this.#startNext()) starts++
      this.#isStartScheduled = false
      this.#scheduleStarts()
      if (this.#size > 0) return
      this.#timer?.cancel()
      this.#timer = null
    })
  }

  #checkLater(): void {
    this.#successes = 0
    this.#timer = this.#scheduler.after(CHECK_INTERVAL_MS, () => {
      if (this.#successes < SUCCESSES_PER_INTERVAL_MIN) this.#concurrentMax += CONCURRENT_LOGINS
      if (this.#concurrentMax > PENDING_LOGINS_MAX) this.#concurrentMax = Infinity
      this.#checkLater()
      this.#scheduleStarts()
    })
  }
}

/** Keeps reading, to notice a disconnect and to limit what an unauthenticated client can buffer. */
function park(socket: ClientSocket, turn: LoginTurn): () => boolean {
  let received: Buffer = Buffer.alloc(0)
  let isClosed = false
  const onData = (chunk: Buffer): void => {
    received = Buffer.concat([received, chunk])
    if (received.length > QUEUED_BYTES_MAX) socket.destroy()
  }
  const onClose = (): void => {
    isClosed = true
    received = Buffer.alloc(0)
    turn.left()
  }
  socket.on('error', () => {})
  socket.on('data', onData)
  socket.on('close', onClose)
  return () => {
    if (isClosed || socket.destroyed === true) return false
    socket.off('data', onData)
    socket.off('close', onClose)
    socket.pause()
    if (received.length > 0) socket.unshift(received)
    turn.start(true)
    return true
  }
}
