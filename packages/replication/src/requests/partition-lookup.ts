import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import type { CurrentLeader } from '../api.ts'
import type { LeaderState } from '../core/leader-state.ts'
import type { Partition } from '../partition/partition.ts'

/** Looks up local replicas by name, and the leaders of other partitions in the metadata. */
export interface PartitionDirectory {
  find(topicPartition: TopicPartition): Partition | null
  /** Returns the leader from the metadata, or null for an unknown topic or partition. */
  leaderOf(topicPartition: TopicPartition): CurrentLeader | null
}

export interface LookupError {
  readonly kind: 'error'
  readonly errorCode: number
  readonly currentLeader: CurrentLeader | null
}

export type HostedLookup = LookupError | { readonly kind: 'found'; readonly partition: Partition }
export type LeaderLookup =
  | LookupError
  | { readonly kind: 'found'; readonly partition: Partition; readonly state: LeaderState }

/** Finds the local online replica. As in Kafka, a partition hosted only elsewhere gives NOT_LEADER_OR_FOLLOWER. */
export function findHosted(directory: PartitionDirectory, topicPartition: TopicPartition): HostedLookup {
  const partition = directory.find(topicPartition)
  if (partition === null) {
    const leader = directory.leaderOf(topicPartition)
    if (leader === null) return lookupError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, null)
    return lookupError(ErrorCode.NOT_LEADER_OR_FOLLOWER, leader)
  }
  if (partition.current.kind === 'offline') return lookupError(partition.current.errorCode, null)
  if (partition.lineage.access === 'loading' || partition.isStandingBy)
    return lookupError(ErrorCode.NOT_LEADER_OR_FOLLOWER, null)
  return { kind: 'found', partition }
}

/** Finds the local replica if it is the leader. */
export function findLed(directory: PartitionDirectory, topicPartition: TopicPartition): LeaderLookup {
  const hosted = findHosted(directory, topicPartition)
  if (hosted.kind === 'error') return hosted
  const state = hosted.partition.leaderState
  if (state === null) return lookupError(ErrorCode.NOT_LEADER_OR_FOLLOWER, hosted.partition.currentLeader)
  return { kind: 'found', partition: hosted.partition, state }
}

/** Validates the client's leader epoch. -1 skips the check (KIP-320). */
export function checkLeaderEpoch(partition: Partition, currentLeaderEpoch: number): LookupError | null {
  if (currentLeaderEpoch < 0 || currentLeaderEpoch === partition.leaderEpoch) return null
  if (currentLeaderEpoch < partition.leaderEpoch) {
    return lookupError(ErrorCode.FENCED_LEADER_EPOCH, partition.currentLeader)
  }
  return lookupError(ErrorCode.UNKNOWN_LEADER_EPOCH, null)
}

/** Returns true if the request's topic ID belongs to a different topic with the same name. Null is not checked. */
export function hasOtherTopicId(partition: Partition, topicId: Uuid | null): boolean {
  return topicId !== null && topicId !== partition.topicId
}

function lookupError(errorCode: number, currentLeader: CurrentLeader | null): LookupError {
  return { kind: 'error', errorCode, currentLeader }
}
