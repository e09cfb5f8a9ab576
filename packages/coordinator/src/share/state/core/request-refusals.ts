import { currentTopicId } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { SharePartitionKey } from '../share-state-store.ts'
import type { StateError } from '../share-state-requests.ts'
import { ENDED, NO_EPOCH } from './share-state.ts'
import type { ShareState } from './share-state.ts'

export const NO_ERROR: StateError = { errorCode: ErrorCode.NONE, errorMessage: null }

const FENCED_LEADER: StateError = {
  errorCode: ErrorCode.FENCED_LEADER_EPOCH,
  errorMessage: 'The leader epoch in the request is older than the epoch on the broker.',
}
const FENCED_STATE: StateError = {
  errorCode: ErrorCode.FENCED_STATE_EPOCH,
  errorMessage: 'The share coordinator rejected the request because the share-group state epoch did not match.',
}
const UNKNOWN_PARTITION: StateError = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: 'This server does not host this topic-partition.',
}

export function invalid(errorMessage: string): StateError {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage }
}

export function negativePartition({ partition }: SharePartitionKey): StateError | null {
  return partition < 0 ? invalid('The partition id cannot be a negative number.') : null
}

export function missingPartition({ topicId, partition }: SharePartitionKey, image: MetadataImage): StateError | null {
  return image.topics.byId.get(currentTopicId(image, topicId))?.partitions[partition] === undefined
    ? UNKNOWN_PARTITION
    : null
}

/** Fences a previous leader. */
export function fencedLeader({ leaderEpoch }: ShareState, asserted: number): StateError | null {
  return asserted !== NO_EPOCH && asserted < leaderEpoch ? FENCED_LEADER : null
}

/** Fences a request that was sent before the group's offsets were altered or before the group was deleted. */
export function fencedState({ stateEpoch, leaderEpoch }: ShareState, asserted: number): StateError | null {
  const first = leaderEpoch === ENDED ? stateEpoch + 1 : stateEpoch
  return asserted !== NO_EPOCH && asserted < first ? FENCED_STATE : null
}
