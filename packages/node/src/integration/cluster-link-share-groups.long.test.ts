/** A link copies the start offsets, settings and dead-letter references of share groups. */
import { randomBytes } from 'node:crypto'
import { afterEach, expect, jest, test } from '@jest/globals'
import {
  alterShareGroupOffsets,
  alterConfigs,
  Consumer,
  deleteGroup,
  describeConfigs,
  createTopics,
  describeShareGroupOffsets,
  Producer,
} from '@kavka/client'
import { alterLink, redrive } from '@kavka/operations'
import { ConfigResourceType, uuidFromBytes } from '@kavka/protocol'
import { cleanUp, cleanups, LINK_NAME as name, start, synchronize } from '../testing/linked-nodes.ts'

jest.setTimeout(60_000)
afterEach(cleanUp)

const SHARE_STATE = {
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
}

test.each([
  ['a start offset', [0, -1]],
  ['any member so far', []],
])('a share group without %s gets its settings', async (_, memberEpochs) => {
  const [source, { client }] = await Promise.all([start(), start()])
  const resource = { type: ConfigResourceType.GROUP, name: 'workers' }
  await createTopics(source.client, [{ name: 'jobs', partitions: 1, replicationFactor: 1 }])
  await alterConfigs(source.client, resource, [['share.auto.offset.reset', 'latest']])
  const member = { groupId: 'workers', memberId: 'member', subscribedTopicNames: ['absent'] }
  for (const memberEpoch of memberEpochs)
    await source.client.toCoordinator({ type: 'group', key: 'workers' }, 'ShareGroupHeartbeat', {
      ...member,
      memberEpoch,
    })
  await alterLink(client, 'create', { name, properties: source.properties() })
  await synchronize(client)
  expect(await describeConfigs(client, resource)).toContainEqual(
    expect.objectContaining({ name: 'share.auto.offset.reset', value: 'latest' }),
  )
})

test('a share group that has not run follows deleted settings, and keeps local ones', async () => {
  const [source, { client }] = await Promise.all([start(), start()])
  const resource = { type: ConfigResourceType.GROUP, name: 'workers' }
  await createTopics(source.client, [{ name: 'jobs', partitions: 1, replicationFactor: 1 }])
  await alterConfigs(client, resource, [['share.isolation.level', 'read_uncommitted']])
  await alterLink(client, 'create', { name, properties: source.properties() })
  for (const reset of ['latest', null]) {
    await alterConfigs(source.client, resource, [['share.auto.offset.reset', reset]])
    await synchronize(client)
    const values = (await describeConfigs(client, resource)).map(({ value }) => value)
    expect(values).toEqual(expect.arrayContaining([reset ?? 'earliest', 'read_uncommitted']))
  }
})

test('a share group gets its settings, follows a seek during a pause, and keeps its offsets after a deletion', async () => {
  const [source, { client }] = await Promise.all([start(SHARE_STATE), start(SHARE_STATE)])
  const producer = new Producer(source.address)
  for (const job of ['a', 'b', 'c']) await producer.send({ topic: 'jobs', value: Buffer.from(job) })
  await producer.close()
  const group = { type: ConfigResourceType.GROUP, name: 'workers' }
  await alterConfigs(source.client, group, [['share.isolation.level', 'read_uncommitted']])
  await alterShareGroupOffsets(source.client, 'workers', [{ topic: 'jobs', partition: 0, offset: 2 }])
  await alterLink(client, 'create', { name, properties: source.properties() })
  await synchronize(client)
  expect(await describeShareGroupOffsets(client, 'workers')).toMatchObject([{ topic: 'jobs', startOffset: 2 }])
  expect(await describeConfigs(client, group)).toContainEqual(
    expect.objectContaining({ name: 'share.isolation.level', value: 'read_uncommitted' }),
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
  expect(await synchronize(client)).toContainEqual(
    expect.stringContaining('although the source has none: workers (jobs'),
  )
  expect(await describeShareGroupOffsets(client, 'workers')).toMatchObject([
    { topic: 'jobs', startOffset: 1 },
    { topic: 'later', startOffset: 0 },
  ])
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

test('a share group that has polled only an empty topic starts at its first record', async () => {
  const [source, { client, address }] = await Promise.all([start(SHARE_STATE), start(SHARE_STATE)])
  await createTopics(source.client, [{ name: 'jobs', partitions: 1, replicationFactor: 1 }])
  const member = { groupId: 'workers', memberId: 'member', subscribedTopicNames: ['jobs'] }
  await source.client.toCoordinator({ type: 'group', key: 'workers' }, 'ShareGroupHeartbeat', {
    ...member,
    memberEpoch: 0,
  })
  await alterLink(client, 'create', { name, properties: source.properties() })
  while ((await describeShareGroupOffsets(source.client, 'workers')).length === 0) await synchronize(client)
  await alterLink(client, 'promote', { name, quietMs: 0, accepted: ['group-active'] })
  const producer = new Producer(address)
  await producer.send({ topic: 'jobs', value: Buffer.from('job') })
  await producer.close()
  expect(await describeShareGroupOffsets(client, 'workers')).toMatchObject([{ startOffset: 0 }])
})

test('a share group keeps a local setting, and follows the source after a deletion and after a reversal', async () => {
  const [east, west] = await Promise.all([start(SHARE_STATE), start(SHARE_STATE)])
  const group = { type: ConfigResourceType.GROUP, name: 'workers' }
  const valuesOf = async ({ client }: typeof east) => (await describeConfigs(client, group)).map(({ value }) => value)
  await createTopics(east.client, [{ name: 'jobs', partitions: 1, replicationFactor: 1 }])
  await alterShareGroupOffsets(east.client, 'workers', [{ topic: 'jobs', partition: 0, offset: 0 }])
  await alterConfigs(west.client, group, [['share.isolation.level', 'read_uncommitted']])
  await alterLink(west.client, 'create', { name, properties: east.properties() })
  expect(await synchronize(west.client)).toEqual([expect.stringContaining('workers (share.isolation.level)')])

  await deleteGroup(east.client, 'workers')
  for (const action of ['pause', 'resume'] as const) await alterLink(west.client, action, { name })
  await alterConfigs(east.client, group, [['share.auto.offset.reset', 'by_duration:PT1H']])
  await alterLink(west.client, 'promote', { name, quietMs: 0 })
  expect(await valuesOf(west)).toEqual(expect.arrayContaining(['by_duration:PT1H', 'read_uncommitted']))

  await alterConfigs(west.client, group, [['share.auto.offset.reset', 'latest']])
  await alterLink(east.client, 'reverse', { name, quietMs: 0, properties: west.properties() })
  expect(await synchronize(east.client)).toEqual([])
  expect(await valuesOf(east)).toEqual(expect.arrayContaining(['latest', 'read_uncommitted']))
})
