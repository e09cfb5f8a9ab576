import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { ClientProperties, Producer, ProducerRecord } from '@kavka/client'
import { BrokerError, commitOffsets } from '@kavka/client'
import { RedriveError } from './redrive-error.ts'

export interface SenderDeps {
  /** The user's producer settings. */
  readonly properties: ClientProperties
  readonly openProducer: (properties: ClientProperties) => Producer
  readonly warn: (text: string) => void
}

export interface SentUpTo extends TopicPartition {
  readonly offset: number
  readonly metadata: string
}

/** Errors that mean a newer producer with the same transactional ID has fenced this one. */
const FENCED: readonly number[] = [ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_PRODUCER_EPOCH]

/** Errors that fail a whole batch although only one record causes them. */
const RECORD_ERRORS: readonly number[] = [
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.CORRUPT_MESSAGE,
]

/** The destination topic does not accept at least one of the records. */
export class RecordRejectedError extends Error {
  constructor(cause: Error) {
    const isTooLarge = codeOf(cause) === ErrorCode.MESSAGE_TOO_LARGE
    const advice = "raise that setting, or use the original producer's codec, such as -X compression.type=zstd"
    super(
      isTooLarge
        ? `it exceeds max.message.bytes of the destination topic (MESSAGE_TOO_LARGE); ${advice}`
        : cause.message,
      { cause },
    )
  }
}

/**
 * Only the topic limits the size of a record. That limit applies after compression, so a record may fit only when it is
 * compressed. Every client can decompress gzip.
 */
const ANY_RECORD_SIZE = {
  'max.request.size': String(2 ** 31 - 1),
  'compression.type': 'gzip',
  'kavka.compression.only.if.smaller': 'true',
}

/**
 * Sends records and commits the group's offsets in one transaction, so that a crash cannot complete one step without
 * the other. The transactional ID is the group ID. A second redrive therefore fences the first redrive and resumes
 * after the last committed transaction.
 */
export class BatchSender {
  readonly #group: string
  readonly #producer: Producer
  readonly isTransactional: boolean

  private constructor(group: string, producer: Producer, isTransactional: boolean) {
    this.#group = group
    this.#producer = producer
    this.isTransactional = isTransactional
  }

  /** Calls `warn` if the user is not authorized to use transactions. */
  static async open(group: string, { properties: given, openProducer, warn }: SenderDeps): Promise<BatchSender> {
    const properties = { ...ANY_RECORD_SIZE, ...given }
    // Transactions need these settings, so they override the user's.
    const producer = openProducer({
      ...properties,
      acks: 'all',
      'enable.idempotence': 'true',
      'transactional.id': group,
    })
    try {
      await producer.initTransactions()
      return new BatchSender(group, producer, true)
    } catch (error) {
      producer.abort()
      if (codeOf(error) !== ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED) throw error
    }
    warn(
      `Not authorized to use transactional ID ${group}. Records may be duplicated if this command is interrupted or run concurrently.`,
    )
    return new BatchSender(group, openProducer(properties), false)
  }

  /**
   * On success, both records and offsets are stored. On failure neither is, unless the outcome of the commit is
   * unknown.
   */
  async send(records: readonly ProducerRecord[], upTo: readonly SentUpTo[]): Promise<void> {
    if (!this.isTransactional) {
      await this.#deliver(records)
      return commitOffsets(this.#producer.client, this.#group, upTo)
    }
    this.#producer.beginTransaction()
    try {
      await this.#deliver(records)
      await this.#producer.sendOffsetsToTransaction(upTo, {
        groupId: this.#group,
        generation: -1,
        memberId: '',
        groupInstanceId: null,
      })
      await this.#producer.commitTransaction()
    } catch (error) {
      const later = await this.#producer.abortTransaction().then(
        () => null,
        (reason: unknown) => reason,
      )
      const isFenced = [error, later].some((reason) => FENCED.includes(codeOf(reason) ?? ErrorCode.NONE))
      throw isFenced
        ? new RedriveError(
            `fenced by another redrive of the same topic, which continues from here (group ${this.#group})`,
          )
        : error
    }
  }

  close(): void {
    this.#producer.abort()
  }

  async #deliver(records: readonly ProducerRecord[]): Promise<void> {
    const failures: Error[] = []
    for (const record of records) {
      if (!this.#producer.hasRoomFor(record)) await this.#producer.roomFor(record)
      this.#producer.deliver(record, (error) => {
        if (error !== null) failures.push(error)
      })
    }
    await this.#producer.flush()
    const rejection = failures.find((error) => RECORD_ERRORS.includes(codeOf(error) ?? ErrorCode.NONE))
    if (rejection !== undefined) throw new RecordRejectedError(rejection)
    if (failures.length > 0) throw failures[0]!
  }
}

function codeOf(error: unknown): number | null {
  if (error instanceof BrokerError) return error.code
  return error instanceof Error && error.cause !== undefined ? codeOf(error.cause) : null
}
