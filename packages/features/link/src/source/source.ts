/** A client of a link's source. */
import {
  ClientClosedError,
  ClientError,
  ConnectionLostError,
  DeadlineError,
  KafkaClient,
  RequestTimeoutError,
  withoutStoreFiles,
} from '@kavka/client'
import type { BrokerView } from '@kavka/client'
import type { BufferPool } from '@kavka/kernel'
import { ClientRole, SOURCE_CLIENT_ID_PREFIX } from '@kavka/protocol'
import type { LinkRecord, MetadataResponse } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { PartialSourceError, pollBrokers } from './broker-poll.ts'
import { ForeignClusterError, openChecked } from './checked-connection.ts'
import { bootstrapServersOf, configuredServersOf } from './known-brokers.ts'
import { decryptedProperties } from './stored-credentials.ts'

export type SourceTopic = MetadataResponse['topics'][number] & { readonly name: string }

/** A stopping broker disconnects once. A listener that requires TLS or SASL disconnects every time. */
const DISCONNECTS_MAX = 3
const DISCONNECT_ADVICE: Readonly<Partial<Record<string, string>>> = {
  PLAINTEXT:
    'The link uses neither TLS nor SASL. For a secured source, pass --source-config with a file that sets security.protocol',
  SSL: 'If the listener requires SASL, set security.protocol=SASL_SSL in the file of --source-config',
}

export class Source {
  readonly client: KafkaClient
  /** By subject: the last entries on which the brokers agreed. */
  readonly agreedDigests = new Map<string, string>()
  readonly #ports: LinkPorts
  readonly #link: LinkRecord
  readonly #unsubscribe: () => void
  readonly #byBroker = new Map<number, Source>()
  /** Polls the brokers. It is not restricted to those that were fresh, because they may all be gone. */
  #poller: Source | null = null
  #fresh: readonly BrokerView[] | null = null
  #wasComplete = false
  #wasReached = false
  #isClosed = false

  /** Throws ClientConfigError. With `buffers`, the caller can release the records of a response there. */
  constructor(ports: LinkPorts, link: LinkRecord, buffers?: BufferPool) {
    const { scheduler, random, stopped } = ports
    this.#ports = ports
    this.#link = link
    const properties = decryptedProperties(ports, link)
    const jaas = properties?.['sasl.jaas.config']
    this.client = new KafkaClient(
      {
        'default.api.timeout.ms': 15_000,
        'socket.connection.setup.timeout.ms': 5_000,
        ...properties,
        // A node of release 0.7.0 stores these options unchecked, and they must not name this broker's files.
        ...(jaas && { 'sasl.jaas.config': withoutStoreFiles(jaas) }),
        'bootstrap.servers': bootstrapServersOf(ports, link),
        // A source that runs release 0.4.0 recognizes a link only by this ID.
        'client.id': SOURCE_CLIENT_ID_PREFIX + link.name,
      },
      {
        scheduler,
        random,
        connect: async (address, options) => {
          if (properties === null) throw new ClientError(undecryptableText(link))
          return openChecked(ports, link.sourceClusterId, address, {
            ...options,
            allocate: buffers?.allocate,
            clientRole: ClientRole.REMOTE_LINK,
          })
        },
      },
    )
    this.#unsubscribe = stopped.subscribe(() => this.close())
    if (stopped.count > 0) this.close()
  }

  /** The brokers that the last `reachFresh` returned, or else all. */
  get brokerIds(): number[] {
    return (this.#fresh ?? this.client.cluster.brokers).map(({ nodeId }) => nodeId)
  }

  /** Call this or `topics` before any other request. Both reject if the address now leads to another cluster. */
  async reach(): Promise<void> {
    await this.topics([])
  }

  /** Like `reach`, but the client then reads metadata only from the returned brokers. Rejects if all may be stale. */
  async reachFresh(): Promise<BrokerView[]> {
    if (this.#isClosed) throw new ClientClosedError()
    const poller = (this.#poller ??= new Source(this.#ports, this.#link))
    // `reach` asks one broker, so an unresponsive one would delay each poll.
    let fresh = this.#wasComplete ? await pollBrokers(poller.client) : null
    this.#wasComplete = fresh?.ok === true
    if (fresh === null || !(fresh.ok || fresh.error instanceof PartialSourceError)) {
      await poller.reach()
      fresh = await pollBrokers(poller.client)
    }
    if (!fresh.ok) throw fresh.error
    this.#wasComplete = true
    this.#fresh = fresh.value
    this.client.restrictTo(fresh.value)
    await this.reach()
    return fresh.value
  }

  /** Returns a source that reads metadata only from this broker, and closes with this one. */
  through(broker: BrokerView): Source {
    if (this.#isClosed) throw new ClientClosedError()
    const source = this.#byBroker.getOrInsertComputed(broker.nodeId, () => new Source(this.#ports, this.#link))
    source.client.restrictTo([broker])
    return source
  }

  async topics(names: readonly string[] | 'all'): Promise<Map<string, SourceTopic>> {
    const { cluster } = this.client
    const response = await this.#metadata(names)
    this.#wasReached = true
    const problem = this.#problemOfIdentity(response)
    if (problem !== null) {
      cluster.forgetBrokers()
      throw new ClientError(problem)
    }
    for (const { name } of response.topics) cluster.forgetTopic(name!)
    cluster.learn(response)
    return new Map(
      response.topics.map(({ name, partitions, ...topic }) => [
        name!,
        {
          ...topic,
          name: name!,
          partitions: partitions.toSorted((one, other) => one.partitionIndex - other.partitionIndex),
        },
      ]),
    )
  }

  close(): void {
    this.#isClosed = true
    this.#unsubscribe()
    this.#poller?.close()
    for (const source of this.#byBroker.values()) source.close()
    this.client.close()
  }

  #metadata(names: readonly string[] | 'all'): Promise<MetadataResponse> {
    const advice = this.#wasReached ? undefined : DISCONNECT_ADVICE[this.client.config.securityProtocol]
    let disconnects = 0
    const isRejected = (): boolean => advice !== undefined && disconnects >= DISCONNECTS_MAX
    const shouldGiveUp = (reason: unknown): boolean => {
      if (reason instanceof ForeignClusterError) return true
      const isDisconnect = reason instanceof ConnectionLostError && !(reason instanceof RequestTimeoutError)
      disconnects = isDisconnect ? disconnects + 1 : 0
      // An existing link has reached its source before, so it waits for the end of an outage.
      return isRejected() && this.#link.sourceClusterId === ''
    }
    return this.client.refresh(names, { shouldGiveUp }).catch((error: Error) => {
      if (error instanceof ClientClosedError) throw error
      const { message } = error instanceof DeadlineError ? (error.cause as Error) : error
      const cause = isRejected() && !message.includes('client certificate') ? `${message}. ${advice}` : message
      throw new ClientError(`Broker ${this.#ports.nodeId} failed to connect to the source: ${cause}`)
    })
  }

  /** Clusters with the same settings can have the same ID, so only an address shows that the source is this one. */
  #problemOfIdentity({ clusterId, brokers }: MetadataResponse): string | null {
    const address = configuredServersOf(this.#link)
    const own = [...this.#ports.image().brokers.values()].flatMap(({ endpoints }) => endpoints)
    if (
      clusterId === this.#ports.clusterId &&
      brokers.some(({ host, port }) => own.some((at) => at.host === host && at.port === port))
    )
      return `${address} is this cluster, not the source`
    return null
  }
}

function undecryptableText({ name }: LinkRecord): string {
  return `the link's credentials are encrypted with another kavka.cluster.secret. Give this broker that secret, also as kavka.cluster.alternate.secret, or store them again with \`kavka link set ${name} --source-config FILE\``
}

export async function withSource<Value>(
  ports: LinkPorts,
  link: LinkRecord,
  use: (source: Source) => Promise<Value>,
): Promise<Value> {
  const source = new Source(ports, link)
  try {
    return await use(source)
  } finally {
    source.close()
  }
}
