import { ApiKey, describeQuorumResponseCodec, ErrorCode, Writer } from '@kavka/protocol'
import type { DescribeQuorumResponse, Encodable, NodeId } from '@kavka/protocol'
import { nodeRequest } from '../node-request.ts'
import { ControllerNode, outcomeOf } from '../testing/controller-node.ts'
import { OPERATIONS_QUEUED_MAX } from './operation-queue.ts'

describe('becoming active', () => {
  test('happens only once the first entry of its epoch is committed', async () => {
    const node = new ControllerNode()
    expect(await node.request(ApiKey.UnregisterBroker, 0, { brokerId: 1 })).toEqual({
      kind: 'not-controller',
      leaderId: null,
    })
    node.quorum.lead()
    expect(await node.request(ApiKey.UnregisterBroker, 0, { brokerId: 1 })).toEqual({
      kind: 'not-controller',
      leaderId: null,
    })
    expect(node.controller.metrics.activeControllerCount).toBe(0)
    node.quorum.commit()
    expect(node.controller.isActive).toBe(true)
    node.quorum.follow(101)
    expect(await node.request(ApiKey.UnregisterBroker, 0, { brokerId: 1 })).toEqual({
      kind: 'not-controller',
      leaderId: 101,
    })
  })

  test('proposes nothing after the ID of the log until the ID is committed', async () => {
    const node = new ControllerNode()
    node.quorum.lead()
    node.quorum.commit()
    for (let round = 0; round < 2; round++) {
      void node.controller.handle(
        nodeRequest(1 as NodeId, { apiKey: ApiKey.UnregisterBroker, apiVersion: 0, body: { brokerId: 1 } }),
      )
      await node.scheduler.advance(10)
    }
    expect(node.quorum.log).toHaveLength(2)
    node.quorum.commit()
    await node.scheduler.advance(10)
    expect(node.quorum.log).toHaveLength(3)
    expect(node.loader.identify([]).id).toMatch(/^[1-9]\d*-[\w-]{22}$/)
  })

  test('writes the features of a new cluster only once', async () => {
    const node = await new ControllerNode({ 'min.insync.replicas': '2' }).activate()
    expect(Object.fromEntries(node.loader.image.features)).toEqual({
      'kavka.format.level': 5,
      'metadata.version': 30,
      'transaction.version': 2,
      'eligible.leader.replicas.version': 1,
      'group.version': 1,
      'share.version': 1,
      'streams.version': 1,
    })
    expect(node.loader.image.configs.get('4:')).toEqual(new Map([['min.insync.replicas', '2']]))
    node.quorum.follow(101)
    const { length } = node.quorum.log
    await node.activate()
    expect(node.quorum.log.length).toBe(length + 1)
    expect(node.controller.metrics.newActiveControllersTotal).toBe(2)
  })
})

describe('requests', () => {
  test('from clients wait until all nodes know the commit, but those from nodes do not', async () => {
    const node = await new ControllerNode().activate()
    let known = (): void => {}
    node.quorum.spread = new Promise((resolve) => (known = resolve))
    const resources = [
      { resourceType: 4, resourceName: '', configs: [{ name: 'log.retention.ms', configOperation: 0, value: '1000' }] },
    ]
    const alter = (principal: string) =>
      outcomeOf(
        node.controller.handle({
          apiKey: ApiKey.IncrementalAlterConfigs,
          apiVersion: 1,
          body: { resources, validateOnly: false },
          principal,
          clientId: 'c',
          clientHost: 'h',
          listener: 'L',
        }),
      )
    const [ofClient, ofNode] = [alter('User:a'), alter('Node:1')]
    const reading = outcomeOf(node.request(ApiKey.ListPartitionReassignments, 0, { timeoutMs: 1_000, topics: null }))
    await node.settle()
    expect([ofClient.value, reading.value, ofNode.value]).toEqual([
      null,
      null,
      expect.objectContaining({ kind: 'answered' }),
    ])
    let isHandedOver = false
    void node.controller.handOver().then(() => (isHandedOver = true))
    await node.scheduler.advance(100)
    expect(isHandedOver).toBe(false)
    known()
    await node.scheduler.advance(10)
    const answered = expect.objectContaining({ kind: 'answered' }) as unknown
    expect([ofClient.value, reading.value, isHandedOver]).toEqual([answered, answered, true])
  })

  test('are accepted again by a controller that handed over and was re-elected', async () => {
    const node = await new ControllerNode().activate()
    await node.controller.handOver()
    expect(await node.register(1)).toMatchObject({ kind: 'not-controller' })
    node.quorum.follow(101)
    await node.activate()
    const reply = outcomeOf(node.register(1))
    await node.settle()
    expect(reply.value).toMatchObject({ kind: 'answered', body: { errorCode: ErrorCode.NONE } })
  })

  test('complete only after the commit', async () => {
    const node = await new ControllerNode().activate()
    const reply = outcomeOf(node.register(1))
    await node.scheduler.advance(100)
    expect(reply.value).toBeNull()
    expect(node.loader.image.brokers.size).toBe(0)
    node.quorum.commit()
    await node.scheduler.advance(0)
    expect(reply.value).toMatchObject({
      kind: 'answered',
      body: { errorCode: 0, brokerEpoch: node.loader.image.offset },
    })
  })

  test('that are read-only wait for a later entry to commit, using a no-op if needed', async () => {
    const node = await new ControllerNode().activate()
    const { length } = node.quorum.log
    // A received fetch does not prove that nothing has happened since the fetch was sent.
    node.quorum.otherFetchesMs = [node.scheduler.wallMs(), node.scheduler.wallMs()]
    const replies = [7, 8].map((brokerId) => outcomeOf(node.request(ApiKey.UnregisterBroker, 0, { brokerId })))
    await node.scheduler.advance(100)
    expect(replies.map(({ value }) => value)).toEqual([null, null])
    expect(node.quorum.log.length).toBe(length + 1)
    node.quorum.commit()
    await node.scheduler.advance(0)
    for (const { value } of replies) expect(value).toMatchObject({ kind: 'answered' })
  })

  test('that are read-only share the commit of other requests in the same tick', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    const { length } = node.quorum.log
    const nothing = outcomeOf(node.request(ApiKey.UnregisterBroker, 0, { brokerId: 7 }))
    const topic = outcomeOf(node.createTopic('t', [1]))
    await node.scheduler.advance(10)
    expect([nothing.value, topic.value]).toEqual([null, null])
    node.quorum.commit()
    await node.scheduler.advance(0)
    expect(nothing.value).toMatchObject({ kind: 'answered' })
    expect(topic.value).toMatchObject({ body: { topics: [{ errorCode: 0 }] } })
    expect(node.quorum.log.length).toBe(length + 1)
  })

  test('read-only heartbeats wait while the leader lease is expired', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    const { quorum, scheduler } = node
    const heartbeat = () => outcomeOf(node.heartbeat(1))
    quorum.otherFetchesMs = [-1, scheduler.wallMs() - 900]
    const prompt = heartbeat()
    await scheduler.advance(0)
    expect(prompt.value).toMatchObject({ kind: 'answered' })
    await scheduler.advance(200)
    const late = heartbeat()
    await scheduler.advance(500)
    expect(late.value).toBeNull()
    quorum.otherFetchesMs = [-1, scheduler.wallMs()]
    await scheduler.advance(50)
    expect(late.value).toMatchObject({ kind: 'answered' })
  })

  test('are rejected when too many are pending', async () => {
    const node = await new ControllerNode().activate()
    node.quorum.otherFetchesMs = [-1, -1]
    const replies: ReturnType<typeof outcomeOf>[] = []
    for (let round = 0; round < 11; round++) {
      for (let i = 0; i < OPERATIONS_QUEUED_MAX / 10; i++)
        replies.push(outcomeOf(node.request(ApiKey.UnregisterBroker, 0, { brokerId: 7 })))
      await node.scheduler.advance(1)
    }
    const turnedAway = replies.map(({ value }, index) => (value === null ? -1 : index)).filter((index) => index >= 0)
    expect([turnedAway.length, turnedAway[0]]).toEqual([OPERATIONS_QUEUED_MAX / 10, OPERATIONS_QUEUED_MAX])
    expect(replies.at(-1)!.value).toMatchObject({ kind: 'not-controller' })
  })

  test('from clients cannot crowd out fencing and heartbeats', async () => {
    const node = await (await new ControllerNode().activate()).start(1, 2)
    for (let i = 0; i < OPERATIONS_QUEUED_MAX; i++) void node.request(ApiKey.UnregisterBroker, 0, { brokerId: 7 })
    node.verdicts.set(9001, 'refused')
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    const report = { brokerId: 2, brokerEpoch: node.epochOf(2), currentMetadataOffset: node.loader.image.offset }
    const body = {
      ...report,
      wantFence: false,
      wantShutDown: false,
      fullLogDirs: [],
      offlineLogDirs: [],
      cordonedLogDirs: null,
    }
    const heartbeat = outcomeOf(
      node.controller.handle(nodeRequest(2 as NodeId, { apiKey: ApiKey.BrokerHeartbeat, apiVersion: 1, body })),
    )
    await node.settle(1)
    expect(node.isFenced(1)).toBe(true)
    expect(heartbeat.value).toMatchObject({ kind: 'answered', body: { isFenced: false } })
  })

  test('that are read-only get no result from a deposed leader', async () => {
    const node = await new ControllerNode().activate()
    node.quorum.otherFetchesMs = [-1, -1]
    const reply = outcomeOf(node.request(ApiKey.UnregisterBroker, 0, { brokerId: 7 }))
    await node.scheduler.advance(500)
    expect(reply.value).toBeNull()
    node.quorum.follow(101)
    await node.scheduler.advance(50)
    expect(reply.value).toEqual({ kind: 'not-controller', leaderId: 101 })
  })

  test('see earlier proposals and complete only after those are committed', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    const first = outcomeOf(node.createTopic('t', [1]))
    const second = outcomeOf(node.createTopic('t', [1]))
    await node.scheduler.advance(10)
    expect([first.value, second.value]).toEqual([null, null])
    node.quorum.commit()
    await node.scheduler.advance(0)
    expect(first.value).toMatchObject({ body: { topics: [{ errorCode: 0 }] } })
    expect(second.value).toMatchObject({ body: { topics: [{ errorCode: ErrorCode.TOPIC_ALREADY_EXISTS }] } })
  })

  test('in the same tick share one proposal', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    const { appends } = node.quorum
    const { length } = node.quorum.log
    for (let i = 0; i < 50; i++) void node.createTopic(`t${i}`, [1])
    await node.settle()
    expect(node.loader.image.topics.byId.size).toBe(50)
    expect([node.quorum.appends - appends, node.quorum.log.length - length]).toEqual([1, 1])
  })

  test('two registrations of a broker in the same tick get different epochs', async () => {
    const node = await new ControllerNode().activate()
    const replies = [outcomeOf(node.register(1, 1)), outcomeOf(node.register(1, 2))]
    await node.settle()
    const [first, second] = replies.map(({ value }) => (value as { body: { brokerEpoch: number } }).body.brokerEpoch)
    expect(second).toBeGreaterThan(first!)
    expect(node.epochOf(1)).toBe(second)
  })

  test('wait while the quorum accepts no more proposals', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    void node.register(2)
    await node.scheduler.advance(0)
    node.quorum.refuses = true
    let offers = 0
    const append = node.quorum.append.bind(node.quorum)
    node.quorum.append = (...proposal) => (offers++, append(...proposal))
    const reply = outcomeOf(node.createTopic('t', [1]))
    await node.scheduler.advance(1_000)
    void node.createTopic('u', [1])
    await node.scheduler.advance(1_000)
    // Only a commit makes room.
    expect(offers).toBe(1)
    node.quorum.refuses = false
    node.quorum.commit()
    await node.settle(1000)
    expect(reply.value).toMatchObject({ kind: 'answered', body: { topics: [{ errorCode: 0 }] } })
  })

  test('for an unknown API return UNSUPPORTED_VERSION', async () => {
    const node = await new ControllerNode().activate()
    const reply = outcomeOf(node.request(ApiKey.Produce, 9, {}))
    await node.settle()
    expect(reply.value).toEqual({ kind: 'answered', body: { errorCode: ErrorCode.UNSUPPORTED_VERSION } })
  })

  test.each([0, 1, 2])('the DescribeQuorum v%i response can be encoded', async (version) => {
    const node = await new ControllerNode().activate()
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const reply = outcomeOf(node.request(ApiKey.DescribeQuorum, version, { topics }))
    await node.settle()
    const { body } = reply.value as { body: Encodable<DescribeQuorumResponse> }
    expect(() => describeQuorumResponseCodec.encode(new Writer(), body, version)).not.toThrow()
  })

  test('DescribeQuorum describes only the metadata partition', async () => {
    const node = await new ControllerNode().activate()
    const ask = async (...partitionIndexes: number[]): Promise<unknown> => {
      const topics = [
        { topicName: '__cluster_metadata', partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })) },
      ]
      const reply = outcomeOf(node.request(ApiKey.DescribeQuorum, 2, { topics }))
      await node.settle()
      return reply.value
    }
    const currentVoters = [{ replicaId: 100, lastFetchTimestamp: 5, lastCaughtUpTimestamp: 4 }]
    expect(await ask(0)).toMatchObject({
      body: { topics: [{ partitions: [{ errorCode: 0, leaderId: 100, leaderEpoch: 1, currentVoters }] }] },
    })
    const unknown = { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
    expect(await ask(0, 1)).toMatchObject({ body: { topics: [{ partitions: [unknown, unknown] }] } })
  })
})

test('a broker is not unfenced in the tick that fences it, because it cannot have replayed the fencing', async () => {
  const node = await (await new ControllerNode().activate()).start(1, 2)
  void node.heartbeat(1, { wantFence: true })
  void node.heartbeat(1)
  await node.settle()
  expect(node.isFenced(1)).toBe(true)
  void node.heartbeat(1)
  await node.settle()
  expect(node.isFenced(1)).toBe(false)
})

test('a heartbeat in the tick that expires a session does not unfence the broker', async () => {
  const node = await (await new ControllerNode().activate()).start(1, 2)
  await node.scheduler.advance(8_500)
  void node.heartbeat(2)
  node.scheduler.after(500, () => void node.scheduler.after(20, () => void node.heartbeat(1)))
  await node.settle(520)
  expect([node.isFenced(1), node.isFenced(2)]).toEqual([true, false])
})

describe('loss of leadership', () => {
  test('proposed operations have an unknown outcome, and queued ones are not applied', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    const proposed = outcomeOf(node.createTopic('t', [1]))
    await node.scheduler.advance(0)
    const waiting = outcomeOf(node.createTopic('u', [1]))
    node.quorum.follow(101)
    await node.scheduler.advance(0)
    expect(proposed.value).toEqual({ kind: 'unreachable' })
    expect(waiting.value).toEqual({ kind: 'not-controller', leaderId: 101 })
    await node.activate()
    expect(node.loader.image.topics.byId.size).toBe(0)
    const again = outcomeOf(node.createTopic('t', [1]))
    await node.settle()
    expect(again.value).toMatchObject({ body: { topics: [{ errorCode: 0 }] } })
  })

  test('a result based on uncommitted records is not returned', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    void node.createTopic('t', [1])
    const question = outcomeOf(node.createTopic('t', [1]))
    await node.scheduler.advance(0)
    node.quorum.follow(101)
    await node.scheduler.advance(0)
    expect(question.value).toEqual({ kind: 'not-controller', leaderId: 101 })
  })
})

test('unclean election begins as soon as the topic allows it, and is counted', async () => {
  const node = await (await new ControllerNode().activate()).start(1, 2)
  void node.createTopic('t', [1, 2])
  await node.settle()
  for (const id of [2, 1]) {
    void node.heartbeat(id, { wantFence: true })
    await node.settle()
  }
  void node.heartbeat(2)
  await node.settle()
  expect(node.partition('t').leader).toBeNull()
  expect(node.controller.metrics.offlinePartitionsCount).toBe(1)
  void node.reportLog(2, 't')
  await node.settle()
  await node.settle(2_000)
  expect(node.partition('t').leader).toBeNull()
  const configs = [{ name: 'unclean.leader.election.enable', configOperation: 0, value: 'true' }]
  void node.request(ApiKey.IncrementalAlterConfigs, 1, {
    resources: [{ resourceType: 2, resourceName: 't', configs }],
    validateOnly: false,
  })
  await node.settle()
  await node.settle()
  expect(node.partition('t').leader).toBe(2)
  expect(node.controller.metrics).toMatchObject({
    uncleanLeaderElectionsTotal: 1,
    riskyLeaderElectionsTotal: 1,
    offlinePartitionsCount: 0,
    activeBrokerCount: 1,
    fencedBrokerCount: 1,
    globalTopicCount: 1,
    globalPartitionCount: 1,
    metadataErrorCount: 0,
  })
})

test('a requested unclean election waits for a report that is in flight', async () => {
  const node = await (await new ControllerNode().activate()).start(1, 2)
  void node.createTopic('t', [1, 2])
  await node.settle()
  void node.alterIsr('t', [1])
  void node.heartbeat(1, { wantFence: true })
  await node.settle()
  void node.request(ApiKey.ElectLeaders, 2, { electionType: 1, topicPartitions: null, timeoutMs: 0 })
  await node.settle(100)
  void node.reportLog(2, 't')
  await node.settle()
  expect(node.partition('t').leader).toBe(2)
})
