/**
 * ListOffsets 1–11: looks up offsets by timestamp or by a special timestamp value. Errors are per partition, and a
 * duplicate partition returns INVALID_REQUEST.
 * v2 adds the isolation level and v4 leader epochs (KIP-320). v5 returns OFFSET_NOT_AVAILABLE instead of
 * LEADER_NOT_AVAILABLE (KIP-207). Special timestamps: -3 max timestamp (v7, KIP-734), -4 earliest local (v8, KIP-405),
 * -5 latest tiered (v9, KIP-1005), -6 earliest pending upload (v11, KIP-1023).
 * For replica ID -2, the latest offset is the log end offset. Unlike in Kafka, only the leader serves that request.
 */
import { TimeSlicer } from '@kavka/kernel'
import type { TopicImage } from '@kavka/controller'
import { ApiKey, DEBUGGING_REPLICA_ID, ErrorCode } from '@kavka/protocol'
import type { Encodable, ListOffsetsRequest, ListOffsetsResponse } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import type { OffsetQuery } from '@kavka/replication'
import { offsetGapsOf } from '@kavka/controller'
import type { ApiHandler } from '../handler.ts'
import type { May } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { errorOfPartition, topicByName } from '../topic-lookup.ts'

type Topic = ListOffsetsRequest['topics'][number]
type Partition = Topic['partitions'][number]
type TopicResponse = Encodable<ListOffsetsResponse['topics'][number]>
type PartitionResponse = Encodable<ListOffsetsResponse['topics'][number]['partitions'][number]>

const versionMinBySpecialTimestamp: ReadonlyMap<number, number> = new Map([
  [-1, 1],
  [-2, 1],
  [-3, 7],
  [-4, 8],
  [-5, 9],
  [-6, 11],
])
const OFFSET_NOT_AVAILABLE_VERSION_MIN = 5
const READ_COMMITTED = 1

export const listOffsetsHandler: ApiHandler<ListOffsetsRequest, ListOffsetsResponse, BrokerServices, 'Describe Topic'> =
  {
    apiKey: ApiKey.ListOffsets,
    versions: [1, 11],
    async handle(request, context, services, may) {
      const duplicates = duplicatesIn(request)
      const lookup = new OffsetLookup(request, context, services, may)
      return { kind: 'response', body: { topics: await lookup.topics(request.topics, duplicates) } }
    },
  }

function isolationOf({ replicaId, isolationLevel }: ListOffsetsRequest): OffsetQuery['isolation'] {
  if (replicaId === DEBUGGING_REPLICA_ID) return 'log_end'
  return isolationLevel === READ_COMMITTED ? 'read_committed' : 'read_uncommitted'
}

function duplicatesIn(request: ListOffsetsRequest): ReadonlySet<string> {
  const seen = new Set<string>()
  const duplicates = new Set<string>()
  for (const { name, partitions } of request.topics) {
    for (const { partitionIndex } of partitions) {
      const key = `${name}-${partitionIndex}`
      if (seen.has(key)) duplicates.add(key)
      seen.add(key)
    }
  }
  return duplicates
}

class OffsetLookup {
  readonly #isolation: OffsetQuery['isolation']
  readonly #includesGaps: boolean
  readonly #context: RequestContext
  readonly #services: BrokerServices
  readonly #may: May<'Describe Topic'>
  readonly #slicer: TimeSlicer

  constructor(
    request: ListOffsetsRequest,
    context: RequestContext,
    services: BrokerServices,
    may: May<'Describe Topic'>,
  ) {
    this.#isolation = isolationOf(request)
    this.#includesGaps = request.includeGaps
    this.#context = context
    this.#services = services
    this.#may = may
    this.#slicer = new TimeSlicer(services.scheduler)
  }

  async topics(asked: readonly Topic[], duplicates: ReadonlySet<string>): Promise<TopicResponse[]> {
    const answers: TopicResponse[] = []
    for (const topic of asked) answers.push({ name: topic.name, partitions: await this.#topic(topic, duplicates) })
    return answers
  }

  /**
   * Partitions are looked up sequentially, because a request may list thousands and a timestamp lookup reads from disk.
   */
  async #topic(topic: Topic, duplicates: ReadonlySet<string>): Promise<PartitionResponse[]> {
    const found = topicByName(topic.name, this.#may('Describe Topic', topic.name), this.#services)
    const answers: PartitionResponse[] = []
    const answered = new Set<number>()
    for (const asked of topic.partitions) {
      const { partitionIndex } = asked
      if (answered.has(partitionIndex)) continue
      answered.add(partitionIndex)
      await this.#slicer.yieldIfExpired()
      if (found.kind === 'refused') answers.push({ partitionIndex, errorCode: found.errorCode })
      else if (duplicates.has(`${topic.name}-${partitionIndex}`))
        answers.push({ partitionIndex, errorCode: ErrorCode.INVALID_REQUEST })
      else answers.push(await this.#partition(found.topic, asked))
    }
    return answers
  }

  async #partition(topic: TopicImage, asked: Partition): Promise<PartitionResponse> {
    const { partitionIndex, timestamp, currentLeaderEpoch } = asked
    const rejection = errorOfPartition(topic, partitionIndex) || this.#errorOfTimestamp(timestamp)
    if (rejection !== ErrorCode.NONE) return { partitionIndex, errorCode: rejection }
    const topicPartition = { topic: topic.name, partition: partitionIndex }
    const query = { topicPartition, timestamp, currentLeaderEpoch, isolation: this.#isolation }
    const answer = await this.#services.replicas.listOffset(query)
    const errorCode = this.#errorForVersion(answer.errorCode)
    if (errorCode !== ErrorCode.NONE) return { partitionIndex, errorCode }
    const leaderEpoch = this.#context.apiVersion < 4 ? -1 : answer.leaderEpoch
    const found = { partitionIndex, timestamp: answer.timestampMs, offset: answer.offset, leaderEpoch }
    return this.#includesGaps ? { ...found, gaps: offsetGapsOf(this.#services.image(), topicPartition) } : found
  }

  #errorOfTimestamp(timestamp: number): number {
    if (timestamp >= 0) return ErrorCode.NONE
    const versionMin = versionMinBySpecialTimestamp.get(timestamp)
    const isServed = versionMin !== undefined && this.#context.apiVersion >= versionMin
    return isServed ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION
  }

  #errorForVersion(errorCode: number): number {
    const isTooNew = this.#context.apiVersion < OFFSET_NOT_AVAILABLE_VERSION_MIN
    return errorCode === ErrorCode.OFFSET_NOT_AVAILABLE && isTooNew ? ErrorCode.LEADER_NOT_AVAILABLE : errorCode
  }
}
