/**
 * The leader state machine of one partition: it maintains the ISR and the high watermark. Sans-IO.
 * It implements KIP-497 (ISR changes go through the controller), KIP-903 (broker epochs), KIP-966 (no progress under
 * min ISR) and KIP-320 (only acknowledgments in this leader epoch count).
 */
import { assert } from '@kavka/kernel'
import { offset } from '@kavka/protocol'
import type { LeaderEpoch, NodeId, Offset, PartitionEpoch } from '@kavka/protocol'
import type { SpaceState } from '@kavka/storage'
import { FollowerProgress, UNKNOWN_POSITION } from './follower-progress.ts'
import { accepts, isObstacle } from './full-replicas.ts'
import {
  committedIsr,
  expandIsr,
  inMaximalIsr,
  maximalIsrSize,
  proposedIsr,
  revertIsr,
  shrinkIsr,
} from './isr-state.ts'
import type { IsrState } from './isr-state.ts'
import { Lateness } from './lateness.ts'
import { NO_STEP, outcomeOfRejection, step } from './leader-step.ts'
import type { IsrProposal, LeaderStep, ProposalAnswer, ProposalOutcome } from './leader-step.ts'
import { leavingReplicas } from './leaving-replicas.ts'

export interface LeaderStateOptions {
  readonly localId: NodeId
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly replicas: readonly NodeId[]
  readonly isr: readonly NodeId[]
  /** The log end offset at the election, which is the start offset of this epoch. */
  readonly epochStart: Offset
  readonly durableEnd: Offset
  /** The high watermark that this replica had as a follower, or its checkpoint after a restart. */
  readonly highWatermark: Offset
  readonly lagMsMax: number
  readonly nowMs: number
}

export interface LeaderStateDependencies {
  /** The topic's current setting. `LeaderState` caps it at the number of replicas. */
  readonly minInsyncReplicas: () => number
  /** True if, in this broker's metadata, the broker is registered with that epoch, unfenced and not shutting down. */
  readonly isEligible: (id: NodeId, brokerEpoch: number) => boolean
  readonly brokerEpochOf: (id: NodeId) => number
  /** The state of the leader's own disk. It has space by default. */
  readonly space?: () => SpaceState
  /** Whether the ISR is large enough without this follower. False by default. */
  readonly canSpare?: (id: NodeId) => boolean
}

/** The part of a follower's position that the leader keeps. */
export interface AcknowledgedPosition {
  readonly durableEndOffset: number
  readonly logStartOffset: number
  readonly brokerEpoch: number
  readonly space?: SpaceState | undefined
}

export class LeaderState {
  readonly leaderEpoch: LeaderEpoch
  readonly epochStart: Offset
  /** Of the leader's own disk. */
  readonly lateness = new Lateness()
  readonly #localId: NodeId
  readonly #lagMsMax: number
  readonly #dependencies: LeaderStateDependencies
  readonly #followers = new Map<NodeId, FollowerProgress>()
  #replicas: readonly NodeId[]
  #isr: IsrState
  #partitionEpoch: PartitionEpoch
  #proposal: IsrProposal | null = null
  #logEnd: number
  #durableEnd: number
  #highWatermark: number
  /** The followers that have reported a shortage of disk space. Usually empty, so that appends skip its rules. */
  #shortFollowers: readonly FollowerProgress[] = []

  constructor(options: LeaderStateOptions, dependencies: LeaderStateDependencies) {
    assert(options.highWatermark <= options.epochStart, 'high watermark beyond the log end', {
      highWatermark: options.highWatermark,
      logEnd: options.epochStart,
    })
    assert(options.durableEnd <= options.epochStart, 'durable beyond the log end')
    this.#localId = options.localId
    this.#lagMsMax = options.lagMsMax
    this.#dependencies = dependencies
    this.leaderEpoch = options.leaderEpoch
    this.epochStart = options.epochStart
    this.#partitionEpoch = options.partitionEpoch
    this.#replicas = options.replicas
    this.#isr = committedIsr(options.isr)
    this.#logEnd = options.epochStart
    this.#durableEnd = options.durableEnd
    this.#highWatermark = options.highWatermark
    this.#followReplicas(options.nowMs)
  }

  get highWatermark(): Offset {
    return offset(this.#highWatermark)
  }

  get logEnd(): number {
    return this.#logEnd
  }

  get durableEnd(): number {
    return this.#durableEnd
  }

  get lagMsMax(): number {
    return this.#lagMsMax
  }

  /** As committed by the controller. */
  get isr(): readonly NodeId[] {
    return this.#isr.isr
  }

  get isrState(): IsrState {
    return this.#isr
  }

  get partitionEpoch(): PartitionEpoch {
    return this.#partitionEpoch
  }

  get replicas(): readonly NodeId[] {
    return this.#replicas
  }

  get pendingProposal(): IsrProposal | null {
    return this.#proposal
  }

  /** `min.insync.replicas`, capped at the number of replicas. */
  get effectiveMinIsr(): number {
    return Math.min(this.#dependencies.minInsyncReplicas(), this.#replicas.length)
  }

  get isUnderMinIsr(): boolean {
    return this.#isr.isr.length < this.effectiveMinIsr
  }

  get isAtMinIsr(): boolean {
    return this.#isr.isr.length === this.effectiveMinIsr
  }

  /** Uses the maximal ISR, as Kafka does when it completes a produce request whose offset is committed. */
  get hasEnoughReplicas(): boolean {
    return maximalIsrSize(this.#isr) >= this.effectiveMinIsr
  }

  /**
   * False until a new leader's high watermark reaches its epoch start. Clients get OFFSET_NOT_AVAILABLE until then
   * (KIP-207).
   */
  get knowsCommitted(): boolean {
    return this.#highWatermark >= this.epochStart
  }

  follower(id: NodeId): FollowerProgress | null {
    return this.#followers.get(id) ?? null
  }

  followers(): Iterable<FollowerProgress> {
    return this.#followers.values()
  }

  /** The largest follower lag, in records. */
  get lagRecordsMax(): number {
    let lag = 0
    for (const follower of this.#followers.values()) {
      if (follower.durableEnd !== UNKNOWN_POSITION) lag = Math.max(lag, this.#logEnd - follower.durableEnd)
    }
    return lag
  }

  get shortFollowers(): readonly FollowerProgress[] {
    return this.#shortFollowers
  }

  /** Returns a follower that the ISR needs but that has no space for these records, or null. */
  followerWithoutSpace(origin: 'client' | 'broker'): NodeId | null {
    for (const follower of this.#shortFollowers)
      if (!accepts(follower.space, origin) && inMaximalIsr(this.#isr, follower.id) && !this.#isObstacle(follower))
        return follower.id
    return null
  }

  /** A follower on a full disk receives records only as far as the ISR needs it. It never copies a backlog. */
  sendsRecordsTo(id: NodeId): boolean {
    const follower = this.#shortFollowers.length === 0 ? undefined : this.#followers.get(id)
    if (follower === undefined || follower.space === 'available') return true
    if (follower.space === 'exhausted') return false
    return inMaximalIsr(this.#isr, id) || (follower.durableEnd >= this.#highWatermark && !this.#isObstacle(follower))
  }

  appended(logEnd: Offset, nowMs: number): void {
    assert(logEnd >= this.#logEnd, 'the log of a leader does not shrink', { from: this.#logEnd, to: logEnd })
    for (const follower of this.#followers.values()) follower.leaderAppended(this.#logEnd, logEnd, nowMs)
    this.#logEnd = logEnd
  }

  /**
   * The leader's durable end offset limits the high watermark, just as the durable end offset of any other ISR member
   * does.
   */
  madeDurable(durableEnd: Offset, nowMs: number): LeaderStep {
    assert(durableEnd <= this.#logEnd, 'durable beyond the log end', { durableEnd, logEnd: this.#logEnd })
    if (durableEnd <= this.#durableEnd) return NO_STEP
    this.#durableEnd = durableEnd
    return step(this.#advanceHighWatermark(nowMs), null)
  }

  /** Call this only for a follower whose position was validated in this leader epoch. */
  acknowledged(id: NodeId, position: AcknowledgedPosition, nowMs: number): LeaderStep {
    const follower = this.#followers.get(id)
    if (follower === undefined) return NO_STEP
    follower.acknowledge(position.durableEndOffset, position.logStartOffset, position.brokerEpoch, this.#logEnd, nowMs)
    const { space = 'available' } = position
    if (space !== follower.space) {
      follower.space = space
      this.#findShortFollowers()
      return this.checkIsr(nowMs)
    }
    // Propose first, because a joining replica must hold back the high watermark from the moment it is proposed.
    const proposal = this.#maybeExpand(follower)
    return step(this.#advanceHighWatermark(nowMs), proposal)
  }

  connected(id: NodeId): void {
    this.#followers.get(id)?.connect()
  }

  disconnected(id: NodeId, nowMs: number): void {
    this.#followers.get(id)?.disconnect(this.#logEnd, nowMs)
  }

  /** A throttle at either end has paused the follower, so the high watermark stops waiting for it to join the ISR. */
  paused(id: NodeId, nowMs: number): LeaderStep {
    if (!inMaximalIsr(this.#isr, id)) this.#followers.get(id)?.pause(this.#logEnd, nowMs)
    return step(this.#advanceHighWatermark(nowMs), null)
  }

  /** The periodic check for lagging followers. It also adds followers that a metadata change has made eligible. */
  checkIsr(nowMs: number): LeaderStep {
    const proposal = this.#maybeShrink(nowMs) ?? this.#maybeExpandAny(nowMs)
    return step(this.#advanceHighWatermark(nowMs), proposal)
  }

  /** Applies metadata for the same leader epoch. A newer partition epoch resolves any pending proposal. */
  registrationChanged(
    registration: {
      readonly replicas: readonly NodeId[]
      readonly isr: readonly NodeId[]
      readonly partitionEpoch: PartitionEpoch
    },
    nowMs: number,
  ): LeaderStep {
    if (registration.partitionEpoch < this.#partitionEpoch) return NO_STEP
    if (registration.partitionEpoch > this.#partitionEpoch) {
      this.#commit(registration.isr, registration.partitionEpoch, nowMs)
    }
    this.#replicas = registration.replicas
    this.#followReplicas(nowMs)
    return this.checkIsr(nowMs)
  }

  /**
   * An accepted ISR takes effect only when it appears in the metadata, because the response can overtake earlier
   * metadata changes. For example, if `min.insync.replicas` was just raised, removed replicas remain eligible leaders,
   * and the leader must not commit records without them.
   */
  answered(proposal: IsrProposal, answer: ProposalAnswer, nowMs: number): ProposalOutcome {
    if (this.#proposal !== proposal) return { kind: 'superseded' }
    if (answer.kind === 'refused') return this.#refused(answer.errorCode)
    if (answer.leaderEpoch !== this.leaderEpoch || answer.partitionEpoch < this.#partitionEpoch) {
      return { kind: 'await-metadata' }
    }
    if (answer.partitionEpoch > this.#partitionEpoch) return { kind: 'committed', step: NO_STEP }
    // The change was a no-op, so no metadata update will follow.
    this.#commit(answer.isr, this.#partitionEpoch, nowMs)
    return { kind: 'committed', step: this.checkIsr(nowMs) }
  }

  #refused(errorCode: number): ProposalOutcome {
    const outcome = outcomeOfRejection(errorCode)
    if (outcome.kind !== 'reverted') return outcome
    this.#isr = revertIsr(this.#isr)
    this.#proposal = null
    return outcome
  }

  #commit(isr: readonly NodeId[], partitionEpoch: PartitionEpoch, nowMs: number): void {
    for (const id of isr) if (!this.#isr.isr.includes(id)) this.#followers.get(id)?.joinedIsr(nowMs)
    this.#isr = committedIsr(isr)
    this.#proposal = null
    this.#partitionEpoch = partitionEpoch
  }

  #followReplicas(nowMs: number): void {
    for (const id of this.#followers.keys()) if (!this.#replicas.includes(id)) this.#followers.delete(id)
    for (const id of this.#replicas) {
      if (id === this.#localId || this.#followers.has(id)) continue
      const inSync = this.#isr.isr.includes(id)
      this.#followers.set(id, new FollowerProgress(id, { inSync, leaderEnd: this.#logEnd, nowMs }))
    }
    this.#findShortFollowers()
  }

  #findShortFollowers(): void {
    this.#shortFollowers = [...this.#followers.values()].filter(({ space }) => space !== 'available')
  }

  #isObstacle({ id, space }: FollowerProgress): boolean {
    if (space === 'available') return false
    const spaceOf = (member: NodeId): SpaceState =>
      (member === this.#localId ? this.#dependencies.space?.() : this.#followers.get(member)?.space) ?? 'available'
    const others = this.#isr.isr.filter((member) => member !== id)
    return isObstacle(space, others.map(spaceOf), this.effectiveMinIsr)
  }

  /**
   * Advances the high watermark to the smallest durable end offset among the members of the maximal ISR and the
   * replicas that are about to join the ISR.
   */
  #advanceHighWatermark(nowMs: number): Offset | null {
    let committed = this.#durableEnd
    for (const follower of this.#followers.values()) {
      if (follower.durableEnd < committed && this.waitsFor(follower, nowMs)) committed = follower.durableEnd
    }
    if (committed <= this.#highWatermark) return null
    if (this.isUnderMinIsr) return null
    if (this.#isr.isr.some((id) => id !== this.#localId && !this.#followers.has(id))) return null
    this.#highWatermark = committed
    return offset(committed)
  }

  /** Whether the high watermark waits for this follower. */
  waitsFor(follower: FollowerProgress, nowMs: number): boolean {
    if (inMaximalIsr(this.#isr, follower.id)) return true
    // Wait for a caught-up replica that is outside the ISR. Otherwise each append would move the high watermark past
    // the replica's end offset, and the replica could never join.
    return (
      follower.isCaughtUp(this.#logEnd, nowMs, this.#lagMsMax) &&
      this.sendsRecordsTo(follower.id) &&
      this.#mayJoin(follower)
    )
  }

  isEligible({ id, brokerEpoch }: FollowerProgress): boolean {
    return brokerEpoch !== null && this.#dependencies.isEligible(id, brokerEpoch)
  }

  #mayJoin(follower: FollowerProgress): boolean {
    return this.isEligible(follower) && !this.#isSpared(follower)
  }

  #isSpared({ id, isStraggler }: FollowerProgress): boolean {
    return isStraggler && this.#dependencies.canSpare?.(id) === true
  }

  /**
   * Without a new acknowledgment, consider only connected, caught-up followers. A replica that was just removed as
   * unresponsive may still be at the high watermark and would rejoin immediately.
   */
  #maybeExpandAny(nowMs: number): IsrProposal | null {
    for (const follower of this.#followers.values()) {
      if (!follower.connected || !follower.isCaughtUp(this.#logEnd, nowMs, this.#lagMsMax)) continue
      const proposal = this.#maybeExpand(follower)
      if (proposal !== null) return proposal
    }
    return null
  }

  #maybeExpand(follower: FollowerProgress): IsrProposal | null {
    if (this.#isr.isr.includes(follower.id) || !this.#mayPropose) return null
    if (follower.durableEnd < this.#highWatermark) return null
    // The follower must also reach the start offset of this epoch. A follower below that offset may hold records that
    // this leader never had (KIP-320 rule 4).
    if (follower.durableEnd < this.epochStart || this.#isObstacle(follower)) return null
    if (!this.#mayJoin(follower)) return null
    this.#isr = expandIsr(this.#isr, follower.id)
    return this.#propose('expand')
  }

  /**
   * Allows one proposal at a time, and none while the leader itself is ineligible. That happens when the only ISR
   * member keeps leading during its broker's shutdown.
   */
  get #mayPropose(): boolean {
    const { isEligible, brokerEpochOf } = this.#dependencies
    return this.#isr.kind === 'committed' && isEligible(this.#localId, brokerEpochOf(this.#localId))
  }

  #maybeShrink(nowMs: number): IsrProposal | null {
    if (!this.#mayPropose) return null
    const rules = {
      isObstacle: (one: FollowerProgress) => this.#isObstacle(one),
      isSpared: (one: FollowerProgress) => this.#isSpared(one),
    }
    const leaving = leavingReplicas(this, { ...rules, localId: this.#localId, nowMs })
    if (leaving.length === 0) return null
    this.#isr = shrinkIsr(this.#isr, leaving)
    return this.#propose('shrink')
  }

  #propose(kind: 'expand' | 'shrink'): IsrProposal {
    this.#proposal = {
      kind,
      leaderEpoch: this.leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
      isr: proposedIsr(this.#isr).map((id) => ({ brokerId: id, brokerEpoch: this.#brokerEpoch(id) })),
    }
    assert(
      this.#proposal.isr.some(({ brokerId }) => brokerId === this.#localId),
      'the leader must stay in the ISR',
    )
    return this.#proposal
  }

  /**
   * Returns the broker epoch of the last acknowledgment, or the registered epoch if there was none in this leader
   * epoch.
   */
  #brokerEpoch(id: NodeId): number {
    return this.#followers.get(id)?.brokerEpoch ?? this.#dependencies.brokerEpochOf(id)
  }
}
