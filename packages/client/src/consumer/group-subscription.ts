/** A consumer's subscription: its topics, its group membership and the assignment changes that wait for a poll. */
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import type { Committer } from '../group/committed-offsets.ts'
import { GroupMembership } from '../group/group-membership.ts'
import type { Membership, MembershipEvents } from '../group/membership.ts'
import { isSameList, subscribedTopics } from './subscribed-topics.ts'
import type { WantedTopics } from './subscribed-topics.ts'
import { SubscriptionWatch } from './subscription-watch.ts'

export interface SubscriptionDeps {
  readonly client: KafkaClient
  readonly config: ConsumerConfig
  readonly revoked: (partitions: readonly TopicPartition[]) => Promise<void>
  readonly assigned: (partitions: readonly TopicPartition[]) => Promise<void>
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
  #topics: WantedTopics
  #membership: Membership
  /** A join continues between polls, but its assignment changes are applied in the next poll. */
  #isJoining = false
  #changes: (() => Promise<void>)[] = []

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
  }

  get committer(): Committer {
    return this.#membership.committer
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

  async leave(options?: { readonly removesStaticMember: boolean }): Promise<void> {
    this.abandon()
    await this.#membership.leave(options)
  }

  /** Stops heartbeats without leaving the group. */
  abandon(): void {
    this.#membership.abandon()
    this.#changes = []
  }

  #rejoin(): void {
    this.#membership.rejoin()
    this.#deps.called()
  }

  async #join(): Promise<void> {
    this.#isJoining = true
    await this.#membership.ensureJoined().catch(this.#deps.failed)
    this.#isJoining = false
    this.#deps.called()
  }

  #newMembership(): Membership {
    const { client, config, revoked, assigned, drop, called } = this.#deps
    const events: MembershipEvents = {
      topics: () => this.#watch.topics(),
      revoked,
      assigned,
      lost: drop,
      called,
      duringPoll: (change) =>
        new Promise((resolve, reject) => {
          this.#changes.push(() => change().then(resolve, reject))
          called()
        }),
    }
    return new GroupMembership(this.#groupId, config, { client, events })
  }
}

/** The caller may change its list and subscribe to it again. */
function copyOf(topics: WantedTopics): WantedTopics {
  return topics instanceof RegExp || typeof topics === 'function' ? topics : [...topics]
}
