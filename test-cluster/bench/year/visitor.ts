/** A short-lived application. All its names are new, and it disappears without closing anything. */
import { sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { BatchOptions, Uuid } from '@kavka/protocol'
import type { Ask } from './checked-client.ts'

export const EVENTS = 'events'
export const COMPACTED = 'compacted'
const SESSION = { sessionTimeoutMs: 45_000, rebalanceTimeoutMs: 60_000 }
const HEARTBEAT_MS = 1_000

export class Visitor {
  readonly #name: string
  readonly #ask: Ask
  readonly #clock: Scheduler

  /** `name` is also the name of the visitor's own topic. */
  constructor(name: string, ask: Ask, clock: Scheduler) {
    this.#name = name
    this.#ask = ask
    this.#clock = clock
  }

  /** Writes a record and its tombstone. */
  async produce(topic: string, producer: BatchOptions = {}, transactionalId: string | null = null): Promise<void> {
    const [timestamp, key] = [this.#clock.wallMs(), Buffer.from(this.#name)]
    const records = [Buffer.alloc(1_000), null].map((value) => ({ timestamp, key, value }))
    const topicData = [{ name: topic, partitionData: [{ index: 0, records: buildBatch(records, producer) }] }]
    await this.#ask('Produce', 9, { transactionalId, acks: -1, timeoutMs: 10_000, topicData })
  }

  async produceIdempotently(): Promise<void> {
    const producer = await this.#initProducer(null)
    for (const topic of [EVENTS, COMPACTED, this.#name]) await this.produce(topic, { ...producer, baseSequence: 0 })
  }

  async transact(end: 'commit' | 'abort' | 'time-out'): Promise<void> {
    const transactionalId = this.#name
    const producer = await this.#initProducer(transactionalId)
    const identity = { transactionalId, ...producer }
    await this.#ask('AddPartitionsToTxn', 3, {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producer.producerId,
      v3AndBelowProducerEpoch: producer.producerEpoch,
      v3AndBelowTopics: [EVENTS, COMPACTED].map((name) => ({ name, partitions: [0] })),
    })
    for (const topic of [EVENTS, COMPACTED])
      await this.produce(topic, { ...producer, baseSequence: 0, transactional: true }, transactionalId)
    const groupId = `transactional-${this.#name}`
    await this.#ask('AddOffsetsToTxn', 3, { ...identity, groupId })
    await this.#ask('TxnOffsetCommit', 3, { ...identity, groupId, topics: this.#offsets() })
    if (end !== 'time-out') await this.#ask('EndTxn', 3, { ...identity, committed: end === 'commit' })
  }

  async openFetchSession(): Promise<void> {
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000 }]
    const topics = [{ topic: this.#name, partitions }]
    await this.#ask('Fetch', 12, { maxWaitMs: 0, minBytes: 0, maxBytes: 10_000, sessionId: 0, sessionEpoch: 0, topics })
  }

  async joinClassicGroup(): Promise<void> {
    const groupId = `classic-${this.#name}`
    // A subscription in version 0, without topics or user data.
    const protocols = [{ name: 'range', metadata: Buffer.from('000000000000ffffffff', 'hex') }]
    const join = { groupId, ...SESSION, memberId: '', protocolType: 'consumer', protocols }
    const { memberId, generationId } = await this.#ask('JoinGroup', 3, join)
    const assignments = [{ memberId, assignment: Buffer.alloc(0) }]
    await this.#ask('SyncGroup', 3, { groupId, generationId, memberId, assignments })
    await this.#commit(groupId, memberId, generationId)
  }

  async joinConsumerGroup(): Promise<void> {
    const member = { groupId: `consumer-${this.#name}`, memberId: this.#name }
    const { memberEpoch } = await this.#ask('ConsumerGroupHeartbeat', 1, {
      ...member,
      ...SESSION,
      memberEpoch: 0,
      subscribedTopicNames: [EVENTS],
      subscribedTopicRegex: `${this.#name}.*`,
      topicPartitions: [],
    })
    await this.#commit(member.groupId, member.memberId, memberEpoch)
  }

  async joinStreamsGroup(): Promise<void> {
    const member = { groupId: `streams-${this.#name}`, memberId: this.#name }
    const { memberEpoch } = await this.#ask('StreamsGroupHeartbeat', 0, {
      ...member,
      ...SESSION,
      memberEpoch: 0,
      processId: this.#name,
      topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: [EVENTS] }] },
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    })
    await this.#commit(member.groupId, member.memberId, memberEpoch)
  }

  /** Acquires records of the visitor's topic and of `EVENTS`, and never acknowledges them. */
  async joinShareGroup(groupId: string): Promise<void> {
    const member = { groupId, memberId: this.#name }
    let topicIds: Uuid[] = []
    for (let memberEpoch = 0; topicIds.length < 2; await sleep(this.#clock, HEARTBEAT_MS)) {
      const heartbeat = { ...member, memberEpoch, subscribedTopicNames: [EVENTS, this.#name] }
      const response = await this.#ask('ShareGroupHeartbeat', 1, heartbeat)
      memberEpoch = response.memberEpoch
      topicIds = response.assignment?.topicPartitions.map(({ topicId }) => topicId) ?? []
    }
    const topics = topicIds.map((topicId) => ({ topicId, partitions: [{ partitionIndex: 0 }] }))
    const fetch = { ...member, maxWaitMs: 50, minBytes: 1, maxBytes: 100_000, maxRecords: 100, batchSize: 100, topics }
    await this.#ask('ShareFetch', 1, { ...fetch, shareSessionEpoch: 0 })
    await this.produce(this.#name)
    await this.#ask('ShareFetch', 1, { ...fetch, shareSessionEpoch: 1 })
  }

  async #initProducer(transactionalId: string | null): Promise<{ producerId: number; producerEpoch: number }> {
    const request = { transactionalId, transactionTimeoutMs: 60_000 }
    const { producerId, producerEpoch } = await this.#ask('InitProducerId', 4, request)
    return { producerId, producerEpoch }
  }

  async #commit(groupId: string, memberId: string, generationIdOrMemberEpoch: number): Promise<void> {
    await this.#ask('OffsetCommit', 9, { groupId, memberId, generationIdOrMemberEpoch, topics: this.#offsets() })
  }

  #offsets(): { name: string; partitions: { partitionIndex: number; committedOffset: number }[] }[] {
    return [EVENTS, this.#name].map((name) => ({ name, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }))
  }
}
