import { connectionOf, withClient } from '../../connection/with-client.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { readOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { alterTopics } from './alter-topics.ts'
import { checkTopicsOptions } from './check-options.ts'
import { createTopic } from './create-topic.ts'
import { deleteMatchingTopics } from './delete-topics.ts'
import { describeTopics } from './describe-topics.ts'
import { findTopics } from './find-topics.ts'
import { topicsOptions } from './options.ts'
import type { TopicsAction } from './topics-action.ts'

const actions = {
  create: createTopic,
  alter: alterTopics,
  list: listTopics,
  describe: describeTopics,
  delete: deleteMatchingTopics,
} as const

/** `kafka-topics`: creates, alters, lists, describes and deletes topics. */
export async function topics(args: readonly string[], terminal: Terminal): Promise<number> {
  const purpose =
    args.length === 0
      ? 'Create, delete, describe, or change a topic.'
      : 'This tool helps to create, delete, describe, or change a topic.'
  const options = readOptions(topicsOptions, args, purpose, 'alone')
  checkTopicsOptions(options, terminal)
  return withClient(connectionOf(options), terminal, async (client) => {
    try {
      await actionOf(options)({ options, client, terminal })
      return 0
    } catch (error) {
      throw new Exit(1, `Error while executing topic command : ${messageOf(error)}\n`, 'out')
    }
  })
}

function actionOf(options: ParsedOptions<typeof topicsOptions>): TopicsAction {
  return Object.entries(actions).find(([name]) => options.has(name as keyof typeof actions))![1]
}

async function listTopics({ options, client, terminal }: Parameters<TopicsAction>[0]): Promise<void> {
  const found = await findTopics(client, options)
  terminal.out(`${found.map(({ name }) => name).join('\n')}\n`)
}
