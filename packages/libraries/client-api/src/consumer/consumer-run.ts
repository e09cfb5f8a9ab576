/** One call of `run`: a session, and after each crash that allows a restart, another one. */
import type { Consumer, OffsetToCommit } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { abortable } from '../base/abortable.ts'
import { retryPolicyOf } from '../base/retry-policy.ts'
import { KafkaJSNumberOfRetriesExceeded } from '../errors/kafkajs-errors.ts'
import { translateError } from '../errors/translate-error.ts'
import type { RetryOptions } from '../types/kafka.ts'
import type { Logger } from '../types/logger.ts'
import { Controls } from './controls.ts'
import { EVENTS } from './events.ts'
import { isRestartable } from './failures.ts'
import type { Selection } from './partition-arguments.ts'
import { Session } from './session.ts'
import type { SessionDeps } from './session.ts'

export interface RunDeps extends Pick<
  SessionDeps,
  'emitter' | 'logger' | 'assigners' | 'topics' | 'settings' | 'handlerTimeout'
> {
  readonly groupId: string
  readonly retry: RetryOptions
  /** Returns a core consumer, which the caller must close. */
  readonly open: () => Promise<Consumer>
  /** Closes the consumer's other connections. */
  readonly close: () => void
}

export class ConsumerRun {
  /** Resolves with the error of a crash without a restart, or with null after `stop`. */
  readonly ended: Promise<Error | null>
  session: Session | null = null
  readonly #deps: RunDeps
  readonly #logger: Logger
  readonly #controls = new Controls()
  readonly #stopping = new AbortController()
  readonly #started = Promise.withResolvers<void>()

  /** The run starts when `after` has resolved. */
  constructor(deps: RunDeps, after: Promise<unknown>) {
    this.#deps = deps
    this.#logger = deps.logger.namespace('Consumer')
    this.ended = this.#run(after).finally(this.#started.resolve)
  }

  /** Resolves after the first join, crash or stop. */
  get started(): Promise<void> {
    return this.#started.promise
  }

  /** Aborts on `stop`, and on a crash without a restart. */
  get stopping(): AbortSignal {
    return this.#stopping.signal
  }

  stop(): void {
    this.session?.stop()
    this.#stopping.abort()
  }

  readonly setPaused = (selections: readonly Selection[], isPaused: boolean): void => {
    const message = `${isPaused ? 'Pausing' : 'Resuming'} fetching from ${selections.length} topics`
    this.#deps.logger.namespace('ConsumerGroup').info(message, { topicPartitions: selections })
    this.#controls.setPaused(selections, isPaused)
    this.session?.applyControls()
  }

  seek(target: OffsetToCommit): void {
    this.#controls.seek(target, target.offset)
    this.session?.applyControls()
  }

  async #run(after: Promise<unknown>): Promise<Error | null> {
    await after
    while (!this.stopping.aborted) {
      const error = await this.#consume()
      this.#deps.emitter.emit(EVENTS.STOP)
      if (error !== null && !(await this.#crash(error))) return error
    }
    return null
  }

  async #consume(): Promise<Error | null> {
    const { groupId, emitter, open } = this.#deps
    this.#logger.info('Starting', { groupId })
    const opening = open()
    try {
      const core = await abortable(opening, this.stopping)
      await abortable(core.client.refresh(), this.stopping)
      const own = { controls: this.#controls, setPaused: this.setPaused, started: this.#started.resolve }
      this.session = new Session(core, { ...this.#deps, ...own })
      if (this.stopping.aborted) this.session.stop()
      emitter.emit(EVENTS.CONNECT)
      return await this.session.run()
    } catch (error) {
      void opening.then((core) => core.abort()).catch(() => {})
      return this.stopping.aborted ? null : translateError(error)
    } finally {
      this.session = null
    }
  }

  /** Resolves with true after the backoff if the consumer restarts. */
  async #crash(error: Error): Promise<boolean> {
    const { groupId, emitter, retry, close } = this.#deps
    const retries = error instanceof KafkaJSNumberOfRetriesExceeded ? error : null
    const retryCount = retries?.retryCount
    this.#logger.error(`Crash: ${error.name}: ${error.message}`, { groupId, retryCount, stack: error.stack })
    close()
    emitter.emit(EVENTS.DISCONNECT)
    const restart = isRestartable(error) && (await this.#mayRestart(error)) && !this.stopping.aborted
    // A listener of the event may call `run` again.
    if (!restart) this.#stopping.abort()
    emitter.emit(EVENTS.CRASH, { error, groupId, restart })
    this.#started.resolve()
    if (!restart) return false
    const retryTime = retries?.retryTime || retryPolicyOf(retry).backoffMs(1)
    this.#logger.error(`Restarting the consumer in ${retryTime}ms`, { retryCount, retryTime, groupId })
    const backoff = Promise.withResolvers<void>()
    const timer = systemScheduler.after(retryTime, backoff.resolve)
    await abortable(backoff.promise, this.stopping).catch(() => timer.cancel())
    return true
  }

  async #mayRestart(error: Error): Promise<boolean> {
    const { restartOnFailure } = this.#deps.retry
    try {
      // The callback may itself wait for `disconnect`.
      return !restartOnFailure || (await abortable(Promise.resolve(restartOnFailure(error)), this.stopping))
    } catch (failure) {
      const details = { groupId: this.#deps.groupId, error: translateError(failure).message }
      if (!this.stopping.aborted) this.#logger.error('restartOnFailure threw, so the consumer restarts', details)
      return true
    }
  }
}
