/** Writes dead-letter records to the leader of the DLQ topic, and retries until they are stored. */
import { exponentialBackoffMs, sleep } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import { mayCopyDeadLetters } from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { buildBatch, ErrorCode, errorName, errorRow, offset } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { BrokerChannel } from '../../../runtime/broker-channel.ts'
import type { UndeliverableRange } from '../core/share-partition-core.ts'
import type { SharePartitionKey } from '../../state/share-state-store.ts'
import { BlockedDeadLetters } from './blocked-dead-letters.ts'
import { deadLetterRecord, recordsAt, sizeBytesOf } from './dead-letter-records.ts'
import type { DeadLetter, DeadLetterOrigin } from './dead-letter-records.ts'
import { copiesRecords, deadLetterTopicName, deadLetterTopicOf, isCompacted } from './dead-letter-topic.ts'
import type { DeadLetterDefaults } from './dead-letter-topic.ts'
import type { DeadLetters } from './dead-letters.ts'

export interface DeadLetterWriterDependencies {
  readonly nodeId: NodeId
  readonly brokers: BrokerChannel
  readonly replicas: Pick<ReplicaManager, 'append' | 'partition'>
  readonly scheduler: Scheduler
  /** Clock for the timestamps of dead-letter records. Default: `scheduler`. */
  readonly calendar?: Scheduler
  readonly logger: Logger
  readonly image: () => MetadataImage
  readonly defaults: () => DeadLetterDefaults
  /** Creates the topic with `errors.deadletterqueue.group.enable=true`. */
  readonly createTopic: (name: string) => Promise<void>
}

interface CopyJob {
  readonly origin: DeadLetterOrigin
  readonly isWanted: () => boolean
}

/** The size limit of one read and of a multi-record batch: half of the default `max.message.bytes`. */
const BATCH_BYTES_MAX = 512 * 1024
const READ_OFFSETS_MAX = 1_000
const TIMEOUT_MS = 10_000
const RETRY_MS_MIN = 50
const RETRY_MS_MAX = 1_000
/** The space reserved for the fields of the Produce request that surround the batch. */
const REQUEST_OVERHEAD_BYTES = 1_024
const NOT_AUTHORIZED = errorName(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
const DENIAL_WARNING_INTERVAL_MS = 60_000
const TOO_LARGE: ReadonlySet<number> = new Set([ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE])
/** Errors that a single record of a batch can cause. */
const RECORD_ERRORS: ReadonlySet<number> = new Set([...TOO_LARGE, ErrorCode.INVALID_RECORD, ErrorCode.CORRUPT_MESSAGE])

export class DeadLetterWriter implements DeadLetters {
  readonly #deps: DeadLetterWriterDependencies
  #isStopped = false
  /** The time of the last warning about denied copies, by group. */
  readonly #deniedAtMs = new Map<string, number>()
  readonly blocked: BlockedDeadLetters
  /** Dead-letter records stored since the start. */
  written = 0
  /** Failed attempts to write a batch. */
  failures = 0

  constructor(deps: DeadLetterWriterDependencies) {
    this.#deps = deps
    this.blocked = new BlockedDeadLetters(deps.logger, deps.scheduler)
  }

  stop(): void {
    this.#isStopped = true
  }

  areWanted(groupId: string): boolean {
    return deadLetterTopicName(groupId, this.#deps.image()) !== ''
  }

  blockageOf({ groupId, topicId, partition }: SharePartitionKey): string | undefined {
    const found = this.blocked
      .all()
      .find(({ origin }) => origin.groupId === groupId && origin.topicId === topicId && origin.partition === partition)
    return found && `DLQ topic ${found.deadLetterTopic}: ${found.reason}`
  }

  async copy(key: SharePartitionKey, ranges: readonly UndeliverableRange[], isWanted: () => boolean): Promise<boolean> {
    const { groupId, topicId, partition } = key
    const topic = this.#deps.image().topics.byId.get(topicId)?.name
    if (topic === undefined) return false
    const origin = { groupId, topic, topicId, partition }
    const job = { origin, isWanted: () => !this.#isStopped && isWanted() && !this.#isDeleted(origin) }
    const references = referencesTo(ranges)
    try {
      for (let done = 0; done < references.length;) {
        if (!job.isWanted()) return false
        const dlqRecords = await this.#withSources(references.slice(done, done + READ_OFFSETS_MAX), origin)
        if (!(await this.#write(dlqRecords, job))) return false
        done += dlqRecords.length
      }
      return true
    } finally {
      this.blocked.remove(origin)
    }
  }

  /** The replica may already belong to a new topic with the same name before the metadata shows that topic. */
  #isDeleted(origin: DeadLetterOrigin): boolean {
    const { image, replicas } = this.#deps
    const { topicId } = origin
    return !image().topics.byId.has(topicId) || (replicas.partition(origin)?.topicId ?? topicId) !== topicId
  }

  /**
   * Reads the source records for the first references in the list. It handles as many references as one read covers,
   * and at least one. If a source record has been deleted, its dead-letter record stays a reference.
   */
  async #withSources(references: readonly DeadLetter[], origin: DeadLetterOrigin): Promise<readonly DeadLetter[]> {
    const { replicas, image } = this.#deps
    const copies = copiesRecords(origin.groupId, image())
    const source = replicas.partition(origin)
    const first = references[0]!.offset
    const deleted = references.filter((one) => one.offset < (source?.records.startOffset ?? 0))
    const read =
      deleted.length > 0
        ? null
        : await source?.records.readOrWait({
            startOffset: offset(first),
            endOffsetMax: offset(Math.min(references.at(-1)!.offset + 1, source.log.logEndOffset)),
            bytesMax: BATCH_BYTES_MAX,
            minimum: 'at-least-one-batch',
          })
    const omitted = copies ? 'the source record was deleted or cannot be read' : null
    if (read?.kind !== 'read')
      return (deleted.length > 0 ? deleted : [references[0]!]).map((one) => ({ ...one, omitted }))
    const covered = references.filter((one) => one.offset < Math.max(first + 1, read.nextOffset))
    // The copies are views into the memory of the read, so that memory is not returned to the pool.
    const records = recordsAt(read.records, new Set(covered.map((one) => one.offset)))
    return covered.map((one) => {
      const record = records.get(one.offset)
      return record === undefined
        ? { ...one, omitted }
        : { ...one, timestamp: record.timestamp, copy: copies ? record : null }
    })
  }

  /**
   * Isolates a record that the topic rejects. For that record, it falls back first to a compressed copy and then to a
   * reference.
   */
  async #write(dlqRecords: readonly DeadLetter[], job: CopyJob): Promise<boolean> {
    const sizeBytes = dlqRecords.reduce((sum, dlqRecord) => sum + sizeBytesOf(dlqRecord), 0)
    const isOversized = dlqRecords.length > 1 && sizeBytes > BATCH_BYTES_MAX
    let errorCode = isOversized ? ErrorCode.MESSAGE_TOO_LARGE : await this.#store(dlqRecords, 'none', job)
    if (errorCode !== null && errorCode !== ErrorCode.NONE && dlqRecords.length > 1) {
      const half = dlqRecords.length >> 1
      return (await this.#write(dlqRecords.slice(0, half), job)) && this.#write(dlqRecords.slice(half), job)
    }
    // Every client can decompress gzip.
    if (errorCode !== null && TOO_LARGE.has(errorCode)) errorCode = await this.#store(dlqRecords, 'gzip', job)
    if (errorCode === null || errorCode === ErrorCode.NONE) return errorCode !== null
    const dlqRecord = dlqRecords[0]!
    this.#deps.logger.warn(
      { ...job.origin, offset: dlqRecord.offset, error: errorName(errorCode) },
      'The DLQ topic rejected the copy of a record; writing a reference to the source record instead',
    )
    return this.#write([{ ...dlqRecord, copy: null, omitted: errorName(errorCode) }], job)
  }

  /**
   * Retries until the write succeeds (NONE) or fails with a record error that has a fallback. Returns null if the job
   * is canceled.
   */
  async #store(dlqRecords: readonly DeadLetter[], compression: 'none' | 'gzip', job: CopyJob): Promise<number | null> {
    const { scheduler, calendar = scheduler, image, defaults, createTopic } = this.#deps
    const { origin } = job
    const hasFallback = dlqRecords.length > 1 || dlqRecords[0]!.copy !== null
    for (let attempt = 0; job.isWanted(); attempt++) {
      const backoffMs = exponentialBackoffMs(attempt, RETRY_MS_MIN, RETRY_MS_MAX)
      const deadLetterTopic = deadLetterTopicName(origin.groupId, image())
      // A record that was read from the DLQ topic is already stored there.
      if (deadLetterTopic === '' || deadLetterTopic === origin.topic) return ErrorCode.NONE
      const target = deadLetterTopicOf(origin.groupId, image(), defaults())
      if (target.kind === 'refused') this.#failed(origin, deadLetterTopic, target.reason, 'error')
      else if (target.kind === 'missing') {
        if (attempt > 0) this.#failed(origin, deadLetterTopic, 'the topic is not created yet', 'warn')
        await createTopic(target.name)
      } else {
        const compacts = isCompacted(deadLetterTopic, image(), defaults())
        const records = this.#authorized(dlqRecords, origin, deadLetterTopic).map((dlqRecord) =>
          deadLetterRecord(dlqRecord, origin, compacts, calendar.wallMs()),
        )
        const errorCode = await this.#send(target.topic, buildBatch(records, { compression }), origin)
        if (errorCode === ErrorCode.NONE) {
          this.written += dlqRecords.length
          this.blocked.remove(origin)
          return errorCode
        }
        if (hasFallback && RECORD_ERRORS.has(errorCode)) {
          this.failures++
          return errorCode
        }
        this.#failed(origin, deadLetterTopic, errorName(errorCode), errorRow(errorCode)?.retriable ? 'warn' : 'error')
      }
      await sleep(scheduler, backoffMs)
    }
    return null
  }

  /** Replaces denied copies with references. The DLQ topic and the ACLs can change between two attempts. */
  #authorized(
    dlqRecords: readonly DeadLetter[],
    origin: DeadLetterOrigin,
    deadLetterTopic: string,
  ): readonly DeadLetter[] {
    const { image, defaults, scheduler, logger } = this.#deps
    const { groupId, topic: sourceTopic } = origin
    if (dlqRecords.every(({ copy }) => copy === null)) return dlqRecords
    if (mayCopyDeadLetters(image(), defaults(), { groupId, sourceTopic, deadLetterTopic })) return dlqRecords
    const nowMs = scheduler.monotonicMs()
    for (const [id, atMs] of this.#deniedAtMs)
      if (nowMs - atMs >= DENIAL_WARNING_INTERVAL_MS) this.#deniedAtMs.delete(id)
    if (!this.#deniedAtMs.has(groupId)) {
      this.#deniedAtMs.set(groupId, nowMs)
      logger.warn(
        { ...origin, deadLetterTopic },
        `Writing references instead of copies to DLQ topic ${deadLetterTopic}, because its readers may lack Read on topic ${sourceTopic}. To allow copies, set errors.deadletterqueue.copy.record.enable=true on group ${groupId} as a principal with Read on ${sourceTopic}`,
      )
    }
    return dlqRecords.map((one) => (one.copy === null ? one : { ...one, copy: null, omitted: NOT_AUTHORIZED }))
  }

  #failed(origin: DeadLetterOrigin, deadLetterTopic: string, reason: string, level: 'warn' | 'error'): void {
    this.failures++
    this.blocked.add({ origin, deadLetterTopic, reason }, level)
  }

  async #send({ name, id, partitions }: TopicImage, records: Buffer, { partition }: DeadLetterOrigin): Promise<number> {
    const { nodeId, brokers, replicas, defaults } = this.#deps
    const index = partition % partitions.length
    const leader = partitions[index]!.leader
    if (leader === null) return ErrorCode.LEADER_NOT_AVAILABLE
    if (leader === nodeId) {
      const entries = [{ topicPartition: { topic: name, partition: index }, topicId: id, records }]
      const [result] = await replicas.append({ acks: -1, timeoutMs: TIMEOUT_MS, origin: 'client', entries })
      return result!.errorCode
    }
    // The leader would close the connection instead of returning an error.
    if (records.length + REQUEST_OVERHEAD_BYTES > defaults().socketRequestMaxBytes) return ErrorCode.MESSAGE_TOO_LARGE
    const topicData = [{ name, topicId: id, partitionData: [{ index, records }] }]
    const answer = await brokers.request(leader, 'Produce', {
      transactionalId: null,
      acks: -1,
      timeoutMs: TIMEOUT_MS,
      topicData,
    })
    return answer?.responses[0]?.partitionResponses[0]?.errorCode ?? ErrorCode.REQUEST_TIMED_OUT
  }
}

/** One per offset, in offset order. */
function referencesTo(ranges: readonly UndeliverableRange[]): readonly DeadLetter[] {
  return ranges
    .flatMap(({ firstOffset, lastOffset, deliveryCount, reason }) => {
      return Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => {
        return { offset: firstOffset + index, deliveryCount, reason, copy: null, omitted: null }
      })
    })
    .sort((one, other) => one.offset - other.offset)
}
