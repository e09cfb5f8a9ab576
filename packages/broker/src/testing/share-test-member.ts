/**
 * A minimal share group member for tests and benchmarks. It uses one connection and one partition, and the caller sends
 * each request explicitly.
 */
import { sleep, systemScheduler } from '@kavka/kernel'
import { ApiKey, batchesIn, ErrorCode, recordsOf } from '@kavka/protocol'
import type { ShareAcknowledgeResponse, ShareFetchResponse, ShareGroupHeartbeatResponse, Uuid } from '@kavka/protocol'
import { KafkaTestClient } from '@kavka/network/testing'
import type { AcknowledgedRange } from '@kavka/coordinator'

const HEARTBEAT_MS = 10

export interface FetchLimits {
  readonly maxWaitMs?: number
  readonly minBytes?: number
  readonly maxRecords?: number
  /** With 1, the broker never returns more than `maxRecords`. */
  readonly shareAcquireMode?: number
}

export interface DeliveredRecord {
  readonly offset: number
  readonly value: string
  readonly deliveryCount: number
}

type FetchedPartition = ShareFetchResponse['responses'][number]['partitions'][number]

export class ShareTestMember {
  readonly client: KafkaTestClient
  readonly #name: { readonly groupId: string; readonly memberId: string }
  readonly #topicId: Uuid
  epoch = 0

  private constructor(client: KafkaTestClient, groupId: string, memberId: string, topicId: Uuid) {
    this.client = client
    this.#name = { groupId, memberId }
    this.#topicId = topicId
  }

  static async connect(port: number, groupId: string, memberId: string, topicId: Uuid): Promise<ShareTestMember> {
    return new ShareTestMember(await KafkaTestClient.connect(port), groupId, memberId, topicId)
  }

  /** Joins the group. Resolves once the partition is assigned, which means that its state is initialized. */
  async join(topic: string): Promise<void> {
    let memberEpoch = 0
    for (let isAssigned = false; !isAssigned;) {
      const request = {
        ...this.#name,
        memberEpoch,
        rackId: null,
        subscribedTopicNames: memberEpoch === 0 ? [topic] : null,
      }
      const {
        errorCode,
        memberEpoch: next,
        assignment,
      } = await this.client.ask<ShareGroupHeartbeatResponse>(ApiKey.ShareGroupHeartbeat, 1, request)
      if (errorCode === ErrorCode.NONE) memberEpoch = next
      // FindCoordinator creates the offsets topic.
      else await this.client.ask(ApiKey.FindCoordinator, 4, { keyType: 0, coordinatorKeys: [this.#name.groupId] })
      isAssigned = assignment?.topicPartitions.some(({ topicId }) => topicId === this.#topicId) ?? false
      if (!isAssigned) await sleep(systemScheduler, HEARTBEAT_MS)
    }
  }

  /** Sends a ShareFetch with the given acknowledgments and returns the raw response. */
  async fetch(limits: FetchLimits = {}, acknowledged: readonly AcknowledgedRange[] = []): Promise<ShareFetchResponse> {
    const topics = this.epoch === 0 || acknowledged.length > 0 ? this.#topics(acknowledged) : []
    const response = await this.client.ask<ShareFetchResponse>(ApiKey.ShareFetch, 2, {
      ...this.#name,
      shareSessionEpoch: this.epoch,
      maxWaitMs: 1000,
      minBytes: 1,
      maxBytes: 50_000_000,
      maxRecords: 500,
      batchSize: 500,
      ...limits,
      topics,
    })
    if (response.errorCode === 0) this.epoch++
    return response
  }

  async records(limits: FetchLimits = {}): Promise<readonly DeliveredRecord[]> {
    const { responses } = await this.fetch(limits)
    return responses.flatMap(({ partitions }) => partitions.flatMap(deliveredIn))
  }

  async acknowledge(...acknowledged: readonly AcknowledgedRange[]): Promise<number> {
    const isRenewAck = acknowledged.some(({ types }) => types.includes(4))
    const request = { ...this.#name, shareSessionEpoch: this.epoch, isRenewAck, topics: this.#topics(acknowledged) }
    const { errorCode, responses } = await this.client.ask<ShareAcknowledgeResponse>(
      ApiKey.ShareAcknowledge,
      2,
      request,
    )
    if (errorCode !== 0) return errorCode
    this.epoch++
    return responses[0]!.partitions[0]!.errorCode
  }

  /** Closes the share session and the connection. */
  async leave(): Promise<number> {
    const request = { ...this.#name, shareSessionEpoch: -1, topics: [] }
    const { errorCode } = await this.client.ask<ShareAcknowledgeResponse>(ApiKey.ShareAcknowledge, 2, request)
    await this.client.close()
    return errorCode
  }

  #topics(acknowledged: readonly AcknowledgedRange[]): object[] {
    const acknowledgementBatches = acknowledged.map(({ firstOffset, lastOffset, types }) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes: types,
    }))
    return [{ topicId: this.#topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }]
  }
}

/** Returns only the acquired records. The response contains whole batches, and a member must skip the other records. */
function deliveredIn({ records, acquiredRecords }: FetchedPartition): DeliveredRecord[] {
  if (records === null) return []
  const delivered: DeliveredRecord[] = []
  for (const step of batchesIn(records as Buffer)) {
    const read = step.kind === 'complete' ? recordsOf(records as Buffer, step.at) : null
    if (read?.ok !== true) break
    for (const { offset, value } of read.value) {
      const range = acquiredRecords.find(({ firstOffset, lastOffset }) => offset >= firstOffset && offset <= lastOffset)
      if (range !== undefined) delivered.push({ offset, value: String(value), deliveryCount: range.deliveryCount })
    }
  }
  return delivered
}
