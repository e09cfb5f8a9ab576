import { ClientError } from '@kavka/client'
import type { BrokerConnection, RequestOf, ResponseOf } from '@kavka/client'
import type { ApiName, Encodable } from '@kavka/protocol'
import type { PartitionView } from '../history/operation.ts'
import type { ClusterView } from './cluster-view.ts'

/** The request was never sent, so it definitely had no effect. */
export class NotConnectedError extends Error {
  override readonly name = 'NotConnectedError'
}

/** A client process's connections. It keeps one per broker, because TLS and SASL make reconnecting expensive. */
export class BrokerClient {
  readonly #view: ClusterView
  readonly #connections = new Map<number, BrokerConnection>()
  #connection: BrokerConnection | null = null

  constructor(view: ClusterView) {
    this.#view = view
  }

  /** Connects to the broker unless already connected. Afterwards, `request` sends immediately. */
  async to(nodeId: number): Promise<this> {
    this.#connection = this.#connections.get(nodeId) ?? null
    if (this.#connection?.isOpen === true) return this
    const address = this.#view.address(nodeId)
    if (address === null) throw new NotConnectedError(`no address of broker ${nodeId}`)
    try {
      this.#connection = await this.#view.access.open(address)
      this.#connections.set(nodeId, this.#connection)
      return this
    } catch (error) {
      throw new NotConnectedError(String(error), { cause: error })
    }
  }

  /** Connects to the leader of a partition of the test topic. Returns null if there is none. */
  async toLeader(partition: number): Promise<PartitionView | null> {
    const known = this.#view.partition(`${this.#view.topic}-${partition}`)
    if (known === null || known.leader < 0) return null
    await this.to(known.leader)
    return known
  }

  async request<Name extends ApiName>(
    name: Name,
    versionMax: number,
    body: Encodable<RequestOf<Name>>,
  ): Promise<ResponseOf<Name>> {
    const connection = this.#connection
    if (connection === null) throw new NotConnectedError('not connected')
    try {
      return await connection.request(name, body, { versionMax })
    } catch (error) {
      connection.close()
      throw error
    }
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close()
    this.#connection = null
  }
}

/** Returns the error name to record in a history. `NOT_CONNECTED` is a definite failure. */
export function errorOf(error: unknown): string {
  if (error instanceof NotConnectedError) return 'NOT_CONNECTED'
  if (error instanceof ClientError) return 'CONNECTION_LOST'
  throw error
}
