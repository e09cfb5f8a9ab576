/**
 * Simulates random members, time, topics, appends and failovers against one core, and checks the invariants. For tests.
 */
import type { Random } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { describeConsumerGroup } from '../core/operations/describe-consumer-group.ts'
import { CoreHarness } from './core-harness.ts'
import { ClassicMembership } from '../memberships/classic-membership.ts'
import type { Rebalancing } from '../memberships/classic-membership.ts'
import { ConsumerMembership } from '../memberships/consumer-membership.ts'
import type { Membership, MembershipOptions, PartitionName } from '../memberships/membership.ts'
import { StreamsMembership } from '../memberships/streams-membership.ts'
import { ApplicationState } from './application-state.ts'
import { OffsetCommits } from './offset-commits.ts'
import type { Committer } from './offset-commits.ts'
import { SimulatedMember, topicsOf } from './simulated-member.ts'
import { imageWith } from './topics-image.ts'

const GROUP = 'g'
/** The changelog of the state that Kafka Streams keeps for `t1`. */
const COUNTS = `${GROUP}-t1-changelog`
const STEPS = 250
const MEMBERS_MAX = 6
const TICK_MS = 250
const SESSION_MS = 10_000
const REBALANCE_MS = 10_000
/** The group must converge within this time after the last fault: one session timeout plus a few heartbeats. */
const CALM_MS = 75_000
/** The number of recently revoked partitions for which a late commit may be simulated. */
const RELEASED_KEPT = 8
/** The maximum number of records of a write batch that survive a partial write. */
const CUT_RECORDS_MAX = 12
/** The successive sets of topics during a run. */
const TOPICS: readonly Readonly<Record<string, number>>[] = [{ t0: 6 }, { t0: 8 }, { t0: 8, t1: 3 }]
/** Kafka Streams has no tasks until all its topics exist. */
const STREAMS_TOPICS: readonly Readonly<Record<string, number>>[] = [
  { t0: 6, t1: 3, [COUNTS]: 3 },
  { t0: 8, t1: 3, [COUNTS]: 3 },
]

interface Released {
  readonly committer: Committer
  readonly partition: PartitionName
  readonly offset: number
}

export type ProtocolMix = 'consumer' | 'mixed' | 'streams'

export class ConsumerSimulation {
  readonly #random: Random
  readonly harness = new CoreHarness({ offsetsRetentionCheckIntervalMs: 1e9, groupInitialRebalanceDelayMs: 0 })
  readonly #commits = new OffsetCommits(GROUP, this.harness)
  readonly #protocolMix: ProtocolMix
  readonly #rebalancing: Rebalancing
  #members: SimulatedMember[] = []
  #started = 0
  #topicsAt = 0
  #released: Released[] = []
  readonly #state: ApplicationState

  readonly #topics: typeof TOPICS

  /** `mixed`: some members use the classic protocol, so the group migrates in both directions. */
  constructor(random: Random, protocolMix: ProtocolMix = 'consumer') {
    this.#random = random
    this.#protocolMix = protocolMix
    this.#rebalancing = random.below(2) === 0 ? 'eagerly' : 'cooperatively'
    this.#topics = protocolMix === 'streams' ? STREAMS_TOPICS : TOPICS
    this.harness.image = imageWith(this.#topics[0]!, 1)
    this.harness.defaults = {
      ...this.harness.defaults,
      groupStreamsNumStandbyReplicas: random.below(2),
      groupStreamsInitialRebalanceDelayMs: 0,
    }
    this.#state = new ApplicationState(random, GROUP, this.harness)
  }

  run(): void {
    for (let step = 0; step < STEPS; step++) {
      this.#act()
      this.#letTimePass(this.#random.below(8) * TICK_MS)
    }
    this.#calmDown()
  }

  #act(): void {
    const actions: [weight: number, action: () => void][] = [
      [6, () => this.#start()],
      [3, () => this.#pick((member) => (member.isGone = true))],
      [3, () => this.#pick((member) => member.leave(this.#random.below(2) === 0 ? 'for-a-moment' : 'for-good'))],
      [4, () => this.#pick((member) => member.pause(this.harness.nowMs + this.#random.below(90_000)))],
      [30, () => this.#pick((member) => this.#letGo(member))],
      [6, () => this.#pick((member) => member.loseAnswer())],
      [20, () => this.#pick((member) => this.#commit(member))],
      [8, () => this.#commitLate()],
      [6, () => this.#commits.readBack()],
      [4, () => (this.harness.appends = 'hold')],
      [12, () => this.#commitHeld()],
      [3, () => this.harness.pending.length > 0 && this.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS)],
      [2, () => this.harness.pending.length > 0 && this.harness.timeOut()],
      [
        2,
        () => this.#failover((['kept', 'lost', this.#random.below(CUT_RECORDS_MAX)] as const)[this.#random.below(3)]!),
      ],
      [1, () => this.#changeTopics()],
    ]
    let pick = this.#random.below(actions.reduce((sum, [weight]) => sum + weight, 0))
    for (const [weight, action] of actions) {
      pick -= weight
      if (pick < 0) return action()
    }
  }

  #start(): void {
    const alive = this.#alive()
    if (alive.length >= MEMBERS_MAX) return
    // A duplicate instance ID is rejected while the first process is alive. A classic member, however, would replace
    // the first process immediately (KIP-345).
    const isFree = (id: string): boolean =>
      this.#protocolMix !== 'mixed' || !alive.some(({ membership }) => membership.instanceId === id)
    const instances = ['i0', 'i1'].filter(isFree)
    const instanceId =
      instances.length > 0 && this.#random.below(3) === 0 ? instances[this.#random.below(instances.length)]! : null
    const isClassic = this.#protocolMix === 'mixed' && this.#random.below(2) === 0
    this.#members = [
      ...alive,
      this.#newMember(`m${this.#started++}`, instanceId, isClassic ? 'classic' : this.#protocolMix),
    ]
  }

  #newMember(name: string, instanceId: string | null, protocol: ProtocolMix | 'classic'): SimulatedMember {
    const options: MembershipOptions = {
      groupId: GROUP,
      topics: ['t0', 't1'],
      regex: protocol !== 'classic' && protocol !== 'streams' && this.#random.below(3) === 0 ? 't[01]' : null,
      // A restarted static member does not know which partitions it was revoking (KIP-345, KIP-429).
      instanceId: protocol === 'classic' && this.#rebalancing === 'cooperatively' ? null : instanceId,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      certainMs: REBALANCE_MS,
    }
    return new SimulatedMember(name, this.#membership(name, protocol, options), this.harness)
  }

  #membership(name: string, protocol: ProtocolMix | 'classic', options: MembershipOptions): Membership {
    const topics = topicsOf(this.harness)
    if (protocol === 'classic') return new ClassicMembership(options, this.#rebalancing, topics)
    // Two threads per process.
    if (protocol === 'streams')
      return new StreamsMembership(name, options, this.#state.applicationOf(name, `p${this.#started >> 1}`))
    return new ConsumerMembership(name, options, topics)
  }

  #pick(action: (member: SimulatedMember) => unknown): void {
    const alive = this.#alive()
    if (alive.length > 0) action(alive[this.#random.below(alive.length)]!)
  }

  #alive(): SimulatedMember[] {
    return this.#members.filter(({ isGone }) => !isGone)
  }

  #letGo(member: SimulatedMember): void {
    const { memberId, instanceId, epoch, revoked } = member.membership
    for (const partition of revoked)
      this.#released.push({ committer: { memberId, instanceId, epoch }, partition, offset: this.#commits.reached() })
    this.#released.splice(0, this.#released.length - RELEASED_KEPT)
    member.letGo()
  }

  #commitHeld(): void {
    if (this.#random.below(2) === 0) this.harness.appends = 'commit'
    this.harness.commit(
      this.harness.appends === 'commit' ? undefined : this.#random.below(this.harness.pending.length + 1),
    )
  }

  #failover(held: 'kept' | 'lost' | number): void {
    this.harness.failover(held)
    this.#commits.coordinatorMoved()
    for (const member of this.#members) member.loseAnswer()
  }

  #changeTopics(): void {
    this.#topicsAt = Math.min(this.#topicsAt + 1, this.#topics.length - 1)
    this.harness.image = imageWith(this.#topics[this.#topicsAt]!, this.harness.image.offset + 1)
    this.harness.core.topicsChanged(new Set(['t0', 't1']), this.harness.now)
    this.harness.drain()
  }

  /** Commits a partition that the member believes it owns. */
  #commit({ membership }: SimulatedMember): void {
    const partition = [...membership.owned][this.#random.below(Math.max(1, membership.owned.size))]
    if (partition === undefined) return
    const { memberId, instanceId, epoch } = membership
    // A member's own commits arrive in order.
    this.#released = this.#released.filter(({ committer }) => committer.memberId !== memberId)
    this.#commitAs({ memberId, instanceId, epoch }, partition)
  }

  /** Delivers a commit that was sent before the member revoked the partition. */
  #commitLate(): void {
    const released = this.#released[this.#random.below(Math.max(1, this.#released.length))]
    if (released === undefined) return
    const {
      committer: { memberId },
      partition,
      offset,
    } = released
    // Earlier commits of the same member have already arrived or are lost.
    this.#released = this.#released.filter((one) => one.committer.memberId !== memberId || one.offset > offset)
    this.#commitAs(released.committer, partition, offset)
  }

  /** The commit must be rejected if another member owns the partition. */
  #commitAs(committer: Committer, partition: PartitionName, offset?: number): void {
    const other = this.#alive().find(
      (member) => member.membership.memberId !== committer.memberId && member.isSureOf(partition),
    )
    this.#commits.commit(
      committer,
      partition,
      () => {
        if (other === undefined) return
        throw new Error(
          `a commit of ${committer.memberId} in epoch ${committer.epoch} for ${partition} was accepted while ${other.membership.memberId} has it`,
        )
      },
      offset,
    )
  }

  #letTimePass(durationMs: number): void {
    for (let passedMs = 0; passedMs <= durationMs; passedMs += TICK_MS) {
      // A response may trigger another request immediately.
      for (let round = 0; round < 3; round++) for (const member of this.#alive()) member.poll()
      this.#commits.readAnswers()
      this.#checkOwners()
      this.harness.advance(TICK_MS)
    }
  }

  get #partitions(): PartitionName[] {
    const read = Object.entries(this.#topics[this.#topicsAt]!).filter(([topic]) => topic !== COUNTS)
    return read.flatMap(([topic, count]) => Array.from({ length: count }, (_, partition) => `${topic}-${partition}`))
  }

  /** Checks that no two members are sure that they own the same partition. */
  #checkOwners(): void {
    for (const partition of this.#partitions) {
      const owners = this.#alive().filter((member) => member.isSureOf(partition))
      if (owners.length > 1)
        throw new Error(`${partition} is owned by ${owners.map(({ membership }) => membership.memberId).join(' and ')}`)
    }
  }

  /** Stops the faults and checks that every partition gets an owner in time. */
  #calmDown(): void {
    this.harness.appends = 'commit'
    this.harness.commit()
    for (const member of this.#alive()) member.pause(0)
    if (this.#random.below(3) === 0) this.#crashDuringWrite()
    this.#stopDuplicateInstances()
    this.#settle()
    if (this.#protocolMix === 'streams') this.#scaleOut()
    // With stable membership, only the topic change can trigger a rebalance.
    this.#changeTopics()
    this.#settle()
    this.#commits.readBack()
    const alive = this.#alive()
    const owned = alive.flatMap(({ membership }) => [...membership.owned]).toSorted()
    const expected = alive.length === 0 ? [] : this.#partitions.toSorted()
    if (owned.join() !== expected.join())
      throw new Error(`${owned.join()} are owned, not ${expected.join()}${this.#described()}`)
    const sizes = alive.map(({ membership }) => membership.owned.size)
    if (alive.length > 0 && Math.max(...sizes) - Math.min(...sizes) > 1)
      throw new Error(`shares of ${sizes.join()} partitions are not even`)
  }

  /**
   * Adds a process to a stable group. The process must not get a task before it has restored the task's state, and the
   * group must converge.
   */
  #scaleOut(): void {
    for (const member of this.#alive().slice(1 + this.#random.below(2))) member.leave('for-good')
    this.#settle()
    this.#started += this.#started % 2
    for (let thread = 0; thread < 2; thread++)
      this.#members = [...this.#alive(), this.#newMember(`m${this.#started++}`, null, 'streams')]
    // The new coordinator has no restore reports yet.
    let ticksToFailover = this.#random.below(5) * 20 - 20
    this.#settle(() => {
      this.#state.checkMoves(this.#alive())
      if (ticksToFailover-- === 0) this.#failover('kept')
    })
    this.#state.checkRest(() => this.#settle())
  }

  /** Crashes the coordinator when only some of the records for a leaving member have been written. */
  #crashDuringWrite(): void {
    this.harness.appends = 'hold'
    this.#pick((member) => member.leave('for-good'))
    this.harness.appends = 'commit'
    this.#failover(this.#random.below(CUT_RECORDS_MAX))
  }

  #settle(look: () => void = () => {}): void {
    for (let passedMs = 0; passedMs < CALM_MS; passedMs += TICK_MS) {
      look()
      for (const member of this.#alive()) member.letGo()
      this.#letTimePass(0)
    }
  }

  /** If two processes have the same instance ID, keeps only the process that is in the group. */
  #stopDuplicateInstances(): void {
    for (const instanceId of ['i0', 'i1']) {
      const sameInstanceMembers = this.#alive().filter(({ membership }) => membership.instanceId === instanceId)
      const stays = sameInstanceMembers.find(({ membership }) => membership.isMember) ?? sameInstanceMembers[0]
      for (const member of sameInstanceMembers) member.isGone = member !== stays
    }
  }

  #described(): string {
    const { groupState, members } = this.harness.core.answer(describeConsumerGroup, { groupId: GROUP })
    return ` (${groupState}: ${members.map(({ memberId, memberEpoch }) => `${memberId} in ${memberEpoch}`).join(', ')})`
  }
}
