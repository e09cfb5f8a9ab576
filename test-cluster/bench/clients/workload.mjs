// `workload.mjs LIBRARY HOME BOOTSTRAP TOPIC LOAD`: runs one workload with one client library, which is resolved from
// the directory HOME. LOAD is a `Load` of measure.ts as JSON. Prints the CPU time and the elapsed time in microseconds.
import { randomUUID } from 'node:crypto'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'

const [library, home, bootstrap, topic] = process.argv.slice(2)
const { workload, records: count, valueBytes, callRecords, idleMs } = JSON.parse(process.argv[6])
const brokers = bootstrap.split(',')
const groupId = randomUUID()
const value = Buffer.alloc(valueBytes, 'x')
const keys = Array.from({ length: 10_000 }, (_, index) => Buffer.from(String(index).padStart(10, '0')))
const require = createRequire(join(home, 'package.json'))

function withKafkajsApi(kafka, options) {
  return {
    record: (key) => ({ key, value }),
    async connectProducer() {
      const producer = kafka.producer(options.producer)
      await producer.connect()
      return (messages) => producer.send({ topic, messages })
    },
    async consume(onValue) {
      const consumer = kafka.consumer(options.consumer)
      await consumer.connect()
      await consumer.subscribe({ topic, ...options.subscription })
      await consumer.run({ eachMessage: async ({ message }) => onValue(message.value) })
    },
  }
}

async function load() {
  if (library === '@platformatic/kafka') {
    const { Consumer, Producer } = await import(pathToFileURL(require.resolve(library)))
    const common = { clientId: 'bench', bootstrapBrokers: brokers }
    return {
      record: (key) => ({ topic, key, value }),
      async connectProducer() {
        const producer = new Producer({ ...common, idempotent: true })
        return (messages) => producer.send({ messages })
      },
      async consume(onValue) {
        const stream = await new Consumer({ ...common, groupId }).consume({ topics: [topic], mode: 'earliest' })
        for await (const message of stream) onValue(message.value)
      },
    }
  }
  if (library === '@confluentinc/kafka-javascript')
    return withKafkajsApi(new (require(library).KafkaJS.Kafka)({ kafkaJS: { brokers, logLevel: 0 } }), {
      producer: { kafkaJS: { idempotent: true } },
      consumer: { kafkaJS: { groupId, fromBeginning: true } },
    })
  const { Kafka } = require(library === 'client package' ? home : library)
  return withKafkajsApi(new Kafka({ brokers, logLevel: 0 }), {
    producer: { idempotent: true },
    consumer: { groupId },
    subscription: { fromBeginning: true },
  })
}

const client = await load()
let done = 0
const hasMore = () => done < count
const nextRecord = () => client.record(keys[done++ % keys.length])

const workloads = {
  async batches() {
    const send = await client.connectProducer()
    while (hasMore()) await send(Array.from({ length: Math.min(callRecords, count - done) }, nextRecord))
  },
  async single() {
    const send = await client.connectProducer()
    const caller = async () => {
      while (hasMore()) await send([nextRecord()])
    }
    await Promise.all(Array.from({ length: 100 }, caller))
  },
  consume: () =>
    new Promise((resolve, reject) => {
      client.consume((received) => received.length === value.length && ++done === count && resolve()).catch(reject)
    }),
  idle: () => sleep(idleMs),
}

if (workload === 'idle') {
  await workloads.consume()
  // V8 compiles and collects garbage for a while after the last record.
  await sleep((2 * idleMs) / 3)
}
const [startCpu, startMs] = [process.cpuUsage(), performance.now()]
await workloads[workload]()
const { user, system } = process.cpuUsage(startCpu)
console.log(JSON.stringify({ cpuUs: user + system, elapsedUs: (performance.now() - startMs) * 1_000 }))
