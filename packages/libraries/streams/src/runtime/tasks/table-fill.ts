/**
 * Fills a new table store with the rows that its topic has before the task's offset. The rows reach no other operator,
 * because the application has processed them before. An interrupted fill starts again.
 */
import { TypedStore } from '../../operators/typed-store.ts'
import type { StoreDeclaration } from '../../operators/typed-store.ts'
import type { InputRecord } from '../../task/task-ports.ts'
import type { SubtopologySource } from '../../topology/topology.ts'
import { StreamsError } from '../../types/errors.ts'
import type { Environment } from '../base/environment.ts'
import { Lookups } from '../base/lookups.ts'
import { asError } from '../base/recoverable.ts'
import type { HeldTask } from './held-task.ts'

/** The application has skipped failed records before. Many failures show that the serde does not match the topic. */
const FAILURES_MIN = 10
const RETRY_MS = 200

export interface MissingRows {
  readonly store: StoreDeclaration
  readonly source: SubtopologySource
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

export class TableFill {
  readonly storeName: string
  readonly #environment: Environment
  readonly #task: HeldTask
  readonly #rows: MissingRows
  readonly #store: TypedStore
  readonly #signal: AbortSignal
  #offset: number
  #page: { readonly records: readonly InputRecord[]; readonly nextOffset: number } | 'loading' | null = null
  #partitionTime = -1
  #filled = 0
  #failed = 0
  #firstFailure = ''

  constructor(environment: Environment, task: HeldTask, rows: MissingRows, signal: AbortSignal) {
    this.storeName = rows.store.spec.name
    this.#environment = environment
    this.#task = task
    this.#rows = rows
    this.#store = new TypedStore(rows.store, { state: task.state, applicationId: task.subtopology.applicationId })
    this.#signal = signal
    this.#offset = rows.from
  }

  /** Writes one fetched page. Only the processing loop calls it, so that no write overlaps a commit. */
  step(): 'waiting' | 'progressed' | 'done' {
    const page = this.#page
    if (page === 'loading') return 'waiting'
    if (page !== null) {
      for (const record of page.records) this.#put(record)
      this.#offset = page.nextOffset
    }
    if (this.#offset >= this.#rows.to) return this.#finish()
    this.#page = 'loading'
    this.#load().catch((error: unknown) => this.#signal.aborted || this.#environment.fail(error))
    return 'progressed'
  }

  async #load(): Promise<void> {
    const { source, to } = this.#rows
    const { topic } = source
    const signal = this.#signal
    const lookups = new Lookups(this.#environment, signal)
    const page = await lookups.page({ topic, partition: this.#task.partition }, this.#offset)
    const records = page.records.filter(({ offset }) => offset < to)
    for (const record of records) {
      for (const part of ['key', 'value'] as const) {
        const bytes = record[part]
        const prepare = (): Promise<void> | undefined =>
          bytes === null ? undefined : source[part].prepareFor?.(bytes, topic, signal)
        for (let loading = prepare(); loading !== undefined; loading = prepare()) await loading
      }
    }
    if (page.nextOffset <= this.#offset) await this.#environment.admin.pause(RETRY_MS)
    this.#page = { records, nextOffset: page.nextOffset }
    this.#environment.wake()
  }

  #put(record: InputRecord): void {
    if (record.key === null) return
    const { source } = this.#rows
    const { topic, headers } = record
    try {
      const key = source.key.deserialize(record.key, topic) ?? null
      const value = record.value === null ? null : (source.value.deserialize(record.value, topic) ?? null)
      const time =
        source.timestamp?.({ key, value, timestamp: record.timestamp, headers }, this.#partitionTime) ??
        record.timestamp
      if (!Number.isSafeInteger(time) || time < 0) throw new RangeError(`Invalid timestamp ${time}`)
      this.#partitionTime = Math.max(this.#partitionTime, time)
      if (key !== null) this.#store.put(this.#store.keyBytes(key), value, time)
      this.#filled++
    } catch (error) {
      if (this.#failed++ === 0) this.#firstFailure = `offset ${record.offset}: ${asError(error).message}`
    }
  }

  #finish(): 'done' {
    const { logger } = this.#environment
    const subject = `store ${this.storeName} of task ${this.#task.id} from ${this.#rows.source.topic}-${this.#task.partition}`
    const failures = `${this.#failed} records cannot be read, the first at ${this.#firstFailure}`
    if (this.#failed >= FAILURES_MIN && this.#failed > this.#filled) {
      throw new StreamsError(
        `Failed to fill ${subject}: ${failures}. Correct the serde, or list the store in the option emptyStores`,
      )
    }
    if (this.#failed > 0) logger.warn(`Skipped records while filling ${subject}: ${failures}`)
    logger.info(`Filled ${subject} with ${this.#filled} records`)
    return 'done'
  }
}
