/** The state of a share consumer: its subscription, its connection and its current run. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { AcknowledgeType } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { invalid, numberOf } from '../base/arguments.ts'
import type { ClientContext } from '../base/context.ts'
import { Emitter } from '../base/emitter.ts'
import { HandlerTimeout } from '../base/handler-timeout.ts'
import { LazyClient } from '../base/lazy-client.ts'
import type { OptionNames } from '../base/options.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Logger } from '../types/logger.ts'
import type {
  ShareConsumerConfig,
  ShareConsumerEvents,
  ShareConsumerRunConfig,
  ShareConsumerSubscription,
  ShareMessagePayload,
} from '../types/share-consumer.ts'
import type { Work } from './delivery-loop.ts'
import { Delivery } from './delivery.ts'
import { ShareRun } from './share-run.ts'
import { topicsOf } from './subscription.ts'

export const EVENTS: ShareConsumerEvents = {
  CONNECT: 'share_consumer.connect',
  DISCONNECT: 'share_consumer.disconnect',
  STOP: 'share_consumer.stop',
  CRASH: 'share_consumer.crash',
  ACKNOWLEDGMENT_FAILED: 'share_consumer.acknowledgment_failed',
  REQUEST: 'share_consumer.network.request',
  REQUEST_TIMEOUT: 'share_consumer.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'share_consumer.network.request_queue_size',
}

const INT32_MAX = 2 ** 31 - 1
const PREFETCH_DEFAULT = 500
const FAILURE_BACKOFF_MS_DEFAULT = 2_000
const BYTES_DEFAULT = 10 * 1024 * 1024

interface Active {
  readonly run: ShareRun
  /** Resolves after the events of the end, with the error of a crash or null. */
  readonly ended: Promise<Error | null>
  /** Ends a delivery that `stop` cannot wait for. */
  readonly interrupt: () => void
}

export class ShareMember {
  readonly logger: Logger
  readonly emitter: Emitter
  readonly #groupId: string
  readonly #prefetchMax: number
  readonly #failureBackoffMs: number
  readonly #options: OptionNames
  readonly #timeout: HandlerTimeout
  readonly #properties: ClientProperties
  readonly #open: () => ReturnType<ClientContext['open']>
  readonly #client: LazyClient
  readonly #topics = new Set<string>()
  /** The delivery whose handler made the current call. */
  readonly #caller = new AsyncLocalStorage<Delivery>()
  #active: Active | null = null

  constructor(context: ClientContext, config: ShareConsumerConfig) {
    context.options.check('shareConsumer', config)
    this.#options = context.options
    this.#timeout = new HandlerTimeout(config.handlerTimeout)
    const { groupId, retry, metadataMaxAge } = config
    if (typeof groupId !== 'string' || groupId === '')
      throw invalid('Share consumer groupId must be a non-empty string')
    this.#groupId = groupId
    this.#prefetchMax = countOf('maxPrefetch', config.maxPrefetch, PREFETCH_DEFAULT, 0)
    this.#failureBackoffMs = countOf('failureBackoff', config.failureBackoff, FAILURE_BACKOFF_MS_DEFAULT, 0)
    this.#properties = {
      'group.id': groupId,
      'fetch.max.bytes': countOf('maxBytes', config.maxBytes, BYTES_DEFAULT, 1),
      'client.rack': config.rackId ?? '',
    }
    this.logger = context.logger.namespace('ShareConsumer')
    this.emitter = new Emitter('shareConsumer', EVENTS, this.logger)
    this.#open = () => context.open(this.emitter, { retry, metadataMaxAge })
    this.#client = new LazyClient(context, this.emitter, { retry, metadataMaxAge })
  }

  async connect(signal: AbortSignal | undefined): Promise<void> {
    await this.#client.connect(signal)
    this.emitter.emit(EVENTS.CONNECT)
  }

  async subscribe(subscription: ShareConsumerSubscription): Promise<void> {
    this.#options.check('subscribe', subscription)
    const topics = await topicsOf(subscription, this.#client)
    if (this.#active !== null) throw invalid('Cannot subscribe to topics while the share consumer is running')
    for (const topic of topics) this.#topics.add(topic)
  }

  run(config: ShareConsumerRunConfig): void {
    this.#options.check('shareConsumer.run', config)
    const { eachMessage, signal } = config
    if (typeof eachMessage !== 'function') throw invalid('The eachMessage option of run must be a function')
    const handle: Work['handle'] = async (record, heartbeat) => {
      const delivery = new Delivery(record, heartbeat)
      try {
        await this.#caller.run(delivery, eachMessage, delivery.payload)
        return delivery.finish(AcknowledgeType.ACCEPT)
      } catch (error) {
        const { message, stack } = translateError(error)
        const { topic, partition, offset, deliveryCount } = record
        const details = { groupId: this.#groupId, topic, partition, offset: String(offset), deliveryCount, stack }
        this.logger.error(`Error when calling eachMessage: ${message}`, details)
        return delivery.finish(AcknowledgeType.RELEASE)
      }
    }
    this.#start({ handle, concurrency: countOf('concurrency', config.concurrency, 1, 1) }, signal, () => {})
  }

  /** The request for the next record accepts the previous one. */
  async *messages(options: { readonly signal?: AbortSignal }): AsyncGenerator<ShareMessagePayload, void, undefined> {
    this.#options.check('shareConsumer.messages', options)
    if (options.signal?.aborted) return
    let offered = Promise.withResolvers<ShareMessagePayload | null>()
    let finish: (fallback: AcknowledgeType) => void = () => {}
    let isInterrupted = false
    const handle: Work['handle'] = (record, heartbeat) =>
      new Promise((resolve) => {
        const delivery = new Delivery(record, heartbeat)
        finish = (fallback) => resolve(delivery.finish(fallback))
        offered.resolve(delivery.payload)
      })
    // The body of the loop may be the caller of `stop`, so `stop` must not wait for it.
    const interrupt = (): void => {
      isInterrupted = true
      finish(AcknowledgeType.RELEASE)
    }
    const { run, ended } = this.#start({ handle, concurrency: 1 }, options.signal, interrupt)
    // The run can end while the body of the loop is late.
    void ended.then(() => {
      isInterrupted = true
      offered.resolve(null)
    })
    try {
      while (true) {
        const payload = await offered.promise
        if (payload === null || isInterrupted) break
        yield payload
        if (isInterrupted) break
        offered = Promise.withResolvers()
        finish(AcknowledgeType.ACCEPT)
      }
    } finally {
      run.stop()
      interrupt()
      await ended
    }
    const error = await ended
    if (error !== null) throw error
  }

  stop(): Promise<void> {
    return this.#unlessInHandler(this.#stopRun())
  }

  disconnect(): Promise<void> {
    return this.#unlessInHandler(this.#stopRun().then(() => this.#close()))
  }

  /** A run ends after its handlers, so a handler that waited for the end would never return. */
  async #unlessInHandler(ending: Promise<void>): Promise<void> {
    if (this.#caller.getStore()?.isFinished ?? true) await ending
  }

  async #stopRun(): Promise<void> {
    this.#active?.run.stop()
    this.#active?.interrupt()
    await this.#active?.ended
  }

  async #close(): Promise<void> {
    await this.#client.close()
    this.emitter.emit(EVENTS.DISCONNECT)
  }

  #start(work: Pick<Work, 'handle' | 'concurrency'>, signal: AbortSignal | undefined, interrupt: () => void): Active {
    signal?.throwIfAborted()
    if (this.#active !== null) throw invalid('The share consumer is already running. Call stop first')
    if (this.#topics.size === 0)
      throw invalid(
        'The share consumer has no topics. Call subscribe with a name, or with a pattern that matches a topic',
      )
    const groupId = this.#groupId
    const run = new ShareRun({
      open: this.#open,
      properties: this.#properties,
      topics: [...this.#topics],
      work: {
        ...work,
        prefetchMax: this.#prefetchMax,
        failureBackoffMs: this.#failureBackoffMs,
        timeout: this.#timeout,
      },
      logger: this.logger,
      signal,
      acknowledgmentFailed: (partition, lost, error) => {
        const details = { groupId, ...partition, offsets: lost.map(String) }
        this.logger.error(`Failed to acknowledge records, so they may be redelivered: ${error.message}`, details)
        this.emitter.emit(EVENTS.ACKNOWLEDGMENT_FAILED, { ...details, error })
      },
    })
    this.#active = { run, interrupt, ended: run.ended.then((error) => this.#reportEnd(error)) }
    return this.#active
  }

  async #reportEnd(error: Error | null): Promise<Error | null> {
    const groupId = this.#groupId
    this.#active = null
    this.emitter.emit(EVENTS.STOP)
    if (error === null) return null
    this.logger.error(`Crash: ${error.name}: ${error.message}`, { groupId, stack: error.stack })
    await this.#close()
    this.emitter.emit(EVENTS.CRASH, { error, groupId })
    return error
  }
}

function countOf(name: string, value: unknown, fallback: number, min: number): number {
  const count = numberOf(name, value, fallback)
  // The sum of two counts must fit into a request.
  if (!Number.isInteger(count) || count < min || count > INT32_MAX / 2)
    throw invalid(`Invalid ${name}: expected an integer from ${min} to ${INT32_MAX >> 1}, but received ${count}`)
  return count
}
