/** Keeps one Fetch request in flight to each broker that has fetchable partitions, and buffers the fetched records. */
import { ErrorCode, errorRow } from '@kavka/protocol'
import type { FetchResponse, FetchResponsePartitionData, Uuid } from '@kavka/protocol'
import { groupBy } from '../cluster/group-by.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { BrokerError } from '../errors.ts'
import type { AssignedPartition } from './assigned-partition.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import type { ConsumerRecord } from './consumer-record.ts'
import { readFetchedWithEpoch } from './fetched-records.ts'
import { validatePositions } from './validate-positions.ts'

const BY_TOPIC_ID_FROM = 13
const TIMEOUT_MARGIN_MS = 5_000

export class Fetcher {
  readonly #config: ConsumerConfig
  readonly #client: KafkaClient
  readonly #arrived: () => void
  readonly #busyBrokers = new Set<number>()
  #isLocating = false
  #served = 0
  /** The index of the partition that the next `take` starts at. */
  #nextIndex = 0
  /** A non-retriable error, thrown by the next `take`. */
  #failure: Error | null = null

  /** `arrived` is called whenever `take` may have new records or an error. */
  constructor(config: ConsumerConfig, client: KafkaClient, arrived: () => void) {
    this.#config = config
    this.#client = client
    this.#arrived = arrived
  }

  /**
   * Returns buffered records, grouped by partition. After a full result, the next call starts at the following
   * partition, so that none starves. Throws a pending fetch error.
   */
  take(partitions: readonly AssignedPartition[]): readonly ConsumerRecord[] {
    if (this.#failure !== null) {
      const failure = this.#failure
      this.#failure = null
      throw failure
    }
    const records: ConsumerRecord[] = []
    for (let step = 0; step < partitions.length; step++) {
      const index = (this.#nextIndex + step) % partitions.length
      const one = partitions[index]!
      if (!one.isPaused) records.push(...one.take(this.#config.maxPollRecords - records.length))
      if (records.length < this.#config.maxPollRecords) continue
      this.#nextIndex = index + 1
      return records
    }
    this.#nextIndex = 0
    return records
  }

  /** Starts fetches for partitions with few buffered records. */
  fetchMore(partitions: Iterable<AssignedPartition>): void {
    const fetchable = [...partitions].filter(
      (one) =>
        one.position !== null && !one.isFetching && !one.isPaused && one.bufferedCount < this.#config.maxPollRecords,
    )
    const { cluster } = this.#client
    const nowMs = this.#client.scheduler.monotonicMs()
    const brokerOf = (one: AssignedPartition): number => {
      if (one.replica !== null && one.replica.untilMs <= nowMs) one.replica = null
      if (this.#needsValidation(one)) one.replica = null
      return one.replica?.nodeId ?? cluster.trustedLeader(one.partition) ?? -1
    }
    const byBroker = groupBy(fetchable, (one) => (cluster.topic(one.partition.topic) === null ? -1 : brokerOf(one)))
    for (const [nodeId, wanted] of byBroker) {
      if (nodeId < 0) void this.#locate(wanted)
      else if (!this.#busyBrokers.has(nodeId)) this.#request(nodeId, wanted)
    }
  }

  /** Both requests share a connection. The validation goes first, because a fetch can wait for records. */
  #request(nodeId: number, wanted: readonly AssignedPartition[]): void {
    const unchecked = wanted.filter((one) => this.#needsValidation(one))
    const checked = wanted.filter((one) => !this.#needsValidation(one))
    if (unchecked.length > 0) void this.#validate(nodeId, unchecked)
    if (checked.length > 0) void this.#fetch(nodeId, checked)
  }

  #leaderEpochOf({ partition }: AssignedPartition): number {
    return this.#client.cluster.partition(partition)?.leaderEpoch ?? -1
  }

  #needsValidation(one: AssignedPartition): boolean {
    return one.needsValidation(this.#leaderEpochOf(one))
  }

  async #validate(nodeId: number, wanted: readonly AssignedPartition[]): Promise<void> {
    for (const one of wanted) one.isFetching = true
    try {
      await validatePositions(this.#client, nodeId, wanted, { mayReset: this.#config.autoOffsetReset !== 'none' })
    } catch (error) {
      await this.#recover(wanted, error)
    } finally {
      for (const one of wanted) one.isFetching = false
      this.#arrived()
    }
  }

  async #fetch(nodeId: number, wanted: readonly AssignedPartition[]): Promise<void> {
    this.#busyBrokers.add(nodeId)
    // Capture the topic ID now, because the topic may be deleted or recreated before the response arrives.
    const asked = wanted
      .toSorted((one, other) => one.servedRank - other.servedRank)
      .map((one) => ({
        one,
        seeks: one.seeks,
        offset: one.fetchOffset,
        leaderEpoch: this.#leaderEpochOf(one),
        topicId: this.#client.cluster.topic(one.partition.topic)!.topicId,
      }))
    for (const one of wanted) one.isFetching = true
    try {
      const connection = await this.#client.connectTo(nodeId)
      const timeoutMs = Math.max(this.#client.config.requestTimeoutMs, this.#config.fetchMaxWaitMs + TIMEOUT_MARGIN_MS)
      const response = await connection.request('Fetch', (version) => this.#body(version, asked), { timeoutMs })
      if (response.errorCode !== ErrorCode.NONE) throw new BrokerError(response.errorCode)
      let needsBackoff = false
      for (const { one, seeks, offset, topicId } of asked) {
        const result = partitionResponseFor(response, one, topicId)
        if (result !== null && one.seeks === seeks)
          needsBackoff = this.#acceptAlone(one, result, offset) || needsBackoff
      }
      if (needsBackoff) await this.#client.pause(this.#client.config.retryBackoffMs)
    } catch (error) {
      await this.#recover(wanted, error)
    } finally {
      this.#busyBrokers.delete(nodeId)
      for (const one of wanted) one.isFetching = false
      this.#arrived()
    }
  }

  #body(
    version: number,
    asked: readonly {
      readonly one: AssignedPartition
      readonly topicId: Uuid
      readonly offset: number
      readonly leaderEpoch: number
    }[],
  ): object {
    const { fetchMaxWaitMs, fetchMinBytes, fetchMaxBytes, isolationLevel, clientRack, maxPartitionFetchBytes } =
      this.#config
    const topics = Array.from(
      groupBy(asked, ({ one }) => one.partition.topic),
      ([topic, ofTopic]) => ({
        ...(version >= BY_TOPIC_ID_FROM ? { topicId: ofTopic[0]!.topicId } : { topic }),
        partitions: ofTopic.map(({ one, offset, leaderEpoch }) => ({
          partition: one.partition.partition,
          fetchOffset: offset,
          ...(version >= 9 ? { currentLeaderEpoch: leaderEpoch } : {}),
          partitionMaxBytes: maxPartitionFetchBytes,
        })),
      }),
    )
    return {
      maxWaitMs: fetchMaxWaitMs,
      minBytes: fetchMinBytes,
      maxBytes: fetchMaxBytes,
      isolationLevel: isolationLevel === 'read_committed' ? 1 : 0,
      topics,
      ...(version >= 7 ? { sessionId: 0, sessionEpoch: -1 } : {}),
      ...(version >= 11 ? { rackId: clientRack } : {}),
    }
  }

  /** Defers a partition's error to the next `take`, so that it does not block the other partitions. */
  #acceptAlone(one: AssignedPartition, response: FetchResponsePartitionData, fetchOffset: number): boolean {
    try {
      return this.#accept(one, response, fetchOffset)
    } catch (error) {
      this.#failure ??= error as Error
      return true
    }
  }

  /** Returns true if the partition had a retriable error. */
  #accept(one: AssignedPartition, response: FetchResponsePartitionData, fetchOffset: number): boolean {
    const { errorCode, preferredReadReplica } = response
    if (errorCode === ErrorCode.NONE) {
      if (preferredReadReplica >= 0) {
        one.replica = {
          nodeId: preferredReadReplica,
          untilMs: this.#client.scheduler.monotonicMs() + this.#config.metadataMaxAgeMs,
        }
      }
      one.add(readFetchedWithEpoch(one.partition, response, fetchOffset))
      if (one.fetchOffset > fetchOffset) one.servedRank = ++this.#served
      return false
    }
    const wasAtFollower = one.replica !== null
    one.replica = null
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      if (!wasAtFollower) one.reset('policy')
      return false
    }
    if (!errorRow(errorCode).retriable) throw new BrokerError(errorCode)
    this.#client.invalidateMetadata()
    return true
  }

  async #recover(wanted: readonly AssignedPartition[], error: unknown): Promise<void> {
    for (const one of wanted) one.replica = null
    if (!isRetriable(error)) {
      this.#failure ??= error as Error
      return
    }
    this.#client.invalidateMetadata()
    await this.#client.pause(this.#client.config.retryBackoffMs).catch(() => {})
  }

  /** Refreshes metadata for partitions without a known leader. */
  async #locate(wanted: readonly AssignedPartition[]): Promise<void> {
    if (this.#isLocating) return
    this.#isLocating = true
    try {
      await this.#client.refresh([...new Set(wanted.map(({ partition }) => partition.topic))])
      const hasLeader = wanted.some(({ partition }) => this.#client.cluster.trustedLeader(partition) !== null)
      if (!hasLeader) await this.#client.pause(this.#client.config.retryBackoffMs)
    } catch (error) {
      if (!isRetriable(error)) this.#failure ??= error as Error
    } finally {
      this.#isLocating = false
      this.#arrived()
    }
  }
}

function partitionResponseFor(
  response: FetchResponse,
  { partition }: AssignedPartition,
  topicId: Uuid,
): FetchResponsePartitionData | null {
  const topic = response.responses.find((one) =>
    one.topic === '' ? one.topicId === topicId : one.topic === partition.topic,
  )
  return topic?.partitions.find(({ partitionIndex }) => partitionIndex === partition.partition) ?? null
}
