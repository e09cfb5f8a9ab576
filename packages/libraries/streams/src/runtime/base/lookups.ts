/** Looks up topics and offsets. A lookup retries through an outage, until its signal aborts. */
import {
  alterConfigs,
  BrokerError,
  describeStreamsGroup,
  describeTopicSetting,
  fetchCommitted,
  isRetriable,
  leaderSource,
  listTransactions,
  offsetsAt,
  OffsetTime,
  readRecords,
} from '@kavka/client'
import type { CommittedOffset, TopicView } from '@kavka/client'
import { abortable } from '@kavka/client-api/connection'
import { ConfigResourceType, ErrorCode, errorRow } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { InputRecord } from '../../task/task-ports.ts'
import type { Subtopology } from '../../topology/topology.ts'
import { StreamsError, TopologyError } from '../../types/errors.ts'
import type { Environment } from './environment.ts'

/** A request cannot be canceled, so this limits how long it outlives its lookup. */
const ATTEMPT = { timeoutMs: 30_000 }
const BACKOFF_MS = 200
const FIRST_RECORDS = { isolation: 'read_committed', bytesMax: 262_144 } as const
/** A broker learns of a new topic a moment after its creation. */
export const METADATA_DELAY_MS = 2_000

export class Lookups {
  readonly #environment: Environment
  readonly #signal: AbortSignal

  constructor(environment: Environment, signal: AbortSignal) {
    this.#environment = environment
    this.#signal = signal
  }

  /** Waits for topics that the coordinator has seen. */
  topics(names: readonly string[]): Promise<TopicView[]> {
    return this.#retry(async () => {
      if ((await this.#missing(names)).length > 0) throw new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      return names.flatMap((name) => this.#environment.admin.cluster.topic(name) ?? [])
    })
  }

  /** Runs before the join, so that the coordinator creates no internal topic for a wrong topology. */
  async checkTopics(): Promise<void> {
    const { topology, settings, admin, initialPartitionCounts } = this.#environment
    const sources = topology.subtopologies.flatMap(({ sourceTopics }) => sourceTopics)
    await this.#retry(() => this.#missing(sources))
    for (const name of sources) {
      if (!initialPartitionCounts.has(name))
        initialPartitionCounts.set(name, admin.cluster.topic(name)?.partitions.length ?? 0)
    }
    for (const subtopology of topology.subtopologies) this.checkCopartitioning(subtopology)
    const sinks = topology.subtopologies.flatMap(({ sinkTopics }) => sinkTopics)
    const names = [...new Set([...sinks, settings.deadLetterTopic ?? [], settings.lateRecordTopic ?? []].flat())]
    const missing = (await this.absent(names)).map((name) => {
      const option = (['deadLetterTopic', 'lateRecordTopic'] as const).find((key) => settings[key] === name)
      return option === undefined ? name : `${name} (option ${option})`
    })
    if (missing.length > 0)
      throw new TopologyError(`Output topics are missing: ${missing.join(', ')}. Create them before the start`)
  }

  /** Returns the topics that do not exist. It allows for the delay of a topic that was just created. */
  async absent(names: readonly string[], waitMs = METADATA_DELAY_MS): Promise<string[]> {
    for (let waitedMs = 0; ; waitedMs += BACKOFF_MS) {
      const missing = await this.#retry(() => this.#missing(names))
      if (missing.length === 0 || waitedMs >= waitMs) return missing
      await abortable(this.#environment.admin.pause(BACKOFF_MS), this.#signal)
    }
  }

  /** Apache Kafka checks this only in a topology with a repartition topic. Uses the metadata of earlier lookups. */
  checkCopartitioning({ copartitionGroups }: Subtopology): void {
    for (const group of copartitionGroups) {
      const topics = group.flatMap((name) => this.#environment.admin.cluster.topic(name) ?? [])
      if (new Set(topics.map(({ partitions }) => partitions.length)).size <= 1) continue
      const counts = topics.map(({ name, partitions }) => `${name} has ${partitions.length}`).join(', ')
      throw new TopologyError(`Joined topics need equal partition counts, but ${counts}. Repartition one of them`)
    }
  }

  /** Waits until no open transaction has offsets of these partitions. */
  committed(partitions: readonly TopicPartition[]): Promise<readonly CommittedOffset[]> {
    const { admin, settings } = this.#environment
    return this.#retry(() => fetchCommitted(admin, settings.applicationId, partitions, ATTEMPT))
  }

  /** Does not wait for open transactions. */
  lastCommitted(partitions: readonly TopicPartition[] | null): Promise<readonly CommittedOffset[]> {
    const { admin, settings } = this.#environment
    const options = { ...ATTEMPT, requireStable: false }
    return this.#retry(() => fetchCommitted(admin, settings.applicationId, partitions, options))
  }

  async hasOffsets(): Promise<boolean> {
    return (await this.lastCommitted(null)).length > 0
  }

  /** The transactional IDs whose last transaction has committed. Omits those of unavailable coordinators. */
  async committedTransactions(): Promise<string[]> {
    const filters = { stateFilters: ['CompleteCommit'] }
    const listed = await this.#retry(() =>
      listTransactions(this.#environment.admin, filters, { onUnavailable: () => {} }),
    )
    return listed.map(({ transactionalId }) => transactionalId)
  }

  async members(): Promise<Awaited<ReturnType<typeof describeStreamsGroup>>['members']> {
    const { admin, settings } = this.#environment
    try {
      return (await this.#retry(() => describeStreamsGroup(admin, settings.applicationId, ATTEMPT))).members
    } catch (error) {
      // The next heartbeat finds that the member is fenced, and joins again.
      if (error instanceof BrokerError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return []
      throw error
    }
  }

  /** The high watermarks. */
  ends(partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    const options = { ...ATTEMPT, isolationLevel: 'read_uncommitted' } as const
    return this.#retry(() => offsetsAt(this.#environment.admin, partitions, OffsetTime.LATEST, options))
  }

  /** Includes the records that the followers have not acknowledged. */
  async logEnds(partitions: readonly TopicPartition[]): Promise<readonly number[]> {
    if (partitions.length === 0) return []
    const options = { ...ATTEMPT, isLogEnd: true }
    return this.#retry(() => offsetsAt(this.#environment.admin, partitions, OffsetTime.LATEST, options))
  }

  /** The next committed records. If `offset` is out of range, `nextOffset` is the log start offset. */
  page(partition: TopicPartition, offset: number): Promise<{ records: readonly InputRecord[]; nextOffset: number }> {
    const source = leaderSource(this.#environment.admin, partition, ATTEMPT)
    return this.#retry(() => readRecords(source, offset, FIRST_RECORDS))
  }

  /** Omits topics that do not exist. */
  partitions(names: readonly string[]): Promise<TopicPartition[]> {
    return this.#retry(() => this.#partitions(names))
  }

  /** Returns one of the topics that has a committed record or has lost records, or null. */
  usedTopic(names: readonly string[]): Promise<string | null> {
    const { admin } = this.#environment
    return this.#retry(async () => {
      const partitions = await this.#partitions(names)
      const starts = await offsetsAt(admin, partitions, OffsetTime.EARLIEST, ATTEMPT)
      const ends = await offsetsAt(admin, partitions, OffsetTime.LATEST, {
        ...ATTEMPT,
        isolationLevel: 'read_committed',
      })
      for (const [index, partition] of partitions.entries()) {
        if (starts[index]! > 0) return partition.topic
        const source = leaderSource(admin, partition, ATTEMPT)
        for (let offset = 0; offset < ends[index]!;) {
          const { records, nextOffset } = await readRecords(source, offset, FIRST_RECORDS)
          if (records.length > 0) return partition.topic
          if (nextOffset <= offset) break
          offset = nextOffset
        }
      }
      return null
    })
  }

  /** Whether a log that has never been compacted has no committed record. Waits for open transactions before `end`. */
  hasOnlyAbortedRecords(partition: TopicPartition, end: number): Promise<boolean> {
    const source = leaderSource(this.#environment.admin, partition, ATTEMPT)
    return this.#retry(async () => {
      for (let offset = 0; offset < end;) {
        const { records, nextOffset } = await readRecords(source, offset, FIRST_RECORDS)
        if (records.length > 0) return false
        if (nextOffset <= offset) throw new BrokerError(ErrorCode.OFFSET_NOT_AVAILABLE)
        offset = nextOffset
      }
      const { records } = await readRecords(source, 0, { ...FIRST_RECORDS, isolation: 'read_uncommitted' })
      return records[0]?.offset === 0
    })
  }

  /** The committed records between both offsets, inclusive. Null if the log no longer has those offsets. */
  records(partition: TopicPartition, from: number, to: number): Promise<InputRecord[] | null> {
    const source = leaderSource(this.#environment.admin, partition, ATTEMPT)
    return this.#retry(async () => {
      const found: InputRecord[] = []
      for (let offset = from; offset <= to;) {
        const { records, nextOffset } = await readRecords(source, offset, FIRST_RECORDS)
        if (records.length === 0 && (await this.start(partition)) > offset) return null
        if (nextOffset < offset) return null
        if (nextOffset === offset) throw new BrokerError(ErrorCode.OFFSET_NOT_AVAILABLE)
        for (const record of records) if (record.offset <= to) found.push(record)
        offset = nextOffset
      }
      return found
    })
  }

  /** Returns null if the principal may not describe the topic's settings. */
  setting(topic: string, key: string): Promise<string | null> {
    const { admin } = this.#environment
    return this.#retry(async () => (await describeTopicSetting(admin, [topic], key, ATTEMPT)).get(topic) ?? null)
  }

  changeSetting(topic: string, key: string, value: string): Promise<void> {
    const resource = { type: ConfigResourceType.TOPIC, name: topic }
    return this.#retry(() => alterConfigs(this.#environment.admin, resource, [[key, value]], ATTEMPT))
  }

  async start(partition: TopicPartition): Promise<number> {
    return this.#offset(partition, OffsetTime.EARLIEST, 'read_uncommitted')
  }

  async end(partition: TopicPartition, isolation: 'read_uncommitted' | 'read_committed'): Promise<number> {
    return this.#offset(partition, OffsetTime.LATEST, isolation)
  }

  #offset(
    partition: TopicPartition,
    time: number,
    isolationLevel: 'read_uncommitted' | 'read_committed',
  ): Promise<number> {
    const { admin } = this.#environment
    return this.#retry(async () => (await offsetsAt(admin, [partition], time, { ...ATTEMPT, isolationLevel }))[0]!)
  }

  async #partitions(names: readonly string[]): Promise<TopicPartition[]> {
    await this.#missing(names)
    const { cluster } = this.#environment.admin
    return names.flatMap(
      (topic) => cluster.topic(topic)?.partitions.map(({ partition }) => ({ topic, partition })) ?? [],
    )
  }

  async #missing(names: readonly string[]): Promise<string[]> {
    if (names.length === 0) return []
    const { admin } = this.#environment
    await admin.refresh(names, ATTEMPT)
    const missing = names.filter((name) => admin.cluster.topic(name) === null)
    for (const name of missing) {
      const error = errorRow(admin.cluster.errorOf(name))
      if (!error.retriable) throw new StreamsError(`Cannot use topic ${name}: ${error.name}`)
    }
    return missing
  }

  async #retry<Result>(attempt: () => Promise<Result>): Promise<Result> {
    for (;;) {
      try {
        return await abortable(attempt(), this.#signal)
      } catch (error) {
        if (!isRetriable(error)) throw error
      }
      await abortable(this.#environment.admin.pause(BACKOFF_MS), this.#signal)
    }
  }
}
