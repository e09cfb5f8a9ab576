import { metadataOf, MockBroker } from '@kavka/client/testing'
import { buildBatch, ErrorCode, ZERO_UUID } from '@kavka/protocol'
import { Kafka } from '../kafka.ts'
import { logLevel } from '../types/logger.ts'
import type { ShareConsumer } from '../types/share-consumer.ts'

let broker: MockBroker
let consumer: ShareConsumer
let heartbeatError: number

/** Each share session starts with one record. */
beforeEach(async () => {
  const topicId = ZERO_UUID
  const coordinator = { key: 'g', nodeId: 1, host: '', port: 0, errorCode: 0, errorMessage: null }
  const acquired = {
    records: buildBatch([{ timestamp: 1, key: null, value: null }], {}),
    acquiredRecords: [{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }],
  }
  heartbeatError = ErrorCode.NONE
  broker = await MockBroker.start({
    Metadata: () => metadataOf([{ nodeId: 1, port: broker.port }], [{ name: 't', leaders: [1] }]),
    FindCoordinator: () => ({ coordinators: [coordinator] }),
    ShareGroupHeartbeat: () => ({
      errorCode: heartbeatError,
      memberEpoch: 1,
      heartbeatIntervalMs: 5,
      assignment: { topicPartitions: [{ topicId, partitions: [0] }] },
    }),
    ShareFetch: ({ shareSessionEpoch }): object => ({
      acquisitionLockTimeoutMs: 30_000,
      responses: [{ topicId, partitions: [shareSessionEpoch === 0 ? acquired : {}] }],
    }),
    ShareAcknowledge: (): object => ({ responses: [{ topicId, partitions: [{}] }] }),
  })
  const kafka = new Kafka({ brokers: [broker.address], logLevel: logLevel.NOTHING })
  consumer = kafka.shareConsumer({ groupId: 'g', handlerTimeout: 150 })
  await consumer.connect()
  await consumer.subscribe({ topic: 't' })
})
afterEach(async () => {
  await consumer.disconnect()
  await broker.stop()
})

const stopped = (): Promise<unknown> => new Promise((resolve) => consumer.on(consumer.events.STOP, resolve))

test('a loop ends if its signal aborts while its body is late', async () => {
  const stop = new AbortController()
  const messages = consumer.messages({ signal: stop.signal })
  await messages.next()
  stop.abort()
  await stopped()
  await new Promise(setImmediate)
  expect(await messages.next()).toMatchObject({ done: true })
})

test('a loop throws if the consumer crashes while its body is late', async () => {
  const messages = consumer.messages()
  await messages.next()
  heartbeatError = ErrorCode.GROUP_AUTHORIZATION_FAILED
  await new Promise((resolve) => consumer.on(consumer.events.CRASH, resolve))
  await new Promise(setImmediate)
  await expect(messages.next()).rejects.toMatchObject({ type: 'GROUP_AUTHORIZATION_FAILED' })
})
