/** The checks of a voter change that need only the current state of the quorum (KIP-853). */
import { ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { AddRaftVoterRequest, NodeId, RemoveRaftVoterRequest, Uuid } from '@kavka/protocol'
import { apiError, repeatedAmong } from '../metadata/decision.ts'
import type { ApiError } from '../metadata/decision.ts'
import type { QuorumState, ReplicaState } from '../quorum/driver-contract.ts'
import { matchesKey } from '../raft/voters-record.ts'
import type { ReplicaKey, Voter, VoterEndpoint, VotersRecord } from '../raft/voters-record.ts'

export const STATIC_QUORUM = apiError(
  ErrorCode.UNSUPPORTED_VERSION,
  "Cluster doesn't support changing voters because the kraft.version feature is 0. Run `kafka-features upgrade --feature kraft.version=1` first, or use `kavka quorum`, which does that.",
)

const ENDPOINTS_MAX = 16
const ENDPOINT_TEXT_MAX = 255

type VoterRequest = Pick<AddRaftVoterRequest, 'clusterId' | 'voterId' | 'voterDirectoryId'>

export function keyIn({ voterId, voterDirectoryId }: VoterRequest): ReplicaKey {
  return { id: voterId as NodeId, directoryId: voterDirectoryId === ZERO_UUID ? null : voterDirectoryId }
}

export function voterIn(request: VoterRequest & Pick<AddRaftVoterRequest, 'listeners'>): Voter {
  const endpoints = request.listeners.map(({ name, host, port }) => ({ name: name.toUpperCase(), host, port }))
  return { ...keyIn(request), endpoints }
}

/** Validates the fields that the three voter APIs share. */
export function checkRequest(request: RemoveRaftVoterRequest, clusterId: string): ApiError | null {
  if (request.clusterId !== null && request.clusterId !== clusterId)
    return apiError(
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      `The given id "${request.clusterId}" doesn't match the cluster id "${clusterId}"`,
    )
  return request.voterId < 0 ? apiError(ErrorCode.INVALID_REQUEST, `Invalid voter ID ${request.voterId}.`) : null
}

export function checkVoter({ id, directoryId, endpoints }: Voter): ApiError | null {
  const invalid = (why: string): ApiError => apiError(ErrorCode.INVALID_REQUEST, `Invalid voter ${id}: ${why}.`)
  if (directoryId === null) return invalid('the request has no directory ID')
  if (endpoints.length === 0 || endpoints.length > ENDPOINTS_MAX)
    return invalid(`the request must list 1 to ${ENDPOINTS_MAX} controller listeners`)
  if (repeatedAmong(endpoints.map(({ name }) => name)).size > 0) return invalid('a listener is listed twice')
  return endpoints.every(isUsable) ? null : invalid('each listener needs a name, a host to connect to and a port')
}

function isUsable({ name, host, port }: VoterEndpoint): boolean {
  const fits = [name, host].every(({ length }) => length > 0 && length <= ENDPOINT_TEXT_MAX)
  return fits && port > 0 && /^[\w.:%-]+$/.test(host) && host !== '0.0.0.0' && host !== '::'
}

export function checkAddition({ voters }: VotersRecord, { id }: ReplicaKey): ApiError | null {
  const existing = voters.find((voter) => voter.id === id)
  if (existing === undefined) return null
  return apiError(
    ErrorCode.DUPLICATE_VOTER,
    `Node ${id} is already a voter, with directory ID ${existing.directoryId ?? ZERO_UUID}. To replace its disk, remove that voter first.`,
  )
}

export function checkRemoval({ voters }: VotersRecord, key: ReplicaKey): ApiError | null {
  if (!voters.some((voter) => matchesKey(voter, key))) return voterNotFound(voters, key)
  if (voters.length > 1) return null
  return apiError(ErrorCode.INVALID_REQUEST, `Cannot remove voter ${key.id}: it is the only voter.`)
}

export function voterNotFound(voters: readonly ReplicaKey[], key: ReplicaKey): ApiError {
  return apiError(
    ErrorCode.VOTER_NOT_FOUND,
    `Cannot find ${nameOf(key)} among the voters. The voters are ${voters.map(nameOf).join(', ')}.`,
  )
}

export function nameOf({ id, directoryId }: ReplicaKey): string {
  return `node ${id} (directory ID ${directoryId ?? ZERO_UUID})`
}

/** Whether the replica has stored the log up to `offset`. With a recent offset, this proves that it is running. */
export function hasReached({ voters, observers }: QuorumState, key: ReplicaKey, offset: number): boolean {
  return [...voters, ...observers].some((replica) => matchesKey(key, keyOf(replica)) && replica.logEndOffset >= offset)
}

function keyOf({ nodeId, directoryId }: ReplicaState): ReplicaKey {
  return { id: nodeId, directoryId }
}

/** Rejects a voter set whose majority has not reached `offset`. Such a set could not even commit its own entry. */
export function checkLiveMajority(state: QuorumState, { voters }: VotersRecord, offset: number): ApiError | null {
  const behind = voters.filter((voter) => !hasReached(state, voter, offset))
  if (behind.length * 2 < voters.length) return null
  const idsOf = (keys: readonly ReplicaKey[]): string => keys.map(({ id }) => id).join(', ')
  return apiError(
    ErrorCode.INVALID_REQUEST,
    `The change would leave no live majority: of the voters ${idsOf(voters)}, ${idsOf(behind)} ${behind.length === 1 ? 'is' : 'are'} down or lagging. Start or remove the voters that are down first.`,
  )
}

/** Explains why a new voter has not caught up. */
export function notCaughtUp({ observers }: QuorumState, { id, directoryId }: ReplicaKey): ApiError {
  const found: Uuid | null | undefined = observers.find(({ nodeId }) => nodeId === id)?.directoryId
  if (found !== undefined && found !== null && found !== directoryId)
    return apiError(
      ErrorCode.INVALID_REQUEST,
      `Cannot add node ${id}: its metadata log has the directory ID ${found}, not ${directoryId}.`,
    )
  const why =
    found === undefined
      ? 'it is not fetching the metadata log. Start it with controller.quorum.bootstrap.servers first'
      : 'it is down or has not caught up with the metadata log'
  return apiError(ErrorCode.REQUEST_TIMED_OUT, `Cannot add node ${id}: ${why}.`)
}
