import { metadataOf, MockBroker } from '@kavka/client/testing'
import { ErrorCode } from '@kavka/protocol'
import { ProduceBroker } from '../testing/produce-broker.ts'
import { CompressionTypes } from '../types/producer.ts'
import type { ProducerRecord } from '../types/producer.ts'

let broker: ProduceBroker
beforeEach(async () => {
  broker = await ProduceBroker.start()
})
afterEach(() => broker.stop())

const sized = (...sizes: number[]): ProducerRecord => ({
  topic: 't',
  messages: sizes.map((size) => ({ value: 'v'.repeat(size) })),
})
const storedSizes = (): number[] => broker.values.map(({ length }) => length)

function limitTopic(bytesMax: number, isDescribed: boolean): void {
  broker.errorOf = (values) => (values.join('').length > bytesMax ? ErrorCode.MESSAGE_TOO_LARGE : 0)
  if (isDescribed) broker.settings = { 'max.message.bytes': String(bytesMax) }
}

describe.each([
  [true, true],
  [true, false],
  [false, true],
  [false, false],
])('idempotent: %s, DescribeConfigs allowed: %s', (idempotent, isDescribed) => {
  test.each([
    [1_048_588, [5, 2_000_000, 5]],
    [1_048_588, [2_000_000, 5]],
    [1_000, [400, 400, 400, 1_100]],
  ])('with a limit of %i bytes, the sizes %j write nothing', async (limit, sizes) => {
    const { send } = await broker.producer({ idempotent })
    limitTopic(limit, isDescribed)
    await send(sized(1))
    const outcomes = await Promise.allSettled([send(sized(2)), send(sized(...sizes)), send(sized(3))])
    expect(outcomes[1]).toMatchObject({ reason: { type: 'MESSAGE_TOO_LARGE' } })
    expect(storedSizes()).toEqual([1, 2, 3])
  })

  test.each([
    [1_048_588, [400_000, 900_000, 900_001]],
    [3_000_000, [5, 2_000_000]],
    [1_000, [400, 401, 402, 403, 404, 405, 406, 407]],
  ])('with a limit of %i bytes, the sizes %j are written in order', async (limit, sizes) => {
    const { send } = await broker.producer({ idempotent })
    limitTopic(limit, isDescribed)
    await Promise.all([send(sized(...sizes)), send(sized(3))])
    expect(storedSizes()).toEqual([...sizes, 3])
  })
})

test('a call that fits into a request after compression stays one batch', async () => {
  const { send } = await broker.producer()
  await send({ ...sized(700_000, 700_000), compression: CompressionTypes.GZIP })
  expect(broker.batches).toHaveLength(1)
})

describe('a call that needs two requests, with another timestamp in the second one', () => {
  const HOUR_MS = 3_600_000
  const described = { 'max.message.bytes': '1000000' }
  const stamped = (aheadMs: number): ProducerRecord => ({
    topic: 't',
    messages: [{ value: 'v'.repeat(2_001) }, { value: 'v'.repeat(2_000), timestamp: String(Date.now() + aheadMs) }],
  })

  test.each([
    [2 * HOUR_MS, {}],
    [2 * HOUR_MS, { ...described, 'message.timestamp.after.max.ms': '3600000' }],
    [-HOUR_MS, { ...described, 'message.timestamp.before.max.ms': '60000' }],
    [-HOUR_MS, { ...described, 'message.timestamp.difference.max.ms': '60000' }],
  ])('writes nothing if that is %i ms ahead and the settings are %j', async (aheadMs, settings) => {
    const { send } = await broker.producer({ maxRequestSize: 4_000 })
    broker.settings = settings
    broker.errorOf = (values) => (values.at(-1)!.length === 2_000 ? ErrorCode.INVALID_TIMESTAMP : 0)
    await expect(send(stamped(aheadMs))).rejects.toMatchObject({ type: 'INVALID_TIMESTAMP' })
    expect(storedSizes()).toEqual([])
  })

  test.each([
    [-HOUR_MS, {}],
    [2 * HOUR_MS, { ...described, 'message.timestamp.after.max.ms': '9223372036854775807' }],
    [2 * HOUR_MS, { ...described, 'message.timestamp.type': 'LogAppendTime' }],
  ])('is split if that is %i ms ahead and the settings are %j', async (aheadMs, settings) => {
    const { send } = await broker.producer({ maxRequestSize: 4_000 })
    broker.settings = settings
    await send(stamped(aheadMs))
    expect(broker.batches).toHaveLength(2)
  })
})

test('a split call stops at a failed part, and reports the written records', async () => {
  const { send } = await broker.producer({ maxRequestSize: 4_000, idempotent: true })
  broker.errorOf = ([first]) => (first!.length === 2_001 ? ErrorCode.INVALID_RECORD : 0)
  await expect(send(sized(2_002, 2_001, 2_000))).rejects.toThrow('only the first 1 were acknowledged')
  await send(sized(3))
  expect(storedSizes()).toEqual([2_002, 3])
})

test.each([
  ['offline', -1],
  ['led by a dead broker', 2],
])('a call writes nothing while one of its partitions is %s', async (_, leaderId) => {
  const dead = await MockBroker.start({ ApiVersions: () => 'close' })
  await using _stopped = { [Symbol.asyncDispose]: () => dead.stop() }
  const nodes = [broker.mock, dead].map(({ port }, index) => ({ nodeId: index + 1, port }))
  const leaders = [1, leaderId, 1]
  broker.mock.handlers = { ...broker.mock.handlers, Metadata: () => metadataOf(nodes, [{ name: 't', leaders }]) }
  const [impatient, patient] = [
    await broker.producer({ retry: { retries: 1 } }),
    await broker.producer({ retry: { retries: 99 } }),
  ]
  const to = (value: string | Buffer, ...partitions: number[]) => ({
    topic: 't',
    messages: partitions.map((partition) => ({ partition, value })),
  })
  await patient.send(to('first', 2))
  const reused = Buffer.from('held')
  const held = [patient.send(to(reused, 0, 1)), patient.send(to('behind', 0))]
  reused.fill(0)
  await patient.send(to('other', 2))
  await expect(impatient.send(to('rejected', 0, 1))).rejects.toMatchObject({ name: 'KafkaJSNumberOfRetriesExceeded' })
  leaders[1] = 1
  await Promise.all(held)
  expect(broker.values).toEqual(['first', 'other', 'held', 'behind', 'held'])
})

test.each([
  [{}, 1_046_528],
  [{ maxRequestSize: 50_000 }, 50_000],
])('with %j, requests stay under %i bytes', async (config, bytesMax) => {
  const { send } = await broker.producer(config)
  const { handlers } = broker.mock
  const sizes: number[] = []
  broker.mock.handlers = {
    ...handlers,
    Produce: (body, request) => {
      sizes.push(body.topicData[0]!.partitionData.reduce((sum, { records }) => sum + records!.length, 0))
      return handlers.Produce!(body, request)
    },
  }
  await Promise.all(Array.from({ length: 60 }, () => send({ ...sized(Math.floor(bytesMax / 30)), topic: 'three' })))
  expect(Math.max(...sizes)).toBeLessThan(bytesMax)
})

test('a record above an explicit maxRequestSize rejects its call', async () => {
  const { send } = await broker.producer({ maxRequestSize: 5_000 })
  await expect(send(sized(1, 5_000))).rejects.toThrow('messages[1] has 5021 bytes, but maxRequestSize')
  expect(broker.values).toEqual([])
})

test('the next request waits for the throttle time', async () => {
  const { send } = await broker.producer()
  const { handlers } = broker.mock
  const times: number[] = []
  broker.mock.handlers = {
    ...handlers,
    Produce: (...request) => ({
      ...(handlers.Produce!(...request) as object),
      throttleTimeMs: times.push(performance.now()) === 1 ? 150 : 3_600_000,
    }),
  }
  await send(sized(1))
  await send(sized(2))
  expect(times[1]! - times[0]!).toBeGreaterThan(100)
})

test('a burst waits for the buffer, and is rejected at once beyond maxPendingBytes', async () => {
  const { send } = await broker.producer({ bufferMemory: 1_000, maxPendingBytes: 500_000 })
  const outcomes = await Promise.allSettled(Array.from({ length: 7 }, () => send(sized(100_000))))
  const rejected = { reason: { message: expect.stringContaining('maxPendingBytes') } }
  expect(outcomes.slice(4)).toMatchObject([{ status: 'fulfilled' }, rejected, rejected])
  await send(sized(1))
  expect(broker.values).toHaveLength(6)
})

test('a transaction cannot commit after a send exceeded maxPendingBytes', async () => {
  await using transaction = await (await broker.producer({ transactionalId: 'id', maxPendingBytes: 1 })).transaction()
  await Promise.allSettled([transaction.send(sized(1)), transaction.send(sized(2))])
  await expect(transaction.commit()).rejects.toThrow('maxPendingBytes')
})
