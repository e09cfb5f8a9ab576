/** A consumer's subscription: its topics, its group membership and the assignment changes that wait for a poll. */
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import type { Committer } from '../group/committed-offsets.ts'
import { GroupMembership } from '../group/group-membership.ts'
import { HeartbeatMembership } from '../group/heartbeat-membership.ts'
import type { Membership, MembershipEvents, MembershipHooks } from '../group/membership.ts'
import { PollInterval } from './poll-interval.ts'
import { isSameList, subscribedTopics } from './subscribed-topics.ts'
import type { WantedTopics } from './subscribed-topics.ts'
import { SubscriptionWatch } from './subscription-watch.ts'

export interface SubscriptionDeps {
  readonly client: KafkaClient
  readonly config: ConsumerConfig
  readonly hooks: MembershipHooks
  readonly revoked: (partitions: readonly TopicPartition[]) => Promise<void>
  readonly assigned: (partitions: readonly TopicPartition[]) => Promise<void>
  readonly lost: (partitions: readonly TopicPartition[]) => Promise<void>
  readonly assignment: () => readonly TopicPartition[]
  /** Stops reading the partitions at once. */
  readonly drop: (partitions: readonly TopicPartition[]) => void
  /** Called when `advance` has work to do. */
  readonly called: () => void
  readonly failed: (error: Error) => void
}

export class GroupSubscription {
  readonly #groupId: string
  readonly #deps: SubscriptionDeps
  readonly #watch: SubscriptionWatch
  readonly pollInterval: PollInterval
  #topics: WantedTopics
  #membership: Membership
  /** A join continues between polls, but its assignment changes are applied in the next poll. */
  #isJoining = false
  #isApplying = false
  #changes: (() => Promise<void>)[] = []
  /** The identity of the member that exceeded the poll interval. Null again once its successor has an assignment. */
  #expired: Committer | null = null
  /** The next join waits for the expired member to leave, because both may have the same instance ID. */
  #leaving: Promise<void> | null = null

  constructor(groupId: string, topics: WantedTopics, deps: SubscriptionDeps) {
    this.#groupId = groupId
    this.#topics = copyOf(topics)
    this.#deps = deps
    this.#watch = new SubscriptionWatch(deps.client, {
      find: () => subscribedTopics(deps.client, this.#topics, deps.config),
      intervalMs: deps.config.metadataMaxAgeMs,
      changed: () => this.#rejoin(),
    })
    this.#membership = this.#newMembership()
    this.pollInterval = new PollInterval(deps.client.scheduler, deps.config.maxPollIntervalMs, () => this.expire())
  }

  /** An expired member keeps its identity, because the coordinator does not fence a transaction that has none. */
  get committer(): Committer {
    return this.#expired ?? this.#membership.committer
  }

  get hasExpired(): boolean {
    return this.#expired !== null
  }

  get isJoining(): boolean {
    return this.#isJoining
  }

  get isRebalancing(): boolean {
    return this.#isJoining || this.#membership.mustJoin || this.#changes.length > 0
  }

  /** Changes the topics. The member keeps its identity. */
  replace(topics: WantedTopics): void {
    const isSame = isSameList(topics, this.#topics)
    this.#topics = copyOf(topics)
    if (!isSame) this.#rejoin()
  }

  /** Starts a join if one is needed, and applies the pending assignment changes. */
  async advance(): Promise<void> {
    if (this.#membership.mustJoin && !this.#isJoining) void this.#join()
    for (let change = this.#changes.shift(); change !== undefined; change = this.#changes.shift()) await change()
    this.#watch.checkWhenDue()
  }

  /** As `advance`, for a caller that keeps processing other partitions while a change waits for its listener. */
  advanceInBackground(): void {
    if (this.#membership.mustJoin && !this.#isJoining) void this.#join()
    if (this.#changes.length > 0 && !this.#isApplying) void this.#apply()
    this.#watch.checkWhenDue()
  }

  async #apply(): Promise<void> {
    this.#isApplying = true
    for (let change = this.#changes.shift(); change !== undefined; change = this.#changes.shift())
      await change().catch(this.#deps.failed)
    this.#isApplying = false
    this.#deps.called()
  }

  async leave(options?: { readonly removesStaticMember: boolean }): Promise<void> {
    this.abandon()
    await this.#leaving
    await this.#membership.leave(options)
  }

  /** Stops heartbeats without leaving the group. */
  abandon(): void {
    this.#membership.abandon()
    this.#changes = []
    this.pollInterval.stop()
  }

  /** Leaves the group and loses the partitions. The next `advance` joins as a new member. */
  expire(options?: { readonly removesStaticMember: boolean }): void {
    const expired = this.#membership
    this.#expired = this.committer
    this.#membership = this.#newMembership()
    this.#isJoining = false
    // If the request fails, the coordinator removes the member when its session expires.
    this.#leaving = Promise.allSettled([this.#leaving, expired.leave(options)]).then(() => {})
    this.#lose(this.#deps.assignment())
  }

  #lose(partitions: readonly TopicPartition[]): void {
    if (partitions.length === 0) return
    this.#deps.drop(partitions)
    this.#changes.push(() => this.#deps.lost(partitions))
    this.#deps.called()
  }

  #rejoin(): void {
    this.#membership.rejoin()
    this.#deps.called()
  }

  async #join(): Promise<void> {
    this.#isJoining = true
    const membership = this.#membership
    if (this.hasExpired) await this.#leaving
    await membership.ensureJoined().catch(this.#deps.failed)
    if (membership === this.#membership) this.#isJoining = false
    this.#deps.called()
  }

  #newMembership(): Membership {
    const { client, config, hooks, revoked, assigned, called, failed } = this.#deps
    const events: MembershipEvents = {
      topics: () => this.#watch.topics(),
      revoked,
      assigned: (partitions) => {
        this.#expired = null
        return assigned(partitions)
      },
      lost: (partitions) => this.#lose(partitions),
      called,
      duringPoll: (change) =>
        new Promise((resolve, reject) => {
          // The changes of an expired member are obsolete.
          this.#changes.push(async () => (membership === this.#membership ? change().then(resolve, reject) : resolve()))
          called()
        }),
    }
    const membership: Membership =
      config.groupProtocol === 'consumer'
        ? new HeartbeatMembership(this.#groupId, config, { client, events, hooks, failed })
        : new GroupMembership(this.#groupId, config, { client, events, hooks, failed })
    return membership
  }
}

/** The caller may change its list and subscribe to it again. */
function copyOf(topics: WantedTopics): WantedTopics {
  return topics instanceof RegExp || typeof topics === 'function' ? topics : [...topics]
}
