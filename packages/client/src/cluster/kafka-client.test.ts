import { ApiKey, ErrorCode } from '@kavka/protocol'
import { freePorts } from '@kavka/testkit'
import { BrokerError, ClientClosedError, DeadlineError } from '../errors.ts'
import { metadataOf, MockBroker } from '../testing/mock-broker.ts'
import { skippingClock } from '../testing/skipping-clock.ts'
import { KafkaClient } from './kafka-client.ts'
import type { ClientDeps } from './kafka-client.ts'

const brokers: MockBroker[] = []
const clients: KafkaClient[] = []

async function broker(...args: Parameters<typeof MockBroker.start>): Promise<MockBroker> {
  const started = await MockBroker.start(...args)
  brokers.push(started)
  return started
}

function clientOf(properties: Readonly<Record<string, string | number>>, deps: ClientDeps = {}): KafkaClient {
  const client = new KafkaClient({ 'retry.backoff.ms': 1, 'reconnect.backoff.ms': 1, ...properties }, deps)
  clients.push(client)
  return client
}

afterEach(async () => {
  for (const client of clients.splice(0)) client.close()
  await Promise.all(brokers.splice(0).map((one) => one.stop()))
})

test('uses the first reachable bootstrap address', async () => {
  const gone = await broker()
  const there = await broker({ ListGroups: () => ({ groups: [] }) })
  await gone.stop()
  const client = clientOf({ 'bootstrap.servers': `${gone.address},${there.address}` })
  expect((await client.toAnyBroker('ListGroups', {})).groups).toEqual([])
})

test('follows a leader change', async () => {
  let leader = 1
  const [one, two] = [await broker(), await broker()]
  const Metadata = () =>
    metadataOf(
      [
        { nodeId: 1, port: one.port },
        { nodeId: 2, port: two.port },
      ],
      [{ name: 't', leaders: [leader] }],
    )
  const resultOf = (errorCode: number) => () => {
    leader = 2
    return {
      topics: [
        {
          name: 't',
          partitions: [{ partitionIndex: 0, errorCode, offset: 7, timestamp: -1, leaderEpoch: 0, gaps: [] }],
        },
      ],
    }
  }
  one.handlers = { Metadata, ListOffsets: resultOf(ErrorCode.NOT_LEADER_OR_FOLLOWER) }
  two.handlers = { Metadata, ListOffsets: resultOf(ErrorCode.NONE) }
  const client = clientOf({ 'bootstrap.servers': one.address })
  const response = await client.toLeader({ topic: 't', partition: 0 }, 'ListOffsets', {
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
  })
  expect(response.topics[0]!.partitions[0]!.offset).toBe(7)
  expect(one.asked).toContain('ListOffsets')
})

test('follows a coordinator change', async () => {
  let coordinator = 1
  const [one, two] = [await broker(), await broker()]
  const shared = {
    Metadata: () =>
      metadataOf([
        { nodeId: 1, port: one.port },
        { nodeId: 2, port: two.port },
      ]),
    FindCoordinator: () => ({
      coordinators: [{ key: 'g', nodeId: coordinator, host: '', port: 0, errorCode: 0, errorMessage: null }],
    }),
  }
  one.handlers = {
    ...shared,
    Heartbeat: () => {
      coordinator = 2
      return { errorCode: ErrorCode.NOT_COORDINATOR }
    },
  }
  two.handlers = { ...shared, Heartbeat: () => ({ errorCode: 0 }) }
  const client = clientOf({ 'bootstrap.servers': one.address })
  await client.toCoordinator({ type: 'group', key: 'g' }, 'Heartbeat', { groupId: 'g' })
  expect(two.asked).toContain('Heartbeat')
})

test('does not rely on an isolated broker that names itself as the coordinator or leader', async () => {
  const claimsOf = (nodeId: number): MockBroker['handlers'] => ({
    Metadata: () =>
      metadataOf(
        [isolated, healthy].map(({ port }, index) => ({ nodeId: index + 1, port })),
        [{ name: 't', leaders: [nodeId] }],
      ),
    FindCoordinator: () => ({
      coordinators: [{ key: 'g', nodeId, host: '', port: 0, errorCode: 0, errorMessage: null }],
    }),
  })
  const isolated: MockBroker = await broker({
    ...claimsOf(1),
    Heartbeat: () => ({ errorCode: ErrorCode.NOT_COORDINATOR }),
  })
  const healthy: MockBroker = await broker({ ...claimsOf(2), Heartbeat: () => ({ errorCode: 0 }) })
  const properties = {
    'bootstrap.servers': isolated.address,
    'default.api.timeout.ms': 2_000,
    'request.timeout.ms': 2_000,
  }
  await clientOf(properties).toCoordinator({ type: 'group', key: 'g' }, 'Heartbeat', { groupId: 'g' })
  const [client, partition] = [clientOf(properties), { topic: 't', partition: 0 }]
  expect(await client.leaderOf(partition)).toBe(1)
  client.invalidateMetadata(partition)
  expect(await client.leaderOf(partition)).toBe(2)
})

test('throws non-retriable errors immediately and retriable ones at the deadline', async () => {
  const scheduler = skippingClock()
  const one = await broker({
    ListGroups: () => ({ errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED, groups: [] }),
    DescribeCluster: () => {
      scheduler.skip(25_000)
      return { errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: 'too busy' }
    },
  })
  const client = clientOf({ 'bootstrap.servers': one.address, 'default.api.timeout.ms': 70_000 }, { scheduler })
  const refused = await client.toAnyBroker('ListGroups', {}).catch((error: unknown) => error)
  expect(refused).toBeInstanceOf(BrokerError)
  expect((refused as BrokerError).errorName).toBe('GROUP_AUTHORIZATION_FAILED')
  expect(one.asked).toEqual(['ListGroups'])
  const late = await client.toAnyBroker('DescribeCluster', {}).catch((error: unknown) => error)
  expect(late).toBeInstanceOf(DeadlineError)
  expect((late as DeadlineError).message).toBe('DescribeCluster did not succeed in time: too busy')
  expect((late as DeadlineError).neverSent).toBe(false)
  expect(one.asked.filter((name) => name === 'DescribeCluster')).toHaveLength(3)
})

test('rebootstraps when all known brokers are unreachable', async () => {
  const [port] = await freePorts(1)
  const entrance = await broker({}, port)
  const old = await broker({ ListGroups: () => ({ groups: [] }) })
  entrance.handlers = {
    Metadata: () => metadataOf([{ nodeId: 5, port: old.port }]),
    ListGroups: () => ({ groups: [] }),
  }
  const client = clientOf({ 'bootstrap.servers': entrance.address })
  await client.toBroker(5, 'ListGroups', {})
  await old.stop()
  await entrance.stop()
  const successor = await broker({ ListGroups: () => ({ groups: [] }) }, port)
  await client.toAnyBroker('ListGroups', {})
  expect(successor.asked).toEqual(['ListGroups'])
})

test('rebootstraps on REBOOTSTRAP_REQUIRED', async () => {
  const other = await broker({ Metadata: () => metadataOf([{ nodeId: 8, port: other.port }]) })
  const left = await broker({ Metadata: () => ({ errorCode: ErrorCode.REBOOTSTRAP_REQUIRED }) })
  const client = clientOf({ 'bootstrap.servers': `${left.address},${other.address}` })
  const refreshed = client.refresh()
  while (left.asked.length === 0) await new Promise((resolve) => setTimeout(resolve, 1))
  await left.stop()
  await refreshed
  expect(client.cluster.brokers.map(({ nodeId }) => nodeId)).toEqual([8])
})

test('refreshes old metadata in the background', async () => {
  const one = await broker({
    Metadata: () => metadataOf([{ nodeId: 1, port: one.port }]),
    ListGroups: () => ({ groups: [] }),
  })
  const client = clientOf({ 'bootstrap.servers': one.address, 'metadata.max.age.ms': 1 })
  await client.toBroker(1, 'ListGroups', {})
  await new Promise((resolve) => setTimeout(resolve, 5))
  await client.toBroker(1, 'ListGroups', {})
  while (one.asked.filter((name) => name === 'Metadata').length < 2)
    await new Promise((resolve) => setTimeout(resolve, 1))
})

test('close rejects pending calls and releases all resources', async () => {
  const one = await broker({ ListGroups: () => 'silence', Metadata: () => metadataOf([]) })
  const client = clientOf({
    'bootstrap.servers': one.address,
    'retry.backoff.ms': 60_000,
    'retry.backoff.max.ms': 60_000,
  })
  const waiting = Promise.allSettled([
    client.toAnyBroker('ListGroups', {}),
    client.toBroker(9, 'ListGroups', {}, { timeoutMs: 600_000 }),
  ])
  while (one.asked.length < 2) await new Promise((resolve) => setTimeout(resolve, 1))
  client.close()
  for (const outcome of await waiting) expect(outcome).toMatchObject({ reason: expect.any(ClientClosedError) })
  await expect(client.toAnyBroker('ListGroups', {})).rejects.toBeInstanceOf(ClientClosedError)
})

test('close aborts connection attempts to an unresponsive broker', async () => {
  const hanging = await broker({ ApiVersions: () => 'silence' })
  const client = clientOf({ 'bootstrap.servers': hanging.address, 'socket.connection.setup.timeout.ms': 600_000 })
  const waiting = expect(client.toAnyBroker('ListGroups', {})).rejects.toBeInstanceOf(ClientClosedError)
  while (hanging.connections === 0) await new Promise((resolve) => setTimeout(resolve, 1))
  client.close()
  await waiting
})

test('retries in-flight requests after a rebootstrap', async () => {
  let isFirst = true
  const [one, two] = [await broker(), await broker()]
  const Metadata = () =>
    metadataOf([
      { nodeId: 1, port: one.port },
      { nodeId: 2, port: two.port },
    ])
  const DescribeCluster = () => {
    const errorCode = isFirst ? ErrorCode.REBOOTSTRAP_REQUIRED : ErrorCode.NONE
    isFirst = false
    return { errorCode }
  }
  one.handlers = { Metadata, DescribeCluster, ListGroups: () => (isFirst ? 'silence' : { groups: [] }) }
  two.handlers = { Metadata, DescribeCluster, ListGroups: () => ({ groups: [] }) }
  const client = clientOf({ 'bootstrap.servers': one.address })
  await client.toBroker(2, 'ListGroups', {})
  const listing = client.toBroker(1, 'ListGroups', {})
  while (!one.asked.includes('ListGroups')) await new Promise((resolve) => setTimeout(resolve, 1))
  await client.toAnyBroker('DescribeCluster', {})
  expect((await listing).groups).toEqual([])
})

test('times out if FindCoordinator gets no response', async () => {
  const one = await broker({ FindCoordinator: () => 'silence' })
  const client = clientOf({ 'bootstrap.servers': one.address })
  await expect(
    client.toCoordinator({ type: 'group', key: 'g' }, 'Heartbeat', { groupId: 'g' }, { timeoutMs: 100 }),
  ).rejects.toBeInstanceOf(DeadlineError)
})

test('a pending JoinGroup does not block other coordinator requests', async () => {
  const one = await broker({
    Metadata: () => metadataOf([{ nodeId: 1, port: one.port }]),
    FindCoordinator: () => ({
      coordinators: [{ key: 'g', nodeId: 1, host: '', port: 0, errorCode: 0, errorMessage: null }],
    }),
    JoinGroup: () => 'silence',
    LeaveGroup: () => ({ errorCode: 0 }),
  })
  const client = clientOf({ 'bootstrap.servers': one.address })
  const group = { type: 'group', key: 'g' } as const
  const joining = expect(client.toCoordinator(group, 'JoinGroup', { groupId: 'g' })).rejects.toBeInstanceOf(
    ClientClosedError,
  )
  while (!one.asked.includes('JoinGroup')) await new Promise((resolve) => setTimeout(resolve, 1))
  await client.toCoordinator(group, 'LeaveGroup', { groupId: 'g' })
  expect(one.asked.filter((name) => name === 'JoinGroup')).toHaveLength(1)
  client.close()
  await joining
})

test('reaches the active controller through the controller listener of a standby', async () => {
  const [standby, active] = [await broker(), await broker()]
  const endpoints = [{ brokerId: 2, host: '127.0.0.1', port: active.port, rack: null, isFenced: false }]
  let lookups = 0
  standby.handlers = {
    ApiVersions: () => ({
      apiKeys: [
        { apiKey: ApiKey.DescribeCluster, minVersion: 0, maxVersion: 2 },
        { apiKey: ApiKey.UnregisterBroker, minVersion: 0, maxVersion: 0 },
      ],
    }),
    DescribeCluster: () => ({ endpointType: 2, controllerId: lookups++ === 0 ? -1 : 2, brokers: endpoints }),
    UnregisterBroker: () => ({ errorCode: ErrorCode.NOT_CONTROLLER }),
  }
  active.handlers = { UnregisterBroker: () => ({ errorCode: ErrorCode.NONE }) }
  const client = clientOf({ 'bootstrap.servers': standby.address })
  expect(await client.toController('UnregisterBroker', { brokerId: 3 })).toMatchObject({ errorCode: ErrorCode.NONE })
})
