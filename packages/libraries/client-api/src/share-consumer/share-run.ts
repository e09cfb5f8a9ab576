/** A share consumer from `run` until `stop` or a crash. It leaves its group while all its handlers are late. */
import { ShareConsumer } from '@kavka/client'
import type { ClientDeps, ClientProperties } from '@kavka/client'
import { every, sleep, systemScheduler } from '@kavka/kernel'
import type { TopicPartition } from '@kavka/protocol'
import { StallLog } from '../base/stall-log.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Logger } from '../types/logger.ts'
import { DeliveryLoop } from './delivery-loop.ts'
import type { Work } from './delivery-loop.ts'
import { HandlerPool } from './handler-pool.ts'

const STALL_CHECK_MS = 5_000
const REJOIN_CHECK_MS = 100

export interface RunOptions {
  readonly open: () => Promise<{ properties: ClientProperties; deps: ClientDeps }>
  readonly properties: ClientProperties
  readonly topics: readonly string[]
  readonly work: Work
  readonly logger: Logger
  readonly signal: AbortSignal | undefined
  readonly acknowledgmentFailed: (partition: TopicPartition, offsets: readonly number[], error: Error) => void
}

export class ShareRun {
  /** Resolves after the member has left, with the error that ended it or null. */
  readonly ended: Promise<Error | null>
  #loop: DeliveryLoop | null = null
  #core: ShareConsumer | null = null
  #isStopped = false

  constructor(options: RunOptions) {
    const { signal } = options
    signal?.addEventListener('abort', this.stop)
    this.ended = this.#run(options)
      .then(() => null, translateError)
      .finally(() => signal?.removeEventListener('abort', this.stop))
  }

  readonly stop = (): void => {
    this.#isStopped = true
    this.#loop?.stop()
  }

  async #run(options: RunOptions): Promise<void> {
    const { open, work, logger } = options
    const opened = await open()
    const handlers = new HandlerPool(work.timeout, logger)
    const stalls = new StallLog(logger)
    const watchdog = every(systemScheduler, STALL_CHECK_MS, () =>
      stalls.update([...handlers.obstacles, ...(this.#core?.obstacles ?? [])], systemScheduler.monotonicMs()),
    )
    try {
      while (!this.#isStopped) {
        if (handlers.lateCount < work.concurrency) await this.#consume(options, opened, handlers)
        else await sleep(systemScheduler, REJOIN_CHECK_MS)
      }
    } finally {
      watchdog.cancel()
    }
  }

  async #consume(
    { properties, topics, work, logger, acknowledgmentFailed }: RunOptions,
    opened: Awaited<ReturnType<RunOptions['open']>>,
    handlers: HandlerPool,
  ): Promise<void> {
    // Without a retry count, the member waits for the end of any outage.
    const { retryPolicy: _unused, ...deps } = opened.deps
    const core = new ShareConsumer(
      {
        ...opened.properties,
        ...properties,
        'share.acknowledgement.mode': 'explicit',
        'share.acquire.mode': 'record_limit',
      },
      topics,
      { ...deps, warn: (message) => logger.warn(message) },
    )
    this.#core = core
    const loop = (this.#loop = new DeliveryLoop(core, work, handlers))
    core.onAcknowledged((partition, offsets, error) => {
      if (error === null) return
      loop.forgetLocks(partition, offsets)
      acknowledgmentFailed(partition, offsets, translateError(error))
    })
    try {
      await loop.run()
      if (!this.#isStopped)
        logger.error('All handlers have exceeded handlerTimeout. Leaving the share group until one returns')
    } finally {
      this.#core = null
      // The listener has reported any lost acknowledgments, and the coordinator expires the member.
      await core.close().catch((error: Error) => logger.warn(`Failed to leave the share group: ${error.message}`))
    }
  }
}
