/** Every way in which records move or return, against a principal with every permission on the topic except Read. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { KafkaClient } from '@kavka/client'
import type * as Api from '@kavka/console'
import {
  alterLink,
  createRestorePoint,
  describeLinks,
  listBackups,
  startRestore,
  waitForRestore,
} from '@kavka/operations'
import { uuidFromBytes } from '@kavka/protocol'
import { ConsoleClient, eventually } from '../../testing/console-client.ts'
import { cleanUp, cleanups, start } from '../../testing/linked-nodes.ts'
import { TestNodes } from '../../testing/test-nodes.ts'

const SECRET = 'card-4711'
const DLQ_NAME = 'errors.deadletterqueue.topic.name'
const DLQ_COPY = 'errors.deadletterqueue.copy.record.enable'
const CLUSTER_DENIAL = { errorName: 'CLUSTER_AUTHORIZATION_FAILED' }

const bucket = mkdtempSync(join(tmpdir(), 'kavka-bucket-'))
const nodes = new TestNodes({
  'kavka.console.enable': 'true',
  'kavka.rest.proxy.enable': 'true',
  'kavka.bucket.url': bucket,
  'kavka.backup.enable': 'true',
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'kavka.cluster.secret': 'the nodes know it, and nobody else',
  'sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'PlainLoginModule required user_admin="admin-password" user_eve="eve-password";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
  'share.coordinator.state.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
})
const admin = new ConsoleClient(nodes, 'admin:admin-password')
const eve = new ConsoleClient(nodes, 'eve:eve-password')

function propertiesOf(user: string): Record<string, string> {
  return {
    'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `PlainLoginModule required username="${user}" password="${user}-password";`,
  }
}

function clientOf(user: string): KafkaClient {
  const client = new KafkaClient(propertiesOf(user))
  cleanups.push(() => client.close())
  return client
}

async function restProxy(user: string, path: string, body?: object): Promise<Response> {
  return fetch(`http://127.0.0.1:${nodes.nodes.get(1)!.node.httpPort}${path}`, {
    headers: { authorization: `Basic ${btoa(`${user}:${user}-password`)}`, 'content-type': 'application/json' },
    ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
  })
}

async function allowEve(
  resourceType: Api.Acl['resourceType'],
  resourceName: string,
  ...operations: Api.Acl['operation'][]
): Promise<void> {
  const acl = {
    principal: 'User:eve',
    host: '*',
    resourceType,
    resourceName,
    patternType: 'LITERAL',
    permission: 'ALLOW',
  }
  for (const operation of operations) await admin.send('POST', '/acls', { ...acl, operation })
}

async function createForbiddenTopic(name: string): Promise<void> {
  await admin.send('POST', '/topics', { name })
  await admin.send('POST', `/topics/${name}/records`, {
    key: SECRET,
    value: SECRET,
    headers: [{ key: 'h', value: SECRET }],
  })
  await allowEve('TOPIC', name, 'CREATE', 'DELETE', 'WRITE', 'ALTER', 'ALTER_CONFIGS')
}

/** Returns the topic's records as JSON text, as soon as there are `count`. */
async function recordsOf(user: ConsoleClient, topic: string, count = 1): Promise<string> {
  let records: unknown[] = []
  await eventually(async () => {
    ;({ records } = await user.get<{ records: unknown[] }>(`/topics/${topic}/records`))
    expect(records).toHaveLength(count)
  })
  return JSON.stringify(records)
}

async function rejectOneJob(): Promise<void> {
  await eventually(async () => {
    const taken = await restProxy('admin', '/share-groups/workers/jobs', { topics: ['jobs'], timeout: 1_000 })
    const { jobs } = (await taken.json()) as { jobs: { receipt: string }[] }
    expect(jobs).toHaveLength(1)
    const rejected = await restProxy('admin', '/share-groups/workers/acknowledgements', { reject: [jobs[0]!.receipt] })
    expect(rejected.status).toBe(200)
  })
}

beforeAll(async () => {
  await nodes.startAll(1)
  await createForbiddenTopic('payments')
  await allowEve('TOPIC', 'mine', 'ALL')
  await allowEve('GROUP', '*', 'ALL')
  await allowEve('TRANSACTIONAL_ID', '*', 'ALL')
  await allowEve('CLUSTER', 'kafka-cluster', 'CREATE', 'DELETE', 'DESCRIBE', 'ALTER_CONFIGS')
}, 60_000)
afterEach(cleanUp, 30_000)
afterAll(async () => {
  await nodes.clear()
  rmSync(bucket, { recursive: true, force: true })
}, 30_000)

test.each(['records', 'records/search?filter=card', 'records/export', 'records/tail', 'partitions/0/records/0'])(
  'the console denies %s',
  async (path) => {
    const response = await eve.fetch('GET', `/topics/payments/${path}`)
    expect([response.status, await response.text()]).toEqual([
      403,
      expect.stringContaining('TOPIC_AUTHORIZATION_FAILED'),
    ])
  },
)

test('the REST Proxy denies reads, streams and jobs', async () => {
  const responses = [
    await restProxy('eve', '/topics/payments/partitions/0/records?offset=0'),
    await restProxy('eve', '/topics/payments/events'),
    await restProxy('eve', '/share-groups/thieves/jobs', { topics: ['payments'] }),
  ]
  expect(responses.map(({ status }) => status)).toEqual([403, 403, 403])
})

test('the next owner of a name cannot restore the deleted topic, but an administrator can', async () => {
  await createForbiddenTopic('reports')
  await eve.send('DELETE', '/topics/reports')
  await allowEve('TOPIC', 'reports', 'READ')
  // The ACLs at the deletion must survive in the metadata log.
  await nodes.restartWith(1, {})
  const { topics } = await eve.get<Api.Trash>('/trash')
  const path = `/trash/${topics[0]!.topicId}/restore`
  for (const name of ['reports', 'mine']) {
    const response = await eve.fetch('POST', path, { name })
    expect([response.status, await response.text()]).toEqual([403, expect.stringContaining('when it was deleted')])
  }
  await admin.send('POST', path, {})
  expect(await recordsOf(eve, 'reports')).toContain(SECRET)
}, 60_000)

test("a group's operator gets references that it cannot redrive, until a reader configures the copies", async () => {
  await createForbiddenTopic('jobs')
  await allowEve('TOPIC', 'dlq.eve', 'ALL')
  await allowEve('TOPIC', 'redriven', 'ALL')
  await eve.send('POST', '/topics', { name: 'redriven' })
  await eve.send('POST', '/topics', { name: 'dlq.eve', configs: { 'errors.deadletterqueue.group.enable': 'true' } })
  const configs = { 'share.auto.offset.reset': 'earliest', [DLQ_NAME]: 'dlq.eve', [DLQ_COPY]: 'true' }
  await eve.send('PATCH', '/groups/workers/configs', { configs })
  await rejectOneJob()
  const references = await recordsOf(eve, 'dlq.eve')
  expect(references).toMatch(/copy\.omitted.*TOPIC_AUTHORIZATION_FAILED/)
  expect(references).not.toContain(SECRET)

  expect(await eve.call('POST', '/topics/dlq.eve/redrive', { to: 'redriven' })).toMatchObject({ status: 403 })
  await recordsOf(eve, 'redriven', 0)

  await admin.send('PATCH', '/groups/workers/configs', { configs: { [DLQ_COPY]: 'true' } })
  expect(await admin.send('POST', '/topics/dlq.eve/redrive', {})).toMatchObject({ sent: 1 })
  await rejectOneJob()
  expect(await recordsOf(eve, 'dlq.eve', 2)).toContain(SECRET)
}, 60_000)

test('a redrive needs Read on the DLQ topic', async () => {
  const response = await eve.call('POST', '/topics/payments/redrive', { to: 'payments' })
  expect(response).toMatchObject({ status: 403 })
}, 30_000)

test('a backup is written, listed in a bucket and restored only with Alter on the cluster', async () => {
  const [asAdmin, asEve] = [clientOf('admin'), clientOf('eve')]
  await createRestorePoint(asAdmin)
  const request = { restoreId: uuidFromBytes(randomBytes(16)), topics: [{ name: 'payments', newName: 'mine' }] }
  await expect(createRestorePoint(asEve)).rejects.toMatchObject(CLUSTER_DENIAL)
  await expect(listBackups(asEve, bucket)).rejects.toMatchObject(CLUSTER_DENIAL)
  await expect(startRestore(asEve, request)).rejects.toMatchObject(CLUSTER_DENIAL)
  await expect(startRestore(asEve, { ...request, topics: [], from: bucket })).rejects.toMatchObject(CLUSTER_DENIAL)
  await waitForRestore(asAdmin, await startRestore(asAdmin, request))
  expect(await recordsOf(eve, 'mine')).toContain(SECRET)
}, 60_000)

test('AlterConfigs on the cluster cannot redirect the backup to another bucket', async () => {
  const configs = [{ name: 'kavka.bucket.url', value: join(bucket, 'eve'), configOperation: 0 }]
  const resources = [{ resourceType: 4, resourceName: '', configs }]
  const { responses } = await clientOf('eve').toAnyBroker('IncrementalAlterConfigs', { resources })
  expect(responses[0]!.errorMessage).toMatch(/Cannot update.*kavka\.bucket\.url/)
})

test('a link needs Alter on its own cluster, and Read in the source', async () => {
  const properties = Object.entries(propertiesOf('eve')).map(([name, value]) => ({ name, value: Buffer.from(value) }))
  const link = { name: 'out', properties, topicPattern: 'payments', groupPattern: '', copiesAcls: 0, copiesQuotas: 0 }
  await expect(alterLink(clientOf('eve'), 'create', link)).rejects.toMatchObject(CLUSTER_DENIAL)

  const { client, nodes: target } = await start({
    'kavka.console.enable': 'true',
    'kavka.console.allow.anonymous': 'true',
  })
  await alterLink(client, 'create', link)
  await eventually(async () =>
    expect(JSON.stringify(await describeLinks(client))).toMatch(/lacks Read|TOPIC_AUTHORIZATION_FAILED/),
  )
  await recordsOf(new ConsoleClient(target), 'payments', 0)
}, 60_000)
