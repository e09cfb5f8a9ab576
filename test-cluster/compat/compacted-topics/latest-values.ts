/** Repeatedly overwrites the same keys and reads the latest value of each. */
import { Kafka, logLevel } from 'kafkajs'
import type { Message, Producer } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'

export const TOPIC = 'latest'
export const SEGMENT_BYTES = 1_048_576
const KEYS = 100
const ROUNDS = 50
const DELETED_KEY = 'key-7'
const FILLING = '.'.repeat(1_000)

const kafkaAt = (bootstrap: string): Kafka => new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })

type Value = readonly [key: string, value: string | null]

/** Writes in transactions, aborting some, and finally deletes one key. Returns the latest value of each key. */
export async function write(bootstrap: string): Promise<ReadonlyMap<string, string>> {
  return await writing(
    kafkaAt(bootstrap).producer({ transactionalId: 'writer', idempotent: true, maxInFlightRequests: 1 }),
    async (producer) => {
      for (let round = 0; round < ROUNDS; round++) {
        if (round % 5 === 4) await transact(producer, valuesOf('aborted', round), 'abort')
        await transact(producer, valuesOf('first', round), 'commit')
      }
      await transact(producer, [[DELETED_KEY, null]], 'commit')
      return latestOf(valuesOf('first', ROUNDS - 1).filter(([key]) => key !== DELETED_KEY))
    },
  )
}

/**
 * Writes without transactions, because new producer IDs would collide with the IDs from the broker that hosted the
 * topic before.
 */
export async function overwrite(bootstrap: string): Promise<ReadonlyMap<string, string>> {
  return await writing(kafkaAt(bootstrap).producer(), async (producer) => {
    for (let round = 0; round < ROUNDS; round++)
      await producer.send({ topic: TOPIC, messages: messagesOf(valuesOf('second', round)) })
    return latestOf(valuesOf('second', ROUNDS - 1))
  })
}

export async function readLatest(bootstrap: string): Promise<readonly (readonly [string, string])[]> {
  const kafka = kafkaAt(bootstrap)
  const admin = kafka.admin()
  const consumer = kafka.consumer({ groupId: `reader-${Date.now()}` })
  const latest = new Map<string, string>()
  let nextOffset = 0
  await admin.connect()
  await consumer.connect()
  try {
    const [end] = await admin.fetchTopicOffsets(TOPIC)
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
    await consumer.run({
      eachMessage: ({ message: { key, value, offset } }) => {
        if (value === null) latest.delete(String(key))
        else latest.set(String(key), String(value))
        nextOffset = Number(offset) + 1
        return Promise.resolve()
      },
    })
    // The last offset is a transaction marker.
    await eventually(() => nextOffset >= Number(end!.high) - 1, { what: 'everything is read', withinMs: 60_000 })
  } finally {
    await consumer.disconnect()
    await admin.disconnect()
  }
  return [...latestOf(latest)]
}

async function writing<T>(producer: Producer, write: (producer: Producer) => Promise<T>): Promise<T> {
  await producer.connect()
  try {
    return await write(producer)
  } finally {
    await producer.disconnect()
  }
}

async function transact(producer: Producer, values: readonly Value[], outcome: 'commit' | 'abort'): Promise<void> {
  const transaction = await producer.transaction()
  await transaction.send({ topic: TOPIC, messages: messagesOf(values) })
  await transaction[outcome]()
}

function valuesOf(time: string, round: number): readonly (readonly [string, string])[] {
  return Array.from({ length: KEYS }, (_, key) => [`key-${key}`, `${time}/${round}/${key}${FILLING}`])
}

function messagesOf(values: readonly Value[]): Message[] {
  return values.map(([key, value]) => ({ key, value }))
}

/** Returns the entries sorted by key. */
function latestOf(values: Iterable<readonly [string, string]>): Map<string, string> {
  return new Map([...values].toSorted(([a], [b]) => (a < b ? -1 : 1)))
}
