/**
 * Fetch 4–18, for consumers only; followers replicate over the internal transport. Waits for `minBytes`, supports
 * incremental fetch sessions (KIP-227) and passes record bytes through without copying.
 * v7 adds sessions, v9 leader epochs (KIP-320), v11 fetching from followers (KIP-392), v12 diverging epochs (KIP-595),
 * v13 topic IDs (KIP-516) and v16 the current leader in error responses (KIP-951).
 */
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { ApiKey, ClientRole, ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { Encodable, FetchRequest, FetchResponse, TopicPartition } from '@kavka/protocol'
import type {
  FetchContext,
  FetchPartition,
  FetchPartitionResult,
  SessionFetchPartition,
  SessionPartitionName,
} from '@kavka/replication'
import { JAVA_CLIENT } from '@kavka/network'
import type { RequestContext } from '@kavka/network'
import { expectedOfReads } from '../../meters/expected-errors.ts'
import type { ApiHandler, HandlerResult } from '../handler.ts'
import type { May } from '../../security/permission.ts'
import { leaderIdAndEpoch, NodeEndpoints } from '../node-endpoints.ts'
import type { BrokerServices } from '../services.ts'

type PartitionData = Encodable<FetchResponse['responses'][number]['partitions'][number]>
type TopicResponse = Encodable<FetchResponse['responses'][number]>

const TOPIC_ID_VERSION_MIN = 13
const FOLLOWER_READS_VERSION_MIN = 11
const CURRENT_LEADER_VERSION_MIN = 16
const STORAGE_ERROR_VERSION_MIN = 6
const SESSION_VERSION_MIN = 7
const READ_COMMITTED = 1
/**
 * A response stays in memory until the consumer has read it. Java consumers allow 50 MB, so a few dozen slow ones would
 * exhaust the node's memory. Larger responses do not improve throughput. The first batch is always returned whole.
 */
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024
const NO_RECORDS: readonly Buffer[] = []

export const fetchHandler: ApiHandler<FetchRequest, FetchResponse, BrokerServices, 'Read Topic'> = {
  apiKey: ApiKey.Fetch,
  versions: [4, 18],
  handle(request, context, services, may) {
    if (replicaIdOf(request) >= 0) return { kind: 'response', body: notAFollower(request) }
    const begun = services.fetchSessions.begin(sessionRequest(request, context), services.scheduler.monotonicMs())
    if (!begun.ok) return { kind: 'response', body: { errorCode: begun.error } }
    return new Fetch(request, context, services, may, begun.value).run()
  },
}

/** Replication does not use this API. A fetch with a replica ID must never count as a follower's acknowledgment. */
function replicaIdOf(request: FetchRequest): number {
  return Math.max(request.replicaId, request.replicaState.replicaId)
}

function notAFollower(request: FetchRequest): Encodable<FetchResponse> {
  const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER
  const responses = request.topics.map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition }) => {
      return { partitionIndex: partition, errorCode, highWatermark: -1, abortedTransactions: null, records: NO_RECORDS }
    }),
  }))
  return { responses }
}

function sessionRequest(
  request: FetchRequest,
  { apiVersion }: RequestContext,
): Parameters<BrokerServices['fetchSessions']['begin']>[0] {
  const partitions: SessionFetchPartition[] = []
  for (const { topic, topicId, partitions: asked } of request.topics) {
    for (const {
      partition,
      fetchOffset,
      partitionMaxBytes: bytesMax,
      currentLeaderEpoch,
      lastFetchedEpoch,
      logStartOffset,
    } of asked)
      partitions.push({
        topic,
        topicId,
        partition,
        fetchOffset,
        bytesMax,
        currentLeaderEpoch,
        lastFetchedEpoch,
        logStartOffset,
      })
  }
  const hasSessions = apiVersion >= SESSION_VERSION_MIN
  return {
    sessionId: hasSessions ? request.sessionId : 0,
    sessionEpoch: hasSessions ? request.sessionEpoch : -1,
    naming: apiVersion >= TOPIC_ID_VERSION_MIN ? 'topic-id' : 'topic-name',
    isFromFollower: false,
    partitions,
    forgotten: forgottenOf(request),
  }
}

function forgottenOf(request: FetchRequest): SessionPartitionName[] {
  return request.forgottenTopicsData.flatMap(({ topic, topicId, partitions }) =>
    partitions.map((partition) => ({ topic, topicId, partition })),
  )
}

/** Executes one fetch, from the session's partition list to the response. */
class Fetch {
  readonly #request: FetchRequest
  readonly #context: RequestContext
  readonly #services: BrokerServices
  readonly #may: May<'Read Topic'>
  readonly #session: FetchContext
  readonly #image: MetadataImage
  readonly #asked: readonly SessionFetchPartition[]
  readonly #rejections: (number | null)[] = []
  readonly #wanted: FetchPartition[] = []

  constructor(
    request: FetchRequest,
    context: RequestContext,
    services: BrokerServices,
    may: May<'Read Topic'>,
    session: FetchContext,
  ) {
    this.#request = request
    this.#context = context
    this.#services = services
    this.#may = may
    this.#session = session
    this.#image = services.image()
    this.#asked = session.partitionsToFetch()
  }

  run(): HandlerResult<FetchResponse> | Promise<HandlerResult<FetchResponse>> {
    const { topics } = this.#image
    let previous: SessionFetchPartition | undefined
    let topic: TopicImage | undefined
    for (const asked of this.#asked) {
      if (asked.topicId !== previous?.topicId || asked.topic !== previous.topic)
        topic = asked.topicId === ZERO_UUID ? topics.byName.get(asked.topic) : topics.byId.get(asked.topicId)
      previous = asked
      this.#sort(asked, topic)
    }
    const bytesMax = Math.min(this.#services.config.fetchMaxBytes, RESPONSE_BYTES_MAX)
    const { maxWaitMs, minBytes, maxBytes, isolationLevel, rackId } = this.#request
    if (this.#wanted.length === 0) return this.#answer([])
    const mayReadFollowers = this.#context.apiVersion >= FOLLOWER_READS_VERSION_MIN
    return this.#services.replicas
      .fetch({
        isolation: isolationLevel === READ_COMMITTED ? 'read_committed' : 'read_uncommitted',
        followerReads: mayReadFollowers ? 'allowed' : 'refused',
        rack: rackId,
        showsLosses: this.#context.clientRole === ClientRole.REMOTE_LINK,
        bytesMin: Math.min(minBytes, bytesMax),
        bytesMax: Math.max(0, Math.min(maxBytes, bytesMax)),
        // As in Kafka, a fetch also waits when partitions are rejected. Otherwise a consumer of a deleted topic would
        // poll in a tight loop.
        waitMsMax: Math.max(0, maxWaitMs),
        partitions: this.#wanted,
        memory: this.#context.replyMemory,
      })
      .then((results) => this.#answer(this.#stillReadable(results)))
  }

  #sort(partition: SessionFetchPartition, topic: TopicImage | undefined): void {
    const byId = partition.topicId !== ZERO_UUID
    const name = topic?.name ?? (byId ? null : partition.topic)
    const rejection = this.#rejectionOf(name, topic?.partitions.length ?? 0, partition, byId)
    this.#rejections.push(rejection)
    if (topic !== undefined && this.#isClientTraffic) this.#meterAttempt(topic.name)
    if (rejection !== null) return
    const topicPartition: TopicPartition = { topic: name!, partition: partition.partition }
    const { fetchOffset, bytesMax, currentLeaderEpoch, lastFetchedEpoch } = partition
    this.#wanted.push({
      topicPartition,
      topicId: byId ? partition.topicId : null,
      fetchOffset,
      bytesMax,
      currentLeaderEpoch,
      lastFetchedEpoch,
    })
  }

  #rejectionOf(name: string | null, partitions: number, asked: SessionFetchPartition, byId: boolean): number | null {
    if (this.#context.apiVersion >= TOPIC_ID_VERSION_MIN && !byId) return ErrorCode.UNKNOWN_TOPIC_ID
    if (name === null) return ErrorCode.UNKNOWN_TOPIC_ID
    if (!this.#may('Read Topic', name)) return ErrorCode.TOPIC_AUTHORIZATION_FAILED
    if (asked.partition < 0 || asked.partition >= partitions) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    return null
  }

  /** Read permission may have been revoked while the fetch was waiting. */
  #stillReadable(results: readonly FetchPartitionResult[]): readonly FetchPartitionResult[] {
    if (this.#services.image().acls === this.#image.acls) return results
    return results.map((result, index) => {
      if (this.#may('Read Topic', this.#wanted[index]!.topicPartition.topic)) return result
      result.memory?.giveBack()
      return errorResult(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    })
  }

  #answer(results: readonly FetchPartitionResult[]): HandlerResult<FetchResponse> {
    let at = 0
    const all = this.#rejections.map((rejection) => (rejection === null ? results[at++]! : errorResult(rejection)))
    if (this.#isClientTraffic) {
      this.#meterResults(results)
      const isReadCommitted = this.#request.isolationLevel === READ_COMMITTED
      this.#services.readers.fetched(this.#context, isReadCommitted, this.#wanted, results)
    }
    const filtered = this.#session.filterResponse(all, this.#services.scheduler.monotonicMs())
    const endpoints = new NodeEndpoints(this.#image, this.#context.listener)
    const responses = this.#grouped(filtered.partitions, endpoints)
    const { errorCode, sessionId } = filtered
    const body = { errorCode, sessionId, responses, nodeEndpoints: endpoints.list() }
    return { kind: 'response', body, sent: () => giveBackMemory(results) }
  }

  /** Groups consecutive partitions of the same topic, preserving the session's order. */
  #grouped(
    filtered: readonly { readonly partition: SessionFetchPartition; readonly result: FetchPartitionResult }[],
    endpoints: NodeEndpoints,
  ): TopicResponse[] {
    const responses: { topic: string; topicId: SessionFetchPartition['topicId']; partitions: PartitionData[] }[] = []
    for (const { partition, result } of filtered) {
      const { topic, topicId } = partition
      const last = responses.at(-1)
      const data = this.#data(partition.partition, result, endpoints)
      if (last !== undefined && last.topic === topic && last.topicId === topicId) last.partitions.push(data)
      else responses.push({ topic, topicId, partitions: [data] })
    }
    return responses
  }

  #data(partitionIndex: number, result: FetchPartitionResult, endpoints: NodeEndpoints): PartitionData {
    const { errorCode, highWatermark, lastStableOffset, logStartOffset, abortedTransactions, records } = result
    const data = {
      partitionIndex,
      errorCode: this.#errorForVersion(errorCode),
      highWatermark,
      lastStableOffset,
      logStartOffset,
      abortedTransactions,
      records,
      preferredReadReplica: result.preferredReadReplica ?? -1,
    }
    return { ...data, ...this.#tagged(result, endpoints) }
  }

  #errorForVersion(errorCode: number): number {
    const isTooNew = this.#context.apiVersion < STORAGE_ERROR_VERSION_MIN
    return errorCode === ErrorCode.KAFKA_STORAGE_ERROR && isTooNew ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode
  }

  #tagged({ divergingEpoch, currentLeader }: FetchPartitionResult, endpoints: NodeEndpoints): PartitionData {
    const diverging = divergingEpoch === null ? {} : { divergingEpoch }
    if (currentLeader === null || this.#context.apiVersion < CURRENT_LEADER_VERSION_MIN) return diverging
    // Java's consumer invalidates its position as soon as it learns the leader from here, even between polls. Until its
    // next poll, `close` and `commitSync` then silently omit the partition. It asks for metadata instead.
    if (this.#context.clientSoftware?.name === JAVA_CLIENT) return diverging
    endpoints.add(currentLeader)
    return { ...diverging, currentLeader: leaderIdAndEpoch(currentLeader) }
  }

  /** A search in the console must not look like a consumer. Quotas still apply to it. */
  get #isClientTraffic(): boolean {
    return this.#context.isFromConsole !== true
  }

  #meterAttempt(topic: string): void {
    const { topicMeters } = this.#services
    topicMeters.of(topic).fetchRequests.add()
    topicMeters.all.fetchRequests.add()
  }

  /** `results`: one for each partition that was read, in order. */
  #meterResults(results: readonly FetchPartitionResult[]): void {
    for (let index = 0; index < results.length; index++) {
      const { recordsSizeBytes, errorCode } = results[index]!
      const { topicPartition } = this.#wanted[index]!
      if (recordsSizeBytes > 0) this.#services.topicMeters.countFetched(topicPartition, recordsSizeBytes)
      else if (errorCode !== ErrorCode.NONE && !expectedOfReads.has(errorCode)) this.#meterFailure(topicPartition.topic)
    }
  }

  #meterFailure(topic: string): void {
    const { topicMeters } = this.#services
    topicMeters.known(topic)?.failedFetchRequests.add()
    topicMeters.all.failedFetchRequests.add()
  }
}

function giveBackMemory(results: readonly FetchPartitionResult[]): void {
  for (const { memory } of results) memory?.giveBack()
}

function errorResult(errorCode: number): FetchPartitionResult {
  return {
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: null,
    abortedTransactions: [],
    preferredReadReplica: null,
    records: NO_RECORDS,
    recordsSizeBytes: 0,
    memory: null,
    currentLeader: null,
  }
}
