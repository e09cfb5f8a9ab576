/** The input and output types of decisions, the pure functions that handle controller requests. */
import type { BrokerConfig, HeapLimit, Random } from '@kavka/kernel'
import type { NodeId, UserScramCredentialRecord, Uuid } from '@kavka/protocol'
import type { Requester } from './acls/standard-authorizer.ts'
import type { TopicImage } from './image.ts'
import type { Reachability } from './reachability.ts'
import type { IndexedImage } from './partition-index.ts'
import type { ConfigRecord, MetadataRecord, TopicRecord } from './records.ts'

/**
 * The records to append, and the response to send once they are committed. By default, the records are appended
 * atomically. A failed or read-only request has no records. The response to such a request is sent once the state that
 * the request read is committed.
 */
export interface Decision<Response> {
  readonly records: readonly MetadataRecord[]
  /**
   * With `any-prefix`, every prefix of the records is a valid state. The records may then be split over several log
   * entries, and a controller crash between the entries is safe. With `whole` (the default), the records are committed
   * atomically.
   */
  readonly atomicity?: 'whole' | 'any-prefix'
  /** The response if atomic records do not fit into one log entry. The default is a top-level error. */
  readonly tooLarge?: () => Response
  /**
   * `offset` is the offset of the log entry that contains the records. If there are no records, it is the offset of the
   * image.
   */
  respond(offset: number): Response
}

/** The node configuration that decisions depend on. It should be the same on all controllers. */
export interface ControllerSettings {
  readonly clusterId: string
  readonly nodeId: NodeId
  readonly config: BrokerConfig
  /** Whether the node's settings leave `min.insync.replicas` to the size of the cluster. */
  readonly isMinIsrUnset?: boolean
  /** The memory limit for the metadata (`memory-use.ts`). Absent if there is none. */
  readonly metadataBytesMax?: HeapLimit
  /** The initial SCRAM users, used only when the cluster is bootstrapped. */
  readonly firstUsers?: readonly UserScramCredentialRecord[]
}

export interface DecisionContext {
  /** Includes all committed and all previously proposed records. */
  readonly image: IndexedImage
  readonly settings: ControllerSettings
  readonly random: Random
  readonly rules: readonly FeatureRules[]
  /** The client that passed the API's access rule. Absent in a node's own request, and if authorization is disabled. */
  readonly requester?: Requester
  /** Whether the broker has sent no heartbeat since this controller became active, and so may be down. */
  readonly isUnconfirmed?: (brokerId: NodeId) => boolean
  /** See `BrokerSessions.yieldsTo`. */
  readonly yieldsTo?: (brokerId: NodeId, lastLeader: NodeId) => boolean
  /** If absent, every broker counts as reachable. */
  readonly reachability?: Pick<Reachability, 'holdOn' | 'isHeld'>
  /** Whether the broker's last heartbeat said that all of its disks are nearly full. */
  readonly isNearlyFull?: (brokerId: NodeId) => boolean
  /** The log directories that the broker's last heartbeat reported as full. */
  readonly fullLogDirs?: (brokerId: NodeId) => readonly Uuid[]
}

export type Overrides = ReadonlyMap<string, string>
type ConfigCheck = (context: DecisionContext, name: string, before: Overrides, after: Overrides) => ApiError | null

/** An optional feature's part in the decisions on topics and configs. */
export interface FeatureRules {
  readonly bootstrapRecords?: readonly MetadataRecord[]
  /** Rejects a valid and unused name in CreateTopics. */
  checkTopicName?(context: DecisionContext, name: string): ApiError | null
  /** Rejects every topic in CreateTopics. */
  checkTopicCreation?(context: DecisionContext): ApiError | null
  /** Rejects a client's request to delete the topic or to add partitions. */
  checkTopicChange?(context: DecisionContext, topic: TopicImage): ApiError | null
  /** Rejects a client's change to the configs of an existing topic, even if the values are valid. */
  readonly checkTopicConfigChange?: ConfigCheck
  /** Validates the configs of a new or altered topic. */
  readonly checkTopicConfigs?: ConfigCheck
  readonly checkBrokerConfigs?: ConfigCheck
  recordsBeforeConfigs?(context: DecisionContext, configs: readonly ConfigRecord[]): MetadataRecord[]
  recordsAfterAutoCreation?(context: DecisionContext, topic: TopicRecord): MetadataRecord[]
  recordsBeforeDeletion?(context: DecisionContext, topic: TopicImage, nowMs: number): MetadataRecord[]
}

/** Returns the error of the first feature that rejects a request. */
export function checkRules(
  { rules }: DecisionContext,
  check: (rule: FeatureRules) => ApiError | null | undefined,
): ApiError | null {
  return rules.reduce<ApiError | null>((error, rule) => error ?? check(rule) ?? null, null)
}

/** A protocol error code with its message. */
export interface ApiError {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Messages may quote client input, so they are truncated to fit a protocol string. */
const MESSAGE_LENGTH_MAX = 1_000

export function apiError(errorCode: number, errorMessage: string | null = null): ApiError {
  const isTooLong = errorMessage !== null && errorMessage.length > MESSAGE_LENGTH_MAX
  return { errorCode, errorMessage: isTooLong ? `${errorMessage.slice(0, MESSAGE_LENGTH_MAX)}…` : errorMessage }
}

export function decided<Response>(records: readonly MetadataRecord[], response: Response): Decision<Response> {
  return { records, respond: () => response }
}

/** A decision whose records may be split, because every prefix is a valid state. */
export function decidedInParts<Response>(records: readonly MetadataRecord[], response: Response): Decision<Response> {
  return { records, atomicity: 'any-prefix', respond: () => response }
}

/** Drops the records, for `validateOnly` requests. */
export function withoutRecords<Response>(decision: Decision<Response>): Decision<Response> {
  return { ...decision, records: [] }
}

/** Returns the duplicate keys. Most requests reject duplicates. */
export function repeatedAmong<K>(keys: readonly K[]): ReadonlySet<K> {
  const seen = new Set<K>()
  const repeated = new Set<K>()
  for (const key of keys) {
    if (seen.has(key)) repeated.add(key)
    else seen.add(key)
  }
  return repeated
}

/** Removes duplicates. As in Kafka, an item requested twice appears once in the response. */
export function distinct<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  const firstByKey = new Map<string, T>()
  for (const item of items) firstByKey.getOrInsert(keyOf(item), item)
  return [...firstByKey.values()]
}

/** The records and result for one item of a batched request. On success, the error is NONE with a null message. */
export interface PartOutcome {
  readonly records: readonly MetadataRecord[]
  readonly error: ApiError
}

export function failedPart(error: ApiError): PartOutcome {
  return { records: [], error }
}
