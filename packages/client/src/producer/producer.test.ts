import {
  batchBaseSequence,
  batchesIn,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  ErrorCode,
  recordsOf,
} from '@kavka/protocol'
import type { MetadataResponse, ProduceRequest, Uuid } from '@kavka/protocol'
import { metadataOf, MockBroker } from '../testing/mock-broker.ts'
import { Producer } from './producer.ts'
import { RecordSlice } from './record-slice.ts'
import type { StreamBatch } from './record-stream.ts'

let broker: MockBroker
let producer: Producer
/** Error codes for the next batches. Later batches are accepted. */
let injectedErrors: number[]
let written: { readonly identity: string; readonly sequence: number; readonly values: string[] }[]

beforeEach(async () => {
  injectedErrors = []
  written = []
  let producerId = 7
  broker = await MockBroker.start()
  broker.handlers = {
    Metadata: ({ topics }) => {
      const known = metadataOf([{ nodeId: 1, port: broker.port }], [{ name: 't', leaders: [1] }])
      return topics?.[0]?.name === 'none'
        ? {
            ...known,
            topics: [
              { ...known.topics![0]!, name: 'none', errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, partitions: [] },
            ],
          }
        : known
    },
    InitProducerId: () => ({ producerId: producerId++, producerEpoch: 0 }),
    Produce: (request) => responseTo(request),
  }
  producer = new Producer({
    'bootstrap.servers': broker.address,
    'retry.backoff.ms': 1,
    'linger.ms': 0,
    'batch.size': 300,
  })
})
afterEach(async () => {
  producer.abort()
  await broker.stop()
})

function responseTo({ topicData }: ProduceRequest): object {
  const { topicId, partitionData } = topicData[0]!
  const { index, records } = partitionData[0]!
  const errorCode = injectedErrors.shift() ?? ErrorCode.NONE
  const read = recordsOf(records!, 0)
  if (!read.ok || [...batchesIn(records!)].length !== 1) throw new Error('one sound batch is expected')
  const sender = `${batchProducerId(records!, 0)}:${batchProducerEpoch(records!, 0)}`
  const expected = written.findLast(({ identity }) => identity === sender)
  // A broker without state for a producer accepts any first sequence number.
  const isNext = expected === undefined || batchBaseSequence(records!, 0) === expected.sequence + expected.values.length
  const code = errorCode === ErrorCode.NONE && !isNext ? ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER : errorCode
  const baseOffset = written.reduce((sum, { values }) => sum + values.length, 0)
  if (code === ErrorCode.NONE) {
    expect(batchRecordCount(records!, 0)).toBe(read.value.length)
    written.push({
      identity: sender,
      sequence: batchBaseSequence(records!, 0),
      values: read.value.map(({ value }) => String(value)),
    })
  }
  return {
    responses: [
      {
        topicId,
        partitionResponses: [{ index, errorCode: code, baseOffset: code === 0 ? baseOffset : -1, logAppendTimeMs: -1 }],
      },
    ],
  }
}

const values = Array.from({ length: 60 }, (_, index) => `value-${index}`)
const sendAll = (): Promise<PromiseSettledResult<{ offset: number }>[]> =>
  Promise.allSettled(values.map((value) => producer.send({ topic: 't', value: Buffer.from(value) })))

test.each([
  ['a leader that moved', [ErrorCode.NOT_LEADER_OR_FOLLOWER]],
  ['too few replicas, twice', [ErrorCode.NONE, ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NOT_ENOUGH_REPLICAS]],
  ['a batch that is too large', [ErrorCode.MESSAGE_TOO_LARGE]],
])('records keep their order after %s', async (_name, codes) => {
  injectedErrors = [...codes]
  const outcomes = await sendAll()
  const retries = broker.asked.filter((name) => name === 'Produce').length - written.length
  expect(retries).toBeGreaterThanOrEqual(codes.filter((code) => code !== ErrorCode.NONE).length)
  expect(written.flatMap((batch) => batch.values)).toEqual(values)
  expect(outcomes.map((outcome) => (outcome.status === 'fulfilled' ? outcome.value.offset : outcome.reason))).toEqual(
    values.map((_value, index) => index),
  )
})

test('a non-retriable error fails only its batch, and later batches use a new epoch', async () => {
  injectedErrors = [ErrorCode.NONE, ErrorCode.INVALID_RECORD]
  const outcomes = await sendAll()
  const failed = outcomes.filter(({ status }) => status === 'rejected')
  expect(failed.length).toBeGreaterThan(0)
  expect(failed.length).toBeLessThan(20)
  expect(written.flatMap((batch) => batch.values)).toEqual(
    values.filter((_value, index) => outcomes[index]!.status === 'fulfilled'),
  )
  expect([...new Set(written.map(({ identity }) => identity))]).toEqual(['7:0', '7:1'])
})

test('requests a new producer ID after being fenced', async () => {
  injectedErrors = [ErrorCode.NONE, ErrorCode.INVALID_PRODUCER_EPOCH]
  await sendAll()
  expect(written.flatMap((batch) => batch.values)).toEqual(values)
  expect([...new Set(written.map(({ identity }) => identity))]).toEqual(['7:0', '8:0'])
})

test('reports success even if another topic in the request is deleted before the response', async () => {
  const ids = new Map([
    ['t', 'AAAAAAAAAAAAAAAAAAAAdA'],
    ['u', 'AAAAAAAAAAAAAAAAAAAAdQ'],
  ] as [string, Uuid][])
  const metadata = (gone: readonly string[]): Partial<MetadataResponse> => {
    const response = metadataOf(
      [{ nodeId: 1, port: broker.port }],
      Array.from(ids.keys(), (name) => ({ name, leaders: [1] })),
    )
    const errorOf = (name: string): number =>
      gone.includes(name) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE
    const topics = response.topics!.map((topic) => ({
      ...topic,
      topicId: ids.get(topic.name!)!,
      errorCode: errorOf(topic.name!),
    }))
    return { ...response, topics }
  }
  broker.handlers = {
    ...broker.handlers,
    Metadata: () => metadata([]),
    Produce: ({ topicData }) => {
      producer.client.cluster.learn(metadata(['u']) as MetadataResponse)
      const partitionResponses = [{ index: 0, errorCode: 0, baseOffset: 5, logAppendTimeMs: -1 }] as never
      return { responses: topicData.map(({ topicId }) => ({ name: '', topicId, partitionResponses })) }
    },
  }
  await producer.client.refresh(['t', 'u'])
  const outcomes = await Promise.all(['t', 'u'].map((topic) => producer.send({ topic, value: null })))
  expect(outcomes.map(({ offset }) => offset)).toEqual([5, 5])
})

test('calls the callback once if aborted while a batch is in flight', async () => {
  const errors: (Error | null)[] = []
  broker.handlers = {
    ...broker.handlers,
    Produce: () => {
      producer.abort()
      return 'close'
    },
  }
  producer.deliver({ topic: 't', value: null }, (error) => errors.push(error))
  while (errors.length === 0) await new Promise((resolve) => setImmediate(resolve))
  for (let turn = 0; turn < 10; turn++) await new Promise((resolve) => setImmediate(resolve))
  expect(errors).toEqual([expect.objectContaining({ name: 'ClientClosedError' })])
})

test('rejects a record whose metadata arrives while the producer is aborted', async () => {
  const { cluster } = producer.client
  const learn = cluster.learn.bind(cluster)
  cluster.learn = (response) => {
    learn(response)
    producer.abort()
  }
  await expect(producer.send({ topic: 't', value: null })).rejects.toThrow('closed')
})

test('rejects an invalid topic immediately', async () => {
  await expect(producer.send({ topic: 'none', value: null })).rejects.toMatchObject({
    errorName: 'INVALID_TOPIC_EXCEPTION',
  })
})

test('rejects a record larger than max.request.size without sending it', async () => {
  await expect(producer.send({ topic: 't', value: Buffer.alloc(2_000_000) })).rejects.toThrow('max.request.size')
})

test('flush waits only for records sent before it', async () => {
  let later: Promise<unknown> = Promise.resolve()
  broker.handlers = {
    ...broker.handlers,
    Produce: (request) => {
      if (written.length > 0) return 'silence'
      later = producer.send({ topic: 't', value: Buffer.from('later') }).catch((error: Error) => error.name)
      return responseTo(request)
    },
  }
  const first = producer.send({ topic: 't', value: Buffer.from('first') })
  await producer.flush()
  expect((await first).offset).toBe(0)
  producer.abort()
  expect(await later).toBe('ClientClosedError')
})

test('backs off metadata requests for an offline partition while producing to another', async () => {
  broker.handlers = {
    ...broker.handlers,
    Metadata: () => metadataOf([{ nodeId: 1, port: broker.port }], [{ name: 't', leaders: [1, -1] }]),
    Produce: () => 'silence',
  }
  producer = new Producer({ 'bootstrap.servers': broker.address, 'retry.backoff.ms': 50, 'linger.ms': 0 })
  const startMs = performance.now()
  for (const partition of [0, 1]) producer.send({ topic: 't', partition, value: null }).catch(() => {})
  // Without retries this wait never ends; without a backoff it ends too early.
  while (broker.asked.filter((name) => name === 'Metadata').length < 6)
    await new Promise((resolve) => setTimeout(resolve, 1))
  expect(performance.now() - startMs).toBeGreaterThan(3 * 50)
})

test('expires a record on time even if Metadata gets no response', async () => {
  const sentMs = performance.now()
  const isTold = (): boolean => performance.now() - sentMs < 500
  broker.handlers = {
    ...broker.handlers,
    Metadata: () =>
      isTold() ? metadataOf([{ nodeId: 1, port: broker.port }], [{ name: 't', leaders: [-1] }]) : 'silence',
  }
  producer = new Producer({ 'bootstrap.servers': broker.address, 'linger.ms': 0, 'delivery.timeout.ms': 1_000 })
  await expect(producer.send({ topic: 't', value: null })).rejects.toThrow('Expiring 1 record(s) for t-0')
  expect(performance.now() - sentMs).toBeLessThan(1_400)
})

test('names the error of a batch while it is retried and when it expires', async () => {
  injectedErrors = Array.from({ length: 1_000 }, () => ErrorCode.KAFKA_STORAGE_ERROR)
  const warn = jest.fn()
  producer = new Producer(
    { 'bootstrap.servers': broker.address, 'linger.ms': 0, 'delivery.timeout.ms': 1_000, 'retry.backoff.ms': 1 },
    { warn },
  )
  await expect(producer.send({ topic: 't', value: null })).rejects.toThrow(/Last error: .*KAFKA_STORAGE_ERROR/)
  expect(warn.mock.calls).toEqual([[expect.stringContaining('KAFKA_STORAGE_ERROR')]])
})

test('copies the key, value and headers, so the caller can reuse its buffer', async () => {
  const stored: string[] = []
  broker.handlers = {
    ...broker.handlers,
    Produce: (request) => {
      const read = recordsOf(request.topicData[0]!.partitionData[0]!.records!, 0)
      for (const { key, value, headers } of read.ok ? read.value : [])
        stored.push([key, value, headers[0]!.value].join(''))
      return responseTo(request)
    },
  }
  for (const reused of [Buffer.alloc(1), new Uint8Array(3).subarray(1, 2)]) {
    const record = { topic: 't', key: reused, value: reused, headers: [{ key: 'h', value: reused }] }
    const sends = ['a', 'b', 'c'].map((letter) => {
      reused[0] = letter.charCodeAt(0)
      return producer.send(record)
    })
    await Promise.all(sends)
    expect(stored.splice(0)).toEqual(['aaa', 'bbb', 'ccc'])
  }
})

test.each([
  ['topic', { topic: 1 }],
  ['key', { key: 'text' }],
  ['value', { value: 'text' }],
  ['value', { value: undefined }],
  ['partition', { partition: '0' }],
  ['partition', { partition: 0.5 }],
  ['timestamp', { timestamp: new Date(0) }],
  ['headers', { headers: { name: 'text' } }],
  ['headers[0].key', { headers: [null] }],
  ['headers[0].value', { headers: [{ key: 'name', value: 'text' }] }],
])('names record.%s in the error for %j', async (name, fields) => {
  await expect(producer.send({ topic: 't', value: null, ...(fields as object) })).rejects.toThrow(
    `Invalid record.${name}: expected`,
  )
})

test('large batches keep their bytes while the buffers of acknowledged ones are reused', async () => {
  injectedErrors = [ErrorCode.NONE, ErrorCode.NONE, ErrorCode.NONE, ErrorCode.NOT_ENOUGH_REPLICAS]
  const large = Array.from({ length: 24 }, (_, index) => String.fromCharCode(65 + index).repeat(40_000 + index))
  const sent: string[] = []
  const caller = async (): Promise<void> => {
    while (sent.length < large.length) {
      sent.push(large[sent.length]!)
      await producer.send({ topic: 't', value: Buffer.from(sent.at(-1)!) })
    }
  }
  await Promise.all([caller(), caller(), caller()])
  expect(written.flatMap((batch) => batch.values).map((value) => large.indexOf(value))).toEqual([...large.keys()])
})

describe('buffer.memory', () => {
  const sized = (bytes: number, fill = 'x') => ({ topic: 't', value: Buffer.alloc(bytes, fill) })
  const open = (properties: object): void => {
    producer = new Producer({ 'bootstrap.servers': broker.address, 'buffer.memory': 1_000, ...properties })
  }

  test('sends waiting records in order without lingering, and flush covers them', async () => {
    open({ 'linger.ms': 60_000 })
    const first = producer.send(sized(600, 'a'))
    for (const record of [sized(600, 'b'), sized(1, 'c'), sized(600, 'd')]) void producer.send(record)
    await first
    await producer.flush()
    expect(written.map(({ values }) => values.map((value) => value[0]).join(''))).toEqual(['a', 'bc', 'd'])
  })

  test('fails a record after max.block.ms, and admits a smaller record behind it', async () => {
    broker.handlers = { ...broker.handlers, Produce: () => 'silence' }
    open({ 'max.block.ms': 30 })
    await producer.client.refresh(['t'])
    const sends = [600, 600, 1].map((bytes) => producer.send(sized(bytes)).catch((error: Error) => error))
    expect(await sends[1]).toMatchObject({ message: expect.stringMatching(/allocate 621 bytes .* 30 ms/) })
    expect([producer.hasRoomFor(sized(300)), producer.hasRoomFor(sized(345))]).toEqual([true, false])
  })

  test('abort fails waiting records and resolves roomFor', async () => {
    open({})
    const sends = [600, 600].map((bytes) => producer.send(sized(bytes)).catch((error: Error) => error.name))
    const room = producer.roomFor(sized(1))
    producer.abort()
    await room
    expect(await Promise.all(sends)).toEqual(['ClientClosedError', 'ClientClosedError'])
  })

  test('a caller that awaits roomFor is not subject to max.block.ms', async () => {
    open({ 'max.block.ms': 0, 'linger.ms': 60_000 })
    await producer.client.refresh(['t'])
    const first = producer.send(sized(600))
    await producer.roomFor(sized(600))
    const [{ offset }] = await Promise.all([producer.send(sized(600)), first, producer.close()])
    expect(offset).toBe(1)
  })

  test('rejects a record larger than the buffer immediately', async () => {
    open({})
    await expect(producer.send(sized(1_000))).rejects.toThrow('buffer.memory')
    expect(broker.asked).toEqual([])
  })

  test('lets max.request.size alone limit a record if buffer.memory is not set', async () => {
    producer = new Producer({ 'bootstrap.servers': broker.address, 'max.request.size': 2 ** 26 })
    await expect(producer.send({ ...sized(2 ** 25), topic: 'none' })).rejects.toMatchObject({
      errorName: 'INVALID_TOPIC_EXCEPTION',
    })
  })
})

describe('a stream', () => {
  async function stream(): Promise<StreamBatch[]> {
    const batches: StreamBatch[] = []
    const records = await producer.openStream('t', (batch) => batches.push(batch))
    const slice = new RecordSlice()
    for (const [id, value] of values.entries()) {
      if (records.isFull) await records.room()
      const bytes = Buffer.from(`<${value}>`)
      slice.setValue(bytes, 1, bytes.length - 1)
      expect(records.write(slice, id)).toBeNull()
      bytes.fill(0)
    }
    await producer.flush()
    return batches
  }
  const offsetsOf = (batches: readonly StreamBatch[]): (readonly [number, number])[] =>
    batches.flatMap(({ ids, outcome }) =>
      'baseOffset' in outcome ? ids.map((id, index) => [id, outcome.baseOffset + index] as const) : [],
    )

  test.each([
    [[ErrorCode.NONE, ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NOT_LEADER_OR_FOLLOWER]],
    [[ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE]],
    [[ErrorCode.NONE, ErrorCode.INVALID_PRODUCER_EPOCH]],
  ])('keeps its order and reports each offset after the errors %j', async (codes) => {
    injectedErrors = [...codes]
    expect(offsetsOf(await stream())).toEqual(values.map((_value, index) => [index, index]))
    expect(written.flatMap((batch) => batch.values)).toEqual(values)
  })

  test('reads the clock again after an await, and within a long run of records', async () => {
    const timestamps: number[] = []
    const records = await producer.openStream('t', (batch) => timestamps.push(...batch.timestamps))
    let nowMs = 1
    jest.spyOn(producer.client.scheduler, 'wallMs').mockImplementation(() => nowMs)
    const slice = new RecordSlice()
    records.write(slice, 0)
    await Promise.resolve()
    for (nowMs = 2; nowMs < 200; nowMs++) records.write(slice, 0)
    await producer.flush()
    expect([...new Set(timestamps)]).toEqual([1, 2, 66, 130, 194])
  })

  test('reports exactly the records of a failed batch', async () => {
    injectedErrors = [ErrorCode.NONE, ErrorCode.INVALID_RECORD]
    const failed = (await stream()).flatMap(({ ids, outcome }) => ('baseOffset' in outcome ? [] : ids))
    expect(failed.length).toBeGreaterThan(0)
    expect(written.flatMap((batch) => batch.values)).toEqual(values.filter((_value, id) => !failed.includes(id)))
  })

  test('waits for buffer.memory, also when a batch is split', async () => {
    producer.abort()
    producer = new Producer({ 'bootstrap.servers': broker.address, 'buffer.memory': 100, 'linger.ms': 60_000 })
    injectedErrors = [ErrorCode.MESSAGE_TOO_LARGE]
    expect(Math.max(...(await stream()).map(({ ids }) => ids.length))).toBe(4)
    expect(written.flatMap((batch) => batch.values)).toEqual(values)
  })
})
