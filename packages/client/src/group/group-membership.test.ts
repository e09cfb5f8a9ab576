import { BrokerError } from '../errors.ts'
import { ErrorCode } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { consumerKeys } from '../config/consumer-keys.ts'
import { loadKeys } from '../config/load-config.ts'
import { GroupMembership } from './group-membership.ts'
import { encodeAssignment } from './subscription.ts'

const joined = {
  errorCode: 0,
  protocolName: 'range',
  leader: 'another',
  memberId: 'me',
  skipAssignment: false,
  members: [],
}

test('ignores a late heartbeat error from the previous generation', async () => {
  const scheduler = new VirtualScheduler()
  let generationId = 0
  let refuse = (_error: Error): void => {}
  const responses: Readonly<Record<string, () => unknown>> = {
    JoinGroup: () => ({ ...joined, generationId: ++generationId }),
    SyncGroup: () => ({ errorCode: 0, assignment: encodeAssignment([{ topic: 't', partition: 0 }]) }),
    Heartbeat: () => new Promise((_resolve, reject) => (refuse = reject)),
  }
  const toCoordinator = async (_what: unknown, name: string): Promise<unknown> => responses[name]!()
  const client = { scheduler, config: { requestTimeoutMs: 1_000 }, toCoordinator } as unknown as KafkaClient
  const lost: unknown[] = []
  const config = loadKeys(consumerKeys, { 'group.id': 'g' })
  const membership = new GroupMembership('g', config, {
    client,
    events: {
      topics: async () => ['t'],
      revoked: async () => {},
      lost: (partitions) => lost.push(...partitions),
      assigned: async () => {},
      called: () => {},
      duringPoll: (change) => change(),
    },
  })
  await membership.ensureJoined()
  await scheduler.advance(config.heartbeatIntervalMs)
  membership.rejoin()
  await membership.ensureJoined()
  refuse(new BrokerError(ErrorCode.ILLEGAL_GENERATION))
  await scheduler.advance(0)
  expect([lost, membership.mustJoin, membership.committer.generation]).toEqual([[], false, 2])
  membership.abandon()
})

test('keeps sending heartbeats while a rebalance waits for the next poll', async () => {
  const scheduler = new VirtualScheduler()
  const asked: string[] = []
  const responses: Readonly<Record<string, () => unknown>> = {
    JoinGroup: () => ({ ...joined, generationId: 1 }),
    SyncGroup: () => ({ errorCode: 0, assignment: encodeAssignment([{ topic: 't', partition: 0 }]) }),
    Heartbeat: () => {
      throw new BrokerError(ErrorCode.REBALANCE_IN_PROGRESS)
    },
  }
  const toCoordinator = async (_what: unknown, name: string): Promise<unknown> => {
    asked.push(name)
    return responses[name]!()
  }
  const config = loadKeys(consumerKeys, { 'group.id': 'g' })
  const membership = new GroupMembership('g', config, {
    client: { scheduler, config: { requestTimeoutMs: 1_000 }, toCoordinator } as unknown as KafkaClient,
    events: {
      topics: async () => ['t'],
      revoked: async () => {},
      lost: () => {},
      assigned: async () => {},
      called: () => {},
      duringPoll: (change) => change(),
    },
  })
  await membership.ensureJoined()
  await scheduler.advance(2 * config.sessionTimeoutMs)
  expect([membership.mustJoin, asked.filter((name) => name === 'Heartbeat').length]).toEqual([
    true,
    (2 * config.sessionTimeoutMs) / config.heartbeatIntervalMs,
  ])
  await membership.ensureJoined()
  expect([membership.mustJoin, asked.filter((name) => name === 'JoinGroup').length]).toEqual([false, 2])
  membership.abandon()
})

test('discards an assignment if the member is removed before the assignment is applied', async () => {
  const scheduler = new VirtualScheduler()
  let generationId = 0
  const responses: Readonly<Record<string, () => unknown>> = {
    JoinGroup: () => ({ ...joined, generationId: ++generationId }),
    SyncGroup: () => ({ errorCode: 0, assignment: encodeAssignment([{ topic: 't', partition: generationId }]) }),
    Heartbeat: () => Promise.reject(new BrokerError(ErrorCode.UNKNOWN_MEMBER_ID)),
  }
  const toCoordinator = async (_what: unknown, name: string): Promise<unknown> => responses[name]!()
  const config = loadKeys(consumerKeys, { 'group.id': 'g' })
  const assigned: unknown[] = []
  const membership = new GroupMembership('g', config, {
    client: { scheduler, toCoordinator } as unknown as KafkaClient,
    events: {
      topics: async () => ['t'],
      revoked: async () => {},
      lost: () => {},
      assigned: async (partitions) => void assigned.push(...partitions),
      called: () => {},
      duringPoll: async (change) => {
        if (generationId === 1) await scheduler.advance(config.heartbeatIntervalMs)
        await change()
      },
    },
  })
  await membership.ensureJoined()
  membership.abandon()
  expect(assigned).toEqual([{ topic: 't', partition: 2 }])
})

test('reads its remaining partitions again after it was removed during a cooperative revocation', async () => {
  const scheduler = new VirtualScheduler()
  const [kept, moved] = [0, 1].map((partition) => ({ topic: 't', partition }))
  let generationId = 0
  const responses: Readonly<Record<string, () => unknown>> = {
    JoinGroup: () => ({ ...joined, generationId: ++generationId }),
    SyncGroup: () => ({ errorCode: 0, assignment: encodeAssignment(generationId === 1 ? [kept!, moved!] : [kept!]) }),
    Heartbeat: () => Promise.reject(new BrokerError(ErrorCode.UNKNOWN_MEMBER_ID)),
  }
  const toCoordinator = async (_what: unknown, name: string): Promise<unknown> => responses[name]!()
  const config = loadKeys(consumerKeys, { 'group.id': 'g', 'partition.assignment.strategy': 'cooperative-sticky' })
  let read: unknown[] = []
  const membership = new GroupMembership('g', config, {
    client: { scheduler, toCoordinator } as unknown as KafkaClient,
    events: {
      topics: async () => ['t'],
      revoked: () => scheduler.advance(config.heartbeatIntervalMs),
      lost: () => (read = []),
      assigned: async (partitions) => void read.push(...partitions),
      called: () => {},
      duringPoll: (change) => change(),
    },
  })
  await membership.ensureJoined()
  membership.rejoin()
  await membership.ensureJoined()
  membership.abandon()
  expect(read).toEqual([kept])
})

test.each([
  ['SyncGroup', 'ILLEGAL_GENERATION'],
  ['SyncGroup', 'UNKNOWN_MEMBER_ID'],
  ['JoinGroup', 'UNKNOWN_MEMBER_ID'],
  ['Heartbeat', 'ILLEGAL_GENERATION'],
] as const)('after %s has failed with %s between polls, the member joins only in the next poll', async (api, code) => {
  const scheduler = new VirtualScheduler()
  const responses: Readonly<Record<string, unknown>> = {
    JoinGroup: { ...joined, protocolName: 'cooperative-sticky', generationId: 2 },
    SyncGroup: { errorCode: 0, assignment: encodeAssignment([{ topic: 't', partition: 0 }]) },
  }
  let failing: string | null = null
  const toCoordinator = async (_what: unknown, name: string): Promise<unknown> => {
    if (name !== failing) return responses[name]
    failing = null
    throw new BrokerError(ErrorCode[code])
  }
  const config = loadKeys(consumerKeys, { 'group.id': 'g', 'partition.assignment.strategy': 'cooperative-sticky' })
  let nextPoll = Promise.withResolvers<void>()
  let topics = Promise.withResolvers<readonly string[]>()
  const lost: unknown[] = []
  const membership = new GroupMembership('g', config, {
    client: { scheduler, config: { requestTimeoutMs: 1_000 }, toCoordinator } as unknown as KafkaClient,
    events: {
      topics: () => topics.promise,
      revoked: async () => {},
      lost: (partitions) => lost.push(...partitions),
      assigned: async () => {},
      called: () => {},
      duringPoll: (change) => nextPoll.promise.then(change),
    },
  })
  nextPoll.resolve()
  topics.resolve(['t'])
  await membership.ensureJoined()

  // A poll starts a join and returns records. The application is still processing them.
  nextPoll = Promise.withResolvers()
  topics = Promise.withResolvers()
  failing = api
  membership.rejoin()
  const joining = membership.ensureJoined()
  await scheduler.advance(config.heartbeatIntervalMs)
  topics.resolve(['t'])
  await scheduler.advance(config.heartbeatIntervalMs)
  expect([lost, membership.committer.generation]).toEqual([[{ topic: 't', partition: 0 }], -1])

  nextPoll.resolve()
  await joining
  expect(membership.committer.generation).toBe(2)
  membership.abandon()
})
