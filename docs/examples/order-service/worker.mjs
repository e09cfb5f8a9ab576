// An order service that writes one invoice for each order. It needs `npm install kafkajs`. Test it with:
//
//   kavka chaos app --input orders --output invoices -- node worker.mjs
//
// Add --commit-first or --acks-1 after worker.mjs to see how the test reports a bug.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const commitsFirst = process.argv.includes('--commit-first')
const acks = process.argv.includes('--acks-1') ? 1 : -1

const brokers = (process.env.KAFKA_BOOTSTRAP_SERVERS ?? '127.0.0.1:9092').split(',')
const kafka = new Kafka({ clientId: 'billing', brokers, logLevel: logLevel.ERROR })
const producer = kafka.producer({ idempotent: acks === -1, maxInFlightRequests: 1, createPartitioner: Partitioners.DefaultPartitioner })
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 500 })

// After an error that retries do not fix, exit so that a supervisor restarts the service.
consumer.on(consumer.events.CRASH, () => process.exit(1))
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => consumer.disconnect().then(() => producer.disconnect()))

function outputOf({ key, value }) {
  try {
    const order = JSON.parse(value)
    return { topic: 'invoices', messages: [{ key, value: JSON.stringify({ order: order.id, status: 'due' }) }] }
  } catch {
    // A malformed order must not block its partition.
    return { topic: 'orders.dlq', messages: [{ key, value }] }
  }
}

await producer.connect()
await consumer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  // kafkajs commits the offset after this function has returned.
  eachMessage: async ({ topic, partition, message }) => {
    if (commitsFirst) await consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }])
    await producer.send({ ...outputOf(message), acks })
  },
})
