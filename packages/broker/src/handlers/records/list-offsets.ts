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
import type { OffsetAnswer, OffsetQuery } from '@kavka/replication'
import { offsetGapsOf } from '@kavka/controller'
import type { ApiHandler } from '../handler.ts'
import type { May } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { errorCodesOfTopics, errorOfPartition, topicByName } from '../topic-lookup.ts'

type Topic = ListOffsetsRequest['topics'][number]
type Partition = Topic['partitions'][number]
type TopicResponse = Encodable<ListOffsetsResponse['topics'][number]>
type PartitionResponse = Encodable<ListOffsetsResponse['topics'][number]['partitions'][number]>
type Duplicates = ReadonlyMap<string, ReadonlySet<number>>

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
/** Reading the clock takes as long as looking up a log end offset. */
const STEPS_PER_CLOCK_READ = 32

export const listOffsetsHandler: ApiHandler<ListOffsetsRequest, ListOffsetsResponse, BrokerServices, 'Describe Topic'> =
  {
    apiKey: ApiKey.ListOffsets,
    versions: [1, 11],
    async handle(request, context, services, may) {
      const lookup = new OffsetLookup(request, context, services, may)
      const topics = await lookup.topics(request.topics, duplicatesIn(request))
      return { kind: 'response', body: { topics }, errorCodes: errorCodesOfTopics(topics) }
    },
  }

function isolationOf({ replicaId, isolationLevel }: ListOffsetsRequest): OffsetQuery['isolation'] {
  if (replicaId === DEBUGGING_REPLICA_ID) return 'log_end'
  return isolationLevel === READ_COMMITTED ? 'read_committed' : 'read_uncommitted'
}

/** Returns the partitions that the request lists more than once, by topic. */
function duplicatesIn(request: ListOffsetsRequest): Duplicates {
  const seen = new Map<string, Set<number>>()
  const duplicates = new Map<string, Set<number>>()
  for (const { name, partitions } of request.topics) {
    const indexes = seen.getOrInsert(name, new Set())
    for (const { partitionIndex } of partitions) {
      if (indexes.has(partitionIndex)) duplicates.getOrInsert(name, new Set()).add(partitionIndex)
      else indexes.add(partitionIndex)
    }
  }
  return duplicates
}

function distinct(partitions: readonly Partition[]): Iterable<Partition> {
  return new Map(partitions.map((partition) => [partition.partitionIndex, partition])).values()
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

  /** Looks up the partitions sequentially, because a request may list thousands and a lookup by time reads a file. */
  async topics(asked: readonly Topic[], duplicates: Duplicates): Promise<TopicResponse[]> {
    const responses: TopicResponse[] = []
    let steps = 0
    for (const { name, partitions: queries } of asked) {
      const found = topicByName(name, this.#may('Describe Topic', name), this.#services)
      const repeated = duplicates.get(name)
      const partitions: PartitionResponse[] = []
      for (const query of repeated === undefined ? queries : distinct(queries)) {
        const { partitionIndex } = query
        if (++steps % STEPS_PER_CLOCK_READ === 0 && this.#slicer.isOver) await this.#slicer.next()
        if (found.kind === 'refused') partitions.push({ partitionIndex, errorCode: found.errorCode })
        else if (repeated?.has(partitionIndex))
          partitions.push({ partitionIndex, errorCode: ErrorCode.INVALID_REQUEST })
        else {
          const response = this.#partition(found.topic, query)
          partitions.push(response instanceof Promise ? await response : response)
        }
      }
      responses.push({ name, partitions })
    }
    return responses
  }

  #partition(topic: TopicImage, asked: Partition): PartitionResponse | Promise<PartitionResponse> {
    const { partitionIndex, timestamp, currentLeaderEpoch } = asked
    const rejection = errorOfPartition(topic, partitionIndex) || this.#errorOfTimestamp(timestamp)
    if (rejection !== ErrorCode.NONE) return { partitionIndex, errorCode: rejection }
    const topicPartition = { topic: topic.name, partition: partitionIndex }
    const query = { topicPartition, timestamp, currentLeaderEpoch, isolation: this.#isolation }
    const answer = this.#services.replicas.listOffset(query)
    return answer instanceof Promise ? this.#afterSearch(query, answer) : this.#responseOf(query, answer)
  }

  /** A single search can use up the time slice. */
  async #afterSearch(query: OffsetQuery, search: Promise<OffsetAnswer>): Promise<PartitionResponse> {
    const response = this.#responseOf(query, await search)
    await this.#slicer.yieldIfExpired()
    return response
  }

  #responseOf({ topicPartition }: OffsetQuery, answer: OffsetAnswer): PartitionResponse {
    const partitionIndex = topicPartition.partition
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
