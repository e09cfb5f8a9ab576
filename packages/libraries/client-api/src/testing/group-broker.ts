/** A mock broker with one topic, `t`, and a group that has one member at a time. */
import { metadataOf, MockBroker } from '@kavka/client/testing'
import { buildBatch, ErrorCode } from '@kavka/protocol'
import type { FetchRequest, JoinGroupRequest, OffsetCommitRequest, Uuid } from '@kavka/protocol'
import { Kafka } from '../kafka.ts'
import type { Consumer, ConsumerConfig } from '../types/consumer.ts'
import type { KafkaConfig } from '../types/kafka.ts'
import { logLevel } from '../types/logger.ts'
import type { LogEntry, LoggerEntryContent } from '../types/logger.ts'

const RECORDS_PER_FETCH = 3
const EARLIEST = -2

export class GroupBroker {
  readonly mock: MockBroker
  /** The log end offset of each partition. */
  readonly ends: number[]
  readonly committed: number[]
  /** The highest offset that was fetched from each partition. */
  readonly fetched: number[]
  topicId = 'AAAAAAAAAAAAAAAAAAAAAw' as Uuid
  generation = 0
  logStartOffset = 0
  /** The log entries of the consumers, at level WARN and above. */
  readonly logs: LoggerEntryContent[] = []
  /** The error of heartbeats until the next join. UNKNOWN_MEMBER_ID also rejects commits. */
  groupError: number = ErrorCode.NONE
  readonly #committedEpochs: number[] = []
  /** The offset at which the second leader epoch starts. */
  #truncatedAt = Infinity
  readonly #consumers: Consumer[] = []

  private constructor(mock: MockBroker, ends: readonly number[]) {
    this.mock = mock
    this.ends = [...ends]
    this.committed = ends.map(() => -1)
    this.fetched = ends.map(() => -1)
    const coordinator = { nodeId: 1, host: '', port: 0, errorCode: 0, errorMessage: null }
    mock.handlers = {
      Metadata: () => this.#metadata(),
      FindCoordinator: ({ coordinatorKeys }) => ({ coordinators: [{ ...coordinator, key: coordinatorKeys[0]! }] }),
      JoinGroup: (request) => this.#join(request),
      SyncGroup: ({ assignments }) => ({ assignment: assignments[0]!.assignment }),
      Heartbeat: () => ({ errorCode: this.groupError }),
      LeaveGroup: () => ({}),
      OffsetFetch: () =>
        this.#offsets((partitionIndex) => ({
          committedOffset: this.committed[partitionIndex] ?? -1,
          committedLeaderEpoch: this.#committedEpochs[partitionIndex] ?? -1,
        })),
      ListOffsets: ({ topics }) =>
        this.#offsets((index) => ({
          offset: topics[0]!.partitions[0]!.timestamp === EARLIEST ? this.logStartOffset : this.ends[index],
        })),
      OffsetForLeaderEpoch: () => ({
        topics: [
          { topic: 't', partitions: [{ errorCode: 0, partition: 0, leaderEpoch: 0, endOffset: this.#truncatedAt }] },
        ],
      }),
      OffsetCommit: (request) => this.#commit(request),
      Fetch: (request) => this.#fetch(request),
    }
  }

  static async start(...ends: readonly number[]): Promise<GroupBroker> {
    return new GroupBroker(await MockBroker.start(), ends)
  }

  /** Returns a consumer that is subscribed to the topic. */
  async consumer(
    config: Partial<ConsumerConfig> = {},
    fromBeginning = true,
    client: Partial<KafkaConfig> = {},
  ): Promise<Consumer> {
    const retry = { retries: 1, initialRetryTime: 1 }
    const logCreator = () => (entry: LogEntry) => void this.logs.push(entry.log)
    const kafka = new Kafka({ brokers: [this.mock.address], logLevel: logLevel.WARN, logCreator, retry, ...client })
    const consumer = kafka.consumer({ groupId: 'g', heartbeatInterval: 5, maxWaitTimeInMs: 60_000, ...config })
    this.#consumers.push(consumer)
    await consumer.subscribe({ topic: 't', fromBeginning })
    return consumer
  }

  /** Starts the second leader epoch, with a leader that lacks the end of the log. */
  elect({ truncatedAt }: { readonly truncatedAt: number }): void {
    this.#truncatedAt = truncatedAt
  }

  get #leaderEpoch(): number {
    return this.#truncatedAt === Infinity ? 0 : 1
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#consumers.map((consumer) => consumer.disconnect()))
    await this.mock.stop()
  }

  #metadata(): object {
    const metadata = metadataOf([{ nodeId: 1, port: this.mock.port }], [{ name: 't', leaders: this.ends.map(() => 1) }])
    const partitions = metadata.topics![0]!.partitions.map((one) => ({ ...one, leaderEpoch: this.#leaderEpoch }))
    return { ...metadata, topics: [{ ...metadata.topics![0], partitions, topicId: this.topicId }] }
  }

  #join({ protocols }: JoinGroupRequest): object {
    const { name, metadata } = protocols[0]!
    const memberId = `member-${++this.generation}`
    this.groupError = ErrorCode.NONE
    const members = [{ memberId, metadata }]
    return { generationId: this.generation, protocolName: name, memberId, leader: memberId, members }
  }

  #offsets(fields: (partitionIndex: number) => object): object {
    const partitions = this.ends.map((_, partitionIndex) => ({ partitionIndex, ...fields(partitionIndex) }))
    return { topics: [{ name: 't', partitions }] }
  }

  #commit({ topics }: OffsetCommitRequest): object {
    const errorCode = this.groupError === ErrorCode.UNKNOWN_MEMBER_ID ? this.groupError : ErrorCode.NONE
    for (const { partitionIndex, committedOffset, committedLeaderEpoch } of errorCode === ErrorCode.NONE
      ? topics[0]!.partitions
      : []) {
      this.committed[partitionIndex] = committedOffset
      this.#committedEpochs[partitionIndex] = committedLeaderEpoch
    }
    return this.#offsets(() => ({ errorCode }))
  }

  /** A long poll without records never ends. */
  #fetch({ topics, maxWaitMs }: FetchRequest): object | 'silence' {
    if (topics[0]!.topicId !== this.topicId) return { errorCode: ErrorCode.UNKNOWN_TOPIC_ID }
    const partitions = topics[0]!.partitions.map(({ partition, fetchOffset }) => {
      const highWatermark = this.ends[partition]!
      const count = fetchOffset < this.logStartOffset ? -1 : Math.min(RECORDS_PER_FETCH, highWatermark - fetchOffset)
      const batch = Array.from({ length: count }, () => ({ timestamp: 1, key: null, value: Buffer.from('v') }))
      this.fetched[partition] = Math.max(this.fetched[partition] ?? -1, fetchOffset)
      const records =
        count > 0 ? buildBatch(batch, { baseOffset: fetchOffset, partitionLeaderEpoch: this.#leaderEpoch }) : null
      const errorCode = count < 0 ? ErrorCode.OFFSET_OUT_OF_RANGE : ErrorCode.NONE
      return { partitionIndex: partition, errorCode, highWatermark, records }
    })
    if (maxWaitMs > 500 && partitions.every(({ records }) => records === null)) return 'silence'
    return { responses: [{ topicId: this.topicId, partitions }] }
  }
}
