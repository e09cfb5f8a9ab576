/**
 * Finds the listener on which a leader serves followers, which is the leader's `inter.broker.listener.name`. During a
 * rolling change of that setting, the leader's value can differ from this broker's value. The leader's other listeners
 * disconnect followers.
 */
import { assert } from '@kavka/kernel'
import type { FollowerFrame, FollowerStream, FollowerStreamEvents, LeaderAddress } from '@kavka/replication'
import type { NodeAddress } from '../node-address.ts'

/** Events of a stream to one listener. */
export interface DialedStreamEvents extends FollowerStreamEvents {
  /** The leader accepted the stream. */
  accepted(): void
  /** Called instead of `closed` if the peer accepted the connection and closed it without a response. */
  turnedAway(reason: string): void
}

/** Opens a stream to one listener of the leader. */
export type OpenAt = (endpoint: NodeAddress, events: DialedStreamEvents) => FollowerStream

/**
 * In the `expecting` phase, the follower tries the usual listener. In the `searching` phase, it was disconnected there
 * and tries the leader's other listeners. In the `found` phase, a listener has accepted the stream.
 *
 * If the expected listener refuses the connection or is unresponsive, the leader is down. The other listeners are then
 * skipped, so that the retry comes sooner.
 */
type Phase = 'expecting' | 'searching' | 'found'

/** A follower stream that tries listeners until one accepts it. */
export class ListenerSearch implements FollowerStream {
  readonly #openAt: OpenAt
  readonly #events: FollowerStreamEvents
  readonly #left: NodeAddress[]
  readonly #refusals: string[] = []
  /** Frames sent before a listener accepted the stream. They are resent to the next listener. */
  #unheard: FollowerFrame[] = []
  #phase: Phase
  #stream: FollowerStream

  constructor({ expected, others }: LeaderAddress, openAt: OpenAt, events: FollowerStreamEvents) {
    this.#openAt = openAt
    this.#events = events
    this.#left = [...others]
    this.#phase = expected === null ? 'searching' : 'expecting'
    const first = expected ?? this.#left.shift()
    assert(first !== undefined, 'a leader without a listener')
    this.#stream = this.#open(first)
  }

  get receivedCount(): number {
    return this.#stream.receivedCount
  }

  send(frame: FollowerFrame): void {
    if (this.#phase !== 'found') this.#unheard.push(frame)
    this.#stream.send(frame)
  }

  close(): void {
    this.#stream.close()
  }

  #open(endpoint: NodeAddress): FollowerStream {
    return this.#openAt(endpoint, {
      accepted: () => {
        this.#phase = 'found'
        this.#unheard = []
      },
      frame: (frame) => this.#events.frame(frame),
      turnedAway: (reason) => this.#next(reason),
      closed: (reason) => {
        if (this.#phase === 'searching') this.#next(reason)
        else this.#events.closed(reason)
      },
    })
  }

  #next(refusal: string): void {
    this.#phase = 'searching'
    this.#refusals.push(refusal)
    const endpoint = this.#left.shift()
    if (endpoint === undefined) return this.#events.closed(this.#refusals.join('; '))
    this.#stream = this.#open(endpoint)
    for (const frame of this.#unheard) this.#stream.send(frame)
  }
}
