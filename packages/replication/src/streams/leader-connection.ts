/** Opens a follower's stream to one leader, and waits for a backoff after the stream breaks. */
import type { Logger, Random, Scheduler, TimerHandle } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { RetryBackoff } from '../core/retry-backoff.ts'
import type { FollowerStream, LeaderAddress, LeaderFrame, ReplicationTransport } from '../ports.ts'
import type { ReplicationCounters } from '../replication-counters.ts'

export interface LeaderConnectionOptions {
  readonly clusterId: string
  readonly localId: NodeId
  readonly leaderId: NodeId
  readonly backoff: { readonly delayMsMin: number; readonly delayMsMax: number }
}

export interface LeaderConnectionDependencies {
  readonly transport: ReplicationTransport
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly counters: ReplicationCounters
  readonly brokerEpoch: () => number
  /** Null while the leader is not registered. */
  readonly addressOf: (id: NodeId) => LeaderAddress | null
}

interface StreamEvents {
  opened(): void
  frame(frame: LeaderFrame): void
  disconnected(): void
  /** The backoff has ended. */
  retry(): void
}

/**
 *   closed ──first partition──▶ open ──broken──▶ waiting ──back-off or new metadata──▶ open
 */
type Connection =
  | { readonly kind: 'closed' }
  | { readonly kind: 'open'; readonly stream: FollowerStream }
  | { readonly kind: 'waiting'; readonly timer: TimerHandle }

export class LeaderConnection {
  readonly #options: LeaderConnectionOptions
  readonly #dependencies: LeaderConnectionDependencies
  readonly #events: StreamEvents
  readonly #backoff: RetryBackoff
  #connection: Connection = { kind: 'closed' }
  /** Identifies the current stream, so that events from abandoned streams are ignored. */
  #streamNumber = 0
  #openedMs = 0

  constructor(options: LeaderConnectionOptions, dependencies: LeaderConnectionDependencies, events: StreamEvents) {
    this.#options = options
    this.#dependencies = dependencies
    this.#events = events
    this.#backoff = new RetryBackoff(options.backoff, dependencies)
  }

  get stream(): FollowerStream | null {
    return this.#connection.kind === 'open' ? this.#connection.stream : null
  }

  /** Returns the open stream or a new one. Returns null during a backoff, or if the stream cannot be opened. */
  connect(): FollowerStream | null {
    return this.#connection.kind === 'closed' ? this.#open() : this.stream
  }

  skipBackoff(): void {
    if (this.#connection.kind !== 'waiting') return
    this.#connection.timer.cancel()
    this.#connection = { kind: 'closed' }
  }

  /** Makes the next backoff the shortest. */
  resetBackoff(): void {
    this.#backoff.reset()
  }

  close(): void {
    this.stream?.close()
    this.skipBackoff()
    this.#disconnected()
  }

  #open(): FollowerStream | null {
    const address = this.#dependencies.addressOf(this.#options.leaderId)
    if (address === null) return null
    const number = ++this.#streamNumber
    this.#openedMs = this.#dependencies.scheduler.monotonicMs()
    const { clusterId, localId, leaderId } = this.#options
    const hello = { clusterId, followerId: localId, followerBrokerEpoch: this.#dependencies.brokerEpoch(), leaderId }
    const stream = this.#dependencies.transport.openStream(address, hello, {
      frame: (frame) => {
        if (number === this.#streamNumber) this.#events.frame(frame)
      },
      closed: (reason) => {
        if (number === this.#streamNumber) this.#broken(reason)
      },
    })
    // The stream was rejected synchronously, and the backoff has already started.
    if (number !== this.#streamNumber) return null
    this.#connection = { kind: 'open', stream }
    this.#events.opened()
    return stream
  }

  #broken(reason: string): void {
    // The backoff counts from the connection attempt, so time spent waiting for a timeout is deducted.
    const delayMs = Math.max(
      0,
      this.#backoff.nextDelayMs() - (this.#dependencies.scheduler.monotonicMs() - this.#openedMs),
    )
    this.#dependencies.counters.streamsBroken++
    this.#dependencies.logger.info(
      { event: 'replication-stream-ended', leader: this.#options.leaderId, reason, delayMs },
      `The replication stream from leader ${this.#options.leaderId} ended (${reason}); reconnecting in ${Math.round(delayMs)} ms`,
    )
    this.#disconnected()
    const timer = this.#dependencies.scheduler.after(delayMs, () => this.#events.retry())
    this.#connection = { kind: 'waiting', timer }
  }

  #disconnected(): void {
    this.#connection = { kind: 'closed' }
    this.#streamNumber++
    this.#events.disconnected()
  }
}
