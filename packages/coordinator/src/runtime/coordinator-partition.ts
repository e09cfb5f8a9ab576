import { DeadlineTimer, expiryTimeMs, logEvent } from '@kavka/kernel'
import type { Logger, Scheduler, Signal } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { PartitionView, ReplicaManager } from '@kavka/replication'
import { AppendPipeline } from './append-pipeline.ts'
import type { CoordinatorCore, Correlation, Now } from './coordinator-core.ts'
import { loadPartition } from './partition-loader.ts'

/** The limit on pending requests per partition, mostly parked JoinGroups. Further requests get a retriable error. */
const REQUESTS_WAITING_MAX = 100_000
/** The retry backoff after a failed load. */
const LOAD_RETRY_MS = 1_000

export interface CoordinatorPartitionOptions {
  readonly writeTimeoutMs: number
  readonly loadBufferBytes: () => number
  readonly leaderEpoch: number
}

export interface CoordinatorPartitionDependencies<Core> {
  readonly replicas: ReplicaManager
  readonly scheduler: Scheduler
  /** Clock for session and offset expiry. */
  readonly calendar: Scheduler
  readonly logger: Logger
  /** Notified when appends have completed or failed, and when the core is loaded or unloaded. */
  readonly changes: Signal
  view(): PartitionView | null
  createCore(): Core
  /** Called after each load, for logging and metrics. */
  onLoaded(core: Core, elapsedMs: number): void
}

type Phase<Core> =
  /** `token` identifies one load attempt. `failed` means that the load will be retried shortly. */
  | { readonly kind: 'loading' | 'failed'; readonly token: symbol }
  | { readonly kind: 'active'; readonly core: Core; readonly pipeline: AppendPipeline }
  | { readonly kind: 'closed' }

/**
 * One partition of an internal topic, from election to resignation. This class loads the log, then runs the core with
 * its appends and timers.
 *
 * Loading yields to the event loop, so it can race with elections. Suppose that this broker starts loading in epoch 5,
 * resigns in epoch 6 and is re-elected in epoch 7. The resignation closes the object of epoch 5. The load of epoch 5
 * resumes, sees that its token is stale, and exits. Epoch 7 has its own object and core. It reads the log from the
 * start, because another leader may have written in epoch 6. Likewise, an append result that arrives after the close is
 * dropped, because its request has already failed with NOT_COORDINATOR.
 */
export class CoordinatorPartition<Core extends CoordinatorCore> {
  readonly #options: CoordinatorPartitionOptions
  readonly #dependencies: CoordinatorPartitionDependencies<Core>
  readonly #waiting = new Map<number, Waiting>()
  #leaderEpoch: number
  #phase: Phase<Core> = { kind: 'closed' }
  #nextCorrelation = 0
  readonly #coreTimer: DeadlineTimer
  readonly #pipelineTimer: DeadlineTimer
  #draining = false

  constructor(options: CoordinatorPartitionOptions, dependencies: CoordinatorPartitionDependencies<Core>) {
    this.#leaderEpoch = options.leaderEpoch
    this.#options = options
    this.#dependencies = dependencies
    this.#coreTimer = new DeadlineTimer(dependencies.calendar, () => this.#expire('core'))
    this.#pipelineTimer = new DeadlineTimer(dependencies.scheduler, () => this.#expire('pipeline'))
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch
  }

  /**
   * Handles a new leader epoch without an intervening resignation. No other broker has written, so all state and
   * pending work stay valid.
   */
  reelected(leaderEpoch: number): void {
    this.#leaderEpoch = Math.max(this.#leaderEpoch, leaderEpoch)
  }

  get state(): Phase<Core>['kind'] {
    return this.#phase.kind
  }

  /** Null unless loaded. */
  get core(): Core | null {
    return this.#phase.kind === 'active' ? this.#phase.core : null
  }

  load(): void {
    const token = Symbol('load')
    this.#phase = { kind: 'loading', token }
    void this.#load(token)
  }

  /** Runs an operation that responds through its correlation, immediately or later. */
  request<Answer>(
    operation: (core: Core, correlation: Correlation<Answer>, now: Now) => void,
    refused: (errorCode: number) => Answer,
  ): Promise<Answer> {
    if (this.#phase.kind !== 'active') return Promise.resolve(refused(this.#refusal()))
    if (this.#waiting.size >= REQUESTS_WAITING_MAX) return Promise.resolve(refused(ErrorCode.COORDINATOR_NOT_AVAILABLE))
    const { core } = this.#phase
    return new Promise((resolve) => {
      const correlation = this.#nextCorrelation++
      this.#waiting.set(correlation, {
        answer: resolve as (body: unknown) => void,
        refuse: (errorCode) => resolve(refused(errorCode)),
      })
      operation(core, correlation as Correlation<Answer>, this.#now())
      this.#drain()
    })
  }

  /** Runs an operation that returns its result synchronously, then performs its effects. */
  ask<Answer>(operation: (core: Core, now: Now) => Answer, refused: (errorCode: number) => Answer): Answer {
    if (this.#phase.kind !== 'active') return refused(this.#refusal())
    const answer = operation(this.#phase.core, this.#now())
    this.#drain()
    return answer
  }

  /** Called when leadership ends. Pending requests fail with NOT_COORDINATOR. */
  close(): void {
    this.#stopWork()
    this.#phase = { kind: 'closed' }
  }

  #refusal(): number {
    return this.#phase.kind === 'closed' ? ErrorCode.NOT_COORDINATOR : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  }

  async #load(token: symbol): Promise<void> {
    const { replicas, changes, scheduler, logger } = this.#dependencies
    const isCurrent = () => 'token' in this.#phase && this.#phase.token === token
    const view = this.#dependencies.view()
    const core = this.#dependencies.createCore()
    const startedMs = scheduler.monotonicMs()
    const outcome =
      view === null || view.role !== 'leader'
        ? ({ kind: 'failed', reason: 'this broker is not the leader' } as const)
        : await loadPartition(
            { view, core, bufferBytesMax: this.#options.loadBufferBytes, isCurrent, changes, replicas },
            scheduler,
          )
    if (!isCurrent() || outcome.kind === 'abandoned') return
    if (outcome.kind === 'loaded' && view !== null) {
      const elapsedMs = scheduler.monotonicMs() - startedMs
      logger.info(
        {
          event: 'coordinator-loaded',
          records: outcome.recordCount,
          durationMs: Math.round(elapsedMs),
          leaderEpoch: this.#leaderEpoch,
        },
        `Finished loading the coordinator partition in ${Math.round(elapsedMs)} ms: this broker is its coordinator`,
      )
      this.#activate(core, view, elapsedMs)
      return
    }
    logger.error(
      { event: 'coordinator-load-failed', reason: outcome.kind === 'failed' ? outcome.reason : '' },
      `Failed to load the coordinator partition; retrying in ${LOAD_RETRY_MS} ms`,
    )
    this.#phase = { kind: 'failed', token }
    scheduler.after(LOAD_RETRY_MS, () => {
      if (isCurrent()) this.load()
    })
  }

  #activate(core: Core, view: PartitionView, elapsedMs: number): void {
    const { replicas, scheduler, logger } = this.#dependencies
    const pipeline = new AppendPipeline(
      { writeTimeoutMs: this.#options.writeTimeoutMs },
      {
        replicas,
        view,
        scheduler,
        logger,
        now: () => this.#now(),
        settled: () => {
          this.#drain()
          this.#dependencies.changes.notify()
        },
        lost: (reason) => this.#reload(reason),
      },
    )
    this.#phase = { kind: 'active', core, pipeline }
    core.loaded(this.#now())
    this.#dependencies.onLoaded(core, elapsedMs)
    this.#drain()
    this.#dependencies.changes.notify()
  }

  /** After an append with an unknown outcome, discards the in-memory state and rebuilds it from the log. */
  #reload(reason: string): void {
    if (this.#phase.kind !== 'active') return
    this.#dependencies.logger.warn(
      { event: 'coordinator-reload', reason, leaderEpoch: this.#leaderEpoch },
      `Reloading the coordinator partition because the result of a write is unknown: ${reason}`,
    )
    this.#stopWork()
    this.load()
  }

  #stopWork(): void {
    this.#dependencies.changes.notify()
    if (this.#phase.kind === 'active') this.#phase.pipeline.close()
    this.#coreTimer.cancel()
    this.#pipelineTimer.cancel()
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    for (const { refuse } of waiting) refuse(ErrorCode.NOT_COORDINATOR)
  }

  /** Performs the core's effects. A rejected append can produce more effects, so this loops instead of recursing. */
  #drain(): void {
    if (this.#draining) return
    this.#draining = true
    try {
      while (this.#phase.kind === 'active') {
        const effects = this.#phase.core.takeEffects()
        if (effects.length === 0) break
        for (const effect of effects) {
          if (effect.kind === 'append') this.#phase.pipeline.enqueue(effect.append)
          else if (effect.kind === 'event') logEvent(this.#dependencies.logger, effect.event)
          else this.#answer(effect.correlation, effect.body)
        }
      }
    } finally {
      this.#draining = false
    }
    this.#armTimers()
  }

  /** A second response, after a timeout, is ignored. */
  #answer(correlation: number, body: unknown): void {
    const waiting = this.#waiting.get(correlation)
    if (waiting === undefined) return
    this.#waiting.delete(correlation)
    waiting.answer(body)
  }

  #armTimers(): void {
    if (this.#phase.kind !== 'active') return
    this.#coreTimer.set(this.#phase.core.nextDeadlineMs())
    this.#pipelineTimer.set(this.#phase.pipeline.nextDeadlineMs())
  }

  #expire(who: 'core' | 'pipeline'): void {
    if (this.#phase.kind !== 'active') return
    if (who === 'core') this.#phase.core.expire(this.#now())
    else this.#phase.pipeline.expire()
    this.#drain()
  }

  #now(): Now {
    const { calendar } = this.#dependencies
    return { wallMs: calendar.wallMs(), expiryTimeMs: expiryTimeMs(calendar), monotonicMs: calendar.monotonicMs() }
  }
}

interface Waiting {
  readonly answer: (body: unknown) => void
  readonly refuse: (errorCode: number) => void
}
