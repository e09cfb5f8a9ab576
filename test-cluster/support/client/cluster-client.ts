import type { BrokerConnection, ConnectionSecurity } from '@kavka/client'
import { errorName } from '@kavka/protocol'
import type { MetadataResponse, MetadataResponseMetadataResponsePartition } from '@kavka/protocol'
import { eventually } from '../process/eventually.ts'
import { openConnection } from './open-connection.ts'

interface Address {
  readonly host: string
  readonly port: number
}

/**
 * A low-level client for tests that must see every response. It has no hidden retries or batching, and requests
 * metadata from any reachable address.
 */
export class ClusterClient {
  readonly #bootstrap: readonly Address[]
  readonly #connections = new Map<string, Promise<BrokerConnection>>()

  readonly #security: ConnectionSecurity | undefined

  constructor(bootstrap: string, security?: ConnectionSecurity) {
    this.#security = security
    this.#bootstrap = bootstrap.split(',').map((text) => {
      const at = text.lastIndexOf(':')
      return { host: text.slice(0, at), port: Number(text.slice(at + 1)) }
    })
  }

  async connection({ host, port }: Address): Promise<BrokerConnection> {
    const key = `${host}:${port}`
    const known = this.#connections.get(key)
    if (known !== undefined) {
      const connection = await known.catch(() => null)
      if (connection?.isOpen === true) return connection
      if (this.#connections.get(key) === known) this.#connections.delete(key)
      else return this.connection({ host, port })
    }
    const opening = openConnection(host, port, undefined, this.#security)
    opening.catch(() => {})
    this.#connections.set(key, opening)
    return opening
  }

  /** Returns metadata from the first bootstrap address that responds. */
  async metadata(topics: readonly string[] | null): Promise<MetadataResponse> {
    let last: unknown = null
    for (const address of this.#bootstrap) {
      try {
        const connection = await this.connection(address)
        return await connection.requestInVersion('Metadata', 12, {
          topics: topics === null ? null : topics.map((name) => ({ name })),
          allowAutoTopicCreation: false,
        })
      } catch (error) {
        last = error
      }
    }
    throw last
  }

  /** Returns a topic's partitions. Throws if the topic is unknown. */
  async partitions(topic: string): Promise<readonly MetadataResponseMetadataResponsePartition[]> {
    const { topics } = await this.metadata([topic])
    if (topics[0]?.errorCode !== 0) throw new Error(`${topic}: ${errorName(topics[0]?.errorCode ?? -1)}`)
    return topics[0].partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
  }

  /** A connection to the leader of a partition, or null while it has none. */
  async leader(topic: string, partition: number): Promise<{ connection: BrokerConnection; nodeId: number } | null> {
    const { topics, brokers } = await this.metadata([topic])
    const leaderId = topics[0]?.partitions.find((one) => one.partitionIndex === partition)?.leaderId ?? -1
    const broker = brokers.find((one) => one.nodeId === leaderId)
    return broker === undefined ? null : { connection: await this.connection(broker), nodeId: leaderId }
  }

  /** Creates a topic and waits until every partition has a leader. */
  async createTopic(
    name: string,
    options: {
      readonly partitions: number
      readonly replicationFactor: number
      readonly configs?: Readonly<Record<string, string>>
      readonly withinMs?: number
    },
  ): Promise<void> {
    const { withinMs = 30_000 } = options
    const configs = Object.entries(options.configs ?? {}).map(([key, value]) => ({ name: key, value }))
    await eventually(
      async () => {
        const connection = await this.anyConnection()
        const { topics } = await connection.requestInVersion('CreateTopics', 7, {
          topics: [{ name, numPartitions: options.partitions, replicationFactor: options.replicationFactor, configs }],
          timeoutMs: 10_000,
        })
        const code = topics[0]!.errorCode
        if (code !== 0 && errorName(code) !== 'TOPIC_ALREADY_EXISTS')
          throw new Error(`${errorName(code)}: ${topics[0]!.errorMessage}`)
        return true
      },
      { what: `topic ${name} is created`, withinMs },
    )
    await eventually(async () => (await this.partitions(name)).every((one) => one.leaderId >= 0), {
      what: `${name} is led`,
      withinMs,
    })
  }

  /** Deletes topics, ignoring those that do not exist. */
  async deleteTopics(names: readonly string[]): Promise<void> {
    await eventually(
      async () => {
        const connection = await this.anyConnection()
        const { responses } = await connection.requestInVersion('DeleteTopics', 5, {
          topicNames: [...names],
          timeoutMs: 30_000,
        })
        return responses.every(
          ({ errorCode }) => errorCode === 0 || errorName(errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION',
        )
      },
      { what: `${names.join(', ')} are deleted` },
    )
  }

  async anyConnection(): Promise<BrokerConnection> {
    for (const address of this.#bootstrap) {
      const connection = await this.connection(address).catch(() => null)
      if (connection !== null) return connection
    }
    throw new Error('no broker can be reached')
  }

  /** A fresh producer id with epoch 0. */
  async producerId(): Promise<{ readonly producerId: number; readonly producerEpoch: number }> {
    return eventually(
      async () => {
        const connection = await this.anyConnection()
        const answer = await connection.requestInVersion('InitProducerId', 4, {
          transactionalId: null,
          transactionTimeoutMs: 60_000,
          producerId: -1,
          producerEpoch: -1,
        })
        return answer.errorCode === 0 ? answer : null
      },
      { what: 'a producer id is given' },
    )
  }

  /**
   * Asks the leader of a partition for its latest offset (-1), its earliest offset (-2), or the offset at a timestamp.
   */
  async listOffset(topic: string, partition: number, timestamp: number): Promise<number> {
    // The timestamps of tiered storage need a later version.
    const version = timestamp < -3 ? 11 : 7
    return eventually(
      async () => {
        const leader = await this.leader(topic, partition)
        if (leader === null) return null
        const { topics } = await leader.connection.requestInVersion('ListOffsets', version, {
          replicaId: -1,
          isolationLevel: 0,
          topics: [{ name: topic, partitions: [{ partitionIndex: partition, currentLeaderEpoch: -1, timestamp }] }],
        })
        const answer = topics[0]!.partitions[0]!
        return answer.errorCode === 0 ? { offset: answer.offset } : null
      },
      { what: `offset ${timestamp} of ${topic}-${partition}` },
    ).then(({ offset }) => offset)
  }

  /** Sends one Fetch to the leader. Returns the raw records and the high watermark, or the error name. */
  async fetch(
    topic: string,
    partition: number,
    fetchOffset: number,
    waitMsMax = 0,
  ): Promise<{ records: Buffer; highWatermark: number } | { error: string }> {
    const leader = await this.leader(topic, partition)
    if (leader === null) return { error: 'LEADER_NOT_AVAILABLE' }
    const { responses } = await leader.connection.requestInVersion('Fetch', 12, {
      replicaId: -1,
      maxWaitMs: waitMsMax,
      minBytes: 1,
      maxBytes: 16 * 2 ** 20,
      isolationLevel: 0,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: 8 * 2 ** 20 }] }],
    })
    const answer = responses[0]!.partitions[0]!
    if (answer.errorCode !== 0) return { error: errorName(answer.errorCode) }
    return { records: asBuffer(answer.records), highWatermark: answer.highWatermark }
  }

  close(): void {
    for (const connection of this.#connections.values())
      connection.then(
        (one) => one.close(),
        () => {},
      )
    this.#connections.clear()
  }
}

function asBuffer(records: Buffer | readonly Buffer[] | null): Buffer {
  if (records === null) return Buffer.alloc(0)
  return Buffer.isBuffer(records) ? records : Buffer.concat(records)
}
