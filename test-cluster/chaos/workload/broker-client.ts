import { ConnectionLostError } from '@kavka/client'
import type { BrokerConnection, RequestOf, ResponseOf } from '@kavka/client'
import type { ApiName, Encodable } from '@kavka/protocol'
import { openConnection } from '../../support/client/open-connection.ts'
import type { ClusterView } from './cluster-view.ts'

/** The request was never sent, so it definitely had no effect. */
export class NotConnectedError extends Error {
  override readonly name = 'NotConnectedError'
}

const CONNECT_MS_MAX = 1000
const RESPONSE_MS_MAX = 5000

/** A client process's connection to its current broker. */
export class BrokerClient {
  readonly #view: ClusterView
  #nodeId = -1
  #connection: BrokerConnection | null = null

  constructor(view: ClusterView) {
    this.#view = view
  }

  /** Connects to the broker unless already connected. Afterwards, `requestInVersion` sends immediately. */
  async to(nodeId: number): Promise<this> {
    if (this.#nodeId === nodeId && this.#connection?.isOpen === true) return this
    this.close()
    const address = this.#view.address(nodeId)
    if (address === null) throw new NotConnectedError(`no address of broker ${nodeId}`)
    try {
      this.#connection = await openConnection(address.host, address.port, CONNECT_MS_MAX)
      this.#nodeId = nodeId
      return this
    } catch (error) {
      throw new NotConnectedError(String(error), { cause: error })
    }
  }

  async requestInVersion<Name extends ApiName>(
    name: Name,
    version: number,
    body: Encodable<RequestOf<Name>>,
  ): Promise<ResponseOf<Name>> {
    const connection = this.#connection
    if (connection === null) throw new NotConnectedError('not connected')
    try {
      return await connection.requestInVersion(name, version, body, RESPONSE_MS_MAX)
    } catch (error) {
      connection.close()
      throw error
    }
  }

  close(): void {
    this.#connection?.close()
    this.#connection = null
    this.#nodeId = -1
  }
}

/** Returns the error name to record in a history. `NOT_CONNECTED` is a definite failure. */
export function errorOf(error: unknown): string {
  if (error instanceof NotConnectedError) return 'NOT_CONNECTED'
  if (error instanceof ConnectionLostError) return 'CONNECTION_LOST'
  throw error
}
