/**
 * Lowers the replication factor of auto-created topics to 1 on a single-node cluster. Otherwise a node that is
 * configured for several brokers could never create its internal topics, and consumer groups would retry forever. The
 * node first waits briefly for other brokers to start. It lowers the factor only if it is the only controller and no
 * broker of another host has ever registered. The topics gain their other replicas when brokers join.
 */
import type { Clock, Logger } from '@kavka/kernel'
import { hostCount } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'

const OTHER_BROKERS_WAIT_MS = 3_000

export interface LoneBrokerDependencies {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly logger: Logger
  readonly image: () => Pick<MetadataImage, 'brokers'>
  readonly isOnlyController: () => boolean
}

export class LoneBroker {
  readonly #deps: LoneBrokerDependencies
  #askedFirstMs: number | null = null
  #hasLogged = false

  constructor(dependencies: LoneBrokerDependencies) {
    this.#deps = dependencies
  }

  /** Returns the replication factor to request instead of the configured `wanted`. */
  replicationFactorOf(topic: string, wanted: number): number {
    const { clock, logger, image, isOnlyController } = this.#deps
    if (!isOnlyController() || wanted <= 1 || hostCount(image()) > 1) return wanted
    this.#askedFirstMs ??= clock.monotonicMs()
    if (clock.monotonicMs() - this.#askedFirstMs < OTHER_BROKERS_WAIT_MS) return wanted
    if (!this.#hasLogged)
      logger.warn(
        { topic, wanted },
        'The cluster has only one broker, so auto-created topics have one replica until more brokers join',
      )
    this.#hasLogged = true
    return 1
  }
}
