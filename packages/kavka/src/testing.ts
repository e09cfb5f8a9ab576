/**
 * The public API of `kavka/testing`: a cluster of real nodes inside the test process. The compiled declarations of this
 * file are the published types, so it must not reference types from other files.
 */
import { runCluster } from './testing/run-cluster.ts'

export interface ClusterOptions {
  /** The number of nodes. Default: 1. */
  readonly nodes?: number
  /**
   * `wall` (default): the clock follows real time, and `clock.advance` moves it ahead. `manual`: records, offsets and
   * group members age only through `clock.advance`.
   */
  readonly clock?: 'wall' | 'manual'
  /**
   * Seeds the cluster's random choices: IDs, replica placement and election timeouts. Timing between nodes still
   * depends on the host.
   */
  readonly seed?: number
  /** Settings for every node, as in Kafka's `server.properties`: `{ 'num.partitions': 3 }`. */
  readonly properties?: Readonly<Record<string, string | number | boolean>>
  /** The level of log output on standard error. Default: no logging. */
  readonly log?: 'error' | 'warn' | 'info' | 'debug'
  /** Serves the web console and the HTTP API (`/api/v1`) on loopback, without authentication. Default: false. */
  readonly console?: boolean
  /**
   * Files or directories for `kavka apply`, which are applied before `startCluster` resolves. ACLs are skipped unless
   * `properties` sets an authorizer.
   */
  readonly apply?: string | readonly string[]
}

export interface Duration {
  readonly days?: number
  readonly hours?: number
  readonly minutes?: number
  readonly seconds?: number
  readonly milliseconds?: number
}

export interface ClusterClock {
  /** The cluster's current time in milliseconds since the Unix epoch. New records get this timestamp. */
  now(): number
  /**
   * Moves the clock forward without waiting. Resolves after everything that became due has run, in order: retention,
   * compaction, timeouts, delivery delays and expiry. Group members send no heartbeats in the skipped time, so they are
   * removed if it exceeds their session timeout.
   */
  advance(duration: Duration): Promise<void>
}

export interface ClusterNode {
  readonly id: number
  /** The client address as `host:port`. It stays the same across restarts and is empty before the first start. */
  readonly address: string
  readonly isUp: boolean
  /**
   * Kills the node, like `kill -9`. Clients are disconnected and its partitions fail over. Its data is kept for the
   * next start.
   */
  kill(): Promise<void>
  /** Performs a controlled shutdown, as on SIGTERM. */
  stop(): Promise<void>
  /** Starts the node after `kill` or `stop`. Resolves when it is ready. */
  start(): Promise<void>
  /** Kills the node if it is running, then starts it. */
  restart(): Promise<void>
  /** Pauses the node, like a long garbage collection pause. Its connections stay open, but it does not respond. */
  pause(): void
  resume(): void
  /** Cuts the network between this node and all other nodes. Clients can still reach it. */
  isolate(): void
  /** Undoes `isolate`. */
  rejoin(): void
  /** Makes every write fail with ENOSPC, which stops the node. Call `freeDisk` before starting it again. */
  fillDisk(): void
  freeDisk(): void
}

/** The APIs of the Kafka protocol. */
export type ApiName =
  | 'Produce'
  | 'Fetch'
  | 'ListOffsets'
  | 'Metadata'
  | 'OffsetCommit'
  | 'OffsetFetch'
  | 'FindCoordinator'
  | 'JoinGroup'
  | 'Heartbeat'
  | 'LeaveGroup'
  | 'SyncGroup'
  | 'DescribeGroups'
  | 'ListGroups'
  | 'SaslHandshake'
  | 'ApiVersions'
  | 'CreateTopics'
  | 'DeleteTopics'
  | 'DeleteRecords'
  | 'InitProducerId'
  | 'OffsetForLeaderEpoch'
  | 'AddPartitionsToTxn'
  | 'AddOffsetsToTxn'
  | 'EndTxn'
  | 'WriteTxnMarkers'
  | 'TxnOffsetCommit'
  | 'DescribeAcls'
  | 'CreateAcls'
  | 'DeleteAcls'
  | 'DescribeConfigs'
  | 'AlterConfigs'
  | 'AlterReplicaLogDirs'
  | 'DescribeLogDirs'
  | 'SaslAuthenticate'
  | 'CreatePartitions'
  | 'CreateDelegationToken'
  | 'RenewDelegationToken'
  | 'ExpireDelegationToken'
  | 'DescribeDelegationToken'
  | 'DeleteGroups'
  | 'ElectLeaders'
  | 'IncrementalAlterConfigs'
  | 'AlterPartitionReassignments'
  | 'ListPartitionReassignments'
  | 'OffsetDelete'
  | 'DescribeClientQuotas'
  | 'AlterClientQuotas'
  | 'DescribeUserScramCredentials'
  | 'AlterUserScramCredentials'
  | 'Vote'
  | 'BeginQuorumEpoch'
  | 'EndQuorumEpoch'
  | 'DescribeQuorum'
  | 'AlterPartition'
  | 'UpdateFeatures'
  | 'Envelope'
  | 'FetchSnapshot'
  | 'DescribeCluster'
  | 'DescribeProducers'
  | 'BrokerRegistration'
  | 'BrokerHeartbeat'
  | 'UnregisterBroker'
  | 'UnregisterController'
  | 'DescribeTransactions'
  | 'ListTransactions'
  | 'AllocateProducerIds'
  | 'ConsumerGroupHeartbeat'
  | 'ConsumerGroupDescribe'
  | 'ControllerRegistration'
  | 'GetTelemetrySubscriptions'
  | 'PushTelemetry'
  | 'AssignReplicasToDirs'
  | 'ListConfigResources'
  | 'DescribeTopicPartitions'
  | 'ShareGroupHeartbeat'
  | 'ShareGroupDescribe'
  | 'ShareFetch'
  | 'ShareAcknowledge'
  | 'AddRaftVoter'
  | 'RemoveRaftVoter'
  | 'UpdateRaftVoter'
  | 'InitializeShareGroupState'
  | 'ReadShareGroupState'
  | 'WriteShareGroupState'
  | 'DeleteShareGroupState'
  | 'ReadShareGroupStateSummary'
  | 'StreamsGroupHeartbeat'
  | 'StreamsGroupDescribe'
  | 'StreamsGroupTopologyDescriptionUpdate'
  | 'DescribeShareGroupOffsets'
  | 'AlterShareGroupOffsets'
  | 'DeleteShareGroupOffsets'

/** The error codes of the Kafka protocol. */
export type ErrorName =
  | 'UNKNOWN_SERVER_ERROR'
  | 'NONE'
  | 'OFFSET_OUT_OF_RANGE'
  | 'CORRUPT_MESSAGE'
  | 'UNKNOWN_TOPIC_OR_PARTITION'
  | 'INVALID_FETCH_SIZE'
  | 'LEADER_NOT_AVAILABLE'
  | 'NOT_LEADER_OR_FOLLOWER'
  | 'REQUEST_TIMED_OUT'
  | 'BROKER_NOT_AVAILABLE'
  | 'REPLICA_NOT_AVAILABLE'
  | 'MESSAGE_TOO_LARGE'
  | 'STALE_CONTROLLER_EPOCH'
  | 'OFFSET_METADATA_TOO_LARGE'
  | 'NETWORK_EXCEPTION'
  | 'COORDINATOR_LOAD_IN_PROGRESS'
  | 'COORDINATOR_NOT_AVAILABLE'
  | 'NOT_COORDINATOR'
  | 'INVALID_TOPIC_EXCEPTION'
  | 'RECORD_LIST_TOO_LARGE'
  | 'NOT_ENOUGH_REPLICAS'
  | 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'
  | 'INVALID_REQUIRED_ACKS'
  | 'ILLEGAL_GENERATION'
  | 'INCONSISTENT_GROUP_PROTOCOL'
  | 'INVALID_GROUP_ID'
  | 'UNKNOWN_MEMBER_ID'
  | 'INVALID_SESSION_TIMEOUT'
  | 'REBALANCE_IN_PROGRESS'
  | 'INVALID_COMMIT_OFFSET_SIZE'
  | 'TOPIC_AUTHORIZATION_FAILED'
  | 'GROUP_AUTHORIZATION_FAILED'
  | 'CLUSTER_AUTHORIZATION_FAILED'
  | 'INVALID_TIMESTAMP'
  | 'UNSUPPORTED_SASL_MECHANISM'
  | 'ILLEGAL_SASL_STATE'
  | 'UNSUPPORTED_VERSION'
  | 'TOPIC_ALREADY_EXISTS'
  | 'INVALID_PARTITIONS'
  | 'INVALID_REPLICATION_FACTOR'
  | 'INVALID_REPLICA_ASSIGNMENT'
  | 'INVALID_CONFIG'
  | 'NOT_CONTROLLER'
  | 'INVALID_REQUEST'
  | 'UNSUPPORTED_FOR_MESSAGE_FORMAT'
  | 'POLICY_VIOLATION'
  | 'OUT_OF_ORDER_SEQUENCE_NUMBER'
  | 'DUPLICATE_SEQUENCE_NUMBER'
  | 'INVALID_PRODUCER_EPOCH'
  | 'INVALID_TXN_STATE'
  | 'INVALID_PRODUCER_ID_MAPPING'
  | 'INVALID_TRANSACTION_TIMEOUT'
  | 'CONCURRENT_TRANSACTIONS'
  | 'TRANSACTION_COORDINATOR_FENCED'
  | 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
  | 'SECURITY_DISABLED'
  | 'OPERATION_NOT_ATTEMPTED'
  | 'KAFKA_STORAGE_ERROR'
  | 'LOG_DIR_NOT_FOUND'
  | 'SASL_AUTHENTICATION_FAILED'
  | 'UNKNOWN_PRODUCER_ID'
  | 'REASSIGNMENT_IN_PROGRESS'
  | 'DELEGATION_TOKEN_AUTH_DISABLED'
  | 'DELEGATION_TOKEN_NOT_FOUND'
  | 'DELEGATION_TOKEN_OWNER_MISMATCH'
  | 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'
  | 'DELEGATION_TOKEN_AUTHORIZATION_FAILED'
  | 'DELEGATION_TOKEN_EXPIRED'
  | 'INVALID_PRINCIPAL_TYPE'
  | 'NON_EMPTY_GROUP'
  | 'GROUP_ID_NOT_FOUND'
  | 'FETCH_SESSION_ID_NOT_FOUND'
  | 'INVALID_FETCH_SESSION_EPOCH'
  | 'LISTENER_NOT_FOUND'
  | 'TOPIC_DELETION_DISABLED'
  | 'FENCED_LEADER_EPOCH'
  | 'UNKNOWN_LEADER_EPOCH'
  | 'UNSUPPORTED_COMPRESSION_TYPE'
  | 'STALE_BROKER_EPOCH'
  | 'OFFSET_NOT_AVAILABLE'
  | 'MEMBER_ID_REQUIRED'
  | 'PREFERRED_LEADER_NOT_AVAILABLE'
  | 'GROUP_MAX_SIZE_REACHED'
  | 'FENCED_INSTANCE_ID'
  | 'ELIGIBLE_LEADERS_NOT_AVAILABLE'
  | 'ELECTION_NOT_NEEDED'
  | 'NO_REASSIGNMENT_IN_PROGRESS'
  | 'GROUP_SUBSCRIBED_TO_TOPIC'
  | 'INVALID_RECORD'
  | 'UNSTABLE_OFFSET_COMMIT'
  | 'THROTTLING_QUOTA_EXCEEDED'
  | 'PRODUCER_FENCED'
  | 'RESOURCE_NOT_FOUND'
  | 'DUPLICATE_RESOURCE'
  | 'UNACCEPTABLE_CREDENTIAL'
  | 'INCONSISTENT_VOTER_SET'
  | 'INVALID_UPDATE_VERSION'
  | 'FEATURE_UPDATE_FAILED'
  | 'PRINCIPAL_DESERIALIZATION_FAILURE'
  | 'SNAPSHOT_NOT_FOUND'
  | 'POSITION_OUT_OF_RANGE'
  | 'UNKNOWN_TOPIC_ID'
  | 'DUPLICATE_BROKER_REGISTRATION'
  | 'BROKER_ID_NOT_REGISTERED'
  | 'INCONSISTENT_TOPIC_ID'
  | 'INCONSISTENT_CLUSTER_ID'
  | 'TRANSACTIONAL_ID_NOT_FOUND'
  | 'FETCH_SESSION_TOPIC_ID_ERROR'
  | 'INELIGIBLE_REPLICA'
  | 'NEW_LEADER_ELECTED'
  | 'OFFSET_MOVED_TO_TIERED_STORAGE'
  | 'FENCED_MEMBER_EPOCH'
  | 'UNRELEASED_INSTANCE_ID'
  | 'UNSUPPORTED_ASSIGNOR'
  | 'STALE_MEMBER_EPOCH'
  | 'MISMATCHED_ENDPOINT_TYPE'
  | 'UNSUPPORTED_ENDPOINT_TYPE'
  | 'UNKNOWN_CONTROLLER_ID'
  | 'UNKNOWN_SUBSCRIPTION_ID'
  | 'TELEMETRY_TOO_LARGE'
  | 'INVALID_REGISTRATION'
  | 'TRANSACTION_ABORTABLE'
  | 'INVALID_RECORD_STATE'
  | 'SHARE_SESSION_NOT_FOUND'
  | 'INVALID_SHARE_SESSION_EPOCH'
  | 'FENCED_STATE_EPOCH'
  | 'INVALID_VOTER_KEY'
  | 'DUPLICATE_VOTER'
  | 'VOTER_NOT_FOUND'
  | 'INVALID_REGULAR_EXPRESSION'
  | 'REBOOTSTRAP_REQUIRED'
  | 'STREAMS_INVALID_TOPOLOGY'
  | 'STREAMS_INVALID_TOPOLOGY_EPOCH'
  | 'STREAMS_TOPOLOGY_FENCED'
  | 'SHARE_SESSION_LIMIT_REACHED'
  | 'GROUP_DELETION_FAILED'
  | 'STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED'
  | 'CONTROLLER_ID_NOT_REGISTERED'

/** A fault to inject into the next matching requests. */
export interface Answer {
  /** The name of the error to return, such as `NOT_LEADER_OR_FOLLOWER`. The request is not executed. */
  readonly error?: ErrorName
  /**
   * Closes the connection without a response, `before` or `after` executing the request. The client cannot tell the two
   * apart.
   */
  readonly close?: 'before' | 'after'
  /** Delays the request by this many milliseconds. */
  readonly delayMs?: number
  /** Matches only requests for this topic. */
  readonly topic?: string
  /** Matches only requests for this group. */
  readonly group?: string
  /** Matches only requests to this node. */
  readonly node?: number
  /** Matches only requests with this client ID. */
  readonly clientId?: string
  /** The number of requests to affect. Default: 1. */
  readonly times?: number
}

export interface PendingAnswer {
  /** The number of requests affected so far. */
  readonly given: number
  /** Stops injecting the fault. */
  cancel(): void
}

export interface TopicOptions {
  /** Default: 1. */
  readonly partitions?: number
  /** The replication factor. Default: the number of nodes, at most 3. */
  readonly replicas?: number
  /** Topic settings, as for `kafka-topics --config`: `{ 'retention.ms': 60_000 }`. */
  readonly config?: Readonly<Record<string, string | number | boolean>>
}

/** A string, bytes, or any other value, which is serialized as JSON. */
export type Content = unknown

export interface RecordToProduce {
  readonly key?: string | Uint8Array | null
  readonly value: Content
  readonly headers?: Readonly<Record<string, string>>
  /** Default: chosen by the key's hash, or 0 without a key. */
  readonly partition?: number
  /** Default: `cluster.clock.now()`. */
  readonly timestamp?: number
}

/** A record as stored in the log. */
export interface StoredRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly key: string | null
  /** The value decoded as UTF-8. */
  readonly value: string | null
  readonly headers: Readonly<Record<string, string>>
  /** Parses the value as JSON. Throws if it is not valid JSON. */
  json(): unknown
  /** The key and the value as stored, for binary formats such as Avro and Protobuf. */
  keyBytes(): Uint8Array | null
  valueBytes(): Uint8Array | null
}

export interface RecordsWanted {
  /** Waits until there are at least this many records. Default: does not wait for new records. */
  readonly count?: number
  readonly partition?: number
  /** Default: 10 seconds. */
  readonly timeoutMs?: number
}

export interface GroupMember {
  readonly memberId: string
  readonly clientId: string
}

export interface GroupOffset {
  readonly topic: string
  readonly partition: number
  /** The committed offset. */
  readonly offset: number
  /** The number of records between the committed offset and the high watermark. */
  readonly lag: number
}

/** The state of a consumer group, as reported by its coordinator. */
export interface Group {
  /**
   * `Stable`, `Empty` or `Dead`. During a rebalance: `PreparingRebalance` or `CompletingRebalance`, or `Assigning` or
   * `Reconciling` (KIP-848).
   */
  readonly state: string
  readonly members: readonly GroupMember[]
  readonly offsets: readonly GroupOffset[]
  /** The total lag of all partitions in `offsets`. */
  readonly lag: number
}

export interface Cluster {
  /** The bootstrap servers: one `host:port` per node. */
  readonly bootstrap: string[]
  /**
   * The address of the console on the first running node. It requires `console: true`. The address changes when the
   * node restarts.
   */
  readonly consoleUrl: string
  /** The address of the schema registry on the first running node. The address changes when the node restarts. */
  readonly schemaRegistryUrl: string
  /** The address of the REST Proxy on the first running node. The address changes when the node restarts. */
  readonly restProxyUrl: string
  readonly clock: ClusterClock
  readonly nodes: readonly ClusterNode[]
  /** Returns the node with this ID. IDs start at 1. */
  node(id: number): ClusterNode
  /** Returns the leader of a partition. */
  leader(topic: string, partition?: number): ClusterNode
  /**
   * Creates a network partition: each node reaches only the nodes in its own group. Clients still reach all nodes.
   * `heal` undoes it.
   */
  partition(...parts: readonly (readonly number[])[]): void
  /** Adds this latency to every message between nodes. */
  slowLinks(delayMs: number): void
  /** Undoes `partition`, `isolate` and `slowLinks`. */
  heal(): void
  /**
   * Injects a fault into the next requests of an API, so that tests need no mock broker: `cluster.answer('Produce', {
   * error: 'NOT_LEADER_OR_FOLLOWER', times: 3 })`
   */
  answer(api: ApiName, answer: Answer): PendingAnswer
  /** Creates a topic. Resolves when clients can produce to it. */
  createTopic(name: string, options?: TopicOptions): Promise<void>
  /** Produces records, creating the topic if needed. Resolves when all in-sync replicas have them. */
  produce(topic: string, ...records: readonly (RecordToProduce | string)[]): Promise<void>
  /**
   * Returns the records of a topic, ordered by partition and offset. Includes every transaction whose commit was
   * acknowledged; omits open and aborted ones.
   */
  records(topic: string, wanted?: RecordsWanted): Promise<StoredRecord[]>
  /** Describes a consumer group. With `until`, waits up to 10 seconds for the condition to hold. */
  group(id: string, until?: (group: Group) => boolean): Promise<Group>
  /** Stops the cluster and releases all timers, sockets and files. Rejects if a node crashed with an internal error. */
  stop(): Promise<void>
  /**
   * Stops the cluster at the end of the block, even if the test fails: `await using cluster = await startCluster()`.
   */
  [Symbol.asyncDispose](): Promise<void>
}

/**
 * Starts a cluster of real nodes in this process. Resolves when it accepts writes. Clients connect over TCP, from this
 * or another process.
 *
 * ```js
 * const cluster = await startCluster({ nodes: 3 })
 * const kafka = new Kafka({ brokers: cluster.bootstrap })
 * // …
 * await cluster.stop()
 * ```
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  return runCluster(options)
}
