/**
 * A frozen broker keeps its connections open, and the cluster replaces it long before a request times out. While a
 * response is overdue, this asks another broker whether the unresponsive one has been fenced.
 */
import { every } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { addressText } from '../connection/broker-address.ts'
import type { BrokerAddress } from '../connection/broker-address.ts'
import type { BrokerView, ClusterView } from './cluster-view.ts'
import type { ConnectionPool } from './connection-pool.ts'

export const FENCING_CHECK_MS = 1_000

interface WatchDeps {
  readonly scheduler: Scheduler
  readonly pool: ConnectionPool
  readonly cluster: ClusterView
  readonly onFenced: (nodeId: number, address: BrokerAddress) => void
}

export class FencingWatch {
  readonly #deps: WatchDeps
  /** By address. It keeps the brokers that have left the metadata, because their connections may still be open. */
  readonly #nodeIds = new Map<string, number>()
  /** The brokers that have not responded to a check yet. */
  readonly #asked = new Set<number>()
  /** One timer serves all requests. Null while none is in flight. */
  #timer: TimerHandle | null = null
  #checks = 0

  constructor(deps: WatchDeps) {
    this.#deps = deps
  }

  learn(brokers: readonly BrokerView[]): void {
    for (const broker of brokers) this.#nodeIds.set(addressText(broker), broker.nodeId)
  }

  /** Call it before each request. */
  start(): void {
    if (this.#nodeIds.size > 1) this.#timer ??= every(this.#deps.scheduler, FENCING_CHECK_MS, () => this.#check())
  }

  close(): void {
    this.#nodeIds.clear()
    this.#stop()
  }

  #stop(): void {
    this.#timer?.cancel()
    this.#timer = null
  }

  #check(): void {
    const { pool, cluster } = this.#deps
    if (pool.isIdle) return this.#stop()
    const overdue = new Set(this.#overdue().map(({ nodeId }) => nodeId))
    if (overdue.size === 0) return
    const candidates = cluster.brokers.filter(({ nodeId }) => !this.#asked.has(nodeId))
    const others = candidates.filter(({ nodeId }) => !overdue.has(nodeId))
    const open = others.filter((broker) => pool.isOpen(broker))
    const preferred = open.length > 0 ? open : others
    // The brokers take turns, because one of them may be down or have stale metadata.
    const other = preferred[this.#checks++ % preferred.length]
    // If every broker has an overdue request, as with long polls, the first choice may be the frozen one.
    for (const broker of other === undefined ? candidates.slice(0, 2) : [other]) void this.#ask(broker)
  }

  #overdue(): { readonly nodeId: number; readonly address: BrokerAddress }[] {
    return this.#deps.pool.overdueAddresses().flatMap((address) => {
      const nodeId = this.#nodeIds.get(addressText(address))
      return nodeId === undefined ? [] : [{ nodeId, address }]
    })
  }

  async #ask(broker: BrokerView): Promise<void> {
    const { pool, onFenced } = this.#deps
    this.#asked.add(broker.nodeId)
    const response = await pool
      .get(broker)
      .then((connection) => connection.request('Metadata', { topics: [] }))
      .catch(() => null)
    this.#asked.delete(broker.nodeId)
    if (response === null) return
    for (const { nodeId, address } of this.#overdue())
      if (nodeId !== broker.nodeId && !response.brokers.some((one) => one.nodeId === nodeId)) onFenced(nodeId, address)
  }
}
