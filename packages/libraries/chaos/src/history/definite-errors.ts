import type { Invocation } from './recorder.ts'

/**
 * Errors that guarantee that a write did not happen. For any other error, the outcome is unknown. For example,
 * NOT_LEADER_OR_FOLLOWER can be returned for a batch that was appended and is awaiting replication.
 */
const DEFINITE = new Set([
  'NOT_ENOUGH_REPLICAS',
  'MESSAGE_TOO_LARGE',
  'INVALID_RECORD',
  'CORRUPT_MESSAGE',
  'RECORD_LIST_TOO_LARGE',
  'INVALID_PRODUCER_EPOCH',
  'PRODUCER_FENCED',
  'TOPIC_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
  'GROUP_AUTHORIZATION_FAILED',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'STALE_MEMBER_EPOCH',
  'REBALANCE_IN_PROGRESS',
  'FENCED_INSTANCE_ID',
  'NOT_CONNECTED',
])

/** Completes a write with the error name of its response. */
export function complete(operation: Invocation, error: string): void {
  if (error === 'NONE') operation.ok()
  else if (DEFINITE.has(error)) operation.fail(error)
  else operation.info(error)
}
