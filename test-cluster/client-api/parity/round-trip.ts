import type { KafkaConfig } from 'kafkajs'
import { collect, reaches } from './consuming.ts'
import { outcome } from './normalize.ts'
import type { World } from './world.ts'

/** Writes a record and reads it back with these connection settings. */
export async function roundTrip(world: World, config: Partial<KafkaConfig>): Promise<string[]> {
  const topic = await world.topic(`topic-${crypto.randomUUID()}`)
  const kafka = world.kafka(config)
  const [producer, consumer] = [await world.producer({}, kafka), await world.consumer({ groupId: topic }, kafka)]
  await producer.send({ topic, messages: [{ value: 'v' }] })
  await consumer.subscribe({ topic, fromBeginning: true })
  const values = await collect(consumer)
  await reaches(values, 1)
  await consumer.disconnect()
  return values
}

/** Returns how `connect` ends with these settings and one retry. */
export function connection(world: World, config: Partial<KafkaConfig>): Promise<object> {
  const retry = { retries: 1, initialRetryTime: 10 }
  return outcome(async () => {
    await world.producer({}, world.kafka({ retry, ...config }))
  })
}
