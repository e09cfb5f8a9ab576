import { createTopics, throwFirstError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { parseReplicaAssignment } from './replica-assignment.ts'
import type { TopicsAction, TopicsOptions } from './topics-action.ts'

const REPLICATION_FACTOR_MAX = 32_767

/** `--create`. */
export const createTopic: TopicsAction = async ({ options, client, terminal }) => {
  const name = options.value('topic')!
  const assignment = parseReplicaAssignment(options.value('replica-assignment'))
  const configs = parseConfigs(options)
  if (/[._]/.test(name)) {
    terminal.out(
      "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. " +
        'To avoid issues it is best to use either, but not both.\n',
    )
  }
  const replicationFactor = options.value('replication-factor')
  const partitions = options.value('partitions')
  if (replicationFactor !== undefined && (replicationFactor < 1 || replicationFactor > REPLICATION_FACTOR_MAX)) {
    throw new Error(`The replication factor must be between 1 and ${REPLICATION_FACTOR_MAX} inclusive`)
  }
  if (partitions !== undefined && partitions < 1) throw new Error('The partitions must be greater than 0')
  if (name === '') throw new Error("The given topic name '' cannot be represented in a request.")
  const layout = assignment.length > 0 ? { assignment } : { partitions, replicationFactor }
  const outcomes = await createTopics(client, [{ name, configs, ...layout }])
  if (options.has('if-not-exists') && outcomes[0]!.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return
  throwFirstError(outcomes)
  terminal.out(`Created topic ${name}.\n`)
}

function parseConfigs(options: TopicsOptions): Record<string, string> {
  const pairs = options.values('config').map((text) => text.split(/\s*=\s*/))
  if (pairs.some((pair) => pair.length !== 2 || pair[1] === '')) {
    throw new Error(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
    )
  }
  return Object.fromEntries(pairs.map(([name, value]) => [name!.trim(), value!.trim()]))
}
