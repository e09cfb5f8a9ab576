/** What a link copies besides records, between two real nodes. The simulation covers the records. */
import { randomBytes } from 'node:crypto'
import { afterEach, expect, jest, test } from '@jest/globals'
import {
  alterLink,
  alterQuotas,
  alterShareGroupOffsets,
  alterConfigs,
  commitOffsets,
  Consumer,
  deleteGroup,
  deleteGroupOffsets,
  deleteTopics,
  describeConfigs,
  fetchCommitted,
  createAcls,
  createTopics,
  deleteAcls,
  describeLinkOrigins,
  describeLinks,
  describeQuotas,
  describeShareGroupOffsets,
  KafkaClient,
  listAcls,
  Producer,
  setUserPassword,
} from '@kavka/client'
import type { Acl } from '@kavka/client'
import { redrive } from '@kavka/coordinator'
import { ConfigResourceType, uuidFromBytes } from '@kavka/protocol'
import { ANONYMOUS_REGISTRY, avro, RegistryClient } from '../testing/registry-client.ts'
import { TestNodes } from '../testing/test-nodes.ts'

jest.setTimeout(60_000)

const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}
const SHARE_STATE = {
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
}
const name = 'old'
const cleanups: (() => unknown)[] = []

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup()
})

async function start(settings: Record<string, string> = {}) {
  const nodes = new TestNodes(settings)
  nodes.clusterId = uuidFromBytes(randomBytes(16))
  cleanups.push(() => nodes.clear())
  await nodes.startAll(1)
  const address = { 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}` }
  const client = new KafkaClient(address)
  cleanups.push(() => client.close())
  const properties = (extra: Record<string, string> = {}) =>
    Object.entries({ ...address, ...extra }).map(([key, value]) => ({ name: key, value: Buffer.from(value) }))
  return { nodes, client, address, properties }
}

/** A dry run of a promotion waits until everything is copied. */
async function synchronize(client: KafkaClient): Promise<void> {
  expect((await alterLink(client, 'promote', { name, quietMs: 0, validateOnly: true })).obstacles).toEqual([])
}

function acl(user: string, resourceName = 'orders'): Acl {
  return {
    principal: `User:${user}`,
    host: '*',
    resourceType: 'TOPIC',
    resourceName,
    patternType: 'LITERAL',
    operation: 'WRITE',
    permission: 'ALLOW',
  }
}

test('ACLs and quotas follow the source, except for local ones and those of a promoted topic', async () => {
  const [source, { client }] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER)])
  const ann = [{ type: 'user', name: 'ann' }]
  await createTopics(source.client, [{ name: 'payments', partitions: 1, replicationFactor: 1 }])
  await createAcls(source.client, [acl('ann'), acl('bob'), acl('cy', 'payments')])
  await alterQuotas(source.client, ann, [
    ['producer_byte_rate', 100],
    ['consumer_byte_rate', 200],
  ])
  await setUserPassword(
    source.client,
    { user: 'ann', credentials: [] },
    { password: 'a long password', mechanisms: ['SCRAM-SHA-512'] },
  )
  await createTopics(client, [{ name: 'orders', partitions: 1, replicationFactor: 1 }])
  await createAcls(client, [acl('bob')])
  expect(await alterLink(client, 'create', { name, properties: source.properties() })).toEqual({
    topics: ['payments'],
    problems: [],
  })
  expect(await listAcls(client)).toHaveLength(3)
  expect((await describeLinks(client))[0]!.sync?.missingUsers).toEqual(['ann'])

  await alterLink(client, 'promote', { name, quietMs: 0, topics: ['payments'] })
  await deleteAcls(source.client, [{}])
  await alterQuotas(source.client, ann, [
    ['producer_byte_rate', 300],
    ['consumer_byte_rate', null],
  ])
  await synchronize(client)
  expect(new Set(await listAcls(client))).toEqual(new Set([acl('bob'), acl('cy', 'payments')]))
  expect(await describeQuotas(client, [])).toEqual([{ entity: ann, values: { producer_byte_rate: 300 } }])
})

test('a wildcard ACL is not copied while only the source denies its access to a promoted topic', async () => {
  const [source, { client }] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER)])
  await createTopics(source.client, [{ name: 'orders', partitions: 1, replicationFactor: 1 }])
  await alterLink(client, 'create', { name, properties: source.properties() })
  await alterLink(client, 'promote', { name, quietMs: 0, topics: ['orders'] })
  const denial: Acl = { ...acl('ann'), permission: 'DENY' }
  await createAcls(source.client, [denial, acl('ann', '*'), acl('bob', '*')])
  const { obstacles } = await alterLink(client, 'promote', { name, quietMs: 0, validateOnly: true })
  expect(obstacles.join()).toContain('User:ann WRITE *')
  expect(await listAcls(client)).toEqual([acl('bob', '*')])
  await createAcls(client, [denial])
  await synchronize(client)
  expect(await listAcls(client)).toHaveLength(3)
})

test('a DENY that protects a promoted topic stays when the source deletes it', async () => {
  const [source, { client }] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER)])
  const topics = ['hr.payroll', 'hr.leave'].map((topic) => ({ name: topic, partitions: 1, replicationFactor: 1 }))
  await createTopics(source.client, topics)
  const denial: Acl = { ...acl('ann', 'hr.'), patternType: 'PREFIXED', permission: 'DENY' }
  await createAcls(source.client, [denial, acl('ann', '*')])
  await alterLink(client, 'create', { name, properties: source.properties() })
  await alterLink(client, 'promote', { name, quietMs: 0, topics: ['hr.payroll'] })
  await deleteAcls(source.client, [denial])
  const { obstacles } = await alterLink(client, 'promote', { name, quietMs: 0, validateOnly: true })
  expect(obstacles.join()).toContain('does not see in the source: User:ann WRITE hr.')
  expect(await listAcls(client)).toContainEqual(denial)
  await deleteAcls(client, [denial])
  await synchronize(client)
})

test('an ACL of two sources stays until both have deleted it', async () => {
  const [first, second, { client }] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER), start(AUTHORIZER)])
  for (const source of [first, second]) await createAcls(source.client, [acl('ann')])
  await alterLink(client, 'create', { name, properties: first.properties() })
  await alterLink(client, 'create', { name: 'second', properties: second.properties() })
  await alterLink(client, 'pause', { name: 'second' })
  for (const source of [first, second]) await deleteAcls(source.client, [{}])
  await synchronize(client)
  expect(await listAcls(client)).toEqual([acl('ann')])
  await alterLink(client, 'resume', { name: 'second' })
  await alterLink(client, 'promote', { name: 'second', quietMs: 0 })
  expect(await listAcls(client)).toEqual([])
})

test("a second source neither opens the first one's topic nor keeps its deleted offsets", async () => {
  const [first, second, { client }] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER), start(AUTHORIZER)])
  for (const [source, topic] of [
    [first, 'orders'],
    [second, 'payments'],
  ] as const) {
    await createTopics(source.client, [{ name: topic, partitions: 1, replicationFactor: 1 }])
    await commitOffsets(source.client, 'both', [{ topic, partition: 0, offset: 0 }])
  }
  await createAcls(second.client, [acl('ann'), acl('bob', '*')])
  await createAcls(first.client, [acl('cy', 'payments')])
  await createTopics(client, [{ name: 'own', partitions: 1, replicationFactor: 1 }])
  await alterLink(client, 'create', { name, properties: first.properties() })
  const { findings } = await alterLink(client, 'check', { name: 'second', properties: second.properties() })
  expect(findings.map(({ message }) => message).join()).toMatch(
    /other sources: orders.*this cluster: own.*the source: payments/,
  )
  await alterLink(client, 'create', { name: 'second', properties: second.properties() })
  await synchronize(client)
  expect(await listAcls(client)).toEqual([acl('bob', '*')])

  await alterLink(client, 'promote', { name: 'second', quietMs: 0, validateOnly: true })
  await synchronize(client)
  expect(await fetchCommitted(client, 'both', null)).toHaveLength(2)
  await deleteGroup(first.client, 'both')
  await synchronize(client)
  expect(await fetchCommitted(client, 'both', null)).toMatchObject([{ topic: 'payments' }])
})

test("the ACL of a deleted link stays when another link's source deletes it", async () => {
  const [first, second, { client }] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER), start(AUTHORIZER)])
  await createAcls(first.client, [acl('ann'), acl('bob')])
  await createAcls(second.client, [acl('ann')])
  await alterLink(client, 'create', { name, properties: first.properties() })
  await alterLink(client, 'create', { name: 'second', properties: second.properties() })
  await alterLink(client, 'delete', { name: 'second' })
  await alterLink(client, 'create', { name: 'same-source', properties: first.properties() })
  await alterLink(client, 'failover', { name: 'same-source' })
  await deleteAcls(first.client, [{}])
  await synchronize(client)
  expect(await listAcls(client)).toEqual([acl('ann')])
})

test('an ACL that is revoked after a failover does not return with the reversal', async () => {
  const [east, west] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER)])
  await createTopics(east.client, [{ name: 'orders', partitions: 1, replicationFactor: 1 }])
  await createAcls(east.client, [acl('ann'), acl('bob')])
  await alterLink(west.client, 'create', { name, properties: east.properties() })
  await expect(alterLink(east.client, 'create', { name, properties: west.properties() })).rejects.toThrow(
    'still copies the ACLs',
  )
  await alterLink(west.client, 'failover', { name })
  await deleteAcls(west.client, [acl('bob')])
  const { warnings } = await alterLink(east.client, 'reverse', { name, quietMs: 0, properties: west.properties() })
  expect(warnings).toEqual([expect.stringContaining('deletes 1 ACL')])
  await alterLink(east.client, 'promote', { name, quietMs: 0 })
  expect(await listAcls(east.client)).toEqual([acl('ann')])
  await expect(
    alterLink(east.client, 'reverse', { name: 'wrong-side', properties: west.properties() }),
  ).rejects.toThrow('latest cutover')
})

test('a deleted group loses its copied offsets, and a deleted topic does not delay the ACLs', async () => {
  const [source, { client }] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER)])
  await createTopics(source.client, [{ name: 'orders', partitions: 1, replicationFactor: 1 }])
  await createAcls(source.client, [acl('ann')])
  await commitOffsets(source.client, 'shop', [{ topic: 'orders', partition: 0, offset: 0 }])
  await alterLink(client, 'create', { name, properties: source.properties() })
  await synchronize(client)
  expect(await fetchCommitted(client, 'shop', null)).toHaveLength(1)
  await deleteGroup(source.client, 'shop')
  await synchronize(client)
  expect(await fetchCommitted(client, 'shop', null)).toEqual([])
  await createTopics(source.client, [{ name: 'later', partitions: 1, replicationFactor: 1 }])
  await synchronize(client)
  await deleteTopics(source.client, ['orders'])
  await deleteAcls(source.client, [{}])
  const denial: Acl = { ...acl('bob', 'later'), permission: 'DENY' }
  await createAcls(source.client, [denial])
  expect((await alterLink(client, 'promote', { name })).obstacles).toEqual([
    expect.stringContaining('The source no longer has these topics: orders'),
  ])
  expect(await listAcls(client)).toEqual([denial])
})

test('a reversal of the source does not reset a group that runs on a second standby', async () => {
  const [east, west, second] = await Promise.all([start(), start(), start()])
  const producer = new Producer(east.address)
  for (const order of ['a', 'b']) await producer.send({ topic: 'orders', value: Buffer.from(order) })
  await producer.close()
  const orders = { topic: 'orders', partition: 0 }
  await commitOffsets(east.client, 'shop', [{ ...orders, offset: 1 }])
  for (const { client } of [west, second]) {
    await alterLink(client, 'create', { name, properties: east.properties() })
    await synchronize(client)
  }
  const leaderEpoch = (await describeLinkOrigins(second.client))[0]!.partitions[0]!.firstEpoch
  await commitOffsets(second.client, 'shop', [{ ...orders, offset: 2, leaderEpoch }])
  await alterLink(west.client, 'failover', { name })
  await alterLink(east.client, 'reverse', { name, quietMs: 0, properties: west.properties() })
  await synchronize(second.client)
  expect(await fetchCommitted(second.client, 'shop', null)).toMatchObject([{ offset: 2 }])
})

test('a reversal keeps the ACLs of excluded and skipped topics, and names the offsets that the source lacks', async () => {
  const [east, west] = await Promise.all([start(AUTHORIZER), start(AUTHORIZER)])
  const topics = ['orders', 'payments', 'local', 'namesake']
  await createTopics(
    east.client,
    topics.map((topic) => ({ name: topic, partitions: 1, replicationFactor: 1 })),
  )
  const [orders, payments] = topics.map((topic) => ({ topic, partition: 0, offset: 0 }))
  await commitOffsets(east.client, 'shop', [orders!, payments!])
  await commitOffsets(east.client, 'emptied', [orders!])
  await alterLink(west.client, 'create', { name, properties: east.properties(), excludePattern: 'local|namesake' })
  await alterLink(west.client, 'promote', { name, quietMs: 0 })
  await deleteGroupOffsets(west.client, 'shop', [payments!])
  await deleteGroupOffsets(west.client, 'emptied', [orders!])
  await createTopics(west.client, [{ name: 'namesake', partitions: 1, replicationFactor: 1 }])
  await createAcls(east.client, [acl('ann', 'local'), acl('ann', 'namesake')])
  await createAcls(west.client, [acl('bob', 'local'), acl('bob', 'namesake')])
  const reversal = { name, quietMs: 0, properties: west.properties(), excludePattern: 'local' }
  expect((await alterLink(east.client, 'reverse', reversal)).warnings).toEqual([
    expect.stringContaining('Topic namesake is not reversed'),
    expect.stringContaining('lacks the offsets of group shop in payments-0'),
    expect.stringContaining('keep their offsets: emptied'),
  ])
  await alterLink(east.client, 'promote', { name, topics: ['orders'], quietMs: 0, validateOnly: true })
  expect(new Set(await listAcls(east.client))).toEqual(new Set([acl('ann', 'local'), acl('ann', 'namesake')]))

  await deleteTopics(east.client, ['namesake'])
  await deleteGroupOffsets(east.client, 'shop', [payments!])
  await deleteGroup(west.client, 'shop')
  await synchronize(east.client)
  expect(new Set(await listAcls(east.client))).toEqual(new Set([acl('ann', 'local'), acl('bob', 'namesake')]))
  expect(await fetchCommitted(east.client, 'shop', null)).toEqual([])
})

test.each([
  ['a start offset', [0, -1]],
  ['any member so far', []],
])('a share group without %s gets its settings', async (_, memberEpochs) => {
  const [source, { client }] = await Promise.all([start(), start()])
  const resource = { type: ConfigResourceType.GROUP, name: 'workers' }
  await createTopics(source.client, [{ name: 'jobs', partitions: 1, replicationFactor: 1 }])
  await alterConfigs(source.client, resource, [['share.auto.offset.reset', 'earliest']])
  const member = { groupId: 'workers', memberId: 'member', subscribedTopicNames: ['absent'] }
  for (const memberEpoch of memberEpochs)
    await source.client.toCoordinator({ type: 'group', key: 'workers' }, 'ShareGroupHeartbeat', {
      ...member,
      memberEpoch,
    })
  await alterLink(client, 'create', { name, properties: source.properties() })
  await synchronize(client)
  expect(await describeConfigs(client, resource)).toContainEqual(
    expect.objectContaining({ name: 'share.auto.offset.reset', value: 'earliest' }),
  )
})

test('a share group that has not run follows deleted settings, and keeps local ones', async () => {
  const [source, { client }] = await Promise.all([start(), start()])
  const resource = { type: ConfigResourceType.GROUP, name: 'workers' }
  await createTopics(source.client, [{ name: 'jobs', partitions: 1, replicationFactor: 1 }])
  await alterConfigs(client, resource, [['share.isolation.level', 'read_committed']])
  await alterLink(client, 'create', { name, properties: source.properties() })
  for (const reset of ['earliest', null]) {
    await alterConfigs(source.client, resource, [['share.auto.offset.reset', reset]])
    await synchronize(client)
    const values = (await describeConfigs(client, resource)).map(({ value }) => value)
    expect(values).toEqual(expect.arrayContaining([reset ?? 'latest', 'read_committed']))
  }
})

test('schemas keep their IDs, and the registry accepts changes only after the promotion', async () => {
  const [source, target] = await Promise.all([start(ANONYMOUS_REGISTRY), start(ANONYMOUS_REGISTRY)])
  const registry = new RegistryClient(target.nodes)
  const id = await new RegistryClient(source.nodes).register('orders-value', avro('Order'))
  await alterLink(target.client, 'create', { name, properties: source.properties() })
  await synchronize(target.client)
  expect(await registry.register('orders-value', avro('Order'))).toBe(id)
  await expect(registry.register('payments-value', avro('Payment'))).rejects.toThrow('cluster link old')
  await alterLink(target.client, 'promote', { name, quietMs: 0 })
  expect(await registry.register('payments-value', avro('Payment'))).toBeGreaterThan(10_000)
})

test('a failover skips schema IDs although the link has not copied the schemas topic', async () => {
  const [east, west] = await Promise.all([start(ANONYMOUS_REGISTRY), start(ANONYMOUS_REGISTRY)])
  await createTopics(east.client, [{ name: 'orders', partitions: 1, replicationFactor: 1 }])
  await alterLink(west.client, 'create', { name, properties: east.properties() })
  await alterLink(west.client, 'failover', { name })
  const lostId = await new RegistryClient(east.nodes).register('lost', avro('Refund'))
  expect(await new RegistryClient(west.nodes).register('new', avro('Payment'))).toBeGreaterThan(lostId)
})

test('the IDs of schemas that a failover loses are not reused, and a reversal removes those schemas', async () => {
  const [east, west] = await Promise.all([start(ANONYMOUS_REGISTRY), start(ANONYMOUS_REGISTRY)])
  const [eastern, western] = [new RegistryClient(east.nodes), new RegistryClient(west.nodes)]
  await eastern.register('copied', avro('Order'))
  await alterLink(west.client, 'create', { name, properties: east.properties() })
  await synchronize(west.client)
  await alterLink(west.client, 'failover', { name })
  const lostId = await eastern.register('lost', avro('Refund'))
  expect(await eastern.send('GET /subjects')).toEqual(['copied', 'lost'])
  expect(await western.register('new', avro('Payment'))).toBeGreaterThan(lostId)
  await alterLink(east.client, 'reverse', { name, quietMs: 0, properties: west.properties() })
  await synchronize(east.client)
  expect(await eastern.send('GET /subjects')).toEqual(['copied', 'new'])
  await alterLink(east.client, 'promote', { name, quietMs: 0 })
  expect(await eastern.register('returned', avro('Invoice'))).toBeGreaterThan(lostId)
})

test('a registry that is enabled after the failover does not reuse the IDs of lost schemas', async () => {
  const [east, west] = await Promise.all([start(ANONYMOUS_REGISTRY), start()])
  const eastern = new RegistryClient(east.nodes)
  await eastern.send('PUT /mode/copied', { mode: 'IMPORT' })
  await eastern.register('copied', { ...avro('Order'), id: 2_000_000, version: 1 })
  await alterLink(west.client, 'create', { name, properties: east.properties() })
  await synchronize(west.client)
  await alterLink(west.client, 'failover', { name })
  const lostId = await eastern.register('lost', avro('Refund'))
  await west.nodes.restartWith(1, ANONYMOUS_REGISTRY)
  expect(await new RegistryClient(west.nodes).register('new', avro('Payment'))).toBeGreaterThan(lostId)
})

test('a share group gets its settings, and follows a seek during a pause and a deletion', async () => {
  const [source, { client }] = await Promise.all([start(SHARE_STATE), start(SHARE_STATE)])
  const producer = new Producer(source.address)
  for (const job of ['a', 'b', 'c']) await producer.send({ topic: 'jobs', value: Buffer.from(job) })
  await producer.close()
  const group = { type: ConfigResourceType.GROUP, name: 'workers' }
  await alterConfigs(source.client, group, [['share.isolation.level', 'read_committed']])
  await alterShareGroupOffsets(source.client, 'workers', [{ topic: 'jobs', partition: 0, offset: 2 }])
  await alterLink(client, 'create', { name, properties: source.properties() })
  await synchronize(client)
  expect(await describeShareGroupOffsets(client, 'workers')).toMatchObject([{ topic: 'jobs', startOffset: 2 }])
  expect(await describeConfigs(client, group)).toContainEqual(
    expect.objectContaining({ name: 'share.isolation.level', value: 'read_committed' }),
  )
  await alterLink(client, 'pause', { name })
  await alterShareGroupOffsets(source.client, 'workers', [{ topic: 'jobs', partition: 0, offset: 1 }])
  await alterLink(client, 'resume', { name })
  await synchronize(client)
  expect(await describeShareGroupOffsets(client, 'workers')).toMatchObject([{ startOffset: 1 }])
  await createTopics(source.client, [{ name: 'later', partitions: 1, replicationFactor: 1 }])
  await synchronize(client)
  await alterShareGroupOffsets(client, 'workers', [{ topic: 'later', partition: 0, offset: 0 }])
  await deleteGroup(source.client, 'workers')
  await synchronize(client)
  expect(await describeShareGroupOffsets(client, 'workers')).toMatchObject([{ topic: 'later' }])
})

test('a share group that has moved keeps a local seek', async () => {
  const [source, { client }] = await Promise.all([start(SHARE_STATE), start(SHARE_STATE)])
  const producer = new Producer(source.address)
  for (const job of ['a', 'b', 'c']) await producer.send({ topic: 'jobs', value: Buffer.from(job) })
  await producer.close()
  await alterShareGroupOffsets(source.client, 'workers', [{ topic: 'jobs', partition: 0, offset: 2 }])
  await alterLink(client, 'create', { name, properties: source.properties() })
  await synchronize(client)
  const member = { groupId: 'workers', memberId: 'member', subscribedTopicNames: ['jobs'] }
  for (const memberEpoch of [0, -1])
    await client.toCoordinator({ type: 'group', key: 'workers' }, 'ShareGroupHeartbeat', { ...member, memberEpoch })
  await alterShareGroupOffsets(client, 'workers', [{ topic: 'jobs', partition: 0, offset: 0 }])
  await synchronize(client)
  expect(await describeShareGroupOffsets(client, 'workers')).toMatchObject([{ startOffset: 0 }])
})

test('unsafe or invalid links are refused, and credentials are not returned', async () => {
  const [source, target] = await Promise.all([start(AUTHORIZER), start()])
  await createAcls(source.client, [acl('ann')])
  const create = (fields: object) =>
    alterLink(target.client, 'create', {
      name,
      properties: source.properties({ 'sasl.jaas.config': 'hunter2' }),
      ...fields,
    })
  await expect(create({})).rejects.toThrow('this cluster has no authorizer')
  await expect(create({ properties: target.properties() })).rejects.toThrow('is this cluster')
  await expect(create({ properties: source.properties({ 'ssl.keystore.location': 'node.pem' }) })).rejects.toThrow(
    'with a file',
  )
  await expect(
    create({ properties: source.properties({ 'sasl.oauthbearer.token.endpoint.url': 'file:token' }) }),
  ).rejects.toThrow('with a file')
  await expect(create({ topicPattern: '*' })).rejects.toThrow('Invalid regular expression')
  await expect(create({ configs: [{ name: 'retention.ms', value: '1' }] })).rejects.toThrow('copies this setting')
  await create({ copiesAcls: 0 })
  await expect(create({ copiesAcls: 0 })).rejects.toThrow('already exists')
  expect(JSON.stringify(await describeLinks(target.client, name))).not.toContain('hunter2')
})

test('a redrive waits for the original of a reference, and finds it by its timestamp after several hops', async () => {
  const [source, { client, address }] = await Promise.all([start(), start()])
  const timestamp = Date.now()
  const producer = new Producer(source.address)
  cleanups.push(() => producer.close())
  await producer.send({ topic: 'jobs', value: Buffer.from('job'), timestamp })
  const origin = { topic: 'jobs', 'topic.id': uuidFromBytes(randomBytes(16)), partition: 0, offset: 0 }
  for (const fields of [
    { ...origin, offset: 1, timestamp },
    { ...origin, timestamp },
    { ...origin, timestamp: timestamp - 1 },
    origin,
  ]) {
    const headers = Object.entries(fields).map(([key, value]) => ({
      key: `__dlq.errors.${key}`,
      value: Buffer.from(String(value)),
    }))
    await producer.send({ topic: 'dlq.jobs', value: null, headers })
  }
  await alterLink(client, 'create', { name, properties: source.properties() })
  await synchronize(client)
  const [deadLetters, originals] = [new Consumer(address), new Consumer(address)]
  cleanups.push(() => Promise.all([deadLetters.close(), originals.close()]))
  const clients = { deadLetters, originals, properties: address, warn: () => {} }
  const run = () => redrive('dlq.jobs', {}, { ...clients, openProducer: (one) => new Producer(one) })
  await expect(run()).rejects.toThrow('has not copied the original record at offset 1')
  await alterLink(client, 'promote', { name, quietMs: 0 })
  expect(await run()).toMatchObject({ sent: new Map([['jobs', 1]]), skipped: 3 })
})
