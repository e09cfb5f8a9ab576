/** Fetches records from the leaders of a member's partitions and sends acknowledgments to them. */
import { assert } from '@kavka/kernel'
import { ErrorCode, errorName, errorRow } from '@kavka/protocol'
import type { ShareFetchResponse, TopicPartition, Uuid } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { BrokerConnection } from '../connection/broker-connection.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { metadataProblemOf } from '../consumer/obstacles.ts'
import type { Obstacle } from '../consumer/obstacles.ts'
import { DECODED_BYTES_MAX } from '../consumer/record-queue.ts'
import { BrokerError, throwUnlessNone } from '../errors.ts'
import { AcknowledgeType } from './acknowledge-type.ts'
import { AcquiredRecords } from './acquired-records.ts'
import type { ShareRecord } from './acquired-records.ts'
import type { ShareConsumerConfig } from './share-consumer-keys.ts'
import type { ShareMembership } from './share-membership.ts'
import { ShareSession } from './share-session.ts'
import type { SharePartition } from './share-session.ts'

/**
 * Receives the outcome of acknowledgments. If `error` is null they are stored; otherwise the records may be
 * redelivered.
 */
export type AcknowledgmentListener = (
  partition: TopicPartition,
  offsets: readonly number[],
  error: Error | null,
) => void

interface FetcherEvents {
  readonly changed: () => void
  readonly failed: (error: Error) => void
  /** Called if acknowledged records may be redelivered. */
  readonly warn: (message: string) => void
  readonly acknowledged: AcknowledgmentListener
}

interface Origin {
  readonly session: ShareSession
  readonly partition: SharePartition
}

const TIMEOUT_MARGIN_MS = 5_000
/** Limits how long `close` waits for an unreachable broker. The broker releases the records on its own. */
const CLOSING_MS = 5_000

export class ShareFetcher {
  readonly #client: KafkaClient
  readonly #config: ShareConsumerConfig & { readonly topics: readonly string[] }
  readonly #membership: ShareMembership
  readonly #events: FetcherEvents
  /** Keyed by node ID. */
  readonly #sessions = new Map<number, ShareSession>()
  readonly #origins = new WeakMap<ShareRecord, Origin>()
  readonly #acquired: { readonly origin: Origin; readonly acquired: AcquiredRecords }[] = []
  /** Records whose lock was renewed, and which the next poll returns again. */
  #renewed: ShareRecord[] = []
  /** Records whose lock renewal is not yet confirmed. */
  readonly #renewing = new Map<string, ShareRecord>()
  /** The acquisition lock timeout, or null before the first fetch response. */
  lockTimeoutMs: number | null = null
  /** The error of the last request to each broker. */
  readonly #lastErrors = new Map<number, Error>()
  #isLocating = false
  #isStopped = false

  constructor(
    client: KafkaClient,
    config: ShareConsumerConfig & { readonly topics: readonly string[] },
    membership: ShareMembership,
    events: FetcherEvents,
  ) {
    this.#client = client
    this.#config = config
    this.#membership = membership
    this.#events = events
  }

  /** Whether any request is in flight. */
  get hasInFlight(): boolean {
    return [...this.#sessions.values()].some((session) => session.isInFlight)
  }

  get obstacles(): Obstacle[] {
    const { cluster } = this.#client
    return (this.#assigned() ?? []).flatMap((one) => {
      const problem = metadataProblemOf(one, cluster)
      if (problem !== null) return { subject: `${one.topic}-${one.partition}`, reason: problem }
      const { leaderId } = cluster.partition(one)!
      const error = this.#lastErrors.get(leaderId)
      return error === undefined ? [] : { subject: `broker ${leaderId}`, reason: error.message }
    })
  }

  /** Stops fetching. Records that still arrive are not returned and will be released. */
  stop(): void {
    this.#isStopped = true
  }

  take(): readonly ShareRecord[] {
    if (this.#isStopped) return []
    const taken = this.#renewed
    this.#renewed = []
    const limit = { bytesLeft: DECODED_BYTES_MAX }
    while (this.#acquired.length > 0 && limit.bytesLeft > 0) {
      const { origin, acquired } = this.#acquired[0]!
      try {
        const { records, gaps } = acquired.take(limit)
        for (const offset of gaps) origin.session.acknowledge(origin.partition, offset, AcknowledgeType.GAP)
        for (const record of records) {
          this.#origins.set(record, origin)
          taken.push(record)
        }
        if (acquired.count === 0) this.#acquired.shift()
      } catch (error) {
        this.#acquired.shift()
        this.#events.failed(error as Error)
      }
    }
    return taken
  }

  acknowledge(records: readonly ShareRecord[], type: AcknowledgeType, { returnsRenewed = true } = {}): void {
    const lost = new Map<SharePartition, { readonly offsets: number[]; readonly error: Error }>()
    for (const record of records) {
      const origin = this.#origins.get(record)
      assert(origin !== undefined, 'only records that this consumer returned can be acknowledged')
      const { session, partition } = origin
      if (session.lostBy === null) {
        session.acknowledge(partition, record.offset, type)
        if (type === AcknowledgeType.RENEW && returnsRenewed)
          this.#renewing.set(keyOf(partition, record.offset), record)
        else this.#takeRenewed(partition, [record.offset])
      } else {
        const ofPartition = lost.get(partition)
        if (ofPartition === undefined) lost.set(partition, { offsets: [record.offset], error: session.lostBy })
        else ofPartition.offsets.push(record.offset)
      }
    }
    for (const [partition, { offsets, error }] of lost) {
      this.#warnOfRedelivery(partition.topic, partition.partition, 'the connection to their broker was lost')
      this.#events.acknowledged(nameOf(partition), offsets, error)
    }
  }

  /** Sends pending acknowledgments and waits until each broker has responded or failed. */
  async commit(): Promise<void> {
    await Promise.all(
      Array.from(this.#sessions, async ([nodeId, session]) => {
        while (session.isBusy) await session.work
        if (session.hasAcknowledged)
          await this.#startRequest(nodeId, session, (connection) =>
            this.#sendAcknowledgments(connection, session, session.acknowledgments()),
          )
      }),
    )
  }

  /**
   * Sends a request to each broker that leads an assigned partition or has pending acknowledgments. A broker that
   * already has a request in flight is skipped. If `recordsMax` is 0, only acknowledgments are sent.
   */
  fetchMore(recordsMax = this.#config.maxPollRecords): void {
    if (this.#isStopped) return
    const partitions = this.#assigned()
    const byLeader = Map.groupBy(partitions ?? [], (one) => this.#client.cluster.trustedLeader(one) ?? -1)
    if (partitions === null || byLeader.delete(-1)) void this.#locate()
    for (const nodeId of new Set([...byLeader.keys(), ...this.#sessions.keys()])) {
      const session = this.#sessions.get(nodeId) ?? new ShareSession()
      const wanted = byLeader.get(nodeId) ?? []
      if (session.isBusy || (wanted.length === 0 && session.isEmpty)) continue
      if (recordsMax === 0 && !session.hasAcknowledged) continue
      this.#sessions.set(nodeId, session)
      void this.#startRequest(nodeId, session, (connection) => {
        return session.isRenewing || recordsMax === 0
          ? this.#sendAcknowledgments(connection, session, session.acknowledgments())
          : this.#fetch(nodeId, connection, session, wanted, recordsMax)
      })
    }
  }

  /**
   * Sends the last acknowledgments and closes the sessions, which releases all other records. Call it after `stop`,
   * when no request is in flight.
   */
  async close(): Promise<void> {
    const ends = await Promise.allSettled(
      Array.from(this.#sessions, async ([nodeId, session]) => {
        try {
          await this.#closeSession(nodeId, session)
        } catch (error) {
          this.#lose(session, error as Error)
          throw error
        }
      }),
    )
    for (const end of ends) if (end.status === 'rejected') throw end.reason
  }

  async #closeSession(nodeId: number, session: ShareSession): Promise<void> {
    const connection = await this.#client.connectTo(nodeId, {
      timeoutMs: Math.min(this.#client.config.requestTimeoutMs, CLOSING_MS),
    })
    await this.#sendAcknowledgments(connection, session, session.last())
  }

  async #sendAcknowledgments(
    connection: BrokerConnection,
    session: ShareSession,
    acknowledgments: ReturnType<ShareSession['last']>,
  ): Promise<void> {
    const { errorCode, errorMessage, responses } = await connection.request('ShareAcknowledge', {
      groupId: this.#config.groupId,
      memberId: this.#membership.memberId,
      ...acknowledgments,
    })
    throwUnlessNone(errorCode, errorMessage)
    session.advance()
    for (const { topicId, partitions } of responses) {
      for (const one of partitions) this.#checkAcknowledged(session, topicId, one.partitionIndex, one.errorCode)
    }
  }

  /** Returns the assigned partitions with their topic names, or null while a name is unknown. */
  #assigned(): readonly SharePartition[] | null {
    const assigned = this.#membership.assignment.map(({ topicId, partitions }) => ({
      topicId,
      partitions,
      topic: this.#topicNamed(topicId),
    }))
    if (assigned.some(({ topic }) => topic === undefined)) return null
    return assigned.flatMap(({ topicId, partitions, topic }) =>
      partitions.map((partition) => ({ topic: topic!, topicId, partition })),
    )
  }

  #topicNamed(topicId: Uuid): string | undefined {
    return this.#config.topics.find((name) => this.#client.cluster.topic(name)?.topicId === topicId)
  }

  /** A session has one request in flight at a time. Its acknowledgments are not resent if the connection is lost. */
  #startRequest(
    nodeId: number,
    session: ShareSession,
    request: (connection: BrokerConnection) => Promise<void>,
  ): Promise<void> {
    session.isBusy = true
    session.work = this.#runRequest(nodeId, session, request)
    return session.work
  }

  async #runRequest(
    nodeId: number,
    session: ShareSession,
    request: (connection: BrokerConnection) => Promise<void>,
  ): Promise<void> {
    try {
      const connection = await this.#client.connectTo(nodeId)
      if (this.#isStopped) return
      session.isInFlight = true
      await request(connection)
    } catch (error) {
      await this.#recover(nodeId, session, error as Error)
    } finally {
      session.isInFlight = false
      session.isBusy = false
      this.#events.changed()
    }
  }

  async #fetch(
    nodeId: number,
    connection: BrokerConnection,
    session: ShareSession,
    wanted: readonly SharePartition[],
    recordsMax: number,
  ): Promise<void> {
    const {
      groupId,
      fetchMaxWaitMs: maxWaitMs,
      fetchMinBytes: minBytes,
      fetchMaxBytes: maxBytes,
      shareAcquireMode,
    } = this.#config
    const response = await connection.request(
      'ShareFetch',
      {
        groupId,
        memberId: this.#membership.memberId,
        maxWaitMs,
        minBytes,
        maxBytes,
        maxRecords: recordsMax,
        batchSize: recordsMax,
        shareAcquireMode: shareAcquireMode === 'record_limit' ? 1 : 0,
        ...session.next(wanted),
      },
      { timeoutMs: Math.max(this.#client.config.requestTimeoutMs, maxWaitMs + TIMEOUT_MARGIN_MS), heldMs: maxWaitMs },
    )
    throwUnlessNone(response.errorCode, response.errorMessage)
    session.advance()
    this.lockTimeoutMs = response.acquisitionLockTimeoutMs
    const error = this.#accept(response, session, wanted)
    if (error === null) return void this.#lastErrors.delete(nodeId)
    this.#lastErrors.set(nodeId, error)
    await this.#client.pause(this.#client.config.retryBackoffMs)
  }

  /** Returns the first error of a partition, so that the caller backs off. */
  #accept({ responses }: ShareFetchResponse, session: ShareSession, wanted: readonly SharePartition[]): Error | null {
    const results = responses.flatMap(({ topicId, partitions }) =>
      partitions.map((response) => ({ topicId, response })),
    )
    for (const { topicId, response } of results) {
      this.#checkAcknowledged(session, topicId, response.partitionIndex, response.acknowledgeErrorCode)
      const partition = wanted.find((one) => one.topicId === topicId && one.partition === response.partitionIndex)
      if (response.errorCode !== ErrorCode.NONE || partition === undefined) continue
      const acquired = new AcquiredRecords(partition, response)
      if (acquired.count > 0) this.#acquired.push({ origin: { session, partition }, acquired })
    }
    const failures = results.map(({ response }) => response).filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    const final = failures.find(({ errorCode }) => !errorRow(errorCode).retriable)
    if (final !== undefined) this.#events.failed(new BrokerError(final.errorCode, final.errorMessage))
    if (failures.length > 0) this.#client.invalidateMetadata(wanted[0])
    return failures[0] === undefined ? null : new BrokerError(failures[0].errorCode, failures[0].errorMessage)
  }

  /** A session ends with its connection, and the broker releases the unacknowledged records. */
  async #recover(nodeId: number, session: ShareSession, error: Error): Promise<void> {
    this.#lose(session, error)
    this.#sessions.delete(nodeId)
    this.#lastErrors.set(nodeId, error)
    if (!isRetriable(error)) return this.#events.failed(error)
    this.#client.invalidateMetadata()
    await this.#client.pause(this.#client.config.retryBackoffMs).catch(() => {})
  }

  #lose(session: ShareSession, error: Error): void {
    for (const { partition, offsets } of session.lose(error)) {
      this.#takeRenewed(partition, offsets)
      this.#events.acknowledged(nameOf(partition), offsets, error)
    }
  }

  #checkAcknowledged(session: ShareSession, topicId: Uuid, partition: number, code: number): void {
    const topic = this.#topicNamed(topicId) ?? topicId
    if (code !== ErrorCode.NONE) this.#warnOfRedelivery(topic, partition, errorName(code))
    const offsets = session.completed({ topicId, partition })
    const renewed = this.#takeRenewed({ topicId, partition }, offsets)
    if (code === ErrorCode.NONE) this.#renewed = this.#renewed.concat(renewed)
    if (offsets.length > 0)
      this.#events.acknowledged({ topic, partition }, offsets, code === ErrorCode.NONE ? null : new BrokerError(code))
  }

  /** Removes and returns the records among `offsets` that await a renewal. */
  #takeRenewed(
    partition: Pick<SharePartition, 'topicId' | 'partition'>,
    offsets: readonly number[],
  ): readonly ShareRecord[] {
    // Most consumers never renew.
    if (this.#renewing.size === 0) return []
    return offsets.flatMap((offset) => {
      const key = keyOf(partition, offset)
      const record = this.#renewing.get(key)
      this.#renewing.delete(key)
      return record ?? []
    })
  }

  #warnOfRedelivery(topic: string, partition: number, reason: string): void {
    this.#events.warn(`${topic}-${partition}: records that were acknowledged may be delivered again: ${reason}`)
  }

  /** Refreshes metadata for unknown topics and leaders. */
  async #locate(): Promise<void> {
    if (this.#isLocating) return
    this.#isLocating = true
    try {
      await this.#client.refresh(this.#config.topics)
      const hasLeaders = this.#assigned()?.every((one) => this.#client.cluster.trustedLeader(one) !== null) ?? false
      if (!hasLeaders) await this.#client.pause(this.#client.config.retryBackoffMs)
    } catch (error) {
      if (!isRetriable(error)) this.#events.failed(error as Error)
    } finally {
      this.#isLocating = false
      this.#events.changed()
    }
  }
}

function nameOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition }
}

function keyOf({ topicId, partition }: Pick<SharePartition, 'topicId' | 'partition'>, offset: number): string {
  return `${topicId}-${partition}-${offset}`
}
