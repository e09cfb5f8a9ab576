/** Keeps one Fetch request in flight to each broker that has fetchable partitions, and buffers the fetched records. */
import { ErrorCode, errorRow, ZERO_UUID } from '@kavka/protocol'
import type { FetchResponse, FetchResponsePartitionData, Uuid } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { BrokerError } from '../errors.ts'
import type { AssignedPartition, TakenRecords } from './assigned-partition.ts'
import type { ConsumerConfig } from '../config/consumer-keys.ts'
import type { ConsumerRecord } from './consumer-record.ts'
import { LongPoll, waitMsWithout } from './long-poll.ts'
import { throttledError } from './obstacles.ts'
import { EARLIEST } from './offset-reset.ts'
import { LARGE_BATCH_BYTES, RecordQueue } from './record-queue.ts'
import type { DecodeLimit } from './record-queue.ts'
import type { FetchHooks } from './subscribe-options.ts'
import { validatePositions } from './validate-positions.ts'

const BY_TOPIC_ID_FROM = 13
const TIMEOUT_MARGIN_MS = 5_000

export class Fetcher {
  hooks: FetchHooks = {}
  /** Fetches on separate connections, and applies the rules of long-poll.ts. */
  isPrompt = false
  readonly #config: ConsumerConfig
  readonly #client: KafkaClient
  readonly #arrived: () => void
  readonly #inFlight = new Map<number, LongPoll>()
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
  take(partitions: readonly AssignedPartition[], limit: DecodeLimit): readonly ConsumerRecord[] {
    this.throwFailure()
    const records: ConsumerRecord[] = []
    for (let step = 0; step < partitions.length; step++) {
      const index = (this.#nextIndex + step) % partitions.length
      const one = partitions[index]!
      const failure = one.isPaused ? null : one.takeInto(records, this.#config.maxPollRecords, limit)
      if (failure !== null) this.#defer(failure)
      if (records.length < this.#config.maxPollRecords && limit.bytesLeft > 0) continue
      // A large batch is finished first. Otherwise every partition could hold a decompressed one.
      this.#nextIndex = one.openBytes > LARGE_BATCH_BYTES ? index : index + 1
      return records
    }
    this.#nextIndex = 0
    return records
  }

  takeRange(one: AssignedPartition, countMax: number): TakenRecords | null {
    try {
      return one.takeRange(countMax)
    } catch (error) {
      this.#defer(error as Error)
      return null
    }
  }

  #defer(failure: Error): void {
    this.#failure ??= failure
    this.#client.scheduler.soon(this.#arrived)
  }

  throwFailure(): void {
    const failure = this.#failure
    this.#failure = null
    if (failure !== null) throw failure
  }

  /** Starts fetches for partitions with few buffered records. */
  fetchMore(partitions: readonly AssignedPartition[]): void {
    const isWanted = (one: AssignedPartition): boolean => one.wantsRecords(this.#config.maxPollRecords)
    const isFetchable = (one: AssignedPartition): boolean => !one.isFetching && isWanted(one)
    const nowMs = this.#client.scheduler.monotonicMs()
    const byBroker = Map.groupBy(this.isPrompt ? partitions : partitions.filter(isFetchable), (one) =>
      this.#brokerOf(one, nowMs),
    )
    for (const [nodeId, ofBroker] of byBroker) {
      const wanted = ofBroker.filter(isFetchable)
      const inFlight = this.#inFlight.get(nodeId)
      if (inFlight !== undefined) {
        const isDelayed = wanted.length > 0 || ofBroker.some((one) => one.askedSeeks !== one.seeks && isWanted(one))
        if (this.isPrompt && isDelayed) inFlight.interrupt()
      } else if (wanted.length > 0) {
        const leftOut = ofBroker.filter((one) => !isFetchable(one))
        if (nodeId < 0) void this.#locate(wanted)
        else this.#request(nodeId, wanted, Math.min(this.#config.fetchMaxWaitMs, waitMsWithout(leftOut, nowMs)))
      }
    }
  }

  #brokerOf(one: AssignedPartition, nowMs: number): number {
    const { cluster } = this.#client
    if (cluster.topic(one.partition.topic) === null) return -1
    if (one.replica !== null && (one.replica.untilMs <= nowMs || this.#needsValidation(one))) one.replica = null
    return one.replica?.nodeId ?? cluster.trustedLeader(one.partition) ?? -1
  }

  /** Both requests may share a connection. The validation goes first, because a fetch can wait for records. */
  #request(nodeId: number, partitions: readonly AssignedPartition[], waitMs: number): void {
    for (const one of partitions) this.#resetIfRecreated(one)
    const wanted = partitions.filter(({ position }) => position !== null)
    for (const one of wanted) one.askedSeeks = one.seeks
    const unchecked = wanted.filter((one) => this.#needsValidation(one))
    const checked = wanted.filter((one) => !this.#needsValidation(one))
    if (unchecked.length > 0) void this.#validate(nodeId, unchecked)
    if (checked.length > 0) void this.#fetch(nodeId, checked, waitMs)
  }

  /** An offset of a deleted topic would skip the first records of a new topic with the same name. */
  #resetIfRecreated(one: AssignedPartition): void {
    const { topicId } = this.#client.cluster.topic(one.partition.topic)!
    one.topicId ??= topicId
    // Brokers before Kafka 2.8 have no topic IDs.
    if (one.topicId === topicId || one.topicId === ZERO_UUID || topicId === ZERO_UUID) return
    this.#reset(one, null)
    this.#client.scheduler.soon(this.#arrived)
  }

  #reset(one: AssignedPartition, offset: number | null): void {
    if (this.hooks.neverSkips === undefined) return one.reset('policy')
    one.reset(EARLIEST)
    one.restart = { offset }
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

  async #fetch(nodeId: number, wanted: readonly AssignedPartition[], waitMs: number): Promise<void> {
    const { scheduler } = this.#client
    const startedMs = scheduler.monotonicMs()
    const longPoll = new LongPoll(scheduler, waitMs)
    this.#inFlight.set(nodeId, longPoll)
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
      const connection = await this.#client.connectTo(nodeId, this.isPrompt ? { lane: 'fetch' } : {})
      this.hooks.fetchStarted?.(nodeId)
      if (this.isPrompt) longPoll.connection = connection
      if (connection.isThrottled) {
        const throttled = throttledError(nodeId)
        for (const one of wanted) one.lastError = throttled
      }
      const timeoutMs = Math.max(this.#client.config.requestTimeoutMs, this.#config.fetchMaxWaitMs + TIMEOUT_MARGIN_MS)
      const response = await connection.request('Fetch', (version) => this.#body(version, asked, waitMs), {
        timeoutMs,
        heldMs: waitMs,
      })
      longPoll.connection = null
      if (response.errorCode !== ErrorCode.NONE) throw new BrokerError(response.errorCode)
      const servedBefore = this.#served
      const results = resultsByTopic(response)
      const isById = response.responses[0]?.topic === ''
      let needsBackoff = false
      for (const { one, seeks, offset, topicId } of asked) {
        const result = results.get(isById ? topicId : one.partition.topic)?.get(one.partition.partition)
        if (result !== undefined && one.seeks === seeks)
          needsBackoff = this.#acceptAlone(one, result, offset) || needsBackoff
      }
      const durationMs = scheduler.monotonicMs() - startedMs
      this.hooks.fetched?.(nodeId, { partitionsWithRecords: this.#served - servedBefore, durationMs })
      if (needsBackoff) await this.#client.pause(this.#client.config.retryBackoffMs)
    } catch (error) {
      if (!longPoll.isInterrupted) await this.#recover(wanted, error)
    } finally {
      longPoll.end()
      this.#inFlight.delete(nodeId)
      const fetchedMs = scheduler.monotonicMs()
      for (const one of wanted) {
        one.isFetching = false
        one.fetchedMs = fetchedMs
      }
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
    maxWaitMs: number,
  ): object {
    const { fetchMinBytes, fetchMaxBytes, isolationLevel, clientRack, maxPartitionFetchBytes } = this.#config
    const topics = Array.from(
      Map.groupBy(asked, ({ one }) => one.partition.topic),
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
      maxWaitMs,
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
    one.lastError = null
    if (errorCode === ErrorCode.NONE) {
      if (preferredReadReplica >= 0) {
        one.replica = {
          nodeId: preferredReadReplica,
          untilMs: this.#client.scheduler.monotonicMs() + this.#config.metadataMaxAgeMs,
        }
      }
      if (response.highWatermark >= 0) one.highWatermark = response.highWatermark
      if (response.lastStableOffset >= 0) one.lastStableOffset = response.lastStableOffset
      one.add(new RecordQueue(one.partition, response, fetchOffset))
      if (one.fetchOffset > fetchOffset) one.servedRank = ++this.#served
      return false
    }
    const wasAtFollower = one.replica !== null
    one.replica = null
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      if (wasAtFollower) return false
      this.#reset(one, one.position)
      return false
    }
    if (!errorRow(errorCode).retriable) throw new BrokerError(errorCode)
    one.lastError = new BrokerError(errorCode)
    this.#client.invalidateMetadata(one.partition)
    return true
  }

  async #recover(wanted: readonly AssignedPartition[], error: unknown): Promise<void> {
    for (const one of wanted) one.replica = null
    if (!isRetriable(error)) {
      this.#failure ??= error as Error
      return
    }
    for (const one of wanted) one.lastError = error as Error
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
      if (isRetriable(error)) await this.#client.pause(this.#client.config.retryBackoffMs).catch(() => {})
      else this.#failure ??= error as Error
    } finally {
      this.#isLocating = false
      this.#arrived()
    }
  }
}

/** By partition, and by topic ID or topic name: a response has only one of the two. */
function resultsByTopic({ responses }: FetchResponse): Map<string, Map<number, FetchResponsePartitionData>> {
  return new Map(
    responses.map(({ topic, topicId, partitions }) => [
      topic === '' ? topicId : topic,
      new Map(partitions.map((one) => [one.partitionIndex, one])),
    ]),
  )
}
