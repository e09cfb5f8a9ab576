/** The types of the consumer. */
import type { GroupDescription } from './admin.ts'
import type { PartitionAssigner } from './assigners.ts'
import type { ConsumerEventMap, ConsumerEvents } from './consumer-events.ts'
import type { InstrumentationEvent, RemoveInstrumentationEventListener, ValueOf } from './events.ts'
import type { RetryOptions } from './kafka.ts'
import type { Logger } from './logger.ts'
import type { ConsumerGroupMetadata, IHeaders, Offsets, TopicOffsets } from './producer.ts'

export interface ConsumerConfig {
  groupId: string
  /** In order of preference. Default: `PartitionAssigners.roundRobin`. */
  partitionAssigners?: PartitionAssigner[]
  /** Default: 300,000 ms. */
  metadataMaxAge?: number
  /** Default: 30,000 ms. */
  sessionTimeout?: number
  /** The time that a rebalance waits for a running handler. Default: 60,000 ms. */
  rebalanceTimeout?: number
  /**
   * The time for which a handler may run without calling `heartbeat` or `resolveOffset`. The consumer then leaves its
   * group until the handler returns. Default: `rebalanceTimeout` if that is set, or else 300,000 ms, but at least
   * `sessionTimeout`. The default grows to twice the duration of a handler that returns late.
   */
  handlerTimeout?: number
  /** Default: 3,000 ms. */
  heartbeatInterval?: number
  /** Default: 1 MiB. */
  maxBytesPerPartition?: number
  /** Default: 1. */
  minBytes?: number
  /** Default: 10 MiB. */
  maxBytes?: number
  /** Default: 5,000 ms. */
  maxWaitTimeInMs?: number
  retry?: RetryOptions
  /** Default: true. */
  allowAutoTopicCreation?: boolean
  /** Has no effect. A consumer has one fetch in flight to each broker. */
  maxInFlightRequests?: number
  /** Also returns the records of open and aborted transactions. Default: false. */
  readUncommitted?: boolean
  rackId?: string
  /** Enables static membership: a restart within `sessionTimeout` causes no rebalance. */
  groupInstanceId?: string
  /** With `consumer` (KIP-848), the coordinator assigns partitions and sets the timeouts. Default: `classic`. */
  groupProtocol?: 'classic' | 'consumer'
  /** The coordinator's assignor for `groupProtocol: 'consumer'`, such as `uniform` or `range`. */
  groupRemoteAssignor?: string
}

interface MessageFields {
  key: Buffer | null
  value: Buffer | null
  timestamp: string
  attributes: number
  offset: string
}

/** A consumed record. It always has `headers`; the other form lets code written for kafkajs compile. */
export type KafkaMessage =
  | (MessageFields & { headers: IHeaders; size?: never })
  | (MessageFields & { size: number; headers?: never })

export type TopicPartitions = { topic: string; partitions: number[] }
export type TopicPartition = { topic: string; partition: number }
export type TopicPartitionOffset = TopicPartition & { offset: string }
export type TopicPartitionOffsetAndMetadata = TopicPartitionOffset & { metadata?: string | null }

export type Batch = {
  topic: string
  partition: number
  highWatermark: string
  messages: KafkaMessage[]
  isEmpty(): boolean
  firstOffset(): string | null
  /** Includes transaction markers after the last record. */
  lastOffset(): string
  /** The number of offsets after the batch. */
  offsetLag(): string
  /** The number of offsets after the batch's first record. */
  offsetLagLow(): string
}

export interface OffsetsByTopicPartition {
  topics: TopicOffsets[]
}

export interface EachMessagePayload {
  topic: string
  partition: number
  message: KafkaMessage
  /** Restarts `handlerTimeout`. Rejects if the member has lost the partition. */
  heartbeat(): Promise<void>
  /** Pauses the partition, and returns a function that resumes it. */
  pause(): () => void
}

export interface EachBatchPayload {
  batch: Batch
  /** Marks the records up to and including this offset as handled. */
  resolveOffset(offset: string): void
  /** Restarts `handlerTimeout`. Rejects if a rebalance is waiting for this batch to end. */
  heartbeat(): Promise<void>
  pause(): () => void
  /** Commits `offsets`, or else the resolved offsets if `autoCommitInterval` or `autoCommitThreshold` is reached. */
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>
  uncommittedOffsets(): OffsetsByTopicPartition
  isRunning(): boolean
  /** True after a seek, or while the partition is being revoked. */
  isStale(): boolean
}

export type ConsumerEachMessagePayload = EachMessagePayload
export type ConsumerEachBatchPayload = EachBatchPayload
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>
export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>

export type ConsumerMessagesConfig = {
  /** Commits the handled records after each batch. Default: true. */
  autoCommit?: boolean
  /** Also commits within a batch, after this many milliseconds. */
  autoCommitInterval?: number | null
  /** Also commits within a batch, after this many records. */
  autoCommitThreshold?: number | null
  /** Stops the consumer when the current record has been handled. */
  signal?: AbortSignal
}

export type ConsumerRunConfig = ConsumerMessagesConfig & {
  /** Marks the whole batch as handled when `eachBatch` returns. Default: true. */
  eachBatchAutoResolve?: boolean
  /** Default: 1. */
  partitionsConsumedConcurrently?: number
  eachBatch?: EachBatchHandler
  eachMessage?: EachMessageHandler
}

export type ConsumerSubscribeTopic = { topic: string | RegExp; fromBeginning?: boolean; signal?: AbortSignal }
/** A pattern selects the topics that exist when `subscribe` is called. */
export type ConsumerSubscribeTopics = { topics: (string | RegExp)[]; fromBeginning?: boolean; signal?: AbortSignal }

export type Consumer = {
  connect(options?: { signal?: AbortSignal }): Promise<void>
  /** As `stop`, and closes all connections. */
  disconnect(): Promise<void>
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>
  /** Waits for the running handlers, commits and leaves the group. In a handler, it waits for one second. */
  stop(): Promise<void>
  /** Resolves when the consumer has joined its group and knows its start offsets, or has crashed. */
  run(config?: ConsumerRunConfig): Promise<void>
  /** Replaces `run`. A record counts as handled when the loop asks for the next one. Leaving the loop calls `stop`. */
  messages(config?: ConsumerMessagesConfig): AsyncIterableIterator<EachMessagePayload>
  /** Each offset is that of the next record to read. */
  commitOffsets(topicPartitions: TopicPartitionOffsetAndMetadata[]): Promise<void>
  /** The offset -2 is the start of the partition, and -1 is its end. */
  seek(topicPartitionOffset: TopicPartitionOffset): void
  describeGroup(): Promise<GroupDescription>
  /** This member's identity, with which a transaction's offsets are rejected after the member was fenced. */
  groupMetadata(): ConsumerGroupMetadata
  pause(topics: { topic: string; partitions?: number[] }[]): void
  /** Returns the paused partitions of the current assignment. */
  paused(): TopicPartitions[]
  resume(topics: { topic: string; partitions?: number[] }[]): void
  on<Name extends keyof ConsumerEventMap>(
    eventName: Name,
    listener: (event: ConsumerEventMap[Name]) => void,
  ): RemoveInstrumentationEventListener<Name>
  on(
    eventName: ValueOf<ConsumerEvents>,
    // oxlint-disable-next-line typescript/no-explicit-any -- Listeners written for kafkajs declare their own payloads.
    listener: (event: InstrumentationEvent<any>) => void,
  ): RemoveInstrumentationEventListener<typeof eventName>
  logger(): Logger
  readonly events: ConsumerEvents
  [Symbol.asyncIterator](): AsyncIterableIterator<EachMessagePayload>
  [Symbol.asyncDispose](): Promise<void>
}
