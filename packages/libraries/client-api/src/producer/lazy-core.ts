/** A core producer that is opened and prepared on demand. Concurrent callers share one attempt. */
import type { Producer as CoreProducer } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { translateError } from '../errors/translate-error.ts'
import { KafkaJSError } from '../errors/kafkajs-errors.ts'

export function disconnectedError(): KafkaJSError {
  return new KafkaJSError('The producer is disconnected')
}

export class LazyCore {
  readonly #create: () => Promise<CoreProducer>
  readonly #prepare: (core: CoreProducer) => Promise<unknown>
  #attempt: Promise<CoreProducer> | null = null
  #core: CoreProducer | null = null
  #isReady = false

  constructor(create: () => Promise<CoreProducer>, prepare: (core: CoreProducer) => Promise<unknown>) {
    this.#create = create
    this.#prepare = prepare
  }

  /** Null unless the core producer is open and prepared. */
  get ready(): CoreProducer | null {
    return this.#isReady ? this.#core : null
  }

  /** A failed attempt leaves nothing open. */
  open(): Promise<CoreProducer> {
    if (this.#attempt !== null) return this.#attempt
    const checkCurrent = (): void => {
      if (this.#attempt !== attempt) throw disconnectedError()
    }
    const attempt: Promise<CoreProducer> = this.#create()
      .then(async (core) => {
        checkCurrent()
        this.#core = core
        await this.#prepare(core)
        checkCurrent()
        this.#isReady = true
        return core
      })
      .catch((error: unknown) => {
        checkCurrent()
        this.cancelOpening()
        throw translateError(error)
      })
    this.#attempt = attempt
    return attempt
  }

  cancelOpening(): void {
    if (this.#isReady) return
    this.#core?.abort()
    this.#reset()
  }

  /**
   * Runs `finish`, flushes and closes. Pending operations fail after `timeoutMs`, so that retries cannot block a
   * shutdown.
   */
  async close(timeoutMs: number, finish?: () => Promise<void>): Promise<void> {
    const core = this.ready
    if (core === null) return this.cancelOpening()
    this.#reset()
    const timer = systemScheduler.after(timeoutMs, () => core.abort())
    await finish?.()
    await core.close()
    timer.cancel()
  }

  #reset(): void {
    this.#attempt = null
    this.#core = null
    this.#isReady = false
  }
}
