/** `--delete-offsets`: deletes a group's offsets for the given topics. */
import { BrokerError, deleteShareGroupOffsets } from '@kavka/client'
import { messageOf } from '../../errors/java-exception.ts'
import { column, widthOf } from '../../text/columns.ts'
import type { Context } from './context.ts'

export async function deleteOffsets(context: Context): Promise<void> {
  const { options, terminal } = context
  const topics = [...new Set(options.values('topic'))]
  const outcomes = await outcomesOf(context, options.value('group')!, topics)
  const width = widthOf(topics, 15)
  terminal.out(`\n${column('TOPIC', width)} STATUS`)
  for (const [topic, error] of [...outcomes].toSorted(([one], [other]) => (one < other ? -1 : 1))) {
    terminal.out(`\n${column(topic, width)} ${error === null ? 'Successful' : `Error: ${messageOf(error)}`}`)
  }
  terminal.out('\n')
}

/** A group-level error applies to every topic. */
async function outcomesOf(
  { client, terminal, timeoutMs }: Context,
  groupId: string,
  topics: readonly string[],
): Promise<ReadonlyMap<string, BrokerError | null>> {
  try {
    return await deleteShareGroupOffsets(client, groupId, topics, { timeoutMs })
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    terminal.out(`\nError: ${messageOf(error)}\n`)
    return new Map(topics.map((topic) => [topic, error]))
  }
}
