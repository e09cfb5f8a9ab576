/**
 * Kafka requests from this broker to others, over the inter-broker listener. Responses arrive in order, so each kind of
 * traffic has its own connection to a broker, opened on demand: a slow DLQ topic must not delay share state writes.
 */
import type { Scheduler, Signal, TimerHandle } from '@kavka/kernel'
import { BrokerConnection } from '@kavka/client'
import type { RequestBody, ResponseOf } from '@kavka/client'
import type { MetadataImage } from '@kavka/controller'
import type { ApiName, NodeId, Uuid } from '@kavka/protocol'
import type { Net, NodeTrust } from '@kavka/network'
import type { BrokerChannel } from '@kavka/coordinator'
import { addressOf } from '../metadata/cluster-view.ts'
import { brokerProofOf } from './broker-proof.ts'

export interface BrokerChannelsDependencies {
  readonly scheduler: Scheduler
  readonly net: Pick<Net, 'connect'>
  readonly trust: Pick<NodeTrust, 'connectionTo'>
  readonly imageChanges: Signal
  image(): MetadataImage
}

export interface BrokerChannelsOptions {
  readonly nodeId: NodeId
  readonly interBrokerListener: string
  readonly requestTimeoutMs: number
}

const SETUP_TIMEOUT_MS = 5_000
/** Lets requests in flight complete when a broker is fenced during its controlled shutdown. */
const STALE_GRACE_MS = 500

export type Traffic =
  | 'transactions'
  | 'share-state'
  | 'dead-letters'
  | 'metrics'
  | 'reports'
  | 'probes'
  | 'placement'
  | 'repair'
  | 'backup'
  | 'links'

interface PooledConnection {
  readonly key: string
  readonly nodeId: NodeId
  /** Identifies the remote process. A restarted broker may keep its address, or keep its host name on another host. */
  readonly incarnationId: Uuid
  readonly opening: Promise<BrokerConnection>
  /** This timer runs while the remote broker is fenced or has been replaced. */
  grace: TimerHandle | null
}

interface ReachableBroker {
  readonly host: string
  readonly port: number
  readonly incarnationId: Uuid
}

export class BrokerChannels {
  readonly #options: BrokerChannelsOptions
  readonly #deps: BrokerChannelsDependencies
  readonly #pool = new Map<string, PooledConnection>()
  readonly #unsubscribe: () => void
  #closed = false

  constructor(options: BrokerChannelsOptions, deps: BrokerChannelsDependencies) {
    this.#options = options
    this.#deps = deps
    this.#unsubscribe = deps.imageChanges.subscribe(() => this.#expireStaleConnections())
  }

  channel(traffic: Traffic): BrokerChannel {
    return { request: (nodeId, api, body) => this.#request(traffic, nodeId, api, body) }
  }

  async #request<Name extends ApiName>(
    traffic: Traffic,
    nodeId: NodeId,
    api: Name,
    body: RequestBody<Name>,
  ): Promise<ResponseOf<Name> | null> {
    try {
      const connection = await this.#connectionTo(`${traffic} ${nodeId}`, nodeId)
      const brokerProof = brokerProofOf(this.#deps.image(), this.#options.nodeId, nodeId)
      return connection === null ? null : await connection.request(api, body, { brokerProof })
    } catch {
      // The next request replaces a failed connection, and the caller retries.
      return null
    }
  }

  /**
   * A host that loses power does not close its connections. Requests to a broker therefore fail as soon as that broker
   * is fenced or replaced.
   */
  #expireStaleConnections(): void {
    for (const pooled of this.#pool.values()) {
      if (pooled.grace !== null || !this.#isStale(pooled)) continue
      pooled.grace = this.#deps.scheduler.after(STALE_GRACE_MS, () => {
        pooled.grace = null
        if (this.#isStale(pooled)) this.#drop(pooled)
      })
    }
  }

  #isStale({ nodeId, incarnationId }: PooledConnection): boolean {
    return incarnationId !== this.#reachable(nodeId)?.incarnationId
  }

  /** Returns null if the broker is fenced or has no inter-broker listener. */
  #reachable(nodeId: NodeId): ReachableBroker | null {
    const image = this.#deps.image()
    const at = addressOf(image, nodeId, this.#options.interBrokerListener)
    return at === null
      ? null
      : { host: at.host, port: at.port, incarnationId: image.brokers.get(nodeId)!.incarnationId }
  }

  #drop(pooled: PooledConnection): void {
    if (this.#pool.get(pooled.key) === pooled) this.#pool.delete(pooled.key)
    this.#discard(pooled)
  }

  close(): void {
    this.#closed = true
    this.#unsubscribe()
    for (const pooled of this.#pool.values()) this.#discard(pooled)
    this.#pool.clear()
  }

  async #connectionTo(key: string, nodeId: NodeId): Promise<BrokerConnection | null> {
    const broker = this.#reachable(nodeId)
    if (broker === null || this.#closed) return null
    const known = this.#pool.get(key)
    if (known?.incarnationId === broker.incarnationId) {
      const connection = await known.opening.catch(() => null)
      if (connection?.isOpen === true) return connection
    }
    if (known !== undefined && this.#pool.get(key) === known) this.#drop(known)
    return this.#pool.get(key)?.opening ?? this.#open(key, nodeId, broker)
  }

  #open(key: string, nodeId: NodeId, { host, port, incarnationId }: ReachableBroker): Promise<BrokerConnection> {
    const { requestTimeoutMs } = this.#options
    const { scheduler, net, trust } = this.#deps
    const security = trust.connectionTo({ host, port })
    const options = {
      clientId: `broker-${this.#options.nodeId}`,
      requestTimeoutMs,
      setupTimeoutMs: SETUP_TIMEOUT_MS,
      security,
    }
    const opening = BrokerConnection.open({ host, port }, options, scheduler, (address) => net.connect(address))
    const pooled = { key, nodeId, incarnationId, opening, grace: null }
    this.#pool.set(key, pooled)
    // The image may have changed while the caller waited for the previous connection.
    this.#expireStaleConnections()
    // Discards the connection if `close` was called while it was opening.
    opening.then(
      () => this.#closed && this.#discard(pooled),
      () => {
        security.failed()
        if (this.#pool.get(key) === pooled) this.#pool.delete(key)
      },
    )
    return opening
  }

  #discard({ opening, grace }: PooledConnection): void {
    grace?.cancel()
    opening.then(
      (connection) => connection.close(),
      () => {},
    )
  }
}
