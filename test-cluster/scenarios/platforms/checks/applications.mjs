// Small programs that use kavka/client and kavka/streams.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { resolve } from 'node:path'
import { Kafka, logLevel } from 'kavka/client'
import { KafkaStreams, Serdes, StreamsBuilder } from 'kavka/streams'
import { until } from './local-cluster.mjs'

async function connected(client, use) {
  await client.connect()
  try {
    return await use(client)
  } finally {
    await client.disconnect()
  }
}

export class Applications {
  #brokers
  #kafka

  constructor(brokers) {
    this.#brokers = brokers
    this.#kafka = new Kafka({ brokers, logLevel: logLevel.ERROR })
  }

  create(...names) {
    const topics = names.map((topic) => ({ topic }))
    return connected(this.#kafka.admin(), (admin) => admin.createTopics({ topics, timeout: 30_000 }))
  }

  write(topic, value, compression) {
    return connected(this.#kafka.producer(), (producer) => producer.send({ topic, compression, messages: [{ value }] }))
  }

  /** Reads the topic in a new group. */
  expectValues(topic, expected) {
    return connected(this.#kafka.consumer({ groupId: randomUUID() }), async (consumer) => {
      const values = []
      await consumer.subscribe({ topics: [topic], fromBeginning: true })
      await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) })
      await until(`${topic} has ${expected.length} records`, () => values.length >= expected.length)
      const inOrder = (texts) => texts.toSorted((a, b) => a.localeCompare(b))
      assert.deepEqual(inOrder(values), inOrder(expected))
    })
  }

  /** Writes to all partitions without a pause while `work` runs. Returns the sorted latencies in milliseconds. */
  writeDuring(topic, work) {
    return connected(this.#kafka.producer(), async (producer) => {
      const messages = [0, 1, 2].map((partition) => ({ partition, value: 'x'.repeat(100) }))
      const send = () => producer.send({ topic, messages })
      await send()
      const done = new AbortController()
      const working = work().finally(() => done.abort())
      const latenciesMs = []
      while (!done.signal.aborted) {
        const startMs = performance.now()
        await send()
        latenciesMs.push(Math.round(performance.now() - startMs))
      }
      await working
      return latenciesMs.toSorted((a, b) => a - b)
    })
  }

  /** The writes continue in a new topic of the same name, which the producer creates. */
  deleteWhileWriting(topic) {
    const remove = (admin) => admin.deleteTopics({ topics: [topic], timeout: 30_000 })
    return this.writeDuring(topic, () => connected(this.#kafka.admin(), remove))
  }

  /** Counts the words of the topic `lines` until the topic `counts` has the expected values. */
  async countWords(expected) {
    const strings = { key: Serdes.string, value: Serdes.string }
    const builder = new StreamsBuilder()
    builder
      .stream('lines', strings)
      .flatMapValues((line) => line.split(' '))
      .groupBy((_, word) => word, strings)
      .count({ store: 'counts' })
      .toStream()
      .mapValues((count, word) => `${word} ${count}`)
      .to('counts', strings)
    const options = {
      applicationId: 'word-count',
      brokers: this.#brokers,
      stateDir: resolve('state'),
      logLevel: logLevel.ERROR,
    }
    const streams = new KafkaStreams(builder.build(), options)
    await streams.start()
    await this.expectValues('counts', expected)
    await streams.close()
  }
}
