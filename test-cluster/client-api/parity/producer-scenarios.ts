import { freePorts } from '@kavka/testkit'
import type { ICustomPartitioner, Message, Producer, ProducerRecord, RecordMetadata } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'
import { masked, outcome, outcomes } from './normalize.ts'
import type { Scenarios } from './scenario.ts'
import type { World } from './world.ts'

const QUICK_RETRY = { retries: 2, initialRetryTime: 10 }
const KEYS = ['', 'a', 'ab', 'abc', 'abcd', 'order-17', 'grüße', '注文', Buffer.from([255, 254, 128, 0, 200, 131, 7])]

export const producerScenarios: Scenarios = {
  'send returns one result per partition': async (world) => {
    const topic = await world.topic('topic', 3)
    const producer = await world.producer()
    const send = (...partitions: number[]) =>
      producer.send({ topic, messages: partitions.map((partition) => ({ partition, value: 'v' })) }).then(sorted)
    return [await send(2, 0, 2), await send(0, 1, 2), await send()]
  },

  'send stores keys, values, headers and timestamps': async (world) => {
    const topic = await world.topic('topic', 1, { 'retention.ms': '-1' })
    const timestamp = '1700000000000'
    const messages: Message[] = [
      { key: 'grüße', value: '注文', timestamp },
      { key: Buffer.from([0, 255]), value: Buffer.from([128, 1]), timestamp: '1700000000500' },
      { key: null, value: null, timestamp: '1600000000000' },
      { key: '', value: '', timestamp },
      { value: 'h', timestamp, headers: { text: 'a', bytes: Buffer.from([200]), repeated: ['x', Buffer.from('y')] } },
      { value: 'h', timestamp, headers: { empty: '', none: [], single: ['s'] } },
    ]
    await (await world.producer()).send({ topic, messages })
    return stored(world, topic, messages.length)
  },

  'send uses the current time or the log append time': async (world) => {
    const topics = [await world.topic('a'), await world.topic('b', 1, { 'message.timestamp.type': 'LogAppendTime' })]
    const producer = await world.producer()
    const startMs = Date.now()
    const isNow = (time?: string): boolean => Number(time) >= startMs && Number(time) <= Date.now()
    const results = []
    for (const topic of topics) results.push(...(await producer.send({ topic, messages: [{ value: 'v' }] })))
    const [record] = await world.read(topics[0]!, 1)
    return [isNow(record!.timestamp), results[0]!.logAppendTime, isNow(results[1]!.logAppendTime)]
  },

  'the built-in partitioners hash keys alike': async ({ library: { Partitioners } }) =>
    Object.entries(Partitioners)
      .toSorted()
      .map(([name, create]) => [name, [1, 7, 12, 1_000].map((count) => partitionsOfKeys(create, count))]),

  'send places keyed records, and spreads the others evenly': async (world) => {
    const [keyed, keyless] = [await world.topic('keyed', 5), await world.topic('keyless', 3)]
    const producer = await world.producer()
    await producer.send({ topic: keyed, messages: KEYS.map((key) => ({ key, value: 'v' })) })
    await producer.send({ topic: keyless, messages: Array.from({ length: 6 }, () => ({ value: 'v' })) })
    const records = await world.read(keyed, KEYS.length)
    return [records.map(({ key, partition }) => [key, partition]), await endOffsets(world, keyless)]
  },

  'a custom partitioner gets the topic, its metadata and the message': async (world) => {
    const topic = await world.topic('topic', 3)
    const calls: unknown[] = []
    const createPartitioner: ICustomPartitioner = () => (args) => {
      const partitionMetadata = args.partitionMetadata.toSorted((one, other) => one.partitionId - other.partitionId)
      calls.push({ ...args, partitionMetadata })
      return Number(args.message.value)
    }
    const producer = await world.producer({ createPartitioner })
    const messages = [
      { key: 'k', value: '2', headers: { a: 'b' } },
      { value: '1', partition: 0 },
    ]
    return [sorted(await producer.send({ topic, messages })), calls]
  },

  'send accepts each acks setting': async (world) => {
    const topic = await world.topic()
    const producer = await world.producer()
    const results = []
    for (const acks of [-1, 1, 0]) results.push(await producer.send({ topic, acks, messages: [{ value: `${acks}` }] }))
    return [results, (await world.read(topic, 3)).map(({ value }) => value)]
  },

  'send compresses with gzip': async (world) => {
    const topic = await world.topic('topic', 1, { 'max.message.bytes': '2000' })
    const value = 'v'.repeat(10_000)
    const compression = world.library.CompressionTypes.GZIP
    const result = await (await world.producer()).send({ topic, compression, messages: [{ value }, { value }] })
    return [result, (await world.read(topic, 2)).map((record) => String(record.value) === value)]
  },

  'sendBatch writes to several topics and merges entries of one topic': async (world) => {
    const [a, b] = [await world.topic('a'), await world.topic('b')]
    const producer = await world.producer()
    const topicMessages = [a, b, a].map((topic, index) => ({ topic, messages: [{ value: `${index}` }] }))
    const results = sorted(await producer.sendBatch({ topicMessages }))
    const empty = await outcomes({
      list: () => producer.sendBatch({ topicMessages: [] }),
      absent: () => producer.sendBatch({}),
    })
    return [results, empty, (await world.read(a, 2)).map(({ value }) => value)]
  },

  'concurrent sends each get their own offset': async (world) => {
    const topic = await world.topic()
    const producer = await world.producer({ idempotent: true })
    const values = Array.from({ length: 10 }, (_, index) => `${index}`)
    const results = await Promise.all(values.map((value) => producer.send({ topic, messages: [{ value }] })))
    const records = await world.read(topic, values.length)
    return [producer.isIdempotent(), results.map(([result]) => records[Number(result!.baseOffset)]!.value)]
  },

  'send rejects invalid arguments': async (world) => {
    const topic = await world.topic()
    const [producer, idempotent] = [await world.producer(), await world.producer({ idempotent: true })]
    const send = (record: object) => () => producer.send(record as ProducerRecord)
    const messages = [{ value: 'v' }]
    const results = await outcomes({
      noTopic: send({ messages }),
      noMessages: send({ topic }),
      noValue: send({ topic, messages: [{ value: 'v' }, { key: 'k' }] }),
      batchWithoutTopic: () => producer.sendBatch({ topicMessages: [{ topic: '', messages }] }),
      idempotentWithoutAcks: () => idempotent.send({ topic, messages, acks: 1 }),
      idempotentWithoutRetries: () => world.kafka().producer({ idempotent: true, retry: { retries: 0 } }),
      unknownEvent: () => producer.on('producer.nothing' as 'producer.connect', () => {}),
      transactionWithoutId: () => producer.transaction(),
    })
    world.differs(producer.isIdempotent(), { kafkajs: false, kavka: true })
    return [results, await endOffsets(world, topic)]
  },

  'send creates an unknown topic unless that is turned off': async (world) => {
    const send = (producer: Producer, topic: string) => () => producer.send({ topic, messages: [{ value: 'v' }] })
    const strict = await world.producer({ allowAutoTopicCreation: false, retry: QUICK_RETRY })
    return outcomes({
      created: send(await world.producer(), world.name('created')),
      unknown: send(strict, world.name('unknown')),
      invalid: send(await world.producer({ retry: QUICK_RETRY }), world.name('not a name')),
    })
  },

  'send fails for records that the broker rejects, and then continues': async (world) => {
    const topic = await world.topic('topic', 1, { 'max.message.bytes': '1000', 'cleanup.policy': 'compact' })
    const producer = await world.producer({ retry: QUICK_RETRY })
    const send = (message: Message) => () => producer.send({ topic, messages: [message] })
    return outcomes({
      tooLarge: send({ key: 'k', value: 'v'.repeat(2_000) }),
      largerThanOneMebibyte: send({ key: 'k', value: 'v'.repeat(1_200_000) }),
      noKey: send({ value: 'v' }),
      valid: send({ key: 'k', value: 'v' }),
    })
  },

  'a send with one rejected record writes nothing to its partition': async (world) => {
    const topic = await world.topic('topic', 1, { 'max.message.bytes': '1000', 'cleanup.policy': 'compact' })
    const producer = await world.producer({ retry: QUICK_RETRY })
    const valid = { key: 'k', value: 'v'.repeat(400) }
    const results: string[][] = []
    for (const last of [
      { key: 'k', value: 'v'.repeat(2_000) },
      { key: 'k', value: 'v'.repeat(2_000_000) },
      { value: 'v' },
    ])
      results.push(Object.keys(await outcome(() => producer.send({ topic, messages: [valid, valid, valid, last] }))))
    return [results, await world.witness.admin.fetchTopicOffsets(topic)]
  },

  'send writes a large record if the topic allows it': async (world) => {
    const topic = await world.topic('topic', 1, { 'max.message.bytes': '3000000' })
    const result = await (await world.producer()).send({ topic, messages: [{ value: Buffer.alloc(2_000_000) }] })
    return [result, (await world.read(topic, 1))[0]!.value!.length]
  },

  'a producer sends only while it is connected': async (world) => {
    const topic = await world.topic()
    const producer = world.own(world.kafka().producer({ retry: QUICK_RETRY }))
    const { connect, disconnect, events } = producer
    const seen: unknown[] = []
    for (const type of [events.CONNECT, events.DISCONNECT]) producer.on(type, (event) => seen.push(event.type))
    producer.on(events.CONNECT, () => seen.push('removed'))()
    const send = async () => (await producer.send({ topic, messages: [{ value: 'v' }] })).length
    // kafkajs can still write a rejected record if the producer connects again, so these producers stay disconnected.
    const steps = [
      await outcome(() =>
        world
          .kafka()
          .producer()
          .send({ topic, messages: [{ value: 'v' }] }),
      ),
    ]
    for (const step of [connect, send, disconnect, connect, send, disconnect, send]) steps.push(await outcome(step))
    return [steps, [...seen], events]
  },

  'a producer reports its requests': async (world) => {
    const topic = await world.topic()
    const producer = await world.producer()
    const requests: { apiName: string }[] = []
    producer.on(producer.events.REQUEST, ({ payload }) => requests.push(payload))
    await producer.send({ topic, messages: [{ value: 'v' }] })
    const request = await eventually(() => requests.find(({ apiName }) => apiName === 'Produce'), { what: 'Produce' })
    return masked(request, 'apiVersion', 'correlationId', 'createdAt', 'sentAt', 'duration', 'pendingDuration', 'size')
  },

  'connect fails for an unreachable broker': async (world) => {
    const [port] = await freePorts(1)
    const kafka = world.kafka({ brokers: [`127.0.0.1:${port}`], retry: QUICK_RETRY })
    return outcomes({
      producer: () => world.producer({}, kafka),
      consumer: () => world.consumer({ retry: QUICK_RETRY }, kafka),
      admin: () => world.admin(kafka),
    })
  },
}

/** The order of the results depends on the order of the brokers' responses. */
function sorted(results: readonly RecordMetadata[]): RecordMetadata[] {
  return results.toSorted(
    (one, other) => one.topicName.localeCompare(other.topicName) || one.partition - other.partition,
  )
}

async function stored(world: World, topic: string, count: number): Promise<unknown> {
  const records = await world.read(topic, count)
  return records.map(({ key, value, headers, timestamp, offset }) => ({ key, value, headers, timestamp, offset }))
}

async function endOffsets(world: World, topic: string): Promise<string[]> {
  return (await world.witness.admin.fetchTopicOffsets(topic)).map(({ high }) => high)
}

function partitionsOfKeys(create: ICustomPartitioner, length: number): string {
  const partitionMetadata = Array.from({ length }, (_, partitionId) => ({
    partitionErrorCode: 0,
    partitionId,
    leader: 1,
    replicas: [1],
    isr: [1],
  }))
  const keys = [...KEYS, ...Array.from({ length: 20 }, (_, index) => `customer-${index ** 7}`)]
  const partitioner = create()
  return keys.map((key) => partitioner({ topic: 't', partitionMetadata, message: { key, value: 'v' } })).join()
}
