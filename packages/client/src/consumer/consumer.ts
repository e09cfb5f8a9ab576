/** A Kafka consumer that reads manually assigned partitions or joins a consumer group. */
import type { ClientDeps } from '../cluster/kafka-client.ts'
import { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { loadKeys } from '../config/load-config.ts'
import type { ClientProperties } from '../config/load-config.ts'
import type { TopicPartition } from '@kavka/protocol'
import { ClientClosedError, ClientConfigError, ClientError } from '../errors.ts'
import type { GroupMetadata } from '../producer/transactions.ts'
import { AssignedPartition } from './assigned-partition.ts'
import type { Start } from './assigned-partition.ts'
import { NON_MEMBER } from '../group/committed-offsets.ts'
import type { OffsetToCommit } from '../group/committed-offsets.ts'
import { consumerKeys } from '../config/consumer-keys.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import type { ConsumerRecord } from './consumer-record.ts'
import { Fetcher } from './fetcher.ts'
import { GroupSubscription } from './group-subscription.ts'
import { OffsetCommits } from './offset-commits.ts'
import { resetTimestamp } from './offset-reset.ts'
import { Signal } from '../cluster/signal.ts'
import { findPositions } from './starting-positions.ts'
import { isWanted } from './subscribed-topics.ts'
import type { WantedTopics } from './subscribed-topics.ts'

/** Callbacks for assignment changes. They run inside `poll`, which awaits them. */
export interface RebalanceListener {
  revoked?(partitions: readonly TopicPartition[]): void | Promise<void>
  assigned?(partitions: readonly TopicPartition[]): void | Promise<void>
  /** The member was removed from the group. Other members may own the partitions, so it is too late to commit. */
  lost?(partitions: readonly TopicPartition[]): void | Promise<void>
}

export interface SubscribeOptions {
  /** Keeps the membership beyond `max.poll.interval.ms`, for a caller whose own reader decides when it polls. */
  readonly staysWhenIdle?: boolean
}

/** The longest time a poll waits before it rechecks the group and the subscription. */
const RECHECK_INTERVAL_MS = 500
const POLL_INTERVAL_EXCEEDED =
  'Offset commit cannot be completed: the consumer left its group because the time between two polls exceeded max.poll.interval.ms. Increase that setting or reduce max.poll.records.'
const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export class Consumer {
  readonly client: KafkaClient
  readonly config: ConsumerConfig
  readonly #partitions = new Map<string, AssignedPartition>()
  readonly #fetcher: Fetcher
  readonly #signal: Signal
  #subscription: GroupSubscription | null = null
  #isWanted: (topic: string) => boolean = () => false
  #listener: RebalanceListener = {}
  #isPositioning = false
  #failure: Error | null = null
  readonly #commits: OffsetCommits
  #isWoken = false

  /** Does not connect until the first poll. Throws ClientConfigError for invalid properties. */
  constructor(properties: ClientProperties, deps: ClientDeps = {}) {
    this.config = loadKeys(consumerKeys, properties)
    this.client = new KafkaClient(properties, deps)
    resetTimestamp(this.config.autoOffsetReset, this.client.scheduler.wallMs())
    this.#commits = new OffsetCommits(this.client, {
      group: () => this.groupMetadata,
      isJoining: () => this.#subscription?.isJoining === true,
      assigned: (partition) => this.#partitions.get(keyOf(partition)),
    })
    this.#signal = new Signal(this.client.scheduler)
    this.#fetcher = new Fetcher(this.config, this.client, () => this.#signal.raise())
  }

  /** Assigns partitions manually, without group management. A partition that stays assigned stays paused. */
  assign(partitions: readonly TopicPartition[]): void {
    const paused = new Set(this.paused().map(keyOf))
    this.#partitions.clear()
    for (const one of partitions) this.#partitions.set(keyOf(one), new AssignedPartition(one))
    this.pause(partitions.filter((one) => paused.has(keyOf(one))))
  }

  /**
   * Joins the group `group.id` at the next poll, or replaces the current subscription and its listener. A pattern is
   * matched against the existing topics on every refresh.
   */
  subscribe(topics: WantedTopics, listener: RebalanceListener = {}, options: SubscribeOptions = {}): void {
    this.#listener = listener
    this.#isWanted = (topic) => isWanted(topics, topic)
    for (const one of this.#partitions.values()) one.isUnsubscribed = !this.#isWanted(one.partition.topic)
    this.#subscription?.replace(topics)
    this.#subscription ??= new GroupSubscription(this.#groupId, topics, {
      client: this.client,
      config: this.config,
      revoked: async (partitions) => {
        if (this.config.enableAutoCommit) await this.#autoCommit()
        await this.#listener.revoked?.(partitions)
        this.#drop(partitions)
      },
      assigned: async (partitions) => {
        for (const partition of partitions) {
          const one = new AssignedPartition(partition)
          one.isUnsubscribed = !this.#isWanted(partition.topic)
          this.#partitions.set(keyOf(partition), one)
        }
        await this.#listener.assigned?.(partitions)
      },
      lost: async (partitions) => this.#listener.lost?.(partitions),
      assignment: () => this.assignment,
      drop: (partitions) => this.#drop(partitions),
      called: () => this.#signal.raise(),
      failed: (error) => this.#fail(error),
    })
    if (options.staysWhenIdle === true) this.#subscription.pollInterval.stop()
  }

  /**
   * Commits if `enable.auto.commit` is set, drops all partitions and leaves the group. Await it before the next
   * `subscribe` or `assign`.
   */
  async unsubscribe(): Promise<void> {
    const subscription = this.#subscription
    try {
      await this.#revokeAll().catch(async (error: unknown) => {
        // If the coordinator was unreachable for the commit, LeaveGroup would fail too.
        if (!isRetriable(error)) await subscription?.leave()
        throw error
      })
      await subscription?.leave()
    } finally {
      subscription?.abandon()
      this.#subscription = null
      this.#partitions.clear()
    }
  }

  get assignment(): readonly TopicPartition[] {
    return [...this.#partitions.values()].map(({ partition }) => partition)
  }

  /** Returns the offset of the next record that `poll` returns, or null if it is not known yet. */
  position(partition: TopicPartition): number | null {
    return this.#partitions.get(keyOf(partition))?.position ?? null
  }

  seek(partition: TopicPartition, offset: number): void {
    this.#partitions.get(keyOf(partition))?.seek(offset)
  }

  /** Seeks to a timestamp or an `OffsetTime`. */
  seekToTime(partition: TopicPartition, time: Start): void {
    this.#partitions.get(keyOf(partition))?.reset(time)
  }

  /**
   * Stops returning records of the partitions until `resume`. The consumer stays in its group. A partition that is
   * revoked and assigned again is no longer paused. Throws if a partition is not assigned.
   */
  pause(partitions: readonly TopicPartition[]): void {
    for (const one of this.#assigned(partitions)) one.isPaused = true
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const one of this.#assigned(partitions)) one.isPaused = false
    this.#signal.raise()
  }

  paused(): readonly TopicPartition[] {
    return [...this.#partitions.values()].filter(({ isPaused }) => isPaused).map(({ partition }) => partition)
  }

  #assigned(partitions: readonly TopicPartition[]): readonly AssignedPartition[] {
    return partitions.map((partition) => {
      const one = this.#partitions.get(keyOf(partition))
      if (one === undefined) throw new ClientError(`No current assignment for partition ${keyOf(partition)}`)
      return one
    })
  }

  /** Resolves with the next records, or with none on timeout or `wakeup`. */
  async poll(timeoutMs: number): Promise<readonly ConsumerRecord[]> {
    this.#subscription?.pollInterval.pollStarted()
    try {
      return await this.#poll(timeoutMs)
    } finally {
      this.#subscription?.pollInterval.pollEnded()
    }
  }

  async #poll(timeoutMs: number): Promise<readonly ConsumerRecord[]> {
    const { scheduler } = this.client
    const deadlineMs = scheduler.monotonicMs() + timeoutMs
    for (;;) {
      if (this.#isWoken) break
      await this.#keepMembership()
      if (this.config.enableAutoCommit && this.config.groupId !== null) this.#commitInBackground()
      const partitions = [...this.#partitions.values()].filter(({ isUnsubscribed }) => !isUnsubscribed)
      if (partitions.some(({ position }) => position === null)) this.#findPositions(partitions)
      const records = this.#fetcher.take(partitions)
      this.#fetcher.fetchMore(partitions)
      const leftMs = deadlineMs - scheduler.monotonicMs()
      if (records.length > 0 || leftMs <= 0) return records
      await this.#signal.wait(Math.min(leftMs, RECHECK_INTERVAL_MS))
    }
    this.#isWoken = false
    return []
  }

  /** Whether a rebalance or a position lookup is waiting for `poll` or `maintain`. */
  get needsMaintenance(): boolean {
    const isRebalancing = this.#subscription?.isRebalancing === true
    return isRebalancing || [...this.#partitions.values()].some(({ position }) => position === null)
  }

  /** Advances a rebalance and looks up positions as `poll` does, but fetches nothing and does not wait. */
  async maintain(): Promise<void> {
    await this.#keepMembership()
    const partitions = [...this.#partitions.values()]
    if (partitions.some(({ position }) => position === null)) this.#findPositions(partitions)
  }

  /** Leaves the group at once, even as a static member. */
  async leaveGroup(): Promise<void> {
    await this.#subscription?.leave({ removesStaticMember: true })
  }

  /** This consumer's group membership, for a producer that commits its offsets in a transaction. */
  get groupMetadata(): GroupMetadata {
    return { groupId: this.#groupId, ...(this.#subscription?.committer ?? NON_MEMBER) }
  }

  get #groupId(): string {
    const { groupId } = this.config
    if (groupId === null)
      throw new ClientConfigError(
        'To use the group management or offset commit APIs, you must provide a valid group.id in the consumer configuration.',
      )
    return groupId
  }

  /** Makes the current or next `poll` return immediately. */
  wakeup(): void {
    this.#isWoken = true
    this.#signal.raise()
  }

  /** Commits the given offsets, by default the positions after the last `poll`. */
  commit(
    offsets: readonly OffsetToCommit[] = this.#positions(),
    options = { ignoresGoneTopics: false },
  ): Promise<void> {
    if (this.#subscription?.hasExpired === true) return Promise.reject(new ClientError(POLL_INTERVAL_EXCEEDED))
    return this.#commits.commit(offsets, options)
  }

  /** Ignores deleted topics, so that they do not block the other offsets. */
  #autoCommit({ isFinal = false } = {}): Promise<void> {
    return this.#commits.commit(this.#positions(), { ignoresGoneTopics: true, isFinal })
  }

  /** Commits if `enable.auto.commit` is set, leaves the group and closes the connections. */
  async close(): Promise<void> {
    try {
      await this.unsubscribe()
    } finally {
      this.abort()
    }
  }

  async #revokeAll(): Promise<void> {
    if (this.config.enableAutoCommit && this.config.groupId !== null) await this.#autoCommit({ isFinal: true })
    if (this.#subscription !== null && this.#partitions.size > 0) await this.#listener.revoked?.(this.assignment)
  }

  /** Closes immediately, without committing or leaving the group. */
  abort(): void {
    this.#subscription?.abandon()
    this.#signal.close(new ClientClosedError())
    this.client.close()
  }

  #positions(): readonly OffsetToCommit[] {
    return [...this.#partitions.values()].flatMap(({ partition, position, positionEpoch }) =>
      position === null ? [] : [{ ...partition, offset: position, leaderEpoch: positionEpoch }],
    )
  }

  async #keepMembership(): Promise<void> {
    await this.#subscription?.advance()
    if (this.#failure === null) return
    const failure = this.#failure
    this.#failure = null
    throw failure
  }

  #findPositions(partitions: readonly AssignedPartition[]): void {
    if (this.#isPositioning) return
    this.#isPositioning = true
    void findPositions(this.client, this.config, partitions)
      .catch((error: Error) => this.#fail(error))
      .finally(() => {
        this.#isPositioning = false
        this.#signal.raise()
      })
  }

  /** The current or next poll throws the error. */
  #fail(error: Error): void {
    this.#failure = error
    this.#signal.raise()
  }

  #commitInBackground(): void {
    if (this.client.scheduler.monotonicMs() - this.#commits.lastMs < this.config.autoCommitIntervalMs) return
    // A failure is ignored, because the next commit covers the same offsets.
    this.#autoCommit().catch(() => {})
  }

  #drop(partitions: readonly TopicPartition[]): void {
    for (const one of partitions) this.#partitions.delete(keyOf(one))
  }
}
