/** The admin client. */
import type { KafkaJSProtocolError } from '../errors/kafkajs-errors.ts'
import type { AclEntry, AclFilter, DeleteAclResponse, DescribeAclResponse } from './admin-acls.ts'
import type { ConfigOperationTypes, ConfigResourceTypes, ConfigSource } from './admin-enums.ts'
import type {
  ConnectEvent,
  DisconnectEvent,
  RemoveInstrumentationEventListener,
  RequestEvent,
  RequestQueueSizeEvent,
  RequestTimeoutEvent,
  ValueOf,
} from './events.ts'
import type { RetryOptions } from './kafka.ts'
import type { Logger } from './logger.ts'
import type { PartitionMetadata, PartitionOffset } from './producer.ts'

export interface AdminConfig {
  retry?: RetryOptions
}

interface Abortable {
  /** Rejects the call. The broker may still carry out the request. */
  signal?: AbortSignal
}

interface ControllerCall extends Abortable {
  /** How long the broker waits for the controller, in milliseconds. Default: 5000. */
  timeout?: number
}

export interface ReplicaAssignment {
  partition: number
  replicas: number[]
}

export interface ITopicConfig {
  topic: string
  /** Default: the broker's `num.partitions`. */
  numPartitions?: number
  /** Default: the broker's `default.replication.factor`. */
  replicationFactor?: number
  replicaAssignment?: ReplicaAssignment[]
  configEntries?: IResourceConfigEntry[]
}

export interface ITopicPartitionConfig {
  topic: string
  /** The new total. */
  count: number
  /** The replicas of each new partition. */
  assignments?: number[][]
}

export interface ITopicMetadata {
  name: string
  partitions: PartitionMetadata[]
}

export type SeekEntry = PartitionOffset
export type FetchOffsetsPartition = PartitionOffset & { metadata: string | null }

export interface ResourceConfigQuery {
  type: ConfigResourceTypes
  name: string
  /** Default: all settings. */
  configNames?: string[]
}

export interface ConfigSynonyms {
  configName: string
  configValue: string
  configSource: ConfigSource
}

export interface ConfigEntries extends ConfigSynonyms {
  isDefault: boolean
  isSensitive: boolean
  readOnly: boolean
  configSynonyms: ConfigSynonyms[]
}

export interface DescribeConfigResponse {
  throttleTime: number
  resources: {
    errorCode: number
    errorMessage: string
    resourceType: ConfigResourceTypes
    resourceName: string
    configEntries: ConfigEntries[]
  }[]
}

export interface IResourceConfigEntry {
  name: string
  value: string
}

export interface IResourceConfig {
  type: ConfigResourceTypes
  name: string
  configEntries: IResourceConfigEntry[]
}

export interface IncrementalConfigEntry {
  name: string
  /** Default: `SET`. */
  operation?: ConfigOperationTypes
  /** Required, except for `DELETE`. */
  value?: string | null
}

export interface IncrementalResourceConfig {
  type: ConfigResourceTypes
  name: string
  configEntries: IncrementalConfigEntry[]
}

export interface AlterConfigResponse {
  resources: { errorCode: number; errorMessage: string | null; resourceType: number; resourceName: string }[]
}

export type GroupOverview = { groupId: string; protocolType: string }

export type ConsumerGroupState = 'Unknown' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Empty'

/** `AssignerProtocol` decodes the buffers. */
export type MemberDescription = {
  memberId: string
  clientId: string
  clientHost: string
  memberMetadata: Buffer
  memberAssignment: Buffer
}

export type GroupDescription = GroupOverview & {
  /** `Dead` if the group does not exist. */
  state: ConsumerGroupState
  /** The name of the assignor. */
  protocol: string
  members: MemberDescription[]
}

export type GroupDescriptions = { groups: GroupDescription[] }

export type DeleteGroupsResult = { groupId: string; errorCode?: number; error?: KafkaJSProtocolError }

export interface PartitionReassignment {
  topic: string
  partitionAssignment: ReplicaAssignment[]
}

export interface OngoingPartitionReassignment {
  partitionIndex: number
  replicas: number[]
  addingReplicas?: number[]
  removingReplicas?: number[]
}

export interface OngoingTopicReassignment {
  topic: string
  partitions: OngoingPartitionReassignment[]
}

export interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[]
}

export type AdminEvents = {
  CONNECT: 'admin.connect'
  DISCONNECT: 'admin.disconnect'
  REQUEST: 'admin.network.request'
  REQUEST_TIMEOUT: 'admin.network.request_timeout'
  REQUEST_QUEUE_SIZE: 'admin.network.request_queue_size'
}

interface AdminEventsByType {
  'admin.connect': ConnectEvent
  'admin.disconnect': DisconnectEvent
  'admin.network.request': RequestEvent
  'admin.network.request_timeout': RequestTimeoutEvent
  'admin.network.request_queue_size': RequestQueueSizeEvent
}

export interface Admin extends AsyncDisposable {
  connect(options?: Abortable): Promise<void>
  /** Waits for pending calls, for at most `requestTimeout`. */
  disconnect(): Promise<void>
  describeCluster(): Promise<{
    brokers: { nodeId: number; host: string; port: number }[]
    controller: number | null
    clusterId: string
  }>

  listTopics(): Promise<string[]>
  /** Describes all topics by default. */
  fetchTopicMetadata(options?: Abortable & { topics?: string[] }): Promise<{ topics: ITopicMetadata[] }>
  /** Resolves with false if a topic already exists. The other topics are still created. */
  createTopics(
    options: ControllerCall & { topics: ITopicConfig[]; validateOnly?: boolean; waitForLeaders?: boolean },
  ): Promise<boolean>
  createPartitions(
    options: ControllerCall & { topicPartitions: ITopicPartitionConfig[]; validateOnly?: boolean },
  ): Promise<boolean>
  deleteTopics(options: ControllerCall & { topics: string[] }): Promise<void>

  /** `low` is the log start offset. `high` and `offset` are the last stable offset (LSO). */
  fetchTopicOffsets(topic: string): Promise<(SeekEntry & { high: string; low: string })[]>
  /** Returns the first offset at or after the time, or else the end of the partition. */
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number): Promise<SeekEntry[]>
  /** Deletes the records before each offset. The offset -1 deletes all records. */
  deleteTopicRecords(options: Abortable & { topic: string; partitions: SeekEntry[] }): Promise<void>

  /**
   * Returns the committed offsets, or -1 for none. `resolveOffsets` commits the end of the partition instead of none,
   * and requires an empty group.
   */
  fetchOffsets(
    options: Abortable & { groupId: string; topics?: string[]; resolveOffsets?: boolean },
  ): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }[]>
  /** Requires an empty group. */
  setOffsets(options: Abortable & { groupId: string; topic: string; partitions: SeekEntry[] }): Promise<void>
  /** Commits the end of each partition, or its start with `earliest`. Requires an empty group. */
  resetOffsets(options: Abortable & { groupId: string; topic: string; earliest?: boolean }): Promise<void>

  listGroups(): Promise<{ groups: GroupOverview[] }>
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>

  describeConfigs(
    options: Abortable & { resources: ResourceConfigQuery[]; includeSynonyms?: boolean },
  ): Promise<DescribeConfigResponse>
  /** Changes the named settings. With `replace`, the other settings return to their defaults, as in kafkajs. */
  alterConfigs(
    options: Abortable & { resources: IResourceConfig[]; validateOnly?: boolean; replace?: boolean },
  ): Promise<AlterConfigResponse>
  /** Sets or deletes single settings, or changes the items of a list. */
  incrementalAlterConfigs(
    options: Abortable & { resources: IncrementalResourceConfig[]; validateOnly?: boolean },
  ): Promise<AlterConfigResponse>

  createAcls(options: Abortable & { acl: AclEntry[] }): Promise<boolean>
  describeAcls(filter: Abortable & AclFilter): Promise<DescribeAclResponse>
  deleteAcls(options: Abortable & { filters: AclFilter[] }): Promise<DeleteAclResponse>

  alterPartitionReassignments(options: ControllerCall & { topics: PartitionReassignment[] }): Promise<void>
  listPartitionReassignments(
    options?: ControllerCall & { topics?: { topic: string; partitions: number[] }[] },
  ): Promise<ListPartitionReassignmentsResponse>

  logger(): Logger
  readonly events: AdminEvents
  on<Type extends ValueOf<AdminEvents>>(
    eventName: Type,
    listener: (event: AdminEventsByType[Type]) => void,
  ): RemoveInstrumentationEventListener<Type>
}
