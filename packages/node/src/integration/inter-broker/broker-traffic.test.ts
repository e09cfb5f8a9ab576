/**
 * Tests two brokers without `kavka.cluster.secret`. The user of these brokers is subject to ACLs and quotas, like every
 * client.
 */
import { KafkaClient } from '@kavka/client'
import { sleep, systemScheduler } from '@kavka/kernel'
import { ApiKey, ErrorCode, errorCodesIn } from '@kavka/protocol'
import type {
  CreateTopicsResponse,
  DescribeLogDirsResponse,
  DescribeShareGroupOffsetsResponse,
  Uuid,
} from '@kavka/protocol'
import { AcknowledgeType } from '@kavka/coordinator'
import { ShareTestMember } from '@kavka/broker/testing'
import { KafkaTestClient } from '@kavka/network/testing'
import { batchOf } from '@kavka/coordinator/testing'
import { TestNodes } from '../../testing/test-nodes.ts'

const [TOPIC, GROUP_CONFIG] = [2, 32]
const [ALL, WRITE, CREATE] = [2, 4, 5]
const [DENY, ALLOW] = [2, 3]
const DLQ_NAME = 'errors.deadletterqueue.topic.name'
const DLQ_ENABLE = 'errors.deadletterqueue.group.enable'

const cluster = new TestNodes({
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'offsets.topic.num.partitions': '1',
  'group.share.assignment.interval.ms': '0',
})
const clients: KafkaTestClient[] = []
const clientOf = (nodeId: number): KafkaTestClient => clients[nodeId - 1]!

beforeAll(async () => {
  await cluster.startAll(2)
  for (const nodeId of [1, 2]) clients.push(await KafkaTestClient.connect(cluster.nodes.get(nodeId)!.port))
}, 30_000)

afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()))
  await cluster.clear()
}, 20_000)

async function until(isMet: () => Promise<boolean>): Promise<void> {
  while (!(await isMet())) await sleep(systemScheduler, 20)
}

async function createOn(nodeId: number, name: string, configs: readonly object[] = []): Promise<Uuid> {
  const topics = [
    {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [nodeId] }],
      configs,
    },
  ]
  return (await clientOf(1).ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })).topics[0]!
    .topicId
}

async function configure(
  resourceType: number,
  resourceName: string,
  settings: Record<string, string>,
): Promise<readonly number[]> {
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value, configOperation: 0 }))
  return errorCodesIn(
    await clientOf(1).ask(ApiKey.IncrementalAlterConfigs, 1, { resources: [{ resourceType, resourceName, configs }] }),
  )
}

async function deny(resourceName: string, operation: number): Promise<void> {
  const acl = { resourceType: TOPIC, resourceName, resourcePatternType: 3, principal: 'User:ANONYMOUS', host: '*' }
  const creations = [
    { ...acl, operation: ALL, permissionType: ALLOW },
    { ...acl, operation, permissionType: DENY },
  ]
  expect(errorCodesIn(await clientOf(1).ask(ApiKey.CreateAcls, 3, { creations }))).toEqual([])
}

function produceRequest(name: string) {
  return { acks: -1, timeoutMs: 5_000, topicData: [{ name, partitionData: [{ index: 0, records: batchOf('job') }] }] }
}

async function produce(nodeId: number, name: string): Promise<readonly number[]> {
  return errorCodesIn(await clientOf(nodeId).ask(ApiKey.Produce, 9, produceRequest(name)))
}

async function metricsOf(nodeId: number): Promise<string> {
  return (await fetch(`http://127.0.0.1:${cluster.nodes.get(nodeId)!.node.httpPort}/metrics`)).text()
}

async function coordinatorOf(groupId: string): Promise<number> {
  let nodeId = -1
  await until(async () => {
    ;({ nodeId } = await clientOf(1).ask<{ nodeId: number }>(ApiKey.FindCoordinator, 2, { key: groupId, keyType: 0 }))
    return nodeId > 0
  })
  return nodeId
}

/** Returns the node ID of the group coordinator. */
async function join(groupId: string, topic: string, topicId: Uuid): Promise<number> {
  const nodeId = await coordinatorOf(groupId)
  await (await readerOn(nodeId, groupId, topicId)).join(topic)
  return nodeId
}

async function readerOn(nodeId: number, groupId: string, topicId: Uuid): Promise<ShareTestMember> {
  const member = await ShareTestMember.connect(cluster.nodes.get(nodeId)!.port, groupId, 'ann', topicId)
  clients.push(member.client)
  return member
}

test('naming a DLQ topic requires Write on it, and Create while it does not exist', async () => {
  await deny('dlq.closed', WRITE)
  await deny('dlq.absent', CREATE)
  await createOn(1, 'dlq.closed')
  const acl = {
    resourceType: 4,
    resourceName: 'kafka-cluster',
    resourcePatternType: 3,
    principal: 'User:ANONYMOUS',
    host: '*',
  }
  const creations = [
    { ...acl, operation: ALL, permissionType: ALLOW },
    { ...acl, operation: CREATE, permissionType: DENY },
  ]
  await clientOf(1).ask(ApiKey.CreateAcls, 3, { creations })
  expect(await configure(GROUP_CONFIG, 'guest', { [DLQ_NAME]: 'dlq.closed' })).toEqual([
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ])
  expect(await configure(GROUP_CONFIG, 'guest', { [DLQ_NAME]: 'dlq.absent' })).toEqual([
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ])
  const resources = [
    { resourceType: GROUP_CONFIG, resourceName: 'guest', configs: [{ name: DLQ_NAME, value: 'dlq.closed' }] },
  ]
  expect(errorCodesIn(await clientOf(1).ask(ApiKey.AlterConfigs, 2, { resources }))).toEqual([
    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ])
  expect(await configure(GROUP_CONFIG, 'guest', { [DLQ_NAME]: 'dlq.open' })).toEqual([])
})

test('a blocked DLQ is reported, and a broker writes to it without Write permission or quota while a client cannot', async () => {
  const topicId = await createOn(1, 'jobs')
  await createOn(2, 'dlq.jobs')
  expect(
    await configure(GROUP_CONFIG, 'workers', { [DLQ_NAME]: 'dlq.jobs', 'share.auto.offset.reset': 'earliest' }),
  ).toEqual([])
  const entries = [
    {
      entity: [{ entityType: 'client-id', entityName: 'broker-1' }],
      ops: [{ key: 'producer_byte_rate', value: 1, remove: false }],
    },
  ]
  expect(errorCodesIn(await clientOf(1).ask(ApiKey.AlterClientQuotas, 1, { entries }))).toEqual([])
  await deny('dlq.jobs', WRITE)
  await until(async () => (await produce(2, 'dlq.jobs')).includes(ErrorCode.TOPIC_AUTHORIZATION_FAILED))
  const guessed = Buffer.concat([Buffer.from([0, 0, 0, 1]), Buffer.alloc(32)])
  const client = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${cluster.nodes.get(2)!.port}` })
  const connection = await client.connectTo(2)
  const response = await connection.request('Produce', produceRequest('dlq.jobs'), {
    brokerProof: guessed,
    versionMax: 9,
  })
  client.close()
  expect(errorCodesIn(response)).toEqual([ErrorCode.TOPIC_AUTHORIZATION_FAILED])
  await until(async () => (await produce(1, 'jobs')).length === 0)
  await join('workers', 'jobs', topicId)
  const ann = await readerOn(1, 'workers', topicId)
  await until(async () => (await ann.records()).length > 0)
  const rejected = ann.acknowledge({ firstOffset: 0, lastOffset: 0, types: [AcknowledgeType.reject] })
  await until(async () => (await metricsOf(1)).includes('\nkavka_share_dlq_blocked_partitions 1'))
  const { results } = await clientOf(1).ask<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, {
    topics: [{ topic: 'jobs', partitions: [0] }],
  })
  expect(results[0]!.topics[0]!.partitions[0]!.blockedDeadLetters.split('\n')).toEqual([
    expect.stringContaining(DLQ_ENABLE),
  ])
  await configure(TOPIC, 'dlq.jobs', { [DLQ_ENABLE]: 'true' })
  expect(await rejected).toBe(ErrorCode.NONE)
  expect(await metricsOf(1)).toContain('deadletterqueuerecordcount_total 1')
  expect(await metricsOf(2)).not.toContain('client_id="broker-1"')
}, 30_000)

test("the lag metric covers partitions of other brokers that the brokers' user may not describe", async () => {
  await Promise.all([createOn(1, 'lag1'), createOn(2, 'lag2')])
  const topics = ['lag1', 'lag2'].map((name) => ({ name, partitions: [{ partitionIndex: 0, committedOffset: 0 }] }))
  const commit = { groupId: 'readers', generationIdOrMemberEpoch: -1, memberId: '', topics }
  const coordinator = await coordinatorOf('readers')
  await until(async () => errorCodesIn(await clientOf(coordinator).ask(ApiKey.OffsetCommit, 8, commit)).length === 0)
  for (const { name } of topics) await deny(name, ALL)
  await until(async () => (await produce(2, 'lag2')).includes(ErrorCode.TOPIC_AUTHORIZATION_FAILED))
  await until(async () => (await metricsOf(coordinator)).match(/^kafka_consumergroup_lag\{/gm)?.length === 2)
}, 30_000)

test('an empty partition has no start offset until it gets a record, and a disabled renewal is an invalid record state', async () => {
  const topicId = await createOn(1, 'mail')
  await configure(GROUP_CONFIG, 'mailers', { 'share.renew.acknowledge.enable': 'false' })
  const coordinator = clientOf(await join('mailers', 'mail', topicId))
  const described = async () => {
    const request = { groups: [{ groupId: 'mailers', topics: null }] }
    const { groups } = await coordinator.ask<DescribeShareGroupOffsetsResponse>(
      ApiKey.DescribeShareGroupOffsets,
      1,
      request,
    )
    return groups[0]!.topics[0]!.partitions[0]!
  }
  const ann = await readerOn(1, 'mailers', topicId)
  await until(async () => {
    await ann.records({ maxWaitMs: 50 })
    return (await metricsOf(1)).includes('inflightmessagecount{group="mailers"')
  })
  expect(await described()).toMatchObject({ startOffset: -1, lag: -1 })
  await produce(1, 'mail')
  expect(await described()).toMatchObject({ startOffset: 0, lag: 1 })
  expect(await ann.records()).toHaveLength(1)
  expect(await ann.acknowledge({ firstOffset: 0, lastOffset: 0, types: [AcknowledgeType.renew] })).toBe(
    ErrorCode.INVALID_RECORD_STATE,
  )
}, 30_000)
