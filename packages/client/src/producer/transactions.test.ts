import { batchIsTransactional, ErrorCode, ZERO_UUID } from '@kavka/protocol'
import { allVersions, metadataOf, MockBroker } from '../testing/mock-broker.ts'
import { skippingClock } from '../testing/skipping-clock.ts'
import { Producer } from './producer.ts'

let broker: MockBroker
let producer: Producer
let events: string[]

beforeEach(async () => {
  events = []
  let producerEpoch = 0
  broker = await MockBroker.start()
  broker.handlers = {
    Metadata: () => metadataOf([{ nodeId: 1, port: broker.port }], [{ name: 't', leaders: [1] }]),
    FindCoordinator: ({ keyType }) => {
      events.push(`coordinator of type ${keyType}`)
      return { coordinators: [{ key: 'tx', nodeId: 1, host: '', port: 0, errorCode: 0, errorMessage: null }] }
    },
    InitProducerId: () => ({ producerId: 5, producerEpoch: producerEpoch++ }),
    AddPartitionsToTxn: ({ v3AndBelowProducerEpoch: epoch }) => {
      events.push(`add at ${epoch}`)
      return {
        resultsByTopicV3AndBelow: [{ name: 't', resultsByPartition: [{ partitionIndex: 0, partitionErrorCode: 0 }] }],
      }
    },
    Produce: ({ transactionalId, topicData }) => {
      const { index, records } = topicData[0]!.partitionData[0]!
      events.push(`write ${transactionalId} ${batchIsTransactional(records!, 0)}`)
      const errorCode = records!.includes('bad') ? ErrorCode.INVALID_RECORD : 0
      return {
        responses: [{ name: 't', partitionResponses: [{ index, errorCode, baseOffset: 0, logAppendTimeMs: -1 }] }],
      } as never
    },
    AddOffsetsToTxn: ({ groupId, producerEpoch: epoch }) => {
      events.push(`add group ${groupId} at ${epoch}`)
      return {}
    },
    TxnOffsetCommit: ({ topics, memberId, generationId, producerEpoch: epoch }) => {
      const { name, partitions } = topics[0]!
      const { partitionIndex, committedOffset } = partitions[0]!
      events.push(`offset ${committedOffset} of ${name}-${partitionIndex} by ${memberId}/${generationId} at ${epoch}`)
      return { topics: [{ name, topicId: ZERO_UUID, partitions: [{ partitionIndex, errorCode: 0 }] }] }
    },
    EndTxn: ({ committed, producerEpoch: epoch }) => {
      events.push(`${committed ? 'commit' : 'abort'} at ${epoch}`)
      return { producerId: 5, producerEpoch: epoch + 1 }
    },
  }
  producer = new Producer({
    'bootstrap.servers': broker.address,
    'transactional.id': 'tx',
    'linger.ms': 0,
    'retry.backoff.ms': 1,
  })
})
afterEach(async () => {
  producer.abort()
  await broker.stop()
})

const group = { groupId: 'g', generation: 2, memberId: 'm', groupInstanceId: null }
const send = (value: string): Promise<unknown> => producer.send({ topic: 't', value: Buffer.from(value) })

test('adds a partition to the transaction once, before its first record', async () => {
  await producer.initTransactions()
  producer.beginTransaction()
  await send('one')
  await send('two')
  await producer.commitTransaction()
  expect(events).toEqual(['coordinator of type 1', 'add at 0', 'write tx true', 'write tx true', 'commit at 0'])
})

test('a transaction with a failed record must be aborted, and the next one has a new epoch', async () => {
  await producer.initTransactions()
  producer.beginTransaction()
  await expect(send('bad')).rejects.toMatchObject({ errorName: 'INVALID_RECORD' })
  await expect(send('late')).rejects.toThrow('The transaction can only be aborted')
  await expect(producer.commitTransaction()).rejects.toMatchObject({ errorName: 'INVALID_RECORD' })
  await producer.abortTransaction()
  producer.beginTransaction()
  await send('good')
  await producer.commitTransaction()
  expect(events.slice(-4)).toEqual(['abort at 0', 'add at 1', 'write tx true', 'commit at 1'])
})

test('commits transactional offsets at the group coordinator', async () => {
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.sendOffsetsToTransaction([{ topic: 'in', partition: 3, offset: 7 }], group)
  await producer.sendOffsetsToTransaction([{ topic: 'in', partition: 4, offset: 9 }], group)
  await producer.commitTransaction()
  expect(events).toEqual([
    'coordinator of type 1',
    'add group g at 0',
    'coordinator of type 0',
    'offset 7 of in-3 by m/2 at 0',
    'offset 9 of in-4 by m/2 at 0',
    'commit at 0',
  ])
})

test('a transaction whose offsets are rejected must be aborted', async () => {
  broker.handlers = {
    ...broker.handlers,
    TxnOffsetCommit: () => ({
      topics: [
        {
          name: 'in',
          topicId: ZERO_UUID,
          partitions: [{ partitionIndex: 0, errorCode: ErrorCode.ILLEGAL_GENERATION }],
        },
      ],
    }),
  }
  await producer.initTransactions()
  producer.beginTransaction()
  await expect(
    producer.sendOffsetsToTransaction([{ topic: 'in', partition: 0, offset: 7 }], group),
  ).rejects.toMatchObject({ errorName: 'ILLEGAL_GENERATION' })
  await expect(producer.commitTransaction()).rejects.toMatchObject({ errorName: 'ILLEGAL_GENERATION' })
  await producer.abortTransaction()
  expect(events.slice(-1)).toEqual(['abort at 0'])
})

test('bumps the epoch after every transaction with transaction.version 2', async () => {
  broker.handlers = {
    ...broker.handlers,
    ApiVersions: () => ({
      ...allVersions(),
      finalizedFeatures: [{ name: 'transaction.version', minVersionLevel: 2, maxVersionLevel: 2 }],
    }),
  }
  await producer.initTransactions()
  for (const value of ['one', 'two']) {
    producer.beginTransaction()
    await send(value)
    await producer.sendOffsetsToTransaction([{ topic: 'in', partition: 3, offset: 7 }], group)
    await producer.commitTransaction()
  }
  expect(events).toEqual([
    'coordinator of type 1',
    'write tx true',
    'coordinator of type 0',
    'offset 7 of in-3 by m/2 at 0',
    'commit at 0',
    'write tx true',
    'offset 7 of in-3 by m/2 at 1',
    'commit at 1',
  ])
})

test('rejects records outside a transaction', async () => {
  await expect(send('early')).rejects.toThrow('Call initTransactions')
  await producer.initTransactions()
  await expect(send('early')).rejects.toThrow('call beginTransaction')
})

test('rejects a record sent during commit', async () => {
  const { EndTxn } = broker.handlers
  let late: Promise<unknown> = Promise.resolve()
  broker.handlers = {
    ...broker.handlers,
    EndTxn: (request, about) => {
      late = send('late').catch((error: Error) => error.message)
      return EndTxn!(request, about)
    },
  }
  await producer.initTransactions()
  producer.beginTransaction()
  await send('one')
  await producer.commitTransaction()
  expect(await late).toBe('The transaction is being committed or aborted')
  expect(events).toEqual(['coordinator of type 1', 'add at 0', 'write tx true', 'commit at 0'])
})

test('does not begin a transaction if the epoch bump after an abort failed', async () => {
  await producer.initTransactions()
  const { InitProducerId } = broker.handlers
  broker.handlers = {
    ...broker.handlers,
    InitProducerId: () => ({ errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED }),
  }
  producer.beginTransaction()
  await expect(send('bad')).rejects.toThrow()
  await expect(producer.abortTransaction()).rejects.toMatchObject({
    errorName: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  })
  expect(() => producer.beginTransaction()).toThrow('initTransactions')
  broker.handlers = { ...broker.handlers, InitProducerId: InitProducerId! }
  await producer.initTransactions()
  producer.beginTransaction()
  await send('good')
  await producer.commitTransaction()
  expect(events.slice(-3)).toEqual(['add at 1', 'write tx true', 'commit at 1'])
})

test('retries adding a partition after a timeout', async () => {
  producer.abort()
  const scheduler = skippingClock()
  producer = new Producer(
    {
      'bootstrap.servers': broker.address,
      'transactional.id': 'tx',
      'linger.ms': 0,
      'retry.backoff.ms': 1,
      'default.api.timeout.ms': 20_000,
    },
    { scheduler },
  )
  await producer.initTransactions()
  const { AddPartitionsToTxn } = broker.handlers
  let injectedErrors = 0
  broker.handlers = {
    ...broker.handlers,
    AddPartitionsToTxn: (request, about) => {
      if (injectedErrors++ === 2) return AddPartitionsToTxn!(request, about)
      scheduler.skip(20_000)
      return {
        resultsByTopicV3AndBelow: [
          {
            name: 't',
            resultsByPartition: [{ partitionIndex: 0, partitionErrorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS }],
          },
        ],
      }
    },
  }
  producer.beginTransaction()
  await send('one')
  await producer.commitTransaction()
  expect(events.slice(-3)).toEqual(['add at 0', 'write tx true', 'commit at 0'])
})

test('a commit includes the records that wait for buffer.memory', async () => {
  producer = new Producer({ 'bootstrap.servers': broker.address, 'transactional.id': 'tx', 'buffer.memory': 30 })
  await producer.initTransactions()
  producer.beginTransaction()
  await Promise.all([send('one'), send('two'), producer.commitTransaction()])
  expect(events.slice(-3)).toEqual(['write tx true', 'write tx true', 'commit at 0'])
})
