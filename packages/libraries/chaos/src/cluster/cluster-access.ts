import { BrokerConnection, clientKeys, KafkaClient, securityOf } from '@kavka/client'
import type { BrokerAddress, ClientProperties, Connect, ConnectionSecurity } from '@kavka/client'
import { rowsOf, systemScheduler } from '@kavka/kernel'
import type { ChaosCluster } from './chaos-cluster.ts'

const REQUEST_MS_MAX = 5000
/** A deployed cluster can be distant and secured, and all clients connect at once. */
const SETUP_MS_MAX = { managed: 1000, deployed: REQUEST_MS_MAX }

const connectDirectly: Connect = (address, options) => BrokerConnection.open(address, options, systemScheduler)

/** Opens connections with the user's TLS and SASL settings, and closes them all at the end of a run. */
export class ClusterAccess {
  /** Only connection settings. A user's `group.id` or `acks` must not reach the test clients. */
  readonly properties: ClientProperties
  readonly admin: KafkaClient
  /** For health checks. It abandons the dead connection to a restarted node sooner than `admin`. */
  readonly monitor: KafkaClient
  readonly connect: Connect
  readonly #setupTimeoutMs: number
  readonly #security: ConnectionSecurity
  readonly #connections = new Set<BrokerConnection>()

  constructor(cluster: Pick<ChaosCluster, 'clientProperties' | 'connect' | 'isManaged'>) {
    const { clientProperties: properties, connect = connectDirectly, isManaged } = cluster
    this.connect = connect
    this.#setupTimeoutMs = SETUP_MS_MAX[isManaged ? 'managed' : 'deployed']
    const known = new Set([...rowsOf(clientKeys)].map(([, { name }]) => name))
    this.properties = {
      'request.timeout.ms': REQUEST_MS_MAX,
      ...Object.fromEntries(Object.entries(properties).filter(([name]) => known.has(name))),
      'client.id': 'kavka-chaos',
    }
    this.admin = new KafkaClient({ ...this.properties, 'request.timeout.ms': 30_000 }, { connect })
    this.monitor = new KafkaClient(this.properties, { connect })
    this.#security = securityOf(this.admin.config)
  }

  /** The connection never retries, so its user sees every response. */
  async open(address: BrokerAddress): Promise<BrokerConnection> {
    const options = {
      clientId: 'kavka-chaos',
      requestTimeoutMs: REQUEST_MS_MAX,
      setupTimeoutMs: this.#setupTimeoutMs,
      security: this.#security,
    }
    const connection = await this.connect(address, options)
    for (const one of this.#connections) if (!one.isOpen) this.#connections.delete(one)
    this.#connections.add(connection)
    return connection
  }

  close(): void {
    for (const connection of this.#connections) connection.close()
    this.admin.close()
    this.monitor.close()
  }
}
