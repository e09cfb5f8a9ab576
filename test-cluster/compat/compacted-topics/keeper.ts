import { cpSync, readdirSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { SEGMENT_BYTES, TOPIC } from './latest-values.ts'

const properties = {
  'log.cleaner.backoff.ms': '200',
  'log.flush.offset.checkpoint.interval.ms': '500',
  'log.segment.delete.delay.ms': '100',
}

/** A Kafka or Kavka broker that hosts the topic. */
interface Broker {
  readonly bootstrap: string
  readonly dataDirectory: string
  start(): Promise<void>
  /** Stops the broker gracefully. */
  stop(): Promise<void>
  dispose(): Promise<void>
}

export class Keeper {
  readonly #broker: Broker

  private constructor(broker: Broker) {
    this.#broker = broker
  }

  static async kafka(this: void): Promise<Keeper> {
    const cluster = await KafkaCluster.create({ nodes: 1, properties })
    return await Keeper.#of({
      bootstrap: cluster.bootstrap,
      dataDirectory: cluster.dataDirectory(1),
      start: () => Promise.resolve(cluster.launch(1)),
      stop: () => cluster.end(1, 'SIGTERM'),
      dispose: () => cluster.dispose(),
    })
  }

  static async kavka(this: void): Promise<Keeper> {
    const cluster = await ProcessCluster.create({ nodes: 1, properties })
    const node = cluster.node(1)
    return await Keeper.#of({
      bootstrap: cluster.bootstrap,
      dataDirectory: cluster.dataDirectory(1),
      start: () => Promise.resolve(node.launch()),
      stop: () => node.signal('SIGTERM'),
      dispose: () => cluster.dispose(),
    })
  }

  /** Starts the broker and waits until it leads the topic. */
  static async #of(broker: Broker): Promise<Keeper> {
    const keeper = new Keeper(broker)
    try {
      await keeper.restart()
      return keeper
    } catch (error) {
      await broker.dispose()
      throw error
    }
  }

  get bootstrap(): string {
    return this.#broker.bootstrap
  }

  async restart(): Promise<void> {
    await this.#broker.start()
    await eventually(
      async () => {
        const admin = new Kafka({
          brokers: [this.bootstrap],
          logLevel: logLevel.NOTHING,
          retry: { retries: 0 },
        }).admin()
        try {
          await admin.connect()
          await admin.createTopics({
            waitForLeaders: false,
            topics: [
              {
                topic: TOPIC,
                numPartitions: 1,
                replicationFactor: 1,
                configEntries: [
                  { name: 'cleanup.policy', value: 'compact' },
                  { name: 'segment.bytes', value: String(SEGMENT_BYTES) },
                  { name: 'min.cleanable.dirty.ratio', value: '0.01' },
                ],
              },
            ],
          })
          const { topics } = await admin.fetchTopicMetadata({ topics: [TOPIC] })
          return topics[0]?.partitions[0]?.leader === 1
        } catch {
          return false
        } finally {
          await admin.disconnect()
        }
      },
      { what: 'the broker leads the topic', withinMs: 90_000, everyMs: 200 },
    )
  }

  stop(): Promise<void> {
    return this.#broker.stop()
  }

  dispose(): Promise<void> {
    return this.#broker.dispose()
  }

  /** Waits until overwritten records remain only in the last segment. */
  async hasCleaned(): Promise<void> {
    await eventually(() => this.#sizeBytes() < 2 * SEGMENT_BYTES, {
      what: `the log of ${this.#sizeBytes()} bytes is cleaned`,
      withinMs: 60_000,
      everyMs: 100,
    })
  }

  /** Replaces the partition's files but keeps this broker's topic ID. */
  takeFilesOf(source: Keeper): void {
    const [from, to] = [source.#directory, this.#directory]
    for (const name of readdirSync(to)) if (name !== 'partition.metadata') rmSync(join(to, name))
    for (const name of readdirSync(from)) if (name !== 'partition.metadata') cpSync(join(from, name), join(to, name))
  }

  get #directory(): string {
    return join(this.#broker.dataDirectory, `${TOPIC}-0`)
  }

  #sizeBytes(): number {
    const segments = readdirSync(this.#directory).filter((name) => name.endsWith('.log'))
    return segments.reduce((sum, name) => sum + statSync(join(this.#directory, name)).size, 0)
  }
}
