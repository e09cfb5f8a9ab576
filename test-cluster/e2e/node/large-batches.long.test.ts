/** Large compressed batches on a real node, which checks them on worker threads. */
import { batchCodecId, batchesIn, buildBatch, codecId, ErrorCode, recordsOf } from '@kavka/protocol'
import type { BatchOptions } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { openConnection } from '../../support/client/open-connection.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const LARGE_BYTES = 600 * 1024
const CODECS = ['zstd', 'gzip', 'lz4', 'snappy'] as const
const START_MS = Date.now() - 60_000

let cluster: ProcessCluster
let client: ClusterClient

beforeAll(async () => {
  cluster = await ProcessCluster.start({ nodes: 1 })
  client = new ClusterClient(cluster.bootstrap)
}, 30_000)

afterAll(async () => {
  client.close()
  await cluster.dispose()
})

/** Two records, with the timestamps and keys `first` and `first + 1`. */
function batchOf(first: number, valueBytes: number, options: BatchOptions): Buffer {
  const record = (index: number) => ({
    timestamp: START_MS + index,
    key: Buffer.from(String(index)),
    value: Buffer.alloc(valueBytes / 2),
  })
  return buildBatch([record(first), record(first + 1)], options)
}

/** Creates the topic and sends all batches on one connection without waiting for responses. */
async function produce(name: string, configs: Record<string, string>, batches: readonly Buffer[]) {
  await client.createTopic(name, { partitions: 1, replicationFactor: 1, configs })
  await client.listOffset(name, 0, -1)
  const { connection } = (await client.leader(name, 0))!
  return Promise.all(
    batches.map(async (records) => {
      const topicData = [{ name, partitionData: [{ index: 0, records }] }]
      const { responses } = await connection.requestInVersion('Produce', 9, { acks: -1, timeoutMs: 30_000, topicData })
      return responses[0]!.partitionResponses[0]!
    }),
  )
}

test.each(['producer', 'gzip'] as const)(
  'pipelined large and small batches keep their order with compression.type=%s',
  async (type) => {
    const { producerId, producerEpoch } = await client.producerId()
    const batches = Array.from({ length: 12 }, (_, index) => {
      const options = { producerId, producerEpoch, baseSequence: 2 * index }
      if (index % 3 === 2) return batchOf(2 * index, 10, options)
      return batchOf(2 * index, LARGE_BYTES, { ...options, compression: CODECS[index % CODECS.length]! })
    })
    const results = await produce(type, { 'compression.type': type }, [...batches, batches[10]!])
    expect(results.map(({ baseOffset }) => baseOffset)).toEqual([...batches.map((_, index) => 2 * index), 20])
    const { records } = (await client.fetch(type, 0, 0)) as { records: Buffer }
    const stored = [...batchesIn(records)].map(({ at }) => {
      const read = recordsOf(records, at)
      return [batchCodecId(records, at), read.ok && String(read.value[0]!.key)]
    })
    const codecOf = (batch: Buffer) => (type === 'producer' ? batchCodecId(batch, 0) : codecId(type))
    expect(stored).toEqual(batches.map((batch, index) => [codecOf(batch), String(2 * index)]))
    for (const offset of [0, 7, 19]) expect(await client.listOffset(type, 0, START_MS + offset)).toBe(offset)
  },
  30_000,
)

test("the time on a thread counts toward the client's request quota", async () => {
  await produce('quota', { 'compression.type': 'gzip' }, [])
  const connection = await openConnection(cluster.ports[0]!.host, cluster.ports[0]!.client)
  const quota = (remove: boolean) =>
    connection.requestInVersion('AlterClientQuotas', 1, {
      entries: [
        {
          entity: [{ entityType: 'client-id', entityName: null }],
          ops: [{ key: 'request_percentage', value: 0.2, remove }],
        },
      ],
    })
  const records = batchOf(0, 30 * 2 ** 20, { compression: 'zstd' })
  const request = {
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name: 'quota', partitionData: [{ index: 0, records }] }],
  }
  await quota(false)
  const { throttleTimeMs } = await connection.requestInVersion('Produce', 9, request)
  await quota(true)
  connection.close()
  expect(throttleTimeMs).toBeGreaterThan(0)
}, 30_000)

test('a large batch is rejected for the same reasons as a small one, and later batches are appended', async () => {
  const zstd = { compression: 'zstd' } as const
  const results = await produce('strict', { 'cleanup.policy': 'compact', 'compression.type': 'uncompressed' }, [
    buildBatch([{ timestamp: START_MS, key: null, value: Buffer.alloc(LARGE_BYTES) }], zstd),
    batchOf(0, 34 * 2 ** 20, zstd),
    batchOf(0, 2 * 2 ** 20, zstd),
    batchOf(0, LARGE_BYTES, zstd),
  ])
  expect(results).toMatchObject([
    { errorCode: ErrorCode.INVALID_RECORD, recordErrors: [{ batchIndex: 0 }] },
    { errorMessage: expect.stringContaining('after decompression') },
    { errorCode: ErrorCode.MESSAGE_TOO_LARGE },
    { errorCode: ErrorCode.NONE, baseOffset: 0 },
  ])
  expect(await client.listOffset('strict', 0, -3)).toBe(1)
}, 30_000)
