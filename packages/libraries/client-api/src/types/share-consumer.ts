/** The share consumer (KIP-932), which consumes topics as queues. */
import type { KafkaMessage } from './consumer.ts'
import type {
  ConnectEvent,
  DisconnectEvent,
  InstrumentationEvent,
  RemoveInstrumentationEventListener,
  RequestEvent,
  RequestQueueSizeEvent,
  RequestTimeoutEvent,
  ValueOf,
} from './events.ts'
import type { RetryOptions } from './kafka.ts'
import type { Logger } from './logger.ts'

export interface ShareConsumerConfig {
  groupId: string
  /**
   * The most records that a fetch from one broker acquires beyond `concurrency`. Within this limit, the consumer
   * fetches about 100 ms of work in advance. Default: 500.
   */
  maxPrefetch?: number
  /** The size limit of one fetch. Default: 10 MiB. */
  maxBytes?: number
  /**
   * The time for which a handler may run without calling `heartbeat`. Its record is then released. The default is
   * 300,000 ms, doubles up to the fifth delivery, and grows to twice the duration of a handler that returns late.
   */
  handlerTimeout?: number
  /**
   * The time for which a record stays locked after its handler has thrown or called `release`, so that a short outage
   * does not use up its delivery attempts. It doubles up to the fourth delivery, and shrinks when the broker's backoff
   * replaces it. Other records are handled meanwhile. Default: 2,000 ms.
   */
  failureBackoff?: number
  rackId?: string
  metadataMaxAge?: number
  /** Applies to `connect` and `subscribe`. A running consumer retries until it is stopped. */
  retry?: RetryOptions
}

/** A regular expression matches the topics that exist during `subscribe`. */
export type ShareConsumerSubscription = { signal?: AbortSignal } & (
  | { topics: (string | RegExp)[]; topic?: never }
  | { topic: string | RegExp; topics?: never }
)

export interface ShareMessagePayload {
  topic: string
  partition: number
  message: KafkaMessage
  /** The number of deliveries, including this one. */
  deliveryCount: number
  /** Restarts `handlerTimeout`. */
  heartbeat: () => Promise<void>
  /** Has the record redelivered after the handler has finished. */
  release: () => void
  /** Has the record archived, or written to the group's dead-letter queue (DLQ), after the handler has finished. */
  reject: () => void
}

export interface ShareConsumerRunConfig {
  /** The record is accepted if the handler returns, and released if it throws. Its lock is renewed meanwhile. */
  eachMessage: (payload: ShareMessagePayload) => unknown
  /** The number of handlers that run at once. Default: 1. */
  concurrency?: number
  /** Stops the consumer like `stop`. */
  signal?: AbortSignal
}

export type ShareConsumerEvents = {
  CONNECT: 'share_consumer.connect'
  DISCONNECT: 'share_consumer.disconnect'
  STOP: 'share_consumer.stop'
  CRASH: 'share_consumer.crash'
  ACKNOWLEDGMENT_FAILED: 'share_consumer.acknowledgment_failed'
  REQUEST: 'share_consumer.network.request'
  REQUEST_TIMEOUT: 'share_consumer.network.request_timeout'
  REQUEST_QUEUE_SIZE: 'share_consumer.network.request_queue_size'
}

/** The consumer has disconnected after an error that a retry cannot fix. */
export type ShareConsumerCrashEvent = InstrumentationEvent<{ error: Error; groupId: string }>

/** An acknowledgment or a lock renewal has failed, so the records may be redelivered. */
export type ShareConsumerAcknowledgmentFailedEvent = InstrumentationEvent<{
  error: Error
  groupId: string
  topic: string
  partition: number
  offsets: string[]
}>

interface ShareConsumerEventsByType {
  'share_consumer.connect': ConnectEvent
  'share_consumer.disconnect': DisconnectEvent
  'share_consumer.stop': InstrumentationEvent<null>
  'share_consumer.crash': ShareConsumerCrashEvent
  'share_consumer.acknowledgment_failed': ShareConsumerAcknowledgmentFailedEvent
  'share_consumer.network.request': RequestEvent
  'share_consumer.network.request_timeout': RequestTimeoutEvent
  'share_consumer.network.request_queue_size': RequestQueueSizeEvent
}

export interface ShareConsumer extends AsyncDisposable, AsyncIterable<ShareMessagePayload> {
  connect(options?: { signal?: AbortSignal }): Promise<void>
  /** Adds topics. A new group starts at the oldest record, unless its `share.auto.offset.reset` is set. */
  subscribe(subscription: ShareConsumerSubscription): Promise<void>
  /** Resolves at once. The consumer joins the group in the background. */
  run(config: ShareConsumerRunConfig): Promise<void>
  /**
   * An alternative to `run`. A record is accepted when the loop continues. `break`, an exception, `stop` and
   * `disconnect` release the current record. `signal` ends the loop after the current record.
   */
  messages(options?: { signal?: AbortSignal }): AsyncIterableIterator<ShareMessagePayload>
  /** Waits for the running handlers, sends their acknowledgments, releases the other records and leaves the group. */
  stop(): Promise<void>
  /** Stops the consumer and closes its connections. */
  disconnect(): Promise<void>
  logger(): Logger
  readonly events: ShareConsumerEvents
  on<Type extends ValueOf<ShareConsumerEvents>>(
    eventName: Type,
    listener: (event: ShareConsumerEventsByType[Type]) => void,
  ): RemoveInstrumentationEventListener<Type>
}
