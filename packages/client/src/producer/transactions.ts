/**
 * The transaction state of one producer: its producer ID and epoch, and the partitions of the open transaction. With
 * `transaction.version` 2, leaders add partitions implicitly and every EndTxn bumps the epoch, so a late request cannot
 * join the next transaction (KIP-890). Otherwise the client adds partitions, using older API versions.
 */
import { KAVKA_VERSION } from '@kavka/kernel'
import { ErrorCode, errorCodesIn } from '@kavka/protocol'
import type { AddPartitionsToTxnResponse, TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { offsetsByTopic } from '../group/committed-offsets.ts'
import type { Committer, OffsetToCommit } from '../group/committed-offsets.ts'
import { ClientError } from '../errors.ts'
import type { ProducerIdentity } from './partition-queue.ts'

const FEATURE = 'transaction.version'
/** The feature level at which each transaction bumps the epoch. */
const EPOCH_BUMP_LEVEL = 2
/** The last API versions in which the client adds partitions itself. */
const OLDER = { addPartitions: 3, addOffsets: 3, commitOffsets: 4, end: 4, produce: 11 } as const
/** Later versions of TxnOffsetCommit need topic IDs. */
const COMMIT_BY_NAME_MAX = 5
/** The first ApiVersions version that reports features and requires the client software name. */
const FEATURES_FROM = 3

/** The consumer group and member whose offsets a transaction commits. */
export interface GroupMetadata extends Committer {
  readonly groupId: string
}

interface TransactionOptions {
  readonly transactionalId: string
  readonly timeoutMs: number
  /** Default: `default.api.timeout.ms`. */
  readonly commitTimeoutMs?: number | undefined
}

const keyOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export class Transactions {
  readonly transactionalId: string
  readonly #client: KafkaClient
  readonly #timeoutMs: number
  readonly #commitTimeoutMs: number | undefined
  #identity: ProducerIdentity | null = null
  #bumpsEpochs = false
  #isOpen = false
  /**
   * True if a record of the last transaction failed. Without a new epoch, brokers could treat later records as
   * duplicates.
   */
  #mustRenew = false
  /** A record or offset commit of the open transaction failed, so it must be aborted. */
  #failure: Error | null = null
  /** Whether the coordinator may have started the open transaction. */
  #hasBegun = false
  /** The partitions and groups in the open transaction, each with the request that adds it. */
  readonly #joined = new Map<string, Promise<void>>()

  constructor(client: KafkaClient, options: TransactionOptions) {
    this.#client = client
    this.transactionalId = options.transactionalId
    this.#timeoutMs = options.timeoutMs
    this.#commitTimeoutMs = options.commitTimeoutMs
  }

  get identity(): ProducerIdentity | null {
    return this.#identity
  }

  /** The highest Produce version to use, or undefined for no limit. */
  get produceVersionMax(): number | undefined {
    return this.#bumpsEpochs ? undefined : OLDER.produce
  }

  /** The error that prevents sending records, or null. */
  get sendError(): Error | null {
    if (this.#identity === null) return new ClientError('Call initTransactions before the first transaction')
    if (!this.#isOpen)
      return new ClientError('Records of a transactional producer need an open transaction: call beginTransaction')
    return this.#failure === null
      ? null
      : new ClientError(`The transaction can only be aborted: ${this.#failure.message}`, { cause: this.#failure })
  }

  /**
   * Fences any earlier producer with this transactional ID and aborts its open transaction. Calling it again bumps the
   * epoch.
   */
  async init(): Promise<void> {
    const { producerId, producerEpoch } = this.#identity ?? { producerId: -1, producerEpoch: -1 }
    const response = await this.#client.toCoordinator(this.#coordinated, 'InitProducerId', (version) => ({
      transactionalId: this.transactionalId,
      transactionTimeoutMs: this.#timeoutMs,
      ...(version >= 3 ? { producerId, producerEpoch } : {}),
    }))
    this.#bumpsEpochs = await this.#isFeatureOn()
    this.#identity = { producerId: response.producerId, producerEpoch: response.producerEpoch }
    this.#mustRenew = false
    this.#reset()
  }

  begin(): void {
    if (this.#identity === null) throw this.sendError!
    if (this.#mustRenew)
      throw new ClientError('The producer needs a new epoch after its last transaction: call initTransactions')
    if (this.#isOpen) throw new ClientError('The previous transaction is still open')
    this.#isOpen = true
  }

  /**
   * Resolves when every partition has been added to the transaction, or will be added implicitly by its first record.
   */
  async join(partitions: readonly TopicPartition[]): Promise<void> {
    const fresh = partitions.filter((one) => !this.#joined.has(keyOf(one)))
    if (fresh.length > 0) this.#note(fresh.map(keyOf), this.#bumpsEpochs ? Promise.resolve() : this.#add(fresh))
    await Promise.all(partitions.map((one) => this.#joined.get(keyOf(one))!))
  }

  /** The offsets take effect only if the transaction commits. */
  async commitOffsets(offsets: readonly OffsetToCommit[], group: GroupMetadata): Promise<void> {
    if (this.sendError !== null) throw this.sendError
    if (offsets.length === 0) return
    try {
      await this.#joinGroup(group.groupId)
      await this.#commitOffsets(offsets, group)
    } catch (error) {
      this.fail(error as Error)
      throw error
    }
  }

  fail(error: Error): void {
    if (this.#isOpen) this.#failure ??= error
  }

  /** If a record has failed, a commit is rejected and the transaction stays open. */
  async end(isCommitted: boolean): Promise<void> {
    if (!this.#isOpen) throw new ClientError('There is no open transaction')
    if (isCommitted && this.#failure !== null) throw this.#failure
    if (this.#hasBegun) await this.#end(isCommitted)
    this.#mustRenew = this.#failure !== null && !this.#bumpsEpochs
    this.#reset()
    if (this.#mustRenew) await this.init()
  }

  #reset(): void {
    this.#isOpen = false
    this.#failure = null
    this.#hasBegun = false
    this.#joined.clear()
  }

  get #coordinated(): { readonly type: 'transaction'; readonly key: string } {
    return { type: 'transaction', key: this.transactionalId }
  }

  async #isFeatureOn(): Promise<boolean> {
    const { finalizedFeatures } = await this.#client.toAnyBroker('ApiVersions', (version) =>
      version >= FEATURES_FROM ? { clientSoftwareName: 'kavka', clientSoftwareVersion: KAVKA_VERSION } : {},
    )
    return finalizedFeatures.some(
      ({ name, maxVersionLevel }) => name === FEATURE && maxVersionLevel >= EPOCH_BUMP_LEVEL,
    )
  }

  #versionMax(older: number): { readonly versionMax?: number } {
    return this.#bumpsEpochs ? {} : { versionMax: older }
  }

  async #end(isCommitted: boolean): Promise<void> {
    const body = { transactionalId: this.transactionalId, ...this.#identity!, committed: isCommitted }
    // A commit without a response may have succeeded. An application that then repeats its work writes duplicates.
    const timeoutMs = this.#commitTimeoutMs
    const limits = isCommitted && timeoutMs !== undefined ? { retriesMax: Infinity, timeoutMs } : {}
    const { producerId, producerEpoch } = await this.#client.toCoordinator(this.#coordinated, 'EndTxn', body, {
      ...limits,
      ...this.#versionMax(OLDER.end),
    })
    if (this.#bumpsEpochs && producerId >= 0) this.#identity = { producerId, producerEpoch }
  }

  async #add(partitions: readonly TopicPartition[]): Promise<void> {
    const topics = Array.from(
      Map.groupBy(partitions, ({ topic }) => topic),
      ([name, ofTopic]) => ({ name, partitions: ofTopic.map(({ partition }) => partition) }),
    )
    await this.#client.toCoordinator(
      this.#coordinated,
      'AddPartitionsToTxn',
      {
        v3AndBelowTransactionalId: this.transactionalId,
        v3AndBelowProducerId: this.#identity!.producerId,
        v3AndBelowProducerEpoch: this.#identity!.producerEpoch,
        v3AndBelowTopics: topics,
      },
      { versionMax: OLDER.addPartitions, errorOf: errorCodeIn },
    )
  }

  #joinGroup(groupId: string): Promise<void> {
    const key = `group ${groupId}`
    const known = this.#joined.get(key)
    if (known !== undefined) return known
    const adding = this.#bumpsEpochs ? Promise.resolve() : this.#addGroup(groupId)
    this.#note([key], adding)
    return adding
  }

  /**
   * A failed attempt to add a partition or group is forgotten, so that the attempt is repeated when it is next needed.
   */
  #note(keys: readonly string[], adding: Promise<void>): void {
    this.#hasBegun = true
    for (const key of keys) this.#joined.set(key, adding)
    adding.catch(() => {
      for (const key of keys) if (this.#joined.get(key) === adding) this.#joined.delete(key)
    })
  }

  async #addGroup(groupId: string): Promise<void> {
    const body = { transactionalId: this.transactionalId, ...this.#identity!, groupId }
    await this.#client.toCoordinator(this.#coordinated, 'AddOffsetsToTxn', body, { versionMax: OLDER.addOffsets })
  }

  async #commitOffsets(
    offsets: readonly OffsetToCommit[],
    { groupId, generation, memberId, groupInstanceId }: GroupMetadata,
  ): Promise<void> {
    await this.#client.toCoordinator(
      { type: 'group', key: groupId },
      'TxnOffsetCommit',
      (version) => ({
        transactionalId: this.transactionalId,
        groupId,
        ...this.#identity!,
        topics: offsetsByTopic(offsets),
        ...(version >= 3 ? { generationId: generation, memberId, groupInstanceId } : {}),
      }),
      {
        versionMax: COMMIT_BY_NAME_MAX,
        ...this.#versionMax(OLDER.commitOffsets),
        errorOf: (response) => errorCodesIn(response)[0] ?? ErrorCode.NONE,
      },
    )
  }
}

function errorCodeIn({ errorCode, resultsByTopicV3AndBelow: topics }: AddPartitionsToTxnResponse): number {
  const codes = topics.flatMap(({ resultsByPartition }) =>
    resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode),
  )
  // If one partition is rejected, the others report OPERATION_NOT_ATTEMPTED. Return the actual cause.
  return (
    errorCode ||
    (codes.find((code) => code !== ErrorCode.NONE && code !== ErrorCode.OPERATION_NOT_ATTEMPTED) ?? ErrorCode.NONE)
  )
}
