/**
 * The leader's measure of the delay that each broker causes. All replicas of a partition get the same bytes.
 *
 * - A replica is *late* while it lacks a record that two other replicas have held durably for `LATE_MS`.
 * - A follower has *stalled* while it acknowledges nothing in any partition. That needs no third replica.
 *
 * Each call counts as its nominal interval, so that a pause of this process is not blamed on the followers.
 */
import { LATE_MS, RecentSamples, STALL_MS, WINDOW_MS } from '@kavka/controller'
import type { Vitals } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import { UNKNOWN_POSITION } from './follower-progress.ts'
import type { FollowerProgress } from './follower-progress.ts'
import type { LeaderState } from './leader-state.ts'

/** A distant follower may need this many round trips for a burst, because of flow control. */
const ROUND_TRIPS = 4

export interface FollowerFacts {
  streamOf(id: NodeId): { readonly onTimeMs: number } | undefined
  isDemoted(id: NodeId): boolean
  brokerEpochOf(id: NodeId): number
  roundTripMs(id: NodeId): number
}

export interface Led {
  readonly leaderState: LeaderState | null
  reviewIsr(): void
}

/** One broker's replicas in all partitions of this leader. */
class Delays {
  /** The number of the last sample in which it was late, and in which it had records to store. */
  lateSample = -1
  busySample = -1
  readonly late = new RecentSamples()
  readonly busy = new RecentSamples()
  /** Since the last report. Progress in one partition outweighs waiting in another. */
  progress: 'idle' | 'awaited' | 'advanced' = 'idle'
  stallMs = 0
  idleMs = 0
}

export class ReplicaDelays {
  readonly #options: { readonly localId: NodeId; readonly stragglerMs: number }
  readonly #facts: FollowerFacts
  /** The partitions with unacknowledged records or a straggler. Idle partitions cost nothing. */
  readonly busy = new Set<Led>()
  readonly #brokers = new Map<NodeId, { readonly brokerEpoch: number; readonly delays: Delays }>()
  #samples = 0

  constructor(options: { readonly localId: NodeId; readonly stragglerMs: number }, facts: FollowerFacts) {
    this.#options = options
    this.#facts = facts
  }

  /** Call it every `LATE_MS` while `busy` has partitions. */
  sample(nowMs: number): void {
    this.#samples++
    for (const partition of this.busy) if (!this.#samplePartition(partition, nowMs)) this.busy.delete(partition)
    for (const { delays } of this.#brokers.values()) {
      if (delays.lateSample === this.#samples) delays.late.add(LATE_MS, nowMs)
      if (delays.busySample === this.#samples) delays.busy.add(LATE_MS, nowMs)
    }
  }

  /** An idle follower stays in the report for one window, as proof that this leader works. */
  report(stepMs: number, nowMs: number): Pick<Vitals, 'followers' | 'replicas'> {
    for (const [id, { brokerEpoch, delays }] of this.#brokers) {
      delays.stallMs = delays.progress === 'awaited' ? delays.stallMs + stepMs : 0
      delays.idleMs = delays.progress === 'idle' ? delays.idleMs + stepMs : 0
      delays.progress = 'idle'
      for (const samples of [delays.late, delays.busy]) samples.add(null, nowMs)
      if (delays.idleMs > WINDOW_MS || brokerEpoch !== this.#facts.brokerEpochOf(id)) this.#brokers.delete(id)
    }
    const all = Array.from(this.#brokers, ([brokerId, { delays }]) => ({ brokerId, delays }))
    const followers = all.filter(({ brokerId }) => brokerId !== this.#options.localId)
    return {
      followers: followers.map(({ brokerId, delays }) => ({ brokerId, stallMs: delays.stallMs })),
      replicas: all.map(({ brokerId, delays: { late, busy } }) => {
        const isAlwaysLate = nowMs - (this.#facts.streamOf(brokerId)?.onTimeMs ?? nowMs) > STALL_MS
        return { brokerId, latePercent: late.timePercent, busyPercent: busy.timePercent, isAlwaysLate }
      }),
    }
  }

  /** Returns whether the partition needs another sample. */
  #samplePartition(partition: Led, nowMs: number): boolean {
    const state = partition.leaderState
    if (state === null) return false
    const heldEnd = secondHighestEnd(state)
    const isComparable = state.replicas.length > 2
    const own = this.#delaysOf(this.#options.localId)
    own.progress = 'advanced'
    state.lateness.sample(state.durableEnd, heldEnd, LATE_MS)
    if (isComparable) own.busySample = this.#samples
    if (state.lateness.ms > 0) own.lateSample = this.#samples
    let isBusy = state.durableEnd < state.logEnd
    for (const follower of state.followers()) {
      const { id, durableEnd, isStraggler, hasAdvanced } = follower
      const isWatched = this.#isWatched(state, follower, nowMs)
      follower.hasAdvanced = false
      if (hasAdvanced) this.#delaysOf(id).progress = 'advanced'
      if (!isWatched) follower.forgetLateness()
      else if (durableEnd < state.logEnd || isStraggler) isBusy = true
      // A follower with a stream announces a new partition only after it has created or truncated the log.
      if (!isWatched || (durableEnd === UNKNOWN_POSITION && this.#facts.streamOf(id) !== undefined)) continue
      const delays = this.#delaysOf(id)
      if (durableEnd < state.logEnd && delays.progress === 'idle') delays.progress = 'awaited'
      if (isComparable) delays.busySample = this.#samples
      if (this.#isLate(follower, heldEnd)) delays.lateSample = this.#samples
      if (follower.isStraggler ? state.isr.includes(id) : isStraggler) partition.reviewIsr()
    }
    return isBusy
  }

  /** A straggler and a demoted broker are still measured, because the measure decides when they return. */
  #isWatched(state: LeaderState, follower: FollowerProgress, nowMs: number): boolean {
    const { id, connected, isStraggler, space } = follower
    if (space !== 'available') return false
    return (
      state.waitsFor(follower, nowMs) ||
      (isStraggler && state.isEligible(follower)) ||
      (connected && follower.backlog !== 'throttled' && this.#facts.isDemoted(id))
    )
  }

  #isLate(follower: FollowerProgress, heldEnd: number): boolean {
    const { id, lateness } = follower
    const reachedAfterMs = lateness.sample(Math.max(0, follower.durableEnd), heldEnd, LATE_MS)
    const delayMs = reachedAfterMs ?? lateness.ms
    const lateMs = delayMs === 0 ? 0 : delayMs - ROUND_TRIPS * this.#facts.roundTripMs(id)
    if (lateMs >= this.#options.stragglerMs) follower.isStraggler = true
    else if (reachedAfterMs !== null && lateMs < this.#options.stragglerMs / 2) follower.isStraggler = false
    return reachedAfterMs === null && lateMs > LATE_MS / 2
  }

  #delaysOf(id: NodeId): Delays {
    if (!this.#brokers.has(id))
      this.#brokers.set(id, { brokerEpoch: this.#facts.brokerEpochOf(id), delays: new Delays() })
    return this.#brokers.get(id)!.delays
  }
}

/** Two replicas hold the records below this offset durably. */
function secondHighestEnd(state: LeaderState): number {
  let highest = state.durableEnd
  let second = 0
  for (const { durableEnd } of state.followers()) {
    second = Math.max(second, Math.min(highest, durableEnd))
    highest = Math.max(highest, durableEnd)
  }
  return second
}
