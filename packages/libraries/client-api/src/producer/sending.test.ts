import { setImmediate } from 'node:timers/promises'
import { partitionOfKey } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { CompressionCodecs } from '../codecs/compression-codecs.ts'
import { ProduceBroker } from '../testing/produce-broker.ts'
import type { CompressionTypes, Message, ProducerRecord } from '../types/producer.ts'

let broker: ProduceBroker
beforeEach(async () => {
  broker = await ProduceBroker.start()
})
afterEach(() => broker.stop())

const one = (value: string, topic = 't'): ProducerRecord => ({ topic, messages: [{ value }] })
const numbers = Array.from({ length: 20 }, (_, index) => String(index))

test('concurrent calls share a batch, and each gets the offset of its own first record', async () => {
  const { send } = await broker.producer()
  const messages = [2, 0, 2].map((partition) => ({ partition, value: 'v' }))
  const results = await Promise.all([send({ topic: 'three', messages }), send({ topic: 'three', messages })])
  const rest = { topicName: 'three', errorCode: 0, logAppendTime: '-1', logStartOffset: '0' }
  expect(results[1]).toEqual([
    { ...rest, partition: 0, baseOffset: '1' },
    { ...rest, partition: 2, baseOffset: '2' },
  ])
  expect(broker.batches).toHaveLength(2)
})

test.each([
  [false, ErrorCode.NOT_LEADER_OR_FOLLOWER],
  [true, ErrorCode.NOT_LEADER_OR_FOLLOWER],
  [true, ErrorCode.UNKNOWN_PRODUCER_ID],
])('calls with differing options keep their order (idempotent: %s, error %i)', async (idempotent, code) => {
  const { send } = await broker.producer({ idempotent })
  const failing = new Set(['0', '3', '11'])
  broker.errorOf = ([first]) => (failing.delete(first!) ? code : 0)
  const options = numbers.map((_, index) => ({
    acks: idempotent || index % 2 === 0 ? -1 : 1,
    timeout: 1000 + (index % 3),
    compression: (index % 5) as CompressionTypes,
  }))
  await Promise.all(numbers.map((value, index) => send({ ...one(value), ...options[index] })))
  expect(broker.values).toEqual(numbers)
  expect(
    broker.batches.map(({ acks, timeoutMs, codecId }) => ({ acks, timeout: timeoutMs, compression: codecId })),
  ).toEqual(options)
})

test('a missing topic delays only the calls that share a topic with its call', async () => {
  const { send, sendBatch } = await broker.producer({ retry: { retries: 1000, maxRetryTime: 2 } })
  await send(one('known'))
  const waiting = [sendBatch({ topicMessages: [one('first'), one('new', 'late')] }), send(one('second'))]
  await send(one('other', 'three'))
  broker.topics.set('late', [1])
  await Promise.all(waiting)
  expect(broker.values.filter((value) => value !== 'new')).toEqual(['known', 'other', 'first', 'second'])
})

test.each([
  [{ value: 1 }, 'Invalid messages[1].value'],
  [{ key: 'k' }, 'without value'],
  [{ value: 'v', headers: { trace: [{}] } }, 'Invalid messages[1].headers.trace'],
  [{ value: 'v', headers: new Map() }, 'Invalid messages[1].headers'],
  [{ value: 'v', timestamp: 'today' }, 'Invalid messages[1].timestamp'],
  [{ value: 'v', partition: 1 }, 'Topic t has no partition 1'],
  [undefined, 'Invalid messages[1]: expected an object'],
])('the invalid message %j rejects the whole call', async (message, text) => {
  const { send } = await broker.producer()
  await expect(send({ topic: 't', messages: [{ value: 'valid' }, message as Message] })).rejects.toThrow(text)
  await send(one('next'))
  expect(broker.values).toEqual(['next'])
})

test.each([false, true])(
  'a record that the broker rejects fails only its call (idempotent: %s)',
  async (idempotent) => {
    const { send } = await broker.producer({ idempotent })
    broker.errorOf = (values) => (values.includes('7') ? ErrorCode.INVALID_RECORD : 0)
    const outcomes = await Promise.allSettled(
      numbers.map((value) => send({ topic: 't', messages: [{ value: `before ${value}` }, { value }] })),
    )
    expect(outcomes.filter(({ status }) => status === 'rejected')).toMatchObject([
      { reason: { type: 'INVALID_RECORD' } },
    ])
    expect(broker.values).toEqual(numbers.flatMap((value) => (value === '7' ? [] : [`before ${value}`, value])))
  },
)

test('the caller can reuse its buffers and messages, even with a custom partitioner', async () => {
  const { send } = await broker.producer({ createPartitioner: () => (args) => Number(args.message.key) })
  const buffer = Buffer.alloc(1)
  const messages = [{ key: buffer, value: buffer, timestamp: '5', headers: { a: [buffer, 'x'], b: undefined } }]
  await Promise.all(['0', '1', '2'].map((text) => (buffer.write(text), send({ topic: 'three', messages }))))
  expect(broker.batches.map(({ partition, values }) => `${partition}=${values[0]}`)).toEqual(['0=0', '1=1', '2=2'])
  const headers = ['0', 'x'].map((value) => ({ key: 'a', value: Buffer.from(value) }))
  expect(broker.batches[0]!.records).toMatchObject([{ timestamp: 5, headers }])
})

test.each([
  ['nothing', {}, true],
  ['metadata', {}, false],
  ['buffer space', { bufferMemory: 1 }, true],
])('the caller can reuse its buffers if a call waits for %s', async (_name, config, isTopicKnown) => {
  const { send } = await broker.producer(config)
  if (isTopicKnown) await send(one('first', 'three'))
  broker.batches.length = 0
  const buffer = Buffer.alloc(1)
  const messages = [{ key: buffer, value: buffer, headers: { a: buffer } }]
  const digits = numbers.slice(0, 10)
  await Promise.all(digits.map((text) => (buffer.write(text), send({ topic: 'three', messages }))))
  const stored = broker.batches.flatMap(({ partition, values, records }) =>
    values.map((value, index) => ({ value, partition, headers: records[index]!.headers })),
  )
  expect(stored.toSorted((a, b) => a.value.localeCompare(b.value))).toEqual(
    digits.map((value) => ({
      value,
      partition: partitionOfKey(Buffer.from(value), 3),
      headers: [{ key: 'a', value: Buffer.from(value) }],
    })),
  )
})

test('a new partition is found without waiting for metadataMaxAge', async () => {
  const { send } = await broker.producer()
  await send(one('old'))
  broker.topics.set('t', [1, 1])
  expect(await send({ topic: 't', messages: [{ value: 'new', partition: 1 }] })).toMatchObject([{ partition: 1 }])
})

test.each<[string, () => unknown, object]>([
  ['an error persists', () => (broker.errorOf = () => ErrorCode.NOT_ENOUGH_REPLICAS), { type: 'NOT_ENOUGH_REPLICAS' }],
  ['the broker is down', () => broker.mock.stop(), { name: 'KafkaJSConnectionError' }],
  [
    'the partition is offline',
    () => (broker.topics.set('t', [-1]), (broker.errorOf = () => ErrorCode.NOT_LEADER_OR_FOLLOWER)),
    { type: 'LEADER_NOT_AVAILABLE' },
  ],
])('the retry policy ends a send when %s', async (_name, fault, cause) => {
  const { send } = await broker.producer()
  await send(one('first'))
  await fault()
  await expect(send(one('second'))).rejects.toMatchObject({
    name: 'KafkaJSNumberOfRetriesExceeded',
    retryCount: 3,
    cause,
  })
})

test('a call larger than the buffer is sent, and a call that gets no buffer space in time is not', async () => {
  const { send } = await broker.producer({
    bufferMemory: 100,
    maxBlockTime: 0,
    retry: { retries: 1000, maxRetryTime: 2 },
  })
  broker.errorOf = () => ErrorCode.NOT_ENOUGH_REPLICAS
  const large = send({ topic: 't', messages: numbers.map((value) => ({ value })) })
  await expect(send(one('blocked'))).rejects.toThrow('bufferMemory')
  broker.errorOf = () => 0
  await large
  expect(broker.values).toEqual(numbers)
})

test('an aborted call rejects, and sends nothing if it was still waiting', async () => {
  const { send } = await broker.producer()
  const controller = new AbortController()
  const aborted = send({ ...one('aborted'), signal: controller.signal })
  controller.abort()
  await expect(aborted).rejects.toMatchObject({ name: 'AbortError' })
  await send(one('next'))
  expect(broker.values).toEqual(['next'])
})

test('disconnect waits for pending sends and closes the connections, and the producer can connect again', async () => {
  const { send, connect, disconnect } = await broker.producer()
  const pending = send(one('pending'))
  await disconnect()
  expect(await pending).toHaveLength(1)
  await expect(send(one('late'))).rejects.toThrow('The producer is disconnected')
  await Promise.all([connect(), disconnect()])
  await expect(send(one('late'))).rejects.toThrow('The producer is disconnected')
  while (broker.mock.connections > 0) await setImmediate()
  await connect()
  await send(one('again'))
  expect(broker.values).toEqual(['pending', 'again'])
})

test('endless retries do not block disconnect', async () => {
  const { send, disconnect } = await broker.producer({ retry: { retries: Infinity } }, { requestTimeout: 200 })
  broker.errorOf = () => ErrorCode.NOT_ENOUGH_REPLICAS
  await Promise.all([expect(send(one('v'))).rejects.toThrow('closed'), disconnect()])
})

test('the built-in codec replaces a registered plug-in', async () => {
  const builtIn = CompressionCodecs[2]
  const plugIn = jest.fn()
  CompressionCodecs[2] = plugIn
  await (await broker.producer()).send({ ...one('v'), compression: 2 }).finally(() => (CompressionCodecs[2] = builtIn))
  expect(broker.batches).toMatchObject([{ codecId: 2, values: ['v'] }])
  expect(plugIn).not.toHaveBeenCalled()
  expect(String(await builtIn().decompress(await builtIn().compress({ buffer: Buffer.from('text') })))).toBe('text')
})

test('a send that has used up its retries names its topic', async () => {
  const { send } = await broker.producer()
  await expect(send(one('v', 'missing'))).rejects.toMatchObject({
    name: 'KafkaJSNumberOfRetriesExceeded',
    message: expect.stringContaining('Failed to send to topic "missing"'),
    retryCount: 3,
    cause: { type: 'UNKNOWN_TOPIC_OR_PARTITION' },
  })
})

test('a bootstrap server may be listed twice', async () => {
  const { send } = await broker.producer({}, { brokers: [broker.mock.address, broker.mock.address] })
  await send(one('v'))
  expect(broker.values).toEqual(['v'])
})

test('a send does not depend on the global setImmediate, which fake timers replace', async () => {
  const { send } = await broker.producer()
  const faked = jest.spyOn(globalThis, 'setImmediate')
  await send(one('v'))
  const { length } = faked.mock.calls
  faked.mockRestore()
  expect([length, broker.values]).toEqual([0, ['v']])
})
