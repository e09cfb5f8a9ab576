/**
 * A Kafka consumer that knows how far its HTTP client has come. A record is first *fetched*, then *delivered* in a
 * response, and then *confirmed* by the next poll or a commit. Only confirmed positions are committed automatically or
 * stored, so a failure repeats records and never skips them.
 */
import { Consumer, fetchCommitted } from '@kavka/client'
import type { KafkaClient, OffsetToCommit } from '@kavka/client'
import type { HttpClient } from '@kavka/http'
import { topicPartitionName as keyOf } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { FETCH_PROPERTIES, firstRecordsOf, RecordFeed } from '../requests/record-feed.ts'
import type { InstanceSettings, Progress, Source } from './instance-state.ts'
import { topicMatcher } from './topic-pattern.ts'

export interface ReaderOptions {
  readonly client: HttpClient
  readonly group: string
  readonly memberName: string
  readonly settings: InstanceSettings
}

export class GroupReader {
  readonly source: Source | null
  readonly #options: ReaderOptions
  readonly #consumer: Consumer
  /** Fetched but not delivered. */
  readonly feed: RecordFeed
  /** The first delivered offset that is not confirmed, by partition. */
  readonly #unconfirmed = new Map<string, number>()
  /** The delivered positions before the current rebalance or failover. Null while the group is stable. */
  #previous: Pick<Progress, 'generation' | 'positions'> | null
  /** The ID of each topic that the positions refer to, by name. */
  readonly #topicIds: Map<string, string>
  #generation = -1
  #committedText = ''

  constructor(options: ReaderOptions, progress: Progress, deps: Pick<ProxyDeps, 'clients' | 'readBudget'>) {
    const { source, topicIds, ...previous } = progress
    const { client, group, memberName, settings } = options
    this.source = source
    this.#options = options
    this.#topicIds = new Map(topicIds)
    this.#previous = this.#isMember ? previous : null
    this.#consumer = new Consumer(
      ...deps.clients.argumentsFor(client, 'fetch', {
        ...FETCH_PROPERTIES,
        'group.id': group,
        ...(this.#isMember ? { 'group.instance.id': memberName } : {}),
        'auto.offset.reset': settings.autoOffsetReset,
        'isolation.level': settings.isolationLevel,
        'fetch.min.bytes': String(settings.fetchMinBytes),
        'heartbeat.interval.ms': '1000',
        'metadata.max.age.ms': '10000',
        'partition.assignment.strategy': 'range,roundrobin,cooperative-sticky,sticky',
      }),
    )
    this.feed = new RecordFeed(this.#consumer, deps.readBudget)
    if (source === null) return
    if ('partitions' in source) {
      this.#consumer.assign(source.partitions)
      for (const position of previous.positions) this.#consumer.seek(position, position.offset)
      this.#keepTopicIdsOf(source.partitions)
    } else {
      // An idle instance has its own timeout.
      this.#consumer.subscribe(
        'topics' in source ? source.topics : topicMatcher(source.pattern),
        { revoked: () => this.#revoked(), assigned: (partitions) => this.#assigned(partitions) },
        { staysWhenIdle: true },
      )
    }
  }

  get kafka(): KafkaClient {
    return this.#consumer.client
  }

  get assignment(): readonly TopicPartition[] {
    return this.#consumer.assignment
  }

  /** Whether the reader has its partitions and knows its position in each. */
  get isReady(): boolean {
    return !this.#consumer.needsMaintenance
  }

  get hasUnconfirmed(): boolean {
    return this.#unconfirmed.size > 0
  }

  get progress(): Progress {
    const { generation, positions } = this.#previous ?? { generation: this.#generation, positions: this.#delivered() }
    return { source: this.source, generation, positions: this.#confirmed(positions), topicIds: [...this.#topicIds] }
  }

  /** The offset after the fetched records. */
  position(partition: TopicPartition): number | null {
    return this.#consumer.position(partition)
  }

  /** Takes part in rebalances and looks up positions, without waiting for either. */
  async maintain(): Promise<void> {
    await this.#consumer.maintain()
    this.#dropLost()
  }

  /** Adds records to the feed. */
  async fetch(timeoutMs: number, bytesMax: number, signal: AbortSignal): Promise<void> {
    await this.feed.fetch(timeoutMs, bytesMax, signal)
    this.#dropLost()
    this.#rewindRecreatedTopics()
  }

  /** Marks the first records of the feed as delivered. */
  deliver(count: number): void {
    for (const [key, { offset }] of firstRecordsOf(this.feed.take(count))) this.#unconfirmed.getOrInsert(key, offset)
  }

  /** Moves back to the first unconfirmed records, whose response was lost. */
  redeliver(): void {
    const previous = this.#previous
    if (previous !== null) this.#previous = { ...previous, positions: this.#confirmed(previous.positions) }
    for (const partition of this.assignment) {
      const offset = this.#unconfirmed.get(keyOf(partition))
      if (offset !== undefined) this.#seek({ ...partition, offset })
    }
    this.#unconfirmed.clear()
  }

  confirm(): void {
    this.#unconfirmed.clear()
  }

  seek(position: OffsetToCommit): void {
    this.#rewindRecreatedTopics()
    this.#seek(position)
  }

  #seek(position: OffsetToCommit): void {
    this.#consumer.seek(position, position.offset)
    this.feed.forget(position)
    this.#unconfirmed.delete(keyOf(position))
  }

  /** Null commits everything that was delivered. */
  async commit(offsets: readonly OffsetToCommit[] | null): Promise<void> {
    const delivered = this.#delivered()
    await this.#consumer.commit(offsets ?? delivered)
    const ends = new Map(delivered.map((position) => [keyOf(position), position.offset]))
    for (const committed of offsets ?? delivered) {
      const key = keyOf(committed)
      if (committed.offset >= (ends.get(key) ?? 0)) this.#unconfirmed.delete(key)
      else if (committed.offset > (this.#unconfirmed.get(key) ?? Infinity)) this.#unconfirmed.set(key, committed.offset)
    }
  }

  /** A failure is ignored, because the next commit covers the same records. */
  async autoCommit(): Promise<void> {
    const positions = this.#confirmed(this.#delivered())
    const text = JSON.stringify(positions)
    if (!this.#options.settings.autoCommit || text === this.#committedText) return
    await this.#consumer.commit(positions, { ignoresGoneTopics: true }).then(
      () => (this.#committedText = text),
      () => {},
    )
  }

  /** Commits the confirmed positions if commits are automatic, and leaves the group. */
  async close(): Promise<void> {
    try {
      await this.autoCommit()
      if (this.#isMember) await this.#consumer.leaveGroup()
    } finally {
      this.abort()
    }
  }

  /** Keeps the membership, so that another node can resume it. */
  abort(): void {
    this.#consumer.abort()
    this.feed.close()
  }

  get #isMember(): boolean {
    return this.source !== null && !('partitions' in this.source)
  }

  #delivered(): readonly OffsetToCommit[] {
    const next = firstRecordsOf(this.feed.records)
    return this.assignment.flatMap(({ topic, partition }) => {
      const offset = next.get(keyOf({ topic, partition }))?.offset ?? this.#consumer.position({ topic, partition })
      return offset === null ? [] : [{ topic, partition, offset }]
    })
  }

  #confirmed(delivered: readonly OffsetToCommit[]): readonly OffsetToCommit[] {
    return delivered.map((one) => ({ ...one, offset: this.#unconfirmed.get(keyOf(one)) ?? one.offset }))
  }

  /** A position in a deleted topic would skip the first records of a new topic with the same name. */
  #rewindRecreatedTopics(): void {
    for (const topic of new Set(this.assignment.map((partition) => partition.topic))) {
      const [known, current] = [this.#topicIds.get(topic), this.kafka.cluster.topic(topic)?.topicId]
      if (current === undefined || current === known) continue
      this.#topicIds.set(topic, current)
      if (known === undefined) continue
      for (const partition of this.assignment) if (partition.topic === topic) this.#seek({ ...partition, offset: 0 })
      this.#committedText = ''
    }
  }

  #keepTopicIdsOf(partitions: readonly TopicPartition[]): void {
    const topics = new Set(partitions.map(({ topic }) => topic))
    for (const topic of this.#topicIds.keys()) if (!topics.has(topic)) this.#topicIds.delete(topic)
  }

  /** The member loses its partitions without a revocation if the coordinator has expired it. */
  #dropLost(): void {
    if (this.assignment.length === 0) this.feed.forget()
  }

  /** The assignors include eager ones, so a rebalance always revokes all partitions. */
  async #revoked(): Promise<void> {
    await this.autoCommit()
    this.#previous = { generation: this.#generation, positions: this.#delivered() }
    this.feed.forget()
  }

  async #assigned(partitions: readonly TopicPartition[]): Promise<void> {
    const { generation } = this.#consumer.groupMetadata
    const owned = new Set(partitions.map(keyOf))
    const previous = this.#previous ?? { generation: -Infinity, positions: [] }
    const kept = previous.positions.filter((position) => owned.has(keyOf(position)))
    this.#keepTopicIdsOf(kept)
    // No other member can have owned a partition between two consecutive generations.
    const isContinuous = generation === previous.generation || generation === previous.generation + 1
    const committed =
      isContinuous || kept.length === 0 ? [] : await fetchCommitted(this.kafka, this.#options.group, kept)
    for (const position of [...kept, ...committed]) this.#consumer.seek(position, position.offset)
    for (const key of this.#unconfirmed.keys()) if (!isContinuous || !owned.has(key)) this.#unconfirmed.delete(key)
    this.feed.forget()
    this.#previous = null
    this.#generation = generation
    this.#committedText = ''
  }
}
