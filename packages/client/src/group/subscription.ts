/** The consumer protocol's subscriptions and assignments, which the coordinator relays as opaque bytes. */
import {
  consumerProtocolAssignmentCodec,
  consumerProtocolSubscriptionCodec,
  decodeVersionedLeniently,
  encodeVersioned,
} from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { partitionsByTopic } from '../cluster/partitions-by-topic.ts'

/** A member's subscription, as the group leader sees it. */
export interface MemberSubscription {
  readonly memberId: string
  readonly topics: readonly string[]
  readonly owned: readonly TopicPartition[]
  readonly generation: number
}

const SUBSCRIPTION_VERSION = 3
const ASSIGNMENT_VERSION = 3

export function encodeSubscription(
  { topics, owned, generation }: Omit<MemberSubscription, 'memberId'>,
  rack: string,
): Buffer {
  return encodeVersioned(
    consumerProtocolSubscriptionCodec,
    {
      topics: [...topics].sort(),
      userData: null,
      ownedPartitions: partitionsByTopic(owned),
      generationId: generation,
      rackId: rack === '' ? null : rack,
    },
    SUBSCRIPTION_VERSION,
  )
}

export function decodeSubscription(memberId: string, data: Buffer): MemberSubscription {
  const { topics, ownedPartitions, generationId } = decodeVersionedLeniently(consumerProtocolSubscriptionCodec, data)
  return { memberId, topics, owned: flat(ownedPartitions), generation: generationId }
}

export function encodeAssignment(partitions: readonly TopicPartition[]): Buffer {
  return encodeVersioned(
    consumerProtocolAssignmentCodec,
    { assignedPartitions: partitionsByTopic(partitions), userData: null },
    ASSIGNMENT_VERSION,
  )
}

/** An empty assignment may be encoded as zero bytes. */
export function decodeAssignment(data: Buffer): readonly TopicPartition[] {
  return data.length === 0
    ? []
    : flat(decodeVersionedLeniently(consumerProtocolAssignmentCodec, data).assignedPartitions)
}

function flat(
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): readonly TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
}
