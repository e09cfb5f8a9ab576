/** The input of the workloads, and the check of their output. */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { Kafka, logLevel } from '@kavka/client-api'
import { eventually } from '../../support/process/eventually.ts'

export type Workload = 'count' | 'window' | 'join'

const PARTITIONS = 6
export const RECORDS_PER_SEND = 5_000

export interface Input {
  readonly records: number
  readonly keys: number
  /** Records take turns. */
  readonly values: readonly Buffer[]
}

export const SMALL_VALUES = [Buffer.alloc(100, 'x')]

/** Text that compresses little. */
export function randomValues(bytes: number): Buffer[] {
  return Array.from({ length: 1_009 }, () => Buffer.from(randomBytes(bytes).toString('base64').slice(0, bytes)))
}

export class Topics {
  readonly #kafka: Kafka
  readonly #records: number

  constructor(bootstrap: string, records: number) {
    this.#kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.ERROR })
    this.#records = records
  }

  async create(topic: string): Promise<void> {
    const admin = this.#kafka.admin()
    await admin.connect()
    await admin.createTopics({ topics: [{ topic, numPartitions: PARTITIONS }] }).finally(() => admin.disconnect())
  }

  /**
   * Keys take turns, and event time advances by 1 ms per record. Each left record has one right record 500 ms later.
   * The next record with its key is outside the join's window, if there are at least 2,000 keys.
   */
  async fill({ keys, values }: Input): Promise<void> {
    const startMs = Date.now() - this.#records
    const inputs = [
      { topic: 'events', records: this.#records, delayMs: 0 },
      { topic: 'left', records: this.#records / 2, delayMs: 0 },
      { topic: 'right', records: this.#records / 2, delayMs: 500 },
    ]
    const producer = this.#kafka.producer({ idempotent: true })
    await producer.connect()
    for (const { topic, records, delayMs } of inputs) {
      await this.create(topic)
      for (let first = 0; first < records; first += RECORDS_PER_SEND) {
        const messages = Array.from({ length: RECORDS_PER_SEND }, (_, index) => ({
          key: String((first + index) % keys).padStart(10, '0'),
          value: values[(first + index) % values.length]!,
          timestamp: String(startMs + first + index + delayMs),
        }))
        await producer.send({ topic, messages })
      }
    }
    await producer.disconnect()
  }

  /** Waits until the committed output accounts for every input record. Returns the number of output records. */
  async check(workload: Workload, topic: string): Promise<number> {
    const counts = new Map<string, number>()
    let [outputs, inputs] = [0, 0]
    const consumer = this.#kafka.consumer({ groupId: `${topic}-check`, groupProtocol: 'consumer' })
    await consumer.connect()
    try {
      await consumer.subscribe({ topic, fromBeginning: true })
      await consumer.run({
        eachMessage: async ({ message: { key, value } }) => {
          outputs++
          if (workload === 'join') return void (inputs += 2)
          const [name, count] = [key!.toString('latin1'), Number(value!.readBigInt64BE())]
          inputs += count - (counts.get(name) ?? 0)
          counts.set(name, count)
        },
      })
      await eventually(() => inputs >= this.#records, { what: `${topic} has all results`, withinMs: 300_000 })
    } finally {
      await consumer.disconnect()
    }
    assert.equal(inputs, this.#records, `The results in ${topic} count some records twice`)
    return outputs
  }
}
