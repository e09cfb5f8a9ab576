import type { ConnectionSecurity } from '@kavka/client'
import { ClusterClient } from '../client/cluster-client.ts'
import { PartitionWriter } from './partition-writer.ts'
import { readPartition } from './read-partition.ts'
import { judge, sumOf } from './verdict.ts'
import type { Verdict } from './verdict.ts'

/** The pause is about as long as one write takes. This keeps some writes in flight without saturating the nodes. */
const PAUSE_MS = 5

export interface WriteLoadOptions {
  readonly bootstrap: string
  readonly topic: string
  readonly partitions: number
  /** By default, the load creates its topic. */
  readonly topicExists?: boolean
  readonly replicationFactor?: number
  readonly recordsPerBatch?: number
  readonly valueBytes?: number
  readonly security?: ConnectionSecurity
  readonly configs?: Readonly<Record<string, string>>
}

/** Continuously writes to each partition of a topic with one idempotent and one non-idempotent writer. */
export class WriteLoad {
  readonly writers: readonly PartitionWriter[]
  readonly #client: ClusterClient
  readonly #options: WriteLoadOptions
  #running: Promise<unknown> = Promise.resolve()
  #failure: unknown = null

  private constructor(client: ClusterClient, writers: readonly PartitionWriter[], options: WriteLoadOptions) {
    this.#client = client
    this.writers = writers
    this.#options = options
  }

  static async start(options: WriteLoadOptions): Promise<WriteLoad> {
    const { bootstrap, topic, partitions, replicationFactor = 3, recordsPerBatch = 10, valueBytes = 100 } = options
    const client = new ClusterClient(bootstrap, options.security)
    const configs = { 'min.insync.replicas': '2', ...options.configs }
    if (options.topicExists !== true) await client.createTopic(topic, { partitions, replicationFactor, configs })
    const common = { topic, recordsPerBatch, valueBytes, nowMs: () => performance.now(), pauseMs: PAUSE_MS }
    const writers: PartitionWriter[] = []
    for (let partition = 0; partition < partitions; partition++) {
      writers.push(
        new PartitionWriter(client, { ...common, partition, name: 'idempotent', producer: await client.producerId() }),
      )
      writers.push(new PartitionWriter(client, { ...common, partition, name: 'plain', producer: null }))
    }
    const load = new WriteLoad(client, writers, options)
    load.#running = Promise.all(writers.map((writer) => writer.run())).catch((error: unknown) => {
      load.#failure = error
    })
    return load
  }

  get client(): ClusterClient {
    return this.#client
  }

  /** Rethrows the error of any writer that stopped unexpectedly. */
  assertAlive(): void {
    if (this.#failure !== null) throw this.#failure
  }

  acknowledgedCount(): number {
    return this.writers.reduce((sum, writer) => sum + writer.acknowledged.length, 0)
  }

  /** Returns how often the writers received this error. */
  errorCount(name: string): number {
    return this.writers.reduce((sum, writer) => sum + (writer.errors.get(name) ?? 0), 0)
  }

  /** True when every writer got an acknowledgment for a batch it sent after `sinceMs`. */
  allWroteSince(sinceMs: number): boolean {
    return this.writers.every((writer) => (writer.acknowledged.at(-1)?.invokedMs ?? -1) >= sinceMs)
  }

  /**
   * Returns the longest time between two consecutive acknowledgments on any one partition, in or around the period from
   * `fromMs` to `toMs`.
   */
  longestGapMs(fromMs: number, toMs = Infinity): number {
    const times = this.writers.map((writer) => writer.acknowledged.map((batch) => batch.acknowledgedMs))
    return Math.max(...times.map((timesMs) => longestGapMs(timesMs, fromMs, toMs)))
  }

  async stop(): Promise<void> {
    for (const writer of this.writers) writer.stop()
    await this.#running
    this.assertAlive()
  }

  /** Reads everything back with a new client and compares it with the acknowledgments. */
  async verify(): Promise<Verdict> {
    const reader = new ClusterClient(this.#options.bootstrap, this.#options.security)
    try {
      const verdicts: Verdict[] = []
      for (let partition = 0; partition < this.#options.partitions; partition++) {
        const records = await readPartition(reader, this.#options.topic, partition)
        for (const writer of this.writers)
          if (writer.options.partition === partition) verdicts.push(judge(writer, records))
      }
      return sumOf(verdicts)
    } finally {
      reader.close()
    }
  }

  close(): void {
    this.#client.close()
  }
}

/** Returns the longest gap between consecutive times that overlaps the period, or 0 if there is none. */
export function longestGapMs(timesMs: readonly number[], fromMs: number, toMs = Infinity): number {
  return timesMs.reduce((longest, time, index) => {
    const previous = timesMs[index - 1]
    return previous === undefined || time < fromMs || previous > toMs ? longest : Math.max(longest, time - previous)
  }, 0)
}
