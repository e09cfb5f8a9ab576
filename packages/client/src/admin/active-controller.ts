/**
 * The state of the active controller. A Metadata response does not identify the active controller: the controller ID in
 * the response is that of an arbitrary broker, which forwards requests.
 */
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { ControllerEvidence, DescribeQuorumResponse } from '@kavka/protocol'
import { BrokerError, DeadlineError, UnsupportedVersionError } from '../errors.ts'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import type { AdminOptions } from './admin-options.ts'

export type ActiveController = ControllerEvidence

/** Longer than a controller election. */
const TIMEOUT_MS = 5_000
/** Voters fetch from the leader at least twice a second. */
const VOTER_FETCH_AGE_MS_MAX = 5_000
export const DESCRIBE_QUORUM_REQUEST = {
  topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
}

/** Retries until the quorum has a leader. */
export function requestQuorum(client: KafkaClient, options: AdminOptions = {}): Promise<DescribeQuorumResponse> {
  return client.toAnyBroker('DescribeQuorum', DESCRIBE_QUORUM_REQUEST, {
    ...options,
    errorOf: ({ errorCode, topics }) => errorCode || (topics[0]?.partitions[0]?.errorCode ?? ErrorCode.NONE),
  })
}

export async function activeController(client: KafkaClient, timeoutMs = TIMEOUT_MS): Promise<ActiveController> {
  try {
    return controllerIn(await requestQuorum(client, { timeoutMs }))
  } catch (error) {
    if (error instanceof DeadlineError) return { kind: 'none' }
    if (error instanceof BrokerError && error.code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      return { kind: 'unauthorized' }
    // A ZooKeeper-based Kafka cluster has no quorum and reports its controller in the Metadata response.
    if (error instanceof UnsupportedVersionError)
      return { kind: 'active', id: client.cluster.controllerId, voters: [], votersDown: [], votersReplaced: [] }
    throw error
  }
}

export function controllerIn({ topics = [], nodes = [] }: Partial<DescribeQuorumResponse>): ActiveController {
  const { errorCode = 0, leaderId = -1, currentVoters = [], observers = [] } = topics[0]?.partitions[0] ?? {}
  if (errorCode !== ErrorCode.NONE || leaderId < 0) return { kind: 'none' }
  // The leader reports its current time as its own last fetch time, so the local clock is not needed. A value of -1
  // means that the replica has never fetched.
  const nowMs = Math.max(...currentVoters.map(({ lastFetchTimestamp }) => lastFetchTimestamp))
  const isLive = (replica: (typeof observers)[number]): boolean =>
    nowMs - replica.lastFetchTimestamp <= VOTER_FETCH_AGE_MS_MAX
  const votersDown = currentVoters.filter((voter) => !isLive(voter)).map(({ replicaId }) => replicaId)
  const candidates = observers.filter(
    (one) =>
      isLive(one) && one.replicaDirectoryId !== ZERO_UUID && nodes.some(({ nodeId }) => nodeId === one.replicaId),
  )
  return {
    kind: 'active',
    id: leaderId,
    voters: currentVoters.map(({ replicaId }) => replicaId),
    votersDown,
    votersReplaced: votersDown.filter((id) => candidates.some(({ replicaId }) => replicaId === id)),
  }
}

/** The ID for JSON output: null if there is no active controller or it is unknown. */
export function controllerIdOf(controller: ActiveController): number | null {
  return controller.kind === 'active' ? controller.id : null
}
