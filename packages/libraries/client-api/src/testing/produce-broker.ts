/** A mock broker that stores produced batches, checks their sequence numbers and coordinates transactions. */
import { allVersions, metadataOf, MockBroker } from '@kavka/client/testing'
import { ApiKey, batchBaseSequence, batchProducerEpoch, batchProducerId, ErrorCode, recordsOf } from '@kavka/protocol'
import type { ProduceRequest } from '@kavka/protocol'
import { Kafka } from '../kafka.ts'
import type { KafkaConfig } from '../types/kafka.ts'
import { logLevel } from '../types/logger.ts'
import type { Producer, ProducerConfig } from '../types/producer.ts'

const LAST_VERSION_BY_NAME = 12
const ATTRIBUTES_LOW_BYTE_AT = 22

export interface StoredBatch {
  readonly topic: string
  readonly partition: number
  readonly acks: number
  readonly timeoutMs: number
  readonly codecId: number
  /** -1 without idempotence. */
  readonly sequence: number
  readonly values: readonly string[]
  readonly records: readonly { readonly timestamp: number; readonly headers: readonly object[] }[]
}

export class ProduceBroker {
  readonly mock: MockBroker
  readonly batches: StoredBatch[] = []
  /** The leaders of each topic's partitions. */
  readonly topics = new Map([
    ['t', [1]],
    ['three', [1, 1, 1]],
  ])
  /** The settings that DescribeConfigs returns for every topic. */
  settings: Record<string, string> = {}
  /** Returns the error code of a batch. */
  errorOf: (values: readonly string[]) => number = () => ErrorCode.NONE
  readonly #nextSequences = new Map<string, number>()
  readonly #producers: Producer[] = []
  #nextProducerId = 7

  constructor(mock: MockBroker) {
    this.mock = mock
    const coordinators = [{ key: '', nodeId: 1, host: '', port: 0, errorCode: 0, errorMessage: null }]
    mock.handlers = {
      ApiVersions: () => versionsUpTo(LAST_VERSION_BY_NAME),
      Metadata: ({ topics }) => this.#metadata((topics ?? []).map(({ name }) => name!)),
      FindCoordinator: ({ coordinatorKeys }) => ({ coordinators: [{ ...coordinators[0]!, key: coordinatorKeys[0]! }] }),
      InitProducerId: ({ producerId, producerEpoch }) => ({
        producerId: producerId < 0 ? this.#nextProducerId++ : producerId,
        producerEpoch: producerEpoch + 1,
      }),
      AddPartitionsToTxn: () => ({}),
      AddOffsetsToTxn: () => ({}),
      DescribeConfigs: (): object => ({
        results: [{ configs: Object.entries(this.settings).map(([name, value]) => ({ name, value })) }],
      }),
      EndTxn: () => ({}),
      Produce: (request) => this.#produce(request),
    }
  }

  static async start(): Promise<ProduceBroker> {
    return new ProduceBroker(await MockBroker.start())
  }

  get values(): readonly string[] {
    return this.batches.flatMap(({ values }) => values)
  }

  async producer(config: ProducerConfig = {}, client: Partial<KafkaConfig> = {}): Promise<Producer> {
    const retry = { retries: 3, initialRetryTime: 1 }
    const producer = new Kafka({ brokers: [this.mock.address], logLevel: logLevel.NOTHING, retry, ...client }).producer(
      config,
    )
    this.#producers.push(producer)
    await producer.connect()
    return producer
  }

  async stop(): Promise<void> {
    await this.mock.stop()
    await Promise.all(this.#producers.map((producer) => producer.disconnect()))
  }

  #metadata(names: readonly string[]): object {
    const topics = names.map((name) => ({ name, leaders: this.topics.get(name) ?? [] }))
    const metadata = metadataOf([{ nodeId: 1, port: this.mock.port }], topics)
    const errorOf = (name: string): number => (this.topics.has(name) ? 0 : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return { ...metadata, topics: metadata.topics!.map((one) => ({ ...one, errorCode: errorOf(one.name!) })) }
  }

  #produce({ topicData, acks, timeoutMs }: ProduceRequest): object | 'silence' {
    const responses = topicData.map(({ name, partitionData }) => ({
      name,
      partitionResponses: partitionData.map(({ index, records }) => ({
        index,
        logAppendTimeMs: -1,
        logStartOffset: 0,
        ...this.#append({ topic: name, partition: index, acks, timeoutMs }, records!),
      })),
    }))
    return acks === 0 ? 'silence' : { responses }
  }

  #append(
    origin: Pick<StoredBatch, 'topic' | 'partition' | 'acks' | 'timeoutMs'>,
    batch: Buffer,
  ): { errorCode: number; baseOffset: number } {
    const read = recordsOf(batch, 0)
    if (!read.ok) return { errorCode: ErrorCode.CORRUPT_MESSAGE, baseOffset: -1 }
    const values = read.value.map(({ value }) => String(value))
    const writer = [origin.topic, origin.partition, batchProducerId(batch, 0), batchProducerEpoch(batch, 0)].join()
    const sequence = batchBaseSequence(batch, 0)
    const isNext = sequence < 0 || sequence === (this.#nextSequences.get(writer) ?? sequence)
    const errorCode = this.errorOf(values) || (isNext ? 0 : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
    if (errorCode !== ErrorCode.NONE) return { errorCode, baseOffset: -1 }
    const earlier = this.batches.filter(
      ({ topic, partition }) => topic === origin.topic && partition === origin.partition,
    )
    if (sequence >= 0) this.#nextSequences.set(writer, sequence + values.length)
    this.batches.push({ ...origin, sequence, codecId: batch[ATTRIBUTES_LOW_BYTE_AT]! & 7, values, records: read.value })
    return { errorCode, baseOffset: earlier.flatMap((one) => one.values).length }
  }
}

/** Limits Produce to a version that names its topics. */
function versionsUpTo(produceVersion: number): object {
  const apiKeys = allVersions().apiKeys!
  return {
    apiKeys: apiKeys.map((one) => (one.apiKey === ApiKey.Produce ? { ...one, maxVersion: produceVersion } : one)),
  }
}
