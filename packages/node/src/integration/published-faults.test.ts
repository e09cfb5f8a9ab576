/**
 * Tests a running node against vulnerabilities (CVEs) of Apache Kafka. .github/SECURITY.md lists all of
 * them, and this package's README names their tests.
 */
import { createServer } from 'node:net'
import type { AddressInfo } from 'node:net'
import { ApiKey, buildBatch, ErrorCode } from '@kavka/protocol'
import type {
  ApiVersionsResponse,
  DescribeConfigsResponse,
  FetchResponse,
  IncrementalAlterConfigsResponse,
  ListOffsetsResponse,
  ProduceResponse,
} from '@kavka/protocol'
import { KafkaTestClient } from '@kavka/network/testing'
import { batchOf } from '@kavka/coordinator/testing'
import { TestNodes } from '../testing/test-nodes.ts'

const BROKER = 4
const cluster = new TestNodes({
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
})
let client: KafkaTestClient

beforeAll(async () => {
  await cluster.startAll(1)
  client = await KafkaTestClient.connect(cluster.nodes.get(1)!.port)
  const topics = ['orders', 'payments'].map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }))
  await client.ask(ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
}, 30_000)

afterAll(async () => {
  await client?.close()
  await cluster.clear()
}, 20_000)

async function alter(name: string, value: string): Promise<number> {
  const resources = [{ resourceType: BROKER, resourceName: '1', configs: [{ name, configOperation: 0, value }] }]
  return (
    await client.ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, {
      resources,
      validateOnly: false,
    })
  ).responses[0]!.errorCode
}

async function endOf(name: string): Promise<number> {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }]
  return (await client.ask<ListOffsetsResponse>(ApiKey.ListOffsets, 5, { replicaId: -1, topics })).topics[0]!
    .partitions[0]!.offset
}

test.each([
  [12, { replicaId: 1 }],
  [15, { replicaState: { replicaId: 1, replicaEpoch: -1 } }],
])('CVE-2018-1288: a client that fetches as a broker (version %i) gets nothing', async (version, as) => {
  const named = version < 13 ? { topic: 'orders' } : {}
  const topics = [{ ...named, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }]
  const { responses } = await client.ask<FetchResponse>(ApiKey.Fetch, version, {
    ...as,
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1_000,
    topics,
  })
  expect(responses[0]!.partitions[0]!).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, highWatermark: -1 })
})

test('CVE-2018-17196: a transactional batch after a plain one still requires a transactional ID', async () => {
  const hidden = buildBatch([{ timestamp: 0, key: null, value: Buffer.from('x') }], {
    transactional: true,
    producerId: 7,
    producerEpoch: 0,
    baseSequence: 0,
  })
  const before = await endOf('payments')
  const topicData = [
    { name: 'orders', partitionData: [{ index: 0, records: batchOf('plain') }] },
    { name: 'payments', partitionData: [{ index: 0, records: hidden }] },
  ]
  const { responses } = await client.ask<ProduceResponse>(ApiKey.Produce, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 5_000,
    topicData,
  })
  expect(responses.map(({ partitionResponses }) => partitionResponses[0]!.errorCode)).toEqual([
    0,
    ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ])
  const both = [{ name: 'payments', partitionData: [{ index: 0, records: Buffer.concat([batchOf('plain'), hidden]) }] }]
  const { responses: refused } = await client.ask<ProduceResponse>(ApiKey.Produce, 9, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 5_000,
    topicData: both,
  })
  expect(refused[0]!.partitionResponses[0]!.errorCode).not.toBe(0)
  expect(await endOf('payments')).toBe(before)
})

const [READ, DENY, ALLOW, LITERAL] = [3, 2, 3, 3]

test('CVE-2024-27309: removing one DENY ACL keeps the others in effect, also on open connections', async () => {
  const reading = { resourceType: 2, resourceName: 'orders', resourcePatternType: LITERAL, operation: READ }
  const entries = [
    { ...reading, principal: 'User:ANONYMOUS', host: '127.0.0.1', permissionType: DENY },
    { ...reading, principal: 'User:*', host: '*', permissionType: DENY },
    { ...reading, principal: 'User:ANONYMOUS', host: '*', permissionType: ALLOW },
  ]
  const read = async (): Promise<number> => {
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }]
    const { responses } = await client.ask<FetchResponse>(ApiKey.Fetch, 12, {
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 1_000,
      topics,
    })
    return responses[0]!.partitions[0]!.errorCode
  }
  const remove = (entry: (typeof entries)[number]): Promise<unknown> =>
    client.ask(ApiKey.DeleteAcls, 3, {
      filters: [
        {
          resourceTypeFilter: entry.resourceType,
          resourceNameFilter: entry.resourceName,
          patternTypeFilter: entry.resourcePatternType,
          principalFilter: entry.principal,
          hostFilter: entry.host,
          operation: entry.operation,
          permissionType: entry.permissionType,
        },
      ],
    })
  expect(await read()).toBe(0)
  await client.ask(ApiKey.CreateAcls, 3, { creations: entries })
  expect(await read()).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  await remove(entries[0]!)
  expect(await read()).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  await remove(entries[1]!)
  expect(await read()).toBe(0)
  await remove(entries[2]!)
})

test('inter-node APIs are not served to clients', async () => {
  const { apiKeys } = await client.ask<ApiVersionsResponse>(ApiKey.ApiVersions, 3, {
    clientSoftwareName: 'x',
    clientSoftwareVersion: '1',
  })
  const ofNodes = [
    'Vote',
    'BeginQuorumEpoch',
    'EndQuorumEpoch',
    'AlterPartition',
    'FetchSnapshot',
    'BrokerRegistration',
    'BrokerHeartbeat',
    'AllocateProducerIds',
  ]
  const served = new Set(apiKeys.map(({ apiKey }) => apiKey))
  expect(ofNodes.filter((name) => served.has((ApiKey as Readonly<Record<string, number>>)[name]!))).toEqual([])
})

test('CVE-2023-25194, CVE-2025-27817 to 27819: no dynamic setting makes a node load a class or connect to an address', async () => {
  let dialed = 0
  const bait = createServer((socket) => {
    dialed++
    socket.destroy()
  })
  await new Promise<void>((resolve) => bait.listen(0, '127.0.0.1', resolve))
  try {
    const address = `127.0.0.1:${(bait.address() as AddressInfo).port}`
    const module = `com.sun.security.auth.module.JndiLoginModule required user.provider.url="ldap://${address}/x" group.provider.url="ldap://${address}/x";`
    await alter('listener.name.plaintext.plain.sasl.jaas.config', module)
    await alter('listener.name.plaintext.oauthbearer.sasl.jaas.config', module)
    expect(await alter('sasl.oauthbearer.jwks.endpoint.url', `http://${address}/keys`)).not.toBe(0)
    expect(
      await alter('listener.name.plaintext.sasl.oauthbearer.jwks.endpoint.url', `http://${address}/keys`),
    ).not.toBe(0)
    await new Promise((resolve) => setTimeout(resolve, 100))
    expect(dialed).toBe(0)
    expect(await endOf('orders')).toBeGreaterThanOrEqual(0)
  } finally {
    bait.close()
  }
})

test('CVE-2024-31141: dynamic values are literal and do not expand files or environment variables', async () => {
  // eslint-disable-next-line no-template-curly-in-string
  const value = '${file:/etc/hostname:x}${env:PATH}'
  expect(await alter('ssl.cipher.suites', value)).toBe(0)
  const resources = [{ resourceType: BROKER, resourceName: '1', configurationKeys: ['ssl.cipher.suites'] }]
  const { results } = await client.ask<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, {
    resources,
    includeSynonyms: false,
    includeDocumentation: false,
  })
  expect(results[0]!.configs).toMatchObject([{ name: 'ssl.cipher.suites', value }])
})
