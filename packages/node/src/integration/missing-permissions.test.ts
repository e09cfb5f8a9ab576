/**
 * Tests that an unauthorized client can neither act nor learn whether a resource exists, and that revocation is
 * immediate.
 */
import { ApiKey, apis, decodeResponse, ErrorCode, errorCodesIn, errorName } from '@kavka/protocol'
import type {
  ApiVersionsResponse,
  CreateAclsResponse,
  CreateTopicsResponse,
  DeleteTopicsResponse,
  FetchResponse,
  ProduceResponse,
  Uuid,
} from '@kavka/protocol'
import { ShareTestMember } from '@kavka/broker/testing'
import { KafkaTestClient } from '@kavka/network/testing'
import { batchOf, valuesIn } from '@kavka/coordinator/testing'
import { TestNodes } from '../testing/test-nodes.ts'

const [TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID] = [2, 3, 4, 5]
const [ALL, READ, WRITE] = [2, 3, 4]
const [LITERAL, PREFIXED] = [3, 4]
const [DENY, ALLOW] = [2, 3]

const cluster = new TestNodes({
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'group.share.assignment.interval.ms': '0',
})
let client: KafkaTestClient
let hiddenId: Uuid

async function create(name: string): Promise<Uuid> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
  const [created] = (await client.ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 }))
    .topics
  expect(errorName(created!.errorCode)).toBe('NONE')
  return created!.topicId
}

type Entry = readonly [
  resourceType: number,
  resourceName: string,
  resourcePatternType: number,
  principal: string,
  operation: number,
  permissionType: number,
]

async function grant(...entries: readonly Entry[]): Promise<void> {
  const creations = entries.map(
    ([resourceType, resourceName, resourcePatternType, principal, operation, permissionType]) => ({
      resourceType,
      resourceName,
      resourcePatternType,
      principal,
      host: '*',
      operation,
      permissionType,
    }),
  )
  expect(
    (await client.ask<CreateAclsResponse>(ApiKey.CreateAcls, 3, { creations })).results.map(
      ({ errorCode }) => errorCode,
    ),
  ).toEqual(entries.map(() => 0))
}

beforeAll(async () => {
  await cluster.startAll(1)
  client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  hiddenId = await create('hidden')
  await client.ask(ApiKey.Produce, 9, {
    acks: -1,
    timeoutMs: 5_000,
    topicData: [{ name: 'hidden', partitionData: [{ index: 0, records: batchOf('secret') }] }],
  })
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }]
  const commit = {
    groupId: 'hidden',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [{ name: 'hidden', partitions }],
  }
  do await client.ask(ApiKey.FindCoordinator, 2, { key: 'hidden', keyType: 0 })
  while (errorCodesIn(await client.ask(ApiKey.OffsetCommit, 8, commit)).length > 0)
  const begin = { transactionalId: 'hidden', transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 }
  do await client.ask(ApiKey.FindCoordinator, 2, { key: 'hidden', keyType: 1 })
  while (errorCodesIn(await client.ask(ApiKey.InitProducerId, 4, begin)).length > 0)
}, 30_000)

afterAll(async () => {
  await client?.close()
  await cluster.clear()
}, 20_000)

const reading = (fetchOffset: number, sessionId = 0, sessionEpoch = -1): object => ({
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 10_000,
  sessionId,
  sessionEpoch,
  topics:
    sessionEpoch > 0
      ? []
      : [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 10_000 }] }],
})

test('revoking and restoring a permission affects open connections and fetch sessions', async () => {
  await create('orders')
  const opened = await client.ask<FetchResponse>(ApiKey.Fetch, 12, reading(0, 0, 0))
  expect(opened).toMatchObject({ errorCode: 0, responses: [{ partitions: [{ errorCode: 0 }] }] })
  await grant([TOPIC, 'orders', LITERAL, 'User:ANONYMOUS', READ, DENY])
  const refused = await client.ask<FetchResponse>(ApiKey.Fetch, 12, reading(0, opened.sessionId, 1))
  expect(refused.responses).toMatchObject([
    { topic: 'orders', partitions: [{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }] },
  ])
  const filter = {
    resourceTypeFilter: TOPIC,
    resourceNameFilter: 'orders',
    patternTypeFilter: LITERAL,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  }
  await client.ask(ApiKey.DeleteAcls, 3, { filters: [filter] })
  await client.ask<ProduceResponse>(ApiKey.Produce, 9, {
    acks: -1,
    timeoutMs: 5_000,
    topicData: [{ name: 'orders', partitionData: [{ index: 0, records: batchOf('a') }] }],
  })
  const again = await client.ask<FetchResponse>(ApiKey.Fetch, 12, reading(0, opened.sessionId, 2))
  expect(valuesIn(again.responses[0]!.partitions[0]!.records)).toEqual(['a'])
})

/** Resolves once a fetch of this kind is in purgatory. */
async function isParked(kind: 'Fetch' | 'ShareFetch'): Promise<void> {
  const url = `http://127.0.0.1:${cluster.nodes.get(1)!.node.httpPort}/metrics`
  const waiting = new RegExp(`purgatorysize\\{delayedOperation="${kind}"[^}]*\\} 1\\n`)
  while (!waiting.test(await (await fetch(url)).text())) await new Promise((resolve) => setTimeout(resolve, 20))
}

test('a permission that is revoked during a parked fetch is enforced when records arrive', async () => {
  await create('awaited')
  const consumer = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  const asked = { topic: 'awaited', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000 }] }
  const waiting = consumer.ask<FetchResponse>(ApiKey.Fetch, 12, {
    maxWaitMs: 15_000,
    minBytes: 1,
    maxBytes: 10_000,
    topics: [asked],
  })
  await isParked('Fetch')
  await grant(
    [TOPIC, 'awaited', LITERAL, 'User:ANONYMOUS', READ, DENY],
    [TOPIC, 'awaited', LITERAL, 'User:ANONYMOUS', WRITE, ALLOW],
  )
  await client.ask<ProduceResponse>(ApiKey.Produce, 9, {
    acks: -1,
    timeoutMs: 5_000,
    topicData: [{ name: 'awaited', partitionData: [{ index: 0, records: batchOf('late') }] }],
  })
  const [partition] = (await waiting).responses[0]!.partitions
  expect([errorName(partition!.errorCode), partition!.records?.length ?? 0]).toEqual(['TOPIC_AUTHORIZATION_FAILED', 0])
  await consumer.close()
}, 20_000)

test('the same applies to a share fetch, whose records go to other members', async () => {
  const topicId = await create('shared')
  const { port } = cluster.nodes.get(1)!
  const ann = await ShareTestMember.connect(port, 'sharing', 'ann', topicId)
  await ann.join('shared')
  await ann.records({ maxWaitMs: 0 })
  const waiting = ann.fetch({ maxWaitMs: 15_000 })
  await isParked('ShareFetch')
  await grant(
    [TOPIC, 'shared', LITERAL, 'User:ANONYMOUS', READ, DENY],
    [TOPIC, 'shared', LITERAL, 'User:ANONYMOUS', WRITE, ALLOW],
  )
  const produced = { name: 'shared', partitionData: [{ index: 0, records: batchOf('late') }] }
  await client.ask<ProduceResponse>(ApiKey.Produce, 9, { acks: -1, timeoutMs: 5_000, topicData: [produced] })
  const [partition] = (await waiting).responses[0]!.partitions
  expect([errorName(partition!.errorCode), partition!.records?.length ?? 0, partition!.acquiredRecords]).toEqual([
    'TOPIC_AUTHORIZATION_FAILED',
    0,
    [],
  ])
  const filter = {
    resourceTypeFilter: TOPIC,
    resourceNameFilter: 'shared',
    patternTypeFilter: LITERAL,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  }
  await client.ask(ApiKey.DeleteAcls, 3, { filters: [filter] })
  const bob = await ShareTestMember.connect(port, 'sharing', 'bob', topicId)
  expect((await bob.records({ maxWaitMs: 5_000 })).map(({ value }) => value)).toEqual(['late'])
  await Promise.all([ann, bob].map((member) => member.client.close()))
}, 30_000)

test('a denial also applies to a recreated topic, and the old topic ID is unknown', async () => {
  const old = await create('renewed')
  await grant([TOPIC, 'renewed', LITERAL, 'User:ANONYMOUS', READ, DENY])
  const { responses } = await client.ask<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, {
    topics: [{ name: 'renewed', topicId: null }],
    timeoutMs: 5_000,
  })
  expect(responses[0]!.errorCode).toBe(0)
  const renewed = await create('renewed')
  expect(renewed).not.toBe(old)
  const readById = async (topicId: Uuid): Promise<string> => {
    const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }]
    const answer = await client.ask<FetchResponse>(ApiKey.Fetch, 13, {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 1_000,
      topics,
    })
    return errorName(answer.responses[0]!.partitions[0]!.errorCode)
  }
  expect([await readById(old), await readById(renewed)]).toEqual(['UNKNOWN_TOPIC_ID', 'TOPIC_AUTHORIZATION_FAILED'])
})

test('an API that the broker does not advertise closes the connection, including inter-node APIs', async () => {
  const request = { clientSoftwareName: 'test', clientSoftwareVersion: '1', includeExtensions: true }
  const { apiKeys } = await client.ask<ApiVersionsResponse>(ApiKey.ApiVersions, 3, request)
  // The telemetry APIs stay available to clients that connected while a subscription existed.
  const served = new Set([
    ...apiKeys.map(({ apiKey }) => apiKey),
    ApiKey.GetTelemetrySubscriptions,
    ApiKey.PushTelemetry,
  ])
  await Promise.all(
    Object.values(ApiKey)
      .filter((apiKey) => !served.has(apiKey))
      .map(async (apiKey) => {
        const stranger = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
        const head = Buffer.alloc(60)
        head.writeInt32BE(56)
        head.writeInt16BE(apiKey, 4)
        stranger.raw(head)
        expect(await stranger.closedByServer()).toEqual([])
      }),
  )
})

describe('without any permission', () => {
  beforeAll(() =>
    grant(
      [TOPIC, 'hid', PREFIXED, 'User:ann', ALL, ALLOW],
      [GROUP, '*', LITERAL, 'User:ann', ALL, ALLOW],
      [TRANSACTIONAL_ID, '*', LITERAL, 'User:ann', ALL, ALLOW],
      [CLUSTER, 'kafka-cluster', LITERAL, 'User:ann', ALL, ALLOW],
    ),
  )

  const partition = { partitionIndex: 0, partition: 0, index: 0 }
  /** Requests that identify a topic by name. */
  const requests: readonly (readonly [keyof typeof ApiKey, number, (name: string) => object])[] = [
    [
      'Produce',
      9,
      (name) => ({
        acks: -1,
        timeoutMs: 1_000,
        topicData: [{ name, partitionData: [{ index: 0, records: batchOf('x') }] }],
      }),
    ],
    [
      'Fetch',
      12,
      (topic) => ({
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes: 1_000,
        topics: [{ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }],
      }),
    ],
    ['ListOffsets', 7, (name) => ({ topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }] })],
    [
      'Metadata',
      12,
      (name) => ({ topics: [{ name, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }], allowAutoTopicCreation: true }),
    ],
    ['DescribeTopicPartitions', 0, (name) => ({ topics: [{ name }], responsePartitionLimit: 10 })],
    [
      'OffsetForLeaderEpoch',
      4,
      (topic) => ({ topics: [{ topic, partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch: 0 }] }] }),
    ],
    [
      'DeleteRecords',
      2,
      (name) => ({ topics: [{ name, partitions: [{ partitionIndex: 0, offset: 0 }] }], timeoutMs: 1_000 }),
    ],
    [
      'DescribeConfigs',
      4,
      (resourceName) => ({ resources: [{ resourceType: 2, resourceName, configurationKeys: null }] }),
    ],
    [
      'IncrementalAlterConfigs',
      1,
      (resourceName) => ({
        resources: [
          { resourceType: 2, resourceName, configs: [{ name: 'retention.ms', configOperation: 0, value: '1' }] },
        ],
      }),
    ],
    [
      'AlterConfigs',
      2,
      (resourceName) => ({
        resources: [{ resourceType: 2, resourceName, configs: [{ name: 'retention.ms', value: '1' }] }],
      }),
    ],
    [
      'CreateTopics',
      7,
      (name) => ({
        topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
        timeoutMs: 1_000,
      }),
    ],
    ['CreatePartitions', 3, (name) => ({ topics: [{ name, count: 5, assignments: null }], timeoutMs: 1_000 })],
    ['DeleteTopics', 6, (name) => ({ topics: [{ name, topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }], timeoutMs: 1_000 })],
    [
      'ElectLeaders',
      2,
      (topic) => ({ electionType: 0, topicPartitions: [{ topic, partitions: [0] }], timeoutMs: 1_000 }),
    ],
    [
      'AlterPartitionReassignments',
      0,
      (name) => ({ topics: [{ name, partitions: [{ partitionIndex: 0, replicas: [1] }] }], timeoutMs: 1_000 }),
    ],
    ['ListPartitionReassignments', 0, (name) => ({ topics: [{ name, partitionIndexes: [0] }], timeoutMs: 1_000 })],
    ['DescribeLogDirs', 4, (topic) => ({ topics: [{ topic, partitions: [0] }] })],
    ['DescribeProducers', 0, (name) => ({ topics: [{ name, partitionIndexes: [0] }] })],
    [
      'OffsetCommit',
      8,
      (name) => ({
        groupId: 'g',
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: [
          { name, partitions: [{ ...partition, committedOffset: 0, committedLeaderEpoch: -1, committedMetadata: '' }] },
        ],
      }),
    ],
    ['OffsetFetch', 8, (name) => ({ groups: [{ groupId: 'g', topics: [{ name, partitionIndexes: [0] }] }] })],
    [
      'TxnOffsetCommit',
      3,
      (name) => ({
        transactionalId: 't',
        groupId: 'g',
        producerId: 1,
        producerEpoch: 0,
        topics: [{ name, partitions: [{ partitionIndex: 0, committedOffset: 0 }] }],
      }),
    ],
    [
      'AddPartitionsToTxn',
      3,
      (name) => ({
        v3AndBelowTransactionalId: 't',
        v3AndBelowProducerId: 1,
        v3AndBelowProducerEpoch: 0,
        v3AndBelowTopics: [{ name, partitions: [0] }],
      }),
    ],
    [
      'WriteTxnMarkers',
      1,
      (name) => ({
        markers: [
          {
            producerId: 1,
            producerEpoch: 0,
            transactionResult: true,
            topics: [{ name, partitionIndexes: [0] }],
            coordinatorEpoch: 0,
          },
        ],
      }),
    ],
  ]

  const member = { generationId: 1, memberId: 'm' }
  /** Requests that identify a group or transaction by name. */
  const others: typeof requests = [
    ['FindCoordinator', 4, (key) => ({ keyType: 0, coordinatorKeys: [key] })],
    ['DescribeGroups', 5, (name) => ({ groups: [name] })],
    ['ConsumerGroupDescribe', 1, (name) => ({ groupIds: [name] })],
    ['ShareGroupDescribe', 1, (name) => ({ groupIds: [name] })],
    ['StreamsGroupDescribe', 0, (name) => ({ groupIds: [name] })],
    ['DescribeShareGroupOffsets', 0, (groupId) => ({ groups: [{ groupId, topics: null }] })],
    ['OffsetFetch', 8, (groupId) => ({ groups: [{ groupId, topics: null }] })],
    ['OffsetDelete', 0, (groupId) => ({ groupId, topics: [{ name: 'hidden', partitions: [{ partitionIndex: 0 }] }] })],
    ['DeleteGroups', 2, (name) => ({ groupsNames: [name] })],
    [
      'JoinGroup',
      9,
      (groupId) => ({
        groupId,
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 10_000,
        memberId: '',
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
      }),
    ],
    [
      'SyncGroup',
      5,
      (groupId) => ({ groupId, ...member, protocolType: 'consumer', protocolName: 'range', assignments: [] }),
    ],
    ['Heartbeat', 4, (groupId) => ({ groupId, ...member })],
    ['LeaveGroup', 5, (groupId) => ({ groupId, members: [{ memberId: 'm' }] })],
    ['DescribeTransactions', 0, (name) => ({ transactionalIds: [name] })],
    [
      'InitProducerId',
      4,
      (transactionalId) => ({ transactionalId, transactionTimeoutMs: 10_000, producerId: -1, producerEpoch: -1 }),
    ],
    ['EndTxn', 3, (transactionalId) => ({ transactionalId, producerId: 1, producerEpoch: 0, committed: true })],
    ['AddOffsetsToTxn', 3, (transactionalId) => ({ transactionalId, producerId: 1, producerEpoch: 0, groupId: 'g' })],
  ]

  /** Strips the correlation ID, which differs for each request. */
  const answerTo = async (apiKey: number, version: number, request: object): Promise<Buffer> => {
    client.send(apiKey, version, request)
    return (await client.frame()).subarray(4)
  }

  const errorCodesOf = (api: keyof typeof ApiKey, version: number, answer: Buffer): readonly number[] =>
    errorCodesIn(
      decodeResponse(apis.get(ApiKey[api])!.responseCodec, version, Buffer.concat([Buffer.alloc(4), answer]))
        .response as object,
    )

  test.each([...requests, ...others])(
    '%s responds identically for existing and missing resources',
    async (api, version, requestOf) => {
      const [there, missing] = [
        await answerTo(ApiKey[api], version, requestOf('hidden')),
        await answerTo(ApiKey[api], version, requestOf('hidbit')),
      ]
      expect(there.toString('latin1')).toBe(missing.toString('latin1').replaceAll('hidbit', 'hidden'))
      if (!['ListPartitionReassignments', 'DescribeLogDirs'].includes(api))
        expect(errorCodesOf(api, version, there).map(errorName).join()).toMatch(/_AUTHORIZATION_FAILED$/)
    },
  )

  const state = { groupId: 'g', topics: [{ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions: [{ partition: 0 }] }] }

  test.each<keyof typeof ApiKey>([
    'InitializeShareGroupState',
    'ReadShareGroupState',
    'WriteShareGroupState',
    'DeleteShareGroupState',
    'ReadShareGroupStateSummary',
  ])('%s requires ClusterAction permission', async (api) => {
    expect(errorCodesIn(await client.ask(ApiKey[api], 0, state))).toEqual([ErrorCode.CLUSTER_AUTHORIZATION_FAILED])
  })

  test.each<[keyof typeof ApiKey, number, () => object]>([
    ['Metadata', 12, () => ({ topics: [{ name: null, topicId: hiddenId }], allowAutoTopicCreation: false })],
    [
      'Fetch',
      17,
      () => ({
        maxWaitMs: 0,
        minBytes: 0,
        maxBytes: 1_000,
        topics: [{ topicId: hiddenId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }],
      }),
    ],
    ['DeleteTopics', 6, () => ({ topics: [{ name: null, topicId: hiddenId }], timeoutMs: 1_000 })],
    ['OffsetFetch', 10, () => ({ groups: [{ groupId: 'g', topics: [{ topicId: hiddenId, partitionIndexes: [0] }] }] })],
  ])("%s by topic ID reveals neither the topic's name nor its records", async (api, version, requestOf) => {
    const answer = await answerTo(ApiKey[api], version, requestOf())
    expect(answer.toString('latin1')).not.toMatch(/hidden|secret/)
    expect(errorCodesOf(api, version, answer)).toHaveLength(1)
  })
})
