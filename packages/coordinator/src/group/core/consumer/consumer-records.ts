import {
  consumerGroupCurrentMemberAssignmentKeyCodec,
  consumerGroupCurrentMemberAssignmentValueCodec,
  consumerGroupMemberMetadataKeyCodec,
  consumerGroupMemberMetadataValueCodec,
  consumerGroupMetadataKeyCodec,
  consumerGroupMetadataValueCodec,
  consumerGroupPartitionMetadataKeyCodec,
  consumerGroupRegularExpressionKeyCodec,
  consumerGroupRegularExpressionValueCodec,
  consumerGroupTargetAssignmentMemberKeyCodec,
  consumerGroupTargetAssignmentMemberValueCodec,
  consumerGroupTargetAssignmentMetadataKeyCodec,
  consumerGroupTargetAssignmentMetadataValueCodec,
} from '@kavka/protocol'
import type {
  ConsumerGroupCurrentMemberAssignmentValue,
  ConsumerGroupMemberMetadataValue,
  Encodable,
  Uuid,
} from '@kavka/protocol'
import type { CoordinatorRecord } from '../../../runtime/coordinator-core.ts'
import {
  ChangeRecords,
  GROUP_EPOCH,
  recordFormat,
  TARGET_EPOCH,
  TARGET_PARTITIONS,
} from '../assigned/change-records.ts'
import type { GroupEpoch, PartChange } from '../assigned/group-parts.ts'
import type { MemberState } from '../assigned/member-epochs.ts'
import type { HeldPartitions, PartitionSet } from '../assigned/partitions.ts'
import { storedKey } from '../../../runtime/stored-message.ts'
import { ownedProtocols } from '../classic/classic-member.ts'
import type { CurrentAssignment, MemberMetadata } from './consumer-member.ts'

export interface ConsumerParts {
  readonly epoch: GroupEpoch
  readonly member: MemberMetadata
  readonly target: PartitionSet
  readonly current: CurrentAssignment
}

export type ConsumerGroupChange = PartChange<ConsumerParts> | OwnConsumerChange

export type OwnConsumerChange =
  | { readonly kind: 'regex'; readonly regularExpression: string; readonly value: ResolvedRegex | null }
  /** Partition metadata written by Kafka before 4.1. It is never read, and only its tombstone is written. */
  | { readonly kind: 'partition-metadata'; readonly value: null }

export interface ResolvedRegex {
  readonly topics: readonly string[]
  /** The metadata offset at which the regex was resolved. */
  readonly metadataOffset: number
  readonly matchedAtMs: number
}

const STATES: readonly MemberState[] = ['stable', 'unrevoked', 'unreleased']

export const consumerRecords = new ChangeRecords<Exclude<ConsumerGroupChange, { kind: 'partition-metadata' }>>({
  epoch: recordFormat(consumerGroupMetadataKeyCodec, consumerGroupMetadataValueCodec, GROUP_EPOCH),
  member: recordFormat(consumerGroupMemberMetadataKeyCodec, consumerGroupMemberMetadataValueCodec, {
    store: ({ topicNames, topicRegex, classic, ...member }) => ({
      ...member,
      subscribedTopicNames: topicNames,
      subscribedTopicRegex: topicRegex,
      classicMemberMetadata: classic && {
        sessionTimeoutMs: classic.sessionTimeoutMs,
        supportedProtocols: classic.protocols,
      },
    }),
    load: memberMetadata,
  }),
  'target-epoch': recordFormat(
    consumerGroupTargetAssignmentMetadataKeyCodec,
    consumerGroupTargetAssignmentMetadataValueCodec,
    TARGET_EPOCH,
  ),
  target: recordFormat(
    consumerGroupTargetAssignmentMemberKeyCodec,
    consumerGroupTargetAssignmentMemberValueCodec,
    TARGET_PARTITIONS,
  ),
  current: recordFormat(consumerGroupCurrentMemberAssignmentKeyCodec, consumerGroupCurrentMemberAssignmentValueCodec, {
    store: currentValue,
    load: currentAssignment,
  }),
  regex: recordFormat(consumerGroupRegularExpressionKeyCodec, consumerGroupRegularExpressionValueCodec, {
    store: ({ topics, metadataOffset, matchedAtMs }) => ({ topics, version: metadataOffset, timestamp: matchedAtMs }),
    load: ({ topics, version, timestamp }) => ({ topics, metadataOffset: version, matchedAtMs: timestamp }),
  }),
})

export function recordOf(groupId: string, change: ConsumerGroupChange): CoordinatorRecord {
  if (change.kind !== 'partition-metadata') return consumerRecords.recordOf(groupId, change)
  return { key: storedKey(consumerGroupPartitionMetadataKeyCodec, { groupId }), value: null }
}

function memberMetadata(value: ConsumerGroupMemberMetadataValue): MemberMetadata {
  const { subscribedTopicNames, subscribedTopicRegex, classicMemberMetadata: classic, ...member } = value
  return {
    ...member,
    topicNames: subscribedTopicNames,
    topicRegex: subscribedTopicRegex ?? '',
    classic: classic && {
      sessionTimeoutMs: classic.sessionTimeoutMs,
      protocols: ownedProtocols(classic.supportedProtocols),
    },
  }
}

function currentValue(current: CurrentAssignment): Encodable<ConsumerGroupCurrentMemberAssignmentValue> {
  const { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = current
  return {
    memberEpoch,
    previousMemberEpoch,
    state: STATES.indexOf(state),
    assignedPartitions: heldValue(assigned),
    partitionsPendingRevocation: heldValue(pendingRevocation),
  }
}

function heldValue(held: HeldPartitions): { topicId: Uuid; partitions: number[]; assignmentEpochs: number[] }[] {
  return Array.from(held, ([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions.keys()],
    assignmentEpochs: [...partitions.values()],
  }))
}

function currentAssignment(value: ConsumerGroupCurrentMemberAssignmentValue): CurrentAssignment {
  const { memberEpoch, previousMemberEpoch } = value
  const held = (topics: ConsumerGroupCurrentMemberAssignmentValue['assignedPartitions']): HeldPartitions =>
    new Map(
      topics.map(({ topicId, partitions, assignmentEpochs }) => [
        // Kafka before 4.2 did not store assignment epochs, so only the current member epoch may commit.
        topicId,
        new Map(partitions.map((partition, index) => [partition, assignmentEpochs?.[index] ?? memberEpoch])),
      ]),
    )
  return {
    memberEpoch,
    previousMemberEpoch,
    // An unknown state from a newer Kafka restarts the reconciliation.
    state: STATES[value.state] ?? 'unreleased',
    assigned: held(value.assignedPartitions),
    pendingRevocation: held(value.partitionsPendingRevocation),
  }
}
