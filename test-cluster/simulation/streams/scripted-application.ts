/** Any topology on a simulated broker, for scripted tests. */
import { createTopics, leaderSource, Producer, readRecords, throwFirstError } from '@kavka/client'
import { Serdes, StreamsBuilder } from '@kavka/streams'
import type { StreamsConfig } from '@kavka/streams'
import { Application, MemoryDisk } from '@kavka/streams/testing'
import type { Disk } from '@kavka/streams/testing'
import { Client } from '../clients/client.ts'
import { clientDepsOf } from '../clients/client-deps.ts'
import { playScenario, TieredCluster } from '../tiering/tiered-cluster.ts'
import { QUICK_START } from './scripted-shop.ts'

export const TEXT = { key: Serdes.string, value: Serdes.string }
export type Define = (builder: StreamsBuilder, host: Client) => unknown

/** `topics` has the partition counts. The topic `out` has one partition. */
export function withApplication(
  topics: Record<string, number>,
  scenario: (app: ScriptedApplication) => Promise<void>,
): Promise<void> {
  const properties = { ...QUICK_START, 'log.retention.check.interval.ms': '1000', 'log.retention.ms': '-1' }
  return playScenario(new ScriptedApplication({ properties }), async (app) => {
    await app.createTopics({ ...topics, out: 1 })
    await scenario(app)
  })
}

export class ScriptedApplication extends TieredCluster {
  readonly producer = new Producer({ 'bootstrap.servers': this.cluster.bootstrapServers }, clientDepsOf(this.client))
  readonly admin = this.producer.client
  /** The log entries of all instances, as JSON. */
  log = ''
  readonly instanceHosts: Client[] = []

  async createTopics(counts: Record<string, number>): Promise<void> {
    const topics = Object.entries(counts).map(([name, partitions]) => ({ name, partitions }))
    throwFirstError(await createTopics(this.admin, topics))
  }

  async launch(define: Define, disk?: Disk, config?: Partial<StreamsConfig>): Promise<Application> {
    const application = this.create(define, disk, config)
    await application.start()
    return application
  }

  /** Does not start the instance. */
  create(define: Define, disk: Disk = new MemoryDisk(), config: Partial<StreamsConfig> = {}): Application {
    const number = this.instanceHosts.length + 1
    const host = new Client(`app-${number}`, this.client.address + number, this.cluster)
    this.instanceHosts.push(host)
    const builder = new StreamsBuilder()
    define(builder, host)
    return new Application(
      builder.build(),
      {
        applicationId: 'app',
        brokers: this.cluster.bootstrapServers.split(','),
        logCreator: () => (entry) => void (this.log += `${JSON.stringify(entry)}\n`),
        repartitionPurgeInterval: 1_000,
        ...config,
      },
      {
        scheduler: host.process,
        random: host.random,
        connect: clientDepsOf(host).connect!,
        openDisk: () => Promise.resolve(disk),
      },
    )
  }

  async put(
    topic: string,
    key: string,
    value: string | null,
    more: { timestamp?: number; partition?: number } = {},
  ): Promise<void> {
    await this.producer.send({
      topic,
      key: Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      ...more,
    })
  }

  /** Waits for `count` committed records, and returns all values of the topic. */
  async valuesOf(topic: string, count: number): Promise<string[]> {
    const source = leaderSource(this.admin, { topic, partition: 0 })
    const values: string[] = []
    let offset = 0
    await this.until(async () => {
      const { records, nextOffset } = await readRecords(source, offset, {
        isolation: 'read_committed',
        bytesMax: 1 << 20,
      })
      values.push(...records.map(({ value }) => String(value)))
      offset = nextOffset
      return values.length >= count
    })
    return values
  }
}
