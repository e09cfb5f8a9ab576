/** Loads the global tables, and then keeps them up to date beside the processing loop. */
import { abortable } from '@kavka/client-api/connection'
import { Signal } from '@kavka/kernel'
import type { Environment } from '../base/environment.ts'
import type { PartitionLag } from '../base/metrics.ts'
import { GlobalTableReader } from './global-table-reader.ts'

const NEW_PARTITIONS_INTERVAL_MS = 30_000

export class GlobalTables {
  readonly #environment: Environment
  readonly #ending: AbortSignal
  readonly #readers: readonly GlobalTableReader[]
  readonly #changed = new Signal()
  /** Never rejects. */
  #following = Promise.resolve()

  constructor(environment: Environment, ending: AbortSignal) {
    this.#environment = environment
    this.#ending = ending
    this.#readers = environment.topology.globalTables.map((table) => new GlobalTableReader(environment, table, ending))
    for (const { partitions } of this.#readers) partitions.changed.subscribe(() => this.#changed.notify())
  }

  get lags(): PartitionLag[] {
    return this.#readers.flatMap(({ lags }) => lags)
  }

  /** Resolves when every table is loaded. */
  async start(): Promise<void> {
    if (this.#readers.length === 0) return
    for (const reader of this.#readers) await reader.open()
    const loaded = Promise.withResolvers<void>()
    this.#following = this.#follow(loaded.resolve).catch((error: unknown) => {
      if (error !== this.#ending.reason) this.#environment.fail(error)
    })
    await abortable(loaded.promise, this.#ending)
  }

  /** Call it after `ending` has aborted. */
  async release(): Promise<void> {
    this.#changed.notify()
    await this.#following
    for (const { partitions } of this.#readers) partitions.close()
  }

  /** One loop serves all tables, because commits of their shared state must not overlap. */
  async #follow(onLoaded: () => void): Promise<void> {
    const { scheduler } = this.#environment
    let checkedMs = scheduler.monotonicMs()
    while (!this.#ending.aborted) {
      const changes = this.#changed.count
      if (scheduler.monotonicMs() - checkedMs >= NEW_PARTITIONS_INTERVAL_MS) {
        for (const reader of this.#readers) await reader.addNewPartitions()
        checkedMs = scheduler.monotonicMs()
      }
      let hasMoved = false
      for (const reader of this.#readers) hasMoved = (await reader.apply()) || hasMoved
      if (this.#readers.every(({ isLoaded }) => isLoaded)) onLoaded()
      if (!hasMoved)
        await this.#changed.until(() => this.#changed.count !== changes, scheduler, NEW_PARTITIONS_INTERVAL_MS)
    }
  }
}
