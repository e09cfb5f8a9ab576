import {
  shareGroupCurrentMemberAssignmentKeyCodec,
  shareGroupCurrentMemberAssignmentValueCodec,
  shareGroupMemberMetadataKeyCodec,
  shareGroupMemberMetadataValueCodec,
  shareGroupMetadataKeyCodec,
  shareGroupMetadataValueCodec,
  shareGroupStatePartitionMetadataKeyCodec,
  shareGroupStatePartitionMetadataValueCodec,
  shareGroupTargetAssignmentMemberKeyCodec,
  shareGroupTargetAssignmentMemberValueCodec,
  shareGroupTargetAssignmentMetadataKeyCodec,
  shareGroupTargetAssignmentMetadataValueCodec,
} from '@kavka/protocol'
import type { Encodable, ShareGroupStatePartitionMetadataValue, Uuid } from '@kavka/protocol'
import {
  ChangeRecords,
  GROUP_EPOCH,
  recordFormat,
  TARGET_EPOCH,
  TARGET_PARTITIONS,
} from '../assigned/change-records.ts'
import type { GroupEpoch, PartChange } from '../assigned/group-parts.ts'
import { listedPartitions, partitionSet } from '../assigned/partitions.ts'
import type { PartitionSet } from '../assigned/partitions.ts'
import type { ShareAssignment, ShareMember } from './share-member.ts'
import type { PartitionsOfTopics, StatePartitions } from './state-partitions.ts'

export interface ShareParts {
  readonly epoch: GroupEpoch
  readonly member: ShareMember
  readonly target: PartitionSet
  readonly current: ShareAssignment
}

export type ShareGroupChange = PartChange<ShareParts> | OwnShareChange

/** A null value means that the group has no share state. */
export interface OwnShareChange {
  readonly kind: 'state'
  readonly value: StatePartitions | null
}

/** The only state that a share group member can have. */
const STABLE = 0

export const shareRecords = new ChangeRecords<ShareGroupChange>({
  epoch: recordFormat(shareGroupMetadataKeyCodec, shareGroupMetadataValueCodec, GROUP_EPOCH),
  member: recordFormat(shareGroupMemberMetadataKeyCodec, shareGroupMemberMetadataValueCodec, {
    store: ({ topicNames, ...member }) => ({ ...member, subscribedTopicNames: topicNames }),
    load: ({ subscribedTopicNames, ...member }) => ({ ...member, topicNames: subscribedTopicNames }),
  }),
  'target-epoch': recordFormat(
    shareGroupTargetAssignmentMetadataKeyCodec,
    shareGroupTargetAssignmentMetadataValueCodec,
    TARGET_EPOCH,
  ),
  target: recordFormat(
    shareGroupTargetAssignmentMemberKeyCodec,
    shareGroupTargetAssignmentMemberValueCodec,
    TARGET_PARTITIONS,
  ),
  current: recordFormat(shareGroupCurrentMemberAssignmentKeyCodec, shareGroupCurrentMemberAssignmentValueCodec, {
    store: ({ assigned, ...epochs }) => ({ ...epochs, state: STABLE, assignedPartitions: listedPartitions(assigned) }),
    load: ({ memberEpoch, previousMemberEpoch, assignedPartitions }) => ({
      memberEpoch,
      previousMemberEpoch,
      assigned: partitionSet(assignedPartitions),
    }),
  }),
  state: recordFormat(shareGroupStatePartitionMetadataKeyCodec, shareGroupStatePartitionMetadataValueCodec, {
    store: storedState,
    load: statePartitions,
  }),
})

function storedState({
  initializing,
  initialized,
  deleting,
}: StatePartitions): Encodable<ShareGroupStatePartitionMetadataValue> {
  const stored = (topics: PartitionsOfTopics): { topicId: Uuid; topicName: string; partitions: number[] }[] =>
    Array.from(topics, ([topicId, { name, partitions }]) => ({ topicId, topicName: name, partitions: [...partitions] }))
  return {
    initializingTopics: stored(initializing),
    initializedTopics: stored(initialized),
    deletingTopics: Array.from(deleting, ([topicId, topicName]) => ({ topicId, topicName })),
  }
}

function statePartitions(value: ShareGroupStatePartitionMetadataValue): StatePartitions {
  const restored = (topics: ShareGroupStatePartitionMetadataValue['initializedTopics']): PartitionsOfTopics =>
    new Map(topics.map(({ topicId, topicName: name, partitions }) => [topicId, { name, partitions }]))
  return {
    initializing: restored(value.initializingTopics),
    initialized: restored(value.initializedTopics),
    deleting: new Map(value.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName])),
  }
}
