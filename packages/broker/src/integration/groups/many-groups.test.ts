/** Tests the memory limit for groups against a client that keeps creating new ones. */
import { ErrorCode, streamsGroupHeartbeatRequestCodec, ZERO_UUID } from '@kavka/protocol'
import { groupOperations as operations } from '@kavka/coordinator'
import type { GroupOperation, GroupRequest } from '@kavka/coordinator'
import { orders, setUp } from '../../handlers/groups/testing/group-world.ts'

const BYTES_MAX = 100_000
const CLIENT = { apiVersion: 9, clientId: 'client', clientHost: '/127.0.0.1' }
const SUBSCRIBED = {
  memberId: 'm',
  memberEpoch: 0,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: 1_000,
  subscribedTopicNames: ['orders'],
}

const commit = {
  memberId: '',
  generationIdOrMemberEpoch: -1,
  groupInstanceId: null,
  retentionTimeMs: -1,
  topics: [orders([0, 5])],
}
const join = {
  memberId: '',
  groupInstanceId: null,
  reason: null,
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
}

async function world(groupBytesMax = BYTES_MAX) {
  const { groups, replicas, scheduler } = await setUp({ groupBytesMax })
  async function run<Request extends GroupRequest, Answer>(
    operation: GroupOperation<Request, Answer>,
    request: Request,
  ): Promise<Answer> {
    const answers: Answer[] = []
    void Promise.resolve(groups.run(operation, CLIENT, request)).then((answer) => answers.push(answer))
    await scheduler.runUntil(() => answers.length > 0)
    return answers[0]!
  }
  const commits = async (groupId: string, metadata = ''): Promise<number> => {
    const { topics } = await run(operations.commitOffsets, { ...commit, groupId, topics: [orders([0, 5, metadata])] })
    return topics[0]!.partitions[0]!.errorCode
  }
  const fill = async (): Promise<number> => {
    let count = 0
    while ((await commits(`group ${count}`)) === ErrorCode.NONE) count++
    return count
  }
  return { groups, replicas, scheduler, run, commits, fill }
}

test('no API can create a group beyond the memory limit, and existing groups keep working', async () => {
  const { groups, run, commits, fill } = await world()
  const count = await fill()
  expect(groups.memory).toMatchObject({ bytesMax: BYTES_MAX, refusedTotal: 1 })
  expect(groups.memory.bytes).toBeGreaterThan(BYTES_MAX * 0.9)
  expect(groups.memory.bytes).toBeLessThanOrEqual(BYTES_MAX)

  const groupId = 'new'
  const transactional = {
    ...commit,
    groupId,
    generationId: -1,
    producerId: 7,
    producerEpoch: 0,
    isStillAdmitted: () => true,
  }
  const answers = await Promise.all([
    run(operations.joinGroup, { ...join, groupId }),
    run(operations.consumerGroupHeartbeat, {
      ...SUBSCRIBED,
      groupId,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: [],
      maySee: () => true,
      knowsAllTopics: true,
    }),
    run(operations.shareGroupHeartbeat, { ...SUBSCRIBED, groupId }),
    run(operations.streamsGroupHeartbeat, {
      ...streamsGroupHeartbeatRequestCodec.defaults(),
      ...SUBSCRIBED,
      groupId,
      processId: 'p',
      topology: { epoch: 0, subtopologies: [] },
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    } as never),
    run(operations.alterShareOffsets, { groupId, partitions: new Map([[ZERO_UUID, [0]]]) } as never),
    run(operations.commitTransactionalOffsets, transactional).then(({ topics }) => topics[0]!.partitions[0]!),
  ])
  expect(answers.map(({ errorCode }) => errorCode)).toEqual(answers.map(() => ErrorCode.COORDINATOR_NOT_AVAILABLE))
  expect([...groups.groups()]).toHaveLength(count)

  expect(await commits('group 0', 'and on')).toBe(ErrorCode.NONE)
  expect((await run(operations.joinGroup, { ...join, groupId: 'group 1' })).errorCode).toBe(
    ErrorCode.MEMBER_ID_REQUIRED,
  )
})

test('existing groups have extra headroom, and keep their members and offsets when it is exhausted', async () => {
  const { groups, run, commits, fill } = await world()
  await fill()
  let count = 0
  while ((await commits(`group ${count}`, 'm'.repeat(400))) === ErrorCode.NONE) count++
  expect(count).toBeGreaterThan(10)
  expect(groups.memory.bytes).toBeGreaterThan(BYTES_MAX * 1.1)
  expect(groups.memory.bytes).toBeLessThanOrEqual((BYTES_MAX * 7) / 6)
  expect((await run(operations.joinGroup, { ...join, groupId: 'group 0' })).errorCode).toBe(
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
  )
  expect([await commits('group 0', 'n'.repeat(400)), await commits(`group ${count}`)]).toEqual([
    ErrorCode.NONE,
    ErrorCode.NONE,
  ])
})

test('the whole log is loaded regardless of the limit, and deleting groups makes room for new ones', async () => {
  const { groups, replicas, scheduler, run, commits, fill } = await world()
  const count = await fill()
  for (let index = 0; index < 10; index++) expect(await commits(`group ${index}`, 'm'.repeat(400))).toBe(ErrorCode.NONE)
  const { bytes } = groups.memory
  replicas.resign(0, 2)
  expect(groups.memory.bytes).toBe(0)
  replicas.elect(0, 3)
  await scheduler.advance(10_000)
  expect([[...groups.groups()].length, groups.memory.bytes]).toEqual([count, bytes])
  expect(bytes).toBeGreaterThan(BYTES_MAX)
  expect(await commits('new')).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  for (let index = 1; index < count; index++) await run(operations.deleteGroup, { groupId: `group ${index}` })
  await scheduler.advance(10_000)
  expect(await commits('new')).toBe(ErrorCode.NONE)
})

test('unused member IDs release their memory soon', async () => {
  const { scheduler, run, commits } = await world()
  for (let time = 0; time < 200; time++) await run(operations.joinGroup, { ...join, groupId: 'one' })
  expect(await commits('new')).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  await scheduler.advance(1_000)
  expect(await commits('new')).toBe(ErrorCode.NONE)
})

test('rejoining members use no additional memory', async () => {
  const { run, commits } = await world()
  for (let time = 0; time < 200; time++) await run(operations.shareGroupHeartbeat, { ...SUBSCRIBED, groupId: 'one' })
  expect(await commits('new')).toBe(ErrorCode.NONE)
})

test('member metadata counts toward the limit', async () => {
  const { groups, run, commits } = await world()
  const protocols = [{ name: 'range', metadata: Buffer.alloc(60_000) }]
  const { memberId } = await run(operations.joinGroup, { ...join, groupId: 'one', protocols: join.protocols })
  void groups.run(operations.joinGroup, CLIENT, { ...join, groupId: 'one', memberId, protocols })
  expect(groups.memory.bytes).toBeGreaterThan(60_000)
  const subscribedTopicNames = Array.from({ length: 1_000 }, (_, index) => `topic-${index}`)
  expect(
    (await run(operations.shareGroupHeartbeat, { ...SUBSCRIBED, groupId: 'two', subscribedTopicNames })).errorCode,
  ).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  expect(await commits('new')).toBe(ErrorCode.NONE)
  await run(operations.leaveGroup, { groupId: 'one', members: [{ memberId, groupInstanceId: null, reason: null }] })
  expect(groups.memory.bytes).toBeLessThan(10_000)
})

test('subscribed partitions count toward the limit, and share state stays counted after its members leave', async () => {
  const { groups, run } = await world()
  const consumer = { subscribedTopicRegex: null, serverAssignor: null, topicPartitions: [], knowsAllTopics: true }
  const joins = [
    (request: typeof SUBSCRIBED & GroupRequest) =>
      run(operations.consumerGroupHeartbeat, { ...request, ...consumer, maySee: () => true }),
    (request: typeof SUBSCRIBED & GroupRequest) => run(operations.shareGroupHeartbeat, request),
  ]
  const added: number[] = []
  for (const [index, joinGroup] of joins.entries()) {
    for (const name of ['secret', 'orders']) {
      const before = groups.memory.bytes
      await joinGroup({ ...SUBSCRIBED, groupId: `${name}${index}`, subscribedTopicNames: [name] })
      added.push(groups.memory.bytes - before)
    }
  }
  // "orders" has one partition more than "secret".
  expect(added[1]! - added[0]!).toBeGreaterThan(60)
  expect(added[3]! - added[2]!).toBeGreaterThan(400)
  const before = groups.memory.bytes
  await run(operations.shareGroupHeartbeat, { ...SUBSCRIBED, groupId: 'orders1', memberEpoch: -1 })
  expect(before - groups.memory.bytes).toBeLessThan(1_000)
  let count = 0
  while ((await joins[count % 2]!({ ...SUBSCRIBED, groupId: `group ${count}` })).errorCode === ErrorCode.NONE) count++
  expect(groups.memory.bytes).toBeLessThanOrEqual(BYTES_MAX)
})
