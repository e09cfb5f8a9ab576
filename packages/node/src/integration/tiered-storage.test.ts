/** Tests tiered storage on three nodes with a directory as the bucket. */
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { valuesIn } from '@kavka/coordinator/testing'
import { KafkaTestClient } from '@kavka/network/testing'
import { ApiKey, buildBatch, ErrorCode } from '@kavka/protocol'
import type {
  CreateTopicsResponse,
  DeleteRecordsResponse,
  FetchResponse,
  ListOffsetsResponse,
  MetadataResponse,
  ProduceResponse,
} from '@kavka/protocol'
import { TestNodes } from '../testing/test-nodes.ts'

const BATCHES = 12
const START_MS = Date.now() - 60_000
const bucket = mkdtempSync(join(tmpdir(), 'kavka-bucket-'))
const cluster = new TestNodes({
  'kavka.bucket.url': bucket,
  'remote.log.manager.task.interval.ms': '20',
  'log.retention.check.interval.ms': '20',
  'log.segment.delete.delay.ms': '0',
  'min.insync.replicas': '1',
})

afterAll(async () => {
  await cluster.clear()
  rmSync(bucket, { recursive: true, force: true })
}, 20_000)

async function ask<Response>(nodeId: number, apiKey: number, version: number, body: object): Promise<Response> {
  const client = await KafkaTestClient.connect(cluster.nodes.get(nodeId)!.port)
  try {
    return await client.ask<Response>(apiKey, version, body)
  } finally {
    await client.close()
  }
}

async function until(condition: () => Promise<boolean> | boolean): Promise<void> {
  while (!(await condition())) await sleep(10)
}

async function partition(): Promise<MetadataResponse['topics'][number]['partitions'][number] | undefined> {
  return (await ask<MetadataResponse>(3, ApiKey.Metadata, 12, { topics: [{ name: 'orders' }] })).topics[0]!
    .partitions[0]
}

async function produce(
  nodeId: number,
  sequence: number,
): Promise<ProduceResponse['responses'][0]['partitionResponses'][0]> {
  const record = { timestamp: START_MS + sequence, key: null, value: Buffer.from(String(sequence).padEnd(400_000)) }
  const records = buildBatch([record], { producerId: 7, producerEpoch: 0, baseSequence: sequence })
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }]
  const response = await ask<ProduceResponse>(nodeId, ApiKey.Produce, 12, { acks: -1, timeoutMs: 5_000, topicData })
  return response.responses[0]!.partitionResponses[0]!
}

async function offsetAt(nodeId: number, timestamp: number): Promise<number> {
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp }] }]
  const response = await ask<ListOffsetsResponse>(nodeId, ApiKey.ListOffsets, 11, { replicaId: -1, topics })
  return response.topics[0]!.partitions[0]!.offset
}

async function fetch(nodeId: number, fetchOffset: number): Promise<{ errorCode: number; values: number[] }> {
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 2 ** 20 }] }]
  const body = { replicaId: -1, maxWaitMs: 10_000, minBytes: 1, maxBytes: 2 ** 20, topics }
  const { errorCode, records } = (await ask<FetchResponse>(nodeId, ApiKey.Fetch, 12, body)).responses[0]!.partitions[0]!
  return { errorCode, values: valuesIn(records as Buffer | null).map(Number) }
}

function uploadedLogs(): string[] {
  return readdirSync(bucket, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.log'))
}

/** Runs `change` on the directory of each node while all nodes are stopped. */
async function whileStopped(change: (directory: string) => void): Promise<void> {
  await Promise.all([1, 2, 3].map((nodeId) => cluster.stop(nodeId)))
  for (const nodeId of [1, 2, 3]) change(cluster.directories(nodeId)[0]!)
  await Promise.all([1, 2, 3].map((nodeId) => cluster.start(nodeId)))
}

test('records leave the local disks, stay readable through a move and a cold restore, and are deleted', async () => {
  await cluster.startAll(3)
  const settings = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'segment.bytes': String(2 ** 20) }
  const topic = {
    name: 'orders',
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [1, 2] }],
    configs: Object.entries(settings).map(([name, value]) => ({ name, value })),
  }
  const created = await ask<CreateTopicsResponse>(1, ApiKey.CreateTopics, 7, { topics: [topic], timeoutMs: 10_000 })
  expect(created.topics[0]!.errorMessage).toBeNull()
  for (let sequence = 0; sequence < BATCHES; sequence++)
    await until(async () => (await produce(1, sequence)).errorCode === ErrorCode.NONE)
  await until(async () => (await offsetAt(1, -4)) === BATCHES)
  expect([await offsetAt(1, -2), await offsetAt(1, -5), await offsetAt(1, -6)]).toEqual([0, BATCHES - 1, BATCHES])

  const partitions = [{ partitionIndex: 0, replicas: [3] }]
  await ask(1, ApiKey.AlterPartitionReassignments, 1, { timeoutMs: 10_000, topics: [{ name: 'orders', partitions }] })
  await until(async () => (await partition())?.leaderId === 3 && (await offsetAt(3, -1)) === BATCHES)
  const read: number[] = []
  while (read.length < BATCHES) read.push(...(await fetch(3, read.length)).values)
  expect(read).toEqual(Array.from({ length: BATCHES }, (_, index) => index))
  expect([await offsetAt(3, START_MS + 5), await offsetAt(3, -3)]).toEqual([5, BATCHES - 1])
  // The new replica has never had a record of this producer.
  expect(await produce(3, BATCHES - 1)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: BATCHES - 1 })

  await whileStopped((directory) => cpSync(directory, `${directory}.backup`, { recursive: true }))
  await until(async () => (await produce(3, BATCHES)).errorCode === ErrorCode.NONE)
  await until(async () => (await offsetAt(3, -4)) === BATCHES + 1)
  await whileStopped((directory) => {
    rmSync(directory, { recursive: true })
    cpSync(`${directory}.backup`, directory, { recursive: true })
  })
  await until(async () => (await offsetAt(3, START_MS + 5)) === 5)
  expect([await offsetAt(3, -2), await offsetAt(3, -1)]).toEqual([0, BATCHES])

  const deleteBefore = async (offset: number): Promise<number> => {
    const body = { timeoutMs: 10_000, topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset }] }] }
    return (await ask<DeleteRecordsResponse>(3, ApiKey.DeleteRecords, 2, body)).topics[0]!.partitions[0]!.lowWatermark
  }
  expect([await deleteBefore(5), await offsetAt(3, -2), await offsetAt(3, 0)]).toEqual([5, 5, 5])
  expect((await fetch(3, 4)).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE)
  expect((await fetch(3, 5)).values[0]).toBe(5)
  expect(await deleteBefore(-1)).toBe(BATCHES)
  // The upload that followed the backup stays as an orphan.
  await until(() => uploadedLogs().length === 1)
}, 60_000)
