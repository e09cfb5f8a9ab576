// Writes 30 invoices with kafkajs and exits. The argument selects a variant; see ../known-workers.ts.
import { Kafka, logLevel, Partitioners } from 'kafkajs'

const variant = process.argv[2]
const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR })
const producer = kafka.producer({
  createPartitioner: Partitioners.DefaultPartitioner,
  idempotent: variant === 'correct',
})
await producer.connect()
for (let number = 1; number <= 30; number++) {
  const messages = [{ key: `invoice-${number}`, value: '3 pears' }]
  await producer.send({ topic: 'invoices', acks: variant === 'acks-1' ? 1 : -1, messages })
}
await producer.disconnect()
