/** `fromBeginning` is false in all of these tests. It decides only where a new group starts. */
import { ErrorCode } from '@kavka/protocol'
import { GroupBroker } from '../testing/group-broker.ts'
import { until } from '../testing/until.ts'
import type { ConsumerRunConfig } from '../types/consumer.ts'
import { AssignerProtocol } from './assigner-protocol.ts'

const EMPTY = Buffer.alloc(0)

async function consume(broker: GroupBroker, config: ConsumerRunConfig = {}) {
  const seen: string[] = []
  const consumer = await broker.consumer({ maxWaitTimeInMs: 10 }, false)
  await consumer.run({
    ...config,
    eachMessage: async ({ partition, message }) => void seen.push(`${partition}@${message.offset}`),
  })
  return { consumer, seen }
}

test('a group that retention has passed reads the retained records, and logs the number of lost ones', async () => {
  await using broker = await GroupBroker.start(9)
  broker.committed[0] = 2
  broker.logStartOffset = 7
  const { seen } = await consume(broker)
  await until(() => broker.committed[0] === 9)
  expect(seen).toEqual(['0@7', '0@8'])
  expect(broker.logs).toMatchObject([{ topic: 't', partition: 0, offset: '2', logStartOffset: '7', lostRecords: 5 }])
})

test('an offset beyond the end moves to the log start offset', async () => {
  await using broker = await GroupBroker.start(2)
  broker.committed[0] = 9
  const { seen } = await consume(broker)
  await until(() => broker.committed[0] === 2)
  expect(seen).toEqual(['0@0', '0@1'])
  expect(broker.logs).toMatchObject([{ message: expect.stringContaining('beyond the log end'), lostRecords: 0 }])
})

test('a seek beyond the end moves to the end', async () => {
  await using broker = await GroupBroker.start(2)
  const { consumer, seen } = await consume(broker)
  consumer.seek({ topic: 't', partition: 0, offset: '9' })
  await until(() => broker.mock.asked.filter((name) => name === 'ListOffsets').length >= 3)
  broker.ends[0] = 3
  await until(() => broker.committed[0] === 3)
  expect(seen).toEqual(['0@2'])
})

test('the next member reads the records that replaced a truncated tail', async () => {
  await using broker = await GroupBroker.start(5)
  broker.committed[0] = 3
  const first = await consume(broker)
  await until(() => broker.committed[0] === 5)
  await first.consumer.disconnect()
  broker.elect({ truncatedAt: 4 })
  broker.ends[0] = 6
  const { seen } = await consume(broker)
  await until(() => broker.committed[0] === 6)
  expect(seen).toEqual(['0@4', '0@5'])
})

test('a partition without an offset is read from its beginning if another one has an offset', async () => {
  await using broker = await GroupBroker.start(3, 2)
  broker.committed[0] = 3
  const { seen } = await consume(broker)
  await until(() => broker.committed[1] === 2)
  expect(seen).toEqual(['1@0', '1@1'])
})

test('a new group commits the start of all partitions, also those of other members', async () => {
  await using broker = await GroupBroker.start(3, 4)
  const assignment = AssignerProtocol.MemberAssignment.encode({ version: 0, assignment: { t: [0] }, userData: EMPTY })
  broker.mock.handlers = { ...broker.mock.handlers, SyncGroup: () => ({ assignment }) }
  await consume(broker)
  expect(broker.committed).toEqual([3, 4])
})

test('a group without autoCommit that stops before its first commit continues where it started', async () => {
  await using broker = await GroupBroker.start(3)
  await (await consume(broker, { autoCommit: false })).consumer.disconnect()
  broker.ends[0] = 4
  const { seen } = await consume(broker, { autoCommit: false })
  await until(() => seen.length > 0)
  expect(seen).toEqual(['0@3'])
})

test('the start is committed again if a rebalance rejects it', async () => {
  await using broker = await GroupBroker.start(3)
  const { handlers } = broker.mock
  const partitions = [{ partitionIndex: 0, errorCode: ErrorCode.REBALANCE_IN_PROGRESS }]
  const reject = (): object => {
    broker.mock.handlers = handlers
    return { topics: [{ name: 't', partitions }] }
  }
  broker.mock.handlers = { ...handlers, OffsetCommit: reject }
  await consume(broker, { autoCommit: false })
  expect(broker.committed).toEqual([3])
})
