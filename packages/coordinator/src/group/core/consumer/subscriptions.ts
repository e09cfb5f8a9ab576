import type { MetadataImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import { sortedTopicIds } from '../assigned/topics-hash.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { AssignmentSteps } from '../assigned/assignment-steps.ts'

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
    const ids = bySubscription.getOrInsertComputed(subscription, () =>
      sortedTopicIds([...member.topicNames, ...(regexes.get(member.topicRegex)?.topics ?? [])], image),
    )
    byMember.set(memberId, ids)
    yield 1 + member.topicNames.length
  }
  return byMember
}
