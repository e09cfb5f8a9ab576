import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { connect } from 'node:net'
import * as kafkajs from 'kafkajs'
import type { Admin, Consumer, ConsumerConfig, Kafka, KafkaConfig, Message, Producer, ProducerConfig } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'
import { normalize } from './normalize.ts'

export type Library = Omit<typeof kafkajs, 'default'>
export type LibraryName = 'kafkajs' | 'kavka'

/** Prepares and inspects topics. It is always kafkajs, so that a fault of this client cannot cancel itself out. */
export interface Witness {
  readonly brokers: string[]
  readonly kafka: Kafka
  readonly admin: Admin
  readonly producer: Producer
  disconnect(): Promise<unknown>
}

export async function connectWitness(brokers: string[]): Promise<Witness> {
  const retry = { initialRetryTime: 50, maxRetryTime: 1_000, retries: 30 }
  const kafka = new kafkajs.Kafka({ brokers, retry, connectionTimeout: 20_000, logLevel: kafkajs.logLevel.NOTHING })
  const admin = kafka.admin()
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await Promise.all([admin.connect(), producer.connect()])
  // kafkajs does not retry every call while the group coordinator of a new cluster is loading.
  await eventually(() => admin.fetchOffsets({ groupId: 'first' }).then(admin.listGroups), { what: 'groups are loaded' })
  return { brokers, kafka, admin, producer, disconnect: () => Promise.all([admin.disconnect(), producer.disconnect()]) }
}

/** One run of a scenario with one library. The clients that its methods create are disconnected after the run. */
export class World {
  readonly library: Library
  readonly witness: Witness
  readonly #libraryName: LibraryName
  readonly #suffix = `-${randomBytes(5).toString('hex')}`
  readonly #clients: { disconnect(): Promise<void> }[] = []

  constructor(libraryName: LibraryName, library: Library, witness: Witness) {
    this.#libraryName = libraryName
    this.library = library
    this.witness = witness
  }

  /** Returns a name that is unique to this run. In an observation it reads as `label`. */
  name(label: string): string {
    return label + this.#suffix
  }

  kafka(config: Partial<KafkaConfig> = {}): Kafka {
    return new this.library.Kafka({
      brokers: this.witness.brokers,
      clientId: 'parity',
      logLevel: this.library.logLevel.NOTHING,
      // The default of one second is too short on a busy host.
      connectionTimeout: 20_000,
      ...(this.#libraryName === 'kafkajs' && config.ssl === undefined && { socketFactory: closingAtOnce }),
      ...config,
    })
  }

  /** Disconnects the client after the run. */
  own<T extends { disconnect(): Promise<void> }>(client: T): T {
    this.#clients.push(client)
    return client
  }

  producer(config: ProducerConfig = {}, kafka = this.kafka()): Promise<Producer> {
    return connected(this.own(kafka.producer(config)))
  }

  /** The group is `name('group')` unless the configuration names another. */
  consumer(config: Partial<ConsumerConfig> = {}, kafka = this.kafka()): Promise<Consumer> {
    const quick = { maxWaitTimeInMs: 100, heartbeatInterval: 200 }
    return connected(this.own(kafka.consumer({ groupId: this.name('group'), ...quick, ...config })))
  }

  admin(kafka = this.kafka()): Promise<Admin> {
    return connected(this.own(kafka.admin()))
  }

  /** Creates a topic and returns its name once each partition has a leader. */
  async topic(label = 'topic', numPartitions = 1, config: Readonly<Record<string, string>> = {}): Promise<string> {
    const topic = this.name(label)
    const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }))
    // Before version 2.4, Apache Kafka requires a replication factor.
    const topics = [{ topic, numPartitions, replicationFactor: 1, configEntries }]
    await this.witness.admin.createTopics({ topics, waitForLeaders: false })
    await eventually(() => this.witness.admin.fetchTopicOffsets(topic), { what: `${topic} has leaders` })
    return topic
  }

  /** Writes one batch per partition. A string is the value of a record for partition 0. */
  async write(topic: string, ...records: readonly (string | Message)[]): Promise<void> {
    const messages = records.map((one) => (typeof one === 'string' ? { value: one, partition: 0 } : one))
    await this.witness.producer.send({ topic, messages })
  }

  /** Returns the first `count` committed records, ordered by partition and offset. */
  async read(topic: string, count: number): Promise<(kafkajs.KafkaMessage & { partition: number })[]> {
    const groupId = this.name(`witness-${this.#clients.length}`)
    const consumer = await this.consumer({ groupId }, this.witness.kafka)
    const records: (kafkajs.KafkaMessage & { partition: number })[] = []
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ partition, message }) => void records.push({ partition, ...message }),
    })
    await eventually(() => records.length >= count, { what: `${topic} has ${count} records` })
    await consumer.disconnect()
    return records.toSorted((one, other) => one.partition - other.partition)
  }

  /** Returns the committed offset of each partition, or '-1'. */
  async committed(topic: string, groupId = this.name('group')): Promise<string[]> {
    const [offsets] = await this.witness.admin.fetchOffsets({ groupId, topics: [topic] })
    return offsets!.partitions.toSorted((one, other) => one.partition - other.partition).map(({ offset }) => offset)
  }

  /** Asserts a deliberate difference. The expected values are written in normalized form. */
  differs(actual: unknown, expected: Readonly<Record<LibraryName, unknown>>): void {
    assert.deepEqual(this.normalize(actual), expected[this.#libraryName])
  }

  normalize(value: unknown): unknown {
    return normalize(value, this.#suffix)
  }

  async dispose(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.disconnect()))
  }
}

/** When kafkajs reconnects quickly, the late `end` event of its old socket closes the new one. This prevents that. */
const closingAtOnce: kafkajs.ISocketFactory = ({ host, port, onConnect }) => {
  const socket = connect({ host, port }, onConnect)
  return Object.assign(socket, { end: () => socket.destroy() })
}

async function connected<T extends { connect(): Promise<void> }>(client: T): Promise<T> {
  await client.connect()
  return client
}
