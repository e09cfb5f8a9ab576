/** Stores the state of all consumer instances in a compacted topic. The last record of a key is its state. */
import { leaderSource, offsetsAt, OffsetTime, Producer, readRecords } from '@kavka/client'
import type { ConsumerRecord, KafkaClient } from '@kavka/client'
import { REST_PROXY_STATE_TOPIC } from '@kavka/protocol'
import { isJson } from '@kavka/records'
import { Mutex } from 'async-mutex'
import { findTopic } from '../requests/find-topic.ts'
import type { ProxyNode } from '../requests/proxy-node.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { stateSchema } from './instance-state.ts'
import type { InstanceState } from './instance-state.ts'

const PARTITION = { topic: REST_PROXY_STATE_TOPIC, partition: 0 }
const TOPIC_CONFIGS = {
  'cleanup.policy': 'compact',
  'segment.bytes': String(16 * 1024 * 1024),
  'max.message.bytes': String(4 * 1024 * 1024),
}
const READ_OPTIONS = { isolation: 'read_uncommitted', bytesMax: 1024 * 1024 } as const

export class InstanceStore {
  readonly #node: ProxyNode
  readonly #producer: Producer
  readonly #states = new Map<string, InstanceState>()
  #topicId: string | null = null
  #offset = 0
  readonly #reads = new Mutex()
  #next: Promise<void> | null = null

  constructor(node: ProxyNode) {
    this.#node = node
    this.#producer = new Producer(
      {
        'bootstrap.servers': node.connector.bootstrap,
        'client.id': 'kavka-rest-proxy-state',
        'linger.ms': '0',
        'max.request.size': TOPIC_CONFIGS['max.message.bytes'],
        'request.timeout.ms': '5000',
        'socket.connection.setup.timeout.ms': '2000',
        'default.api.timeout.ms': '20000',
        'delivery.timeout.ms': '20000',
      },
      node.nodeClientDeps,
    )
  }

  /** As of the last `catchUp`. */
  get states(): ReadonlyMap<string, InstanceState> {
    return this.#states
  }

  /** Applies every write that was acknowledged before the call. Concurrent calls share their requests. */
  catchUp(): Promise<void> {
    return (this.#next ??= this.#reads.runExclusive(() => {
      this.#next = null
      return this.#read()
    }))
  }

  /** Null deletes the instance. Call `catchUp` first. */
  async put(key: string, state: InstanceState | null): Promise<void> {
    if (this.#topicId === null) await this.#createTopic()
    const value = state === null ? null : Buffer.from(JSON.stringify(state))
    await this.#producer.send({ ...PARTITION, key: Buffer.from(key), value })
  }

  close(): void {
    this.#producer.abort()
  }

  get #kafka(): KafkaClient {
    return this.#producer.client
  }

  async #createTopic(): Promise<void> {
    const error = await this.#node.createTopic(REST_PROXY_STATE_TOPIC, TOPIC_CONFIGS)
    if (error !== null)
      throw new RestError(RestCode.UNAVAILABLE, `Failed to create the topic ${REST_PROXY_STATE_TOPIC}: ${error}`)
    await this.catchUp()
  }

  async #read(): Promise<void> {
    const topicId = await this.#findTopicId()
    if (topicId !== this.#topicId) {
      this.#states.clear()
      this.#offset = 0
      this.#topicId = topicId
    }
    if (topicId === null) return
    // Unlike a fetch, this request waits until a new leader knows the high watermark.
    const [end] = await offsetsAt(this.#kafka, [PARTITION], OffsetTime.LATEST)
    const source = leaderSource(this.#kafka, PARTITION)
    while (this.#offset < end!) {
      const { records, nextOffset } = await readRecords(source, this.#offset, READ_OPTIONS)
      for (const record of records) this.#apply(record)
      this.#offset = nextOffset
    }
  }

  async #findTopicId(): Promise<string | null> {
    try {
      return (await findTopic(this.#kafka, REST_PROXY_STATE_TOPIC)).topicId
    } catch (error) {
      if (error instanceof RestError && error.errorCode === RestCode.TOPIC_NOT_FOUND) return null
      throw error
    }
  }

  /** A record that is not a state counts as a deletion, as it will after compaction. */
  #apply({ key, value }: ConsumerRecord): void {
    const text = value?.toString() ?? 'null'
    const state = stateSchema.safeParse(isJson(text) ? JSON.parse(text) : null).data
    if (state === undefined) this.#states.delete(String(key))
    else this.#states.set(String(key), state)
  }
}
