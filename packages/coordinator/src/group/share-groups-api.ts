import type { Uuid } from '@kavka/protocol'
import type { DescribedAssignment, ErrorCodeResult, ShareGroupStateName } from './group-coordinator-api.ts'

/** Inputs and results of share group operations (KIP-932), with the field names of Kafka's messages. */

export interface ShareGroupHeartbeatInput {
  readonly groupId: string
  readonly memberId: string
  /** 0 joins, -1 leaves. */
  readonly memberEpoch: number
  /** Null means unchanged. */
  readonly rackId: string | null
  readonly subscribedTopicNames: readonly string[] | null
}

export interface ShareGroupHeartbeatResult extends ErrorCodeResult {
  readonly errorMessage: string | null
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** Null: unchanged. */
  readonly assignment: { readonly topicPartitions: { readonly topicId: Uuid; readonly partitions: number[] }[] } | null
  /** Partitions that the share coordinator must initialize before they can be assigned, or null. */
  readonly stateToInitialize: ShareStateToInitialize | null
}

export type TopicPartitionSet = ReadonlyMap<Uuid, readonly number[]>

export interface ShareStateToInitialize {
  readonly stateEpoch: number
  readonly partitions: TopicPartitionSet
  /** The subset of partitions that were added to a topic that the group already consumes. */
  readonly added: TopicPartitionSet
}

/** State that the share coordinator must delete. */
export interface ShareStateToForget {
  readonly stateEpoch: number
  readonly partitions: TopicPartitionSet
}

/** The share coordinator has a later state epoch than the one in the request. */
export interface ShareStateAhead {
  readonly groupId: string
  readonly askedEpoch: number
  readonly stateEpoch: number
}

/** The result of an initialization. */
export interface ShareStateInitialized {
  readonly groupId: string
  /** The partitions that were initialized. */
  readonly initialized: TopicPartitionSet
}

export interface DescribedShareGroup extends ErrorCodeResult {
  readonly errorMessage: string | null
  readonly groupId: string
  readonly groupState: ShareGroupStateName | ''
  readonly groupEpoch: number
  readonly assignmentEpoch: number
  readonly assignorName: string
  readonly members: DescribedShareMember[]
}

export interface DescribedShareMember {
  readonly memberId: string
  readonly rackId: string | null
  readonly memberEpoch: number
  readonly clientId: string
  readonly clientHost: string
  readonly subscribedTopicNames: string[]
  readonly assignment: DescribedAssignment
}

/** Offsets that an administrator sets for an empty group. */
export interface ShareOffsetsChange {
  readonly groupId: string
  /** If set, the change fails with INVALID_UPDATE_VERSION unless the group is empty and has this assignment epoch. */
  readonly assignmentEpoch?: number | undefined
}

export interface ShareOffsetsToAlter extends ShareOffsetsChange {
  /** Existing partitions only. */
  readonly partitions: TopicPartitionSet
}

export interface ShareOffsetsAlteration extends ErrorCodeResult {
  readonly errorMessage: string | null
  readonly stateEpoch: number
}

export interface ShareOffsetsToDelete extends ShareOffsetsChange {
  readonly topicNames: readonly string[]
}

export interface ShareOffsetsDeletion extends ErrorCodeResult {
  readonly errorMessage: string | null
  /** The partitions whose state the share coordinator must delete. */
  readonly partitions: TopicPartitionSet
  readonly stateEpoch: number
}

/** The topics whose state the share coordinator has deleted. */
export interface ShareOffsetsDeleted {
  readonly groupId: string
  readonly topicIds: ReadonlySet<Uuid>
}

/** The partitions for which the group has initialized or initializing state. */
export interface KeptShareState extends ErrorCodeResult {
  readonly errorMessage: string | null
  readonly partitions: TopicPartitionSet
}
