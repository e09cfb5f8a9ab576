/** One membership in a share group, from `run` until `stop` or a crash. */
import { ShareConsumer } from '@kavka/client'
import type { ClientDeps, ClientProperties } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { translateError } from '../errors/translate-error.ts'
import type { Logger } from '../types/logger.ts'
import { DeliveryLoop } from './delivery-loop.ts'
import type { Work } from './delivery-loop.ts'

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
  #isStopped = false

  constructor(options: RunOptions) {
    const { signal } = options
    signal?.addEventListener('abort', this.stop)
    this.ended = this.#consume(options)
      .then(() => null, translateError)
      .finally(() => signal?.removeEventListener('abort', this.stop))
  }

  readonly stop = (): void => {
    this.#isStopped = true
    this.#loop?.stop()
  }

  async #consume({ open, properties, topics, work, logger, acknowledgmentFailed }: RunOptions): Promise<void> {
    const opened = await open()
    if (this.#isStopped) return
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
    const loop = (this.#loop = new DeliveryLoop(core, work))
    core.onAcknowledged((partition, offsets, error) => {
      if (error === null) return
      loop.forgetLocks(partition, offsets)
      acknowledgmentFailed(partition, offsets, translateError(error))
    })
    try {
      await loop.run()
    } finally {
      // The listener has reported any lost acknowledgments, and the coordinator expires the member.
      await core.close().catch((error: Error) => logger.warn(`Failed to leave the share group: ${error.message}`))
    }
  }
}
