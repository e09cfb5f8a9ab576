/** Writes records with the product's client, and checks later that consumers get the acknowledged ones. */
import { ClientError, leaderSource, readRecords, throwUnlessNone } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { buildBatch, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'

const TIMEOUT_MS = 3_000
const READ = { isolation: 'read_committed', bytesMax: 2 ** 20 } as const

interface Expected extends TopicPartition {
  /** By offset. */
  readonly values: Map<number, Buffer>
}

export class AcknowledgedRecords {
  readonly #kafka: KafkaClient
  readonly #partitions = new Map<string, Expected>()

  constructor(kafka: KafkaClient) {
    this.#kafka = kafka
  }

  /** Writes one record with `acks=all`, and returns its offset. Throws a ClientError unless it is acknowledged. */
  async write(target: TopicPartition, value: Buffer, key: Buffer | null = null): Promise<number> {
    const records = buildBatch([{ timestamp: Math.floor(this.#kafka.scheduler.wallMs()), key, value }])
    const topicData = [{ name: target.topic, partitionData: [{ index: target.partition, records }] }]
    const body = { acks: -1, timeoutMs: TIMEOUT_MS, topicData }
    const { responses } = await this.#kafka.toLeader(target, 'Produce', body, { versionMax: 12, timeoutMs: TIMEOUT_MS })
    const { errorCode, errorMessage, baseOffset } = responses[0]!.partitionResponses[0]!
    throwUnlessNone(errorCode, errorMessage)
    this.add({ ...target, offset: baseOffset }, value)
    return baseOffset
  }

  add({ topic, partition, offset }: TopicPartition & { readonly offset: number }, value: Buffer): void {
    const name = topicPartitionName({ topic, partition })
    if (!this.#partitions.has(name)) this.#partitions.set(name, { topic, partition, values: new Map() })
    this.#partitions.get(name)!.values.set(offset, value)
  }

  /** Gives up the records of a topic below an offset. Call it before you request their deletion. */
  forget(topic: string, beforeOffset = Infinity): void {
    for (const [name, { values, ...target }] of this.#partitions) {
      if (target.topic !== topic) continue
      for (const offset of values.keys()) if (offset < beforeOffset) values.delete(offset)
      if (values.size === 0) this.#partitions.delete(name)
    }
  }

  /** Describes the first record that a consumer does not get, or returns null. */
  async firstUnreadable(): Promise<string | null> {
    for (const [name, expected] of new Map(this.#partitions)) {
      const problem = await problemOf(() => this.#read(expected))
      if (problem !== null) return `${name}: ${problem}`
    }
    return null
  }

  async #read({ values, ...target }: Expected): Promise<string | null> {
    const missing = new Map(values)
    const source = leaderSource(this.#kafka, target, { timeoutMs: TIMEOUT_MS })
    for (let offset = Math.min(...missing.keys()); missing.size > 0;) {
      const { records, nextOffset } = await readRecords(source, offset, READ)
      for (const { offset: at, value } of records)
        if (value !== null && missing.get(at)?.equals(value) === true) missing.delete(at)
      if (nextOffset <= offset) break
      offset = nextOffset
    }
    const lost = [...missing.keys()].filter((offset) => values.has(offset))
    return lost.length === 0 ? null : `${lost.length} of ${values.size} records are missing, first offset ${lost[0]}`
  }
}

/** Returns the problem that `work` has described, the message of its ClientError, or null. */
export async function problemOf(work: () => Promise<unknown>): Promise<string | null> {
  try {
    const result = await work()
    return typeof result === 'string' ? result : null
  } catch (error) {
    if (error instanceof ClientError) return error.message
    throw error
  }
}
