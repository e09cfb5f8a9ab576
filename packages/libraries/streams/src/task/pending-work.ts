import type { AsyncStage, Origin } from '../operators/task-services.ts'

/** The asynchronous work of one task. */
export class PendingWork {
  readonly #stages: AsyncStage[] = []
  #waiter: PromiseWithResolvers<void> | null = null
  /** True while a timer callback runs or a serde loads a schema. The task then does nothing else. */
  isBlocked = false
  #blockCount = 0

  /** Describes the call that the task waits for. The text differs for each call. */
  get awaited(): string | null {
    if (this.isBlocked) return `timer callback or schema lookup ${this.#blockCount}`
    const origin = this.#stages.find(({ awaited }) => awaited !== null)?.awaited ?? null
    if (origin === null) return null
    const { record, timestamp } = origin
    return `mapValuesAsync for ${record === null ? `timestamp ${timestamp}` : `${record.topic}-${record.partition} at offset ${record.offset}`}`
  }

  get isIdle(): boolean {
    return !this.isBlocked && !this.hasCalls
  }

  get hasCalls(): boolean {
    for (const stage of this.#stages) if (!stage.isEmpty) return true
    return false
  }

  get acceptsInput(): boolean {
    if (this.isBlocked) return false
    for (const stage of this.#stages) if (stage.isFull) return false
    return true
  }

  /** Resolves when the task can continue. Null if nothing is pending. */
  get progress(): Promise<void> | null {
    if (this.isIdle) return null
    if (!this.isBlocked && this.#stages.some((stage) => stage.isReady)) return Promise.resolve()
    this.#waiter ??= Promise.withResolvers()
    return this.#waiter.promise
  }

  readonly wake = (): void => {
    this.#waiter?.resolve()
    this.#waiter = null
  }

  addStage(stage: AsyncStage): void {
    this.#stages.push(stage)
  }

  forwardReady(): void {
    if (!this.isBlocked) for (const stage of this.#stages) stage.forwardReady()
  }

  cancel(isCanceled: (origin: Origin) => boolean): void {
    for (const stage of this.#stages) stage.cancel(isCanceled)
  }

  blockOn(work: PromiseLike<unknown>, failed: (error: unknown) => void): void {
    this.isBlocked = true
    this.#blockCount++
    void Promise.resolve(work)
      .catch(failed)
      .finally(() => {
        this.isBlocked = false
        this.wake()
      })
  }
}
