/**
 * `kafkajs-copier.ts BOOTSTRAP FROM TO`: copies records until it is killed, like copy.py does with librdkafka. It
 * commits offsets in its transactions and aborts some of them. It runs as a separate process because kafkajs 2.2.4 can
 * block the event loop if it is stopped while a broker starts or stops.
 */
import { Kafka, logLevel } from 'kafkajs'
import type { Batch, EachBatchPayload, KafkaMessage, Producer } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'

/** Copies batches in sequential transactions. */
class Copier {
  /**
   * The next offset to copy, by partition. After a rebalance, kafkajs fetches committed offsets with an API version
   * that does not wait for pending transaction markers. Without these offsets, the copier would copy records twice.
   */
  readonly #nextOffsets = new Map<number, number>()
  readonly #kafka: Kafka
  readonly #target: string
  #producer: Producer | null = null
  #attempts = 0

  constructor(kafka: Kafka, target: string) {
    this.#kafka = kafka
    this.#target = target
  }

  /** If this throws, kafkajs redelivers the same batch. */
  async copy({ batch, resolveOffset }: EachBatchPayload): Promise<void> {
    if (this.#producer === null) await this.#settle(batch.topic)
    const nextOffset = this.#nextOffsets.get(batch.partition) ?? 0
    const messages = batch.messages.filter(({ offset }) => Number(offset) >= nextOffset)
    try {
      if (messages.length > 0) await this.#transact(messages, batch)
    } catch (error) {
      await this.close()
      throw error
    }
    this.#nextOffsets.set(batch.partition, Number(batch.lastOffset()) + 1)
    resolveOffset(batch.lastOffset())
  }

  async close(): Promise<void> {
    const producer = this.#producer
    this.#producer = null
    await producer?.disconnect()
  }

  /**
   * A new producer with the same transactional ID ends the transaction of the previous producer. After that, the
   * committed offsets are reliable. kafkajs initializes the transactional ID on the first transaction, not when it
   * connects.
   */
  async #settle(topic: string): Promise<void> {
    const producer = this.#kafka.producer({ transactionalId: this.#target, idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    this.#producer = producer
    await (await producer.transaction()).abort()
    const admin = this.#kafka.admin()
    await admin.connect()
    const [offsets] = await admin.fetchOffsets({ groupId: this.#target, topics: [topic] })
    await admin.disconnect()
    for (const { partition, offset } of offsets?.partitions ?? []) this.#nextOffsets.set(partition, Number(offset))
  }

  /**
   * Each send targets one partition. If a multi-partition send is retried after a broker failure, kafkajs 2.2.4 can
   * silently drop records. It drops the records of a partition if that partition's new leader has already responded for
   * other partitions.
   */
  async #transact(messages: readonly KafkaMessage[], { topic, partition }: Batch): Promise<void> {
    this.#attempts += 1
    if (this.#attempts % 3 === 0) {
      const aborted = await this.#producer!.transaction()
      await aborted.send({
        topic: this.#target,
        messages: messages.map(({ key, value }) => ({ key, value: `aborted-${value!.toString()}`, partition })),
      })
      await aborted.abort()
    }
    const transaction = await this.#producer!.transaction()
    await transaction.send({
      topic: this.#target,
      messages: messages.map(({ key, value }) => ({ key, value, partition })),
    })
    const offset = String(Number(messages.at(-1)!.offset) + 1)
    await transaction.sendOffsets({
      consumerGroupId: this.#target,
      topics: [{ topic, partitions: [{ partition, offset }] }],
    })
    await transaction.commit()
  }
}

const [bootstrap, from, to] = process.argv.slice(2) as [string, string, string]
const kafka = new Kafka({
  clientId: to,
  brokers: bootstrap.split(','),
  logLevel: logLevel.NOTHING,
  retry: { initialRetryTime: 50, retries: 20 },
})
const consumer = kafka.consumer({ groupId: to })
const copier = new Copier(kafka, to)
await consumer.connect()
// kafkajs requests the topic's metadata from one broker and fails if that broker dies at that moment.
await eventually(() => consumer.subscribe({ topic: from, fromBeginning: true }).then(() => true), {
  what: `kafkajs subscribes to ${from}`,
})
await consumer.run({ autoCommit: false, eachBatchAutoResolve: false, eachBatch: (batch) => copier.copy(batch) })
