/** The public types of the producer, its partitioners and its transactions. */
import type {
  ConnectEvent,
  DisconnectEvent,
  InstrumentationEvent,
  RemoveInstrumentationEventListener,
  RequestEvent,
  RequestQueueSizeEvent,
  RequestTimeoutEvent,
} from './events.ts'
import type { RetryOptions } from './kafka.ts'
import type { Logger } from './logger.ts'

export const CompressionTypes = { None: 0, GZIP: 1, Snappy: 2, LZ4: 3, ZSTD: 4 } as const
export type CompressionTypes = (typeof CompressionTypes)[keyof typeof CompressionTypes]

export interface ProducerConfig {
  /** Default: `Partitioners.DefaultPartitioner`. */
  createPartitioner?: ICustomPartitioner
  retry?: RetryOptions
  /** The age in milliseconds at which metadata is refreshed. Default: 300,000. */
  metadataMaxAge?: number
  /** Default: true. */
  allowAutoTopicCreation?: boolean
  /**
   * Whether brokers deduplicate retried records. By default they do, unless `retry.retries` is 0, a send has `acks` 0
   * or 1, or the cluster rejects idempotent writes. With `true`, these cases are errors. Transactions are idempotent.
   */
  idempotent?: boolean
  transactionalId?: string
  /** The time in milliseconds after which the coordinator aborts an open transaction. Default: 60,000. */
  transactionTimeout?: number
  /** The maximum number of in-flight Produce requests per broker. Default: 5. */
  maxInFlightRequests?: number
  /** The bytes of unacknowledged records above which a send waits. Default: 32 MiB. */
  bufferMemory?: number
  /** The maximum time in milliseconds that a send waits for buffer space. Default: 60,000. */
  maxBlockTime?: number
  /**
   * The memory of unsettled sends above which a send is rejected at once. The default is 512 MiB, at least twice
   * `bufferMemory`, and four times as much for a burst in one event-loop tick.
   */
  maxPendingBytes?: number
  /**
   * The size limit of a Produce request. Default: 1,046,528 bytes. A larger record is rejected if this option is set,
   * and is otherwise sent alone.
   */
  maxRequestSize?: number
}

/** An array repeats the header. A header whose value is undefined is omitted. */
export interface IHeaders {
  [key: string]: Buffer | string | (Buffer | string)[] | undefined
}

export interface Message {
  key?: Buffer | string | null
  /** Null is a tombstone. */
  value: Buffer | string | null
  partition?: number
  headers?: IHeaders
  /** Milliseconds since the epoch. Default: the time of the call. */
  timestamp?: string
}

export type PartitionMetadata = {
  partitionErrorCode: number
  partitionId: number
  /** -1 if the partition is offline. */
  leader: number
  replicas: number[]
  isr: number[]
  offlineReplicas?: number[]
}

export interface PartitionerArgs {
  topic: string
  partitionMetadata: PartitionMetadata[]
  message: Message
}

/** Is called once for each producer. The function that it returns chooses the partition of every message. */
export type ICustomPartitioner = () => (args: PartitionerArgs) => number
export type DefaultPartitioner = ICustomPartitioner
export type LegacyPartitioner = ICustomPartitioner

export interface SendOptions {
  /** -1 waits for all in-sync replicas (default), 1 for the leader, and 0 for no response. */
  acks?: number
  /** How long the leader waits for its followers, in milliseconds. Default: 30,000. */
  timeout?: number
  compression?: CompressionTypes
  /** Rejects the call. Records that are already queued for their partitions are still sent. */
  signal?: AbortSignal
}

export interface TopicMessages {
  topic: string
  messages: Message[]
}

export interface ProducerRecord extends SendOptions, TopicMessages {}

export interface ProducerBatch extends SendOptions {
  topicMessages?: TopicMessages[]
}

/** The result for one partition. */
export type RecordMetadata = {
  topicName: string
  partition: number
  errorCode: number
  /** The offset of the call's first record in the partition. */
  baseOffset?: string
  /** '-1' unless the topic uses LogAppendTime. */
  logAppendTime?: string
  logStartOffset?: string
  /** Never set. kafkajs sets it only for brokers before Kafka 0.11. */
  offset?: string
  /** Never set, like `offset`. */
  timestamp?: string
}

export interface PartitionOffset {
  partition: number
  offset: string
}

export interface TopicOffsets {
  topic: string
  partitions: PartitionOffset[]
}

export interface Offsets {
  topics: TopicOffsets[]
}

/** A consumer's membership, which lets the coordinator reject the offsets of a fenced member. */
export interface ConsumerGroupMetadata {
  groupId: string
  generationId: number
  memberId: string
  groupInstanceId: string | null
}

/** The offsets of the next records to read, and their group. */
export type TransactionOffsets = Offsets & { signal?: AbortSignal } & (
    | { consumerGroupId: string; consumer?: undefined }
    | { consumerGroupId?: string; consumer: { groupMetadata(): ConsumerGroupMetadata } }
  )

export type Sender = {
  /** Resolves with one entry for each partition, or with none if `acks` is 0. */
  send(record: ProducerRecord): Promise<RecordMetadata[]>
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>
}

export type ProducerEvents = {
  CONNECT: 'producer.connect'
  DISCONNECT: 'producer.disconnect'
  REQUEST: 'producer.network.request'
  REQUEST_TIMEOUT: 'producer.network.request_timeout'
  REQUEST_QUEUE_SIZE: 'producer.network.request_queue_size'
}

interface ProducerEventTypes {
  'producer.connect': ConnectEvent
  'producer.disconnect': DisconnectEvent
  'producer.network.request': RequestEvent
  'producer.network.request_timeout': RequestTimeoutEvent
  'producer.network.request_queue_size': RequestQueueSizeEvent
}

export type Producer = Sender & {
  connect(options?: { signal?: AbortSignal }): Promise<void>
  /** Waits for pending sends for at most `requestTimeout`, aborts an open transaction and closes the connections. */
  disconnect(): Promise<void>
  isIdempotent(): boolean
  readonly events: ProducerEvents
  on<Name extends keyof ProducerEventTypes>(
    eventName: Name,
    listener: (event: ProducerEventTypes[Name]) => void,
  ): RemoveInstrumentationEventListener<Name>
  on(
    eventName: keyof ProducerEventTypes,
    listener: (event: InstrumentationEvent<never>) => void,
  ): RemoveInstrumentationEventListener<keyof ProducerEventTypes>
  /** Begins a transaction. A producer has at most one at a time. */
  transaction(options?: { signal?: AbortSignal }): Promise<Transaction>
  logger(): Logger
  [Symbol.asyncDispose](): Promise<void>
}

export type Transaction = Sender & {
  /** The offsets are committed only if the transaction commits. */
  sendOffsets(offsets: TransactionOffsets): Promise<void>
  /** Waits for pending sends. If it rejects, the transaction stays active, and you must abort it. */
  commit(): Promise<void>
  abort(): Promise<void>
  isActive(): boolean
  /** Aborts the transaction if it is still active. */
  [Symbol.asyncDispose](): Promise<void>
}
