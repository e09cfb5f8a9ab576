import { AcknowledgeType } from '@kavka/client'
import { metadataOf, MockBroker } from '@kavka/client/testing'
import { buildBatch, ErrorCode, ZERO_UUID } from '@kavka/protocol'
import { Kafka } from '../kafka.ts'
import { logLevel } from '../types/logger.ts'
import type { ShareConsumer } from '../types/share-consumer.ts'

const BACKOFF_MS = 400

let broker: MockBroker
let consumer: ShareConsumer
let heartbeatError: number
/** The acknowledgment types that the broker has received. */
let acknowledged: number[]

interface Acknowledging {
  readonly topics: readonly {
    readonly partitions: readonly {
      readonly acknowledgementBatches: readonly { acknowledgeTypes: Iterable<number> }[]
    }[]
  }[]
}

function note({ topics }: Acknowledging): void {
  const batches = topics.flatMap(({ partitions }) => partitions).flatMap((one) => one.acknowledgementBatches)
  acknowledged.push(...batches.flatMap(({ acknowledgeTypes }) => [...acknowledgeTypes]))
}

/** Each share session starts with one record. */
beforeEach(async () => {
  const topicId = ZERO_UUID
  const coordinator = { key: 'g', nodeId: 1, host: '', port: 0, errorCode: 0, errorMessage: null }
  const acquired = {
    records: buildBatch([{ timestamp: 1, key: null, value: null }], {}),
    acquiredRecords: [{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }],
  }
  heartbeatError = ErrorCode.NONE
  acknowledged = []
  broker = await MockBroker.start({
    Metadata: () => metadataOf([{ nodeId: 1, port: broker.port }], [{ name: 't', leaders: [1] }]),
    FindCoordinator: () => ({ coordinators: [coordinator] }),
    ShareGroupHeartbeat: () => ({
      errorCode: heartbeatError,
      memberEpoch: 1,
      heartbeatIntervalMs: 5,
      assignment: { topicPartitions: [{ topicId, partitions: [0] }] },
    }),
    ShareFetch: (request): object => {
      note(request)
      const partitions = [request.shareSessionEpoch === 0 ? acquired : {}]
      return { acquisitionLockTimeoutMs: 30_000, responses: [{ topicId, partitions }] }
    },
    ShareAcknowledge: (request): object => {
      note(request)
      return { responses: [{ topicId, partitions: [{}] }] }
    },
  })
  const kafka = new Kafka({ brokers: [broker.address], logLevel: logLevel.NOTHING })
  consumer = kafka.shareConsumer({ groupId: 'g', handlerTimeout: 150, failureBackoff: BACKOFF_MS })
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

/** Resolves with the time at which the handler has thrown. */
function failed(): Promise<number> {
  return new Promise((resolve) => {
    void consumer.run({
      eachMessage: () => {
        resolve(performance.now())
        throw new Error('The database is down')
      },
    })
  })
}

test('a failed record is released after the backoff', async () => {
  const failedMs = await failed()
  while (acknowledged.length === 0) await new Promise(setImmediate)
  expect(performance.now() - failedMs).toBeGreaterThanOrEqual(BACKOFF_MS - 1)
  expect(acknowledged).toEqual([AcknowledgeType.RELEASE])
})

test('stop releases a record that waits for its backoff', async () => {
  await failed()
  await new Promise(setImmediate)
  await consumer.stop()
  expect(acknowledged).toEqual([AcknowledgeType.RELEASE])
})
