/** Gives the fetched batches to the handlers: one batch per partition at a time, up to the concurrency limit. */
import { REBALANCE_CODES } from '@kavka/client'
import type { TakenRecords } from '@kavka/client'
import type { HandlerTimeout } from '../base/handler-timeout.ts'
import {
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
} from '../errors/kafkajs-errors.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Logger } from '../types/logger.ts'
import { BatchRun } from './batch-run.ts'
import type { BatchDeps } from './batch-run.ts'
import { isRetried, NotHandled } from './failures.ts'
import { handlerScopes } from './handler-scope.ts'
import type { OwnedPartition } from './owned-partition.ts'

export interface DispatcherDeps extends BatchDeps {
  readonly logger: Logger
  readonly handlerTimeout: HandlerTimeout
  /** Crashes the consumer. */
  readonly fail: (error: unknown) => void
  /** Commits the handled records if `autoCommit` is set. Never rejects. */
  readonly autoCommit: () => Promise<void>
}

/** The delay before a batch that the handler has left unresolved is passed to it again. */
const UNRESOLVED_BACKOFF_MS = 50

export class Dispatcher {
  /** The partitions, which are served in turn. */
  partitions: readonly OwnedPartition[] = []
  /** The batches whose handlers are running. */
  readonly batches = new Set<BatchRun>()
  readonly #deps: DispatcherDeps
  readonly #running = new Set<Promise<void>>()
  #nextIndex = 0

  constructor(deps: DispatcherDeps) {
    this.#deps = deps
  }

  /** Resolves when the running batches have ended. */
  async drained(): Promise<void> {
    await Promise.all(this.#running)
  }

  dispatch(): void {
    const { core, settings, isRunning } = this.#deps
    if (settings.eachMessage === null && settings.eachBatch === null) return
    for (let left = this.partitions.length; left > 0; left--) {
      if (this.batches.size >= settings.concurrency || !isRunning()) return
      this.#nextIndex %= this.partitions.length
      const one = this.partitions[this.#nextIndex++]!
      if (one.running !== null || one.isBackingOff || one.ownership !== 'owned') continue
      const taken = core.take(one.partition, one.countMax)
      if (taken === null) continue
      const running = this.#process(one, taken).then(() => {
        one.running = null
        this.#running.delete(running)
        core.wakeup()
      })
      one.running = running
      this.#running.add(running)
    }
  }

  async #process(one: OwnedPartition, taken: TakenRecords): Promise<void> {
    const { core, emitter, autoCommit, handlerTimeout } = this.#deps
    const batch = new BatchRun(one, taken, this.#deps)
    this.batches.add(batch)
    const scope = { emitter, batch, isFinished: false, commitHandled: autoCommit }
    // The application's code can call the consumer, so it starts only after `dispatch` has updated its state.
    await Promise.resolve()
    try {
      await handlerScopes.run(scope, () => batch.execute())
      one.failures = 0
      if (batch.isStuck) this.#backOff(one, UNRESOLVED_BACKOFF_MS)
    } catch (error) {
      if (!batch.isStuck) one.failures = 0
      if (!(error instanceof NotHandled)) this.#failed(one, translateError(error), batch.resolved)
    }
    scope.isFinished = true
    one.isStuck = batch.isStuck
    if (batch.isExpired) handlerTimeout.returnedAfter(batch.stalledMs(core.client.scheduler.monotonicMs()))
    this.batches.delete(batch)
    this.dispatch()
    core.wakeup()
    await autoCommit()
  }

  #failed(one: OwnedPartition, error: Error, offset: number): void {
    const { core, settings, logger, fail, isRunning } = this.#deps
    if (error instanceof KafkaJSProtocolError && REBALANCE_CODES.includes(error.code))
      return this.#backOff(one, core.client.config.retryBackoffMs)
    const handler = settings.eachMessage === null ? 'eachBatch' : 'eachMessage'
    logger.error(`Error when calling ${handler}`, {
      ...one.partition,
      offset: String(offset),
      stack: error.stack,
      error,
    })
    if (!isRunning()) return
    if (!isRetried(error)) return fail(new KafkaJSNonRetriableError(error, { cause: error }))
    // A handler that pauses its partition and throws has chosen its own backoff.
    if (one.isPaused) return
    const policy = core.client.retryPolicy!
    const retryTime = policy.backoffMs(++one.failures)
    if (one.failures <= policy.retriesMax) this.#backOff(one, retryTime)
    else fail(new KafkaJSNumberOfRetriesExceeded(error, { retryCount: one.failures - 1, retryTime }))
  }

  #backOff(one: OwnedPartition, delayMs: number): void {
    const { core } = this.#deps
    one.isBackingOff = true
    core.client.pause(delayMs).then(
      () => {
        one.isBackingOff = false
        core.wakeup()
      },
      () => {},
    )
  }
}
