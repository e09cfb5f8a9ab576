/** Produce requests for topics with schema validation, against a registry that accepts the values it has been told. */
import { createMetrics, silentLogger } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { emptyImage, resourceKey } from '@kavka/controller'
import { buildBatch, ConfigResourceType, ErrorCode, recordsOf } from '@kavka/protocol'
import type { BatchOptions, ProduceRequest, ProduceResponse } from '@kavka/protocol'
import type { AppendRequest } from '@kavka/replication'
import type { RequestContext } from '@kavka/network'
import { ScheduledBatchWorkers } from '@kavka/storage'
import { VirtualScheduler } from '@kavka/testkit'
import { TopicMeters } from '../../meters/topic-meters.ts'
import type { RecordSchemas } from '../../schema-validation/record-schemas.ts'
import { SchemaValidation } from '../../schema-validation/schema-validation.ts'
import { mayAll } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { produceHandler } from './produce.ts'
import { ProduceGate } from './produce-gate.ts'

type PartitionResponse = ProduceResponse['responses'][number]['partitionResponses'][number]

const image = {
  ...emptyImage,
  topics: { byId: new Map(), byName: new Map(['orders', 'plain'].map((name) => [name, { name, partitions: [{}] }])) },
  configs: new Map([
    [resourceKey(ConfigResourceType.TOPIC, 'orders'), new Map([['confluent.value.schema.validation', 'true']])],
  ]),
} as unknown as typeof emptyImage

function batchOf(values: readonly (string | null)[], options: BatchOptions = {}): Buffer {
  return buildBatch(
    values.map((value) => ({ timestamp: 1, key: null, value: value === null ? null : Buffer.from(value) })),
    options,
  )
}

function setUp({ hasRegistry = true } = {}) {
  const timers = new VirtualScheduler()
  const metrics = createMetrics()
  const known = new Set(['a', 'b', 'slow'])
  const catchUps: ((problem: string | null) => void)[] = []
  const appended: string[] = []
  let busyMs = 0
  const scheduler: Scheduler = {
    wallMs: () => 0,
    monotonicMs: () => timers.monotonicMs() + busyMs,
    after: (delayMs, callback) => timers.after(delayMs, callback),
    soon: (callback) => timers.soon(callback),
  }
  const schemas: RecordSchemas = {
    checkFor: () => (bytes) => {
      if (bytes.toString() === 'slow') busyMs += 1
      if (known.has(bytes.toString())) return null
      return {
        reason: bytes.toString() === 'raw' ? 'missing_schema_id' : 'unregistered_schema',
        message: `Bad ${bytes}.`,
      }
    },
    catchUp: () => new Promise((resolve) => void catchUps.push(resolve)),
  }
  const replicas = {
    partition: () => ({
      role: 'leader',
      leaderEpoch: 0,
      log: { config: { maxMessageBytes: 2 ** 20 }, knowsProducer: () => false },
    }),
    append: async ({ entries }: AppendRequest) =>
      entries.map(({ records }) => {
        const read = recordsOf(records, 0)
        appended.push(String(read.ok && read.value[0]!.value))
        return { errorCode: ErrorCode.NONE, recordErrors: [], currentLeader: null }
      }),
  } as unknown as BrokerServices['replicas']
  const shared = { replicas, scheduler, image: () => image }
  const services = {
    ...shared,
    topicMeters: new TopicMeters(metrics),
    transactionAdmission: { isIdle: true },
    produceGate: new ProduceGate(),
    recordChecks: { check: () => undefined, checkEarly: () => undefined },
    schemaValidation: new SchemaValidation({
      ...shared,
      batchWorkers: new ScheduledBatchWorkers((run) => timers.soon(run), 2_000),
      metrics,
      logger: silentLogger,
      schemas: () => (hasRegistry ? schemas : null),
    }),
  } as unknown as BrokerServices

  async function produce(batches: Record<string, Buffer>, connectionId = 'one'): Promise<PartitionResponse[]> {
    const topicData = Object.entries(batches).map(([name, records]) => ({
      name,
      partitionData: [{ index: 0, records }],
    }))
    const request = { transactionalId: null, acks: -1, timeoutMs: 0, topicData } as unknown as ProduceRequest
    const context = { apiVersion: 12, clientId: 'test', listener: 'PLAINTEXT', connectionId } as RequestContext
    const result = await produceHandler.handle(request, context, services, mayAll)
    return (result as unknown as { body: ProduceResponse }).body.responses.map(
      ({ partitionResponses }) => partitionResponses[0]!,
    )
  }
  const codeOf = async (orders: Buffer, connectionId?: string): Promise<number> =>
    (await produce({ orders }, connectionId))[0]!.errorCode
  return { timers, metrics, known, catchUps, appended, produce, codeOf }
}

test.each(['none', 'gzip', 'zstd'] as const)(
  'a batch (%s) is rejected with the index of each invalid record',
  async (compression) => {
    const { produce, appended, metrics } = setUp()
    const [orders, plain] = await produce({
      orders: batchOf(['a', 'raw', null, 'raw'], { compression }),
      plain: batchOf(['raw']),
    })
    expect(orders).toMatchObject({
      errorCode: ErrorCode.INVALID_RECORD,
      errorMessage: 'Record 1 of the batch failed the schema validation of topic orders. Bad raw.',
      recordErrors: [1, 3].map((batchIndex) => ({ batchIndex, batchIndexErrorMessage: 'Bad raw.' })),
    })
    expect([plain!.errorCode, appended]).toEqual([ErrorCode.NONE, ['raw']])
    expect(await metrics.text()).toContain('rejected_batches_total{topic="orders",reason="missing_schema_id"} 1')
  },
)

test('a large batch is decompressed on a thread, and later batches wait behind it', async () => {
  const { timers, codeOf, appended } = setUp()
  const many = Array.from({ length: 500 }, () => 'a')
  const codes = [[...many, 'raw'], many, ['b']].map((values) => codeOf(batchOf(values, { compression: 'zstd' })))
  expect(appended).toEqual([])
  await timers.runUntil(() => appended.length === 2)
  expect(await Promise.all(codes)).toEqual([ErrorCode.INVALID_RECORD, ErrorCode.NONE, ErrorCode.NONE])
  expect(appended).toEqual(['a', 'b'])
})

test('valid records and tombstones are appended before the handler returns', () => {
  const { produce, appended } = setUp()
  void produce({ orders: batchOf(['a', null]) })
  expect(appended).toEqual(['a'])
})

test("a connection's batches keep their order while the broker catches up with the registry", async () => {
  const { timers, codeOf, known, catchUps, appended } = setUp()
  const codes = ['new', 'a', 'never'].map((value) => codeOf(batchOf([value])))
  await codeOf(batchOf(['b']), 'two')
  known.add('new')
  for (const count of [1, 2]) {
    await timers.runUntil(() => catchUps.length === count)
    catchUps[count - 1]!(null)
  }
  expect(await Promise.all(codes)).toEqual([ErrorCode.NONE, ErrorCode.NONE, ErrorCode.INVALID_RECORD])
  expect(appended).toEqual(['b', 'new', 'a'])
})

test('an unavailable registry gives a retriable error, and later batches of a new producer wait for the retry', async () => {
  const { timers, codeOf, known, appended } = setUp()
  const [first, second] = ['new', 'a'].map((value, baseSequence) =>
    batchOf([value], { producerId: 7, producerEpoch: 0, baseSequence }),
  ) as [Buffer, Buffer]
  const codes = Promise.all([codeOf(first), codeOf(second)])
  await timers.advance(3_000)
  expect(await codes).toEqual([ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER])
  known.add('new')
  await Promise.all([codeOf(first), codeOf(second)])
  expect(appended).toEqual(['new', 'a'])
})

test('a slow batch yields to other connections, keeps its order, and is rejected past the time limit', async () => {
  const { timers, codeOf, appended } = setUp()
  const slow = (count: number): Buffer => batchOf(Array.from({ length: count }, () => 'slow'))
  const codes = Promise.all([
    codeOf(slow(200)),
    codeOf(batchOf(['a'])),
    codeOf(slow(6000)),
    codeOf(batchOf(['b']), 'two'),
  ])
  await timers.advance(1)
  expect(await codes).toEqual([ErrorCode.NONE, ErrorCode.NONE, ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.NONE])
  expect(appended).toEqual(['b', 'slow', 'a'])
})

test('a corrupt batch gets CORRUPT_MESSAGE instead of a schema error', async () => {
  const batch = batchOf(['a'])
  batch[batch.length - 2]! ^= 0x40
  expect(await setUp().codeOf(batch)).toBe(ErrorCode.CORRUPT_MESSAGE)
})

test('a broker without the registry rejects writes to validated topics only', async () => {
  const [orders, plain] = await setUp({ hasRegistry: false }).produce({ orders: batchOf(['a']), plain: batchOf(['a']) })
  expect([orders!.errorCode, plain!.errorCode]).toEqual([ErrorCode.POLICY_VIOLATION, ErrorCode.NONE])
  expect(orders!.errorMessage).toContain('kavka.schema.registry.enable=true')
})
