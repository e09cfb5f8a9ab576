import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { Consumer } from '@kavka/client'
import { oldKafkaArguments, streamsClasspath, toolFlags } from '../../support/apache-kafka/kafka-tools.ts'
import { launchConsumers, LIBRARIES } from './consumers.ts'
import type { Migration } from './migration.ts'
import { dump, valuesByKey, write } from './records.ts'
import type { KeyValue } from './records.ts'

/**
 * A transactional producer, a Java group, a librdkafka group and a Streams application on one topic. Each call starts
 * them again, and only `bootstrap.servers` differs between the calls.
 */
export class Applications {
  readonly groups: readonly string[]
  readonly #migration: Migration
  readonly #topic: string
  readonly #stateDirectory: string
  readonly #consumed = { java: [] as KeyValue[], librdkafka: [] as KeyValue[] }
  #written = 0

  constructor(migration: Migration, topic: string) {
    this.groups = [...LIBRARIES.map((library) => `${library}-${topic}`), `${topic}-app`]
    this.#migration = migration
    this.#topic = topic
    this.#stateDirectory = join(migration.target.directory, `state-${topic}`)
  }

  async createTopics(): Promise<void> {
    for (const name of [this.#topic, `${this.#topic}-totals`]) await this.#migration.createTopic(name, 3)
  }

  async produce(bootstrap: string, count: number, pauseMs = 0): Promise<void> {
    const from = this.#written
    this.#written += count
    await write(bootstrap, {
      topic: this.#topic,
      mode: 'transactional',
      codec: 'snappy',
      from,
      to: this.#written,
      pauseMs,
    })
  }

  /** The consumer groups stop with about `lag` unread records. */
  async process(bootstrap: string, lag = 0): Promise<void> {
    const groups = LIBRARIES.map(async (library) => {
      const count = this.#written - lag - this.#consumed[library].length
      const program = launchConsumers(this.#migration, library, [
        `${this.#topic} ${bootstrap} subscribe ${this.#topic} ${count}`,
      ])
      await this.#migration.until(`the ${library} group reads ${count} records`, () => program.reports.length >= count)
      await this.#migration.stop(program)
      this.#consumed[library].push(...program.reports)
    })
    await Promise.all([...groups, this.#runStreams(bootstrap)])
  }

  /** The Streams application must then restore its stores from the changelogs. */
  deleteLocalState(): void {
    rmSync(this.#stateDirectory, { recursive: true })
  }

  async results(bootstrap: string) {
    const { java, librdkafka } = this.#consumed
    return {
      java: valuesByKey(java),
      librdkafka: valuesByKey(librdkafka),
      streams: valuesByKey(await dump(bootstrap, [`${this.#topic}-totals`])),
    }
  }

  /** Kafka Streams 4 needs brokers of 2.5 or later for exactly-once, so each source gets the library of its release. */
  async #runStreams(bootstrap: string): Promise<void> {
    const isOld = this.#migration.zooKeeper !== null
    const program = this.#migration.launch(
      'Totals.java',
      [bootstrap, this.#topic, this.#stateDirectory, isOld ? 'exactly_once' : 'exactly_once_v2'],
      ['java', ...(isOld ? oldKafkaArguments() : [...toolFlags, '-cp', streamsClasspath()])],
    )
    const consumer = new Consumer({
      'bootstrap.servers': bootstrap,
      'isolation.level': 'read_committed',
      'auto.offset.reset': 'earliest',
    })
    consumer.assign([0, 1, 2].map((partition) => ({ topic: `${this.#topic}-totals`, partition })))
    let results = 0
    await this.#migration
      .until('Kafka Streams has processed all records', async () => {
        results += (await consumer.poll(500)).length
        return results >= 2 * this.#written
      })
      .finally(() => consumer.close())
    await this.#migration.stop(program)
  }
}
