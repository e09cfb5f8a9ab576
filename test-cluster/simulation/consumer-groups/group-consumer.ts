/**
 * A group consumer process that restarts repeatedly and picks its protocol at each start. It sends heartbeats, commits
 * offsets, and releases revoked partitions after a delay. The process is sometimes paused and then resumes without
 * noticing the pause. Some of its commits arrive late.
 */
import { ErrorCode } from '@kavka/protocol'
import { ClassicMembership, ConsumerMembership, StreamsMembership } from '@kavka/coordinator/testing'
import type { KnownTopics, Membership, PartitionName } from '@kavka/coordinator/testing'
import { Client } from '../clients/client.ts'
import type { Cluster } from '../cluster.ts'
import type { PartitionOwner } from '../invariants/groups/ownership-checks.ts'
import type { ConsumerGroupLoad, MemberPlan } from './consumer-group-load.ts'
import { MemberRequests } from './member-requests.ts'
import type { Committer } from './member-requests.ts'

const READ_GROUP = 'readers'
/** Also the prefix of the application's internal topics. Producers skip topics that start with underscores. */
const STREAMS_GROUP = '__app'
export const READ_TOPICS = ['__read-0', '__read-1'] as const
const READ_EXPRESSION = '__read-.*'
/** Must match `node-configuration.ts`. */
const SESSION_MS = 3_000
const POLL_INTERVAL_MS = 150
/** The minimum interval, reached in intense runs. */
const COMMITS_EVERY_MS = 100
const GO_AWAY_PROBABILITY = 0.015
const PAUSE_MS_MAX = 8_000
const AWAY_MS_MAX = 4_000
const NO_GENERATION = -1
/** Errors that guarantee that the commit was not stored. */
const DEFINITE: ReadonlySet<number> = new Set([
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_INSTANCE_ID,
  ErrorCode.REBALANCE_IN_PROGRESS,
])

interface Released {
  readonly committer: Committer
  readonly partition: PartitionName
}

export class GroupConsumer implements PartitionOwner {
  readonly client: Client
  readonly #plan: MemberPlan
  readonly #load: ConsumerGroupLoad
  readonly #group: string
  readonly #requests: MemberRequests
  #membership: Membership
  #lives = 0
  /** The most recently released partition, for which a commit may still be in flight. */
  #released: Released | null = null
  /** If true, the consumer stays in the group and stops committing. */
  isStopping = false

  constructor(name: string, address: number, cluster: Cluster, plan: MemberPlan, load: ConsumerGroupLoad) {
    this.client = new Client(name, address, cluster)
    this.#plan = plan
    this.#load = load
    this.#group = plan.speaks === 'streams' ? STREAMS_GROUP : READ_GROUP
    this.#requests = new MemberRequests(this.client, this.#group)
    this.#membership = this.#start()
    void this.#speak()
    void this.#work()
  }

  get name(): string {
    return `${this.client.name} ${this.#membership.protocol} ${this.#membership.memberId}/${this.#membership.epoch}`
  }

  get owned(): ReadonlySet<string> {
    return this.#membership.owned
  }

  isSureOf(partition: string): boolean {
    return this.#membership.isSureOf(partition, this.#nowMs)
  }

  /** True if the member considers its assignment fully reconciled. */
  get isSettled(): boolean {
    return this.#membership.isMember && this.#membership.revoked.length === 0
  }

  /**
   * An idle member neither leaves nor commits. The reason is that a coordinator does not respond to any member of a
   * group while a write for that group is pending.
   */
  get #isIdle(): boolean {
    return this.isStopping || this.#nowMs < this.client.cluster.quietUntilMs
  }

  get #nowMs(): number {
    return this.client.cluster.world.nowMs
  }

  #start(): Membership {
    const { random, cluster, name } = this.client
    const life = `${name}-${this.#lives++}`
    const isClassic = this.#plan.speaks === 'classic' || (this.#plan.speaks === 'either' && random.unit() < 0.5)
    const { rebalances } = this.#load
    // A restarted static member does not know which partitions its previous incarnation was revoking (KIP-345,
    // KIP-429).
    const isStatic = this.#plan.isStatic && !(isClassic && rebalances === 'cooperatively')
    const options = {
      groupId: this.#group,
      instanceId: isStatic ? name : null,
      topics: READ_TOPICS,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: SESSION_MS,
      regex:
        this.#plan.subscribesBy === 'expression' && !isClassic && !this.#requests.isGivenItsId ? READ_EXPRESSION : null,
      // The coordinator's clock may run up to twice as fast.
      certainMs: cluster.swarm.faultKinds.includes('clock-rate') ? SESSION_MS / 2 : SESSION_MS,
    }
    if (this.#lives > 1) cluster.world.probes.hit('reader restarted')
    // Two threads per process.
    const processId = `process-${this.client.address >> 1}`
    if (this.#plan.speaks === 'streams')
      return new StreamsMembership(life, options, { processId, countedTopics: [READ_TOPICS[1]] })
    if (isClassic) return new ClassicMembership(options, rebalances, topicsOf(cluster))
    return new ConsumerMembership(this.#requests.isGivenItsId ? '' : life, options, topicsOf(cluster))
  }

  /** Sends heartbeats and other membership requests. */
  async #speak(): Promise<void> {
    const { client } = this
    for (;;) {
      const waitMs = Math.max(1, this.#membership.nextAtMs - this.#nowMs)
      await client.process.sleep(Math.min(POLL_INTERVAL_MS, waitMs))
      if (!this.isStopping && this.#membership.isMember && client.cluster.memberLeaves.isAwaited('left'))
        await this.#leave()
      else if (!this.#isIdle && client.random.unit() < GO_AWAY_PROBABILITY) await this.#goAway()
      if (this.#membership.nextAtMs > this.#nowMs) continue
      const membership = this.#membership
      const askedAtMs = this.#nowMs
      const answer = await this.#requests.say(membership.request())
      if (answer === null) membership.lost(this.#nowMs)
      else this.#told(membership, answer, askedAtMs)
      if (membership.isFenced) await this.#restartProducer()
    }
  }

  #told(membership: Membership, answer: { readonly errorCode: number }, askedAtMs: number): void {
    const { probes } = this.client.cluster.world
    if (answer.errorCode === ErrorCode.UNKNOWN_MEMBER_ID && membership.isMember)
      probes.hit('reader removed from its group')
    membership.told(answer, { askedAtMs, nowMs: this.#nowMs })
    this.client.cluster.ownership.told(this)
  }

  async #goAway(): Promise<void> {
    const { client } = this
    const { probes, scheduler } = client.cluster.world
    const die = client.random.unit()
    if (die < 0.4) {
      probes.hit('reader paused')
      client.process.pause()
      scheduler.after(client.random.unit() * PAUSE_MS_MAX, () => client.process.resume())
      return
    }
    const leaveRequest =
      die < 0.7 ? this.#membership.leaveRequest(client.random.unit() < 0.5 ? 'for-a-moment' : 'for-good') : null
    client.cluster.ownership.gone(this)
    if (leaveRequest !== null) await this.#requests.say(leaveRequest)
    else client.connections.hangUp()
    await this.#restartProducer()
  }

  /** Leaves the group, and rejoins after the others have rebalanced. */
  async #leave(): Promise<void> {
    const { client } = this
    const leaveRequest = this.#membership.leaveRequest('for-good')
    client.cluster.ownership.gone(this)
    if (leaveRequest !== null && (await this.#requests.say(leaveRequest)) !== null)
      client.cluster.memberLeaves.taken('left', client.address)
    await client.process.sleep(AWAY_MS_MAX / 2)
    await this.#restartProducer()
  }

  async #restartProducer(): Promise<void> {
    const { client } = this
    client.cluster.ownership.gone(this)
    this.#membership = this.#start()
    await client.process.sleep(this.isStopping ? 50 : client.random.unit() * AWAY_MS_MAX)
  }

  /** Runs concurrently with the heartbeats, as in a real consumer. */
  async #work(): Promise<void> {
    const { client } = this
    let commitsAtMs = 0
    for (;;) {
      await client.process.sleep(COMMITS_EVERY_MS + client.random.unit() * 300)
      const membership = this.#membership
      const { memberId, instanceId, epoch, revoked, owned } = membership
      const committer = { memberId, instanceId, epoch }
      if (revoked.length > 0) {
        if (!this.isStopping && client.random.unit() < 0.5) await this.#commit(committer, revoked[0]!)
        this.#released = { committer, partition: revoked[0]! }
        membership.letGo()
      } else if (this.#isIdle) continue
      else if (this.#released !== null && client.random.unit() < 0.3) {
        const late = this.#released
        this.#released = null
        await this.#commit(late.committer, late.partition)
      } else if (this.#nowMs >= commitsAtMs) {
        commitsAtMs = this.#nowMs + client.inTempoMs(COMMITS_EVERY_MS)
        const partition = [...owned][client.random.below(Math.max(1, owned.size))]
        if (partition === undefined) continue
        await this.#commit(committer, partition)
        if (client.random.unit() < 0.3) await this.#readBack(membership, partition)
      }
    }
  }

  async #commit(committer: Committer, partition: PartitionName): Promise<void> {
    const { groups, ownership, world } = this.client.cluster
    const value = groups.nextCommitValue()
    const commit = groups.commitInvoked(this.#group, partition, value)
    let arrivedMs = Infinity
    const errorCode = await this.#requests.commit(committer, partition, value, () => {
      arrivedMs = this.#nowMs
    })
    if (errorCode === ErrorCode.NONE) {
      groups.commitAnswered(this.#group, commit, 'ok', NO_GENERATION, NO_GENERATION)
      ownership.commitAccepted(this, partition, arrivedMs)
    } else if (errorCode !== undefined && DEFINITE.has(errorCode)) {
      if (errorCode === ErrorCode.STALE_MEMBER_EPOCH) world.probes.hit('commit of an older member epoch refused')
      groups.commitAnswered(this.#group, commit, 'refused', NO_GENERATION, NO_GENERATION)
    }
  }

  async #readBack(membership: Membership, partition: PartitionName): Promise<void> {
    const invokedMs = this.#nowMs
    const fetched = await this.#requests.committed(membership, partition)
    if (fetched?.errorCode === ErrorCode.NONE)
      this.client.cluster.groups.fetched(this.#group, partition, fetched.committedOffset, invokedMs)
  }
}

function topicsOf(cluster: Cluster): KnownTopics {
  return {
    idOf: (topic) => cluster.image.topics.byName.get(topic)?.id ?? null,
    nameOf: (id) => cluster.image.topics.byId.get(id)?.name ?? null,
    partitionCountOf: (topic) => cluster.image.topics.byName.get(topic)?.partitions.length ?? 0,
  }
}
