/** The protocol's errors: code, name, retriable flag and default message. */

const RETRIABLE = true

const ERRORS = {
  UNKNOWN_SERVER_ERROR: [-1, 'The server encountered an unexpected error'],
  NONE: [0, 'No error'],
  OFFSET_OUT_OF_RANGE: [1, 'The requested offset is out of range for the partition'],
  CORRUPT_MESSAGE: [2, 'A record batch has a checksum mismatch, is too large or is otherwise corrupt', RETRIABLE],
  UNKNOWN_TOPIC_OR_PARTITION: [3, 'This server does not host the topic or partition', RETRIABLE],
  INVALID_FETCH_SIZE: [4, 'The fetch size is not valid'],
  LEADER_NOT_AVAILABLE: [5, 'The partition has no leader because a leader election is in progress', RETRIABLE],
  NOT_LEADER_OR_FOLLOWER: [6, 'This broker is not the leader or a follower of the partition', RETRIABLE],
  REQUEST_TIMED_OUT: [7, 'The request timed out', RETRIABLE],
  BROKER_NOT_AVAILABLE: [8, 'The broker is not available'],
  REPLICA_NOT_AVAILABLE: [9, 'The replica of the partition is not available', RETRIABLE],
  MESSAGE_TOO_LARGE: [10, 'The record batch is larger than the topic allows'],
  STALE_CONTROLLER_EPOCH: [11, 'The request came from a controller with a stale epoch'],
  OFFSET_METADATA_TOO_LARGE: [12, 'The metadata of the committed offset is too long'],
  NETWORK_EXCEPTION: [13, 'The connection closed before a response was received', RETRIABLE],
  COORDINATOR_LOAD_IN_PROGRESS: [14, 'The coordinator is still loading its state', RETRIABLE],
  COORDINATOR_NOT_AVAILABLE: [15, 'The coordinator is not available', RETRIABLE],
  NOT_COORDINATOR: [16, 'This broker is not the coordinator for the group or transactional id', RETRIABLE],
  INVALID_TOPIC_EXCEPTION: [17, 'The topic name is not valid, or the operation is not allowed on this topic'],
  RECORD_LIST_TOO_LARGE: [18, 'The record batch does not fit into a log segment'],
  NOT_ENOUGH_REPLICAS: [
    19,
    'The records were rejected because there are fewer in-sync replicas than min.insync.replicas',
    RETRIABLE,
  ],
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: [
    20,
    'The records were written, but to fewer in-sync replicas than min.insync.replicas',
    RETRIABLE,
  ],
  INVALID_REQUIRED_ACKS: [21, 'acks must be -1, 0 or 1'],
  ILLEGAL_GENERATION: [22, "The generation is not the group's current one"],
  INCONSISTENT_GROUP_PROTOCOL: [23, 'The member supports no protocol in common with the other group members'],
  INVALID_GROUP_ID: [24, 'The group id is not valid'],
  UNKNOWN_MEMBER_ID: [25, 'The coordinator does not recognize this member id'],
  INVALID_SESSION_TIMEOUT: [26, 'The session timeout is outside of the range that the broker allows'],
  REBALANCE_IN_PROGRESS: [27, 'The group is rebalancing, so the member must rejoin'],
  INVALID_COMMIT_OFFSET_SIZE: [28, 'The committed offsets are too large for one record'],
  TOPIC_AUTHORIZATION_FAILED: [29, 'Topic authorization failed'],
  GROUP_AUTHORIZATION_FAILED: [30, 'Group authorization failed'],
  CLUSTER_AUTHORIZATION_FAILED: [31, 'Cluster authorization failed'],
  INVALID_TIMESTAMP: [32, "A record's timestamp is outside of the range that the topic accepts"],
  UNSUPPORTED_SASL_MECHANISM: [33, 'The server does not support this SASL mechanism'],
  ILLEGAL_SASL_STATE: [34, 'The request is not valid in the current state of the SASL handshake'],
  UNSUPPORTED_VERSION: [35, 'The server does not support this version of the API'],
  TOPIC_ALREADY_EXISTS: [36, 'A topic with this name already exists'],
  INVALID_PARTITIONS: [37, 'The number of partitions is not valid'],
  INVALID_REPLICATION_FACTOR: [38, 'The replication factor is not positive, or larger than the number of brokers'],
  INVALID_REPLICA_ASSIGNMENT: [39, 'The replica assignment is not valid'],
  INVALID_CONFIG: [40, 'The configuration is not valid'],
  NOT_CONTROLLER: [41, 'This node is not the active controller', RETRIABLE],
  INVALID_REQUEST: [42, 'The request is malformed or inconsistent'],
  UNSUPPORTED_FOR_MESSAGE_FORMAT: [43, 'The message format of the log does not support the operation'],
  POLICY_VIOLATION: [44, 'The request violates a cluster policy'],
  OUT_OF_ORDER_SEQUENCE_NUMBER: [45, 'The producer sent an out-of-order sequence number'],
  DUPLICATE_SEQUENCE_NUMBER: [46, 'The producer has sent this sequence number before'],
  INVALID_PRODUCER_EPOCH: [47, 'The producer used an old epoch'],
  INVALID_TXN_STATE: [48, 'The transaction is not in a state that allows the operation'],
  INVALID_PRODUCER_ID_MAPPING: [49, 'The producer id does not belong to the transactional id'],
  INVALID_TRANSACTION_TIMEOUT: [50, 'The transaction timeout is larger than the broker allows'],
  CONCURRENT_TRANSACTIONS: [51, 'Another operation on this transactional id is in progress', RETRIABLE],
  TRANSACTION_COORDINATOR_FENCED: [52, 'The coordinator that wrote the marker has been replaced by a newer one'],
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: [53, 'Transactional id authorization failed'],
  SECURITY_DISABLED: [54, 'Security features are disabled'],
  OPERATION_NOT_ATTEMPTED: [55, 'The operation was not attempted because another part of the request failed'],
  KAFKA_STORAGE_ERROR: [56, 'The server could not read or write its disk or its object storage', RETRIABLE],
  LOG_DIR_NOT_FOUND: [57, 'The server has no such log directory'],
  SASL_AUTHENTICATION_FAILED: [58, 'SASL authentication failed'],
  UNKNOWN_PRODUCER_ID: [59, 'The broker has no state for this producer id'],
  REASSIGNMENT_IN_PROGRESS: [60, 'A reassignment of the partition is in progress'],
  DELEGATION_TOKEN_AUTH_DISABLED: [61, 'Delegation tokens are disabled'],
  DELEGATION_TOKEN_NOT_FOUND: [62, 'There is no such delegation token on this server'],
  DELEGATION_TOKEN_OWNER_MISMATCH: [63, 'The principal neither owns nor may renew the delegation token'],
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: [64, 'Delegation tokens cannot be requested over this connection'],
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: [65, 'Delegation token authorization failed'],
  DELEGATION_TOKEN_EXPIRED: [66, 'The delegation token has expired'],
  INVALID_PRINCIPAL_TYPE: [67, 'The type of the principal is not supported'],
  NON_EMPTY_GROUP: [68, 'The group still has members'],
  GROUP_ID_NOT_FOUND: [69, 'The group id does not exist'],
  FETCH_SESSION_ID_NOT_FOUND: [70, 'The fetch session id was not found', RETRIABLE],
  INVALID_FETCH_SESSION_EPOCH: [71, 'The fetch session epoch is invalid', RETRIABLE],
  LISTENER_NOT_FOUND: [72, 'The leader has no endpoint for the listener that received the request', RETRIABLE],
  TOPIC_DELETION_DISABLED: [73, 'Topic deletion is disabled'],
  FENCED_LEADER_EPOCH: [74, "The leader epoch of the request is older than the broker's", RETRIABLE],
  UNKNOWN_LEADER_EPOCH: [75, "The leader epoch of the request is newer than the broker's", RETRIABLE],
  UNSUPPORTED_COMPRESSION_TYPE: [76, 'The compression type is not supported for this request'],
  STALE_BROKER_EPOCH: [77, 'The broker epoch is stale because the broker has registered again'],
  OFFSET_NOT_AVAILABLE: [78, 'The leader cannot return the offset until its high watermark has caught up', RETRIABLE],
  MEMBER_ID_REQUIRED: [79, 'A member id is required; rejoin with the member id in this response'],
  PREFERRED_LEADER_NOT_AVAILABLE: [80, 'The preferred leader is not available', RETRIABLE],
  GROUP_MAX_SIZE_REACHED: [81, 'The group has reached its maximum size'],
  FENCED_INSTANCE_ID: [82, 'Another member has registered with the same instance id'],
  ELIGIBLE_LEADERS_NOT_AVAILABLE: [83, 'No eligible leader is available for the partition', RETRIABLE],
  ELECTION_NOT_NEEDED: [84, 'The partition does not need a leader election', RETRIABLE],
  NO_REASSIGNMENT_IN_PROGRESS: [85, 'No reassignment of the partition is in progress'],
  GROUP_SUBSCRIBED_TO_TOPIC: [86, 'The group is subscribed to the topic'],
  INVALID_RECORD: [87, 'A record failed validation'],
  UNSTABLE_OFFSET_COMMIT: [88, 'Committed offsets are pending in an open transaction', RETRIABLE],
  THROTTLING_QUOTA_EXCEEDED: [89, 'The controller mutation quota was exceeded', RETRIABLE],
  PRODUCER_FENCED: [90, 'The producer was fenced by a newer one with its transactional id'],
  RESOURCE_NOT_FOUND: [91, 'The resource does not exist'],
  DUPLICATE_RESOURCE: [92, 'The request refers to the same resource twice'],
  UNACCEPTABLE_CREDENTIAL: [93, 'The credential does not meet the requirements'],
  INCONSISTENT_VOTER_SET: [94, 'The sender or receiver is not one of the expected voters'],
  INVALID_UPDATE_VERSION: [95, 'The version of the update is not valid'],
  FEATURE_UPDATE_FAILED: [96, 'The feature could not be updated'],
  PRINCIPAL_DESERIALIZATION_FAILURE: [97, 'The principal of the forwarded request could not be read'],
  SNAPSHOT_NOT_FOUND: [98, 'There is no such snapshot'],
  POSITION_OUT_OF_RANGE: [99, 'The position is out of range for the snapshot'],
  UNKNOWN_TOPIC_ID: [100, 'This server does not host a topic with this id', RETRIABLE],
  DUPLICATE_BROKER_REGISTRATION: [101, 'An active broker with this id is already registered'],
  BROKER_ID_NOT_REGISTERED: [102, 'No broker with this id is registered'],
  INCONSISTENT_TOPIC_ID: [103, "The topic id does not match the log's", RETRIABLE],
  INCONSISTENT_CLUSTER_ID: [104, 'The request belongs to another cluster'],
  TRANSACTIONAL_ID_NOT_FOUND: [105, 'There is no such transactional id'],
  FETCH_SESSION_TOPIC_ID_ERROR: [
    106,
    'Topics of a fetch session must be identified either all by id or all by name',
    RETRIABLE,
  ],
  INELIGIBLE_REPLICA: [107, 'The new ISR contains an ineligible replica'],
  NEW_LEADER_ELECTED: [108, 'The change led to the election of another leader'],
  OFFSET_MOVED_TO_TIERED_STORAGE: [109, 'The offset has moved to tiered storage'],
  FENCED_MEMBER_EPOCH: [110, "The coordinator fenced the member's epoch; the member must rejoin"],
  UNRELEASED_INSTANCE_ID: [111, 'Another member of the group still holds the instance id'],
  UNSUPPORTED_ASSIGNOR: [112, 'The group does not support this assignor or assignor version'],
  STALE_MEMBER_EPOCH: [113, "The member's epoch is stale; retry after the next heartbeat"],
  MISMATCHED_ENDPOINT_TYPE: [114, 'The request was sent to the wrong endpoint type'],
  UNSUPPORTED_ENDPOINT_TYPE: [115, 'The endpoint type is not supported'],
  UNKNOWN_CONTROLLER_ID: [116, 'There is no controller with this id'],
  UNKNOWN_SUBSCRIPTION_ID: [117, 'The telemetry subscription is outdated; request the current subscription'],
  TELEMETRY_TOO_LARGE: [118, 'The telemetry is larger than the broker accepts'],
  INVALID_REGISTRATION: [119, 'The registration is not valid'],
  TRANSACTION_ABORTABLE: [120, 'The operation failed and the transaction has to be aborted'],
  INVALID_RECORD_STATE: [121, 'The record is not in a state that allows the acknowledgment'],
  SHARE_SESSION_NOT_FOUND: [122, 'There is no such share session', RETRIABLE],
  INVALID_SHARE_SESSION_EPOCH: [123, 'The share session epoch is invalid', RETRIABLE],
  FENCED_STATE_EPOCH: [124, 'The share coordinator has a newer state epoch'],
  INVALID_VOTER_KEY: [125, "The voter key does not match the receiving replica's key"],
  DUPLICATE_VOTER: [126, 'The replica is already in the voter set'],
  VOTER_NOT_FOUND: [127, 'The replica is not in the voter set'],
  INVALID_REGULAR_EXPRESSION: [128, 'The regular expression is not valid'],
  REBOOTSTRAP_REQUIRED: [129, 'The client has to bootstrap its metadata again'],
  STREAMS_INVALID_TOPOLOGY: [130, 'The topology is not valid'],
  STREAMS_INVALID_TOPOLOGY_EPOCH: [131, 'The epoch of the topology is not valid'],
  STREAMS_TOPOLOGY_FENCED: [132, 'The epoch of the topology is outdated'],
  SHARE_SESSION_LIMIT_REACHED: [133, 'The broker has reached its share session limit', RETRIABLE],
  GROUP_DELETION_FAILED: [134, 'The group could not be deleted'],
  STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED: [135, 'The description of the topology could not be stored'],
  CONTROLLER_ID_NOT_REGISTERED: [136, 'No controller with this id is registered'],
} as const satisfies Record<string, Definition>

type Definition = readonly [code: number, message: string, retriable?: boolean]

export type ErrorName = keyof typeof ERRORS

export type ErrorCode = (typeof ERRORS)[ErrorName][0]

/** One row of the error table. */
export interface ErrorRow {
  readonly code: number
  readonly name: ErrorName
  /** True if the same request may succeed when it is retried. */
  readonly retriable: boolean
  /** A sentence without a final period, for logs and error message fields. */
  readonly message: string
}

/** All errors, ascending by code. */
export const errorRows: readonly ErrorRow[] = Object.entries<Definition>(ERRORS).map(
  ([name, [code, message, retriable = false]]) => ({ code, name: name as ErrorName, retriable, message }),
)

export const ErrorCode = Object.fromEntries(errorRows.map(({ name, code }) => [name, code])) as {
  readonly [Name in ErrorName]: (typeof ERRORS)[Name][0]
}

const rowByCode: ReadonlyMap<number, ErrorRow> = new Map(errorRows.map((row) => [row.code, row]))

/** Looks up an error code. Unknown codes map to UNKNOWN_SERVER_ERROR, as they do in clients. */
export function errorRow(code: number): ErrorRow {
  return rowByCode.get(code) ?? rowByCode.get(ErrorCode.UNKNOWN_SERVER_ERROR)!
}

/** Returns the name of an error code, for example `NOT_LEADER_OR_FOLLOWER` for 6. */
export function errorName(code: number): ErrorName {
  return errorRow(code).name
}

/** The default text for error message fields, used when a handler has no more specific message. */
export function errorMessage(code: number): string {
  return errorRow(code).message
}
