/**
 * ShareFetch 1–2 (KIP-932): acquires records for a share group member. The records stay locked until the member
 * acknowledges them. Acknowledgments in the request are applied first. The request then waits for records, as Fetch
 * does. The share session tracks the member's partitions. Closing the session or the connection releases unacknowledged
 * records. v2 adds exact record limits (KIP-1206) and lock renewal (KIP-1222).
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { Encodable, ShareFetchRequest, ShareFetchResponse, Uuid } from '@kavka/protocol'
import type { RequestContext } from '@kavka/network'
import { FINAL_SHARE_EPOCH, INITIAL_SHARE_EPOCH } from '@kavka/coordinator'
import type { ShareFetchResult, SharePartitionKey, ShareSession } from '@kavka/coordinator'
import type { May } from '../../security/permission.ts'
import type { ApiHandler, HandlerResult } from '../handler.ts'
import { areShareGroupsOn } from '../groups/share-group-services.ts'
import { acknowledged } from './acknowledged-partitions.ts'
import type { AcknowledgedPartition } from './acknowledged-partitions.ts'
import { LeaderHints } from './leader-hints.ts'
import { isMemberId } from './share-services.ts'
import type { ShareServices } from './share-services.ts'

type PartitionData = Encodable<ShareFetchResponse['responses'][number]['partitions'][number]>
type Result = HandlerResult<ShareFetchResponse>

const RECORD_LIMIT = 1
/** As for Fetch, a response stays in memory until the consumer has read it. */
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024
const NOTHING: readonly ShareFetchResult[] = []

export const shareFetchHandler: ApiHandler<
  ShareFetchRequest,
  ShareFetchResponse,
  ShareServices,
  'Read Group' | 'Read Topic'
> = {
  apiKey: ApiKey.ShareFetch,
  versions: [1, 2],
  handle(request, context, services, may) {
    const { groupId, memberId } = request
    if (!areShareGroupsOn(services)) return refused(ErrorCode.UNSUPPORTED_VERSION)
    if (groupId === null) return refused(ErrorCode.INVALID_REQUEST, 'Invalid group id in the request.')
    if (!may('Read Group', groupId)) return refused(ErrorCode.GROUP_AUTHORIZATION_FAILED)
    if (!isMemberId(memberId)) return refused(ErrorCode.INVALID_REQUEST, 'Invalid member id in the request.')
    if (request.isRenewAck && fetchesToo(request))
      return refused(
        ErrorCode.INVALID_REQUEST,
        'A request that renews locks must set MaxBytes, MinBytes, MaxRecords and MaxWaitMs to 0.',
      )
    const session = services.shareConsumption.sessions.fetch({
      groupId,
      memberId,
      epoch: request.shareSessionEpoch,
      added: request.topics.flatMap(partitionsOf),
      forgotten: request.forgottenTopicsData.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => ({ topicId, partition })),
      ),
      hasAcknowledgments: request.topics.some(({ partitions }) =>
        partitions.some(({ acknowledgementBatches }) => acknowledgementBatches.length > 0),
      ),
    })
    if (session.ok) return new ShareFetch(request, session.value, context, services, may).run()
    return session.error === ErrorCode.SHARE_SESSION_LIMIT_REACHED
      ? refusedLater(request, services)
      : refused(session.error)
  },
}

function refused(errorCode: number, errorMessage: string | null = null): Result {
  return { kind: 'response', body: { errorCode, errorMessage } }
}

/** Delays the error, because a client without a session retries immediately. */
function refusedLater({ maxWaitMs }: ShareFetchRequest, { scheduler }: ShareServices): Promise<Result> {
  return new Promise((resolve) => {
    scheduler.after(Math.max(0, maxWaitMs), () => resolve(refused(ErrorCode.SHARE_SESSION_LIMIT_REACHED)))
  })
}

function fetchesToo({ maxBytes, minBytes, maxRecords, maxWaitMs }: ShareFetchRequest): boolean {
  return maxBytes > 0 || minBytes > 0 || maxRecords > 0 || maxWaitMs > 0
}

function partitionsOf({
  topicId,
  partitions,
}: ShareFetchRequest['topics'][number]): { readonly topicId: Uuid; readonly partition: number }[] {
  return partitions.map(({ partitionIndex }) => ({ topicId, partition: partitionIndex }))
}

class ShareFetch {
  readonly #request: ShareFetchRequest
  readonly #session: ShareSession
  readonly #context: RequestContext
  readonly #services: ShareServices
  readonly #may: May<'Read Topic'>

  constructor(
    request: ShareFetchRequest,
    session: ShareSession,
    context: RequestContext,
    services: ShareServices,
    may: May<'Read Topic'>,
  ) {
    this.#request = request
    this.#session = session
    this.#context = context
    this.#services = services
    this.#may = may
  }

  async run(): Promise<Result> {
    const { isRenewAck: isRenewing, shareSessionEpoch, topics } = this.#request
    const { groupId, memberId } = this.#session
    const { shareConsumption } = this.#services
    if (shareSessionEpoch === INITIAL_SHARE_EPOCH) {
      // Cancels fetches of the previous session, whose connection may have been lost without notice.
      shareConsumption.fetches.cancel(groupId, memberId)
      this.#context.connectionEnd?.on(
        `share:${groupId}:${memberId}`,
        () => void shareConsumption.close(this.#session, 'disconnect'),
      )
    }
    const isFinal = shareSessionEpoch === FINAL_SHARE_EPOCH
    if (!isFinal) shareConsumption.check(this.#session)
    const isGone = this.#context.connectionEnd?.isOver === true
    const [partitions, fetched] = await Promise.all([
      acknowledged(topics, { groupId, memberId, isRenewing }, this.#services, this.#may),
      isFinal || isRenewing || isGone ? NOTHING : this.#fetch(),
    ])
    if (isFinal) await shareConsumption.close(this.#session, 'request')
    const held = partitions.length === 0 ? fetched : shareConsumption.stillHeld(memberId, fetched)
    return this.#answer(
      partitions,
      held.map((result) => this.#unlessForbidden(result)),
    )
  }

  async #fetch(): Promise<readonly ShareFetchResult[]> {
    const { maxBytes, minBytes, maxRecords, maxWaitMs, batchSize, shareAcquireMode } = this.#request
    const { groupId, memberId, partitions } = this.#session
    const rejections: ShareFetchResult[] = []
    const wanted: SharePartitionKey[] = []
    for (const { topicId, partition } of partitions.values()) {
      const key = { groupId, topicId, partition }
      const errorCode = this.#rejectionOf(topicId)
      if (errorCode === ErrorCode.NONE) wanted.push(key)
      else rejections.push(errorResult(key, errorCode))
    }
    const fetched = await this.#services.shareConsumption.fetch({
      groupId,
      memberId,
      partitions: wanted,
      bytesMin: minBytes,
      waitMsMax: maxWaitMs,
      bytesMax: Math.min(maxBytes, RESPONSE_BYTES_MAX),
      memory: this.#context.replyMemory,
      recordsMax: maxRecords,
      rangeRecords: Math.max(1, batchSize),
      unit: shareAcquireMode === RECORD_LIMIT ? 'records' : 'batches',
    })
    for (const { key, acquired } of fetched)
      if (acquired.length > 0) this.#services.shareConsumption.sessions.served(this.#session, key)
    return [...rejections, ...fetched]
  }

  /**
   * Read permission may have been revoked while the fetch was waiting. The records are then released to other members.
   */
  #unlessForbidden(result: ShareFetchResult): ShareFetchResult {
    const { key, acquired, memory } = result
    if (acquired.length === 0 || this.#rejectionOf(key.topicId) !== ErrorCode.TOPIC_AUTHORIZATION_FAILED) return result
    memory?.giveBack()
    void this.#services.shareConsumption.release(this.#session.memberId, key)
    return errorResult(key, ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  }

  #rejectionOf(topicId: Uuid): number {
    const topic = this.#services.image().topics.byId.get(topicId)
    if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID
    return this.#may('Read Topic', topic.name) ? ErrorCode.NONE : ErrorCode.TOPIC_AUTHORIZATION_FAILED
  }

  #answer(partitions: readonly AcknowledgedPartition[], fetched: readonly ShareFetchResult[]): Result {
    const leaders = new LeaderHints(this.#services.image(), this.#context.listener)
    const topics = new Map<Uuid, Map<number, PartitionData>>()
    const into = (topicId: Uuid): Map<number, PartitionData> => {
      const known = topics.get(topicId) ?? new Map<number, PartitionData>()
      topics.set(topicId, known)
      return known
    }
    // The first response lists every partition of the session.
    if (this.#request.shareSessionEpoch === INITIAL_SHARE_EPOCH) {
      for (const { topicId, partition: partitionIndex } of this.#session.partitions.values())
        into(topicId).set(partitionIndex, { partitionIndex })
    }
    for (const { topicId, partition: partitionIndex, errorCode, errorMessage } of partitions) {
      const leader = leaders.of(topicId, partitionIndex, errorCode)
      into(topicId).set(partitionIndex, {
        partitionIndex,
        acknowledgeErrorCode: errorCode,
        acknowledgeErrorMessage: errorMessage,
        ...leader,
      })
    }
    for (const {
      key: { topicId, partition: partitionIndex },
      errorCode,
      records,
      acquired: acquiredRecords,
    } of fetched) {
      const leader = leaders.of(topicId, partitionIndex, errorCode)
      const known = into(topicId)
      known.set(partitionIndex, {
        ...known.get(partitionIndex),
        partitionIndex,
        errorCode,
        records,
        acquiredRecords,
        ...leader,
      })
      this.#meter(topicId, partitionIndex, records)
    }
    const responses = Array.from(topics, ([topicId, known]) => ({ topicId, partitions: [...known.values()] }))
    const acquisitionLockTimeoutMs = this.#services.shareConsumption.configOf(this.#session.groupId).lockDurationMs
    const body = { acquisitionLockTimeoutMs, responses, nodeEndpoints: leaders.endpoints() }
    return { kind: 'response', body, sent: () => giveBackMemory(fetched) }
  }

  #meter(topicId: Uuid, partition: number, records: readonly Buffer[]): void {
    const name = this.#services.image().topics.byId.get(topicId)?.name
    const bytes = records.reduce((sum, { length }) => sum + length, 0)
    if (name === undefined || bytes === 0) return
    const { topicMeters } = this.#services
    // `countFetched` creates no series.
    topicMeters.of(name)
    topicMeters.countFetched({ topic: name, partition }, bytes)
  }
}

function errorResult(key: SharePartitionKey, errorCode: number): ShareFetchResult {
  return { key, errorCode, records: [], acquired: [], memory: null }
}

function giveBackMemory(fetched: readonly ShareFetchResult[]): void {
  for (const { memory } of fetched) memory?.giveBack()
}
