import type { Uuid } from '@kavka/protocol'

/** Structurally a part of `RequestContext`. */
export interface GroupRequestContext {
  readonly apiVersion: number
  readonly clientId: string
  readonly clientHost: string
}

export interface ErrorCodeResult {
  readonly errorCode: number
}

export interface JoinGroupInput {
  readonly groupId: string
  readonly sessionTimeoutMs: number
  /** -1 in v0, where the session timeout applies instead. */
  readonly rebalanceTimeoutMs: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly protocolType: string
  readonly protocols: readonly GroupProtocol[]
  readonly reason: string | null
}

export interface GroupProtocol {
  readonly name: string
  readonly metadata: Buffer
}

export interface JoinGroupResult extends ErrorCodeResult {
  /** -1 with an error. */
  readonly generationId: number
  readonly protocolType: string | null
  readonly protocolName: string | null
  /** '' with an error. */
  readonly leader: string
  /** Tells a returning static leader to keep the existing assignment (KIP-814). */
  readonly skipAssignment: boolean
  readonly memberId: string
  /** Filled only in the leader's response. */
  readonly members: readonly JoinedMember[]
}

export interface JoinedMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly metadata: Buffer
}

export interface SyncGroupInput {
  readonly groupId: string
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  /** Null below v5: not checked. */
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly assignments: readonly { readonly memberId: string; readonly assignment: Buffer }[]
}

export interface SyncGroupResult extends ErrorCodeResult {
  readonly protocolType: string | null
  readonly protocolName: string | null
  readonly assignment: Buffer
}

export interface HeartbeatInput {
  readonly groupId: string
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
}

export interface LeaveGroupInput {
  readonly groupId: string
  readonly members: readonly LeavingMember[]
}

export interface LeavingMember {
  /** Empty if an administrator identifies the member by instance ID only (KIP-345). */
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly reason: string | null
}

export interface LeaveGroupResult extends ErrorCodeResult {
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly errorCode: number
  }[]
}

export interface OffsetCommitInput {
  readonly groupId: string
  /** -1 with an empty member ID for a commit from outside the group (admin tools, manual assignment). */
  readonly generationIdOrMemberEpoch: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  /** Used only in v2–4. A value of -1 selects the broker's `offsets.retention.minutes`. */
  readonly retentionTimeMs: number
  readonly topics: readonly CommittedTopic[]
}

export interface TransactionalOffsetCommitInput {
  readonly groupId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly topics: readonly CommittedTopic[]
  /** Returns false once a marker in the group's partition has ended the transaction that these offsets belong to. */
  isStillAdmitted(): boolean
}

/** The coordinator identifies topics by name. The handler resolves IDs and filters out unknown topics. */
export interface CommittedTopic {
  readonly name: string
  /** Stored in the record to detect a recreated topic. ZERO_UUID if unknown. */
  readonly topicId: Uuid
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly committedOffset: number
    readonly committedLeaderEpoch: number
    readonly committedMetadata: string | null
  }[]
}

export interface OffsetCommitResult {
  /** One error code per requested partition, in request order. */
  readonly topics: readonly {
    readonly name: string
    readonly topicId: Uuid
    readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[]
  }[]
}

export interface TransactionMarker {
  readonly partition: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly result: 'commit' | 'abort'
  /** The `transaction.version` that the producer uses. */
  readonly transactionVersion: number
}

export interface OffsetFetchInput {
  readonly groupId: string
  /** Null and -1, or absent, for a client outside the group and for versions before 9. */
  readonly memberId?: string | null
  readonly memberEpoch?: number
  /** Null selects all committed offsets of the group. */
  readonly topics:
    | readonly { readonly name: string; readonly topicId: Uuid; readonly partitionIndexes: readonly number[] }[]
    | null
  readonly stability: 'stable-only' | 'last-committed'
}

export interface OffsetFetchResult extends ErrorCodeResult {
  readonly topics: readonly {
    readonly name: string
    readonly topicId: Uuid
    readonly partitions: readonly FetchedOffset[]
  }[]
}

export interface FetchedOffset {
  readonly partitionIndex: number
  /** -1: nothing committed. */
  readonly committedOffset: number
  readonly committedLeaderEpoch: number
  readonly metadata: string
  /** UNSTABLE_OFFSET_COMMIT, else NONE. */
  readonly errorCode: number
}

export interface OffsetDeleteInput {
  readonly groupId: string
  readonly topics: readonly {
    readonly name: string
    readonly partitions: readonly { readonly partitionIndex: number }[]
  }[]
}

export interface OffsetDeleteResult extends ErrorCodeResult {
  readonly topics: readonly {
    readonly name: string
    readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[]
  }[]
}

/** The state names used in the protocol. */
export type ClassicGroupStateName = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead'
export type ConsumerGroupStateName = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' | 'Dead'
export type GroupStateName =
  | ClassicGroupStateName
  | ConsumerGroupStateName
  | ShareGroupStateName
  | StreamsGroupStateName
export type GroupTypeName = 'classic' | 'consumer' | 'share' | 'streams'

export interface ConsumerGroupHeartbeatInput {
  readonly groupId: string
  /** If empty, the coordinator generates one (v0). */
  readonly memberId: string
  /** 0 joins, -1 leaves, and -2 leaves temporarily (static members). */
  readonly memberEpoch: number
  /** In the following fields, null (or -1 for the timeout) means unchanged. */
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly rebalanceTimeoutMs: number
  readonly subscribedTopicNames: readonly string[] | null
  readonly subscribedTopicRegex: string | null
  readonly serverAssignor: string | null
  readonly topicPartitions: readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[] | null
  /** Whether the client may describe the topic, so that a regex may match it. */
  maySee(topic: string): boolean
  /** Whether this broker's metadata is fresh, so that an unknown topic must have been deleted. */
  readonly knowsAllTopics: boolean
}

export interface ConsumerGroupHeartbeatResult extends ErrorCodeResult {
  readonly errorMessage: string | null
  readonly memberId: string | null
  readonly memberEpoch: number
  readonly heartbeatIntervalMs: number
  /** Null: unchanged. */
  readonly assignment: { readonly topicPartitions: { readonly topicId: Uuid; readonly partitions: number[] }[] } | null
}

export interface DescribedConsumerGroup extends ErrorCodeResult {
  readonly errorMessage: string | null
  readonly groupId: string
  readonly groupState: ConsumerGroupStateName | ''
  readonly groupEpoch: number
  readonly assignmentEpoch: number
  readonly assignorName: string
  readonly members: DescribedConsumer[]
}

export interface DescribedConsumer {
  readonly memberId: string
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly memberEpoch: number
  readonly clientId: string
  readonly clientHost: string
  readonly subscribedTopicNames: string[]
  readonly subscribedTopicRegex: string | null
  readonly assignment: DescribedAssignment
  readonly targetAssignment: DescribedAssignment
  /** 0: classic, 1: consumer. */
  readonly memberType: number
}

export interface DescribedAssignment {
  readonly topicPartitions: { readonly topicId: Uuid; readonly topicName: string; readonly partitions: number[] }[]
}

export interface DescribedGroup extends ErrorCodeResult {
  readonly errorMessage: string | null
  readonly groupId: string
  readonly groupState: ClassicGroupStateName | ''
  readonly protocolType: string
  /** The chosen protocol; '' outside Stable. */
  readonly protocolData: string
  readonly members: readonly {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly clientId: string
    readonly clientHost: string
    readonly memberMetadata: Buffer
    readonly memberAssignment: Buffer
  }[]
}

export interface ListGroupsFilter {
  /** An empty list matches all. Matching is case-insensitive. */
  readonly states: readonly string[]
  readonly types: readonly string[]
}

export interface ListGroupsResult extends ErrorCodeResult {
  readonly groups: readonly {
    readonly groupId: string
    readonly protocolType: string
    readonly groupState: GroupStateName
    readonly groupType: GroupTypeName
  }[]
}

/** One group for metrics: consumer lag is the high watermark of a partition minus its committed offset. */
export interface GroupView {
  readonly groupId: string
  readonly type: GroupTypeName
  readonly state: GroupStateName
  readonly protocolType: string
  readonly generationId: number
  readonly memberCount: number
  /** By topic and partition. The maps are the coordinator's own, so a reader must not pause within one. */
  offsets(): readonly (readonly [topic: string, partitions: ReadonlyMap<number, OffsetView>])[]
  offsetCount(): number
  /** Empty for share and streams groups. */
  subscribedTopics(): Iterable<string>
  clients(): Iterable<{ readonly clientId: string; readonly clientHost: string }>
}

export interface OffsetView {
  readonly offset: number
  readonly commitTimestampMs: number
}

export type ShareGroupStateName = 'Empty' | 'Stable' | 'Dead'

/** The state names used in the protocol. NotReady means that topics are missing or incorrectly partitioned. */
export type StreamsGroupStateName = 'Empty' | 'NotReady' | 'Assigning' | 'Reconciling' | 'Stable' | 'Dead'
