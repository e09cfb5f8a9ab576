/** Fills a cluster with topics, groups, ACLs, quotas, users and transactions, all in proportion to one size. */
import { buildBatch, ErrorCode, errorCodesIn, errorName } from '@kavka/protocol'
import type { ApiMessages, ApiName, Encodable, Uuid } from '@kavka/protocol'
import { MeteredCluster, SESSION_MS } from './metered-cluster.ts'

/** The topic with `size` partitions. Its followers are on node 2. Node 1 leads all partitions. */
export const WIDE = 'wide'
export const GROUP_TYPES = ['classic', 'consumer', 'share', 'streams'] as const
export type GroupType = (typeof GROUP_TYPES)[number]
export const TOPIC_RESOURCE = 2
export const ALLOW_READ = { host: '*', operation: 3, permissionType: 3 }
export const CREDENTIAL = { mechanism: 1, iterations: 4_096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) }
const HEARTBEATS: Partial<Record<string, `${'Consumer' | 'Share' | 'Streams'}GroupHeartbeat`>> = {
  consumer: 'ConsumerGroupHeartbeat',
  share: 'ShareGroupHeartbeat',
  streams: 'StreamsGroupHeartbeat',
}
/** In each partition. */
const WIDE_BATCHES = 3
const CONCURRENCY = 20
const CREATED_AT_ONCE = 5_000

export const times = <Item>(length: number, item: (index: number) => Item): Item[] =>
  Array.from({ length }, (_, index) => item(index))

export class LargeState {
  readonly cluster = new MeteredCluster()
  readonly size: number
  /** The number of members of a large group, and of small groups of each type. */
  readonly tenth: number
  /** The producer of each open transaction `transaction-N`. */
  readonly producerIds: number[] = []
  #nameCount = 0

  constructor(size: number) {
    this.size = size
    this.tenth = size / 10
  }

  async build(): Promise<void> {
    const { cluster, size } = this
    await cluster.start(1)
    for (const [keyType, key] of ['group', 'transaction', 'group:AAAAAAAAAAAAAAAAAAAAAQ:0'].entries())
      await this.retry('FindCoordinator', { keyType, coordinatorKeys: [key] })
    await this.createTopics(times(size, (index) => `topic-${index}`))
    await cluster.start(2)
    const assignments = times(size / 2, (partitionIndex) => ({ partitionIndex, brokerIds: [1, 2] }))
    await this.must('CreateTopics', { topics: [{ name: WIDE, numPartitions: -1, replicationFactor: -1, assignments }] })
    await this.must('CreatePartitions', { topics: [{ name: WIDE, count: size, assignments }] })
    await this.#fillWideTopic()
    await this.#secure()
    await this.each(size, (index) => this.commit(`group-${index}`, `topic-${index}`, 1))
    await this.each(size, async (index) => {
      this.producerIds[index] = (await this.beginTransaction(`transaction-${index}`, `topic-${index}`, 1)).producerId
    })
    await this.beginTransaction('transaction-large', WIDE, size)
    for (const type of GROUP_TYPES) {
      await this.each(this.tenth, (index) => this.join(type, `${type}-${index}`, 0, [`topic-${index}`]))
      if (type === 'classic' || type === 'consumer') await this.commit(`${type}-large`, WIDE, size)
      await this.joinAll(type, `${type}-large`)
    }
    cluster.closeConnections()
    await cluster.client.sleep(2_000)
  }

  /** Returns a name that no resource has had. */
  newName(): string {
    return `new-${this.#nameCount++}`
  }

  idOf(topic: string): Uuid {
    return this.cluster.image.topics.byName.get(topic)!.id
  }

  batch(): Buffer {
    return buildBatch([{ timestamp: this.cluster.client.wallMs(), key: null, value: Buffer.from('value') }])
  }

  /** Sends a request, and throws if the response has an error. */
  async must<Name extends ApiName>(
    name: Name,
    request: Encodable<ApiMessages[Name]['request']>,
    version?: number,
  ): Promise<ApiMessages[Name]['response']> {
    const response = await this.cluster.send(name, request, version)
    const [code = ErrorCode.NONE] = errorCodesIn(response)
    if (code === ErrorCode.NONE) return response
    throw new Error(`${name} failed with ${errorName(code)}: ${JSON.stringify(response).slice(0, 300)}`)
  }

  retry<Name extends ApiName>(name: Name, request: Encodable<ApiMessages[Name]['request']>): Promise<void> {
    return this.cluster.until(async () => errorCodesIn(await this.cluster.send(name, request)).length === 0)
  }

  /** Runs the tasks concurrently. They start one after another, because a burst is a load and not a request. */
  async each(count: number, task: (index: number) => Promise<unknown>, concurrency = CONCURRENCY): Promise<void> {
    let next = 0
    await Promise.all(
      times(Math.min(count, concurrency), async (worker) => {
        await this.cluster.client.sleep(worker / 4)
        while (next < count) await task(next++)
      }),
    )
  }

  /** Resolves when the logs exist. */
  async createTopics(names: readonly string[]): Promise<void> {
    const assignments = [{ partitionIndex: 0, brokerIds: [1] }]
    const topics = names.map((name) => ({ name, numPartitions: -1, replicationFactor: -1, assignments }))
    for (let at = 0; at < topics.length; at += CREATED_AT_ONCE)
      await this.must('CreateTopics', { topics: topics.slice(at, at + CREATED_AT_ONCE) })
    await this.awaitLogs(names)
  }

  awaitLogs(names: readonly string[], partitionIndex = 0): Promise<void> {
    const topics = names.slice(-1).map((name) => ({ name, partitions: [{ partitionIndex, timestamp: -1 }] }))
    return this.retry('ListOffsets', { replicaId: -1, topics })
  }

  /** Creates and deletes a topic with `tenth` partitions, and returns its ID. */
  async trashTopic(name: string): Promise<Uuid> {
    const assignments = times(this.tenth, (partitionIndex) => ({ partitionIndex, brokerIds: [1] }))
    await this.must('CreateTopics', { topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments }] })
    await this.awaitLogs([name], this.tenth - 1)
    const topicId = this.idOf(name)
    await this.must('DeleteTopics', { topics: [{ name }] })
    return topicId
  }

  commit(groupId: string, topic: string, partitionCount: number): Promise<unknown> {
    const partitions = times(partitionCount, (partitionIndex) => ({ partitionIndex, committedOffset: 0 }))
    return this.retry('OffsetCommit', { groupId, topics: [{ topicId: this.idOf(topic), partitions }] })
  }

  async initProducer(transactionalId: string): Promise<{ producerId: number; producerEpoch: number }> {
    for (;;) {
      const response = await this.cluster.send('InitProducerId', { transactionalId, transactionTimeoutMs: SESSION_MS })
      if (response.errorCode === ErrorCode.NONE)
        return { producerId: response.producerId, producerEpoch: response.producerEpoch }
      await this.cluster.client.sleep(50)
    }
  }

  async beginTransaction(transactionalId: string, name: string, partitionCount: number) {
    const producer = { transactionalId, ...(await this.initProducer(transactionalId)) }
    const topics = [{ name, partitions: times(partitionCount, (index) => index) }]
    await this.must('AddPartitionsToTxn', { transactions: [{ ...producer, topics }] })
    return producer
  }

  /** Joins `tenth` members that subscribe to the wide topic. */
  joinAll(type: GroupType, groupId: string): Promise<unknown> {
    if (type === 'classic') return this.joinClassic(groupId)
    return this.each(this.tenth, (index) => this.join(type, groupId, index, [WIDE]))
  }

  /** Joins `tenth` members, and returns the leader. */
  async joinClassic(groupId: string) {
    // The first member completes a rebalance alone, and the others wait for it to join again.
    const first = await this.#joinGroup(groupId, 0, '')
    const others = this.each(this.tenth - 1, (index) => this.#joinGroup(groupId, index + 1, ''), Infinity)
    await this.cluster.until(
      async () => (await this.must('DescribeGroups', { groups: [groupId] })).groups[0]!.members.length === this.tenth,
    )
    const [{ memberId, generationId, members }] = await Promise.all([
      this.#joinGroup(groupId, 0, first.memberId),
      others,
    ])
    this.cluster.closeConnections()
    return { groupId, memberId, generationId, memberIds: members.map((member) => member.memberId) }
  }

  /** Returns the fields that identify the member in its next request. */
  async join(type: GroupType, groupId: string, index: number, topics: readonly string[]) {
    if (type === 'classic') {
      const { memberId, generationId } = await this.#joinGroup(groupId, index, '')
      return { groupId, memberId, generationId, memberEpoch: -1 }
    }
    const member = { groupId, memberId: `member-${index}`, memberEpoch: 0, rebalanceTimeoutMs: SESSION_MS }
    const subscribed = { ...member, subscribedTopicNames: topics, topicPartitions: [] }
    const topology = { subtopologies: [{ subtopologyId: '0', sourceTopics: topics }] }
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [], topology, processId: member.memberId }
    const { memberEpoch } = await (type === 'streams'
      ? this.must('StreamsGroupHeartbeat', { ...member, ...tasks })
      : this.must(type === 'share' ? 'ShareGroupHeartbeat' : 'ConsumerGroupHeartbeat', subscribed))
    return { groupId, memberId: member.memberId, generationId: -1, memberEpoch }
  }

  /** Removes a group of any type, so that the nodes' periodic work does not grow from case to case. */
  async deleteGroup(groupId: string, memberCount = 1): Promise<void> {
    const { cluster } = this
    const { groups } = await cluster.send('ListGroups', {
      statesFilter: ['Stable', 'Assigning', 'Reconciling', 'NotReady'],
    })
    const api = HEARTBEATS[groups.find((group) => group.groupId === groupId)?.groupType ?? '']
    const leave = (index: number) => cluster.send(api!, { groupId, memberId: `member-${index}`, memberEpoch: -1 })
    if (api !== undefined) await this.each(memberCount, leave)
    await cluster.send('ShareAcknowledge', { groupId, memberId: 'member-0', shareSessionEpoch: -1 })
    await cluster.send('DeleteGroups', { groupsNames: [groupId] })
  }

  #joinGroup(groupId: string, index: number, memberId: string) {
    return this.must('JoinGroup', {
      groupId,
      memberId,
      groupInstanceId: `member-${index}`,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: SESSION_MS,
      protocolType: 'sweep',
      protocols: [{ name: 'range', metadata: Buffer.alloc(100) }],
    })
  }

  /** A retry would write again to the partitions that were ready, so the records would grow faster than the size. */
  async #fillWideTopic(): Promise<void> {
    const partitions = times(this.size, (partitionIndex) => ({ partitionIndex, timestamp: -1 }))
    await this.retry('ListOffsets', { replicaId: -1, topics: [{ name: WIDE, partitions }] })
    const records = this.batch()
    const topicData = [{ topicId: this.idOf(WIDE), partitionData: times(this.size, (index) => ({ index, records })) }]
    for (let count = 0; count < WIDE_BATCHES; count++)
      await this.must('Produce', { acks: -1, timeoutMs: 60_000, topicData })
  }

  async #secure(): Promise<void> {
    const { size } = this
    const literal = { ...ALLOW_READ, resourceType: TOPIC_RESOURCE, resourcePatternType: 3 }
    // The client is no super user, so each of its requests is checked against the ACLs.
    const own = { ...literal, resourceName: '*', principal: 'User:ANONYMOUS', operation: 2 }
    await this.must('CreateAcls', { creations: [own] })
    const creations = times(size, (at) => ({ ...literal, resourceName: `topic-${at}`, principal: `User:user-${at}` }))
    await this.must('CreateAcls', { creations })
    const ops = [{ key: 'producer_byte_rate', value: 1e9 }]
    const entries = times(size, (at) => ({ entity: [{ entityType: 'user', entityName: `user-${at}` }], ops }))
    await this.must('AlterClientQuotas', { entries })
    const upsertions = times(size, (at) => ({ ...CREDENTIAL, name: `user-${at}` }))
    await this.must('AlterUserScramCredentials', { upsertions })
  }
}
