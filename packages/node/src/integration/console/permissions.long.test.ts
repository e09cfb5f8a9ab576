/** A user with few ACLs can see and change only what those ACLs allow. */
import { commitOffsets, KafkaClient } from '@kavka/client'
import { brokerReport } from '@kavka/operations'
import type * as Api from '@kavka/console'
import { ConsoleClient, eventually } from '../../testing/console-client.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const nodes = new TestNodes({
  'kavka.console.enable': 'true',
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'kavka.cluster.secret': 'the nodes know it, and nobody else',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'PlainLoginModule required user_admin="admin-password" user_paul="paul-password";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
})
const admin = new ConsoleClient(nodes, 'admin:admin-password')
const paul = new ConsoleClient(nodes, 'paul:paul-password')

function clientOf(user: string): KafkaClient {
  return new KafkaClient({
    'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `PlainLoginModule required username="${user}" password="${user}-password";`,
  })
}

function acl(resourceType: Api.Acl['resourceType'], resourceName: string, operation: Api.Acl['operation']): Api.Acl {
  return {
    principal: 'User:paul',
    host: '*',
    resourceType,
    resourceName,
    patternType: 'LITERAL',
    operation,
    permission: 'ALLOW',
  }
}

beforeAll(async () => {
  await nodes.startAll(2)
  for (const name of ['open', 'secret']) {
    await admin.send('POST', '/topics', { name })
    await admin.send('POST', `/topics/${name}/records`, { value: name })
  }
  const kafka = clientOf('admin')
  for (const group of ['shared', 'secret-group'])
    await commitOffsets(
      kafka,
      group,
      ['open', 'secret'].map((topic) => ({ topic, partition: 0, offset: 0 })),
    )
  kafka.close()
  await admin.send('POST', '/acls', acl('TOPIC', 'open', 'DESCRIBE'))
  await admin.send('POST', '/acls', acl('GROUP', 'shared', 'DESCRIBE'))
}, 60_000)
afterAll(() => nodes.clear(), 30_000)

test('lists and totals leave out what the user may not describe', async () => {
  await eventually(async () => expect(await paul.get('/groups')).toMatchObject({ groups: [{ id: 'shared', lag: 1 }] }))
  expect(await admin.get('/groups/shared')).toMatchObject({ lag: 2 })
  expect(await paul.get('/topics')).toMatchObject({ topics: [{ name: 'open', records: 1, sizeBytes: null }] })
  expect(await paul.get('/topics/open')).toMatchObject({ authorizedOperations: ['DESCRIBE'] })
  expect(await paul.get('/overview')).toMatchObject({ topics: 1, partitions: 1, status: 'healthy' })
  for (const path of ['/groups/shared', '/topics/open', '/topics/open/groups', '/brokers', '/transactions'])
    expect(JSON.stringify(await paul.get(path))).not.toContain('secret')
})

test('the timeline counts only the traffic of visible topics', async () => {
  const { nowMs } = await admin.get<Api.Timeline>('/timeline')
  const bytesFor = async (user: ConsoleClient) =>
    Math.max(
      0,
      ...(await user.get<Api.Timeline>(`/timeline?since=${nowMs}`)).samples.map(({ bytesInPerSec }) => bytesInPerSec),
    )
  await eventually(async () => {
    await admin.send('POST', '/topics/secret/records', { value: 'x'.repeat(50_000) })
    expect(await bytesFor(admin)).toBeGreaterThan(10_000)
  })
  expect(await bytesFor(paul)).toBeLessThan(1_000)
}, 15_000)

test('top shows clients only with Describe on the cluster, and only visible topics', async () => {
  await eventually(async () => {
    for (const name of ['open', 'secret']) await admin.send('POST', `/topics/${name}/records`, { value: name })
    const [all, visible] = await Promise.all([admin.get<Api.Top>('/top'), paul.get<Api.Top>('/top')])
    expect(all.topics.map(({ topic }) => topic)).toEqual(expect.arrayContaining(['open', 'secret']))
    expect(all.users).toContainEqual(expect.objectContaining({ user: 'admin' }))
    expect(visible).toMatchObject({ clients: null, users: null, topics: [{ topic: 'open' }], missingBrokers: [] })
    expect(JSON.stringify(visible)).not.toContain('secret')
  })
}, 15_000)

test.each([
  ...[
    '/topics/secret',
    '/topics/open/records',
    '/topics/open/records/export',
    '/topics/open/records/tail',
    '/topics/open/configs',
    '/topics/open/producers',
    '/groups/secret-group',
    '/clients',
    '/quorum',
    '/users',
    '/acls',
    '/quotas',
    '/reassignments',
    '/placement',
    '/transactions/hanging',
  ].map((path) => ['GET', path, undefined] as const),
  ['POST', '/topics', { name: 'new' }],
  ['POST', '/topics/open/records', { value: 'a' }],
  ['POST', '/groups/shared/reset-offsets', { to: 'end' }],
  ['POST', '/placement/plan', { intent: { type: 'rebalance' } }],
  ['POST', '/placement/start', { intent: { type: 'rebalance' } }],
  ['POST', '/placement/cancel', undefined],
  ['PUT', '/placement/throttle', { throttleBytesPerSecond: 1 }],
  ['PUT', '/placement/continuous', { enabled: true }],
  ['PUT', '/brokers/2/maintenance', { enabled: true, force: true }],
  ['POST', '/brokers/2/recommission', undefined],
  ['POST', '/transactions/terminate', { transactionalId: 'checkout' }],
  ['POST', '/transactions/hanging/abort', { topic: 'open', partition: 0, startOffset: 0 }],
  ['DELETE', '/topics/open', undefined],
] as const)('%s %s is denied', async (method, path, body) => {
  expect(await paul.call(method, path, body)).toMatchObject({ status: 403 })
})

test('a denied produce names the missing ACL', async () => {
  const response = await paul.fetch('POST', '/topics/open/records', { value: 'a' })
  expect(await response.text()).toMatch(/TOPIC_AUTHORIZATION_FAILED.*Write on topic open/)
})

test('the reports between brokers require ClusterAction', async () => {
  const kafka = clientOf('paul')
  await expect(brokerReport(kafka, 1, 'traffic', null)).rejects.toMatchObject({
    errorName: 'CLUSTER_AUTHORIZATION_FAILED',
  })
  await expect(brokerReport(kafka, 1, 'positions', [])).rejects.toMatchObject({
    errorName: 'CLUSTER_AUTHORIZATION_FAILED',
  })
  kafka.close()
})

test('users and ACLs are created, listed and deleted', async () => {
  await admin.send('PUT', '/users/erin', { mechanism: 'SCRAM-SHA-256', password: 'erin-password' })
  expect(await new ConsoleClient(nodes, 'erin:erin-password').get('/topics')).toEqual({
    topics: [],
    unresponsiveBrokers: [],
  })
  expect(await admin.get('/users')).toMatchObject({ users: [{ name: 'erin' }] })
  await admin.send('DELETE', '/users/erin')
  expect(await admin.get('/users')).toEqual({ users: [] })
  await admin.send('POST', '/acls/delete', acl('GROUP', 'shared', 'DESCRIBE'))
  expect(await admin.get('/acls')).toEqual({ enabled: true, acls: [acl('TOPIC', 'open', 'DESCRIBE')] })
})

test('the trash shows what the user may describe, and restoring and purging need Delete', async () => {
  for (const name of ['open', 'secret']) await admin.send('DELETE', `/topics/${name}`)
  const { topics } = await paul.get<Api.Trash>('/trash')
  expect(topics).toMatchObject([{ name: 'open', mayDelete: false }])
  expect(await paul.call('POST', `/trash/${topics[0]!.topicId}/restore`, {})).toMatchObject({ status: 403 })
  expect(await paul.call('DELETE', `/trash/${topics[0]!.topicId}`)).toMatchObject({ status: 403 })
})
