// Turns orders into invoices with kafkajs. The argument selects a variant; see ../known-workers.ts.
import { appendFileSync, readFileSync } from 'node:fs'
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
const consumer = kafka.consumer({
  groupId: 'billing',
  sessionTimeout: 45_000,
  maxWaitTimeInMs: 500,
  // A heartbeat waits behind a pending commit and blocks the handler. librdkafka's heartbeats do not.
  ...(variant === 'file-auto-commit' && { heartbeatInterval: 30_000, maxWaitTimeInMs: 50 }),
})
consumer.on(consumer.events.CRASH, () => process.exit(1))

async function bill(value, source) {
  let order
  try {
    order = JSON.parse(value)
  } catch {
    return
  }
  if (variant.startsWith('file')) {
    await sleep(variant === 'file-auto-commit' ? 50 : 5)
    if (variant === 'file-stores-offsets' && readFileSync('invoices.txt', { flag: 'a+' }).includes(` ${source}\n`))
      return
    return appendFileSync('invoices.txt', `${order.id} ${source}\n`)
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
// Like librdkafka's auto-commit: a timer commits the offsets of the records that the handler has received.
const received = new Map()
if (variant === 'file-auto-commit')
  setInterval(() => consumer.commitOffsets([...received.values()]).catch(() => {}), 2_000)
await consumer.run({
  autoCommit: variant !== 'file-auto-commit',
  eachMessage: async ({ topic, partition, message }) => {
    received.set(partition, { topic, partition, offset: String(Number(message.offset) + 1) })
    if (variant.endsWith('commits-first')) await consumer.commitOffsets([received.get(partition)])
    await bill(message.value, `${partition}/${message.offset}`)
  },
})
