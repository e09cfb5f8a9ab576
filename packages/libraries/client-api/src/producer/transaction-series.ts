/** The transactions of one producer, which run one at a time on their own core producer. */
import type { Producer as CoreProducer } from '@kavka/client'
import { abortable } from '../base/abortable.ts'
import { invalid } from '../base/arguments.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Logger } from '../types/logger.ts'
import type { Transaction } from '../types/producer.ts'
import { disconnectedError, LazyCore } from './lazy-core.ts'
import type { SendRules } from './sending.ts'
import { beginTransaction, transactionError } from './transaction.ts'

interface SeriesDeps {
  readonly create: () => Promise<CoreProducer>
  readonly rules: SendRules
  readonly checkConnected: () => void
  readonly logger: Logger
}

export class TransactionSeries {
  readonly #deps: SeriesDeps
  readonly #core: LazyCore
  #current: Transaction | 'beginning' | null = null
  /** The recovery after a failed abort, which is `needed` until it has succeeded. */
  #recovery: Promise<void> | 'needed' | null = null

  constructor(deps: SeriesDeps) {
    this.#deps = deps
    this.#core = new LazyCore(deps.create, (core) => core.initTransactions())
  }

  async begin(signal: AbortSignal | undefined): Promise<Transaction> {
    if (this.#current !== null)
      throw invalid('There is already an ongoing transaction for this producer. Commit or abort it first')
    signal?.throwIfAborted()
    this.#current = 'beginning'
    try {
      const core = await abortable(this.#prepare(), signal)
      if (core !== this.#core.ready) throw disconnectedError()
      const onEnd = (isClean: boolean): void => {
        this.#current = null
        if (!isClean) this.#recovery = 'needed'
      }
      this.#current = beginTransaction(core, { ...this.#deps, onEnd })
      return this.#current
    } catch (error) {
      this.#current = null
      throw error
    }
  }

  /** Aborts the open transaction, which would otherwise block `read_committed` consumers until its timeout. */
  close(timeoutMs: number): Promise<void> {
    return this.#core.close(timeoutMs, () => this.#abortCurrent())
  }

  async #abortCurrent(): Promise<void> {
    try {
      if (this.#current !== 'beginning') await this.#current?.[Symbol.asyncDispose]()
    } catch (error) {
      this.#deps.logger.warn(`Failed to abort the open transaction on disconnect: ${translateError(error).message}`)
    }
  }

  /**
   * The recovery presents the current epoch. The coordinator accepts it after a transaction timeout, but not after a
   * newer producer has fenced this one (KIP-360).
   */
  async #prepare(): Promise<CoreProducer> {
    const core = await this.#core.open()
    if (this.#recovery === 'needed') this.#recovery = core.initTransactions()
    try {
      await this.#recovery
      this.#recovery = null
      return core
    } catch (error) {
      this.#recovery = 'needed'
      throw transactionError(error)
    }
  }
}
