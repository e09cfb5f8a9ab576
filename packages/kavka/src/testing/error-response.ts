/**
 * Builds injected error responses, with the error set on each resource in the request. For read-only APIs, the broker
 * handles the request and the error is written into its response.
 */

type Message = Readonly<Record<string, unknown>>

/**
 * APIs that change state or wait. Their requests must not reach the broker. Each entry maps the list fields of the
 * request to the list fields of the response.
 */
const listsByApi: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Produce: { topicData: 'responses', partitionData: 'partitionResponses' },
  Fetch: { topics: 'responses', partitions: 'partitions' },
  OffsetCommit: { topics: 'topics', partitions: 'partitions' },
  TxnOffsetCommit: { topics: 'topics', partitions: 'partitions' },
  OffsetDelete: { topics: 'topics', partitions: 'partitions' },
  CreateTopics: { topics: 'topics' },
  DeleteTopics: { topics: 'responses', topicNames: 'responses' },
  CreatePartitions: { topics: 'results' },
  DeleteRecords: { topics: 'topics', partitions: 'partitions' },
  DeleteGroups: { groupsNames: 'results' },
  AddPartitionsToTxn: {
    v3AndBelowTopics: 'resultsByTopicV3AndBelow',
    transactions: 'resultsByTransaction',
    topics: 'topicResults',
    partitions: 'resultsByPartition',
  },
  ElectLeaders: { topicPartitions: 'replicaElectionResults', partitions: 'partitionResult' },
  AlterConfigs: { resources: 'responses' },
  IncrementalAlterConfigs: { resources: 'responses' },
  LeaveGroup: { members: 'members' },
}

/** APIs that change state and return a single error code. */
const withOneError: ReadonlySet<string> = new Set([
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'InitProducerId',
  'AddOffsetsToTxn',
  'EndTxn',
  'ConsumerGroupHeartbeat',
  'AlterPartitionReassignments',
  'UpdateFeatures',
])

/** Elements that are plain values in the request and objects in the response. */
const wrapped: Readonly<Record<string, string>> = { groupsNames: 'groupId', topicNames: 'name' }

/** The request fields that identify a resource. Only these are copied to the response. */
const NAMES: ReadonlySet<string> = new Set([
  'name',
  'topic',
  'topicId',
  'index',
  'partition',
  'partitionIndex',
  'transactionalId',
  'groupId',
  'memberId',
  'groupInstanceId',
  'resourceType',
  'resourceName',
])

/** Returns null if the broker must handle the request first: see `withErrors`. */
export function errorResponseOf(api: string, request: unknown, errorCode: number): Message | null {
  const lists = listsByApi[api]
  if (lists === undefined) return withOneError.has(api) ? { errorCode } : null
  const answer = echoed(request as Message, lists, errorCode)
  // Use a top-level error only if the request names no resource. An incremental Fetch without changes is an example.
  const namesSomething = Object.values(answer).some((value) => Array.isArray(value) && value.length > 0)
  return namesSomething ? { ...answer, errorCode: 0 } : answer
}

/** Returns a copy of the response with every error code set. */
export function withErrors(answer: Message, errorCode: number): Message {
  const withError = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(withError)
    return typeof value !== 'object' || value === null || Buffer.isBuffer(value)
      ? value
      : withErrors(value as Message, errorCode)
  }
  return Object.fromEntries(
    Object.entries(answer).map(([name, value]) => [name, name === 'errorCode' ? errorCode : withError(value)]),
  )
}

function echoed(message: Message, lists: Readonly<Record<string, string>>, errorCode: number): Message {
  const answer: Record<string, unknown> = { errorCode }
  for (const [name, value] of Object.entries(message)) {
    const listName = lists[name]
    if (Array.isArray(value) && listName !== undefined) {
      if (value.length > 0) answer[listName] = value.map((element) => elementOf(name, element, lists, errorCode))
    } else if (NAMES.has(name)) answer[name] = value
  }
  // Requests and responses use different names for the partition index.
  answer['partitionIndex'] ??= message['partition'] ?? message['index']
  answer['index'] ??= message['partitionIndex']
  return answer
}

function elementOf(
  list: string,
  element: unknown,
  lists: Readonly<Record<string, string>>,
  errorCode: number,
): unknown {
  if (typeof element === 'object' && element !== null) return echoed(element as Message, lists, errorCode)
  const named = wrapped[list]
  return named === undefined
    ? { partitionIndex: element, partitionId: element, errorCode, partitionErrorCode: errorCode }
    : { [named]: element, errorCode }
}
