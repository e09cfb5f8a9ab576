import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync, truncateSync, writeSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import {
  batchRecordCount,
  buildBatch,
  decodeResponse,
  encodeRequestFrame,
  ErrorCode,
  fetchRequestCodec,
  fetchResponseCodec,
} from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

/** A topic is larger than the socket buffers and the read cache. One fetch returns one batch. */
const BATCHES = 16
const VALUE_BYTES = 900_000
const OFFSETS = Array.from({ length: BATCHES }, (_, offset) => offset)

let cluster: ProcessCluster
let client: ClusterClient
let shared: { readonly batches: readonly Buffer[]; readonly earlierHitBytes: number }

beforeAll(async () => {
  const properties = { 'kavka.tail.cache.bytes': '0', 'kavka.read.cache.bytes': '10000000' }
  cluster = await ProcessCluster.start({ nodes: 1, properties })
  client = new ClusterClient(cluster.bootstrap)
  shared = { ...(await filledTopic('shared')), earlierHitBytes: await hitBytes() }
}, 60_000)

afterAll(async () => {
  client.close()
  await cluster.dispose()
})

/** Resolves to the segment file and its batches. */
async function filledTopic(name: string): Promise<{ readonly path: string; readonly batches: Buffer[] }> {
  await client.createTopic(name, { partitions: 1, replicationFactor: 1 })
  await client.listOffset(name, 0, -1)
  const connection = await client.anyConnection()
  for (let index = 0; index < BATCHES; index++) {
    const records = buildBatch([{ timestamp: Date.now(), key: null, value: randomBytes(VALUE_BYTES) }])
    const topicData = [{ name, partitionData: [{ index: 0, records }] }]
    await connection.requestInVersion('Produce', 9, { acks: -1, timeoutMs: 30_000, topicData })
  }
  const path = join(cluster.dataDirectory(1), `${name}-0`, '00000000000000000000.log')
  const stored = readFileSync(path)
  const batchBytes = stored.length / BATCHES
  expect(batchBytes).toBeGreaterThan(VALUE_BYTES)
  return { path, batches: OFFSETS.map((at) => stored.subarray(at * batchBytes, (at + 1) * batchBytes)) }
}

async function hitBytes(): Promise<number> {
  const text = await (await fetch(`${cluster.httpAddress(1)}/metrics`)).text()
  return Number(/^kavka_log_read_cache_hit_bytes_total\S* (\d+)$/m.exec(text)![1])
}

/** Pipelines one fetch per offset. Resolves at the first response, and reads no more until `rest` is called. */
async function stalledFetches(topic: string, offsets: readonly number[]) {
  const socket = connect(cluster.ports[0]!.client, cluster.ports[0]!.host).on('error', () => {})
  const head = { codec: fetchRequestCodec, apiVersion: 12, correlationId: 1, clientId: null }
  const requests = offsets.flatMap((fetchOffset) => {
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 2 ** 20 }] }]
    return encodeRequestFrame({ ...head, request: { maxBytes: 2 ** 23, topics } })
  })
  socket.end(Buffer.concat(requests))
  await once(socket, 'readable')
  const partitions = async () => {
    let bytes = Buffer.concat((await socket.toArray()) as Buffer[])
    return offsets.map(() => {
      const frame = bytes.subarray(4, 4 + bytes.readInt32BE(0))
      bytes = bytes.subarray(4 + frame.length)
      return decodeResponse(fetchResponseCodec, 12, frame).response.responses[0]!.partitions[0]!
    })
  }
  /** Resolves to the records of each response, which are empty after an error. */
  const rest = async (): Promise<Buffer[]> => (await partitions()).map(({ records }) => records as Buffer)
  return { socket, partitions, rest }
}

async function fetched(topic: string, offsets: readonly number[]): Promise<Buffer[]> {
  return (await stalledFetches(topic, offsets)).rest()
}

/** The offsets of the batches, or -1 for any other bytes. */
function offsetsOf(responses: readonly Buffer[], batches: readonly Buffer[]): number[] {
  return responses.map((records) => batches.findIndex((batch) => batch.equals(records)))
}

test('slow consumers receive the stored bytes while others turn the cache over or vanish', async () => {
  const { batches, earlierHitBytes } = shared
  const twice = OFFSETS.flatMap((offset) => [offset, offset])
  const slow = await Promise.all([1, 2, 3].map(() => stalledFetches('shared', twice)))
  const vanishing = await stalledFetches('shared', twice)
  vanishing.socket.destroy()
  expect(offsetsOf(await fetched('shared', twice), batches)).toEqual(twice)
  for (const { rest } of slow) expect(offsetsOf(await rest(), batches)).toEqual(twice)
  expect(await hitBytes()).toBeGreaterThan(earlierHitBytes + BATCHES * VALUE_BYTES)
})

test('a topic that is created again serves none of the old records', async () => {
  await filledTopic('again')
  await fetched('again', [0, 0, 0])
  await client.deleteTopics(['again'])
  const { batches } = await filledTopic('again')
  expect(offsetsOf(await fetched('again', [0, 0, 0]), batches)).toEqual([0, 0, 0])
})

test('a corrupted or truncated file yields the verified bytes or an error', async () => {
  const { path, batches } = await filledTopic('corrupt')
  const last = BATCHES - 1
  await fetched('corrupt', [0, 0, last])
  const file = openSync(path, 'r+')
  writeSync(file, Buffer.from([~batches[0]![100]!]), 0, 1, 100)
  closeSync(file)
  truncateSync(path, last * batches[0]!.length + 100)
  const served: number[] = []
  const errorCodes = new Set<number>()
  await eventually(
    async () => {
      const partitions = await (await stalledFetches('corrupt', [0, last])).partitions()
      for (const { errorCode } of partitions) errorCodes.add(errorCode)
      // The repair can replace a corrupt batch with an empty one between two polls.
      const responses = partitions
        .map(({ records }) => records as Buffer)
        .filter((records) => records.length > 0 && batchRecordCount(records, 0) > 0)
      served.push(...offsetsOf(responses, batches))
      return responses.length === 0
    },
    { what: 'the broker finds the corruption', everyMs: 250 },
  )
  expect(served).not.toContain(-1)
  expect(errorCodes).toContain(ErrorCode.CORRUPT_MESSAGE)
}, 60_000)
