import { setTimeout as sleep } from 'node:timers/promises'
import { ErrorCode } from '@kavka/protocol'
import { GroupBroker } from '../testing/group-broker.ts'
import { until } from '../testing/until.ts'
import type { ConsumerConfig } from '../types/consumer.ts'
import { PartitionAssigners } from './partition-assigners.ts'

const never = (): Promise<never> => new Promise(() => {})
const left = ({ mock }: GroupBroker): Promise<void> => until(() => mock.asked.includes('LeaveGroup'))
const logged = ({ logs }: GroupBroker, text: string): Promise<void> =>
  until(() => logs.some(({ message }) => message.includes(text)))

test.each<[string, Partial<ConsumerConfig>, number]>([
  ['in a stable group', {}, ErrorCode.NONE],
  ['of a static member', { groupInstanceId: 'one' }, ErrorCode.NONE],
  ['during a rebalance', {}, ErrorCode.REBALANCE_IN_PROGRESS],
  ['in a cooperative group', { partitionAssigners: [PartitionAssigners.cooperativeSticky] }, ErrorCode.NONE],
])('a late handler %s leaves the group, commits nothing and gets its record again', async (_, config, groupError) => {
  await using broker = await GroupBroker.start(3)
  const consumer = await broker.consumer({ handlerTimeout: 50, sessionTimeout: 80, ...config })
  const seen: unknown[] = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (seen.push(message.offset) !== 2) return
      // On a busy host, the short session may have expired before this record.
      const { generation } = broker
      broker.groupError = groupError
      await left(broker)
      await logged(broker, 'stays out of its group')
      const commit = consumer.commitOffsets([{ topic: 't', partition: 0, offset: '2' }])
      seen.push(await commit.catch(({ type }: { type: string }) => type), broker.generation - generation)
    },
  })
  await until(() => broker.committed[0] === 3)
  expect(seen).toEqual(['0', '1', 'UNKNOWN_MEMBER_ID', 0, '1', '2'])
  expect(broker.logs).toContainEqual(expect.objectContaining({ topic: 't', partition: 0, offset: '1' }))
})

test('a fenced member with a hung handler stays out of its group', async () => {
  await using broker = await GroupBroker.start(1)
  const consumer = await broker.consumer({ handlerTimeout: 150 })
  await consumer.run({ eachMessage: () => ((broker.groupError = ErrorCode.UNKNOWN_MEMBER_ID), never()) })
  await logged(broker, 'has made no progress')
  expect([broker.generation, broker.committed]).toEqual([1, [-1]])
})

test('a static member with a hung handler removes only itself from the group', async () => {
  await using broker = await GroupBroker.start(1)
  const removed: unknown[] = []
  broker.mock.handlers = { ...broker.mock.handlers, LeaveGroup: ({ members }) => (removed.push(...members), {}) }
  await (await broker.consumer({ handlerTimeout: 50, groupInstanceId: 'one' })).run({ eachMessage: never })
  await left(broker)
  expect(removed).toMatchObject([{ groupInstanceId: 'one', memberId: 'member-1' }])
})

test('a static member that is replaced during a hung handler crashes, and does not fence its successor', async () => {
  await using broker = await GroupBroker.start(1)
  const consumer = await broker.consumer({ handlerTimeout: 150, groupInstanceId: 'one' })
  const crashes: unknown[] = []
  consumer.on(consumer.events.CRASH, ({ payload }) => crashes.push(payload))
  await consumer.run({ eachMessage: () => ((broker.groupError = ErrorCode.FENCED_INSTANCE_ID), never()) })
  await until(() => crashes.length > 0 || broker.mock.asked.includes('LeaveGroup'))
  expect(crashes).toMatchObject([{ restart: false, error: { cause: { type: 'FENCED_INSTANCE_ID' } } }])
})

test('stop waits until the deadline, and the late handler cannot commit in the next run', async () => {
  await using broker = await GroupBroker.start(3)
  const consumer = await broker.consumer({ handlerTimeout: 50 })
  const gate = Promise.withResolvers<void>()
  let commit: Promise<void> | null = null
  await consumer.run({
    eachBatch: () =>
      (commit = gate.promise.then(() => consumer.commitOffsets([{ topic: 't', partition: 0, offset: '3' }]))),
  })
  await until(() => commit !== null)
  await consumer.stop()
  await consumer.run()
  gate.resolve()
  await expect(commit).rejects.toThrow('handlerTimeout')
  expect(broker.committed).toEqual([-1])
})

test.each(['eachMessage', 'eachBatch'])('a slow %s that calls heartbeat keeps its membership', async (name) => {
  await using broker = await GroupBroker.start(1)
  const handler = async ({ heartbeat }: { heartbeat: () => Promise<void> }): Promise<void> => {
    for (let step = 0; step < 40; step++) await sleep(3).then(heartbeat)
  }
  await (await broker.consumer({ handlerTimeout: 50 })).run({ [name]: handler })
  await until(() => broker.committed[0] === 1)
  expect([broker.generation, broker.logs]).toEqual([1, []])
})

test.each(['eachMessage', 'eachBatch'])('heartbeat ends a slow %s that would block a rebalance', async (name) => {
  await using broker = await GroupBroker.start(1)
  const errors: unknown[] = []
  const handler = async ({ heartbeat }: { heartbeat: () => Promise<void> }): Promise<void> => {
    if (broker.generation > 1) return
    broker.groupError = ErrorCode.REBALANCE_IN_PROGRESS
    while (errors.length === 0) await sleep(3).then(() => heartbeat().catch((error: unknown) => errors.push(error)))
    throw errors[0]
  }
  await (await broker.consumer({ handlerTimeout: 1_000 })).run({ [name]: handler })
  await until(() => broker.committed[0] === 1).finally(() => errors.push('end'))
  expect(errors[0]).toMatchObject({ type: 'REBALANCE_IN_PROGRESS' })
  expect(broker.logs.map(({ message }) => message)).toEqual(['The group is rebalancing, re-joining'])
})

test('the log shows a thrown value that is not an Error', async () => {
  await using broker = await GroupBroker.start(1)
  const thrown: unknown = { status: 503 }
  await (await broker.consumer()).run({ eachMessage: () => Promise.reject(thrown as Error) })
  await logged(broker, 'Error when calling eachMessage')
  expect(broker.logs[0]!['stack']).toContain('{ status: 503 }')
})

test('the default deadline grows, so that a handler that is always slow completes its record', async () => {
  await using broker = await GroupBroker.start(1)
  const consumer = await broker.consumer({ rebalanceTimeout: 100, sessionTimeout: 100 })
  await consumer.run({
    eachMessage: async () => {
      await Promise.all([left(broker), sleep(180)])
    },
  })
  await until(() => broker.committed[0] === 1)
  expect(broker.generation).toBeGreaterThan(1)
})

test.each([
  ['KAFKA_STORAGE_ERROR', { errorCode: ErrorCode.KAFKA_STORAGE_ERROR }],
  ['an open transaction', { highWatermark: 5, lastStableOffset: 0 }],
  ['closed the connection', null],
])('a consumer logs that it makes no progress: %s', async (text, result) => {
  await using broker = await GroupBroker.start(0)
  const response: object = { responses: [{ topicId: broker.topicId, partitions: [result] }] }
  broker.mock.handlers = { ...broker.mock.handlers, Fetch: () => (result === null ? 'close' : response) }
  await (await broker.consumer({ sessionTimeout: 50 })).run({ eachMessage: never })
  await logged(broker, 'No progress on t-0 at offset 0')
  expect(broker.logs.map(({ message }) => message).join()).toContain(text)
})

test('a throttled consumer logs that it makes no progress', async () => {
  await using broker = await GroupBroker.start(0)
  broker.mock.handlers = { ...broker.mock.handlers, Fetch: () => ({ throttleTimeMs: 3_600_000 }) }
  // The session must not expire, because a new assignment would wait for the throttled connection.
  await (await broker.consumer({ sessionTimeout: 1_000 })).run({ eachMessage: never })
  await logged(broker, 'No progress on t-0 at offset 0: broker 1 throttles this client')
})

test.each<[string, () => Promise<{ value: string }>, number]>([
  ['the token callback throws', () => Promise.reject(new TypeError('fetch failed')), 6],
  ['the token callback never returns', never, 1],
  ['the broker refuses a re-authentication', async () => ({ value: 'refused' }), 1],
  ['the token callback returns expired tokens for a while', async () => ({ value: 'refused' }), 6],
])('a consumer continues after %s', async (_, fault, count) => {
  await using broker = await GroupBroker.start(1)
  broker.mock.handlers = {
    ...broker.mock.handlers,
    SaslHandshake: () => ({}),
    SaslAuthenticate: ({ authBytes }) =>
      authBytes.includes('refused') ? { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED } : { sessionLifetimeMs: 20 },
  }
  let faults = 0
  const oauthBearerProvider = async () => (faults-- > 0 ? fault() : { value: 'token' })
  const client = {
    sasl: { mechanism: 'oauthbearer', oauthBearerProvider },
    ...(fault === never && { requestTimeout: 200 }),
  } as const
  const consumer = await broker.consumer({ maxWaitTimeInMs: 10, heartbeatInterval: 20_000 }, true, client)
  await consumer.run({ eachMessage: async () => {} })
  await until(() => broker.committed[0] === 1)
  faults = count
  await until(() => faults <= 0)
  broker.ends[0] = 2
  await until(() => broker.committed[0] === 2)
})
