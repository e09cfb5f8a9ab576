/** Carries the calls of an HTTP service to other brokers. A connection carries one call at a time and is reused. */
import { brokerProofOf } from '@kavka/broker'
import { ClientClosedError, ClientError } from '@kavka/client'
import type { BrokerConnection } from '@kavka/client'
import type { PeerCallOptions, Peers } from '@kavka/http'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import { dialBroker } from './broker-connector.ts'
import type { BrokerConnectorDeps, BrokerConnectorOptions } from './broker-connector.ts'

export interface PeerClientOptions extends Omit<BrokerConnectorOptions, 'listener'> {
  readonly service: string
}

const IDLE_CONNECTIONS_MAX = 8
const CONNECTION = { clientId: 'kavka-broker', requestTimeoutMs: 5_000, setupTimeoutMs: 2_000 }

export class PeerClient implements Peers {
  readonly #options: PeerClientOptions
  readonly #deps: BrokerConnectorDeps
  readonly #idle = new Map<number, BrokerConnection[]>()
  readonly #busy = new Set<BrokerConnection>()
  #isClosed = false

  constructor(options: PeerClientOptions, deps: BrokerConnectorDeps) {
    this.#options = options
    this.#deps = deps
  }

  async call(brokerId: number, payload: Buffer, { timeoutMs, signal }: PeerCallOptions): Promise<Buffer | null> {
    const { nodeId, service } = this.#options
    const connection = await this.#connect(brokerId)
    const abort = (): void => connection.close()
    this.#busy.add(connection)
    signal?.addEventListener('abort', abort)
    try {
      if (this.#isClosed || signal?.aborted === true) throw new ClientClosedError()
      const brokerProof = brokerProofOf(this.#deps.image(), nodeId, brandedNodeId(brokerId))
      return (await connection.request('CallService', { service, payload }, { timeoutMs, brokerProof })).payload
    } finally {
      signal?.removeEventListener('abort', abort)
      this.#busy.delete(connection)
      const idle = this.#idle.get(brokerId) ?? []
      if (this.#isClosed || idle.length >= IDLE_CONNECTIONS_MAX) connection.close()
      else this.#idle.set(brokerId, [...idle, connection])
    }
  }

  close(): void {
    this.#isClosed = true
    for (const connection of [...this.#busy, ...[...this.#idle.values()].flat()]) connection.close()
  }

  async #connect(brokerId: number): Promise<BrokerConnection> {
    const idle = this.#idle.get(brokerId) ?? []
    for (let connection = idle.pop(); connection !== undefined; connection = idle.pop())
      if (connection.isOpen) return connection
    const { endpoints = [] } = this.#deps.image().brokers.get(brandedNodeId(brokerId)) ?? {}
    const endpoint = endpoints.find(({ listener }) => listener === this.#options.interBrokerListener)
    if (endpoint === undefined) throw new ClientError(`Broker ${brokerId} is not registered`)
    return dialBroker(endpoint, CONNECTION, this.#deps)
  }
}
