/** A producer without the `idempotent` option is idempotent wherever that is possible. */
import { ErrorCode } from '@kavka/protocol'
import { ProduceBroker } from '../testing/produce-broker.ts'
import type { LogEntry } from '../types/logger.ts'
import { logLevel } from '../types/logger.ts'

const record = (value: string, acks = -1) => ({ topic: 't', acks, messages: [{ value }] })

let broker: ProduceBroker
beforeEach(async () => {
  broker = await ProduceBroker.start()
})
afterEach(() => broker.stop())

const sequences = (): number[] => broker.batches.map(({ sequence }) => sequence)

test.each([
  [{}, 0],
  [{ maxInFlightRequests: 100 }, 0],
  [{ transactionalId: 'id' }, 0],
  [{ idempotent: false }, -1],
  [{ retry: { retries: 0 } }, -1],
])('with the options %j, the first sequence number is %i', async (options, sequence) => {
  const producer = await broker.producer(options)
  await producer.send(record('a'))
  expect([sequences(), producer.isIdempotent()]).toEqual([[sequence], sequence === 0])
})

test('sends with acks 0 and 1 keep their order among idempotent ones, also after a retry', async () => {
  const { send } = await broker.producer()
  await send(record('a'))
  const rejected = new Set(['b', 'c'])
  broker.errorOf = ([value]) => (rejected.delete(value!) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE)
  await Promise.all([send(record('b', 1)), send(record('c')), send(record('d', 0)), send(record('e'))])
  expect([broker.values.join(''), sequences()]).toEqual(['abcde', [0, -1, 1, -1, 2]])
})

test('a send with acks 1 needs no producer ID, and ends after the default retries', async () => {
  const { send } = await broker.producer({}, { retry: { initialRetryTime: 1, maxRetryTime: 2 } })
  broker.errorOf = () => ErrorCode.REQUEST_TIMED_OUT
  await expect(send(record('a', 1))).rejects.toMatchObject({ retryCount: 5 })
  expect(broker.mock.asked).not.toContain('InitProducerId')
})

describe.each([
  ['denies a producer ID', () => denyProducerIds()],
  ['has an old message format', () => rejectFirstBatch()],
])('if the cluster %s', (_, prepare) => {
  test('the producer sends without idempotence and warns once', async () => {
    prepare()
    const logs: string[] = []
    const logCreator = () => (entry: LogEntry) => void logs.push(entry.log.message)
    const { send } = await broker.producer({}, { logLevel: logLevel.WARN, logCreator })
    for (const value of 'ab') await send(record(value))
    expect([broker.values, sequences()]).toEqual([
      ['a', 'b'],
      [-1, -1],
    ])
    expect(logs).toEqual([expect.stringContaining('without idempotence')])
  })

  test('a producer that requires idempotence fails', async () => {
    prepare()
    await expect((await broker.producer({ idempotent: true })).send(record('a'))).rejects.toThrow()
    expect(broker.values).toEqual([])
  })
})

function denyProducerIds(): void {
  const InitProducerId = () => ({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED })
  broker.mock.handlers = { ...broker.mock.handlers, InitProducerId }
}

function rejectFirstBatch(): void {
  const codes = [ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT]
  broker.errorOf = () => codes.shift() ?? ErrorCode.NONE
}
