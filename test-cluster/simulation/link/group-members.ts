/** The requests with which the groups of a link run join, and store and read their offsets. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  AlterShareGroupOffsetsResponse,
  ConsumerGroupHeartbeatResponse,
  DescribeShareGroupOffsetsResponse,
  OffsetCommitResponse,
  OffsetFetchResponse,
  ShareGroupHeartbeatResponse,
} from '@kavka/protocol'
import type { Client } from '../clients/client.ts'
import { CoordinatorClient } from '../operator/coordinator-client.ts'
import type { PartitionId } from './link-history.ts'
import { PLAIN_TOPIC } from './link-load.ts'

export type GroupType = 'consumer' | 'share'

const GROUP = 'billing'
export const SHARE_GROUP = 'workers'
const LEAVE = -1

export class ConsumerMember {
  readonly #client: Client
  readonly #coordinator: CoordinatorClient
  readonly #groupId: string
  #memberEpoch = LEAVE

  constructor(client: Client, groupId = GROUP) {
    this.#groupId = groupId
    this.#client = client
    this.#coordinator = new CoordinatorClient(client, 'group', groupId)
  }

  async committed({ topicId, partition }: PartitionId): Promise<number | null> {
    const groups = [{ groupId: this.#groupId, topics: [{ topicId, partitionIndexes: [partition] }] }]
    const response = await this.#coordinator.ask<OffsetFetchResponse>(
      { apiKey: ApiKey.OffsetFetch, apiVersion: 10, body: { groups } },
      ({ groups: [group] }) => group!.errorCode || group!.topics[0]!.partitions[0]!.errorCode,
    )
    return response?.groups[0]!.topics[0]!.partitions[0]!.committedOffset ?? null
  }

  async commit({ topicId, partition }: PartitionId, committedOffset: number, committedLeaderEpoch: number) {
    const topics = [{ topicId, partitions: [{ partitionIndex: partition, committedOffset, committedLeaderEpoch }] }]
    const member = this.#memberEpoch > 0 && {
      memberId: this.#client.name,
      generationIdOrMemberEpoch: this.#memberEpoch,
    }
    await this.#coordinator.ask<OffsetCommitResponse>(
      { apiKey: ApiKey.OffsetCommit, apiVersion: 10, body: { groupId: this.#groupId, ...member, topics } },
      (response) => response.topics[0]!.partitions[0]!.errorCode,
    )
  }

  /** After an error, the member joins again. */
  async heartbeat(isActive: boolean): Promise<void> {
    if (!isActive && this.#memberEpoch === LEAVE) return
    const memberEpoch = isActive || this.#memberEpoch === 0 ? Math.max(0, this.#memberEpoch) : LEAVE
    const joining = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: [PLAIN_TOPIC], topicPartitions: [] }
    const body = { groupId: this.#groupId, memberId: this.#client.name, memberEpoch, ...(memberEpoch === 0 && joining) }
    const request = { apiKey: ApiKey.ConsumerGroupHeartbeat, apiVersion: 1, body }
    const response = await this.#coordinator.ask<ConsumerGroupHeartbeatResponse>(request, ({ errorCode }) => errorCode)
    this.#memberEpoch = response?.memberEpoch ?? 0
  }
}

/** A link sees only start offsets, so this member sets them instead of acknowledging records. */
export class ShareMember {
  readonly #client: Client
  readonly #coordinator: CoordinatorClient

  constructor(client: Client) {
    this.#client = client
    this.#coordinator = new CoordinatorClient(client, 'group', SHARE_GROUP)
  }

  async committed({ topic: topicName, topicId, partition }: PartitionId): Promise<number | null> {
    const groups = [{ groupId: SHARE_GROUP, topics: [{ topicName, partitions: [partition] }] }]
    const response = await this.#coordinator.ask<DescribeShareGroupOffsetsResponse>(
      { apiKey: ApiKey.DescribeShareGroupOffsets, apiVersion: 1, body: { groups } },
      ({ groups: [group] }) => group!.errorCode || (group!.topics[0]?.partitions[0]?.errorCode ?? ErrorCode.NONE),
    )
    const topic = response?.groups[0]!.topics[0]
    return topic?.topicId === topicId ? topic.partitions[0]!.startOffset : null
  }

  async commit({ topic: topicName, partition: partitionIndex }: PartitionId, startOffset: number): Promise<void> {
    const body = { groupId: SHARE_GROUP, topics: [{ topicName, partitions: [{ partitionIndex, startOffset }] }] }
    const request = { apiKey: ApiKey.AlterShareGroupOffsets, apiVersion: 0, body }
    await this.#coordinator.ask<AlterShareGroupOffsetsResponse>(request, ({ errorCode }) => errorCode)
  }

  /** The member leaves at once, because only an empty group can set its offsets. */
  async heartbeat(isActive: boolean): Promise<void> {
    for (const memberEpoch of isActive ? [0, LEAVE] : []) {
      const body = {
        groupId: SHARE_GROUP,
        memberId: this.#client.name,
        memberEpoch,
        subscribedTopicNames: [PLAIN_TOPIC],
      }
      const request = { apiKey: ApiKey.ShareGroupHeartbeat, apiVersion: 1, body }
      await this.#coordinator.ask<ShareGroupHeartbeatResponse>(request, ({ errorCode }) => errorCode)
    }
  }
}
