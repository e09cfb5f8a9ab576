import type { MetadataImage } from '@kavka/controller'
import type { ConsumerProtocolSubscription, Uuid } from '@kavka/protocol'
import { partitionSet, toTopicPartitions } from '../assigned/partitions.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { ClassicMember } from '../classic/classic-member.ts'
import { decodeAssignment, decodeSubscription, hasUserData } from '../classic/consumer-protocol.ts'
import { ConsumerGroup } from './consumer-group.ts'
import type { MemberMetadata } from './consumer-member.ts'
import type { ConsumerGroupChange } from './consumer-records.ts'
import { byId } from './named-partitions.ts'
import type { PartitionHolders } from './partition-holders.ts'
import type { HeldPartitions, TopicPartitions } from '../assigned/partitions.ts'

/** The result of migrating a classic group: the consumer group and the changes to write. */
export interface Upgrade {
  readonly group: ConsumerGroup
  readonly changes: readonly ConsumerGroupChange[]
}

/**
 * Converts a live classic group to a consumer group. Each member keeps its assignment, and the generation becomes its
 * epoch. Returns null if the members' metadata is not valid consumer protocol metadata.
 */
export function upgraded(classic: ClassicGroup, image: MetadataImage): Upgrade | null {
  const group = new ConsumerGroup(classic.groupId)
  const holdings = holdingsOf(classic, image, group)
  if (holdings === null) return null
  const { generationId } = classic
  const epochs = { memberEpoch: generationId, previousMemberEpoch: generationId }
  // A member that is revoking partitions must be behind the target epoch. It can then move to a new epoch, which fences
  // its late commits.
  const isRevoking = holdings.some(({ pendingRevocation }) => pendingRevocation.size > 0)
  const epoch = Math.max(generationId + Number(isRevoking), classic.formerEpoch)
  const changes: ConsumerGroupChange[] = [
    ...holdings.map(
      ({ member, subscription }) =>
        ({ kind: 'member', memberId: member.memberId, value: metadataOf(member, subscription) }) as const,
    ),
    { kind: 'epoch', value: { epoch, topicsHash: group.topicsHash } },
    ...holdings.map(
      ({ member: { memberId }, assigned }) =>
        ({ kind: 'target', memberId, value: partitionSet(toTopicPartitions(assigned)) }) as const,
    ),
    { kind: 'target-epoch', value: { epoch, assignedAtMs: 0 } },
    ...holdings.map(({ member: { memberId }, assigned, pendingRevocation }): ConsumerGroupChange => {
      return {
        kind: 'current',
        memberId,
        value: { ...epochs, state: pendingRevocation.size > 0 ? 'unrevoked' : 'stable', assigned, pendingRevocation },
      }
    }),
  ]
  for (const change of changes) group.put(change)
  return { group, changes }
}

/**
 * Whether members own partitions that this broker does not know, because the partitions were deleted or the broker's
 * metadata is stale. A migration would lose the ownership of these partitions, and they could then be assigned twice.
 */
export function namesUnknownTopics(classic: ClassicGroup, { topics }: MetadataImage): boolean {
  return Array.from(classic.members.values()).some((member) => {
    const named = [
      ...(decodeAssignment(member.assignment) ?? []),
      ...(decodeSubscription(subscriptionOf(classic, member))?.ownedPartitions ?? []),
    ]
    return named.some(({ topic, partitions }) =>
      partitions.some((partition) => topics.byName.get(topic)?.partitions[partition] === undefined),
    )
  })
}

/** The consumer protocol cannot carry the user data of a custom assignor, so a migration would lose it. */
export function usesCustomAssignor(classic: ClassicGroup): boolean {
  // The built-in librdkafka assignor with this name also writes user data, but the members do not need that data.
  if (classic.protocolName === 'cooperative-sticky') return false
  return Array.from(classic.members.values()).some(({ assignment }) => hasUserData(assignment))
}

interface Holding {
  readonly member: ClassicMember
  readonly subscription: ConsumerProtocolSubscription
  readonly assigned: HeldPartitions
  readonly pendingRevocation: HeldPartitions
}

/** Returns each member's assigned and revoking partitions, and registers them in the group's `holders`. */
function holdingsOf(classic: ClassicGroup, image: MetadataImage, { holders }: ConsumerGroup): Holding[] | null {
  const having: Omit<Holding, 'pendingRevocation'>[] = []
  for (const member of classic.members.values()) {
    const subscription = decodeSubscription(subscriptionOf(classic, member))
    const assignment = decodeAssignment(member.assignment)
    if (subscription === null || assignment === null) return null
    // Between generations there is no assignment, but cooperative members keep consuming their owned partitions.
    const assigned = free(
      byId(assignment.length > 0 ? assignment : subscription.ownedPartitions, image),
      classic.generationId,
      holders,
    )
    holders.take(member.memberId, assigned)
    having.push({ member, subscription, assigned })
  }
  return having.map((one) => {
    // If a member owns partitions that were not assigned to it again, these partitions are pending revocation until the
    // member rejoins (KIP-429).
    const pendingRevocation = free(byId(one.subscription.ownedPartitions, image), classic.generationId, holders)
    holders.take(one.member.memberId, pendingRevocation)
    return { ...one, pendingRevocation }
  })
}

function metadataOf(
  member: ClassicMember,
  { topics: topicNames, rackId }: ConsumerProtocolSubscription,
): MemberMetadata {
  const { groupInstanceId: instanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = member
  return {
    instanceId,
    rackId,
    clientId,
    clientHost,
    topicNames,
    topicRegex: '',
    rebalanceTimeoutMs,
    serverAssignor: null,
    classic: { sessionTimeoutMs, protocols },
  }
}

function subscriptionOf(classic: ClassicGroup, member: ClassicMember): Buffer {
  return classic.protocolName === null ? member.protocols[0]!.metadata : classic.metadataOf(member)
}

/** Returns the partitions without an owner. If two members claim a partition, the first one wins. */
function free(owned: TopicPartitions, epoch: number, holders: PartitionHolders): HeldPartitions {
  const found = new Map<Uuid, Map<number, number>>()
  for (const { topicId, partitions } of owned) {
    const ofTopic = found.get(topicId) ?? new Map<number, number>()
    for (const partition of partitions) if (holders.holderOf(topicId, partition) === null) ofTopic.set(partition, epoch)
    if (ofTopic.size > 0) found.set(topicId, ofTopic)
  }
  return found
}
