/** Runs the commands for topics, brokers and the bucket inside another program, such as the cluster simulation. */
import type { KafkaClient } from '@kavka/client'
import { addBrokerCommands } from './commands/broker/index.ts'
import { addBucketCommands } from './commands/bucket/index.ts'
import { addRebalanceCommand } from './commands/cluster/rebalance.ts'
import { addTopicCommands } from './commands/topic/index.ts'
import { emptyProgram } from './empty-program.ts'
import type { ClientOptions } from './session/client-options.ts'

/**
 * Runs `kavka WORDS --json` with the caller's client and resolves with the result. Rejects with a UsageError or a
 * ClientError if the command fails.
 */
export async function runEmbedded(words: readonly string[], client: KafkaClient): Promise<unknown> {
  const program = emptyProgram()
  addTopicCommands(program)
  addBucketCommands(program)
  addBrokerCommands(program)
  addRebalanceCommand(program.command('cluster'))
  let result: unknown
  const embedding: ClientOptions['embedding'] = { client, done: (json) => (result = json) }
  program.hook('preAction', (_program, command) => void command.setOptionValue('embedding', embedding))
  await program.parseAsync([...words, '--json'], { from: 'user' })
  return result
}
