/** Finds the topics that the members of a group read, whether or not they have committed offsets. */
import { describeConsumerGroup, describeShareGroup, describeStreamsGroup } from '@kavka/client'
import type { KafkaClient, ListedGroup } from '@kavka/client'
import { isShareGroup } from './group-offsets.ts'

/** Returns null during a rebalance of a classic group, which hides them. */
export async function memberTopics(client: KafkaClient, group: ListedGroup): Promise<string[] | null> {
  const { groupId, protocolType } = group
  if (isShareGroup(group))
    return (await describeShareGroup(client, groupId)).members.flatMap((one) => one.subscribedTopicNames)
  if (protocolType === 'streams') {
    const { topology } = await describeStreamsGroup(client, groupId)
    return (topology?.subtopologies ?? []).flatMap((one) => [
      ...one.sourceTopics,
      ...one.repartitionSourceTopics.map(({ name }) => name),
    ])
  }
  if (protocolType !== 'consumer') return []
  const { members, state } = await describeConsumerGroup(client, groupId)
  if (state.endsWith('Rebalance')) return null
  // Only the assignment shows the topics of a pattern.
  return members.flatMap(({ subscribedTopics, assignment, targetAssignment }) => [
    ...subscribedTopics,
    ...[...assignment, ...(targetAssignment ?? [])].map(({ topic }) => topic),
  ])
}
