/** Connects, starts and stops one consumer. */
import { Consumer } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { invalid } from '../base/arguments.ts'
import type { ClientContext } from '../base/context.ts'
import { Emitter } from '../base/emitter.ts'
import type { HandlerTimeout } from '../base/handler-timeout.ts'
import { retryPolicyOf } from '../base/retry-policy.ts'
import type { ConsumerConfig } from '../types/consumer.ts'
import type { RetryOptions } from '../types/kafka.ts'
import type { Logger } from '../types/logger.ts'
import { ConsumerRun } from './consumer-run.ts'
import { EVENTS } from './events.ts'
import { runningHandlerOf } from './handler-scope.ts'
import { PartitionAssigners } from './partition-assigners.ts'
import { handlerTimeoutOf, propertiesOf } from './settings.ts'
import type { RunSettings } from './settings.ts'
import { Subscriptions } from './subscriptions.ts'

const HANDLER_GRACE_MS = 1_000

export class Lifecycle {
  readonly logger: Logger
  readonly emitter: Emitter
  readonly subscriptions = new Subscriptions()
  readonly #context: ClientContext
  readonly #config: ConsumerConfig
  readonly #properties: ClientProperties
  readonly #retry: RetryOptions
  readonly #handlerTimeout: HandlerTimeout
  /** Serves the calls outside a run. A run takes it over, so that it reuses the connections. */
  #core: Promise<Consumer> | null = null
  /** The runs that have not ended, oldest first. A run starts after the one before it has ended. */
  #runs: readonly ConsumerRun[] = []

  constructor(context: ClientContext, config: ConsumerConfig) {
    this.#properties = propertiesOf(config)
    this.#handlerTimeout = handlerTimeoutOf(config)
    this.#context = context
    this.#config = { ...config }
    this.#retry = { ...context.retry, ...config.retry }
    retryPolicyOf(this.#retry)
    this.logger = context.logger.namespace('Consumer')
    this.emitter = new Emitter('consumer', EVENTS, this.logger)
  }

  /** The latest run, also while it waits for its handlers to end. */
  get run(): ConsumerRun | null {
    return this.#runs.at(-1) ?? null
  }

  /** The run whose handlers may be running. */
  get activeRun(): ConsumerRun | null {
    return this.#runs[0] ?? null
  }

  get isRunning(): boolean {
    return this.run?.stopping.aborted === false
  }

  requireRun(): ConsumerRun {
    if (this.run === null) throw invalid('Consumer group was not initialized, consumer#run must be called first')
    return this.run
  }

  core(): Promise<Consumer> {
    if (this.#core !== null) return this.#core
    const opening = this.#context
      .open(this.emitter, { retry: this.#retry, metadataMaxAge: this.#config.metadataMaxAge })
      .then(({ properties, deps }) => new Consumer({ ...properties, ...this.#properties }, deps))
    opening.catch(() => {
      if (this.#core === opening) this.#core = null
    })
    this.#core = opening
    return opening
  }

  start(settings: RunSettings): ConsumerRun {
    const { groupId, partitionAssigners = [PartitionAssigners.roundRobin] } = this.#config
    const deps = {
      groupId,
      settings,
      handlerTimeout: this.#handlerTimeout,
      emitter: this.emitter,
      logger: this.#context.logger,
      assigners: partitionAssigners,
      topics: this.subscriptions.topics,
      retry: this.#retry,
      open: () => this.#takeCore(),
      close: () => void this.#closeCore(),
    }
    const run = new ConsumerRun(deps, Promise.all([this.run?.ended, this.subscriptions.settled]))
    this.#runs = [...this.#runs, run]
    void run.ended.then(() => {
      this.#runs = this.#runs.filter((one) => one !== run)
      this.logger.info('Stopped', { groupId })
    })
    return run
  }

  stop(): Promise<void> {
    return this.#waitFor(this.#stopRun())
  }

  disconnect(): Promise<void> {
    const stopped = Promise.all([this.#stopRun(), this.#closeCore()])
    return this.#waitFor(stopped.then(() => this.emitter.emit(EVENTS.DISCONNECT)))
  }

  async #stopRun(): Promise<void> {
    this.run?.stop()
    await this.run?.ended
  }

  /**
   * A stop waits for the handlers, so a handler that awaits it would wait forever. If the calling handler does not
   * return soon, its earlier records are committed and the stop completes in the background.
   */
  async #waitFor(stopped: Promise<void>): Promise<void> {
    const handler = runningHandlerOf(this.emitter)
    if (handler === null) return stopped
    const grace = Promise.withResolvers<void>()
    const timer = systemScheduler.after(HANDLER_GRACE_MS, grace.resolve)
    await Promise.race([stopped, grace.promise])
    timer.cancel()
    await (handler.isFinished ? stopped : handler.commitHandled())
  }

  #takeCore(): Promise<Consumer> {
    const core = this.core()
    this.#core = null
    return core
  }

  async #closeCore(): Promise<void> {
    if (this.#core !== null) (await this.#takeCore().catch(() => null))?.abort()
  }
}
