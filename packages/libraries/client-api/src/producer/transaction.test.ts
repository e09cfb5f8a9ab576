import { ErrorCode } from '@kavka/protocol'
import { GroupBroker } from '../testing/group-broker.ts'
import { ProduceBroker } from '../testing/produce-broker.ts'
import { until } from '../testing/until.ts'
import type { Producer } from '../types/producer.ts'

const RECORD = { topic: 't', messages: [{ value: 'v' }] }
const TOPICS = [{ topic: 't', partitions: [{ partition: 0, offset: '42' }] }]

let broker: ProduceBroker
let producer: Producer
/** The outcome of each EndTxn request. */
let ends: string[]

beforeEach(async () => {
  broker = await ProduceBroker.start()
  ends = []
  answer({ EndTxn: ({ committed }) => (ends.push(committed ? 'commit' : 'abort'), {}) })
  producer = await broker.producer({ transactionalId: 'x' })
})
afterEach(() => broker.stop())

function answer(handlers: ProduceBroker['mock']['handlers']): void {
  broker.mock.handlers = { ...broker.mock.handlers, ...handlers }
}

test('a commit waits for pending sends and offsets, which carry the membership of the consumer', async () => {
  const commits: object[] = []
  answer({ TxnOffsetCommit: (request) => (commits.push(request), {}) })
  const member = { groupId: 'g', generationId: 3, memberId: 'm', groupInstanceId: null }
  const { send, sendOffsets, commit, isActive } = await producer.transaction()
  await Promise.all([
    send(RECORD),
    sendOffsets({ consumer: { groupMetadata: () => member }, topics: TOPICS }),
    commit(),
  ])
  expect(broker.mock.asked.at(-1)).toBe('EndTxn')
  expect(commits).toMatchObject([{ ...member, topics: [{ partitions: [{ committedOffset: 42 }] }] }])
  expect([broker.values, ends, isActive()]).toEqual([['v'], ['commit'], false])
  await expect(send(RECORD)).rejects.toThrow('once ended')
})

test.each([
  ['is not retried after the commit of its offset', 'commit', 'g', ['0', '1']],
  ['is retried after an abort', 'abort', 'g', ['0', '0', '1']],
  ['is retried after a commit for another group', 'commit', 'other', ['0', '0', '1']],
] as const)('a record whose handler fails %s', async (_, end, consumerGroupId, expected) => {
  answer({ TxnOffsetCommit: () => ({}) })
  await using groupBroker = await GroupBroker.start(2)
  const consumer = await groupBroker.consumer()
  const seen: string[] = []
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ topic, partition, message }) => {
      if (seen.push(message.offset) > 1) return
      const transaction = await producer.transaction()
      await transaction.sendOffsets({ consumerGroupId, topics: [{ topic, partitions: [{ partition, offset: '1' }] }] })
      await transaction[end]()
      throw new Error('The database is down')
    },
  })
  await until(() => seen.includes('1'))
  expect(seen).toEqual(expected)
})

test('the offsets of a consumer that is not a member are rejected', async () => {
  const consumer = { groupMetadata: () => ({ groupId: 'g', generationId: -1, memberId: '', groupInstanceId: null }) }
  await expect((await producer.transaction()).sendOffsets({ consumer, topics: TOPICS })).rejects.toThrow('not a member')
})

test('a transaction with a failed send cannot commit, and the next one works after the abort', async () => {
  broker.errorOf = () => ErrorCode.INVALID_RECORD
  const failed = await producer.transaction()
  await expect(failed.send(RECORD)).rejects.toMatchObject({ type: 'INVALID_RECORD' })
  await expect(failed.commit()).rejects.toMatchObject({ type: 'INVALID_RECORD' })
  await failed.abort()
  broker.errorOf = () => 0
  const next = await producer.transaction()
  await next.send(RECORD)
  await next.commit()
  expect(ends).toEqual(['abort', 'commit'])
})

test('a commit whose responses are lost is retried beyond the retry limit, because it may have succeeded', async () => {
  const impatient = await broker.producer({ transactionalId: 'y', retry: { retries: 1, initialRetryTime: 1 } })
  answer({ EndTxn: () => (ends.push('commit') <= 3 ? 'close' : {}) })
  const transaction = await impatient.transaction()
  await transaction.send(RECORD)
  await transaction.commit()
  expect(ends).toHaveLength(4)
})

test('disposal and disconnect abort an unfinished transaction', async () => {
  const disposed = await producer.transaction()
  await disposed.send(RECORD)
  await expect(producer.transaction()).rejects.toThrow('already an ongoing transaction')
  await disposed[Symbol.asyncDispose]()
  await (await producer.transaction()).send(RECORD)
  await producer.disconnect()
  expect(ends).toEqual(['abort', 'abort'])
})

test('after a failed abort, the producer presents its old epoch, so that it cannot fence a newer producer', async () => {
  const transaction = await producer.transaction()
  await transaction.send(RECORD)
  const epochs: number[] = []
  const codes = [ErrorCode.PRODUCER_FENCED, ErrorCode.NONE]
  answer({
    EndTxn: () => ({ errorCode: ErrorCode.PRODUCER_FENCED }),
    InitProducerId: (request) => (
      epochs.push(request.producerEpoch),
      { errorCode: codes.shift()!, producerId: 7, producerEpoch: 1 }
    ),
  })
  await expect(transaction.abort()).rejects.toMatchObject({ type: 'INVALID_PRODUCER_EPOCH' })
  await expect(producer.transaction()).rejects.toMatchObject({ type: 'INVALID_PRODUCER_EPOCH' })
  expect(await (await producer.transaction()).send(RECORD)).toHaveLength(1)
  expect(epochs).toEqual([0, 0])
})
