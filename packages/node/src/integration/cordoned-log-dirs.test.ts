/** Tests `cordoned.log.dirs` (KIP-1066) on a broker with two log directories. */
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { CreateTopicsResponse, DescribeLogDirsResponse, IncrementalAlterConfigsResponse } from '@kavka/protocol'
import { KafkaTestClient } from '@kavka/network/testing'
import { TestNodes } from '../testing/test-nodes.ts'

const cluster = new TestNodes(
  { 'broker.heartbeat.interval.ms': '60000', 'broker.session.timeout.ms': '120000' },
  undefined,
  2,
)
const [first, second] = cluster.directories(1) as [string, string]
let client: KafkaTestClient

beforeAll(async () => {
  await cluster.startAll(1)
  client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
})

afterAll(async () => {
  await client.close()
  await cluster.clear()
})

async function cordon(value: string): Promise<IncrementalAlterConfigsResponse['responses'][number]> {
  const configs = [{ name: 'cordoned.log.dirs', configOperation: 0, value }]
  const resources = [{ resourceType: 4, resourceName: '1', configs }]
  return (await client.ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, { resources }))
    .responses[0]!
}

async function create(
  name: string,
  how: object = {},
  validateOnly = false,
): Promise<CreateTopicsResponse['topics'][number]> {
  const topics = [{ name, numPartitions: 4, replicationFactor: 1, assignments: [], configs: [], ...how }]
  return (await client.ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000, validateOnly }))
    .topics[0]!
}

async function untilCreationReturns(errorCode: number): Promise<void> {
  while ((await create('probe', {}, true)).errorCode !== errorCode) await sleep(5)
}

test('new replicas avoid a cordoned directory', async () => {
  expect((await cordon(`${first}/`)).errorCode).toBe(ErrorCode.NONE)
  await create('orders')
  const described = async (): Promise<DescribeLogDirsResponse['results']> =>
    (await client.ask<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 5, { topics: null })).results
  while ((await described()).flatMap(({ topics }) => topics.flatMap(({ partitions }) => partitions)).length < 4)
    await sleep(5)
  expect(await described()).toMatchObject([
    { logDir: first, isCordoned: true, topics: [] },
    { logDir: second, isCordoned: false, topics: [{ partitions: { length: 4 } }] },
  ])
})

test('a directory that is requested before the topic exists is used for its replica', async () => {
  await cordon('')
  const dirs = [{ path: second, topics: [{ name: 'early', partitions: [0] }] }]
  expect(await client.ask(ApiKey.AlterReplicaLogDirs, 2, { dirs })).toMatchObject({
    results: [{ partitions: [{ errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }] }],
  })
  await create('early', { numPartitions: 1 })
  while (![first, second].some((path) => existsSync(`${path}/early-0`))) await sleep(5)
  expect(existsSync(`${second}/early-0`)).toBe(true)
})

test('an unknown directory, and * among other entries, are rejected', async () => {
  expect((await cordon('/nowhere')).errorMessage).toContain('/nowhere is not one of log.dirs')
  expect((await cordon(`*,${first}`)).errorMessage).toContain('* must be the only entry')
})

test('a broker whose directories are all cordoned gets only manually assigned replicas, even after a restart', async () => {
  await cordon(`${first},${second}`)
  await untilCreationReturns(ErrorCode.INVALID_REPLICATION_FACTOR)
  await client.close()
  await cluster.stop(1)
  client = await KafkaTestClient.connect((await cluster.start(1)).port)
  expect((await create('payments')).errorMessage).toContain('Broker(s) 1 have all their log directories cordoned')
  const manual = { numPartitions: -1, replicationFactor: -1, assignments: [{ partitionIndex: 0, brokerIds: [1] }] }
  expect((await create('manual', manual)).errorCode).toBe(ErrorCode.NONE)
  await cordon('')
  await untilCreationReturns(ErrorCode.NONE)
  await cordon('*')
  expect((await create('payments')).errorCode).toBe(ErrorCode.INVALID_REPLICATION_FACTOR)
})
