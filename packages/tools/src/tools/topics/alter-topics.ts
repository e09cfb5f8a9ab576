import { createPartitions, throwFirstError } from '@kavka/client'
import { findExistingTopics } from './find-topics.ts'
import { parseReplicaAssignment } from './replica-assignment.ts'
import type { TopicsAction } from './topics-action.ts'

/** `--alter`: adds partitions. */
export const alterTopics: TopicsAction = async ({ options, client }) => {
  const assignment = parseReplicaAssignment(options.value('replica-assignment'))
  const found = await findExistingTopics(client, options)
  if (found.length === 0) return
  const topics = found.map(({ name }) => ({
    name,
    count: options.value('partitions')!,
    // The option covers all partitions, but only the new ones are sent.
    assignment:
      assignment.length === 0 ? undefined : assignment.slice(client.cluster.topic(name)?.partitions.length ?? 0),
  }))
  throwFirstError(await createPartitions(client, topics))
}
