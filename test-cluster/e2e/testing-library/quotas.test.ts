/** Byte rate quotas on a running node. `request-quotas.test.ts` checks the exact rates on a virtual clock. */
import { randomBytes } from 'node:crypto'
import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import type { Cluster } from '@kavka/kavka/testing'
import type { BrokerConnection } from '@kavka/client'
import { buildBatch } from '@kavka/protocol'
import { openConnection } from '../../support/client/open-connection.ts'

const TEST_MS_MAX = 60_000
const BYTES_PER_SECOND = 50_000
const RECORD = randomBytes(1_000)
/** The record with its batch and message headers. */
const REQUEST_BYTES_MAX = 1_200
const REQUESTS = 100

let cluster: Cluster
let connections: readonly BrokerConnection[]

beforeAll(async () => {
  cluster = await startCluster({ properties: { 'quota.window.num': 2 } })
  await cluster.createTopic('orders')
  const [host, port] = cluster.bootstrap[0]!.split(':')
  connections = await Promise.all([1, 2].map(() => openConnection(host!, Number(port))))
}, TEST_MS_MAX)

afterAll(async () => {
  for (const connection of connections) connection.close()
  await cluster.stop()
}, TEST_MS_MAX)

interface Taken {
  readonly bytes: number
  readonly throttleTimeMs: number
}

type Take = (connection: BrokerConnection) => Promise<Taken>

async function produce(connection: BrokerConnection): Promise<Taken> {
  const records = buildBatch([{ timestamp: cluster.clock.now(), key: null, value: RECORD }])
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
  const { throttleTimeMs, responses } = await connection.requestInVersion('Produce', 9, {
    acks: -1,
    timeoutMs: 5_000,
    topicData,
  })
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0)
  return { bytes: records.length, throttleTimeMs }
}

async function fetch(connection: BrokerConnection): Promise<Taken> {
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }]
  const { throttleTimeMs, responses } = await connection.requestInVersion('Fetch', 12, {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1,
    topics,
  })
  return { bytes: responses[0]!.partitions[0]!.records!.length, throttleTimeMs }
}

/** Empties the client's token bucket. Returns a time that is earlier than the first throttled request. */
async function exhaustBurst(take: Take): Promise<number> {
  for (;;) {
    const beforeMs = performance.now()
    if ((await take(connections[0]!)).throttleTimeMs > 0) return beforeMs
  }
}

// A slow host makes the transfer longer and the throttle times shorter, so a slow host cannot violate either bound.
test.each([
  ['producer_byte_rate', produce],
  ['consumer_byte_rate', fetch],
])(
  '%s applies to all connections of a client together',
  async (key, take) => {
    const entries = [
      {
        entity: [{ entityType: 'client-id', entityName: 'kavka-test' }],
        ops: [{ key, value: BYTES_PER_SECOND, remove: false }],
      },
    ]
    await produce(connections[0]!)
    await connections[0]!.requestInVersion('AlterClientQuotas', 1, { entries, validateOnly: false })
    const startMs = await exhaustBurst(take)
    const taken: Taken[] = []
    await Promise.all(
      connections.map(async (connection) => {
        while (taken.length < REQUESTS) taken.push(await take(connection))
      }),
    )
    const allowedBytes = ((performance.now() - startMs) * BYTES_PER_SECOND) / 1_000
    // Each connection is at most one request ahead of the quota.
    const debtBytesMax = connections.length * REQUEST_BYTES_MAX
    expect(taken.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThan(allowedBytes + debtBytesMax)
    expect(Math.max(...taken.map(({ throttleTimeMs }) => throttleTimeMs))).toBeLessThanOrEqual(
      (debtBytesMax * 1_000) / BYTES_PER_SECOND,
    )
  },
  TEST_MS_MAX,
)
