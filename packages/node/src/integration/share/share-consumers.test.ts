/** Tests share group members on a node with real sockets and disks. */
import { ApiKey, batchesIn, buildBatch, ErrorCode, recordsOf } from '@kavka/protocol'
import type { CreateTopicsResponse, FetchResponse, ProduceResponse, RecordHeader, Uuid } from '@kavka/protocol'
import { KafkaTestClient } from '@kavka/network/testing'
import { batchOf } from '@kavka/coordinator/testing'
import { AcknowledgeType } from '@kavka/coordinator'
import { ShareTestMember } from '@kavka/broker/testing'
import { TestNodes } from '../../testing/test-nodes.ts'

const { accept, reject, release, renew } = AcknowledgeType
const cluster = new TestNodes({
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '2',
  'group.share.min.record.lock.duration.ms': '1000',
  'group.share.max.share.sessions': '3',
  'group.share.assignment.interval.ms': '0',
})
let client: KafkaTestClient
const open: ShareTestMember[] = []

beforeAll(async () => {
  await cluster.startAll(1)
  client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
}, 30_000)

afterEach(async () => {
  await Promise.all(open.splice(0).map(({ client }) => client.close()))
})

afterAll(async () => {
  await client?.close()
  await cluster.clear()
}, 20_000)

async function createTopic(name: string, configs: readonly object[] = []): Promise<Uuid> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs }]
  const {
    topics: [created],
  } = await client.ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
  return created!.topicId
}

async function produce(name: string, ...values: string[]): Promise<void> {
  const topicData = [{ name, partitionData: [{ index: 0, records: batchOf(...values) }] }]
  const { responses } = await client.ask<ProduceResponse>(ApiKey.Produce, 9, { acks: -1, timeoutMs: 5_000, topicData })
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE)
}

async function configureGroup(groupId: string, settings: Readonly<Record<string, string>>): Promise<void> {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }))
  await client.ask(ApiKey.IncrementalAlterConfigs, 1, {
    resources: [{ resourceType: 32, resourceName: groupId, configs }],
    validateOnly: false,
  })
}

async function member(groupId: string, memberId: string, topicId: Uuid): Promise<ShareTestMember> {
  const joined = await ShareTestMember.connect(cluster.nodes.get(1)!.port, groupId, memberId, topicId)
  open.push(joined)
  return joined
}

const valuesOf = (records: readonly { readonly value: string; readonly deliveryCount: number }[]) =>
  records.map(({ value, deliveryCount }) => `${value}${deliveryCount}`)
const all = (firstOffset: number, lastOffset: number, type: number) => ({ firstOffset, lastOffset, types: [type] })

test('a group can start at the latest offset, members share the records, and a new leader resumes their state', async () => {
  const topicId = await createTopic('orders')
  await configureGroup('g', { 'share.auto.offset.reset': 'latest' })
  await produce('orders', 'old')
  const [ann, bob] = [await member('g', 'ann', topicId), await member('g', 'bob', topicId)]
  await ann.join('orders')
  expect(await ann.records({ maxWaitMs: 200 })).toEqual([])
  const waiting = ann.records({ maxRecords: 2, shareAcquireMode: 1, maxWaitMs: 5000 })
  await produce('orders', 'a', 'b', 'c', 'd')
  expect(valuesOf(await waiting)).toEqual(['a1', 'b1'])
  expect(valuesOf(await bob.records())).toEqual(['c1', 'd1'])
  expect(await ann.acknowledge(all(1, 1, accept), all(2, 2, release))).toBe(ErrorCode.NONE)
  expect(await ann.acknowledge(all(1, 4, accept))).toBe(ErrorCode.INVALID_RECORD_STATE)
  expect(valuesOf(await bob.records())).toEqual(['b2'])
  expect(await bob.acknowledge(all(4, 4, accept))).toBe(ErrorCode.NONE)

  await client.close()
  await cluster.stop(1)
  await cluster.start(1)
  client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  const eve = await member('g', 'eve', topicId)
  expect(valuesOf(await eve.records({ maxWaitMs: 10_000 }))).toEqual(['b2', 'c1'])
}, 60_000)

test('records are redelivered when a member leaves, disconnects or exceeds the lock timeout', async () => {
  const topicId = await createTopic('jobs')
  const ann = await member('h', 'ann', topicId)
  await ann.join('jobs')
  await ann.records({ maxWaitMs: 100 })
  await produce('jobs', 'a', 'b')
  expect(valuesOf(await ann.records())).toEqual(['a1', 'b1'])
  expect(await ann.leave()).toBe(ErrorCode.NONE)
  const bob = await member('h', 'bob', topicId)
  expect(valuesOf(await bob.records())).toEqual(['a2', 'b2'])
  await bob.client.close()
  const eve = await member('h', 'eve', topicId)
  expect(valuesOf(await eve.records({ maxWaitMs: 5000 }))).toEqual(['a3', 'b3'])
  // The renewed lock is shorter than the lock of the other record, so the other record stays locked even on a slow
  // host.
  await configureGroup('h', { 'share.record.lock.duration.ms': '1000' })
  while ((await eve.fetch({ maxWaitMs: 10 })).acquisitionLockTimeoutMs !== 1000);
  const dan = await member('h', 'dan', topicId)
  expect(await eve.acknowledge(all(0, 0, renew))).toBe(ErrorCode.NONE)
  expect(valuesOf(await dan.records({ maxWaitMs: 5000 }))).toEqual(['a4'])
}, 30_000)

test('share sessions enforce their epochs and the session limit', async () => {
  const topicId = await createTopic('sessions')
  const ann = await member('s', 'ann', topicId)
  await ann.join('sessions')
  expect((await ann.fetch({ maxWaitMs: 0 }, [all(0, 0, accept)])).errorCode).toBe(ErrorCode.INVALID_REQUEST)
  expect((await ann.fetch({ maxWaitMs: 0 })).errorCode).toBe(ErrorCode.NONE)
  ann.epoch = 7
  expect((await ann.fetch()).errorCode).toBe(ErrorCode.INVALID_SHARE_SESSION_EPOCH)
  const bob = await member('s', 'bob', topicId)
  bob.epoch = 1
  expect((await bob.fetch()).errorCode).toBe(ErrorCode.SHARE_SESSION_NOT_FOUND)
  for (const name of ['c', 'd']) await (await member('s', name, topicId)).fetch({ maxWaitMs: 0 })
  bob.epoch = 0
  expect((await bob.fetch({ maxWaitMs: 50 })).errorCode).toBe(ErrorCode.SHARE_SESSION_LIMIT_REACHED)
})

test('archived records go to the dead-letter topic with their origin and reason', async () => {
  const topicId = await createTopic('payments')
  const deadId = await createTopic('dlq.payments', [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }])
  await configureGroup('p', { 'errors.deadletterqueue.topic.name': 'dlq.payments', 'share.delivery.count.limit': '2' })
  const ann = await member('p', 'ann', topicId)
  await ann.join('payments')
  await ann.records({ maxWaitMs: 100 })
  await produce('payments', 'bad', 'slow', 'good')
  expect(valuesOf(await ann.records())).toEqual(['bad1', 'slow1', 'good1'])
  expect(await ann.acknowledge({ firstOffset: 0, lastOffset: 2, types: [reject, release, accept] })).toBe(
    ErrorCode.NONE,
  )
  expect(valuesOf(await ann.records())).toEqual(['slow2'])
  expect(await ann.acknowledge(all(1, 1, release))).toBe(ErrorCode.NONE)
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }]
  const { responses } = await client.ask<FetchResponse>(ApiKey.Fetch, 13, {
    replicaId: -1,
    maxWaitMs: 100,
    topics: [{ topicId: deadId, partitions }],
  })
  const records = responses[0]!.partitions[0]!.records as Buffer
  const letters = Array.from(batchesIn(records), ({ at }) => recordsOf(records, at)).flatMap((read) =>
    read.ok ? read.value : [],
  )
  expect(
    letters.map(({ value, headers }) => [String(value), ...headers.map(({ value: told }) => String(told))]),
  ).toEqual([
    ['bad', 'payments', '0', '0', 'p', '1', 'rejected by the consumer', topicId],
    ['slow', 'payments', '0', '1', 'p', '2', 'reached the delivery limit', topicId],
  ])
  const scraped = await (await fetch(`http://127.0.0.1:${cluster.nodes.get(1)!.node.httpPort}/metrics`)).text()
  expect(scraped).toContain(
    'kafka_server_sharegroupmetrics_recordacknowledgements_total{ackType="Reject",ack_type="Reject"} 1',
  )
  expect(scraped).toContain(
    'kafka_server_sharepartitionmetrics_inflightmessagecount{group="p",topic="payments",partition="0"} 0',
  )
  expect(scraped).toContain('kafka_server_sharegroupmetrics_deadletterqueuerecordcount_total 2')
  expect(scraped).toMatch(/^kafka_server_sharegroupmetrics_partitionloadtimems_count [1-9]/m)
  expect(scraped).toMatch(/^kafka_server_group_coordinator_metrics_share_group_rebalance_count [1-9]/m)
  expect(scraped).toMatch(
    /^kafka_server_sharepartitionmetrics_fetchlocktimems_count{group="p",topic="payments",partition="0"} [1-9]/m,
  )
}, 30_000)

test('a delayed record is delivered when due, even after a reload, and does not block others', async () => {
  const topicId = await createTopic('reminders', [{ name: 'kavka.delivery.delay.ms', value: '0' }])
  const ann = await member('r', 'ann', topicId)
  await ann.join('reminders')
  await ann.records({ maxWaitMs: 100 })
  const dueMs = Date.now() + 1_500
  const record = (value: string, headers: readonly RecordHeader[] = []) => ({
    timestamp: Date.now(),
    key: null,
    value: Buffer.from(value),
    headers,
  })
  const records = buildBatch([
    record('late', [{ key: 'kavka.deliver.at', value: Buffer.from(new Date(dueMs).toISOString()) }]),
    record('soon'),
  ])
  const topicData = [{ name: 'reminders', partitionData: [{ index: 0, records }] }]
  await client.ask(ApiKey.Produce, 9, { acks: -1, timeoutMs: 5_000, topicData })
  expect(valuesOf(await ann.records())).toEqual(['soon1'])
  expect(await ann.acknowledge(all(1, 1, accept))).toBe(ErrorCode.NONE)
  // When the group has no members, the partition is unloaded. It is then reloaded in the same way as on a new leader.
  expect(await ann.leave()).toBe(ErrorCode.NONE)
  const bob = await member('r', 'bob', topicId)
  expect(valuesOf(await bob.records({ maxWaitMs: 8_000 }))).toEqual(['late1'])
  expect(Date.now()).toBeGreaterThanOrEqual(dueMs)
}, 20_000)
