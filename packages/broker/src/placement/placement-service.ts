/**
 * Placement operations on one broker: it reports plans and progress, and runs the operation while it is the runner.
 * A cluster that uses none of this loads no planner and has no timer.
 */
import { placementRunnerOf, runningOperation } from '@kavka/controller'
import { Signal } from '@kavka/kernel'
import { reportIn, reportRequest } from '@kavka/protocol'
import type { PlacementPlanReport, PlacementStatusReport, QueryOf } from '@kavka/protocol'
import type { PlacementDependencies } from './dependencies.ts'
import type { PlacementRunner } from './placement-runner.ts'
import { growthIntent } from './replica-growth.ts'

const STALE_PAUSE_MS = 200
const FAILURE_PAUSE_MS = 5_000

export class PlacementService {
  readonly #deps: PlacementDependencies
  readonly #unsubscribe: () => void
  readonly #stops = new Signal()
  #runner: PlacementRunner | null = null
  #isLooping = false
  #isStopped = false

  constructor(deps: PlacementDependencies) {
    this.#deps = deps
    this.#unsubscribe = deps.imageChanges.subscribe(() => this.#wake())
  }

  /** Has the progress only on the runner. */
  get localStatus(): PlacementStatusReport {
    const image = this.#deps.image()
    const config = this.#deps.config()
    const running = runningOperation(image)
    return {
      operation: image.placement.operation,
      progress: running && (this.#runner?.progressOf(running.id) ?? null),
      runner: placementRunnerOf(image),
      modes: [...image.placement.modes].map(([broker, { mode }]) => ({ broker, mode })),
      throttleBytesPerSecond: running?.throttleBytesPerSecond || config.kavkaRebalanceThrottleBytesPerSecond,
      isContinuous: config.kavkaRebalanceContinuousEnable,
    }
  }

  async status(): Promise<PlacementStatusReport> {
    const { nodeId, brokers } = this.#deps
    const runner = placementRunnerOf(this.#deps.image())
    if (runner === null || runner === nodeId || runningOperation(this.#deps.image()) === null) return this.localStatus
    const response = await brokers.request(runner, 'DescribeReport', reportRequest('placement-status', 'local'))
    const [remote, local] = [reportIn('placement-status', response), this.localStatus]
    return remote !== null && remote.operation?.id === local.operation?.id ? remote : local
  }

  async plan(query: QueryOf<'placement-plan'>): Promise<PlacementPlanReport> {
    const { preview } = await import('./preview.ts')
    return preview(this.#deps, query)
  }

  stop(): void {
    this.#isStopped = true
    this.#unsubscribe()
    this.#stops.notify()
  }

  #hasWork(): boolean {
    const image = this.#deps.image()
    if (this.#isStopped || placementRunnerOf(image) !== this.#deps.nodeId) return false
    const config = this.#deps.config()
    return (
      image.placement.operation !== null ||
      config.kavkaRebalanceContinuousEnable ||
      growthIntent(image, config) !== null
    )
  }

  #wake(): void {
    if (this.#isLooping) return
    this.#isLooping = true
    // The dynamic settings are applied after the notification.
    void Promise.resolve().then(() => this.#loop())
  }

  async #loop(): Promise<void> {
    const { scheduler, logger } = this.#deps
    while (this.#hasWork()) {
      const pauseMs = await this.#tick().catch((error: unknown) => {
        // The operation is stored in the metadata, so a new runner object loses nothing.
        logger.error({ err: error }, 'Failed to advance the placement operation; planning again')
        this.#runner = null
        return FAILURE_PAUSE_MS
      })
      await this.#stops.until(() => this.#isStopped, scheduler, pauseMs)
    }
    this.#runner = null
    this.#isLooping = false
  }

  async #tick(): Promise<number> {
    // A broker that is starting or isolated may see an operation that ended long ago.
    if (!this.#deps.isCurrentBroker()) return STALE_PAUSE_MS
    this.#runner ??= new (await import('./placement-runner.ts')).PlacementRunner(this.#deps)
    return this.#runner.tick()
  }
}
