import { BrokerConnection, clientKeys, KafkaClient, securityOf } from '@kavka/client'
import type { BrokerAddress, ClientProperties, ConnectionSecurity } from '@kavka/client'
import { rowsOf, systemScheduler } from '@kavka/kernel'

const REQUEST_MS_MAX = 5000
/** A TLS handshake and SASL authentication need several round trips, and all clients connect at once. */
const SETUP_MS_MAX = { plaintext: 1000, secured: 3000 }

/** Opens connections with the user's TLS and SASL settings, and closes them all at the end of a run. */
export class ClusterAccess {
  /** Only connection settings. A user's `group.id` or `acks` must not reach the test clients. */
  readonly properties: ClientProperties
  readonly admin: KafkaClient
  readonly #security: ConnectionSecurity
  readonly #connections = new Set<BrokerConnection>()

  constructor(properties: ClientProperties) {
    const known = new Set([...rowsOf(clientKeys)].map(([, { name }]) => name))
    this.properties = {
      'request.timeout.ms': REQUEST_MS_MAX,
      ...Object.fromEntries(Object.entries(properties).filter(([name]) => known.has(name))),
      'client.id': 'kavka-chaos',
    }
    this.admin = new KafkaClient({ ...this.properties, 'request.timeout.ms': 30_000 })
    this.#security = securityOf(this.admin.config)
  }

  /** The connection never retries, so its user sees every response. */
  async open(address: BrokerAddress): Promise<BrokerConnection> {
    const setupTimeoutMs = SETUP_MS_MAX[this.admin.config.securityProtocol === 'PLAINTEXT' ? 'plaintext' : 'secured']
    const options = {
      clientId: 'kavka-chaos',
      requestTimeoutMs: REQUEST_MS_MAX,
      setupTimeoutMs,
      security: this.#security,
    }
    const connection = await BrokerConnection.open(address, options, systemScheduler)
    for (const one of this.#connections) if (!one.isOpen) this.#connections.delete(one)
    this.#connections.add(connection)
    return connection
  }

  close(): void {
    for (const connection of this.#connections) connection.close()
    this.admin.close()
  }
}
