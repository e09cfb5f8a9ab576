/** The loop of the broker that runs placement operations. This module is loaded on first use. */
import { runningOperation } from '@kavka/controller'
import type { PlacementProgress } from '@kavka/protocol'
import { Downtimes } from './broker-roles.ts'
import { automaticIntent } from './continuous.ts'
import { sendCommand } from './controller-calls.ts'
import type { PlacementDependencies } from './dependencies.ts'
import { OperationRun } from './operation-run.ts'
import { growthIntent } from './replica-growth.ts'

const BUSY_PAUSE_MS = 100
const IDLE_PAUSE_MS = 500
const STALLED_PAUSE_MS = 1_000
const GROWTH_RETRY_MS = 30_000
/** An ended operation is kept for status requests. Afterwards, an earlier version can join the cluster again. */
const KEEP_ENDED_MS = 3_600_000

export class PlacementRunner {
  readonly #deps: PlacementDependencies
  readonly #downtimes = new Downtimes()
  #run: OperationRun | null = null
  #checkedMs = -Infinity
  #growsFromMs = -Infinity

  constructor(deps: PlacementDependencies) {
    this.#deps = deps
  }

  progressOf(operationId: number): PlacementProgress | null {
    return this.#run?.id === operationId ? this.#run.progress : null
  }

  /** Resolves with the pause before the next call. */
  async tick(): Promise<number> {
    const image = this.#deps.image()
    this.#downtimes.update(image, this.#deps.scheduler.monotonicMs())
    const running = runningOperation(image)
    if (this.#run !== null && this.#run.id !== running?.id) {
      await this.#run.cancel()
      if (image.placement.operation?.state === 'cancelled') this.#postponeGrowth()
      this.#run = null
      this.#checkedMs = this.#deps.scheduler.monotonicMs()
      return 0
    }
    if (running === null) return this.#idle().then(() => IDLE_PAUSE_MS)
    this.#run ??= new OperationRun(running, this.#deps, this.#downtimes)
    await this.#run.advance(running)
    return this.#run.isStalled ? STALLED_PAUSE_MS : BUSY_PAUSE_MS
  }

  async #idle(): Promise<void> {
    const { scheduler } = this.#deps
    const { operation } = this.#deps.image().placement
    if (operation !== null && scheduler.wallMs() - operation.endedAtMs > KEEP_ENDED_MS)
      await sendCommand(this.#deps, { kind: 'forget', operationId: operation.id })
    if (await this.#grow()) return
    const { kavkaRebalanceContinuousEnable, kavkaRebalanceIntervalMs } = this.#deps.config()
    if (!kavkaRebalanceContinuousEnable || scheduler.monotonicMs() - this.#checkedMs < kavkaRebalanceIntervalMs) return
    this.#checkedMs = scheduler.monotonicMs()
    const intent = await automaticIntent(this.#deps, this.#downtimes)
    if (intent === null) return
    const failure = await sendCommand(this.#deps, { kind: 'start', intent, throttleBytesPerSecond: 0 })
    if (failure !== null) this.#deps.logger.warn(`Continuous rebalancing failed to start an operation: ${failure}`)
  }

  /** Resolves with true if it has started an operation. */
  async #grow(): Promise<boolean> {
    const { scheduler, logger } = this.#deps
    if (scheduler.monotonicMs() < this.#growsFromMs) return false
    const intent = growthIntent(this.#deps.image(), this.#deps.config())
    if (intent === null) return false
    const failure = await sendCommand(this.#deps, { kind: 'start', intent, throttleBytesPerSecond: 0 })
    const { topics, replicationFactor } = intent
    const change = `the replication factor of ${topics!.length} topic(s) to ${replicationFactor}`
    if (failure === null) logger.info({ topics, replicationFactor }, `Raising ${change}, because brokers have joined`)
    else {
      logger.warn({ topics }, `Failed to raise ${change}: ${failure}`)
      this.#postponeGrowth()
    }
    return failure === null
  }

  #postponeGrowth(): void {
    this.#growsFromMs = this.#deps.scheduler.monotonicMs() + GROWTH_RETRY_MS
  }
}
