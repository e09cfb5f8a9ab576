/**
 * The share sessions that hold the jobs of one HTTP request. Unlike a share consumer, it never fetches ahead: a record
 * that no worker has asked for would stay locked and use up a delivery attempt.
 */
import { randomUUID } from 'node:crypto'
import {
  AcknowledgeType,
  AcquiredRecords,
  BrokerError,
  isRetriable,
  ShareSession,
  throwUnlessNone,
} from '@kavka/client'
import type { DecodeLimit, KafkaClient, SharePartition, ShareRecord } from '@kavka/client'
import { ErrorCode, errorRow } from '@kavka/protocol'
import { Mutex } from 'async-mutex'

export interface Job {
  readonly delivery: number
  readonly record: ShareRecord
}

/** The jobs of one partition. They stay compressed until `JobSession.decode`. */
export interface AcquiredJobs {
  readonly brokerId: number
  readonly partition: SharePartition
  readonly records: AcquiredRecords
  readonly expiresMs: number
}

export interface Acknowledgement {
  readonly delivery: number
  readonly type: AcknowledgeType
}

interface Acquisition {
  readonly recordsMax: number
  readonly waitMs: number
  readonly isAssigned: (topicId: string, partition: number) => boolean
}

interface Lock {
  readonly brokerId: number
  readonly partition: SharePartition
  readonly offset: number
  expiresMs: number
}

export const LOCK_LOST = 'The lock of the job has ended: it expired, the job was already acknowledged, or a node failed'
/** Longer than the broker's wait for a dead-letter queue (10 s), so that the broker's error reaches the worker. */
const ACKNOWLEDGE_TIMEOUT_MS = 13_000
const FETCH_BYTES = 1024 * 1024
const RECORD_LIMIT_MODE = 1

export class JobSession {
  readonly id = randomUUID()
  readonly kafka: KafkaClient
  readonly #groupId: string
  readonly #sessions = new Map<number, ShareSession>()
  /** By delivery. */
  readonly #locks = new Map<number, Lock>()
  readonly #mutex = new Mutex()
  #deliveries = 0
  lockTimeoutMs = 0

  constructor(groupId: string, kafka: KafkaClient) {
    this.#groupId = groupId
    this.kafka = kafka
  }

  /** Whether the session holds jobs or has a request in flight. */
  get isBusy(): boolean {
    for (const [delivery, { expiresMs }] of this.#locks) if (expiresMs <= this.#nowMs) this.#locks.delete(delivery)
    return this.#locks.size > 0 || this.#mutex.isLocked()
  }

  /** Acquires jobs from the partitions of one leader. `isComplete` is false if a partition must be retried. */
  acquire(
    brokerId: number,
    partitions: readonly SharePartition[],
    { recordsMax, waitMs, isAssigned }: Acquisition,
  ): Promise<{ readonly jobs: readonly AcquiredJobs[]; readonly isComplete: boolean }> {
    return this.#mutex.runExclusive(async () => {
      const session = this.#sessions.getOrInsertComputed(brokerId, () => new ShareSession())
      try {
        const connection = await this.kafka.connectTo(brokerId)
        const response = await connection.request('ShareFetch', {
          groupId: this.#groupId,
          memberId: this.id,
          maxWaitMs: waitMs,
          minBytes: 1,
          maxBytes: FETCH_BYTES,
          maxRecords: recordsMax,
          batchSize: recordsMax,
          shareAcquireMode: RECORD_LIMIT_MODE,
          ...session.next(partitions),
        })
        throwUnlessNone(response.errorCode, response.errorMessage)
        session.advance()
        this.lockTimeoutMs = response.acquisitionLockTimeoutMs
        const jobs: AcquiredJobs[] = []
        let isComplete = true
        for (const { topicId, partitions: results } of response.responses) {
          for (const result of results) {
            const partition = partitions.find(
              (one) => one.topicId === topicId && one.partition === result.partitionIndex,
            )
            // A broker returns UNKNOWN_SERVER_ERROR for a partition that the group has not initialized yet.
            const mayBeNew =
              result.errorCode === ErrorCode.UNKNOWN_SERVER_ERROR && !isAssigned(topicId, result.partitionIndex)
            if (!mayBeNew && !errorRow(result.errorCode).retriable)
              throwUnlessNone(result.errorCode, result.errorMessage)
            isComplete &&= result.errorCode === ErrorCode.NONE
            if (partition === undefined || result.errorCode !== ErrorCode.NONE) continue
            const records = new AcquiredRecords(partition, result)
            if (records.count > 0)
              jobs.push({ brokerId, partition, records, expiresMs: this.#nowMs + this.lockTimeoutMs })
          }
        }
        return { jobs, isComplete }
      } catch (error) {
        this.#lose(brokerId)
        if (!isRetriable(error)) throw error
        return { jobs: [], isComplete: false }
      }
    })
  }

  /** Returns the next jobs, which can be acknowledged from then on. */
  async decode(
    { brokerId, partition, records: acquired, expiresMs }: AcquiredJobs,
    limit: DecodeLimit,
  ): Promise<readonly Job[]> {
    const { records, gaps } = acquired.take(limit)
    const jobs = records.map((record) => {
      const delivery = ++this.#deliveries
      this.#locks.set(delivery, { brokerId, partition, offset: record.offset, expiresMs })
      return { delivery, record }
    })
    if (gaps.length === 0) return jobs
    await this.#mutex.runExclusive(async () => {
      const session = this.#sessions.get(brokerId)
      if (session === undefined) return
      for (const offset of gaps) session.acknowledge(partition, offset, AcknowledgeType.GAP)
      await this.#sendAcknowledgements(brokerId, session).catch(() => this.#lose(brokerId))
    })
    return jobs
  }

  /** Resolves with null for each acknowledgement that the broker has stored, and otherwise with the reason. */
  acknowledge(acknowledgements: readonly Acknowledgement[]): Promise<readonly (string | null)[]> {
    return this.#mutex.runExclusive(async () => {
      const errors = new Map<number, string | null>()
      const held = acknowledgements.flatMap((one) => {
        const lock = this.#locks.get(one.delivery)
        return lock === undefined || lock.expiresMs <= this.#nowMs || !this.#sessions.has(lock.brokerId)
          ? []
          : [{ ...one, lock }]
      })
      for (const [brokerId, ofBroker] of Map.groupBy(held, ({ lock }) => lock.brokerId)) {
        const session = this.#sessions.get(brokerId)!
        for (const { lock, type } of ofBroker) session.acknowledge(lock.partition, lock.offset, type)
        const errorOf = await this.#sendAcknowledgements(brokerId, session).catch((error: Error) => {
          this.#lose(brokerId)
          return () => error.message
        })
        for (const { delivery, lock, type } of ofBroker) {
          const error = errorOf(lock.partition)
          errors.set(delivery, error)
          if (error === null && type === AcknowledgeType.RENEW) lock.expiresMs = this.#nowMs + this.lockTimeoutMs
          else this.#locks.delete(delivery)
        }
      }
      return acknowledgements.map(({ delivery }) => (errors.has(delivery) ? errors.get(delivery)! : LOCK_LOST))
    })
  }

  /** The brokers release the session's jobs when its connections close. */
  close(): void {
    this.kafka.close()
  }

  get #nowMs(): number {
    return this.kafka.scheduler.monotonicMs()
  }

  /** Resolves with a function that returns the error of a partition. */
  async #sendAcknowledgements(
    brokerId: number,
    session: ShareSession,
  ): Promise<(partition: SharePartition) => string | null> {
    const connection = await this.kafka.connectTo(brokerId)
    const request = { groupId: this.#groupId, memberId: this.id, ...session.acknowledgments() }
    const { errorCode, errorMessage, responses } = await connection.request('ShareAcknowledge', request, {
      timeoutMs: ACKNOWLEDGE_TIMEOUT_MS,
    })
    throwUnlessNone(errorCode, errorMessage)
    session.advance()
    return ({ topicId, partition }) => {
      const ofTopic = responses.find((topic) => topic.topicId === topicId)
      const result = ofTopic?.partitions.find(({ partitionIndex }) => partitionIndex === partition)
      if (result === undefined) return LOCK_LOST
      return result.errorCode === ErrorCode.NONE ? null : new BrokerError(result.errorCode, result.errorMessage).message
    }
  }

  #lose(brokerId: number): void {
    this.#sessions.delete(brokerId)
    for (const [delivery, lock] of this.#locks) if (lock.brokerId === brokerId) this.#locks.delete(delivery)
  }
}
