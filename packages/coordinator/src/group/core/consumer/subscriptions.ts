import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import type { ConsumerGroup } from './consumer-group.ts'
import type { MemberMetadata } from './consumer-member.ts'
import type { AssignmentSteps } from '../assigned/assignment-steps.ts'

/** The existing topics that any member subscribes to. */
export function subscribedTopics(group: ConsumerGroup, { topics }: MetadataImage): TopicImage[] {
  return [...group.subscribedNames].flatMap((name) => topics.byName.get(name) ?? [])
}

/** Returns each member's subscribed topic IDs. Members with the same subscription share one array. */
export function* topicIdsByMember(
  members: ConsumerGroup['members'],
  regexes: ConsumerGroup['regexes'],
  image: MetadataImage,
): AssignmentSteps<ReadonlyMap<string, readonly Uuid[]>> {
  const bySubscription = new Map<string, readonly Uuid[]>()
  const byMember = new Map<string, readonly Uuid[]>()
  for (const [memberId, member] of members) {
    const subscription = `${member.topicRegex}\n${member.topicNames.toSorted().join('\n')}`
    const ids = bySubscription.getOrInsertComputed(subscription, () => topicIdsOf(member, regexes, image))
    byMember.set(memberId, ids)
    yield 1 + member.topicNames.length
  }
  return byMember
}

function topicIdsOf(
  { topicNames, topicRegex }: MemberMetadata,
  regexes: ConsumerGroup['regexes'],
  { topics }: MetadataImage,
): readonly Uuid[] {
  const ids = new Set<Uuid>()
  for (const name of [...topicNames, ...(regexes.get(topicRegex)?.topics ?? [])]) {
    const id = topics.byName.get(name)?.id
    if (id !== undefined) ids.add(id)
  }
  return [...ids].toSorted()
}
