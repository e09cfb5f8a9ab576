// Turns orders into invoices with kafkajs. The argument selects a variant; see ../known-workers.ts.
import { appendFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const variant = process.argv[2]
const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR })
const producer = kafka.producer({
  createPartitioner: Partitioners.DefaultPartitioner,
  idempotent: !['acks-1', 'ignores-errors', 'hangs'].includes(variant),
  maxInFlightRequests: 1,
  retry: { retries: ['ignores-errors', 'hangs'].includes(variant) ? 0 : 10 },
})
const consumer = kafka.consumer({ groupId: 'billing', sessionTimeout: 45_000, maxWaitTimeInMs: 500 })
consumer.on(consumer.events.CRASH, () => process.exit(1))

async function bill(value) {
  let order
  try {
    order = JSON.parse(value)
  } catch {
    return
  }
  if (variant.startsWith('file')) {
    await sleep(5)
    return appendFileSync('invoices.txt', `${order.id}\n`)
  }
  try {
    const messages = [{ key: order.id, value: JSON.stringify({ order: order.id }) }]
    await producer.send({ topic: 'invoices', acks: variant === 'acks-1' ? 1 : -1, messages })
  } catch (error) {
    if (variant === 'hangs') await sleep(3_600_000)
    if (variant !== 'ignores-errors') throw error
  }
}

await producer.connect()
await consumer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachMessage: async ({ topic, partition, message }) => {
    if (variant.endsWith('commits-first'))
      await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }])
    await bill(message.value)
  },
})
