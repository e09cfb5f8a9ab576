/** Produce requests whose batches wait for a thread. */
import { createMetrics } from '@kavka/kernel'
import { emptyImage } from '@kavka/controller'
import { buildBatch, ErrorCode, recordsOf } from '@kavka/protocol'
import type { CompressionCodec, ProduceRequest, ProduceResponse } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import type { AppendEntry, AppendRequest } from '@kavka/replication'
import { ScheduledBatchWorkers } from '@kavka/storage'
import type { LogConfig } from '@kavka/storage'
import { topicDefaults, VirtualScheduler } from '@kavka/testkit'
import { TopicMeters } from '../../meters/topic-meters.ts'
import { mayAll } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { produceHandler } from './produce.ts'
import { RecordChecks } from './record-checks.ts'
import { ProduceGate } from './produce-gate.ts'
import { respond } from './produce-response.ts'
import type { ProduceState } from './produce-state.ts'

const INLINE_BYTES = 4_000
const topics = { byId: new Map(), byName: new Map([['orders', { name: 'orders', partitions: [{}] }]]) }

function batchOf(key: string, bytes: number, compression: CompressionCodec = 'zstd'): Buffer {
  return buildBatch([{ timestamp: 1, key: Buffer.from(key), value: Buffer.alloc(bytes) }], { compression })
}
const small = (key: string) => batchOf(key, 10, 'none')
const large = (key: string, compression?: CompressionCodec) => batchOf(key, 2 * INLINE_BYTES, compression)

function setUp(config: Partial<LogConfig> = {}) {
  const scheduler = new VirtualScheduler()
  const jobs: (() => void)[] = []
  const appended: AppendEntry[] = []
  const partition = { role: 'leader', log: { config: { ...topicDefaults, ...config } } }
  const replicas = {
    partition: () => partition,
    append: async ({ entries }: AppendRequest) =>
      entries.map((entry) => ({ errorCode: ErrorCode.NONE, baseOffset: appended.push(entry) - 1 })),
  } as unknown as BrokerServices['replicas']
  const batchWorkers = new ScheduledBatchWorkers((run) => jobs.push(run), INLINE_BYTES)
  const services = {
    replicas,
    scheduler,
    image: () => ({ ...emptyImage, topics }),
    topicMeters: new TopicMeters(createMetrics()),
    transactionAdmission: { isIdle: true },
    produceGate: new ProduceGate(),
    recordChecks: new RecordChecks({ replicas, batchWorkers, scheduler, calendar: scheduler }),
  } as unknown as BrokerServices
  async function produce(batches: readonly Buffer[], { connectionId = 'one', acks = -1 } = {}) {
    const topicData = [{ name: 'orders', partitionData: batches.map((records) => ({ index: 0, records })) }]
    const request = { transactionalId: null, acks, timeoutMs: 0, topicData } as unknown as ProduceRequest
    const result = await produceHandler.handle(
      request,
      { apiVersion: 12, connectionId } as RequestContext,
      services,
      mayAll,
    )
    if (result.kind !== 'response') return result.kind
    return (result.body as ProduceResponse).responses[0]!.partitionResponses.map(({ baseOffset }) => baseOffset)
  }
  const keys = () =>
    appended.map(({ records }) => recordsOf(records, 0)).map((read) => String(read.ok && read.value[0]!.key))
  const finishLastJob = async () => {
    jobs.pop()!()
    await scheduler.advance(0)
  }
  return { scheduler, jobs, appended, produce, keys, finishLastJob }
}

test.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)('only a large %s batch waits for a thread', async (codec) => {
  const { produce, keys, appended, finishLastJob } = setUp()
  void produce([batchOf('a', 100, codec), large('b', codec)])
  expect(keys()).toEqual(['a'])
  await finishLastJob()
  expect(appended.map(({ checked }) => checked?.result.kind)).toEqual(['valid', 'valid'])
})

test("a connection's batches keep their order when threads finish in reverse order", async () => {
  const { produce, keys, jobs, finishLastJob } = setUp()
  void produce([large('first')])
  await finishLastJob()
  const responses = [
    produce([large('a'), small('b'), large('c')]),
    produce([small('d')], { acks: 0 }),
    produce([large('e'), small('f')]),
    produce([small('other')], { connectionId: 'two' }),
  ]
  expect(jobs).toHaveLength(3)
  while (jobs.length > 0) await finishLastJob()
  expect(keys()).toEqual(['first', 'other', 'a', 'b', 'c', 'd', 'e', 'f'])
  expect(await Promise.all(responses)).toEqual([[2, 3, 4], 'no-response', [6, 7], [1]])
})

test('a request with thousands of batches is appended over several ticks, and keeps its order', async () => {
  const { produce, keys, scheduler, finishLastJob } = setUp()
  const names = Array.from({ length: 3_500 }, (_, index) => String(index))
  const responses = [
    produce(names.map((key, index) => (index === 2_000 ? large(key) : small(key)))),
    produce([small('later')]),
  ]
  expect(keys()).toHaveLength(1_000)
  await scheduler.advance(0)
  expect(keys()).toHaveLength(2_000)
  await finishLastJob()
  expect(keys()).toEqual([...names, 'later'])
  expect(await Promise.all(responses)).toEqual([names.map(Number), [3_500]])
})

test('appends that roll their segments are spread over ticks, and keep their order', async () => {
  const { produce, keys, appended, scheduler } = setUp()
  // Each append takes half a millisecond.
  jest.spyOn(scheduler, 'monotonicMs').mockImplementation(() => appended.length / 2)
  const names = Array.from({ length: 1_500 }, (_, index) => String(index))
  const counts = [0]
  const countTick = (): void => {
    counts.push(appended.length)
    if (appended.length < names.length) scheduler.soon(countTick)
  }
  const responses = [produce(names.map(small)), produce([small('later')])]
  countTick()
  await scheduler.advance(0)
  expect(Math.max(...counts.slice(1).map((count, tick) => count - counts[tick]!))).toBeLessThanOrEqual(100)
  expect(keys()).toEqual([...names, 'later'])
  expect(await Promise.all(responses)).toEqual([names.map(Number), [1_500]])
})

test('a connection recompresses one batch at a time', async () => {
  const { produce, keys, jobs, finishLastJob } = setUp({ compressionType: 'gzip' })
  void produce([large('a', 'none'), large('b', 'none')])
  void produce([large('c')])
  for (const count of [1, 2, 3]) {
    expect(jobs).toHaveLength(1)
    await finishLastJob()
    expect(keys()).toHaveLength(count)
  }
})

test('small batches use a thread once the time slice is over', async () => {
  const { produce, keys, scheduler, finishLastJob } = setUp()
  let nowMs = 0
  jest.spyOn(scheduler, 'monotonicMs').mockImplementation(() => (nowMs += 6))
  void produce(['a', 'b', 'c'].map((key) => batchOf(key, 100)))
  expect(keys()).toEqual(['a', 'b'])
  await finishLastJob()
  expect(keys()).toEqual(['a', 'b', 'c'])
})

test('a request keeps its frame while a thread checks a batch that it has rejected', async () => {
  const scheduler = new VirtualScheduler()
  let finishCheck = (): void => {}
  const earlyChecks = new Map([[{}, new Promise<void>((resolve) => void (finishCheck = resolve))]])
  const produce = { request: { acks: 0 }, services: {}, entries: [], rejections: [], results: null, earlyChecks }
  const responded = jest.fn()
  void Promise.resolve(respond(produce as unknown as ProduceState)).then(responded)
  await scheduler.advance(0)
  expect(responded).not.toHaveBeenCalled()
  finishCheck()
  await scheduler.advance(0)
  expect(responded).toHaveBeenCalledTimes(1)
})
