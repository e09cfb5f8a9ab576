/** The types of partition assigners. */
import type { Logger } from './logger.ts'
import type { PartitionMetadata, TopicOffsets } from './producer.ts'

export interface BrokerMetadata {
  brokers: { nodeId: number; host: string; port: number; rack?: string }[]
  topicMetadata: { topicErrorCode: number; topic: string; partitionMetadata: PartitionMetadata[] }[]
}

export interface CoordinatorMetadata {
  errorCode: number
  coordinator: { nodeId: number; host: string; port: number }
}

export interface ApiVersions {
  [apiKey: number]: { minVersion: number; maxVersion: number }
}

/** No call returns a `Broker` or a `ConsumerGroup`. The names exist so that imports of kafkajs's types compile. */
export type Broker = { apiVersions(): Promise<ApiVersions>; metadata(topics: string[]): Promise<BrokerMetadata> }
export type ConsumerGroup = { groupId: string; generationId: number; memberId: string; coordinator: Broker }

/** An assigner's view of the cluster. It knows the subscribed topics of all members when `assign` is called. */
export type Cluster = {
  getNodeIds(): number[]
  metadata(): Promise<BrokerMetadata>
  addTargetTopic(topic: string): Promise<void>
  addMultipleTargetTopics(topics: string[]): Promise<void>
  refreshMetadata(): Promise<void>
  refreshMetadataIfNecessary(): Promise<void>
  findTopicPartitionMetadata(topic: string): PartitionMetadata[]
  findLeaderForPartitions(topic: string, partitions: number[]): { [leader: string]: number[] }
  findGroupCoordinatorMetadata(group: { groupId: string }): Promise<CoordinatorMetadata>
  defaultOffset(config: { fromBeginning: boolean }): number
  fetchTopicsOffset(
    topics: { topic: string; partitions: { partition: number }[]; fromBeginning?: boolean; fromTimestamp?: number }[],
  ): Promise<TopicOffsets[]>
}

export type Assignment = { [topic: string]: number[] }
export type GroupMember = { memberId: string; memberMetadata: Buffer }
export type GroupMemberAssignment = { memberId: string; memberAssignment: Buffer }
export type GroupState = { name: string; metadata: Buffer }

export type Assigner = {
  name: string
  version: number
  /** If all its assigners are cooperative, a member keeps its partitions during a rebalance. */
  cooperative?: boolean
  /** Runs on the group leader. `topics` are the leader's own. */
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>
  /** Only a cooperative assigner receives `ownedPartitions` and `generationId`. */
  protocol(subscription: {
    topics: string[]
    ownedPartitions?: { topic: string; partition: number }[]
    generationId?: number
  }): GroupState
}

export type PartitionAssigner = (config: { cluster: Cluster; groupId: string; logger: Logger }) => Assigner

export interface ISerializer<Value> {
  encode(value: Value): Buffer
  decode(buffer: Buffer): Value | null
}

export type MemberMetadata = { version: number; topics: string[]; userData: Buffer }
export type MemberAssignment = { version: number; assignment: Assignment; userData: Buffer }
