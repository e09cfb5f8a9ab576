/** The schemas topic beside other registries and in a growing cluster, on a listener with SASL and ACLs. */
import { KafkaClient, Producer } from '@kavka/client'
import { eventually } from '../../testing/console-client.ts'
import { avro, RegistryClient } from '../../testing/registry-client.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const nodes = new TestNodes(
  {
    'kavka.schema.registry.enable': 'true',
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'kavka.cluster.secret': 'the nodes know it, and nobody else',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config':
      'PlainLoginModule required user_admin="admin-password" user_paul="paul-password";',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
    'offsets.topic.replication.factor': '1',
  },
  (nodeId) => (nodeId === 1 ? 'broker,controller' : 'broker'),
)
const admin = new RegistryClient(nodes, 1, 'admin:admin-password')
const paul = new RegistryClient(nodes, 1, 'paul:paul-password')
const TOPIC = 2
let kafka: KafkaClient

function properties(): Record<string, string> {
  return {
    'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': 'PlainLoginModule required username="admin" password="admin-password";',
  }
}

async function writeAsOtherRegistry(subject: string, id: number): Promise<void> {
  const producer = new Producer(properties())
  const key = Buffer.from(JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 }))
  const value = Buffer.from(JSON.stringify({ subject, version: 1, id, ...avro(subject), deleted: false }))
  await producer.send({ topic: '_schemas', key, value }).finally(() => producer.close())
}

async function configure(name: string, value: string): Promise<void> {
  const configs = [{ name, value, configOperation: 0 }]
  await kafka.toController('IncrementalAlterConfigs', {
    resources: [{ resourceType: TOPIC, resourceName: '_schemas', configs }],
  })
}

beforeAll(async () => {
  await nodes.startAll(3)
  await Promise.all([nodes.stop(2), nodes.stop(3)])
  kafka = new KafkaClient(properties())
}, 60_000)
afterAll(async () => {
  kafka.close()
  await nodes.clear()
}, 30_000)

test("another registry's topic is only read until that registry is gone", async () => {
  const group = { type: 'group', key: 'schema-registry' } as const
  const join = {
    groupId: group.key,
    sessionTimeoutMs: 60_000,
    rebalanceTimeoutMs: 60_000,
    protocolType: 'sr',
    protocols: [{ name: 'v0', metadata: Buffer.from('{}') }],
  }
  const { memberId } = await kafka.toCoordinator(group, 'JoinGroup', { ...join, memberId: '' }, { errorOf: () => 0 })
  await kafka.toCoordinator(group, 'JoinGroup', { ...join, memberId })
  await expect(admin.register('ours', avro('Ours'))).rejects.toThrow(/^42205: .*group schema-registry has members/)
  expect((await kafka.refresh('all')).topics.map(({ name }) => name)).not.toContain('_schemas')

  await kafka.toController('CreateTopics', {
    topics: [{ name: '_schemas', numPartitions: 1, replicationFactor: 1 }],
    timeoutMs: 10_000,
  })
  await writeAsOtherRegistry('theirs', 41)
  expect(await admin.register('theirs', avro('theirs'))).toBe(41)
  await expect(admin.send('PUT /config', { compatibility: 'NONE' })).rejects.toThrow(/^42205: /)

  await kafka.toCoordinator(group, 'LeaveGroup', { groupId: group.key, members: [{ memberId }] })
  await expect(admin.register('ours', avro('Ours'))).rejects.toThrow('kavka group delete schema-registry')
  await kafka.toCoordinator(group, 'DeleteGroups', { groupsNames: [group.key] })
  await expect(admin.register('ours', avro('Ours'))).rejects.toThrow('cleanup.policy=compact')
  await configure('cleanup.policy', 'compact')
  expect(await admin.register('ours', avro('Ours'))).toBe(42)
}, 30_000)

test('ACLs on a subject or on its topic decide what a user may do', async () => {
  const allow = { resourceType: TOPIC, principal: 'User:paul', host: '*', resourcePatternType: 3, permissionType: 3 }
  const [WRITE, DESCRIBE, PREFIXED, DENY] = [4, 8, 4, 2]
  await kafka.toController('CreateAcls', {
    creations: [
      { ...allow, resourceName: 'orders', operation: WRITE },
      { ...allow, resourceName: '/subjects/orders-key', operation: WRITE, permissionType: DENY },
      { ...allow, resourceName: '/subjects/our', operation: DESCRIBE, resourcePatternType: PREFIXED },
    ],
  })
  await paul.register('orders-value', avro('Order'))
  expect(await paul.send('GET /subjects')).toEqual(['orders-value', 'ours'])
  expect(await paul.send('GET /schemas')).toHaveLength(2)
  expect(await paul.send('GET /schemas/ids/42')).toMatchObject({ subject: 'ours' })
  const references = [{ name: 'theirs', subject: 'theirs', version: 1 }]
  const denied: [string, object?][] = [
    ['GET /schemas/ids/41'],
    ['GET /subjects/theirs/versions/1'],
    ['GET /config/theirs'],
    ['POST /compatibility/subjects/theirs/versions', avro('theirs')],
    ['POST /subjects/ours/versions', avro('Ours')],
    ['POST /subjects/orders-key/versions', avro('Key')],
    ['POST /subjects/orders-value/versions', { schema: '["null","theirs"]', references }],
    ['DELETE /subjects/orders-value'],
    ['PUT /config/orders-value', { compatibility: 'NONE' }],
    ['PUT /mode', { mode: 'READONLY' }],
  ]
  for (const [request, body] of denied) await expect(paul.send(request, body)).rejects.toThrow(/^40301: /)
  await expect(new RegistryClient(nodes).send('GET /subjects')).rejects.toThrow(/^401: /)
}, 30_000)

test('the topic gains replicas when the cluster grows, and every node accepts writes', async () => {
  await Promise.all([nodes.start(2), nodes.start(3)])
  const [second, third] = [2, 3].map((nodeId) => new RegistryClient(nodes, nodeId, 'admin:admin-password'))
  const id = await second!.register('grown', avro('Grown'))
  expect(await third!.send('GET /subjects/grown/versions/latest')).toMatchObject({ id })
  await eventually(async () => {
    expect((await kafka.refresh(['_schemas'])).topics[0]!.partitions[0]!.isrNodes).toHaveLength(3)
    const resources = [{ resourceType: TOPIC, resourceName: '_schemas', configurationKeys: ['min.insync.replicas'] }]
    expect((await kafka.toAnyBroker('DescribeConfigs', { resources })).results[0]!.configs[0]!.value).toBe('2')
  })
}, 30_000)

test('a second writer without a group stops our writes', async () => {
  await writeAsOtherRegistry('mirrored', 100)
  await expect(admin.register('late', avro('Late'))).rejects.toThrow(/^42205: .*wrote a record in the last 60 s/)
}, 30_000)
