/** A Kafka consumer that reads manually assigned partitions or joins a consumer group. */
import type { ClientDeps } from '../cluster/kafka-client.ts'
import { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { loadKeys } from '../config/load-config.ts'
import type { ClientProperties } from '../config/load-config.ts'
import type { TopicPartition } from '@kavka/protocol'
import { ClientClosedError, ClientConfigError, ClientError } from '../errors.ts'
import type { GroupMetadata } from '../producer/transactions.ts'
import type { PartitionProgress, Start, TakenRecords } from './assigned-partition.ts'
import { AssignedPartitions } from './assigned-partitions.ts'
import { NON_MEMBER } from '../group/committed-offsets.ts'
import type { OffsetToCommit } from '../group/committed-offsets.ts'
import { consumerKeys } from '../config/consumer-keys.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import type { ConsumerRecord } from './consumer-record.ts'
import { Fetcher } from './fetcher.ts'
import { GroupSubscription } from './group-subscription.ts'
import { obstacleOf } from './obstacles.ts'
import type { Obstacle } from './obstacles.ts'
import { OffsetCommits } from './offset-commits.ts'
import type { CommitRules } from './offset-commits.ts'
import { resetTimestamp } from './offset-reset.ts'
import { DECODED_BYTES_MAX } from './record-queue.ts'
import type { DecodeLimit } from './record-queue.ts'
import { Signal } from '../cluster/signal.ts'
import { PositionFinder } from './starting-positions.ts'
import type { RebalanceListener, SubscribeOptions } from './subscribe-options.ts'
import { isWanted } from './subscribed-topics.ts'
import type { WantedTopics } from './subscribed-topics.ts'

/** The longest time a poll waits before it rechecks the group and the subscription. */
const RECHECK_INTERVAL_MS = 500
const POLL_INTERVAL_EXCEEDED =
  'Offset commit cannot be completed: the consumer left its group because the time between two polls exceeded max.poll.interval.ms. Increase that setting or reduce max.poll.records.'

export class Consumer {
  readonly client: KafkaClient
  readonly config: ConsumerConfig
  readonly #partitions = new AssignedPartitions()
  readonly #fetcher: Fetcher
  readonly #signal: Signal
  #subscription: GroupSubscription | null = null
  #isWanted: (topic: string) => boolean = () => false
  #listener: RebalanceListener = {}
  readonly #positions: PositionFinder
  #failure: Error | null = null
  readonly #commits: OffsetCommits
  #isWoken = false
  /** Called after each fetch, which may have increased `bufferedBytes`. */
  onFetched: () => void = () => {}

  /** Does not connect until the first poll. Throws ClientConfigError for invalid properties. */
  constructor(properties: ClientProperties, deps: ClientDeps = {}) {
    this.config = loadKeys(consumerKeys, properties)
    this.client = new KafkaClient(properties, { watchesFencing: true, ...deps })
    resetTimestamp(this.config.autoOffsetReset, this.client.scheduler.wallMs())
    this.#commits = new OffsetCommits(this.client, {
      group: () => this.groupMetadata,
      isJoining: () => this.#subscription?.isJoining === true,
      assigned: (partition) => this.#partitions.get(partition),
    })
    this.#signal = new Signal(this.client.scheduler)
    this.#positions = new PositionFinder(this.client, this.config, {
      commit: (offsets) => this.#commits.commit(offsets, { ignoresGoneTopics: true }),
      ended: (error) => this.#wake(error),
    })
    this.#fetcher = new Fetcher(this.config, this.client, () => {
      this.onFetched()
      this.#signal.raise()
    })
  }

  /** Assigns partitions without a group. One that stays assigned keeps its position, pause state and records. */
  assign(partitions: readonly TopicPartition[]): void {
    this.#partitions.replace(partitions)
    this.#signal.raise()
  }

  /**
   * Joins the group `group.id` at the next poll, or replaces the current subscription and its listener. A pattern is
   * matched against the existing topics on every refresh.
   */
  subscribe(topics: WantedTopics, listener: RebalanceListener = {}, options: SubscribeOptions = {}): void {
    this.#listener = listener
    this.#positions.options = options
    this.#fetcher.hooks = options
    this.#isWanted = (topic) => isWanted(topics, topic)
    for (const one of this.#partitions.all) one.isUnsubscribed = !this.#isWanted(one.partition.topic)
    this.#subscription?.replace(topics)
    this.#subscription ??= new GroupSubscription(this.#groupId, topics, {
      client: this.client,
      config: this.config,
      hooks: options,
      revoked: async (partitions) => {
        if (this.config.enableAutoCommit) await this.#autoCommit()
        await this.#listener.revoked?.(partitions)
        this.#partitions.drop(partitions)
      },
      assigned: async (partitions) => {
        for (const one of partitions) this.#partitions.add(one).isUnsubscribed = !this.#isWanted(one.topic)
        await this.#listener.assigned?.(partitions)
      },
      lost: async (partitions) => this.#listener.lost?.(partitions),
      assignment: () => this.assignment,
      drop: (partitions) => {
        this.#partitions.drop(partitions)
        options.fenced?.(partitions)
      },
      called: () => this.#signal.raise(),
      failed: (error) => this.#wake(error),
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
      this.#partitions.replace([])
    }
  }

  get assignment(): readonly TopicPartition[] {
    return this.#partitions.all.map(({ partition }) => partition)
  }

  /** Returns the offset of the next record that `poll` returns, or null if it is not known yet. */
  position(partition: TopicPartition): number | null {
    return this.#partitions.get(partition)?.position ?? null
  }

  /** The `leaderEpoch` to commit with an offset, which lets the next owner detect a truncation. -1 if unknown. */
  leaderEpochOf(offset: OffsetToCommit): number {
    return this.#partitions.get(offset)?.epochBefore(offset.offset) ?? -1
  }

  /** Returns null if the partition is not assigned. */
  progress(partition: TopicPartition): PartitionProgress | null {
    return this.#partitions.get(partition)?.progress(this.config.isolationLevel === 'read_committed') ?? null
  }

  /** `leaderEpoch` is that of the record before or at `offset`. It lets the consumer detect a truncation. */
  seek(partition: TopicPartition, offset: number, leaderEpoch = -1): void {
    this.#partitions.get(partition)?.seek(offset, leaderEpoch)
  }

  /** The memory of the batches that were fetched and not yet returned. */
  get bufferedBytes(): number {
    return this.#partitions.all.reduce((sum, one) => sum + one.bufferedBytes, 0)
  }

  /** Frees those batches. The next poll fetches them again. */
  dropBuffered(): void {
    for (const one of this.#partitions.all) one.dropBuffered()
  }

  /** Seeks to a timestamp or an `OffsetTime`. */
  seekToTime(partition: TopicPartition, time: Start): void {
    this.#partitions.get(partition)?.reset(time)
  }

  /**
   * Stops returning records of the partitions until `resume`. The consumer stays in its group. A partition that is
   * revoked and assigned again is no longer paused. Throws if a partition is not assigned.
   */
  pause(partitions: readonly TopicPartition[]): void {
    for (const one of this.#partitions.require(partitions)) one.isPaused = true
  }

  resume(partitions: readonly TopicPartition[]): void {
    for (const one of this.#partitions.require(partitions)) one.isPaused = false
    this.#signal.raise()
  }

  paused(): readonly TopicPartition[] {
    return this.#partitions.all.filter(({ isPaused }) => isPaused).map(({ partition }) => partition)
  }

  /**
   * Resolves with the next records, or with none on timeout or `wakeup`. The records end at 16 MiB of memory. With its
   * own `limit`, the consumer also fetches only when its buffers are empty.
   */
  async poll(timeoutMs: number, limit?: DecodeLimit): Promise<readonly ConsumerRecord[]> {
    const { scheduler } = this.client
    const deadlineMs = scheduler.monotonicMs() + timeoutMs
    this.#subscription?.pollInterval.pollStarted()
    try {
      while (!this.#isWoken) {
        await this.#subscription?.advance()
        this.#throwFailure()
        if (this.config.enableAutoCommit && this.config.groupId !== null) this.#commitInBackground()
        const partitions = this.#partitions.subscribed
        this.#positions.find(partitions)
        const records = this.#fetcher.take(partitions, limit ?? { bytesLeft: DECODED_BYTES_MAX })
        if (limit === undefined || records.length === 0 || this.bufferedBytes === 0) this.#fetcher.fetchMore(partitions)
        const leftMs = deadlineMs - scheduler.monotonicMs()
        if (records.length > 0 || leftMs <= 0) return records
        await this.#signal.wait(Math.min(leftMs, RECHECK_INTERVAL_MS))
      }
      this.#isWoken = false
      return []
    } finally {
      this.#subscription?.pollInterval.pollEnded()
    }
  }

  /**
   * Replaces `poll` for a caller that processes partitions independently and commits explicitly. Advances rebalances
   * and fetches in the background. Resolves when `take` may have new records, on timeout or on `wakeup`.
   */
  async prefetch(timeoutMs: number): Promise<void> {
    this.#fetcher.isPrompt = true
    this.#throwFailure()
    this.#fetcher.throwFailure()
    this.#subscription?.advanceInBackground()
    const partitions = this.#partitions.subscribed
    this.#positions.find(partitions)
    this.#fetcher.fetchMore(partitions)
    await this.#signal.wait(timeoutMs)
    this.#isWoken = false
  }

  /** Returns the buffered records of one partition, or null if it is paused or has nothing new. */
  take(partition: TopicPartition, countMax = Infinity): TakenRecords | null {
    const one = this.#partitions.get(partition)
    return one === undefined || one.isPaused || one.isUnsubscribed ? null : this.#fetcher.takeRange(one, countMax)
  }

  /** Whether a rebalance or a position lookup is waiting for `poll` or `maintain`. */
  get needsMaintenance(): boolean {
    const isRebalancing = this.#subscription?.isRebalancing === true
    return isRebalancing || this.#partitions.all.some(({ position }) => position === null)
  }

  /** Advances a rebalance and looks up positions as `poll` does, but fetches nothing and does not wait. */
  async maintain(): Promise<void> {
    await this.#subscription?.advance()
    this.#throwFailure()
    this.#positions.find(this.#partitions.all)
  }

  /** Leaves the group at once, even as a static member. */
  async leaveGroup(): Promise<void> {
    await this.#subscription?.leave({ removesStaticMember: true })
  }

  /** Leaves the group as after `max.poll.interval.ms`. The next `poll` or `prefetch` joins again. */
  expire(options: { readonly removesStaticMember: boolean }): void {
    this.#subscription?.expire(options)
  }

  /** The conditions that currently keep this consumer from reading. */
  get obstacles(): Obstacle[] {
    const isReadCommitted = this.config.isolationLevel === 'read_committed'
    const found = this.#partitions.subscribed.flatMap(
      (one) => obstacleOf(one, this.client.cluster, isReadCommitted) ?? [],
    )
    if (this.#subscription?.isRebalancing === true)
      found.push({ subject: `group ${this.#groupId}`, reason: 'the rebalance has not completed' })
    return found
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
  commit(offsets: readonly OffsetToCommit[] = this.#partitions.positions, options: CommitRules = {}): Promise<void> {
    if (this.#subscription?.hasExpired === true) return Promise.reject(new ClientError(POLL_INTERVAL_EXCEEDED))
    return this.#commits.commit(offsets, options)
  }

  /** Ignores deleted topics, so that they do not block the other offsets. */
  #autoCommit({ waitsForJoin = false } = {}): Promise<void> {
    return this.#commits.commit(this.#partitions.positions, { ignoresGoneTopics: true, waitsForJoin })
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
    if (this.config.enableAutoCommit && this.config.groupId !== null) await this.#autoCommit({ waitsForJoin: true })
    if (this.#subscription !== null && this.assignment.length > 0) await this.#listener.revoked?.(this.assignment)
  }

  /** Closes immediately, without committing or leaving the group. */
  abort(): void {
    this.#subscription?.abandon()
    this.#signal.close(new ClientClosedError())
    this.client.close()
  }

  #throwFailure(): void {
    const failure = this.#failure
    this.#failure = null
    if (failure !== null) throw failure
  }

  /** The current or next poll throws the error. */
  #wake(error: Error | null): void {
    this.#failure = error ?? this.#failure
    this.#signal.raise()
  }

  #commitInBackground(): void {
    if (this.client.scheduler.monotonicMs() - this.#commits.lastMs < this.config.autoCommitIntervalMs) return
    // A failure is ignored, because the next commit covers the same offsets.
    this.#autoCommit().catch(() => {})
  }
}
