/** Writes and reads records with a text key and a number, on real or simulated brokers. */
import { createTopics, leaderSource, offsetsAt, OffsetTime, readRecords, throwFirstError } from '@kavka/client'
import type { Producer } from '@kavka/client'
import { Serdes } from '@kavka/streams'

export interface Event {
  readonly key: string
  readonly value: number
  readonly time: number
}

export const NUMBERS = { key: Serdes.string, value: Serdes.json<number>() }
export const MINUTE = 60_000
export const HOUR = 60 * MINUTE

export function latestValues(events: readonly Event[]): Record<string, number> {
  return Object.fromEntries(events.map(({ key, value }) => [key, value]))
}

export class EventTopics {
  readonly #producer: Producer

  constructor(producer: Producer) {
    this.#producer = producer
  }

  async create(names: readonly string[], partitions: number): Promise<void> {
    const topics = names.map((name) => ({ name, partitions, configs: { 'retention.ms': '-1' } }))
    throwFirstError(await createTopics(this.#producer.client, topics))
  }

  async write(topic: string, events: readonly Event[], to: { readonly partition?: number } = {}): Promise<void> {
    const send = ({ key, value, time }: Event) =>
      this.#producer.send({ topic, key: Buffer.from(key), value: Buffer.from(String(value)), timestamp: time, ...to })
    await Promise.all(events.map(send))
  }

  /** The committed records of all partitions. */
  async read(topic: string): Promise<Event[]> {
    const { client } = this.#producer
    await client.refresh([topic])
    const partitions = client.cluster.topic(topic)!.partitions.map(({ partition }) => ({ topic, partition }))
    const ends = await offsetsAt(client, partitions, OffsetTime.LATEST, { isolationLevel: 'read_committed' })
    const events: Event[] = []
    for (const [index, partition] of partitions.entries()) {
      for (let offset = 0; offset < ends[index]!;) {
        const read = await readRecords(leaderSource(client, partition), offset, {
          isolation: 'read_committed',
          bytesMax: 1 << 20,
        })
        for (const { key, value, timestamp } of read.records)
          events.push({ key: String(key), value: Number(String(value)), time: timestamp })
        offset = read.nextOffset
      }
    }
    return events
  }
}
