import { createMetrics, seededRandom } from '@kavka/kernel'
import type { Metrics } from '@kavka/kernel'
import { emptyImage } from '@kavka/controller'
import type { TopicImage } from '@kavka/controller'
import { ApiKey, apis, decodeRequestHeader, encodeRequestFrame, ErrorCode } from '@kavka/protocol'
import type { FetchRequest, ProduceRequest } from '@kavka/protocol'
import { FetchSessionCache } from '@kavka/replication'
import { VirtualScheduler } from '@kavka/testkit'
import { batchOf } from '@kavka/coordinator/testing'
import type { RequestContext } from '@kavka/network'
import { TopicMeters } from '../../meters/topic-meters.ts'
import { mayAll } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { fetchHandler } from './fetch.ts'
import { PartitionReaders } from './partition-readers.ts'
import { produceHandler } from './produce.ts'
import { ProduceGate } from './produce-gate.ts'

const VERSION = 12
const LENGTH_BYTES = 4
const context = { apiVersion: VERSION, clientId: 'test', listener: 'PLAINTEXT' } as RequestContext
const orders = { name: 'orders', partitions: [{ leader: 1 }] } as unknown as TopicImage

/** Builds handler services whose replica manager returns `errorCode` for every partition. */
function answeringWith(errorCode: number, meanwhile: (meters: TopicMeters) => void = () => {}) {
  const metrics = createMetrics()
  const topicMeters = new TopicMeters(metrics)
  const answer = (): Promise<readonly object[]> => {
    meanwhile(topicMeters)
    return Promise.resolve([
      { errorCode, recordErrors: [], recordsSizeBytes: 0, records: [], currentLeader: null, divergingEpoch: null },
    ])
  }
  const services = {
    topicMeters,
    config: { fetchMaxBytes: 1 << 20 },
    scheduler: new VirtualScheduler(),
    fetchSessions: new FetchSessionCache({ sessionsMax: 0, evictionMs: 0 }, { random: seededRandom(1) }),
    readers: new PartitionReaders(new VirtualScheduler()),
    image: () => ({ ...emptyImage, topics: { byId: new Map(), byName: new Map([['orders', orders]]) } }),
    replicas: { append: answer, fetch: answer },
    transactionAdmission: { isIdle: true },
    produceGate: new ProduceGate(),
    recordChecks: { check: () => undefined, checkEarly: () => undefined },
  } as unknown as BrokerServices
  return { metrics, services }
}

async function failures(metrics: Metrics, kind: 'produce' | 'fetch'): Promise<readonly string[]> {
  const text = await metrics.text()
  return [
    ...text.matchAll(
      new RegExp(`^kafka_server_brokertopicmetrics_failed${kind}requests_total\\{topic="(.*)"\\} (\\d+)$`, 'gm'),
    ),
  ].map(([, topic, count]) => `${topic}=${count}`)
}

async function produce(services: BrokerServices): Promise<void> {
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batchOf('a') }] }]
  await produceHandler.handle(
    decoded<ProduceRequest>(ApiKey.Produce, { acks: -1, timeoutMs: 0, topicData }),
    context,
    services,
    mayAll,
  )
}

async function fetchOrders(services: BrokerServices): Promise<void> {
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }]
  await fetchHandler.handle(
    decoded<FetchRequest>(ApiKey.Fetch, { maxWaitMs: 0, minBytes: 1, sessionEpoch: -1, topics }),
    context,
    services,
    mayAll,
  )
}

/** Encodes and decodes the request to fill in its defaults. */
function decoded<T>(apiKey: number, request: object): T {
  const codec = apis.get(apiKey)!.requestCodec
  const frame = Buffer.concat(
    encodeRequestFrame({ codec, apiVersion: VERSION, correlationId: 1, clientId: 'test', request }),
  )
  return codec.decode(decodeRequestHeader(frame.subarray(LENGTH_BYTES)).body, VERSION) as T
}

test('errors that are expected in normal operation do not count as failures', async () => {
  for (const code of [ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.REQUEST_TIMED_OUT]) {
    const { metrics, services } = answeringWith(code)
    await produce(services)
    expect(await failures(metrics, 'produce')).toEqual(['=0', 'orders=0'])
  }
  for (const code of [ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.OFFSET_OUT_OF_RANGE, ErrorCode.FENCED_LEADER_EPOCH]) {
    const { metrics, services } = answeringWith(code)
    await fetchOrders(services)
    expect(await failures(metrics, 'fetch')).toEqual(['=0', 'orders=0'])
  }
})

test('any other error counts for its topic and for the broker total', async () => {
  const writes = answeringWith(ErrorCode.NOT_ENOUGH_REPLICAS)
  await produce(writes.services)
  expect(await failures(writes.metrics, 'produce')).toEqual(['=1', 'orders=1'])
  const reads = answeringWith(ErrorCode.CORRUPT_MESSAGE)
  await fetchOrders(reads.services)
  expect(await failures(reads.metrics, 'fetch')).toEqual(['=1', 'orders=1'])
})

test("a request that completes after its topic was deleted does not recreate the topic's metrics", async () => {
  for (const handle of [produce, fetchOrders]) {
    const { metrics, services } = answeringWith(ErrorCode.UNKNOWN_SERVER_ERROR, (meters) => meters.remove('orders'))
    await handle(services)
    expect(await metrics.text()).not.toContain('orders')
  }
})

test.each([
  [5, ErrorCode.NOT_LEADER_OR_FOLLOWER],
  [6, ErrorCode.KAFKA_STORAGE_ERROR],
])(
  'a disk failure is reported to version %i consumers with an error that they support',
  async (apiVersion, errorCode) => {
    const { services } = answeringWith(ErrorCode.KAFKA_STORAGE_ERROR)
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }]
    const request = decoded<FetchRequest>(ApiKey.Fetch, { maxWaitMs: 0, minBytes: 1, sessionEpoch: -1, topics })
    const result = await fetchHandler.handle(request, { ...context, apiVersion }, services, mayAll)
    expect(result).toMatchObject({ body: { responses: [{ partitions: [{ errorCode }] }] } })
  },
)
