/** Seeded simulation of classic members, time, appends and failovers against one core. For tests. */
import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import { CoreHarness } from './core-harness.ts'
import { checkConverged, checkGenerationsMonotone, OneOwnerInvariant } from './group-invariants.ts'
import { ClassicMembership } from '../memberships/classic-membership.ts'
import { OffsetCommits } from './offset-commits.ts'
import { SimulatedMember, topicsOf } from './simulated-member.ts'
import { imageWith } from './topics-image.ts'

const GROUP = 'g'
const PARTITIONS = Array.from({ length: 6 }, (_, partition) => `t-${partition}`)
const STEPS = 400
const MEMBERS_MAX = 8
const SESSION_MS = 6_000
/** Long enough for all members to rejoin. */
const REBALANCE_MS = 8_000
const TICK_MS = 500
const CALM_MS = 120_000
/** Clients may request unrealistically short timeouts. */
const SHORT_REBALANCE_TIMEOUTS_MS = [0, 0, 1, REBALANCE_MS]

class Simulation {
  readonly #random: Random
  readonly #usesShortTimeouts: boolean
  readonly harness: CoreHarness
  #members: SimulatedMember[] = []
  readonly #owners = new OneOwnerInvariant()
  readonly #commits: OffsetCommits
  #started = 0
  #isCalm = false

  constructor(seed: number) {
    this.#random = seededRandom(seed)
    this.#usesShortTimeouts = this.#random.below(4) === 0
    this.harness = new CoreHarness({
      groupInitialRebalanceDelayMs: this.#random.below(2) === 0 ? 0 : 3_000,
      offsetsRetentionCheckIntervalMs: 1e9,
      groupMaxSize: this.#random.below(4) === 0 ? 3 : 1_000,
    })
    this.harness.image = imageWith({ t: PARTITIONS.length })
    this.#commits = new OffsetCommits(GROUP, this.harness)
  }

  run(): void {
    for (let step = 0; step < STEPS; step++) {
      this.#act()
      this.#settle()
    }
    this.#calmDown()
  }

  #act(): void {
    const actions: [weight: number, action: () => void][] = [
      [6, () => this.#start(this.#freeInstance())],
      [3, () => this.#pick((member) => (member.isGone = true))],
      [2, () => this.#pick((member) => member.leave('for-good'))],
      [3, () => this.#pick((member) => this.#restart(member))],
      [3, () => this.#pick((member) => member.pause(this.harness.nowMs + this.#random.below(2 * SESSION_MS)))],
      [20, () => this.#pick((member) => this.#commit(member, 0))],
      [4, () => this.#pick((member) => this.#commit(member, 1))],
      [20, () => this.#commits.readBack()],
      [40, () => this.harness.advance(this.#random.below(3 * TICK_MS))],
      [6, () => (this.harness.appends = 'hold')],
      [12, () => this.#commitHeld()],
      [3, () => this.harness.pending.length > 0 && this.harness.fail(ErrorCode.NOT_ENOUGH_REPLICAS)],
      [2, () => this.harness.pending.length > 0 && this.harness.timeOut()],
      [2, () => this.#failover()],
    ]
    let pick = this.#random.below(actions.reduce((sum, [weight]) => sum + weight, 0))
    for (const [weight, action] of actions) {
      pick -= weight
      if (pick < 0) return action()
    }
  }

  #commitHeld(): void {
    if (this.#random.below(2) === 0) this.harness.appends = 'commit'
    this.harness.commit(
      this.harness.appends === 'commit' ? undefined : this.#random.below(this.harness.pending.length + 1),
    )
  }

  #freeInstance(): string | null {
    const instances = ['i0', 'i1', 'i2'].filter(
      (id) => !this.#alive().some(({ membership }) => membership.instanceId === id),
    )
    return instances.length > 0 && this.#random.below(3) === 0 ? instances[this.#random.below(instances.length)]! : null
  }

  #start(instanceId: string | null): void {
    if (this.#alive().length >= MEMBERS_MAX) return
    const shortTimeoutMs = SHORT_REBALANCE_TIMEOUTS_MS[this.#random.below(SHORT_REBALANCE_TIMEOUTS_MS.length)]!
    const rebalanceTimeoutMs = (): number => (this.#usesShortTimeouts && !this.#isCalm ? shortTimeoutMs : REBALANCE_MS)
    const options = {
      groupId: GROUP,
      instanceId,
      topics: ['t'],
      regex: null,
      sessionTimeoutMs: SESSION_MS,
      certainMs: SESSION_MS,
      get rebalanceTimeoutMs() {
        return rebalanceTimeoutMs()
      },
    }
    this.#members.push(
      new SimulatedMember(
        `c${this.#started++}`,
        new ClassicMembership(options, 'eagerly', topicsOf(this.harness)),
        this.harness,
      ),
    )
  }

  /** Restarts a static member, which keeps its instance ID but loses its member ID. */
  #restart(member: SimulatedMember): void {
    if (member.membership.instanceId === null) return
    member.isGone = true
    this.#start(member.membership.instanceId)
  }

  #pick(action: (member: SimulatedMember) => unknown): void {
    const alive = this.#alive()
    if (alive.length > 0) action(alive[this.#random.below(alive.length)]!)
  }

  #alive(): SimulatedMember[] {
    return this.#members.filter(({ isGone }) => !isGone)
  }

  /** A `generationsAgo` of 0 commits in the current generation. */
  #commit({ membership }: SimulatedMember, generationsAgo: number): void {
    const { isMember, epoch, memberId, instanceId } = membership
    if (!isMember || epoch < generationsAgo) return
    this.#commits.commit(
      { memberId, instanceId, epoch: epoch - generationsAgo },
      PARTITIONS[this.#random.below(PARTITIONS.length)]!,
      () => {
        if (generationsAgo > 0) throw new Error('GC4: a commit of a stale generation was accepted')
      },
    )
  }

  #failover(): void {
    this.harness.failover(this.#random.below(2) === 0 ? 'kept' : 'lost')
    this.#commits.coordinatorMoved()
    for (const member of this.#alive()) member.loseAnswer()
  }

  /** Lets the members process their responses until they are idle. */
  #settle(): void {
    for (let round = 0; round < 20; round++) {
      for (const member of this.#alive()) {
        member.letGo()
        member.poll()
        const { isMember, epoch, instanceId, memberId, owned } = member.membership
        if (isMember) this.#owners.assigned(epoch, instanceId ?? memberId, owned)
      }
    }
    this.#commits.readAnswers()
    checkGenerationsMonotone(this.harness.log)
  }

  #calmDown(): void {
    this.harness.appends = 'commit'
    this.harness.commit()
    this.#isCalm = true
    for (const member of this.#alive()) member.pause(0)
    for (let passedMs = 0; passedMs < CALM_MS; passedMs += TICK_MS) {
      this.#settle()
      this.harness.advance(TICK_MS)
    }
    this.#settle()
    this.#commits.readBack()
    const living = this.#alive().map(({ name, membership: { epoch, owned, isMember } }) => ({
      name,
      generationId: epoch,
      owned,
      isMember,
    }))
    // There may be more live clients than the limit allows, and absent static members keep their slots.
    const isRejected = living.length > this.harness.options.groupMaxSize
    checkConverged(isRejected ? living.filter(({ isMember }) => isMember) : living, PARTITIONS)
  }
}

export function playClassicGroup(seed: number): void {
  new Simulation(seed).run()
}
