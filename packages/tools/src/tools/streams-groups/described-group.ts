import { describeStreamsGroup } from '@kavka/client'
import type { BrokerView, ResponseOf } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import type { Context } from './checks.ts'

type Group = ResponseOf<'StreamsGroupDescribe'>['groups'][number]
type TaskIds = Group['members'][number]['assignment']['activeTasks']

export interface DescribedGroup extends Group {
  readonly coordinator: BrokerView
}

export async function describeGroup({ client, timeoutMs }: Context, groupId: string): Promise<DescribedGroup> {
  const group = await describeStreamsGroup(client, groupId, { timeoutMs })
  return { ...group, coordinator: client.cluster.broker(await client.coordinatorOf({ type: 'group', key: groupId }))! }
}

/** Returns the input topics, excluding the application's internal topics. */
export function sourceTopics({ topology }: DescribedGroup): ReadonlySet<string> {
  return new Set(topology?.subtopologies?.flatMap((subtopology) => subtopology.sourceTopics))
}

/** Returns the input partitions of the tasks. */
export function partitionsRead({ topology }: DescribedGroup, tasks: TaskIds): readonly TopicPartition[] {
  return tasks.flatMap(({ subtopologyId, partitions }) => {
    const subtopology = topology?.subtopologies?.find((one) => one.subtopologyId === subtopologyId)
    if (subtopology === undefined) throw new Error(`Subtopology ${subtopologyId} not found in group description!`)
    const topics = [...subtopology.sourceTopics, ...subtopology.repartitionSourceTopics.map(({ name }) => name)]
    return topics.flatMap((topic) => partitions.map((partition) => ({ topic, partition })))
  })
}
