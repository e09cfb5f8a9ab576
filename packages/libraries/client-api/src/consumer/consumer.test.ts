import { ErrorCode } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { GroupBroker } from '../testing/group-broker.ts'
import { until } from '../testing/until.ts'
import type { Consumer, ConsumerRunConfig } from '../types/consumer.ts'
import type { ConsumerCrashEvent } from '../types/consumer-events.ts'
import { PartitionAssigners } from './partition-assigners.ts'

async function heartbeats(broker: GroupBroker, count: number): Promise<void> {
  const sent = (): number => broker.mock.asked.filter((name) => name === 'Heartbeat').length
  const target = sent() + count
  await until(() => sent() >= target)
}

/** Runs a handler that blocks at its first call for `blockedAt`, which is `PARTITION@OFFSET`, until `release`. */
async function blocking(consumer: Consumer, blockedAt: string, config: ConsumerRunConfig = {}) {
  const seen: string[] = []
  const gate = Promise.withResolvers<void>()
  await consumer.run({
    ...config,
    eachMessage: async ({ partition, message }) => {
      seen.push(`${partition}@${message.offset}`)
      if (seen.at(-1) === blockedAt) await gate.promise
    },
  })
  await until(() => seen.includes(blockedAt))
  return { seen, release: gate.resolve }
}

test('a slow handler limits the commits and fetches of its partition, and blocks no other one', async () => {
  await using broker = await GroupBroker.start(100, 30)
  const { release } = await blocking(await broker.consumer(), '0@1', { partitionsConsumedConcurrently: 2 })
  await until(() => broker.committed[1] === 30)
  await heartbeats(broker, 2)
  const [committed, fetched] = [broker.committed[0], broker.fetched[0]]
  release()
  expect({ committed, fetched }).toEqual({ committed: 1, fetched: 3 })
  await until(() => broker.committed[0] === 100)
})

test('a rebalance waits for the running handler and commits its record', async () => {
  await using broker = await GroupBroker.start(3)
  const { seen, release } = await blocking(await broker.consumer(), '0@1')
  broker.groupError = ErrorCode.REBALANCE_IN_PROGRESS
  await heartbeats(broker, 3)
  const { generation } = broker
  release()
  await until(() => broker.committed[0] === 3)
  expect([generation, broker.generation, seen]).toEqual([1, 2, ['0@0', '0@1', '0@2']])
})

test('a cooperative rebalance does not wait for the handler of a partition that stays', async () => {
  await using broker = await GroupBroker.start(3)
  const consumer = await broker.consumer({ partitionAssigners: [PartitionAssigners.cooperativeSticky] })
  const { seen, release } = await blocking(consumer, '0@1')
  broker.groupError = ErrorCode.REBALANCE_IN_PROGRESS
  await until(() => consumer.groupMetadata().generationId === 2)
  release()
  await until(() => broker.committed[0] === 3)
  expect(seen).toEqual(['0@0', '0@1', '0@2'])
})

test('the handler of a lost partition cannot commit, and ends before the member joins again', async () => {
  await using broker = await GroupBroker.start(2)
  const consumer = await broker.consumer({ partitionAssigners: [PartitionAssigners.cooperativeSticky] })
  const { seen, release } = await blocking(consumer, '0@0', { partitionsConsumedConcurrently: 2 })
  broker.groupError = ErrorCode.UNKNOWN_MEMBER_ID
  await new Promise((resolve) => consumer.on(consumer.events.REBALANCING, resolve))
  const [identity, calls] = [consumer.groupMetadata(), seen.length]
  const commit = consumer.commitOffsets([{ topic: 't', partition: 0, offset: '1' }])
  await commit.catch(() => {})
  expect(broker.generation).toBe(1)
  release()
  await expect(commit).rejects.toMatchObject({ type: 'UNKNOWN_MEMBER_ID' })
  expect([identity.generationId, identity.memberId, calls]).toEqual([1, 'member-1', 1])
  await until(() => broker.committed[0] === 2)
  expect(seen).toEqual(['0@0', '0@0', '0@1'])
})

test('a batch that ends early because it is stale is not resolved automatically', async () => {
  await using broker = await GroupBroker.start(3)
  const firstOffsets: unknown[] = []
  const consumer = await broker.consumer()
  await consumer.run({
    eachBatch: async (payload) => {
      if (firstOffsets.push(payload.batch.firstOffset()) > 1) return
      payload.resolveOffset('0')
      broker.groupError = ErrorCode.REBALANCE_IN_PROGRESS
      await until(() => payload.isStale())
    },
  })
  await until(() => broker.committed[0] === 3)
  expect(firstOffsets).toEqual(['0', '1'])
})

test.each([
  ['returns at once', async () => {}],
  ['waits', (broker: GroupBroker) => heartbeats(broker, 2)],
])('the batches of a handler that resolves nothing and %s grow to a limit', async (_, work) => {
  await using broker = await GroupBroker.start(1_000)
  const sizes: number[] = []
  const consumer = await broker.consumer({ maxBytesPerPartition: 50 })
  await consumer.run({
    eachBatchAutoResolve: false,
    eachBatch: async (payload) => {
      if (sizes.push(payload.batch.messages.length) < 5) await work(broker)
    },
  })
  await until(() => sizes.length >= 5 && sizes.at(-1)! > 3)
  expect([Math.max(...sizes), broker.committed[0]]).toEqual([6, -1])
  expect(broker.fetched[0]).toBeLessThanOrEqual(6)
})

test('a handler can await disconnect, and its record is committed when it returns', async () => {
  await using broker = await GroupBroker.start(3)
  const consumer = await broker.consumer()
  const committedInHandler: unknown[] = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (message.offset !== '1') return
      await consumer.disconnect()
      committedInHandler.push(broker.committed[0])
    },
  })
  await until(() => broker.mock.connections === 0)
  expect([committedInHandler, broker.committed, broker.mock.asked.at(-1)]).toEqual([[1], [2], 'LeaveGroup'])
})

test('handlers that never wait for I/O do not block the heartbeats', async () => {
  await using broker = await GroupBroker.start(3)
  const consumer = await broker.consumer()
  const order: string[] = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      order.push(message.offset)
      if (message.offset !== '0') return
      setImmediate(() => order.push('event loop'))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 110)
    },
  })
  await until(() => order.length === 4)
  expect(order).toEqual(['0', 'event loop', '1', '2'])
})

test('a seek does not wait for the long poll, and a pause outlives a rebalance', async () => {
  await using broker = await GroupBroker.start(2)
  const consumer = await broker.consumer()
  const { seen, release } = await blocking(consumer, '0@0')
  release()
  await until(() => broker.committed[0] === 2 && broker.fetched[0] === 2)
  consumer.seek({ topic: 't', partition: 0, offset: '1' })
  await until(() => seen.length === 3)
  consumer.pause([{ topic: 't' }])
  broker.ends[0] = 3
  broker.groupError = ErrorCode.REBALANCE_IN_PROGRESS
  await until(() => broker.generation === 2)
  await heartbeats(broker, 3)
  expect([seen, consumer.paused()]).toEqual([['0@0', '0@1', '0@1'], [{ topic: 't', partitions: [0] }]])
  consumer.resume([{ topic: 't', partitions: [0] }])
  await until(() => broker.committed[0] === 3)
})

test('a consumer that started at the end does not skip its first record when it restarts', async () => {
  await using broker = await GroupBroker.start(5)
  const { ListOffsets } = broker.mock.handlers
  const appendAfterLookup: typeof ListOffsets = (...request) => {
    const response = ListOffsets!(...request)
    broker.ends[0] = 6
    return response
  }
  broker.mock.handlers = { ...broker.mock.handlers, ListOffsets: appendAfterLookup }
  const consumer = await broker.consumer({}, false)
  const offsets: string[] = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (offsets.push(message.offset) <= 2) throw new Error('unavailable')
    },
  })
  await until(() => broker.committed[0] === 6)
  expect([offsets, broker.generation]).toEqual([['5', '5', '5'], 2])
})

test('a consumer that starts at the end commits that offset before any record arrives', async () => {
  await using broker = await GroupBroker.start(5)
  await (await broker.consumer({}, false)).run({ eachMessage: async () => {} })
  await until(() => broker.fetched[0] === 5)
  await heartbeats(broker, 3)
  expect(broker.committed).toEqual([5])
})

test.each([
  ['a partition that is added', [2, 3], null, ['1@0', '1@1', '1@2']],
  ['a topic that is recreated', [3], 'AAAAAAAAAAAAAAAAAAAAAg', ['0@0', '0@1', '0@2']],
])('%s after the subscription is read from its beginning', async (_, ends, topicId, expected) => {
  await using broker = await GroupBroker.start(2)
  const seen: string[] = []
  const consumer = await broker.consumer({ maxWaitTimeInMs: 10, metadataMaxAge: 5 }, false)
  await consumer.run({
    eachMessage: async ({ partition, message }) => void seen.push(`${partition}@${message.offset}`),
  })
  await until(() => broker.fetched[0] === 2)
  broker.ends.splice(0, 1, ...ends)
  broker.topicId = (topicId as Uuid | null) ?? broker.topicId
  await until(() => broker.committed[ends.length - 1] === 3)
  expect(seen).toEqual(expected)
})

test('a consumer crashes when its coordinator stays unreachable', async () => {
  await using broker = await GroupBroker.start(0)
  const consumer = await broker.consumer({ retry: { retries: 0, restartOnFailure: async () => false } })
  const crash = new Promise<ConsumerCrashEvent>((resolve) => consumer.on(consumer.events.CRASH, resolve))
  await consumer.run({ autoCommit: false })
  broker.mock.handlers = { ...broker.mock.handlers, Heartbeat: () => 'close', JoinGroup: () => 'close' }
  expect((await crash).payload).toMatchObject({ restart: false, error: { name: 'KafkaJSNumberOfRetriesExceeded' } })
  await until(() => broker.mock.connections === 0)
})

test.each([
  ['break', 1],
  ['disconnect', 1],
  ['abort', 2],
])('a loop that ends with %s at offset 1 commits offset %d', async (end, committed) => {
  await using broker = await GroupBroker.start(3)
  const consumer = await broker.consumer()
  const stopping = new AbortController()
  const offsets: string[] = []
  for await (const { message } of consumer.messages({ signal: stopping.signal })) {
    if (offsets.push(message.offset) < 2) continue
    if (end === 'break') break
    if (end === 'abort') stopping.abort()
    else await consumer.disconnect()
  }
  expect([offsets, broker.committed, broker.mock.asked.at(-1)]).toEqual([['0', '1'], [committed], 'LeaveGroup'])
})

test('a loop throws the error of a crash', async () => {
  await using broker = await GroupBroker.start(3)
  broker.mock.handlers = {
    ...broker.mock.handlers,
    JoinGroup: () => ({ errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED }),
  }
  const consumer = await broker.consumer()
  await expect(consumer[Symbol.asyncIterator]().next()).rejects.toMatchObject({ type: 'GROUP_AUTHORIZATION_FAILED' })
})

test('the signal of run stops the consumer after the running handler', async () => {
  await using broker = await GroupBroker.start(3)
  const stopping = new AbortController()
  const { seen, release } = await blocking(await broker.consumer(), '0@0', { signal: stopping.signal })
  stopping.abort()
  release()
  await until(() => broker.mock.connections === 0)
  expect([seen, broker.committed]).toEqual([['0@0'], [1]])
})

test.each([
  [{ groupProtocol: 'new' }, 'Invalid groupProtocol "new"'],
  [{ groupProtocol: 'consumer', partitionAssigners: [PartitionAssigners.range] }, 'Use groupRemoteAssignor'],
  [{ readUncommitted: 'false' }, 'Invalid readUncommitted'],
  [{ handlerTimeout: 0 }, 'Invalid handlerTimeout'],
])('the options %j are rejected by name', async (config, message) => {
  await using broker = await GroupBroker.start(0)
  await expect(broker.consumer(config as object)).rejects.toThrow(message)
})

test('a record that is sent after run has resolved is not skipped', async () => {
  await using broker = await GroupBroker.start(5)
  const consumer = await broker.consumer({}, false)
  await consumer.run({ eachMessage: async () => {} })
  expect(broker.mock.asked).toContain('ListOffsets')
  broker.ends[0] = 6
  await until(() => broker.committed[0] === 6)
})

test('a commit to a group that no longer exists fails like that of a fenced member', async () => {
  await using broker = await GroupBroker.start(1)
  const consumer = await broker.consumer({ heartbeatInterval: 20_000 })
  await consumer.run({ autoCommit: false })
  const partitions = [{ partitionIndex: 0, errorCode: ErrorCode.GROUP_ID_NOT_FOUND }]
  broker.mock.handlers = {
    ...broker.mock.handlers,
    OffsetCommit: (): object => ({ topics: [{ name: 't', partitions }] }),
  }
  const commit = consumer.commitOffsets([{ topic: 't', partition: 0, offset: '1' }])
  await expect(commit).rejects.toMatchObject({ type: 'UNKNOWN_MEMBER_ID' })
})
