/** The deliberate differences from kafkajs that no other scenario asserts. The manual lists them. */
import { eventually } from '../../support/process/eventually.ts'
import { collect, commits, committedTransaction, events, filledTopic, reaches, subscriber } from './consuming.ts'
import { outcome } from './normalize.ts'
import type { Scenarios } from './scenario.ts'

export const differenceScenarios: Scenarios = {
  'difference: send rejects a partition that does not exist': async (world) => {
    const topic = await world.topic()
    const producer = await world.producer()
    const result = await outcome(() => producer.send({ topic, messages: [{ partition: 7, value: 'v' }] }))
    world.differs(Object.keys(result), { kafkajs: ['returned'], kavka: ['rejected'] })
  },

  'difference: Snappy, LZ4 and zstd need no plug-in': async (world) => {
    const topic = await world.topic()
    const producer = await world.producer()
    const { Snappy, LZ4, ZSTD } = world.library.CompressionTypes
    for (const compression of [Snappy, LZ4, ZSTD]) {
      const send = async () => {
        await producer.send({ topic, compression, messages: [{ value: `${compression}` }] })
      }
      world.differs(await outcome(send), {
        kafkajs: { rejected: { name: 'KafkaJSNotImplemented', retriable: false } },
        kavka: {},
      })
    }
    const [{ high } = { high: '' }] = await world.witness.admin.fetchTopicOffsets(topic)
    const values = await collect(await subscriber(world, topic))
    await reaches(values, Number(high))
    world.differs(values, { kafkajs: [], kavka: ['2', '3', '4'] })
  },

  'difference: a batch that ends early for a stop is not resolved automatically': async (world) => {
    const topic = await filledTopic(world, 3)
    const consumer = await subscriber(world, topic)
    const started: string[] = []
    await consumer.run({
      eachBatch: async ({ resolveOffset, isRunning }) => {
        resolveOffset('0')
        started.push('batch')
        await eventually(() => !isRunning(), { what: 'the consumer stops' })
      },
    })
    await reaches(started, 1)
    await consumer.stop()
    world.differs(await world.committed(topic), { kafkajs: ['3'], kavka: ['1'] })
  },

  'difference: seek moves to the end whatever fromBeginning is': async (world) => {
    const topic = await filledTopic(world, 1)
    const consumer = await subscriber(world, topic)
    const values = await collect(consumer)
    await commits(world, topic, 1)
    consumer.seek({ topic, partition: 0, offset: '-1' })
    await reaches(events(consumer, 'FETCH'), 3)
    await world.write(topic, 'new')
    await commits(world, topic, 2)
    world.differs(values, { kafkajs: ['0:0', '0:0', 'new'], kavka: ['0:0', 'new'] })
  },

  'difference: eachMessage commits past a transaction marker': async (world) => {
    const topic = await committedTransaction(world)
    const consumer = await subscriber(world, topic)
    await reaches(await collect(consumer), 1)
    await consumer.stop()
    world.differs(await world.committed(topic), { kafkajs: ['1'], kavka: ['2'] })
  },

  'difference: a transaction cannot be committed after a failed send': async (world) => {
    const topic = await world.topic('topic', 1, { 'max.message.bytes': '1000' })
    const producer = await world.producer({ transactionalId: world.name('id'), idempotent: true })
    const transaction = await producer.transaction()
    await outcome(() => transaction.send({ topic, messages: [{ value: 'v'.repeat(2_000) }] }))
    const result = await outcome(() => transaction.commit())
    world.differs(Object.keys(result), { kafkajs: ['returned'], kavka: ['rejected'] })
  },
}
