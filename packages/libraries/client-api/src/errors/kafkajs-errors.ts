/**
 * The error classes of kafkajs. Applications test `name`, `type` and `retriable`, or use `instanceof`, so the classes
 * that this client never throws exist too. Each name is a literal, because bundlers rename classes.
 */

type Reason = Error | string

export interface KafkaJSErrorMetadata {
  retriable?: boolean | undefined
  cause?: Error | undefined
  topic?: string
  partitionId?: number
}

export class KafkaJSError extends Error {
  override readonly name: string = 'KafkaJSError'
  readonly retriable: boolean
  declare readonly helpUrl?: string
  declare readonly cause?: Error

  constructor(reason: Reason = '', { retriable = true, cause }: KafkaJSErrorMetadata = {}) {
    super(typeof reason === 'string' ? reason : reason.message, cause === undefined ? {} : { cause })
    this.retriable = retriable
  }
}

export class KafkaJSNonRetriableError extends KafkaJSError {
  override readonly name: string = 'KafkaJSNonRetriableError'

  constructor(reason?: Reason, { cause }: Pick<KafkaJSErrorMetadata, 'cause'> = {}) {
    super(reason, { retriable: false, cause })
  }
}

/** A row of the protocol's error table. */
export interface ProtocolErrorRow {
  readonly message: string
  readonly type?: string
  readonly code?: number
  readonly retriable?: boolean
}

/** The broker returned an error code. */
export class KafkaJSProtocolError extends KafkaJSError {
  override readonly name: string = 'KafkaJSProtocolError'
  /** The name of the error code, such as `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly type: string
  readonly code: number

  constructor(reason: ProtocolErrorRow | string, options: Pick<KafkaJSErrorMetadata, 'retriable' | 'cause'> = {}) {
    const row: ProtocolErrorRow = typeof reason === 'string' ? { message: reason } : reason
    super(row.message, { retriable: options.retriable ?? row.retriable, cause: options.cause })
    this.type = row.type ?? 'UNKNOWN'
    this.code = row.code ?? -1
  }
}

export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string
  partition: number
}

export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override readonly name = 'KafkaJSOffsetOutOfRange'
  declare readonly topic: string
  declare readonly partition: number

  constructor(reason: ProtocolErrorRow | string, where?: KafkaJSOffsetOutOfRangeMetadata) {
    super(reason)
    Object.assign(this, { topic: where?.topic, partition: where?.partition })
  }
}

export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override readonly name = 'KafkaJSMemberIdRequired'
}

export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override readonly name = 'KafkaJSCreateTopicError'
  readonly topic: string

  constructor(reason: ProtocolErrorRow | string, topic: string) {
    super(reason)
    this.topic = topic
  }
}

export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override readonly name = 'KafkaJSAlterPartitionReassignmentsError'
  declare readonly topic?: string
  declare readonly partition?: number

  constructor(reason: ProtocolErrorRow | string, topic?: string, partition?: number) {
    super(reason)
    Object.assign(this, { topic, partition })
  }
}

export class KafkaJSAggregateError extends Error {
  override readonly name = 'KafkaJSAggregateError'
  readonly errors: Reason[]

  constructor(reason: Reason, errors: Reason[]) {
    super(typeof reason === 'string' ? reason : reason.message)
    this.errors = errors
  }
}

export interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number
  retryTime: number
}

/** `cause` is the error of the last attempt. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSNumberOfRetriesExceeded'
  declare readonly stack: string
  readonly retryCount: number
  readonly retryTime: number

  constructor(reason: Reason, retries?: KafkaJSNumberOfRetriesExceededMetadata) {
    super(reason, { cause: typeof reason === 'string' ? undefined : reason })
    this.retryCount = retries?.retryCount ?? 0
    this.retryTime = retries?.retryTime ?? 0
  }
}

export interface KafkaJSConnectionErrorMetadata extends Pick<KafkaJSErrorMetadata, 'retriable' | 'cause'> {
  broker?: string | undefined
  /** The code of the system or TLS error, such as `ECONNREFUSED`. */
  code?: string | undefined
}

export class KafkaJSConnectionError extends KafkaJSError {
  override readonly name: string = 'KafkaJSConnectionError'
  readonly broker: string
  readonly code: string | undefined

  constructor(reason: Reason, { broker = '', code, ...rest }: KafkaJSConnectionErrorMetadata = {}) {
    super(reason, rest)
    this.broker = broker
    this.code = code
  }
}

export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override readonly name = 'KafkaJSConnectionClosedError'
  readonly host: string
  readonly port: number

  constructor(reason: Reason, { host = '', port = 0 }: { readonly host?: string; readonly port?: number } = {}) {
    super(reason, { broker: `${host}:${port}` })
    this.host = host
    this.port = port
  }
}

export interface KafkaJSRequestTimeoutErrorMetadata {
  broker: string
  clientId?: string
  correlationId?: number
  createdAt?: number
  sentAt?: number
  pendingDuration?: number
}

export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override readonly name = 'KafkaJSRequestTimeoutError'
  declare readonly broker: string
  declare readonly correlationId: number
  declare readonly createdAt: number
  declare readonly sentAt: number
  declare readonly pendingDuration: number

  constructor(reason: Reason, request?: KafkaJSRequestTimeoutErrorMetadata) {
    super(reason)
    Object.assign(this, request)
  }
}

export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override readonly name: string = 'KafkaJSMetadataNotLoaded'
}

export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string
}

export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override readonly name = 'KafkaJSTopicMetadataNotLoaded'
  readonly topic: string

  constructor(reason: Reason, where?: KafkaJSTopicMetadataNotLoadedMetadata) {
    super(reason)
    this.topic = where?.topic ?? ''
  }
}

export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string
  unknownPartitions: unknown[]
}

export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override readonly name = 'KafkaJSStaleTopicMetadataAssignment'
  declare readonly topic: string
  declare readonly unknownPartitions: number

  constructor(reason: Reason, where?: KafkaJSStaleTopicMetadataAssignmentMetadata) {
    super(reason)
    Object.assign(this, where)
  }
}

export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number
  apiName: string
}

export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSServerDoesNotSupportApiKey'
  declare readonly apiKey: number
  declare readonly apiName: string

  constructor(reason: Reason, api?: KafkaJSServerDoesNotSupportApiKeyMetadata) {
    super(reason)
    Object.assign(this, api)
  }
}

export interface KafkaJSDeleteGroupsErrorGroups {
  groupId: string
  errorCode: number
  error: KafkaJSError
}

export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override readonly name = 'KafkaJSDeleteGroupsError'
  readonly groups: (KafkaJSDeleteGroupsErrorGroups & { error: KafkaJSProtocolError })[]

  constructor(reason: Reason, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason)
    this.groups = groups as typeof this.groups
  }
}

export interface KafkaJSDeleteTopicRecordsErrorPartition {
  partition: number
  offset: string
  error: KafkaJSError
}

export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[]
}

export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override readonly name = 'KafkaJSDeleteTopicRecordsError'
  readonly partitions: KafkaJSDeleteTopicRecordsErrorPartition[]

  constructor({ partitions }: Omit<KafkaJSDeleteTopicRecordsErrorTopic, 'topic'> & { topic?: string }) {
    super('Error while deleting records', { retriable: partitions.every(({ error }) => error.retriable) })
    this.partitions = partitions
  }
}

export class KafkaJSBrokerNotFound extends KafkaJSError {
  override readonly name = 'KafkaJSBrokerNotFound'
}

export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override readonly name = 'KafkaJSNoBrokerAvailableError'
}

export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSSASLAuthenticationError'
}

export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSGroupCoordinatorNotFound'
}

export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSPartialMessageError'
}

export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSNotImplemented'
}

export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSTimeout'
}

export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override readonly name = 'KafkaJSLockTimeout'
}

export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSUnsupportedMagicByteInMessageSet'
}

export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSInvariantViolation'
}

export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

export class KafkaJSFetcherRebalanceError extends Error {}
