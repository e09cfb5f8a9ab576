/**
 * Throttles replicas that are catching up, so that a reassignment leaves bandwidth for clients (KIP-73).
 * `leader.replication.throttled.*` limits sending, and `follower.replication.throttled.*` limits receiving. A replica
 * that the leader waits for is never throttled, and a throttled one is neither waited for nor measured. Both ends lift
 * the throttle with the first frame that reaches the leader's log end.
 */
import { SlidingRate, TokenBucket } from '@kavka/kernel'
import type { Allowance, Clock } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'

export interface ThrottleOptions {
  readonly localId: NodeId
  /**
   * Unused quota accumulates for at most this long, so a replica that starts to catch up cannot saturate the network
   * for seconds.
   */
  readonly windowMs: number
  /** The number of windows over which the reported rate is measured. */
  readonly windowsMax: number
}

export interface ThrottleDependencies {
  readonly clock: Clock
  /** The current limit. Infinity means unlimited. */
  readonly bytesPerSecond: () => number
  /** `PARTITION:BROKER` for each replica that is throttled, or `*` for all. */
  readonly replicasOf: (topic: string) => readonly string[]
}

/** The partition state that decides whether a replica is throttled. */
export interface ThrottledPartition {
  readonly topicPartition: { readonly topic: string; readonly partition: number }
  readonly isr: readonly NodeId[]
  isExemptFromThrottle?(follower: NodeId): boolean
}

export class ReplicationThrottle {
  readonly #options: ThrottleOptions
  readonly #dependencies: ThrottleDependencies
  readonly #bytes = new TokenBucket()
  readonly #taken: SlidingRate

  constructor(options: ThrottleOptions, dependencies: ThrottleDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.#taken = new SlidingRate(options)
  }

  /** Returns how long replication to `follower` must pause, or 0. */
  waitMs(partition: ThrottledPartition, follower: NodeId): number {
    const bytesPerSecond = this.#dependencies.bytesPerSecond()
    if (bytesPerSecond === Infinity || !this.#isThrottled(partition, follower)) return 0
    return Math.min(
      WAIT_MS_MAX,
      this.#bytes.waitMs(0, this.#allowance(bytesPerSecond), this.#dependencies.clock.monotonicMs()),
    )
  }

  /** Returns false if no limit applies. */
  take(partition: ThrottledPartition, follower: NodeId, sizeBytes: number): boolean {
    const bytesPerSecond = this.#dependencies.bytesPerSecond()
    if (bytesPerSecond === Infinity || !this.#isThrottled(partition, follower)) return false
    const nowMs = this.#dependencies.clock.monotonicMs()
    this.#bytes.take(sizeBytes, this.#allowance(bytesPerSecond), nowMs)
    this.#taken.record(sizeBytes, nowMs)
    return true
  }

  /** The measured rate of throttled replication, for metrics. */
  takenPerSecond(): number {
    return this.#taken.perSecond(this.#dependencies.clock.monotonicMs())
  }

  #allowance(perSecond: number): Allowance {
    return { perSecond, burst: (perSecond * this.#options.windowMs) / 1_000 }
  }

  #isThrottled(hosted: ThrottledPartition, follower: NodeId): boolean {
    const { topic, partition } = hosted.topicPartition
    if (hosted.isr.includes(follower) || hosted.isExemptFromThrottle?.(follower) === true) return false
    const replicas = this.#dependencies.replicasOf(topic)
    return replicas[0] === '*' || replicas.includes(`${partition}:${this.#options.localId}`)
  }
}

/** Bounds each wait, because the throttle can be changed or removed in the meantime. */
const WAIT_MS_MAX = 1_000

export interface ReplicationThrottles {
  readonly leader: Pick<ReplicationThrottle, 'waitMs' | 'take'>
  readonly follower: Pick<ReplicationThrottle, 'waitMs' | 'take'>
}

const free = { waitMs: () => 0, take: () => false }
export const NOT_THROTTLED: ReplicationThrottles = { leader: free, follower: free }
