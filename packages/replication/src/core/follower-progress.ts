import { assert } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { SpaceState } from '@kavka/storage'
import { Lateness } from './lateness.ts'

/** Position of a follower that has not acknowledged anything in the current leader epoch. */
export const UNKNOWN_POSITION = -1

/**
 * The leader's view of one follower in the current leader epoch. The leader counts only offsets that the follower has
 * made durable.
 *
 * `caughtUpMs` is the latest time at which the leader sampled its log end offset, provided that the follower has since
 * reached that offset. Acknowledgments are pipelined, so this target offset is sampled once and kept until the follower
 * reaches it. Kafka's fetch cycle samples the target on every acknowledgment. With that method, the follower would
 * never reach the target under constant load.
 */
export class FollowerProgress {
  readonly id: NodeId
  durableEnd: number = UNKNOWN_POSITION
  logStart: number = UNKNOWN_POSITION
  /** The broker epoch of the last acknowledgment, or null before the first one (KIP-903). */
  brokerEpoch: number | null = null
  caughtUpMs: number
  connected = false
  /** The state of the follower's disk at its last acknowledgment. */
  space: SpaceState = 'available'
  /** Set by progress, and reset by `ReplicaDelays`. */
  hasAdvanced = false
  /** Set by `ReplicaDelays` from a long delay until that delay has halved. The leader avoids waiting for it. */
  isStraggler = false
  /**
   * `copied` once it has been in the ISR or was sent the log end, until it restarts. No throttle applies then.
   * `throttled` if a throttle has paused the copy before that.
   */
  backlog: 'copying' | 'throttled' | 'copied'
  lateness = new Lateness()
  #sampledEnd: number
  #sampledMs: number

  /** An ISR member is assumed to be caught up at the time of the election. */
  constructor(id: NodeId, start: { readonly inSync: boolean; readonly leaderEnd: number; readonly nowMs: number }) {
    this.id = id
    this.backlog = start.inSync ? 'copied' : 'copying'
    this.caughtUpMs = start.inSync ? start.nowMs : Number.NEGATIVE_INFINITY
    this.#sampledEnd = start.leaderEnd
    this.#sampledMs = start.nowMs
  }

  acknowledge(durableEnd: number, logStart: number, brokerEpoch: number, leaderEnd: number, nowMs: number): void {
    assert(durableEnd >= 0, 'acknowledged a negative offset', { durableEnd })
    assert(durableEnd <= leaderEnd, 'acknowledged beyond the leader', { follower: this.id, durableEnd, leaderEnd })
    // A replica that restarts with fewer records must not hold back the high watermark.
    if (brokerEpoch !== this.brokerEpoch && durableEnd < this.durableEnd) this.caughtUpMs = Number.NEGATIVE_INFINITY
    if (brokerEpoch !== this.brokerEpoch) this.forgetLateness()
    if (brokerEpoch !== (this.brokerEpoch ?? brokerEpoch)) this.backlog = 'copying'
    if (durableEnd > this.durableEnd) this.hasAdvanced = true
    this.durableEnd = durableEnd
    this.logStart = logStart
    this.brokerEpoch = brokerEpoch
    if (durableEnd === leaderEnd) this.caughtUpMs = Math.max(this.caughtUpMs, nowMs)
    else if (durableEnd >= this.#sampledEnd) this.caughtUpMs = Math.max(this.caughtUpMs, this.#sampledMs)
    else return
    this.#sampledEnd = leaderEnd
    this.#sampledMs = nowMs
  }

  /** A connected follower that was at the previous log end offset was caught up until this append. */
  leaderAppended(endBefore: number, endAfter: number, nowMs: number): void {
    if (this.durableEnd !== endBefore || !this.connected) return
    this.caughtUpMs = Math.max(this.caughtUpMs, nowMs)
    this.#sampledEnd = endAfter
    this.#sampledMs = nowMs
  }

  /**
   * To join the ISR, a follower only has to reach the high watermark, which can be far behind the log end offset. The
   * new member gets the full lag time to catch up.
   */
  joinedIsr(nowMs: number): void {
    this.backlog = 'copied'
    this.caughtUpMs = Math.max(this.caughtUpMs, nowMs)
  }

  /** A paused follower is caught up again only when it reaches the log end offset of its last pause. */
  pause(leaderEnd: number, nowMs: number): void {
    if (this.backlog === 'copying') this.backlog = 'throttled'
    this.caughtUpMs = Number.NEGATIVE_INFINITY
    this.#sampledEnd = leaderEnd
    this.#sampledMs = nowMs
    this.forgetLateness()
  }

  forgetLateness(): void {
    this.isStraggler = false
    if (this.lateness.ms > 0) this.lateness = new Lateness()
  }

  connect(): void {
    this.connected = true
  }

  /** A follower that was at the log end offset counts as caught up until the disconnect. */
  disconnect(leaderEnd: number, nowMs: number): void {
    if (this.connected && this.durableEnd === leaderEnd) this.caughtUpMs = Math.max(this.caughtUpMs, nowMs)
    this.connected = false
  }

  /** Kafka's rule: the follower is at the log end offset, or was caught up within `replica.lag.time.max.ms`. */
  isCaughtUp(leaderEnd: number, nowMs: number, lagMsMax: number): boolean {
    return this.durableEnd === leaderEnd || nowMs - this.caughtUpMs <= lagMsMax
  }
}
