/**
 * Tests brokers with several log directories, one of which fails, is replaced or is unusable at startup (KIP-112,
 * KIP-858).
 */
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  CreateTopicsResponse,
  DescribeLogDirsResponse,
  IncrementalAlterConfigsResponse,
  ListOffsetsResponse,
  MetadataResponse,
  ProduceResponse,
} from '@kavka/protocol'
import { KafkaTestClient } from '@kavka/network/testing'
import { batchOf } from '@kavka/coordinator/testing'
import { TestNodes } from '../testing/test-nodes.ts'

const PARTITIONS = 6
const soon = {
  'replica.high.watermark.checkpoint.interval.ms': '100',
  'broker.heartbeat.interval.ms': '60000',
  'broker.session.timeout.ms': '120000',
}

async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  for (let attempt = 0; attempt < 300; attempt++) {
    if (await holds()) return
    await sleep(50)
  }
  throw new Error(`never: ${what}`)
}

async function createOrders(client: KafkaTestClient, replicationFactor: number): Promise<void> {
  const topics = [{ name: 'orders', numPartitions: PARTITIONS, replicationFactor, assignments: [], configs: [] }]
  const response = await client.ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
  expect(response.topics[0]!.errorCode).toBe(ErrorCode.NONE)
}

async function partitions(client: KafkaTestClient): Promise<MetadataResponse['topics'][number]['partitions']> {
  const { topics } = await client.ask<MetadataResponse>(ApiKey.Metadata, 12, { topics: [{ name: 'orders' }] })
  return topics[0]!.partitions.toSorted((one, other) => one.partitionIndex - other.partitionIndex)
}

/** Returns the partitions of `orders` in each directory, from DescribeLogDirs. */
async function placesOn(client: KafkaTestClient): Promise<{ path: string; errorCode: number; partitions: number[] }[]> {
  const { results } = await client.ask<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, { topics: null })
  return results.map(({ logDir, errorCode, topics }) => ({
    path: logDir,
    errorCode,
    partitions: topics
      .filter(({ name }) => name === 'orders')
      .flatMap((topic) => topic.partitions.map((one) => one.partitionIndex)),
  }))
}

/** Produces one record to each partition and returns the error codes. */
async function produceToAll(cluster: TestNodes, client: KafkaTestClient): Promise<number[]> {
  const codes: number[] = []
  for (const { partitionIndex, leaderId } of await partitions(client)) {
    if (leaderId < 0) continue
    const leader = await KafkaTestClient.connect(cluster.nodes.get(leaderId)!.port)
    const topicData = [{ name: 'orders', partitionData: [{ index: partitionIndex, records: batchOf('a') }] }]
    const answer = await leader.ask<ProduceResponse>(ApiKey.Produce, 12, { acks: -1, timeoutMs: 5_000, topicData })
    codes.push(answer.responses[0]!.partitionResponses[0]!.errorCode)
    await leader.close()
  }
  return codes
}

test('a nested log directory reports only its own replicas', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-nested-'))
  const cluster = new TestNodes({ 'log.dirs': `${directory},${directory}/second` })
  await cluster.startAll(1)
  const client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  try {
    await createOrders(client, 1)
    await until(
      'all are there',
      async () => (await placesOn(client)).flatMap((place) => place.partitions).length >= PARTITIONS,
    )
    expect((await placesOn(client)).flatMap((place) => place.partitions).toSorted()).toEqual([0, 1, 2, 3, 4, 5])
  } finally {
    await client.close()
    await cluster.clear()
    rmSync(directory, { recursive: true })
  }
}, 30_000)

test('a failed directory takes only its replicas offline, and they are re-replicated to a new disk', async () => {
  const cluster = new TestNodes({ ...soon, 'min.insync.replicas': '2' }, undefined, 2)
  await cluster.startAll(3)
  const client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  try {
    await createOrders(client, 3)
    const failing = cluster.directories(2)[1]!
    const own = await KafkaTestClient.connect(cluster.nodes.get(2)!.port)
    await until(
      'all replicas have their logs',
      async () => (await placesOn(own)).reduce((sum, one) => sum + one.partitions.length, 0) === PARTITIONS,
    )
    const lost = new Set((await placesOn(own)).find(({ path }) => path === failing)!.partitions)
    expect([lost.size > 0, lost.size < PARTITIONS]).toEqual([true, true])

    rmSync(failing, { recursive: true })
    // No write has detected the failure yet, and the other directory is still described.
    expect((await placesOn(own)).map(({ errorCode }) => errorCode)).toEqual([
      ErrorCode.NONE,
      ErrorCode.KAFKA_STORAGE_ERROR,
    ])
    await until('only its replicas left the ISR', async () => {
      // Only a write detects the failure.
      await produceToAll(cluster, client)
      return (await partitions(client)).every(({ partitionIndex, isrNodes, leaderId }) => {
        return isrNodes.includes(2) !== lost.has(partitionIndex) && !(lost.has(partitionIndex) && leaderId === 2)
      })
    })
    for (const { partitionIndex, offlineReplicas } of await partitions(client))
      expect(offlineReplicas).toEqual(lost.has(partitionIndex) ? [2] : [])
    expect((await placesOn(own)).find(({ path }) => path === failing)).toMatchObject({
      errorCode: ErrorCode.KAFKA_STORAGE_ERROR,
    })
    expect(await produceToAll(cluster, client)).toEqual(Array.from({ length: PARTITIONS }, () => ErrorCode.NONE))
    await own.close()

    await cluster.stop(2)
    mkdirSync(failing, { recursive: true })
    await cluster.start(2)
    await until('everything is in sync again', async () =>
      (await partitions(client)).every(({ isrNodes }) => isrNodes.length === 3),
    )
  } finally {
    await client.close()
    await cluster.clear()
  }
}, 60_000)

test('sole replicas on a missing directory stay offline until it returns or an operator accepts the loss', async () => {
  const cluster = new TestNodes({}, undefined, 2)
  await cluster.startAll(1)
  const disk = cluster.directories(1)[1]!
  let client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  const restart = async (between: () => void): Promise<void> => {
    await client.close()
    await cluster.stop(1)
    between()
    await cluster.start(1)
    client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  }
  const led = async (): Promise<number[]> =>
    (await partitions(client)).filter(({ leaderId }) => leaderId === 1).map((one) => one.partitionIndex)
  const all = Array.from({ length: PARTITIONS }, (_, index) => index)
  const end = async (partitionIndex: number): Promise<number> => {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex, currentLeaderEpoch: -1, timestamp: -1 }] }]
    const answer = await client.ask<ListOffsetsResponse>(ApiKey.ListOffsets, 7, {
      replicaId: -1,
      isolationLevel: 0,
      topics,
    })
    return answer.topics[0]!.partitions[0]!.offset
  }
  try {
    await createOrders(client, 1)
    await until('all partitions are led', async () => (await led()).length === PARTITIONS)
    await produceToAll(cluster, client)
    const lost = (await placesOn(client)).find(({ path }) => path === disk)!.partitions
    expect([lost.length > 0, lost.length < PARTITIONS]).toEqual([true, true])

    await restart(() => {
      renameSync(disk, `${disk}-away`)
      mkdirSync(disk)
    })
    expect(await led()).toEqual(all.filter((one) => !lost.includes(one)))

    await restart(() => {
      rmSync(disk, { recursive: true })
      renameSync(`${disk}-away`, disk)
    })
    await until('all are led again', async () => (await led()).length === PARTITIONS)
    for (const one of lost) expect(await end(one)).toBe(1)

    await restart(() => rmSync(disk, { recursive: true }))
    expect(await led()).toHaveLength(PARTITIONS - lost.length)
    const configs = [{ name: 'unclean.leader.election.enable', configOperation: 0, value: 'true' }]
    const resources = [{ resourceType: 2, resourceName: 'orders', configs }]
    const altered = await client.ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, {
      resources,
      validateOnly: false,
    })
    expect(altered.responses[0]!.errorCode).toBe(ErrorCode.NONE)
    await until('they are served as empty', async () => (await led()).length === PARTITIONS)
    for (const one of lost) expect(await end(one)).toBe(0)
  } finally {
    await client.close()
    await cluster.clear()
  }
}, 60_000)

test('a node starts without an unusable directory', async () => {
  const cluster = new TestNodes({}, undefined, 2)
  const [, unusable] = cluster.directories(1)
  writeFileSync(unusable!, 'in the way')
  await cluster.startAll(1)
  const client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  try {
    await createOrders(client, 1)
    await until('all partitions are led', async () =>
      (await partitions(client)).every(({ leaderId }) => leaderId === 1),
    )
    expect(await placesOn(client)).toMatchObject([
      { errorCode: ErrorCode.NONE, partitions: { length: PARTITIONS } },
      { path: unusable, errorCode: ErrorCode.KAFKA_STORAGE_ERROR, partitions: [] },
    ])
  } finally {
    await client.close()
    await cluster.clear()
  }
}, 30_000)
