import { ApiKey, buildBatch, ErrorCode } from '@kavka/protocol'
import { Traffic } from './traffic.ts'
import { compareWithStored } from './write-ledger.ts'

function setUp(softwareName: string | null = null, clientId = 'billing', startOffset = 0) {
  const traffic = new Traffic({ input: 'orders', outputs: ['invoices'] }, [startOffset])
  const executed: number[] = []
  const send = (apiKey: number, request: object, response: object = {}) =>
    traffic.intercept({
      apiKey,
      nodeId: 1,
      clientId,
      softwareName,
      request,
      topicNameOf: () => null,
      execute: () => {
        executed.push(apiKey)
        return Promise.resolve(response)
      },
    })
  const write = (value: string, { transactionalId = null as string | null, errorCode = 0 } = {}) => {
    const records = buildBatch([{ timestamp: 0, key: null, value: Buffer.from(value), headers: [] }])
    return send(
      ApiKey.Produce,
      { acks: -1, transactionalId, topicData: [{ name: 'invoices', partitionData: [{ index: 0, records }] }] },
      { responses: [{ name: 'invoices', partitionResponses: [{ index: 0, errorCode }] }] },
    )
  }
  const commit = (apiKey: number, committedOffset: number) =>
    send(apiKey, {
      groupId: 'billing',
      transactionalId: 't',
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }],
    })
  const end = (committed: boolean) => send(ApiKey.EndTxn, { transactionalId: 't', committed })
  return { traffic, executed, send, write, commit, end }
}

test('only a commit that advances an offset is trapped', async () => {
  const { traffic, commit } = setUp()
  await commit(ApiKey.OffsetCommit, 5)
  traffic.trap('commit', (request) => request.close())
  expect(await commit(ApiKey.OffsetCommit, 5)).toBe('respond')
  expect(await commit(ApiKey.OffsetCommit, 6)).toBe('close')
  expect(await commit(ApiKey.OffsetCommit, 7)).toBe('respond')
})

test('the commit of a transaction is its EndTxn request', async () => {
  const { traffic, commit, end } = setUp()
  traffic.trap('commit', (request) => request.close())
  expect(await commit(ApiKey.TxnOffsetCommit, 1)).toBe('respond')
  expect(await end(true)).toBe('close')
})

test('the held and later writes of a killed program are never executed', async () => {
  const { traffic, executed, write } = setUp()
  traffic.holdWrites()
  const held = write('a')
  traffic.disconnect()
  traffic.releaseWrites()
  expect([await held, await write('b')]).toEqual(['close', 'close'])
  expect(executed).toEqual([])
})

test('rejected, aborted and uncommitted writes are not lost', async () => {
  const { traffic, write, end } = setUp()
  await write('rejected', { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  await write('aborted', { transactionalId: 't' })
  await end(false)
  await write('committed', { transactionalId: 't' })
  await end(true)
  await write('open', { transactionalId: 't' })
  expect(compareWithStored(traffic.ledger.writes, []).lost).toEqual(['committed'])
})

test('equal records are counted, and a retry after a dropped response is a duplicate', async () => {
  const { traffic, write } = setUp()
  traffic.trap('write', (request) => void request.execute().then(() => request.close()))
  for (const value of ['retried', 'retried', 'ping', 'ping', 'ping']) await write(value)
  expect(compareWithStored(traffic.ledger.writes, ['retried', 'retried', 'ping', 'ping'])).toEqual({
    acknowledged: 4,
    lost: ['ping'],
    duplicated: ['retried'],
  })
})

test('a commit of the log start offset is no progress, and a fetch below it is no position', async () => {
  const { traffic, send, commit } = setUp(null, 'billing', 40)
  traffic.trap('commit', (request) => request.close())
  expect([await commit(ApiKey.OffsetCommit, 40), await commit(ApiKey.OffsetCommit, 41)]).toEqual(['respond', 'close'])
  for (const fetchOffset of [0, 40]) {
    await send(ApiKey.Fetch, { topics: [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset }] }] })
    expect(traffic.fetchedPartitions.has(0)).toBe(fetchOffset === 40)
  }
})

test.each([
  ['confluent-kafka-python', 'billing', 'range', 'librdkafka'],
  ['apache-kafka-java', 'rdkafka', 'range', 'the Java client'],
  ['kavka', 'kafkajs', 'RoundRobinAssigner', 'kavka/client'],
  [null, 'billing', 'RoundRobinAssigner', 'kafkajs'],
  [null, 'kafka-python-2.0.2', 'range', 'kafka-python'],
  [null, 'billing', 'range', null],
])('software %s with client ID %s and assignor %s is %s', async (softwareName, clientId, name, library) => {
  const { traffic, send, write } = setUp(softwareName, clientId)
  await send(ApiKey.JoinGroup, { groupId: 'billing', memberId: '', sessionTimeoutMs: 0, protocols: [{ name }] })
  await write('a')
  expect(traffic.clients).toMatchObject({ consumer: library, producer: library })
})
